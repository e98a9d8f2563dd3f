// How often `replay --check-fix` is wrong, in a seeded simulation of users and their bugs.
// PRINT_RATES=1 prints the figures.
import { RandomStream } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { sample, scaled } from "../../../scripts/test-parameters.mjs";
import {
  controlFailures,
  controlOf,
  type Sample,
  sampleOf,
} from "../../runner/src/results/control.ts";
import type { RunResult } from "../../runner/src/results/run-result.ts";
import { causesOf, count, emptyTally } from "../../runner/src/results/tally.ts";
import { finished, testInfo } from "../../runner/test/support/tests.ts";
import { FixEvidence } from "../src/fix-evidence.ts";
import { furtherRuns } from "../src/fix-needs.ts";
import type { Demand } from "../src/fix-plan.ts";
import { hasRecurred, verdictOn } from "../src/fix-verdict.ts";

const sought = "a_test.go:20: lost update";
const otherCauses = { earlier: "a_test.go:10: no leader", later: "a_test.go:30: wrong sum" };

interface Scenario {
  /** The bug fails one run in so many. */
  readonly oneIn: number;
  /** The runs of the command that the user repeats until the bug shows. */
  readonly firstRuns: number;
  /**
   * After that, the control is completed, as a simulation or the `more:` command does. A user
   * who edits early makes only as many runs as the bug takes on average.
   */
  readonly editsEarly?: boolean;
  /** Another bug, which fails 3 in 10 of the runs that reach it, and is not fixed. */
  readonly other?: keyof typeof otherCauses;
}

const results = new Map(
  [undefined, sought, ...Object.values(otherCauses)].map((cause) => [
    cause,
    finished({ iteration: 1, ...(cause && { outcome: "fail", cause }) }).result,
  ]),
);

function run(random: RandomStream, { oneIn, other }: Scenario, hasBug: boolean): RunResult {
  const hasOther = other !== undefined && random.chance(30);
  const fails = hasBug && random.below(oneIn) === 0 && !(hasOther && other === "earlier");
  return results.get(fails ? sought : hasOther ? otherCauses[other] : undefined)!;
}

const isSought = ({ failure }: RunResult) => failure?.cause === sought;

function command(random: RandomStream, scenario: Scenario, runs: number) {
  const all = Array.from({ length: runs }, () => run(random, scenario, true));
  if (!all.some(isSought)) return undefined;
  const tally = emptyTally([testInfo("TestA", "")]);
  for (const result of all) count(tally, { test: 0, result, log: undefined });
  return { tally, cause: causesOf(tally).find(({ text }) => text === sought)! };
}

function oldResults(random: RandomStream, scenario: Scenario) {
  let first = command(random, scenario, scenario.firstRuns);
  while (first === undefined) first = command(random, scenario, scenario.firstRuns);
  const { tally, cause } = first;
  const [failed, before] = [cause.tests[0]!, tally.tests[0]!];
  const samples: Sample[] = [{ ...sampleOf(failed), id: "first", code: "old" }];
  const addCommand = (total: number) => {
    const test = command(random, scenario, total)?.cause.tests[0];
    const id = `${samples.length}`;
    samples.push({ id, code: "old", failed: 0, total, ...(test && sampleOf(test)) });
    return test !== undefined;
  };
  if (scenario.editsEarly) for (let i = 0; i < 5; i++) addCommand(scenario.oneIn / 5);
  else
    for (let { failed } = controlOf(samples); failed < controlFailures; )
      failed += Number(addCommand(1));
  const row = { name: "TestA", request: { options: {} }, overrides: [], seeds: [] };
  const demand = {
    ...{ row, failed, before, results: { tally }, options: {}, changedVariables: [], samples },
    ...{ newRuns: Math.min(100, before.total), hasFailed: true },
  };
  return { cause, demand: demand as unknown as Demand };
}

/** Follows the stages of the command. Returns its verdict, and its runs of the new code. */
function check(random: RandomStream, scenario: Scenario, isFixed: boolean) {
  const { cause, demand } = oldResults(random, scenario);
  const evidence = new FixEvidence(demand);
  const seenIn = new Set<string>();
  const checked = { cause, headline: "", demands: [], evidence: [evidence], seenIn };
  for (let runs = demand.newRuns; runs > 0; runs = furtherRuns(checked).get(demand.row) ?? 0) {
    for (let i = 0; i < runs && !hasRecurred(checked); i++)
      evidence.add(run(random, scenario, !isFixed));
    if (hasRecurred(checked)) break;
  }
  const { outcome } = verdictOn(checked, { openRows: new Set([demand.row]), command: "" });
  return { isGone: outcome === "gone", runs: evidence.runs };
}

function shareOfGone(scenario: Scenario, isFixed: boolean, checks: number) {
  const random = new RandomStream({ high: scenario.oneIn, low: scenario.firstRuns });
  let [gone, runs] = [0, 0];
  for (let i = 0; i < checks; i++) {
    const result = check(random, scenario, isFixed);
    gone += Number(result.isGone);
    runs += result.runs;
  }
  const figures = { ...scenario, isFixed, checks, gone: gone / checks, runs: runs / checks };
  if (process.env.PRINT_RATES) console.log(JSON.stringify(figures));
  return figures.gone;
}

const rates = [5, 50, 500];
const scenarios = [
  ...rates.map((oneIn) => ({ oneIn, firstRuns: 10 })),
  ...sample(rates, 1).map((oneIn) => ({ oneIn, firstRuns: 1000 })),
];

describe.each(scenarios)("1 failure in $oneIn runs, seen among $firstRuns", (scenario) => {
  it.each([false, true])(
    "is gone after at most 1 in 20 harmless edits (early: %s)",
    (editsEarly) => {
      const checks = scaled(200);
      expect(shareOfGone({ ...scenario, editsEarly }, false, checks)).toBeLessThanOrEqual(0.05);
    },
  );

  it.each([undefined, "earlier", "later"] as const)(
    "is gone after 9 in 10 fixes, with the other cause %s",
    (other) => {
      const checks = scaled(10);
      const beside = { ...scenario, ...(other && { other }) };
      expect(shareOfGone(beside, true, checks)).toBeGreaterThanOrEqual(0.9);
    },
  );
});

describe("the control of several commands", () => {
  const sample = (id: string, failed: number, total: number, more = {}) => ({
    ...{ id, code: "a", failed, total },
    ...(failed > 0 && { firstAt: 1 }),
    ...more,
  });

  it.each([
    ["lacks the first failure", [sample("1", 3, 100, { firstAt: 20 })], 2, 80],
    ["has later first failures", [sample("1", 1, 1), sample("2", 0, 7), sample("3", 1, 3)], 1, 10],
    ["ends with its last failure", [sample("1", 3, 10), sample("2", 0, 500)], 2, 9],
    ["has a seed once", [sample("1", 3, 10), sample("1", 5, 20), sample("1", 3, 10)], 4, 19],
    ["grows after an edit", [sample("1", 6, 11), sample("2", 1, 2, { code: "b" })], 6, 12],
    ["follows a partial fix", [sample("1", 6, 11), sample("2", 1, 40, { code: "b" })], 1, 40],
    ["ignores a harmful edit", [sample("1", 3, 91), sample("2", 9, 9, { code: "b" })], 2, 90],
  ])("%s", (_, samples, failed, total) => {
    expect(controlOf(samples)).toEqual({ failed, total });
  });
});
