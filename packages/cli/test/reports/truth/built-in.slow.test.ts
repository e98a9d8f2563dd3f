// Checks the reports of the built-in Raft's mutants against their traces. These runs need no
// command, so each mutant is also tried with fewer things that raft-stress can observe.

import { readFileSync } from "node:fs";
import * as harness from "@raft-stress/harness";
import type { MakeRaft } from "@raft-stress/raft/api";
import { withFindings } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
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
import { sample } from "../../../../../scripts/test-parameters.mjs";
import type { IterationResult } from "../../../../results/src/run/simulated-run.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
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

function untrueIn({ failure, entries: trace = [] }: IterationResult) {
  // The trace has no entry for an event in which a server only throws.
  const entries = [...trace, { ...failure!.context, topic: "TEST", text: "" }].flatMap((it) => {
    const about = "detail" in it && it.detail ? { ...it, ...it.detail } : it;
    const servers = "servers" in about ? (about.servers as number[]) : [about.server];
    return servers.map((server) => ({ ...it, server: `S${server}`, stack: [], changes: [] }));
  });
  return untrueStatements(failure!, { entries, trace, waits: [], cwd: "." }, raftClaims);
}

const mutantsOf = (style: typeof atOnce, mutants = style.mutants) =>
  mutants.map((mutant) => ({ style, mutant }));

it.each(Object.keys(variants))("the reports of mutants are true %s", async (variant) => {
  const isPlain = variant === "with inspect()";
  const sweep = [
    ...mutantsOf(atOnce),
    ...mutantsOf(atOnce, isPlain ? memberMutants : []),
    ...mutantsOf(batched),
  ];
  const mutants = sample(sweep, isPlain ? 15 : 7);
  const untrue: string[] = [];
  let explained = 0;
  for (const { style, mutant } of mutants) {
    const makeRaft = await importRaft(writeRaft(style, newDirectory(), mutant));
    const result = await firstFailure(jobsOf(style.name, mutant), variants[variant]!(makeRaft));
    if (!result?.failure?.findings.explanation) continue;
    explained++;
    untrue.push(...untrueIn(result).map((text) => `${mutant.name}: ${text}`));
  }
  expect(untrue).toEqual([]);
  expect(explained).toBeGreaterThan(mutants.length / 2);
});

describe("the check of a report", () => {
  async function reported(name: string) {
    const mutant = atOnce.mutants.find((it) => it.name === name)!;
    const makeRaft = await importRaft(writeRaft(atOnce, newDirectory(), mutant));
    const result = (await firstFailure(jobsOf(atOnce.name, mutant), makeRaft))!;
    const explanation = result.failure!.findings.explanation!;
    const untrueWith = (change: Partial<typeof explanation>) =>
      untrueIn({
        ...result,
        failure: withFindings(result.failure!, { explanation: { ...explanation, ...change } }),
      });
    return { ...explanation, untrueWith };
  }

  it("rejects a motive, in the check's sentence and beside it", async () => {
    const { sentence, untrueWith } = await reported("counts-the-last-answer");
    const because = sentence.replace(/\.$/, ", because it counted S0's refusal as a vote.");
    expect(untrueWith({ sentence: because })).toEqual([`not the check's sentence: ${because}`]);
    for (const fact of [
      "S1 counted S0's refusal as a vote",
      "S1 received S0's refusal of RequestVote of term 3, and it counted it as a vote",
    ])
      expect(untrueWith({ facts: [fact] })).toHaveLength(1);
  });

  it.each([
    ["leader-counts-itself-twice", "S2 had received no acknowledgements of index 2 in term 1"],
    ["leader-counts-itself-twice", "S2 has sent no AppendEntries to S1 for 2.0 s"],
    ["equal-log-not-enough", "S0 has started no election for 3.0 s"],
    ["equal-log-not-enough", "S1 has not answered RequestVote of S0 for 3.0 s"],
    ["heartbeats-too-rare", "S1, the leader of term 3, sent nothing to S0 for 900.0 s"],
  ])("rejects a wrong absence for %s: %s", async (name, fact) => {
    expect((await reported(name)).untrueWith({ facts: [fact] })).toEqual([`false: ${fact}`]);
  });

  it("rejects that a leader does not back up, if it does so slowly", async () => {
    const { sentence: slow, untrueWith } = await reported("no-fast-back-up");
    const stuck = "does not retry below prevLogIndex 399";
    const sentence = slow.replace(/lowers .*/, stuck);
    expect(untrueWith({ sentence })).toEqual([`false: ${sentence}`]);
  });

  it.each([
    "counts-refusals",
    "keeps-votedFor-in-new-term",
    "prevLogTerm-unchecked",
    "truncates-matching-entries",
    "leader-doesn't-count-itself",
    "snapshot-reply-acknowledges-all",
    "sends-whole-log",
    "heartbeats-too-rare",
  ])("notices a change of any number that the rules state about %s", async (name) => {
    const { sentence, facts, steps, untrueWith } = await reported(name);
    // A count may also be true for a longer period, and an absence for another term.
    const numbers = /(?<!in the last [\d.]*|by #|no votes for term |a vote in term |\d)\d+/g;
    const changesOf = (text: string) =>
      [...text.matchAll(numbers)].map(
        ({ 0: digits, index }) =>
          text.slice(0, index) + (Number(digits) + 107) + text.slice(index + digits.length),
      );
    const changes = [
      ...changesOf(sentence).map((text) => ({ sentence: text })),
      ...facts.flatMap(changesOf).map((text) => ({ facts: [text] })),
      ...steps.flatMap((step) =>
        changesOf(step.text).map((text) => ({ steps: [{ ...step, text }] })),
      ),
    ];
    expect(changes.length).toBeGreaterThan(10);
    expect(changes.filter((change) => untrueWith(change).length === 0)).toEqual([]);
  });
});
