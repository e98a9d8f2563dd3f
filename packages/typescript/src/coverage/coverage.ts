import { formatSeed, type Job, runSeed, type Seed } from "@raft-stress/results";
import type { Executor } from "@raft-stress/runner";
import type { RunResult, UnreachedCode } from "@raft-stress/runner/results";
import type { BundledRaft } from "../loading/load.ts";
import { findUnreached, ReachedCharacters, type Unreached } from "./unreached.ts";

/**
 * How many times each additional fault test is run when searching for a test that executes
 * unreached code. The first test injects all kinds of faults; the others focus on faults that it
 * rarely injects.
 */
const runsToReach = { first: 10, others: 2 };

/** Tracks which parts of the user's code the runs execute. */
export class CodeCoverage {
  readonly #scripts: ReadonlyMap<string, { bundle: BundledRaft; reached: ReachedCharacters }>;

  constructor(bundles: readonly BundledRaft[]) {
    this.#scripts = new Map(
      bundles.map((bundle) => [
        bundle.scriptName,
        { bundle, reached: new ReachedCharacters(bundle) },
      ]),
    );
  }

  add({ reachedCode = [] }: RunResult): void {
    for (const { script, edges } of reachedCode) this.#scripts.get(script)?.reached.add(edges);
  }

  /** Returns the code that no run has executed, and the first of `tests` that executes it. */
  async unreached(
    executor: Executor,
    tests: readonly string[],
    seed: Seed,
  ): Promise<readonly UnreachedCode[]> {
    const found = [...this.#scripts.values()].flatMap(({ bundle, reached }) =>
      findUnreached(bundle, reached).map((each) => ({ bundle, each })),
    );
    const reachedBy = new Map<Unreached, number>();
    const tryTest = async (test: string, testIndex: number) => {
      const runs = testIndex === 0 ? runsToReach.first : runsToReach.others;
      const jobs = Array.from({ length: runs }, (_, iteration): Job => {
        return { test, iteration, seed: formatSeed(runSeed(seed, test, iteration)) };
      });
      await executor.run({ jobs }, (results) => {
        for (const { script, edges } of results.flatMap(([, result]) => result.reachedCode ?? []))
          for (const { bundle, each } of found) {
            // Prefer the earliest test in the list, because tests finish in any order.
            if (bundle.scriptName !== script || reachedBy.get(each)! < testIndex) continue;
            const reached = new ReachedCharacters(bundle);
            reached.add(edges);
            if (reached.has(each.offset)) reachedBy.set(each, testIndex);
          }
      });
    };
    if (found.length > 0) await Promise.all(tests.map(tryTest));
    return found.map(({ each }) => ({ ...each, reachedBy: tests[reachedBy.get(each)!] }));
  }
}
