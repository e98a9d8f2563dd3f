// @ts-check
// Compares the CPU time of a tier with its budget. Machines differ by a factor of two, so the
// budget is in units of a fixed program, which is timed while the tests run and load the machine.
import { execFileSync } from "node:child_process";

/** In units. The nightly tier has no budget. */
const budgets = new Map([
  ["quick", 2700],
  ["ci", 49_500],
]);

const slowFileMs = 60_000;

/** Like most tests, it allocates much and ends before V8 has optimised it. */
const referenceProgram = `
  const before = process.cpuUsage();
  const entries = Array.from({ length: 20000 }, (_, i) => ({ key: "k" + (i * 7919) % 20011, i }));
  const copies = JSON.parse(JSON.stringify(entries));
  new Map(copies.sort((a, b) => (a.key < b.key ? -1 : 1)).map((entry) => [entry.key, entry]));
  const { user, system } = process.cpuUsage(before);
  process.stdout.write(String((user + system) / 1000));
`;

/** Returns the CPU time of one unit on this machine, now. */
export function measureUnitMs() {
  const args = ["--single-threaded", "--eval", referenceProgram];
  const env = { ...process.env, NODE_OPTIONS: "", NODE_V8_COVERAGE: "" };
  return Number(execFileSync(process.execPath, args, { env, encoding: "utf8" }));
}

/**
 * Returns the lines of the summary. They warn, and never fail a run: a machine with other caches or
 * another version of Node is off by some percent.
 * @param {object} run
 * @param {string} run.tier
 * @param {number} run.shards The number of jobs that share the tier.
 * @param {readonly { name: string, cpuMs: number }[]} run.files
 * @param {readonly number[]} run.unitSamplesMs
 */
export function budgetLines({ tier, shards, files, unitSamplesMs }) {
  const wholeBudget = budgets.get(tier);
  const totalMs = files.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  // CPU time is measured only on Linux.
  if (wholeBudget === undefined || totalMs === 0) return [];
  const budget = Math.round(wholeBudget / shards);
  const unitMs = median(unitSamplesMs);
  const units = Math.round(totalMs / unitMs);
  const percent = Math.round((100 * units) / budget);
  const lines = [
    `budget: ${units} of ${budget} units of CPU time (${percent}%); ` +
      `a unit takes ${unitMs.toFixed(1)} ms here`,
  ];
  if (units > budget)
    lines.push(
      `warning: the ${tier} tier is above its budget; see "Choose a tier" in CONTRIBUTING.md`,
    );
  for (const { name, cpuMs } of files.filter((file) => file.cpuMs > slowFileMs))
    lines.push(`warning: above a minute of CPU time: ${name} (${Math.round(cpuMs / 1000)} s)`);
  return lines;
}

/** @param {readonly number[]} values */
function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}
