import { fileURLToPath } from "node:url";
import { coverageKeys, invariantKeys } from "@raft-stress/results";
import { expect, it } from "vitest";
import { completeOptions } from "../../../options/src/complete.ts";
import type { ClosingOptions } from "../../../report/src/outputs/closing-options.ts";
import { createPaints } from "../../../report/src/outputs/paints.ts";
import { statsLines } from "../../../report/src/outputs/stats-lines.ts";
import {
  closingLines,
  junitReport,
  markdownSummary,
  renderTable,
  type TableOptions,
} from "../../../report/test/support/outputs.ts";
import { count, emptyTally, type Tally } from "../../../runner/src/results/tally.ts";
import { unmetRequirements } from "../../../runner/src/running/conclusion.ts";
import { ending, type FakeRun, finished, someTests } from "../../../runner/test/support/tests.ts";

// The expected texts are in the files of ./texts. To write them again:
//
//     npx vitest run packages/cli/test/reports -u

const plain = createPaints(false);

function tallyOf(tests: number, runs: readonly FakeRun[]): Tally {
  const tally = emptyTally(someTests.slice(0, tests));
  for (const [iteration, run] of runs.entries()) count(tally, finished({ iteration, ...run }));
  return tally;
}

const many = (runs: number, run: FakeRun): FakeRun[] => Array.from({ length: runs }, () => run);

const fileOf = (name: string) => fileURLToPath(new URL(`texts/${name}`, import.meta.url));

/** Compares texts with a file, in which each follows its title. */
async function compare(name: string, texts: Readonly<Record<string, string>>): Promise<void> {
  const sections = Object.entries(texts).map(([title, text]) => `==== ${title}\n${text}\n`);
  // The name of the program depends on how the tests were started.
  const program = /(?<=next: {3}|replay: |fixed: {2}|more: {3}).* (logs|replay) /g;
  await expect(sections.join("\n").replaceAll(program, "raft-stress $1 ")).toMatchFileSnapshot(
    fileOf(name),
  );
}

const { goal } = ending;
const { options } = completeOptions([]);

it("tables", async () => {
  const mixed = tallyOf(3, [
    ...many(47, { seconds: 1 }),
    ...many(3, { outcome: "fail", seconds: 9 }),
    ...many(50, { test: 1, seconds: 2 }),
  ]);
  const table = (more: Partial<TableOptions>) => renderTable(mixed, { ...options, ...more }, plain);
  await compare("tables.txt", {
    "a test without runs": table({}),
    "--stats": table({ stats: true }),
    "--stats, and a test that its failures have stopped: its rate would be biased": table({
      stats: true,
      maxFailures: 3,
    }),
    "--timing": table({ timing: true }),
    "80 columns": table({ stats: true, width: 80 }),
    "40 columns": table({ stats: true, width: 40 }),
  });
});

it("the lines below the table", async () => {
  const lines = (tally: Tally, more: Partial<ClosingOptions> = {}) =>
    closingLines(
      tally,
      { ...ending, unmet: unmetRequirements(tally, more.goal ?? {}), ...more },
      plain,
    ).join("\n");
  const next = { why: "faults that the lab never causes", command: "raft-stress 2X" };
  const evidence = { rate: 0.05, confidence: 0.95, text: "5%@95%" };
  const claimed = { goal: { ...goal, evidence } };
  await compare("closing.txt", {
    "clean runs": lines(tallyOf(1, many(50, { seconds: 12 })), { next }),
    "40 columns": lines(tallyOf(1, many(50, {})), { next, width: 40 }),
    "the test with the fewest runs determines the bound": lines(
      tallyOf(2, [...many(20, {}), ...many(30, { test: 1 })]),
    ),
    "a few runs show little": lines(tallyOf(1, many(5, {}))),
    "--until and --require": lines(tallyOf(1, many(59, {})), claimed),
    "--until and --require, one run short": lines(tallyOf(1, many(58, {})), claimed),
    "a replay that is interrupted": lines(tallyOf(1, []), {
      reason: "interrupted",
      isReplay: true,
    }),
  });
});

/** Returns a count for each key: the one in `counts`, or else `otherwise`. */
function countsFor<Key extends string>(
  keys: readonly Key[],
  counts: Partial<Record<Key, number>>,
  otherwise = 0,
): number[] {
  return keys.map((key) => counts[key] ?? otherwise);
}

