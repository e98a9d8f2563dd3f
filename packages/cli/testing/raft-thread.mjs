import { bundleRaft } from "../../typescript/dist/loading/bundle.js";
import { Pool } from "../../typescript/dist/workers/pool.js";

/** @typedef {import("./raft-thread.mjs").ThreadOptions} ThreadOptions */

export const plainSettings = {
  clock: "virtual",
  traceLevel: "debug",
  archive: false,
  checkDeterminism: false,
};

/** As long as a test may take: a run that hangs is to be told by its seed. */
const timeoutMs = 50_000;

/** Makes runs of a Raft as the command does: bundled, and evaluated in a worker thread. */
export class RaftThread {
  #pool;

  /** @param {ThreadOptions} options */
  constructor({ raft, tests, settings }) {
    // As the command does before it starts its threads.
    process.env.TZ = "UTC";
    const setup = { raft, tests, settings: { ...plainSettings, ...settings } };
    this.#pool = new Pool({ setup, workers: 1, timeoutMs });
  }

  /**
   * The results of the jobs, which this thread runs in order. Rejects when it cannot load the Raft,
   * or is lost.
   * @param {readonly import("@raft-stress/harness").Job[]} jobs
   */
  async run(jobs) {
    /** @type {import("@raft-stress/harness").IterationResult[]} */
    const results = [];
    const end = await this.#pool.run({ jobs }, (positioned) => {
      for (const [position, result] of positioned) results[position] = result;
    });
    if (end.type !== "done")
      throw new Error(
        `the thread told no result of ${JSON.stringify(jobs)}: ${JSON.stringify(end)}`,
      );
    return results;
  }

  /** How loading the Raft ended, as the command learns it before the first run. */
  load() {
    return this.#pool.run({ jobs: [], loadFor: [] }, () => {});
  }

  async close() {
    await this.#pool.close();
  }
}

/**
 * A file as one script, which threads can be given.
 * @param {string} file
 * @param {"--raft" | "--tests"} [option]
 */
export function bundle(file, option) {
  return bundleRaft(file, file, option, option === "--tests" ? "tests-" : "");
}
