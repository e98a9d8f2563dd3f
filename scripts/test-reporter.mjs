// @ts-check
// A Vitest reporter that prints a few lines of progress, and the slowest files at the end.

/** @typedef {import("vitest/node").TestModule} TestModule */

const progressLines = 10;
const slowestFiles = 10;

export default class CostReporter {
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
        elapsedMs: file.diagnostic().duration,
      }))
      .sort((a, b) => b.cpuMs - a.cpuMs || b.elapsedMs - a.elapsedMs);
    const seconds = (ms = 0) => (ms > 0 ? `${(ms / 1000).toFixed(1)} s` : "-").padStart(9);
    console.log("      CPU  elapsed  slowest files");
    for (const { name, cpuMs, elapsedMs } of costs.slice(0, slowestFiles))
      console.log(`${seconds(cpuMs)}${seconds(elapsedMs)}  ${name}`);
    const totalMs = costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
    console.log(`${seconds(totalMs)}${seconds()}  total`);
  }
}
