import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as kv from "@raft-stress/kv";
import type { KvModule } from "@raft-stress/kv/api";
import { makeServiceRaft } from "@raft-stress/raft";
import { afterAll, expect, it } from "vitest";
import {
  loadService,
  readPage,
  runServiceJob,
  serviceMutants,
} from "../../../../mutants/service/index.mjs";
import { sample } from "../../../../scripts/test-parameters.mjs";
import * as harness from "../../src/index.ts";

/**
 * One-line faults of the key/value service. mutants/service/results.md has a run that catches each.
 */

const page = new URL("../../../../mutants/service/results.md", import.meta.url);
const caught = readPage(readFileSync(page, "utf8"));
const directory = mkdtempSync(join(tmpdir(), "service-mutants-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

// Each cause of failure has a mutant. The further ones with the same cause are a sweep.
const causes = serviceMutants.map(({ fault }) => caught.get(fault)!.cause);
const firsts = serviceMutants.filter((_, i) => causes.indexOf(causes[i]!) === i);
const further = serviceMutants.filter((mutant) => !firsts.includes(mutant));
const mutants = [...firsts, ...sample(further, 2)];
const titled = mutants.map((mutant) => [mutant.name, mutant] as const);

const run = async (service: KvModule, test: string, seed: string) => {
  const job = { test, iteration: 0, seed };
  return await runServiceJob({ harness, makeRaft: makeServiceRaft, service, job });
};

it.each(titled)("the fault %s fails the run that caught it", async (name, mutant) => {
  const { seed, cause } = caught.get(mutant.fault)!;
  const service = await loadService(join(directory, name), mutant);
  expect((await run(service, mutant.test, seed)).failure?.cause).toBe(cause);
});

it("the service without a fault passes all these runs", async () => {
  const runs = mutants.map(({ test, fault }) => `${test} ${caught.get(fault)!.seed}`);
  for (const [test, seed] of [...new Set(runs)].map((text) => text.split(" ") as [string, string]))
    expect(`${test} ${(await run(kv, test, seed)).outcome}`).toBe(`${test} pass`);
});
