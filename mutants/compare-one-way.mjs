// Compares how many one-line faults the tests find with RPCs and with one-way messages.
// Usage, after a build: node mutants/compare-one-way.mjs [RUNS_OF_EACH_TEST]
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as harness from "../packages/harness/dist/index.js";
import { detect } from "./detect.mjs";
import { inThisThread } from "./hunt.mjs";
import { withOneWayMessages } from "./one-way.mjs";
import { atOnce, importRaft, writeRaft } from "./styles.mjs";

const tests = [...harness.labTests, ...harness.beyondTests].map(({ name }) => name);
const leastRuns = Number(process.argv[2] ?? 3) * tests.length;
const directory = mkdtempSync(join(tmpdir(), "one-way-"));
const found = { rpc: 0, send: 0, request: 0 };

/** @param {import("./index.mjs").Style["mutants"][number]} [mutant] */
async function compare(mutant) {
  const name = mutant?.name ?? "no fault";
  const makeRaft = await importRaft(writeRaft(atOnce, mkdtempSync(join(directory, "m")), mutant));
  const cells = [name];
  for (const via of /** @type {const} */ (["rpc", "send", "request"])) {
    const runJob = inThisThread(
      harness,
      via === "rpc" ? makeRaft : withOneWayMessages(makeRaft, via),
    );
    const options = { harness, runJob, tests, seed: 1, budgetCpuSeconds: 0, leastRuns };
    const { finding, runs } = await detect(options);
    if (finding && !mutant) throw new Error(`${via}: a false alarm: ${JSON.stringify(finding)}`);
    if (finding) found[via]++;
    cells.push(finding ? `run ${runs}: ${finding.property ?? finding.cause}` : "not found");
  }
  console.log(cells.join("\t"));
}

try {
  console.log(["fault", ...Object.keys(found)].join("\t"));
  for (const mutant of [undefined, ...atOnce.mutants]) await compare(mutant);
  console.log([`found of ${atOnce.mutants.length}`, ...Object.values(found)].join("\t"));
} finally {
  rmSync(directory, { recursive: true });
}
