// Joins the suites of several Go packages, so that their tests are in one table.
import { createHash } from "node:crypto";
import type { Job } from "@raft-stress/harness";
import { type Executor, oneRun } from "../../runner/executor.ts";
import type { Backend, Suite } from "../suite.ts";

/** `suites`: by the prefix of their tests. `select` returns tests with these prefixes. */
export function joinSuites(
  suites: ReadonlyMap<string, Suite>,
  own: Pick<Suite, "subject" | "select">,
): Suite {
  const all = [...suites.values()];
  return {
    ...own,
    opened: (all.find(({ opened }) => opened.options.clock === "virtual") ?? all[0]!).opened,
    codeBlocks: all.flatMap(({ codeBlocks }) => codeBlocks ?? []),
    sources: () => [...new Set(all.flatMap((suite) => suite.sources?.() ?? []))],
    async start(...started) {
      const backends = new Map<string, Backend>();
      for (const [prefix, suite] of suites) backends.set(prefix, await suite.start(...started));
      return joinBackends(backends);
    },
    async close() {
      await Promise.all(all.map((suite) => suite.close()));
    },
  };
}

function joinBackends(backends: ReadonlyMap<string, Backend>): Backend {
  const all = [...backends.values()];
  const longestFirst = [...backends].toSorted(([a], [b]) => b.length - a.length);
  const partOf = (name: string) => {
    const [prefix, backend] = longestFirst.find(([each]) => name.startsWith(each))!;
    return { backend, test: name.slice(prefix.length) };
  };
  const hashes = JSON.stringify(all.map(({ origin }) => origin.codeHash));
  return {
    executor: joinExecutors(backends, partOf),
    canRecord: all.some(({ canRecord }) => canRecord),
    canContinue: false,
    origin: {
      raft: undefined,
      codeHash: createHash("sha256").update(hashes).digest("hex").slice(0, 16),
    },
    partOf,
    replayCommand(name, ...rest) {
      const { backend, test } = partOf(name);
      return backend.replayCommand(test, ...rest);
    },
    saved: (result, directory) => partOf(result.job.test).backend.saved?.(result, directory),
    shortfalls: () => [...new Set(all.flatMap(({ shortfalls }) => shortfalls?.() ?? []))],
    warnings: () =>
      [...backends].flatMap(([prefix, { warnings }]) =>
        (warnings?.() ?? []).map((line) => `${prefix.slice(0, -1)}: ${line}`),
      ),
  };
}

function joinExecutors(
  backends: ReadonlyMap<string, Backend>,
  partOf: NonNullable<Backend["partOf"]>,
): Executor {
  const all = [...backends].map(([prefix, { executor }]) => ({ prefix, executor }));
  const named = (job: Job, test: string) => ({ ...job, test });
  return {
    capacity: all[0]!.executor.capacity,
    batchSize: oneRun,
    async run({ jobs, settings = {} }, onResults) {
      for (const [position, job] of jobs.entries()) {
        const { backend, test } = partOf(job.test);
        if (settings.record && !backend.canRecord) continue;
        const end = await backend.executor.run({ jobs: [named(job, test)], settings }, (results) =>
          onResults(results.map(([, result]) => [position, { ...result, job }])),
        );
        if (end.type !== "done") return end;
      }
      return { type: "done" };
    },
    currentRuns: () =>
      all.flatMap(({ prefix, executor }) =>
        executor
          .currentRuns()
          .map((run) => ({ ...run, job: named(run.job, prefix + run.job.test) })),
      ),
    get stoppedRuns() {
      return new Map(
        all.flatMap(({ prefix, executor }) =>
          [...(executor.stoppedRuns ?? [])].map(
            ([test, howFar]) => [prefix + test, howFar] as const,
          ),
        ),
      );
    },
    async close() {
      await Promise.all(all.map(({ executor }) => executor.close()));
    },
  };
}
