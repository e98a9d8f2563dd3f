import type { BranchTrace, CodeBlock, IterationResult, RunFailure } from "@raft-stress/results";
import type { CommandFact, RunEvidence } from "@raft-stress/results/facts";
import type { RunVariation } from "@raft-stress/results/variation";
import type { LogContent } from "./log-store.ts";

/** The result of one test within a run of --exec, as its runner has reported it. */
export interface CaseResult {
  readonly name: string;
  /** See `TestInfo`. */
  readonly target?: string | undefined;
  readonly isSkipped?: boolean;
  readonly seconds?: number | undefined;
  readonly failure?: RunFailure | undefined;
  /** For a test that passed only on a retry, how its earlier attempts failed. */
  readonly retried?: RunFailure | undefined;
  /** Its subtests that have passed, if its runner names them and they have no rows. */
  readonly passedSubtests?: readonly string[];
}

/** What the test runner of --exec has reported about a run. */
interface ReportedCases {
  readonly cases: readonly CaseResult[];
  /** Whether the runner has counted passing tests without naming them. */
  readonly hasUnnamed: boolean;
  /** Whether these tests account for the run's failure, so that it has no cause of its own. */
  readonly explainsFailure: boolean;
}

/** The executed ranges of a script, as a sorted list of start and end offsets. */
export interface ReachedCode {
  readonly script: string;
  readonly edges: readonly number[];
}

/** Facts about an external run. */
interface ExternalFacts {
  /** The exact command line and its environment, for a shell. */
  readonly command: string;
  /** The machine's load at the start of the run. */
  readonly load: number;
  /** The number of other runs in progress when this one started. */
  readonly beside: number;
  /** Whether threads had to wait for a CPU. */
  readonly underLoad: boolean;
}

type CommonFields = "job" | "outcome" | "seconds" | "realMs";

/**
 * What an executor returns for a job, whatever the subject. The job, the outcome and the two
 * durations are always present. A run of an external command has only a few of the metrics, and
 * `files` instead of a log.
 *
 * For example, a passing run that simulates 14 s in 20 ms has at least:
 *
 *     { job, outcome: "pass", seconds: 14, realMs: 20 }
 */
export interface RunResult
  extends Pick<IterationResult, CommonFields>,
    Partial<Omit<IterationResult, CommonFields | "failure">> {
  readonly failure?: RunFailure;
  readonly evidence?: RunEvidence;
  /** The hashes of the project's files that servers have read in its thread. */
  readonly readFiles?: Readonly<Record<string, string>>;
  /** What `Batch.scope` asks for. Text passes between threads much faster than objects. */
  readonly timelineJson?: string;
  /** What `Batch.tracesBranches` asks for. */
  readonly branches?: BranchTrace;
  /** Whether the test skipped itself. Its outcome is `pass`. */
  readonly isSkipped?: boolean;
  /** Whether it is skipped because the test has no subtest of this name. */
  readonly isUnknown?: boolean;
  readonly hasSkippedSubtest?: boolean;
  /** The tests of `SessionRequest.otherTests` that have skipped themselves in its process. */
  readonly skippedOtherTests?: readonly string[];
  readonly passedSubtests?: readonly string[];
  readonly reported?: ReportedCases;
  readonly facts?: readonly CommandFact[];
  /**
   * Whether a Go test failed only for being slow, and this is its rerun on a faster simulated
   * machine.
   */
  readonly onFastMachine?: boolean;
  /** Whether a Go test ran without the race detector, although --race asked for it. */
  readonly lacksRaceDetector?: boolean | undefined;
  /**
   * Whether the verdict was lost because of a raft-stress bug. Such a run is neither counted nor
   * repeated.
   */
  readonly isUnreadable?: boolean;
  /** The requested checks that this run lacked, as noun phrases: `the race detector`. */
  readonly lostChecks?: readonly string[];
  /** See `GoRun`. */
  readonly violationAt?: number;
  /** A hash of the output of a Go run, which is not part of its trace hash. */
  readonly outputHash?: string | undefined;
  /** Whether its seed was chosen, perhaps because it fails. It then belongs to no control. */
  readonly isChosen?: boolean;
  /** What an experiment has changed in this run of a Go test. */
  readonly variation?: RunVariation;
  /** Short hashes of the user's variables that a Go test has read, by name. */
  readonly variableHashes?: Readonly<Record<string, string>> | undefined;
  /** The user's code that was executed so far in this run's batch; only for --coverage. */
  readonly reachedCode?: readonly ReachedCode[];
  /** The Go code blocks that the run executed; only for --coverage on the virtual clock. */
  readonly reachedBlocks?: readonly CodeBlock[] | undefined;
  /** The log of an external run. The files are deleted after the result has been reported. */
  readonly files?: Omit<LogContent, "text">;
  readonly external?: ExternalFacts;
}

/** Reports whether raft-stress has made a run for its own purposes. It is counted if it fails. */
export const isTrialRun = ({ job }: Pick<RunResult, "job">): boolean => job.iteration < 0;

export interface RunFinished {
  readonly result: RunResult;
  /** Index of the test among those of the command. */
  readonly test: number;
  /** The path of its log, if it was saved. */
  readonly log: string | undefined;
}

/** Why the runs ended. `done` means that all of them finished. */
export type EndReason = "done" | "deadline" | "interrupted";

/** Saves the log of a run as `TEST_NAME.log`. Returns its path; undefined if there is no log. */
export type SaveLog = (result: RunResult, name: string) => string | undefined;

export interface RunHashes {
  readonly traceHash?: string | undefined;
  readonly outputHash?: string | undefined;
}

/** Only Go runs have an output hash, which also covers the message of their failure. */
export function hasSameHashes(original: RunHashes, repetition: RunHashes): boolean {
  const { traceHash, outputHash = repetition.outputHash } = original;
  return repetition.traceHash === traceHash && repetition.outputHash === outputHash;
}
