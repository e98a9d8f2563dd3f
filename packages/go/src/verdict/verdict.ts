import type { Failure, Outcome } from "@raft-stress/harness";
import type { Details } from "./details.ts";

/** How an external run failed, in more detail than its outcome. */
export type FailureKind =
  | "failed"
  | "panic"
  | "race"
  | "timeout"
  | "deadlock"
  | "spinning"
  | "violation"
  | "signal"
  | "memory"
  | "no-test"
  | "not-started";

/** Why a run failed. An external command has no virtual time and no events. */
export interface RunFailure extends Omit<Failure, "atMs" | "event">, Details {
  readonly atMs?: number;
  readonly event?: number;
  readonly kind?: FailureKind;
  /** Shown in place of the cause, whose stored text has no values and must not change. */
  readonly headline?: string;
  /** For a test of part X, its plan in plain words, a step to a line. */
  readonly plan?: readonly string[];
  readonly proof?: Proof;
  /** If a service has rejected an ApplyMsg: where its Raft has sent that, after which event. */
  readonly delivery?: {
    readonly event: number;
    readonly goroutine: number;
    readonly file: string;
    readonly line: number;
  };
}

/** A line of the user's code with what happens there. */
interface ProvenLine {
  /** `raft/raft.go:534`, relative to the directory in which the command was started. */
  readonly place: string;
  readonly text: string;
}

/** What experiments have shown about a failure of a Go test. */
export interface Proof {
  /** How they have ended: a case of `Finding` in the command. Absent in results before 1.2. */
  readonly type?: string;
  /** `fails in 20 of 20 runs if the goroutine at raft.go:534 is 5 ms late, and in 0 of 20 ...` */
  readonly sentence: string;
  /** The lines at which goroutines are late. */
  readonly lines?: readonly ProvenLine[];
  /** Where the late goroutine came from, and what others did meanwhile, oldest first. */
  readonly meanwhile?: readonly ProvenLine[];
  /** Runs of `command` with seeds that the search has not used, and runs without its changes. */
  readonly rate?: { readonly failed: number; readonly runs: number };
  readonly control?: { readonly failed: number; readonly runs: number };
  /** Makes the run that is shown, and then as many others as it takes to show a fix. */
  readonly command: string;
  /** How to see the failure with `go test`: `put time.Sleep(...) before raft.go:534`. */
  readonly withGoTest?: string;
  /** Whether --explain-budget has ended the search. */
  readonly isUnfinished?: boolean;
  /** The command that continues such a search. */
  readonly goOn?: string;
}

/** The result of a run. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Whether the test skipped itself. Its outcome is `pass`. */
  readonly isSkipped?: boolean;
  /** Whether it is skipped because the test has no subtest of this name. */
  readonly isUnknown?: boolean;
  /** Whether it has passed with a subtest that skipped itself. */
  readonly hasSkippedSubtest?: boolean;
  /** Absent if the run passed. */
  readonly failure?: RunFailure;
}

/** A verdict with the test's own time. */
export interface TimedVerdict extends Verdict {
  readonly seconds: number;
}

const outcomeOf: Readonly<Record<FailureKind, Outcome>> = {
  failed: "fail",
  panic: "crash",
  race: "fail",
  timeout: "timeout",
  deadlock: "stuck",
  spinning: "timeout",
  violation: "fail",
  signal: "crash",
  memory: "crash",
  "no-test": "fail",
  "not-started": "crash",
};

export function verdict(kind: FailureKind, cause: string, reason = cause): Verdict {
  return { outcome: outcomeOf[kind], failure: { kind, cause, reason } };
}
