// Builds a failure from an error message produced by the code under test.
import { withoutMiddle } from "@raft-stress/system/without-middle";
import type { Description, NewFailure } from "./description.ts";
import { type CodePosition, idAt, positionText } from "./id.ts";
import { currentCheckouts, maskedPart, normalised, withoutData } from "./mask.ts";

/** Longer messages are truncated in the middle, because the reason may be at either end. */
export const maxMessageLength = 500;

/** Builds a failure from a message reported by a test or by the code under test. */
export function causeOf(message: string, position?: CodePosition): NewFailure {
  const { masked, shown } = formsOf(message.trim());
  const where = position && positionText(position) !== "" ? ` in ${positionText(position)}` : "";
  return {
    id: { ...idAt(undefined, position), ...(masked && { message: masked }) },
    cause: `${masked}${where}`,
    reason: `${shown}${where}`,
  };
}

let latest: { message: string; checkouts: unknown; masked: string; shown: string } | undefined;

/**
 * The readers of one run ask for the same message many times. Only the latest is remembered,
 * because a message may be a slice of the run's output, and then keeps all of that in memory.
 */
function formsOf(message: string) {
  const checkouts = currentCheckouts();
  if (latest?.message === message && latest.checkouts === checkouts) return latest;
  const ends = maskedPart(message);
  const text = withoutData(ends);
  const isWhole = ends.length === message.length;
  // Mask before truncating, or the cut would depend on the lengths of the numbers.
  const masked = copyOf(withoutMiddle(normalised(text), maxMessageLength, "#"));
  const shown = copyOf(withoutMiddle(isWhole ? text : message, maxMessageLength));
  latest = { message, checkouts, masked, shown };
  return latest;
}

/** Returns a message for `Description.wholeMessage`, without its middle if it is very long. */
export const keptMessage = (message: string) => copyOf(withoutMiddle(message, 10_000));

const copyOf = (slice: string): string => structuredClone(slice);

/** Returns the start of Go's panic for a late `t.Log`, without the logged text; else undefined. */
export function lateLogCause(message: string): string | undefined {
  return /^panic: Log in goroutine after .+? has completed/.exec(message)?.[0];
}

/** Like `causeOf`, for a message from raft-stress or a test runner, which is left out of the id. */
export function unspecificCause(sentence: string): NewFailure {
  return { ...causeOf(sentence), id: {} };
}

/** Prefixes the cause and the reason of a failure with a phrase. The id does not change. */
export function prefixed<F extends Description>(phrase: string, failure: F): F {
  const { cause, reason } = failure;
  return { ...failure, cause: `${phrase}: ${cause}`, reason: `${phrase}: ${reason}` };
}

/** Like `prefixed`, for a failure detected by one of raft-stress's checks. */
export function foundBy<F extends Description>(check: string, phrase: string, failure: F): F {
  return { ...prefixed(phrase, failure), id: { ...failure.id, check } };
}
