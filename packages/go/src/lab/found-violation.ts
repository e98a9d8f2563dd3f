import type { ViolationDetails } from "@raft-stress/harness/invariants";
import { RaftReports } from "./raft-reports.ts";

/** A violation of an invariant of Raft. */
export interface FoundViolation extends ViolationDetails {
  readonly sentence: string;
  /** Whether it was reported after its last event: the program did not end where it happened. */
  readonly isLate: boolean;
}

/** The checks of one run. They end at the first violation. */
export class RunChecks {
  readonly reports: RaftReports;
  violation: FoundViolation | undefined;

  constructor(isRecorded: boolean, skippedInvariants: readonly string[] = []) {
    this.reports = new RaftReports(({ details, message }) => {
      if (skippedInvariants.includes(details.property)) return;
      const sentence = message.slice(`${details.property}: `.length);
      const isLate = details.evidence.every(({ event }) => event < this.reports.events);
      this.violation ??= { ...details, sentence, isLate };
    }, isRecorded);
  }

  /** Returns what the checks have found, for the result of a run. */
  result(virtualMs: number) {
    return {
      violation: this.violation,
      checkCounts: this.reports.checkCounts(),
      unreadable: [...this.reports.unreadable],
      gaps: this.reports.gaps(),
      reached: [...this.reports.reached],
      fault: this.reports.fault,
      planRun: this.reports.plan.result(),
      cluster: this.reports.cluster.result(),
      entries: this.reports.entries(virtualMs),
    };
  }
}
