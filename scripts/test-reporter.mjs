// @ts-check
// A Vitest reporter that prints a few lines of progress, and at the end the CPU time by file.

/** @typedef {import("vitest/node").TestModule} TestModule */

const progressLines = 10;
const shownFiles = 20;

const seconds = (/** @type {number} */ ms) => `${(ms / 1000).toFixed(1)} s`.padStart(9);

export default class CpuTimeReporter {
  #total = 0;
  #finished = 0;

  /** @param {readonly unknown[]} files */
  onTestRunStart(files) {
    this.#total = files.length;
  }

  onTestModuleEnd() {
    const step = Math.max(10, Math.ceil(this.#total / progressLines));
    if (++this.#finished % step === 0)
      console.log(`${this.#finished} of ${this.#total} test files finished`);
  }

  /** @param {readonly TestModule[]} files */
  onTestRunEnd(files) {
    const costs = files
      .map((file) => ({
        name: file.relativeModuleId,
        cpuMs: Number(Reflect.get(file.meta(), "cpuMs") ?? 0),
      }))
      .sort((a, b) => b.cpuMs - a.cpuMs);
    const totalMs = costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
    // CPU time is measured only on Linux.
    if (totalMs === 0) return;
    console.log("      CPU  slowest files");
    for (const { name, cpuMs } of costs.slice(0, shownFiles))
      console.log(`${seconds(cpuMs)}  ${name}`);
    console.log(`${seconds(totalMs)}  all ${costs.length} files`);
  }
}
