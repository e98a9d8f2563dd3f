// The options, jobs and results of GoRunner. They extend the engine's with fields for the test
// kinds.

import type { BusyLoop } from "@raft-stress/engine/native/busy-loops";
import type { EngineJob, EngineOptions, EngineRun } from "@raft-stress/engine/run/runner";
import type { CodeBlock } from "@raft-stress/results";
import type { Scope } from "@raft-stress/timeline";
import type { CompiledTests } from "./compile.ts";
import type { AssertionMode } from "./kind/assertions.ts";
import type { KindFindings, TestKind } from "./kind/test-kind.ts";
import type { EventNumbering } from "./recorder/event-numbering.ts";

export interface GoRunnerOptions extends Omit<EngineOptions, "instrument" | "workerFile"> {
  readonly tests: CompiledTests;
  /** Those with which the tests were compiled. The worker threads must have them too. */
  readonly kinds: readonly TestKind[];
  /** The names of invariants whose violations are ignored. */
  readonly skippedInvariants?: readonly string[] | undefined;
  /**
   * The tests in which assertions are checked. `on` requires compiling with `observesAssertions`.
   */
  readonly assertions?: AssertionMode | undefined;
  /** Whether a violation in the nodes' state fails a run. It requires compiling with the same. */
  readonly checksState?: boolean | undefined;
  /** If it is given, each run compares its replicas, and fails if one of these fields differs. */
  readonly checkedFields?: readonly string[] | undefined;
  /** The lab's names for the paper's RPCs and fields, such as `LeaderCommit=Committed`. */
  readonly names?: string | undefined;
  /** Whether the user's -run pattern selects subtests. */
  readonly selectsSubtests?: boolean;
  /** Called before the tests are compiled again, to record their code. */
  readonly onCompileHooks?: () => void;
  /** Called during a native run that a loop makes slower than real time, once for each line. */
  readonly onBusyLoop?: (loop: BusyLoop) => void;
  /** Formats a time limit for a verdict, as the user would write it. */
  readonly formatLimit?: (ms: number) => string;
}

export interface GoJob extends EngineJob {
  /** Whether to return the trace of the servers, as `isRecorded` does, without any records. */
  readonly isTraced?: boolean;
  /** With `hasTimeline`, how much of it to record. */
  readonly scope?: Scope;
  /** For the timeline of real servers, that of an earlier execution of the same run. */
  readonly numbering?: EventNumbering | undefined;
  /** Ends the run at this virtual time. Its verdict is worded as if it had reached its limit. */
  readonly hangsAfterMs?: number | undefined;
  /** Whether to return the calls between a lab's servers. */
  readonly listsCalls?: boolean;
  /** Whether a failure gets the evidence of the nodes' state. A plain test needs code hooks. */
  readonly observesState?: boolean;
  /** Whether to read the replicas after each write, as a recorded run does. */
  readonly followsReplicas?: boolean;
  /** Whether each test in its process gets a result, so that a limit says nothing about `test`. */
  readonly hasSeveralResults?: boolean;
  /** Overrides the runner's `skippedInvariants`. */
  readonly skippedInvariants?: readonly string[] | undefined;
}

/** A run also has the findings of its own kind, whose types that kind declares. */
export interface GoRun extends Omit<EngineRun, "findings">, KindFindings {
  /** Whether the race detector was left out because the test takes too long with it. */
  readonly ranWithoutRaceDetector?: boolean;
  /** Whether the run had already failed when it was stopped, so that no fallback may replace it. */
  readonly failedBeforeStop?: boolean;
  /** For `hasSeveralResults`, whether a test has tried to reach a service of the real machine. */
  readonly needsService?: boolean;
  /** With coverage, the blocks that the run executed. */
  readonly reachedBlocks?: readonly CodeBlock[];
}
