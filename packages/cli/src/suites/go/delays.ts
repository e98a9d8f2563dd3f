import type { RunResult } from "../../results/run-result.ts";

const places: Readonly<Record<string, string>> = {
  locks: "before locks",
  points: "at operations that synchronize",
  starts: "at the start of goroutines",
  replies: "of replies",
};

/** A remark is made if chance would give such runs less often than this. */
const chance = 0.01;

/**
 * Finds failures that need the delays of a schedule. Such a test may have passed for years, since
 * an idle machine has none. One run says nothing about that: with other delays it is another run.
 */
export class Delays {
  /** By test, the schedule and the cause of each run. */
  readonly #runs = new Map<string, { schedule: string; cause: string | undefined }[]>();

  add({ job, schedule = "plain", failure }: RunResult): void {
    if (!this.#runs.has(job.test)) this.#runs.set(job.test, []);
    this.#runs.get(job.test)!.push({ schedule, cause: failure?.cause });
  }

  /** Returns a remark if all runs with the cause of a result had its kind of delays. */
  remarks({ job, schedule = "plain", failure }: RunResult): readonly string[] {
    const runs = this.#runs.get(job.test) ?? [];
    const failed = runs.filter(({ cause }) => cause === failure?.cause);
    if (!(schedule in places) || failed.some((run) => run.schedule !== schedule)) return [];
    const alike = runs.filter((run) => run.schedule === schedule).length;
    const probability = failed.reduce((all, _, i) => (all * (alike - i)) / (runs.length - i), 1);
    if (probability >= chance) return [];
    return [
      `all ${failed.length} runs that failed in this way had delays ${places[schedule]}, ` +
        `which ${runs.length - alike} other runs had not`,
    ];
  }
}
