import type { RunContext } from "./context.ts";
import type { NewFailure } from "./description.ts";
import type { FailureKind } from "./detected.ts";
import { type Outcome, type RunFailure, runFailure } from "./run-failure.ts";

/** The result of a run. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Whether the test skipped itself. The outcome is then `pass`. */
  readonly isSkipped?: boolean;
  /** Whether the run was skipped because the test has no subtest of this name. */
  readonly isUnknown?: boolean;
  /** Whether the test passed, but one of its subtests skipped itself. */
  readonly hasSkippedSubtest?: boolean;
  /** The subtests of a Go test that has passed, except those that skipped themselves. */
  readonly passedSubtests?: readonly string[];
  /** Absent if the run passed. */
  readonly failure?: RunFailure;
}

/** A verdict with the duration that the test itself reported. */
export interface TimedVerdict extends Verdict {
  readonly seconds: number;
}

/** The kinds that the output and the exit status of a process can show. */
export type ProcessKind = Exclude<FailureKind, "violation">;

const outcomeOf: Readonly<Record<ProcessKind, Outcome>> = {
  failed: "fail",
  panic: "crash",
  race: "fail",
  timeout: "timeout",
  deadlock: "stuck",
  spinning: "timeout",
  signal: "crash",
  memory: "crash",
  "no-test": "fail",
  "not-started": "crash",
};

/** The reason defaults to the cause, and empty lists are left out. */
export function verdict(
  kind: ProcessKind,
  failure: Omit<NewFailure, "reason"> & { readonly reason?: string },
  context?: Partial<RunContext>,
): Verdict {
  const known = Object.entries(failure).filter(([, value]) =>
    Array.isArray(value) ? value.length > 0 : value !== undefined,
  );
  const { id, cause } = failure;
  return {
    outcome: outcomeOf[kind],
    failure: runFailure({ id, cause, reason: cause, ...Object.fromEntries(known), kind }, context),
  };
}
