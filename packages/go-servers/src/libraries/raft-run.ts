// What the checks of Raft's invariants offer, whether the servers use a library or their own Raft.
import type { RunFailure } from "@raft-stress/results";
import type { EventSequence } from "../event-sequence.ts";
import type { RaftStates } from "../progress/states.ts";
import type { ServiceLog } from "../service-log.ts";
import type { Library } from "./library.ts";
import type { ReportedEvent } from "./translation.ts";

export interface RaftRunChecks {
  /** Reports whether an invariant is violated so far. */
  isViolated(): boolean;
  /** What a library's events have shown up to the latest call of `isViolated`. */
  soFar?(): RaftRun | undefined;
  /** Returns undefined if no server has hooks. Advances `sequence` up to the first violation. */
  finish(sequence: EventSequence): RaftRun | undefined;
  /** Call it when the checks and the sequence of a recorded run are finished. */
  serviceLog(sequence: EventSequence): ServiceLog;
}

export interface RaftRun {
  /** Absent for a hand-written Raft. */
  readonly library?: Library;
  /** What to change so that leaders send snapshots in short tests. */
  readonly snapshotAdvice: string;
  /** The first violation. */
  readonly failure?: RunFailure | undefined;
  /**
   * A violation that counts only if the run has no other failure. It is frequent in hashicorp/raft,
   * so those who accept it would otherwise lose the checks of many runs.
   */
  readonly tornVote?: RunFailure | undefined;
  readonly events?: number;
  /** The events of a library. */
  readonly history?: readonly ReportedEvent[];
  /** How often a library's application has loaded a snapshot. */
  readonly restores?: number;
  readonly whyNoSnapshot?: string | undefined;
  readonly checkCounts?: readonly number[];
  readonly counts?: {
    readonly elections: number;
    readonly truncations: number;
    /** Undefined if snapshots are not observed. */
    readonly snapshotsInstalled: number | undefined;
  };
  /** The servers whose stores have lost confirmed data; undefined if that cannot be seen. */
  readonly serversWithLostState?: readonly number[] | undefined;
  /** Whether any membership had a learner. */
  readonly hasSeenLearner?: boolean;
  /** By server, when its library has last read its storage. */
  readonly startedMs: readonly number[];
  /** Why a library's invariants were not checked until the end of the run. */
  readonly whyIncomplete?: string | undefined;
  /** Only if the servers have a hand-written Raft with hooks. */
  readonly ownRaft?: {
    /** Whether at least its terms and roles were read. */
    readonly isRead: boolean;
    /** Which checks were off, and why. */
    readonly gaps: readonly string[];
    /** The same reasons, by the key of each invariant. */
    readonly whyOff?: Readonly<Partial<Record<string, string>>>;
    /** What may explain any failure of the run. */
    readonly notes: readonly string[];
  };
  /** Only in a recorded run whose servers were followed to its end. */
  readonly states?: RaftStates | undefined;
  /** The stack of an exception in the checks themselves. */
  readonly internalError?: string;
}
