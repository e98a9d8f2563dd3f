// `pnpm mutants:service` checks that each one-line fault of the key/value service is caught by its
// test. With --write it writes the failed runs to mutants/service/results.md.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import * as harness from "../../packages/harness/dist/index.js";
import { makeServiceRaft as makeRaft } from "../../packages/raft/dist/index.js";
import { huntService, loadService, serviceMutants, writePage } from "./index.mjs";

/** The maximum number of runs until a fault is found. */
const runs = 200;

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean", default: false } },
  allowPositionals: true,
});
const chosen = serviceMutants.filter(
  ({ name }) => positionals.length === 0 || positionals.includes(name),
);
const directory = mkdtempSync(join(tmpdir(), "service-mutants-"));
const rows = [];
const faults = [];
try {
  const healthy = await loadService(join(directory, "without-a-fault"));
  for (const mutant of chosen) {
    const { name, test } = mutant;
    const service = await loadService(join(directory, name), mutant);
    const caught = await huntService({ harness, makeRaft, service, test, runs });
    if (caught === undefined) {
      faults.push(`${name} was not caught in ${runs} runs of ${test}`);
      continue;
    }
    const { run, seed, cause } = caught;
    console.log(`${name}: ${test}, run ${run} (${seed}): ${cause}`);
    const alarm = { harness, makeRaft, service: healthy, test, runs: 1, first: run };
    if ((await huntService(alarm)) !== undefined)
      faults.push(`run ${seed} of ${test} also fails with the correct service`);
    rows.push({ mutant, caught });
  }
} finally {
  rmSync(directory, { recursive: true, force: true });
}
console.log(`${rows.length} of ${chosen.length} faults were caught`);
for (const fault of faults) console.error(`service-mutants: ${fault}`);
if (faults.length > 0) process.exitCode = 1;
else if (values.write && positionals.length === 0) {
  writeFileSync(new URL("./results.md", import.meta.url), writePage(rows));
  console.log("written: mutants/service/results.md");
}
