// Recognises a failure of an earlier command, for accepted failures and the history. Within one
// command no line moves, so the cause itself, from which the fingerprint is made, groups failures.
import { type FailingCode, isAtAnchor } from "./anchor.ts";
import { exitStatusSuffix, isSameMessage, linesIn, matchesPattern, messageOf } from "./message.ts";

/** What is stored of a failure. An absent field matches anything. */
export interface Fingerprint {
  readonly cause?: string | undefined;
  /** Written by a user, and used instead of `cause`. */
  readonly pattern?: string | undefined;
  readonly anchor?: string | undefined;
  /** Only for a command of --exec as a whole. */
  readonly exitStatus?: number | undefined;
}

/** A failure that has occurred. */
export interface Occurrence {
  readonly cause: string;
  readonly code?: FailingCode | undefined;
  readonly exitStatus?: number | undefined;
  /** The cause that 1.2.0 gave it, if that knew less about the failure. */
  readonly formerCause?: string | undefined;
}

export function fingerprintOf({ cause, code, exitStatus }: Occurrence) {
  // Without the source, only its number tells a line from another one with the same message.
  const keepsLines = code === undefined && pinnedLines(cause) !== "";
  return {
    cause: keepsLines ? cause.replace(exitStatusSuffix, "") : messageOf(cause),
    anchor: code?.anchor,
    exitStatus,
  };
}

/** Lines of Go files have never been compared. */
const pinnedLines = (cause: string) => linesIn(cause.replaceAll(/(?<=\.go):\d+/g, ""));

export type Difference = "message" | "code" | "line" | "exitStatus";

/** Returns the parts in which a failure differs from a fingerprint; none if it matches. */
export function differences(stored: Fingerprint, found: Occurrence): readonly Difference[] {
  const { cause = "", pattern, anchor, exitStatus } = stored;
  const matched = [found.cause, (anchor === undefined && found.formerCause) || []]
    .flat()
    .find((each) => (pattern ? matchesPattern(pattern, each) : isSameMessage(cause, each)));
  const lines = anchor === undefined ? pinnedLines(pattern ?? cause) : "";
  const differs: Readonly<Record<Difference, boolean>> = {
    message: matched === undefined,
    code: anchor !== undefined && !isAtAnchor(anchor, found.code),
    line: lines !== "" && lines !== pinnedLines(matched ?? found.cause),
    exitStatus: exitStatus !== undefined && exitStatus !== found.exitStatus,
  };
  return (Object.keys(differs) as Difference[]).filter((part) => differs[part]);
}