it("invariants and events", async () => {
  const test = { ...someTests[0]!, reaches: ["leaderChanges", "splitVotes"] as const };
  const tallyWith = (runs: readonly FakeRun[], checkCounts: number[], coverage: number[] = []) => {
    const tally = emptyTally([test]);
    for (const run of runs.map((each) => finished(each)))
      count(tally, { ...run, result: { ...run.result, checkCounts, coverage } });
    return tally;
  };
  // The blocks of failures end at the last empty line.
  const summary = (tally: Tally) =>
    closingLines(tally, ending, plain).join("\n").split("\n\n").at(-1)!;
  const stats = (tally: Tally) => statsLines(tally).join("\n");

  const all = countsFor(invariantKeys, {}, 2);
  const allButOne = countsFor(invariantKeys, { snapshotConsistency: 0 }, 2);
  const blackBox = countsFor(invariantKeys, { electionSafety: 5, monotoneTerm: 3, applyOrder: 7 });
  const violation: FakeRun = { outcome: "fail", failure: { property: "Election Quorum" } };
  const partlyChecked = tallyWith([{}], all);
  partlyChecked.facts.add({ kind: "unchecked", invariant: "Log Terms" });
  const bothEvents = countsFor(coverageKeys, { leaderChanges: 300, splitVotes: 1 });
  const noSplitVotes = (runs: number) =>
    tallyWith(many(runs, {}), [], countsFor(coverageKeys, { leaderChanges: 1 }));
  await compare("invariants.txt", {
    "only the checked invariants are counted": summary(tallyWith([{}], allButOne)),
    "a violation": summary(tallyWith([violation], all)),
    "another failure must not read like a pass": summary(tallyWith([{ outcome: "fail" }], all)),
    "an invariant that some runs did not check": summary(partlyChecked),
    "a Raft that exposes neither its messages nor its state": summary(tallyWith([{}], blackBox)),
    "--stats for that Raft, after two runs": stats(tallyWith(many(2, {}), blackBox)),
    "no invariant was checked": summary(tallyWith([{}], [])),
    "--stats counts events": stats(tallyWith(many(4, {}), [], bothEvents)),
    "--stats, 99 runs are too few to miss an intended event": stats(noSplitVotes(99)),
    "--stats, 100 runs without an intended event": stats(noSplitVotes(100)),
    "the same without --stats": summary(noSplitVotes(100)),
  });
});

it("causes of failures", async () => {
  const lines = (runs: readonly FakeRun[], more: Partial<ClosingOptions> = {}) =>
    closingLines(tallyOf(2, runs), { ...ending, ...more }, plain)
      .slice(1, -3)
      .join("\n");
  const step = (event: number) => ({ event, atMs: event * 100, text: `step ${event}` });
  const explanation = {
    sentence: "S2 voted twice, because it forgot its first vote",
    facts: ["S2 restarted twice", "b", "c", "d"],
    steps: [
      { ...step(0), isCause: true, place: "raft.ts:238" },
      ...Array.from({ length: 11 }, (_, i) => step(i + 1)),
    ],
  };
  const messages = [
    { event: 7, atMs: 700, server: 4, text: "S4 asked for votes" },
    { event: 81, atMs: 1200, server: 0, from: 4, text: "S0 granted its vote to S4" },
    { event: 90, atMs: 1300, server: 4, from: 0, text: "S4 counted it", isCause: true },
    { event: 95, atMs: 1400, text: "the test cut S2 off" },
    { event: 99, atMs: 1500, server: 2, text: "S2 stood for election, again and again" },
  ];
  const exchange: FakeRun = {
    outcome: "fail",
    failure: { explanation: { sentence: "S4 voted twice.", facts: [], steps: messages } },
  };
  await compare("causes.txt", {
    "the most frequent cause is first": lines([
      ...many(47, {}),
      { outcome: "fail", cause: "no leader", log: "out/a.log", events: 90 },
      { outcome: "stuck", cause: "no end", log: "out/b.log", events: 50 },
      { outcome: "fail", cause: "no leader", log: "out/c.log", events: 70 },
      { test: 1, outcome: "fail", cause: "no leader", log: "out/d.log", events: 80 },
      { test: 1 },
    ]),
    "causes after the third are short": lines(
      Array.from({ length: 7 }, (_, i) => {
        return { outcome: "fail", cause: `cause ${i}`, events: 100 + i, log: `${i}.log` };
      }),
    ),
    "an invariant, and the events that violate it": lines([
      {
        outcome: "fail",
        cause: "Election Quorum is violated",
        failure: {
          reason: "Election Quorum: S2 leads term 29 with one vote",
          property: "Election Quorum",
          source: "§5.2",
          evidence: [{ event: 17, atMs: 1234, text: "S2 leads term 29", disk: "term 29" }],
        },
      },
    ]),
    "an explanation in place of reason and evidence": lines([
      { outcome: "fail", failure: { explanation } },
    ]),
    "a replay has a diagram of servers and messages": lines([exchange], {
      width: 70,
      isReplay: true,
    }),
    "no room for a diagram": lines([exchange], { width: 50, isReplay: true }),
    "the position of an error": lines([{ outcome: "crash", place: "raft.ts:8:11 (vote)" }]),
    "no failure rate after --fail-fast, because it would be biased": lines(
      [...many(36, {}), { outcome: "fail" }, {}],
      { goal: { ...goal, maxFailures: 1 }, isReplay: true },
    ),
  });
});

it("JUnit has an error for a test without a finished run", () => {
  const tally = tallyOf(2, [{}]);
  const xml = junitReport(tally, { ...ending, unmet: unmetRequirements(tally, {}) });
  expect(xml).toMatch(/failures="0" errors="1" .* skipped="0"/);
  expect(xml).toContain(
    `<error message="No finished run when the command ended: ${someTests[1]!.name}">`,
  );
});

it("JUnit and Markdown", async () => {
  const tally = tallyOf(3, [
    { outcome: "crash", cause: "threw: <a & b>\u0007", place: "src/raft.ts:8:11 (vote)" },
    { outcome: "fail", cause: "no leader", events: 200 },
    {},
    { test: 1 },
  ]);
  await expect(junitReport(tally, ending)).toMatchFileSnapshot(fileOf("junit.xml"));
  await expect(markdownSummary(tally, ending)).toMatchFileSnapshot(fileOf("summary.md"));
});
