// Finds the tests after which a test passes that always fails alone.

import { formatSeed, parseSeed, runSeed } from "@raft-stress/results";
import { leaveOut } from "@raft-stress/runner";
import { SharedOutput } from "../../verdict/several-tests.ts";
import { hasNoVerdict, outputOf, type VirtualRuns } from "../virtual-runs.ts";

/** These runs have no delays. Their seeds are fixed, so that shards and workers agree. */
const variations = ["in-turn", "plain", "plain", "plain"].map(
  (schedules) => ({ schedules, slowLines: undefined, starts: "usual" }) as const,
);

export class EarlierTests {
  readonly #runs: VirtualRuns;
  readonly #declared: () => readonly string[];
  readonly #searches = new Map<string, Promise<readonly string[] | undefined>>();
  readonly #found = new Map<string, readonly string[]>();
  /** The tests that have ended a run before the test in question had a result. */
  readonly #failing = new Set<string>();

  /** `declared` returns the tests that may run, in the order of `go test`. */
  constructor(runs: VirtualRuns, declared: () => readonly string[]) {
    this.#runs = runs;
    this.#declared = declared;
  }

  /** Returns the result of a search that has ended. */
  neededBy(test: string): readonly string[] | undefined {
    return this.#found.get(test);
  }

  /** Returns undefined if the test does not need others. Each test is examined once. */
  find(test: string): Promise<readonly string[] | undefined> {
    const search = this.#searches.get(test) ?? this.#search(test);
    this.#searches.set(test, search);
    return search;
  }

  async #search(test: string): Promise<readonly string[] | undefined> {
    const declared = this.#declared();
    const candidates = () =>
      declared.slice(0, Math.max(0, declared.indexOf(test))).filter((it) => !this.#failing.has(it));
    if (candidates().length === 0) return undefined;
    for (const i of variations.keys()) if ((await this.#failedTest([], test, i)) !== test) return;
    for (;;) {
      const earlier = candidates();
      const failed = await this.#failedTest(earlier, test, 0);
      if (failed === undefined) break;
      this.#failing.add(failed);
      if (!earlier.includes(failed)) return undefined;
    }
    const passesAfter = async (earlier: readonly string[], i: number) =>
      (await this.#failedTest(earlier, test, i)) === undefined;
    const { kept } = await leaveOut(candidates(), {
      width: 1,
      isOver: () => false,
      isEnough: async ([earlier]) => [await passesAfter(earlier!, 0)],
    });
    // A flaky test may have passed by luck.
    for (const i of variations.keys()) if (!(await passesAfter(kept, i))) return undefined;
    this.#found.set(test, kept);
    return kept;
  }

  /** Returns undefined if the run passes, and "" if it has no verdict or skips the test. */
  #failedTest(earlier: readonly string[], test: string, i: number): Promise<string | undefined> {
    const order = [...earlier, test];
    const job = { test, seed: formatSeed(runSeed(parseSeed("1")!, test, i + 1)), iteration: 0 };
    const variation = { ...variations[i], testOrder: order.join(), repeat: 1 };
    return this.#runs.runAndDiscard(job, { variation, isTrial: true }, (judged) => {
      const { outcome, isSkipped } = judged.result;
      if (hasNoVerdict(judged) && judged.run.whyRealTime === undefined) return "";
      if (outcome === "pass" && !hasNoVerdict(judged)) return isSkipped ? "" : undefined;
      const [failed] = new SharedOutput(outputOf(judged), order).failed;
      return order.find((each) => each.split("/")[0] === failed) ?? test;
    });
  }
}
