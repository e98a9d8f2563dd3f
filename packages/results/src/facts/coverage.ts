// What the passing runs of real servers have exercised.

export type CoveredEvent =
  | "acknowledgedWrites"
  | "restarts"
  | "elections"
  | "leaderChanges"
  | "truncations"
  | "snapshotsInstalled"
  | "restores"
  | "membershipChanges"
  | "lostDiskWrites";

export interface WorkloadCounts {
  readonly completed: number;
  /** The number of completed operations that overlapped a fault. */
  readonly duringFaults: number;
  /** The number of operations that returned an error. */
  readonly incomplete: number;
}
