// @ts-check
// Finds out which test each call of `has` belongs to, and records why tests are skipped.
import { TestRunner } from "vitest";
import { isAvailable, recordSkip, runner } from "./programs.mjs";
import { WithCpuTime } from "./test-cpu-time.mjs";

/** @typedef {import("./programs.mjs").Need} Need */
/** @typedef {import("vitest").RunnerTask} Task */
/** @typedef {ReturnType<typeof TestRunner.getCurrentSuite>["tasks"]} Siblings */

export class WithDeclarations extends WithCpuTime {
  /**
   * The calls of `has` while a file is loaded, each with the place of the next test.
   * @type {{ siblings: Siblings, index: number, needed: readonly Need[] }[]}
   */
  #calls = [];

  /** @override @param {import("vitest").RunnerTestFile} file */
  onCollectStart(file) {
    this.#calls = [];
    // Commands with the same variables count each other's failures. Those of two files must not.
    process.env.TEST_FILE = file.id;
    runner.declare = (needed) => {
      const siblings = TestRunner.getCurrentSuite().tasks;
      this.#calls.push({ siblings, index: siblings.length, needed });
    };
    super.onCollectStart(file);
  }

  /** @override @param {import("vitest").RunnerTestSuite} suite */
  async onBeforeRunSuite(suite) {
    if (suite === suite.file) this.#recordSkips(suite, []);
    await super.onBeforeRunSuite(suite);
  }

  /** @param {Task} task */
  declaredFor(task) {
    return this.#calls.flatMap(({ siblings, index, needed }) => {
      const later = siblings
        .slice(index)
        .map((each) => (each.type === "collector" ? each.suite : each));
      // One call of `it.each` defines several tests, all in one line.
      const isNext = later.includes(task) && later[0]?.location?.line === task.location?.line;
      return isNext ? needed : [];
    });
  }

  /**
   * @param {Task} task
   * @param {readonly Need[]} inherited
   */
  #recordSkips(task, inherited) {
    const needed = [...inherited, ...this.declaredFor(task)];
    if (task.type === "suite") for (const each of task.tasks) this.#recordSkips(each, needed);
    else if (task.mode === "skip")
      recordSkip(
        "test",
        needed.filter((need) => !isAvailable(need)),
      );
  }
}
