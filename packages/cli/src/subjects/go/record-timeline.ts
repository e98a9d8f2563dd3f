// Repeats a Go run to record its timeline.

import { rmSync } from "node:fs";
import type { CompiledTests, GoJob, GoRun, GoRunner } from "@raft-stress/go";
import type { Job } from "@raft-stress/harness";
import { type Scope, type Timeline, timelineOfTrace } from "@raft-stress/harness/timeline";
import { type Options, variationOf } from "../../options/table.ts";
import type { RunResult } from "../../results/run-result.ts";
import type { Scratch } from "../../running/run-directory.ts";
import type { Suite } from "../../running/suite.ts";
import { timeoutOf } from "./virtual-runs.ts";

/** The components that run one package on the virtual clock. */
export interface GoRuns {
  readonly runner: GoRunner;
  readonly tests: CompiledTests;
  readonly scratch: Scratch;
  planOf(job: Job): Promise<string | undefined>;
}

export type GoSuite = Suite & { readonly goRuns?: GoRuns };
export type Repeat = (overrides?: Partial<GoJob>) => Promise<GoRun>;

/** Returns a function that executes a run again. */
export async function repeater(
  { runner, scratch, planOf }: GoRuns,
  options: Options,
  { job, variation, onFastMachine }: Pick<RunResult, "job" | "variation" | "onFastMachine">,
): Promise<Repeat> {
  const seedPlan = await planOf(job);
  const plan = seedPlan && (options.plan ?? seedPlan);
  return async (overrides) => {
    const outputFile = scratch.newDirectory().output;
    const run = await runner.run({
      ...job,
      isHarsh: options.race,
      variation: { ...variationOf(options), plan, ...variation },
      machine: onFastMachine ? "fast" : undefined,
      outputFile,
      timeoutMs: timeoutOf(runner, job.test, options),
      ...overrides,
    });
    rmSync(outputFile, { force: true });
    return run;
  };
}

/** What a job needs to record a timeline. */
export function recording(scope: Scope): Partial<GoJob> {
  return { isRecorded: true, hasTimeline: true, scope };
}

const codeTopics = "SETS COND CHAN LINE PROP APPL PERS".split(" ");
const libraryTopics = "SEND RECV ANSW REPL DROP STAT CMIT SAVE SNAP CONF".split(" ");

/** Returns undefined for a test that is neither part of a lab nor one of real servers. */
export function timelineOf({
  timeline,
  cluster,
  entries = [],
  hooks,
  ownRaft,
}: GoRun): Timeline | undefined {
  if (cluster === undefined) return timeline;
  if (ownRaft?.isRead) {
    const unobservedTopics = [...codeTopics, ...libraryTopics].filter(
      (topic) => topic !== "SETS" && topic !== "STAT",
    );
    return { ...timelineOfTrace(entries), unobservedTopics };
  }
  const fieldsNote = hooks
    ? `the fields of real servers are not observed; this is what ${hooks.library} has reported` +
      (hooks.whyIncomplete ? `, which is incomplete: ${hooks.whyIncomplete}` : "")
    : "the fields of real servers are not observed, and these have no Raft with hooks";
  const unobservedTopics = [
    ...codeTopics,
    ...(hooks ? [] : libraryTopics),
    // With etcd-io/raft the application persists the state, so the hooks see no saves.
    ...(hooks?.library === "etcd-io/raft" ? ["SAVE"] : []),
  ];
  return { ...timelineOfTrace(entries), fieldsNote, unobservedTopics };
}
