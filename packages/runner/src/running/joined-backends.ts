// Joins several backends, so that their tests are in one table.
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { hexHash } from "@raft-stress/system/hash";
import type { RunResult } from "../results/run-result.ts";
import { type Executor, oneRun } from "./executor.ts";
import type { Reduction } from "./reduction.ts";
import { stoppedRuns } from "./slow-runs.ts";
import type { Backend } from "./suite.ts";
import { inRealTimeTurn } from "./turns.ts";

interface Part {
  readonly backend: Backend;
  /** The prefix of the part's warnings, such as the name of its package. */
  readonly label?: string;
  /** Returns the name that one of its tests has in the table. */
  fullName(test: string): string;
}

/** Returns the part for a name in the table, and the test's name within that part. */
type PartOf = (name: string) => Part & { readonly test: string };

export function joinBackends(parts: readonly Part[], partOf: PartOf): Backend {
  const hashes = JSON.stringify(parts.map(({ backend }) => backend.origin.codeHash));
  return {
    executor: joinExecutors(parts, partOf),
    async reduce(request) {
      const { run, saveLog } = request;
      const { backend, test } = partOf(run.job.test);
      const withFullName = (result: RunResult) => ({
        ...result,
        job: withTestName(result.job, run.job.test),
      });
      const reduction = await backend.reduce?.({
        ...request,
        run: { ...run, job: withTestName(run.job, test) },
        saveLog: (result) => saveLog(withFullName(result)),
      });
      return (reduction && withResults(reduction, withFullName)) ?? { type: "unrecorded" };
    },
    origin: {
      options: parts[0]!.backend.origin.options,
      codeHash: hexHash(hashes, 16),
    },
    partOf,
    replayCommand(name, ...rest) {
      const { backend, test } = partOf(name);
      return backend.replayCommand(test, ...rest);
    },
    saved: (result, directory) => partOf(result.job.test).backend.saved?.(result, directory),
  };
}

function withResults(reduction: Reduction, change: (result: RunResult) => RunResult): Reduction {
  if (reduction.type !== "recorded") return reduction;
  const { run, refine } = reduction;
  return {
    ...reduction,
    run: change(run),
    refine: refine && ((search) => refine(search).then((it) => it && withResults(it, change))),
  };
}

const withTestName = (job: Job, test: string) => ({ ...job, test });

function factOfPart(fact: CommandFact, { label, fullName }: Part): CommandFact {
  const { test } = fact;
  const named = { ...fact, ...(test !== undefined && { test: fullName(test) }) };
  if (named.kind !== "warning" || label === undefined) return named;
  const { text, topic = text } = named;
  return { ...named, text: `${label}: ${text}`, topic: `${label}.${topic}` };
}

function resultOfPart(result: RunResult, job: Job, part: Part): RunResult {
  const facts = result.facts?.map((fact) => factOfPart(fact, part));
  // A run in a shared process has the seed of that process.
  return { ...result, job: { ...job, seed: result.job.seed }, ...(facts && { facts }) };
}

function joinExecutors(parts: readonly Part[], partOf: PartOf): Executor {
  // Parts may share an executor.
  const executors = [...new Map(parts.map((part) => [part.backend.executor, part]))];
  const fullNames = new Map<string, string>();
  const keyOf = ({ test, seed }: Job) => `${test} ${seed}`;
  const namedJob = (job: Job, { fullName }: Part) =>
    withTestName(job, fullNames.get(keyOf(job)) ?? fullName(job.test));
  const maxCapacity = executors.find(([executor]) => executor.maxCapacity)?.[0].maxCapacity;
  return {
    capacity: parts[0]!.backend.executor.capacity,
    maxCapacity,
    batchSize: oneRun,
    async run({ jobs, ...batch }, onResults) {
      for (const [position, job] of jobs.entries()) {
        const part = partOf(job.test);
        const own = withTestName(job, part.test);
        if (part.label === undefined) fullNames.set(keyOf(own), job.test);
        const { executor } = part.backend;
        const run = () =>
          executor.run({ ...batch, jobs: [own] }, (results) =>
            onResults(results.map(([, result]) => [position, resultOfPart(result, job, part)])),
          );
        // Among parts that may grow, one that may not runs in real time.
        const needsTurn = maxCapacity !== undefined && executor.maxCapacity === undefined;
        const end = await (needsTurn ? inRealTimeTurn(run) : run());
        fullNames.delete(keyOf(own));
        if (end.type !== "done") return end;
      }
      return { type: "done" };
    },
    currentRuns: () =>
      executors.flatMap(([executor, part]) =>
        executor.currentRuns().map((run) => ({ ...run, job: namedJob(run.job, part) })),
      ),
    async stopAndLocate() {
      const located = executors.map(async ([executor, part]) => {
        const runs = await stoppedRuns(executor);
        return runs.map((run) => ({ ...run, job: namedJob(run.job, part) }));
      });
      return (await Promise.all(located)).flat();
    },
    takeFailures(onResult) {
      for (const [executor, part] of executors)
        executor.takeFailures?.((result) =>
          onResult(resultOfPart(result, namedJob(result.job, part), part)),
        );
    },
    takeFacts: () =>
      executors.flatMap(([executor, part]) =>
        (executor.takeFacts?.() ?? []).map((fact) => factOfPart(fact, part)),
      ),
    async abandonRuns() {
      await Promise.all(executors.map(([executor]) => executor.abandonRuns?.()));
    },
    async close() {
      await Promise.all(executors.map(([executor]) => executor.close()));
    },
  };
}
