// Recognises a failure from an earlier command, for accepted failures and the history. Within one
// command, line numbers do not change, so failures are simply grouped by cause.
import { type FailureId, type FormerIdentity, locationsOf } from "../failure/id.ts";
import { exitStatusSuffix, linesIn, messageOf } from "../failure/message.ts";
import { comparable, isSameMasked, isSameMessage } from "../migrations/masks.ts";
import { type FailingCode, isAtAnchor } from "./anchor.ts";
import { matchesPattern } from "./pattern.ts";

/** The stored description of a failure. An absent field matches anything. */
export interface Fingerprint {
  /** Compared only if the failure or the fingerprint has no `id`. */
  readonly cause?: string | undefined;
  readonly id?: FailureId | undefined;
  readonly idVersion?: number | undefined;
  /** Written by a user, and used instead of `cause` and `id`. */
  readonly pattern?: string | undefined;
  readonly anchor?: string | undefined;
  /** Set only for the failure of a whole --exec command, not for that of an individual test. */
  readonly exitStatus?: number | undefined;
}

/** A failure that has occurred. See `RunFailure` for the fields. */
export interface Occurrence {
  readonly cause: string;
  readonly id?: FailureId | undefined;
  readonly code?: FailingCode | undefined;
  readonly exitStatus?: number | undefined;
  readonly idVersion?: number | undefined;
  readonly formerly?: readonly FormerIdentity[] | undefined;
}

export function fingerprintOf({ cause, id, idVersion, code, exitStatus }: Occurrence) {
  // Without the source, only the line number distinguishes two lines with the same message.
  const keepsLines = code === undefined && pinnedLines(cause) !== "";
  return {
    cause: keepsLines ? cause.replace(exitStatusSuffix, "") : messageOf(cause),
    id: id && {
      ...idWithoutLines(id),
      ...(keepsLines && id.location && { location: id.location }),
    },
    idVersion,
    anchor: code?.anchor,
    exitStatus,
  };
}

/** Returns an id without the line numbers and the directories of its source files. */
export function idWithoutLines(id: FailureId): FailureId {
  const { check, rule, component, message } = id;
  const files = locationsOf(id).map((each) => each.replace(/^.*[\\/]|:\d+$/g, ""));
  return {
    ...(check && { check }),
    ...(rule && { rule }),
    ...(component && { component: messageOf(component) }),
    ...(files.length > 0 && { location: files.join(", ") }),
    ...(message && { message: messageOf(message) }),
  };
}

/** Returns a key that is equal for two ids if they differ only in line numbers and messages. */
export function placeKey(id: FailureId): string {
  const { check, rule, component = "", location } = idWithoutLines(id);
  // The former identities of an exception name the handlers that reach it, which may be many.
  const culprit = check === "thrown" ? "" : comparable(component);
  return JSON.stringify([check, rule, culprit, location]);
}

/** Returns the line numbers that must match. Those in Go files never have to. */
const pinnedLines = (text = "") => linesIn(text.replaceAll(/(?<=\.go):\d+/g, ""));

export type Difference = "message" | "code" | "line" | "exitStatus";

/** Returns the parts in which a failure differs from a fingerprint; none if it matches. */
export function differences(stored: Fingerprint, found: Occurrence): readonly Difference[] {
  const { anchor, exitStatus } = stored;
  const { isSame, linesBefore, linesNow } = compareMessages(stored, found);
  const differs: Readonly<Record<Difference, boolean>> = {
    message: !isSame,
    code: anchor !== undefined && !isAtAnchor(anchor, found.code),
    line: anchor === undefined && linesBefore !== "" && linesBefore !== linesNow,
    exitStatus: exitStatus !== undefined && exitStatus !== found.exitStatus && !isOfTest(found),
  };
  return (Object.keys(differs) as Difference[]).filter((part) => differs[part]);
}

/** The failure of a test has no exit status, so it matches an entry of its command with any. */
const isOfTest = ({ exitStatus, id }: Occurrence) =>
  exitStatus === undefined && !!id?.location && !/^(?:timeout|signal)/.test(id.check ?? "");

function compareMessages(stored: Fingerprint, found: Occurrence) {
  const { id, pattern, cause, anchor } = stored;
  if (id && found.id && !pattern)
    return {
      isSame: placeKey(id) === placeKey(found.id) && isSameMasked(id.message, found.id.message),
      linesBefore: pinnedLines(id.location),
      linesNow: pinnedLines(found.id.location),
    };
  const former = (found.formerly ?? []).filter(({ isBroad }) => !isBroad && anchor === undefined);
  const matched = [found, ...former]
    .map((each) => each.cause)
    .find((each) => hasText(stored, each));
  return {
    isSame: matched !== undefined,
    linesBefore: pinnedLines(pattern ?? cause),
    linesNow: pinnedLines(matched ?? found.cause),
  };
}

function hasText({ cause = "", pattern }: Fingerprint, text: string): boolean {
  return pattern ? matchesPattern(pattern, text) : isSameMessage(cause, text);
}

/**
 * Reports whether `stored` is the fingerprint of a broad former identity of this failure, which the
 * test's other failures may have had too.
 */
export function matchesBroadly(stored: Fingerprint, found: Occurrence): boolean {
  return (found.formerly ?? []).some(({ cause, id, isBroad, isRetired, idVersion = 1 }) => {
    const isOldEnough = isRetired || (stored.idVersion ?? 1) <= idVersion;
    if (!isBroad || !isOldEnough) return false;
    if (id === undefined) return stored.id === undefined && hasText(stored, cause);
    // Only the code at the current location is known.
    const hasMoved = id.location !== found.id?.location;
    return differences(stored, { ...found, cause, id }).every(
      (part) => hasMoved && part === "code",
    );
  });
}
