// Opens a Go package once, for runs with many planted faults. A command costs about a second before
// its first run: it asks the go tool about the package, starts threads and makes the trial runs.

import { formatSeed, parseSeed, type RunFailure, runSeed } from "@raft-stress/results";
import { afterAll } from "vitest";
import { ExplainedRuns } from "../../../go/src/subject/explained-runs.ts";
import { openGo } from "../../../go/src/subject/go-suite.ts";
import { discard, type JudgedRun, outputOf } from "../../../go/src/subject/virtual-runs.ts";
import type { ServerRun } from "../../../go-servers/src/subject/server-run.ts";
import {
  commandLineSource,
  completeOptions,
  type RawOptions,
} from "../../../options/src/complete.ts";
import { goPlugins } from "../../../options/src/go-plugins.ts";
import { flat } from "../../../results/test/flat-failure.ts";
import { openRequest } from "../../../runner/src/running/open-session.ts";
import { frontendFor } from "../../src/reporter/frontend.ts";
import { asCommand } from "./in-process.ts";

export interface Case {
  readonly test: string;
  /** The default is the plan of the run's seed. */
  readonly plan?: string | undefined;
  /** The number of the run in a command with `--seed 1`. The default is 0. */
  readonly iteration?: number;
  readonly timeoutMs?: number | undefined;
}

export type OpenedPackage = ReturnType<typeof openedPackage>;

/**
 * Call it in a `describe`. The package is opened for the first run, with `values` as its options.
 * Trial runs have no fault, so use the command to test them, and to test reports and summaries.
 */
export function openedPackage(directory: () => string, values: RawOptions = {}) {
  let opening: ReturnType<typeof open> | undefined;
  function opened() {
    opening ??= open(directory(), values);
    return opening;
  }
  afterAll(async () => (await opening?.catch(() => undefined))?.close());

  /** The variables FAULT and BUG of this run are `fault`. */
  async function run(fault: string, each: Case) {
    return (await opened()).run(fault, each);
  }

  /** Returns the first run that fails, or else the last of `runs`. */
  async function search(fault: string, each: Case, runs: number) {
    const { iteration: first = 0 } = each;
    for (let iteration = first; ; iteration++) {
      const ended = await run(fault, { ...each, iteration });
      if (ended.failure !== undefined || iteration === first + runs - 1) return ended;
    }
  }

  /** Runs steps for three real servers. */
  const runSteps = (steps: string, fault = "", iteration = 0) =>
    run(fault, { test: "TestClusterWeather", plan: `cluster:3 ${steps}`, iteration });

  const planOf = async (each: Case) => (await opened()).planOf(each);

  return { run, search, runSteps, planOf };
}

async function open(cwd: string, values: RawOptions) {
  const inDirectory = async <Result>(work: () => Promise<Result>) =>
    (await asCommand({ cwd, env: { FAULT: "", BUG: "" } }, work)).result;
  const suite = await inDirectory(async () => {
    const chosen = completeOptions([commandLineSource({ go: ".", workers: "1", ...values })]);
    const request = { ...chosen, patterns: [], directory: cwd };
    return openGo(goPlugins, await openRequest(request, frontendFor(chosen.options)), ".");
  });
  const { runner, planOf, newRuns } = suite.goRuns!;
  const runs = newRuns();
  const explained = new ExplainedRuns(runs, suite.opened.options);

  // A runner reads the variables of the process only once, but asks the kind of test for each run.
  let fault = "";
  const kindOf = runner.kindOf.bind(runner);
  runner.kindOf = (test) => ({
    ...kindOf(test),
    environment: (...given) => ({
      ...kindOf(test).environment?.(...given),
      FAULT: fault,
      BUG: fault,
    }),
  });

  /** A failed run is repeated, which gives the failure its events and its explanation. */
  async function reported(judged: JudgedRun) {
    const { job, failure } = judged.result;
    if (failure === undefined) return judged.result;
    const run: ServerRun = judged.run;
    if (run.cluster === undefined) return (await explained.check(judged))!;
    const { signal } = new AbortController();
    const isRace = failure.kind === "race";
    const recorded = (await explained.record(job, { variation: {}, isRace, signal }))!;
    discard(recorded);
    return recorded.result;
  }

  async function execute(name: string, each: Case) {
    const { plan, timeoutMs } = each;
    const job = jobOf(each);
    // The first call makes the trial runs.
    await planOf(job);
    fault = name;
    // Each run and its repetitions read these.
    Object.assign(suite.opened.options, { plan, timeout: timeoutMs });
    const judged = await runs.runWithRetryIfOverloaded(job, {});
    try {
      const result = await reported(judged);
      const { outcome, failure, facts = [] } = result;
      const text = failure === undefined ? "" : textOf(failure);
      const run: ServerRun = judged.run;
      return { outcome, failure, facts, text, result, run, log: outputOf(judged) };
    } finally {
      fault = "";
      Object.assign(suite.opened.options, { plan: undefined, timeout: undefined });
      discard(judged);
    }
  }

  return {
    run: (name: string, each: Case) => inDirectory(() => execute(name, each)),
    planOf: (each: Case) => inDirectory(() => planOf(jobOf(each))),
    async close() {
      explained.close();
      await suite.close();
    },
  };
}

function jobOf({ test, iteration = 0 }: Case) {
  return { test, iteration, seed: formatSeed(runSeed(parseSeed("1")!, test, iteration)) };
}

/** Returns the statements and places of a failure in one line, in the order of a report. */
function textOf(failure: RunFailure): string {
  const { cause, headline = cause, reason, sites = [], notes = [] } = failure;
  const { evidence, write, explanation, story, state } = flat(failure);
  const parts = [{ steps: evidence ?? [] }, write && { steps: [write] }, story, explanation, state];
  const found = parts
    .filter((part) => part !== undefined)
    .flatMap((part) => [
      ...("sentence" in part ? [part.sentence] : []),
      ...("facts" in part ? part.facts : []),
      ...part.steps.map((step) => `${step.text} ${("place" in step && step.place) || ""}`),
    ]);
  const places = sites.map(({ role, place, source = "" }) => `${role}: ${place} ${source}`);
  const further = failure.further?.map(textOf) ?? [];
  return [headline, reason, ...found, ...places, ...notes, ...further]
    .join(" ")
    .replaceAll(/\s+/g, " ");
}
