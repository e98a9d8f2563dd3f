/** Only a livelock produces more reports without serving a client. */
const baseReports = 500_000;
/** Several times what seven servers report when they replicate and apply one entry by itself. */
const reportsPerCall = 200;

/** Bounds the memory for the reports of a run, in proportion to the work that its clients get. */
export class ReportLimit {
  #maxReports = baseReports;
  #isReached = false;

  addServedCall(): void {
    // After a report has been dropped, the later ones cannot be interpreted.
    if (!this.#isReached) this.#maxReports += reportsPerCall;
  }

  isReachedBy(reports: number): boolean {
    this.#isReached ||= reports >= this.#maxReports;
    return this.#isReached;
  }
}
