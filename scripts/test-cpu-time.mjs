// @ts-check
// Records the CPU time of each test and test file as `meta.cpuMs`. Unlike the elapsed time, it
// hardly depends on the load of the machine.
import { readFileSync } from "node:fs";
import { TestRunner } from "vitest";

/** @typedef {import("vitest").RunnerTask} Task */

/** The CPU time of this process and of the descendants that were waited for; 0 except on Linux. */
function cpuMs() {
  if (process.platform !== "linux") return 0;
  const fields = readFileSync("/proc/self/stat", "latin1").split(") ").at(-1)?.split(" ") ?? [];
  // utime, stime, cutime and cstime, in ticks of 10 ms: see proc(5).
  return fields.slice(11, 15).reduce((sum, ticks) => sum + 10 * Number(ticks), 0);
}

export class WithCpuTime extends TestRunner {
  /** @type {WeakMap<Task, number>} */
  #startMs = new WeakMap();

  /** @override @param {import("vitest").RunnerTestFile} file */
  onCollectStart(file) {
    this.#startMs.set(file, cpuMs());
    super.onCollectStart(file);
  }

  /** @override @param {import("vitest").RunnerTestSuite} suite */
  async onAfterRunSuite(suite) {
    this.#record(suite);
    await super.onAfterRunSuite(suite);
  }

  /** @override @param {Task} test */
  async onBeforeRunTask(test) {
    this.#startMs.set(test, cpuMs());
    await super.onBeforeRunTask(test);
  }

  /** @override @param {Task} test */
  onAfterRunTask(test) {
    this.#record(test);
    super.onAfterRunTask(test);
  }

  /** @param {Task} task */
  #record(task) {
    const startMs = this.#startMs.get(task);
    if (startMs !== undefined) Object.assign(task.meta, { cpuMs: cpuMs() - startMs });
  }
}
