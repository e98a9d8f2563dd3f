// The order of causes, in which they are explained and reported.
import { needsDelay } from "./stalls.ts";
import type { Cause } from "./tally.ts";

export interface Importance {
  /** Whether --history has found it in no earlier nightly run. */
  readonly isNew: boolean;
  /** Whether it is a known bug of a library, which must not bury those of the user. */
  readonly isKnownBug: boolean;
  readonly needsDelay: boolean;
  /** The number of its runs. */
  readonly count: number;
}

export function importanceOf(cause: Cause): Importance {
  const { failure } = cause.shortest;
  return {
    isNew: cause.standing === "new",
    isKnownBug: failure?.findings.knownBug !== undefined && failure.cause === cause.text,
    needsDelay: needsDelay(cause, failure),
    count: cause.count,
  };
}

/** Compares the fields in the order of their declaration. */
export function byImportance(a: Importance, b: Importance): number {
  return (
    Number(b.isNew) - Number(a.isNew) ||
    Number(a.isKnownBug) - Number(b.isKnownBug) ||
    Number(a.needsDelay) - Number(b.needsDelay) ||
    b.count - a.count
  );
}

/** Reports whether most runs of a test fail with a cause, so that no slow line is needed for it. */
export function isFrequent({ tests }: Pick<Cause, "tests">): boolean {
  return tests.some(({ tally, found }) => found.count > Math.max(1, tally.total / 2));
}
