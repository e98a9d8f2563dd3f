import type { Explanation, ShownEvent, StateEvidence } from "./explanation.ts";
import type { Lead } from "./lead.ts";
import type { Story } from "./story.ts";

/**
 * What explaining adds to a failure. A field is undefined until an explainer has found something.
 * For example, a lost write in a lab gets the `story` of its operation, and `leads` from that.
 */
export interface Findings {
  /** The events that led to the failure. */
  readonly explanation: Explanation | undefined;
  /** For a service, the operation that went wrong. */
  readonly story: Story | undefined;
  /** What the state of the nodes or replicas shows. */
  readonly state: StateEvidence | undefined;
  /** If a message has shown a violation, the write with which the state had the same one. */
  readonly write: ShownEvent | undefined;
  /** The steps at which the bug may be, unranked. */
  readonly leads: readonly Lead[] | undefined;
  readonly knownBug: KnownBug | undefined;
  /** The lines in `id.location` that are in a dependency, whatever their files are called. */
  readonly dependencyLines: readonly string[] | undefined;
  readonly delivery: WrongDelivery | undefined;
}

/** If a service rejected an ApplyMsg: where its Raft sent the message, and after which event. */
export interface WrongDelivery {
  readonly event: number;
  readonly goroutine: number;
  readonly file: string;
  readonly line: number;
}

/**
 * A bug outside the user's code whose mechanism a failed run has shown. The symptom is not enough,
 * because an accepted entry with the bug's name matches every failure that has this diagnosis.
 */
export interface KnownBug {
  /** Accepted failures store it, so it never changes. Absent if only the symptom is known. */
  readonly name?: string;
  /** Whose bug it is. It completes "a known bug of". */
  readonly library: string;
  /** Its number in the library's issue tracker, if it has one. */
  readonly issue?: number | undefined;
  readonly summary: string;
}
