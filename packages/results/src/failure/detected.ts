import type { Description } from "./description.ts";
import type { Evidence } from "./evidence.ts";
import type { Symptom } from "./symptom.ts";

/**
 * What a check has seen: a description, a kind, and the fields that only this kind has. For
 * example, two leaders in one term are an `invariant` with the `property` "Election Safety", and
 * the two elections as its `evidence`.
 */
export type Detected =
  | ViolatedInvariant
  | DivergedReplicas
  | ThrownError
  | FailedTest
  | HungTest
  | FailedProcess
  | OtherFailure;

/** An invariant of Raft is violated. */
export interface ViolatedInvariant extends Description {
  readonly kind: "invariant";
  readonly language: TestedLanguage;
  readonly aspect: Aspect;
  /** The name of the invariant. */
  readonly property: string;
  /** The section or figure of the paper that states it. */
  readonly source: string;
  /** The events that contradict each other, oldest first. */
  readonly evidence: readonly Evidence[];
  /** The individual statements of `reason`, the main one first. Absent if there is only one. */
  readonly statements?: readonly string[] | undefined;
  readonly symptom?: Symptom | undefined;
  /** Where a Go lab has sent the violating message, e.g. `raft.go:12 (campaign)`. */
  readonly place?: string | undefined;
}

/** A field that --check-fields names differs between the replicas of a service. */
export interface DivergedReplicas extends Description {
  readonly kind: "divergence";
  readonly language: TestedLanguage;
}

/** In the TypeScript simulator, a test's assertion, an exception or a limit has ended the run. */
export interface ThrownError extends Description, Pick<FailedTest, "symptom" | "timeline"> {
  readonly kind: "error";
  readonly aspect: Aspect;
  readonly expected?: string | undefined;
  readonly seen?: string | undefined;
  readonly stack?: string | undefined;
  /** The user's line in that stack, e.g. `raft.ts:12:34 (campaign)`. */
  readonly place?: string | undefined;
}

/** A Go test or a command has failed by itself, or by a check of what its clients saw. */
export interface FailedTest extends Description {
  readonly kind: "failed";
  readonly symptom?: Symptom | undefined;
  /**
   * A diagram of the client operations that contradict each other, one line each. It is unrelated
   * to the `Timeline` of a run, but its name is part of the JSON format.
   */
  readonly timeline?: readonly string[] | undefined;
}

/** A Go test or a command has not ended. */
export interface HungTest extends Description {
  readonly kind: "timeout" | "deadlock";
  /** For a timeout, the virtual time at which the test began to wait. */
  readonly waitedSinceMs?: number | undefined;
  readonly hang?: Hang | undefined;
}

/** The process of a Go test or a command has crashed, had a data race, or has run no test. */
export interface FailedProcess extends Description {
  readonly kind: "panic" | "race" | "spinning" | "signal" | "memory" | "no-test" | "not-started";
}

/** The run is not repeatable, its thread was lost, or only a message in its output is known. */
export interface OtherFailure extends Description {
  readonly kind: "other";
  readonly stack?: string | undefined;
}

export type TestedLanguage = "go" | "typescript";

/**
 * The kind of requirement that a failure breaks. Safety must hold on any network. Progress and
 * economy (few RPCs, few bytes) are required only while messages are not delayed for long.
 *
 * The others occur only in users' tests. `assertion`: a check that holds if the scenario runs as
 * written. `scenario`: the scenario cannot continue, because of the Raft or the test. `mistake`:
 * the test itself is wrong.
 */
export type Aspect = "safety" | "progress" | "economy" | "assertion" | "scenario" | "mistake";

/** Where a lab that ran out of time stopped making progress. */
export interface Hang {
  readonly sinceMs: number;
  /** The end of the part that is explained. */
  readonly explained: Checkpoint;
  /** Timelines end a little later, because they include the events after an explained one. */
  readonly recorded: Checkpoint;
}

/** Identifies the part of a run before a virtual time. */
export interface Checkpoint {
  readonly untilMs: number;
  /** The event of its last report. */
  readonly event: number;
  readonly hash: number;
}

/** The `kind` of the JSON output and of runs.json, which TypeScript runs do not have. */
export type FailureKind = (FailedTest | HungTest | FailedProcess)["kind"] | "violation";

export function publicKind(failure: Detected | undefined): FailureKind | undefined {
  if (isViolation(failure)) return failure.language === "go" ? "violation" : undefined;
  return failure?.kind === "error" || failure?.kind === "other" ? undefined : failure?.kind;
}

/** Reports whether raft-stress has found a failure in the servers' own messages or state. */
export function isViolation(
  failure: Detected | undefined,
): failure is ViolatedInvariant | DivergedReplicas {
  return failure?.kind === "invariant" || failure?.kind === "divergence";
}

export const isHang = (failure: Detected | undefined): failure is HungTest =>
  failure?.kind === "timeout" || failure?.kind === "deadlock";

/** These kinds are thrown in the event that fails, and are explained from the trace. */
export function isThrown(
  failure: Detected | undefined,
): failure is ViolatedInvariant | ThrownError {
  return failure?.kind === "invariant" || failure?.kind === "error";
}

export const invariantOf = (failure: Detected | undefined) =>
  failure?.kind === "invariant" ? failure : undefined;

export const hangOf = (failure: Detected | undefined) =>
  isHang(failure) ? failure.hang : undefined;

export const symptomOf = (failure: Detected | undefined) =>
  isThrown(failure) || failure?.kind === "failed" ? failure.symptom : undefined;
