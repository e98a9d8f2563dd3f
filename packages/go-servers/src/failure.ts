import type { FailedTest, NewFailure } from "@raft-stress/results";
import type { BlockedLoop } from "./blocked-loops.ts";
import type { ClusterRecord, DriverCall, LogLine } from "./record.ts";
import type { Restore } from "./service-events.ts";
import type { Wait } from "./waits.ts";

/** The end of a server's process, or the beginning of a restore. */
export type Ending = ClusterRecord["faults"][number] | Restore;

/** Hints for choosing the notes, events and plan steps that are shown with a failure. */
export interface FailureHints {
  /** The disks whose data loss after `sinceMs` could explain the failure. No `server` means any. */
  readonly suspectDisks?: readonly { readonly server?: number; readonly sinceMs: number }[];
  /** For a stall, the time of its first sign, which may be long before the run ends. */
  readonly beganMs?: number | undefined;
  /** The code that ran up to these shows how it went wrong. The likeliest comes first. */
  readonly endings?: readonly Ending[];
  /** The calls whose results are wrong or contradict each other. */
  readonly rejectedCalls?: readonly DriverCall[];
  readonly clues?: StallClues;
}

/** What the output and the stacks of the servers show about a liveness failure. */
export interface StallClues {
  /** A line that a server has logged again and again while the driver waited. */
  readonly repeated: { readonly first: LogLine; readonly count: number } | undefined;
  readonly waits: readonly Wait[];
  readonly loops: readonly BlockedLoop[];
  /** One sentence for each place at which goroutines have piled up. */
  readonly pileUps: readonly string[];
}

/** What a check of the driver has found. Its kind defaults to `failed`. */
export interface ClusterFailure extends NewFailure, FailureHints, Pick<FailedTest, "timeline"> {
  readonly kind?: "panic";
  readonly atMs?: number;
}
