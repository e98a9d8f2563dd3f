import type { DiskContents } from "@raft-stress/checks/invariants";
import type { ApplyMessage, Raft, StartResult } from "@raft-stress/raft/api";
import type { Position } from "@raft-stress/timeline";
import type { MessageObserver } from "../net/observer.ts";
import type { DiskObserver, MemoryPersister } from "./persister.ts";

/** Cluster features that the lab's tests do not use. */
export interface ClusterExtensions {
  /** The initial voters, if the test changes the membership. Otherwise all servers are voters. */
  readonly initialVoters?: readonly number[] | undefined;
  /** Whether servers have `persister.write()`. */
  readonly writesTakeTime?: boolean | undefined;
}

/** What an observer can ask about the cluster. */
export interface ObservedCluster {
  /** Reports whether a server is down or disconnected, or the network unreliable. */
  hasFaults(): boolean;
  /** Reads the disk of `server`, or `saved` instead; returns undefined if it cannot be read. */
  readDisk(server: number, saved?: MemoryPersister): DiskContents | undefined;
}

/** Events that are counted, to show that the tests reach them. */
export type CountedEvent =
  | "skippedCrashes"
  | "clientCrashes"
  | "crashesBeforeSave"
  | "crashesAfterSave"
  | "cutLinks"
  | "dateJumps"
  | "equalHalves"
  | "faults"
  | "largeCommands"
  | "outages"
  | "pausedServers"
  | "reads"
  | "skewedClocks"
  | "slowApplies"
  | "slowSaves"
  | "slowWrites"
  | "transfers";

/** Observes what happens in the cluster, for instance to check the invariants of Raft. */
export interface ClusterObserver extends DiskObserver {
  readonly messages: MessageObserver;
  readonly coverage: { count(event: CountedEvent): void };
  /** Called once, before any other method. */
  attach(cluster: ObservedCluster): void;
  /**
   * Called when MakeRaft returns. `snapshotIndex` is the last index of the service's snapshot, or
   * 0.
   */
  booted(server: number, raft: Raft, snapshotIndex: number): void;
  crashed(server: number): void;
  /** A server is about to change a file. */
  writesFiles(): void;
  /**
   * Called when one of the server's asynchronous file operations completes in the current event.
   */
  fileCallEnds(server: number): void;
  /** The server accepted a command: start() returned `isLeader`. */
  started(server: number, command: unknown, result: StartResult): void;
  /** A server crashed in start(), so the command may or may not have been appended. */
  startUnanswered(command: unknown): void;
  getStateReturned(server: number, term: number, isLeader: boolean): void;
  /** The service of the server is about to call snapshot(). */
  snapshotTaken(server: number, index: number, snapshot: Uint8Array): void;
  /** The server's service is about to receive a message passed to apply(). */
  applied(server: number, message: ApplyMessage, position?: Position): void;
  /** Whether any server has had serviceIndex(), and so numbers its commands apart from its log. */
  readonly countsCommands: boolean;
  /** Finds a command, or the end of a snapshot, in a server's log if `countsCommands` is set. */
  positionOf(server: number, index: number, isSnapshot?: boolean): Position | undefined;
}
