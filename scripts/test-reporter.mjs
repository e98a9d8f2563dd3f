// @ts-check
// A Vitest reporter that prints a few lines of progress. At the end it prints the slowest files and
// tests, and compares a whole tier with its budget.
import { basename } from "node:path";
import { budgetLines, measureUnitMs } from "./test-budget.mjs";
import { saveCosts } from "./test-shards.mjs";

/** @typedef {import("vitest/node").TestModule} TestModule */

const progressLines = 10;
const filesPerUnitSample = 10;
const slowestFiles = 10;
const slowTestMs = 10_000;

const seconds = (ms = 0) => (ms > 0 ? `${(ms / 1000).toFixed(1)} s` : "-").padStart(9);
const cpuMsOf = (/** @type {{ meta(): object }} */ task) =>
  Number(Reflect.get(task.meta(), "cpuMs") ?? 0);

/** @param {readonly TestModule[]} files */
function printSlowTests(files) {
  const slow = files
    .flatMap((file) => [...file.children.allTests()])
    .filter((test) => cpuMsOf(test) > slowTestMs)
    .sort((a, b) => cpuMsOf(b) - cpuMsOf(a));
  if (slow.length > 0) console.log(`      CPU  tests above ${slowTestMs / 1000} s`);
  for (const test of slow) {
    const place = `${basename(test.module.moduleId)}:${test.location?.line}`;
    const remark = test.options.concurrent ? " (with concurrent tests)" : "";
    console.log(`${seconds(cpuMsOf(test))}  ${place} ${test.name}${remark}`);
  }
}

export default class CostReporter {
  #total = 0;
  #finished = 0;
  #shards = 1;
  /** `npm test` sets this variable, unless it selects files or measures coverage. */
  #budgetedTier = process.env.BUDGETED_TIER;
  /** @type {number[]} */
  #unitSamplesMs = [];

  /** @param {import("vitest/node").Vitest} vitest */
  onInit({ config }) {
    this.#shards = config.shard?.count ?? 1;
  }

  /** @param {readonly unknown[]} files */
  onTestRunStart(files) {
    this.#total = files.length;
  }

  onTestModuleEnd() {
    if (this.#budgetedTier && this.#finished % filesPerUnitSample === 0)
      this.#unitSamplesMs.push(measureUnitMs());
    const step = Math.max(10, Math.ceil(this.#total / progressLines));
    if (++this.#finished % step === 0)
      console.log(`${this.#finished} of ${this.#total} test files finished`);
  }

  /** @param {readonly TestModule[]} files */
  onTestRunEnd(files) {
    const costs = files
      .map((file) => ({
        name: file.relativeModuleId,
        cpuMs: cpuMsOf(file),
        elapsedMs: file.diagnostic().duration,
      }))
      .sort((a, b) => b.cpuMs - a.cpuMs || b.elapsedMs - a.elapsedMs);
    if (process.env.SAVE_TEST_COSTS) saveCosts(costs);
    printSlowTests(files);
    console.log("      CPU  elapsed  slowest files");
    for (const { name, cpuMs, elapsedMs } of costs.slice(0, slowestFiles))
      console.log(`${seconds(cpuMs)}${seconds(elapsedMs)}  ${name}`);
    const totalMs = costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
    console.log(`${seconds(totalMs)}${seconds()}  total`);
    if (!this.#budgetedTier) return;
    const run = { tier: this.#budgetedTier, shards: this.#shards, files: costs };
    for (const line of budgetLines({ ...run, unitSamplesMs: this.#unitSamplesMs }))
      console.log(line);
  }
}
