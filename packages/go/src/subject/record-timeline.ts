// Repeats a Go run to record its timeline.

import { existsSync, readFileSync, rmSync } from "node:fs";
import type { Job } from "@raft-stress/results";
import { variationOf } from "@raft-stress/results/variation";
import type { Scratch, Suite } from "@raft-stress/runner";
import type { LogOrigin, RunResult } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import type { Scope, Timeline } from "@raft-stress/timeline";
import type { CompiledTests } from "../compile.ts";
import type { GoJob, GoRun } from "../go-run.ts";
import type { GoRunner } from "../go-runner.ts";
import type { TestKind } from "../kind/test-kind.ts";
import { printedHashOf } from "./comparable-output.ts";
import { timeoutOf, type VirtualRuns } from "./virtual-runs.ts";

/** The components that run one package on the virtual clock. */
export interface GoRuns {
  readonly runner: GoRunner;
  readonly tests: CompiledTests;
  readonly scratch: Scratch;
  readonly origin: LogOrigin;
  newRuns(): VirtualRuns;
  planOf(job: Job): Promise<string | undefined>;
}

export type GoSuite = Suite & { readonly goRuns?: GoRuns };

export interface Repetition extends GoRun {
  /** See `printedHashOf`. */
  readonly printedHash: string;
}

export type Repeat = (overrides?: Partial<GoJob>) => Promise<Repetition>;

type RepeatedRun = Pick<RunResult, "job" | "variation" | "onFastMachine" | "violationAt">;

/** Returns a function that executes a run again. Its variation is added to that of the run. */
export async function repeater(
  { runner, scratch, planOf }: GoRuns,
  options: Settings,
  { job, variation, onFastMachine, violationAt }: RepeatedRun,
  signal?: AbortSignal,
): Promise<Repeat> {
  const seedPlan = await planOf(job);
  const plan = seedPlan && (options.plan ?? seedPlan);
  return async (overrides) => {
    const outputFile = scratch.newDirectory().output;
    const run = await runner.run({
      ...job,
      isHarsh: options.race,
      violationAt,
      signal,
      machine: onFastMachine ? "fast" : undefined,
      outputFile,
      timeoutMs: timeoutOf(runner, job.test, options),
      ...overrides,
      variation: { ...variationOf(options), plan, ...variation, ...overrides?.variation },
    });
    const start = existsSync(outputFile) ? readFileSync(outputFile, "latin1") : "";
    rmSync(outputFile, { force: true });
    return { ...run, printedHash: printedHashOf(start + run.output.toString("latin1")) };
  };
}

/** What a job needs to record a timeline. */
export function recording(scope: Scope): Partial<GoJob> {
  return { isRecorded: true, hasTimeline: true, scope };
}

/** Returns the timeline of a run of this kind. */
export function timelineOf(kind: TestKind, run: GoRun): Timeline | undefined {
  return kind.timelineOf?.(run) ?? run.timeline;
}
