/**
 * The kinds of qualifications, in the order in which reports list them. The names are part of the
 * JSON format.
 *
 * A qualification says that this command checked less than one on such a subject normally does.
 * What raft-stress can never check on the subject is a remark instead (outputs/remarks.ts).
 *
 * --strict counts a kind unless the user chose it, or it is left to chance and cost no check. It
 * counts one with `afterMerge` only when all shards are known, because a run of another shard may
 * lift it.
 */
export const qualificationKinds = {
  checksOff: { title: "checks that were off", strict: "always" },
  skippedInvariants: { title: "skipped invariants", strict: "never" },
  noEffect: { title: "faults or calls without effect", strict: "afterMerge" },
  goalsNotReached: { title: "goals not reached", strict: "afterMerge" },
  notExercised: { title: "situations that did not occur", strict: "never" },
  limits: { title: "limits of the checks", strict: "never" },
  skippedTests: { title: "skipped tests", strict: "afterMerge" },
  unsupportedTests: { title: "tests of missing features", strict: "never" },
  flakyTests: { title: "flaky tests", strict: "always" },
  excusedRuns: { title: "excused runs", strict: "never" },
  fallbacks: { title: "fallbacks", strict: "always" },
  leakedProcesses: { title: "leaked processes", strict: "always" },
  uncertainAcceptance: { title: "failures that may be hidden", strict: "afterMerge" },
  stoppedRuns: { title: "stopped runs", strict: "never" },
  lostWorkers: { title: "lost workers", strict: "never" },
  warnings: { title: "warnings", strict: "never" },
} as const satisfies Record<string, { title: string; strict: "always" | "afterMerge" | "never" }>;

export type QualificationKind = keyof typeof qualificationKinds;

/** A reason why a result means less than its counts suggest. */
export interface Qualification {
  readonly kind: QualificationKind;
  /** A sentence that names its tests. Further lines are a list. */
  readonly text: string;
  /** The tests that it applies to; undefined if it applies to the whole command. */
  readonly tests?: readonly string[] | undefined;
  /**
   * When the terminal shows it on stderr: as soon as it is known, or when the runs have ended. By
   * default it appears below the table.
   */
  readonly warned?: "atOnce" | "afterRuns";
}

export type QualificationText = Omit<Qualification, "kind">;
