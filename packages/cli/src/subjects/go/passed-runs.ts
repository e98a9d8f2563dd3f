import type { GoRun } from "@raft-stress/go";
import type { Job } from "@raft-stress/harness";

/** Runs that take more CPU time than this are not repeated for comparison. */
const cheapRunMs = 5000;
/**
 * Stacks are captured at this fraction of the run's duration, when goroutines have reached their
 * usual waits but the servers have not been killed yet.
 */
const stopFraction = 0.9;

/** Keeps the longest passing run of each test, to compare failed runs with it. */
export class PassedRuns {
  readonly #longest = new Map<string, { job: Job; virtualMs: number; cpuMs: number }>();
  readonly #stacks = new Map<string, Promise<string | undefined>>();

  add(job: Job, { virtualMs = 0, cpuMs }: Pick<GoRun, "virtualMs" | "cpuMs">): void {
    if (virtualMs > this.longestMs(job.test))
      this.#longest.set(job.test, { job, virtualMs, cpuMs });
  }

  /** Returns the virtual duration of the test's longest passing run; 0 if no run has passed. */
  longestMs(test: string): number {
    return this.#longest.get(test)?.virtualMs ?? 0;
  }

  /**
   * Returns the goroutine stacks near the end of the longest passing run. `runUntil` returns a
   * run's output.
   */
  async stacksOf(
    test: string,
    runUntil: (job: Job, timeoutMs: number) => Promise<string>,
  ): Promise<string | undefined> {
    const passed = this.#longest.get(test);
    if (passed !== undefined && passed.cpuMs <= cheapRunMs && !this.#stacks.has(test)) {
      const output = runUntil(passed.job, Math.ceil(stopFraction * passed.virtualMs));
      const stacks = output.then((text) => /^panic: test timed out .*/ms.exec(text)?.[0]);
      this.#stacks.set(test, stacks);
    }
    return this.#stacks.get(test);
  }
}
