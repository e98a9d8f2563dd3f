// Checks the reports of the built-in Raft's mutants against their traces. These runs need no
// command, so each mutant is also tried with fewer things that raft-stress can observe.
import { readFileSync } from "node:fs";
import * as harness from "@raft-stress/harness";
import type { MakeRaft } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import {
  atOnce,
  batched,
  importRaft,
  jobOf,
  type Mutant,
  memberMutants,
  writeRaft,
} from "../../../../../mutants/index.mjs";
import { withOneWayMessages } from "../../../../../mutants/one-way.mjs";
import { repetition } from "../../../../../scripts/tiers.mjs";
import { newDirectory } from "../../support/command.ts";
import { fileOf } from "../../support/rafts.ts";
import { untrueStatements } from "./check.ts";
import { raftClaims } from "./raft-claims.ts";

const settings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
} as const;

const variants: Record<string, (make: MakeRaft) => MakeRaft> = {
  "with inspect()": (make) => make,
  "without inspect()": (make) => (env) => Object.assign(make(env), { inspect: undefined }),
  "with one-way messages": withOneWayMessages,
};

const rows = readFileSync(fileOf("mutants/results.tsv"), "utf8")
  .split("\n")
  .map((line) => line.split("\t"));

/** Returns the runs in which a mutant is known to fail, or else the first runs of its test. */
function jobsOf(style: string, { name, caughtBy }: Mutant) {
  const own = rows.filter((row) => row[0] === style && row[1] === name && row[2] !== "lab");
  if (own.length === 0)
    return Array.from({ length: 40 }, (_, i) => jobOf(harness, caughtBy[0]!, i + 1));
  const found = own.map((row) => row[5]!.split(" ")).filter(([, run]) => run);
  return found.map(([test, run]) => jobOf(harness, test!, Number(run)));
}

async function firstFailure(jobs: readonly harness.Job[], makeRaft: MakeRaft) {
  for (const job of jobs) {
    const quick = await harness.runIteration(job, makeRaft, {
      ...settings,
      confirmFailures: false,
    });
    if (quick.failure) return harness.runIteration(job, makeRaft, { ...settings, record: true });
  }
  return undefined;
}

function untrueIn({ failure, entries: trace = [] }: harness.IterationResult) {
  // The trace has no entry for an event in which a server only throws.
  const entries = [...trace, { ...failure!, topic: "TEST", text: "" }].flatMap((it) => {
    const about = "detail" in it && it.detail ? { ...it, ...it.detail } : it;
    const servers = "servers" in about ? about.servers : [about.server];
    return servers.map((server) => ({ ...it, server: `S${server}`, stack: [], changes: [] }));
  });
  return untrueStatements(failure!, { entries, trace }, raftClaims);
}

const styles = repetition({ usual: [atOnce], nightly: [atOnce, batched] });
const cases = styles.flatMap((style) =>
  Object.keys(variants).map((name) => [style.name, name, style] as const),
);

it.each(cases)("the reports of the %s mutants are true %s", async (_, variant, style) => {
  const isPlain = style === atOnce && variant === "with inspect()";
  const stride = isPlain ? 1 : repetition({ usual: 4, nightly: 1 });
  const mutants = [...style.mutants, ...(isPlain ? memberMutants : [])].filter(
    (_, i) => i % stride === 0,
  );
  const untrue: string[] = [];
  let explained = 0;
  for (const mutant of mutants) {
    const makeRaft = await importRaft(writeRaft(style, newDirectory(), mutant));
    const result = await firstFailure(jobsOf(style.name, mutant), variants[variant]!(makeRaft));
    if (result?.failure?.explanation === undefined) continue;
    explained++;
    untrue.push(...untrueIn(result).map((text) => `${mutant.name}: ${text}`));
  }
  expect(untrue).toEqual([]);
  expect(explained).toBeGreaterThan(mutants.length / 2);
});
