import type { Failure, Outcome } from "@raft-stress/harness";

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
export interface RunFailure extends Omit<Failure, "atMs" | "event"> {
  readonly atMs?: number;
  readonly event?: number;
  readonly kind?: FailureKind;
}

/** The result of a run. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Whether the test skipped itself. Its outcome is `pass`. */
  readonly isSkipped?: boolean;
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
