// @ts-check
// Splits the test files among CI jobs by their CPU time, of which a few files have most.
import { readFileSync, writeFileSync } from "node:fs";

const costsFile = new URL("test-costs.json", import.meta.url);
/** Cheaper files are not listed, and count as `unlistedSeconds`. */
const minListedSeconds = 10;
const unlistedSeconds = 2;

/** @param {readonly { name: string, cpuMs: number }[]} files */
export function saveCosts(files) {
  const listed = files.filter(({ cpuMs }) => cpuMs >= 1000 * minListedSeconds);
  const entries = listed.map(({ name, cpuMs }) => [name, Math.round(cpuMs / 1000)]);
  writeFileSync(costsFile, `${JSON.stringify(Object.fromEntries(entries.sort()), null, 2)}\n`);
}

/**
 * Gives each file, the most expensive first, to the shard with the least work so far.
 * @param {readonly string[]} names The paths from the root of the repository.
 * @param {number} count
 * @param {Record<string, number>} costs In seconds.
 */
export function splitFiles(names, count, costs = JSON.parse(readFileSync(costsFile, "utf8"))) {
  const costOf = (/** @type {string} */ name) => costs[name] ?? unlistedSeconds;
  /** @type {{ names: string[], seconds: number }[]} */
  const shards = Array.from({ length: count }, () => ({ names: [], seconds: 0 }));
  // Each job must get the same result, in whatever order it has found the files.
  for (const name of names.toSorted().sort((a, b) => costOf(b) - costOf(a))) {
    const lightest = shards.reduce((best, shard) => (shard.seconds < best.seconds ? shard : best));
    lightest.names.push(name);
    lightest.seconds += costOf(name);
  }
  return shards;
}
