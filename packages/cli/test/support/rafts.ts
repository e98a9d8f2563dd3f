import { fileURLToPath } from "node:url";
import { labTests, type RunSettings } from "@raft-stress/harness";
import type { Job } from "@raft-stress/results";
import { Piscina } from "piscina";
import type { IterationResult } from "../../../results/src/run/simulated-run.ts";
import type { BundledRaft } from "../../../typescript/src/loading/load.ts";
import { engineResourceLimits } from "../../../typescript/src/workers/thread-settings.ts";
import { plainSettings } from "../../testing/raft-thread.mjs";

const root = new URL("../../../../", import.meta.url);

/** Returns the absolute path of a file of the repository. */
export function fileOf(path: string): string {
  return fileURLToPath(new URL(path, root));
}

/** Returns the jobs of one test, one for each seed. */
export function jobsOf(test: string, seeds: readonly number[]): Job[] {
  return seeds.map((seed, iteration) => ({
    test,
    iteration,
    seed: seed.toString(16).padStart(16, "0"),
  }));
}

export function jobsOfAllTests(seeds: readonly number[]): Job[] {
  return labTests.flatMap(({ name }) => jobsOf(name, seeds));
}

/** Threads by name. */
const threads = new Map<string, Piscina>();

/**
 * Runs jobs in order, in a worker thread as the command does. If `raft` is undefined, runs the
 * built-in Raft. Calls with the same `threadName` use the same thread, because compiling the engine
 * takes longer than most runs.
 */
export async function runAll(
  raft: BundledRaft | undefined,
  jobs: readonly Job[],
  settings: Partial<RunSettings> = {},
  threadName = "",
): Promise<IterationResult[]> {
  // The command also sets the time zone before it starts threads.
  process.env.TZ = "UTC";
  const thread = threads.get(threadName) ?? startThread();
  threads.set(threadName, thread);
  const synchronous = raft === undefined;
  return thread.run({ raft, jobs, settings: { ...plainSettings, synchronous, ...settings } });
}

function startThread(): Piscina {
  return new Piscina({
    filename: fileURLToPath(new URL("run-rafts.mjs", import.meta.url)),
    minThreads: 1,
    maxThreads: 1,
    resourceLimits: engineResourceLimits,
  });
}

/** Returns the parts of a result that must be equal when a run is repeated. */
export function identity({
  job,
  outcome,
  traceHash,
  events,
  rpcs,
  bytes,
  commands,
  seconds,
}: IterationResult) {
  return {
    test: job.test,
    seed: job.seed,
    outcome,
    traceHash,
    events,
    rpcs,
    bytes,
    commands,
    seconds,
  };
}

/** Returns a line for each run that did not pass. */
export function failures(results: readonly IterationResult[]): string[] {
  return results
    .filter(({ outcome }) => outcome !== "pass")
    .map(
      ({ job, outcome, failure }) =>
        `${job.test} --seed ${job.seed}: ${outcome}: ${failure?.reason}`,
    );
}
