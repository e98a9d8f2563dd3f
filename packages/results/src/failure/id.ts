// Defines when two failures count as the same. The rule is in docs/reference/nightly-reference.md.

/**
 * The identity of a failure, as data. Accepted failures and histories store it, so the fields of a
 * released failure must never change. It contains none of raft-stress's own messages, so those can
 * be reworded.
 *
 * Within one command, failures are grouped by their `cause`, so two failures with different ids
 * must not have the same cause.
 *
 * For example, "expected 3 entries" and "expected 5 entries" from one line of a test are both:
 *
 *     { location: "raft_test.go:120", message: "expected # entries" }
 */
export interface FailureId {
  /**
   * The name of the check that failed, such as `data-race` or `invariant/logMatching`. Absent if
   * the test or the command has failed by itself.
   */
  readonly check?: string | undefined;
  /** Which rule of an invariant failed, if it has several. */
  readonly rule?: string | undefined;
  /** The part of the tested code that is at fault, such as a function, a library or a store. */
  readonly component?: string | undefined;
  /** The failing source lines as `FILE:LINE`, separated by `, `. */
  readonly location?: string | undefined;
  /** The masked message of the test or the tested code. Never the summary of a test runner. */
  readonly message?: string | undefined;
}

/** What stored data may have for a failure that has another identity now; see `withFormer`. */
export interface FormerIdentity {
  readonly cause: string;
  /** Absent if only the cause was stored. */
  readonly id?: FailureId | undefined;
  /** Whether unrelated failures had the same one, such as ctest's `Failed`. */
  readonly isBroad?: boolean | undefined;
  /** For a broad one, the highest `idVersion` with which it was stored. The default is 1. */
  readonly idVersion?: number | undefined;
  /**
   * Whether no failure has this identity any more. It then applies to stored data with any
   * `idVersion`.
   */
  readonly isRetired?: boolean | undefined;
}

/** The fields that say which failure a run has. */
export interface Identity {
  readonly id?: FailureId | undefined;
  readonly cause: string;
  /** Lets stored data match that has another identity for this failure. */
  readonly formerly?: readonly FormerIdentity[] | undefined;
}

export function retiredIdentities({ formerly = [] }: Identity): readonly FormerIdentity[] {
  return formerly.filter(({ isRetired }) => isRetired);
}

/** Returns the causes under which results may have stored a failure, the current one first. */
export function storedCauses(failure: Identity): readonly string[] {
  return [failure, ...retiredIdentities(failure)].map(({ cause }) => cause);
}

/** The `check` of a failure that is caused by an error in the user's test, not by the Raft. */
export const testMistakeCheck = "test-mistake";

/** The `check` of the failures that --check-fields finds. */
export const replicaCheck = "replica-field";

export const idFields = ["check", "rule", "component", "location", "message"] as const;

/**
 * Reports whether an id is specific enough to distinguish its failure from others of the same test.
 */
export function isSpecific({ check, location, message }: FailureId): boolean {
  return Boolean(check || location || message);
}

/** A position in the tested code. */
export interface CodePosition {
  /** The function name. */
  readonly name?: string | undefined;
  /** The source location, as `FILE:LINE`. */
  readonly location?: string | undefined;
}

/** Returns `raft.(*Raft).tick (raft.go:12)`, omitting whatever is unknown. */
export function positionText({ name, location }: CodePosition): string {
  return name && location ? `${name} (${location})` : (name ?? location ?? "");
}

/** Returns the id of a failure that involves these positions. Unknown ones are left out. */
export function idAt(
  check: string | undefined,
  ...positions: readonly (CodePosition | undefined)[]
): FailureId {
  const component = positions.flatMap((each) => each?.name ?? []).join(", ");
  const location = positions.flatMap((each) => each?.location ?? []).join(", ");
  return {
    ...(check && { check }),
    ...(component && { component }),
    ...(location && { location }),
  };
}

/** Returns the source lines of an id. */
export function locationsOf({ location }: FailureId): readonly string[] {
  return location?.split(/(?<=:\d+), /) ?? [];
}
