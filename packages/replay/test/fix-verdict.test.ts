// Whether `replay --check-fix` calls a cause gone. fix-rates.slow.test.ts tests the number of runs.

import { environmentHashes } from "@raft-stress/engine/run/variables";
import { describe, expect, it } from "vitest";
import type { RunResult } from "../../runner/src/results/run-result.ts";
import { count, emptyTally } from "../../runner/src/results/tally.ts";
import { exitStatus, unmetRequirements } from "../../runner/src/running/conclusion.ts";
import type { FixVerdict } from "../../runner/src/running/request.ts";
import { finished, testInfo } from "../../runner/test/support/tests.ts";
import { variableHashesOf } from "../../system/src/variables.ts";
import { changedEnvironment } from "../src/comparison.ts";
import type { TestChange } from "../src/fix-changes.ts";
import { furtherRuns, plannedRuns } from "../src/fix-needs.ts";
import type { Demand, FixRow, SoughtCause } from "../src/fix-plan.ts";
import { verdictFacts, verdictOn } from "../src/fix-verdict.ts";
import { SoughtCauses } from "../src/old-causes.ts";
import {
  bug,
  causeOf,
  checkOf,
  clean,
  endingIn,
  evidenceOf,
  fact,
  fails,
  gone,
  judge,
  knownBug,
  moved,
  other,
  pass,
  type Run,
  resultOf,
  type Stored,
  sought,
  textOf,
  times,
} from "./support/fix-runs.ts";

describe("the control", () => {
  const checked = (...rows: Stored[]) => {
    const causes = rows.map((stored) => causeOf(stored));
    const evidence = causes.map(({ demands }) => evidenceOf(demands[0]!, clean));
    return { ...causes[0]!, evidence, seenIn: new Set<string>() };
  };
  const textFor = (cause: ReturnType<typeof checked>) =>
    textOf(verdictOn(cause, checkOf(new Set(cause.evidence.map(({ demand }) => demand.row)))));
  const had = (failed: number, total: number, demand = {}) => ({
    control: { failed, total },
    demand,
  });

  it("gives way to a bound if it has no failure", () => {
    const cause = checked(had(0, 900));
    expect(textFor(cause)).toMatch(/^unknown: .* below 63.2% .* => check --until 1%@95%$/s);
    expect(furtherRuns(cause).size).toBe(0);
    const until = (rate: number) => ({ ...cause, until: { rate, confidence: 0.95, text: "P@C" } });
    expect([...furtherRuns(until(0.01)).values()]).toEqual([296]);
    expect(textFor(until(0.01))).toMatch(/^unknown: .* 299 new runs .* => check --until P@C$/);
    expect(textFor(until(0.7))).toMatch(/^rare: .* in 3 runs of TestA, /);
  });

  it("says how much time the other runs need", () => {
    const cause = { ...checked(had(3, 9000)), lackedMs: 3_600_000 };
    expect(textFor(cause)).toMatch(/^unknown: .* 21,\d+ new runs .* 60 min => check --for 120m$/);
  });

  it("has failures on an overloaded machine only if the new runs have a load too", () => {
    const at = (load: number) => ({ external: { command: "", load, beside: 0, underLoad: true } });
    const loaded = { before: [{ ...bug, ...at(16) }], control: { underLoad: 5 } } as Stored;
    expect(judge([times(4, at(9)), loaded])).toMatch(gone);
    expect(judge([times(4, at(1)), loaded])).toMatch(/^unknown: .* was overloaded/s);
  });

  it("is that of the latest code which has failed", () => {
    const [first, partlyFixed] = [had(5, 5, { code: "a" }), had(3, 90, { code: "b" })];
    expect(textFor(checked(first, partlyFixed))).toMatch(/^unknown: .* 3 of 90 /);
  });

  it("is that of an experiment, whose runs come first", () => {
    const cause = checked(had(1, 9), had(20, 20, { kind: "experiment" }));
    expect(textFor(cause)).toMatch(/^gone: .* 20 of 20 runs/);
    const demands = cause.evidence.map(({ demand }) => demand);
    expect([...plannedRuns({ ...cause, demands }, () => 6)]).toEqual([[demands[1]!.row, 6]]);
  });

  it("is needed for each test, unless they exercise one Raft", () => {
    const rare = { ...had(3, 90), row: { name: "TestB", test: "TestB" } };
    expect(textFor(checked({}, rare))).toMatch(/^unknown: .* of TestB must/);
    expect(textFor(checked({ before: [{ ...bug, checkCounts: [1] }] }, rare))).toMatch(/^gone/);
  });

  it("asks for a bound if any test has none, because more runs alone cannot decide", () => {
    const cause = checked(had(3, 90), { ...had(0, 900), row: { name: "TestB", test: "TestB" } });
    expect(furtherRuns(cause).size).toBe(0);
    expect(textFor(cause)).toMatch(/^unknown: .* of TestB, .* => check --until 1%@95%$/s);
  });
});

describe("slow lines", () => {
  const slow = { slowLines: "a.go:1=5ms" };
  const delayedOnce = [{ facts: [fact("warning"), fact("slowed")] }, ...clean];

  it("must delay a goroutine if the cause has never occurred without them", () => {
    expect(judge([delayedOnce, slow])).toMatch(gone);
    expect(judge([endingIn({ facts: [fact("warning")] }), slow])).toMatch(/^unknown: .*slow-lines/);
    const neverFailed = { demand: { hasFailed: false } };
    expect(judge([clean, slow], [clean, neverFailed])).toMatch(/^unknown: .*slow-lines/);
  });

  it("may only need a longer delay", () => {
    const longestDelay = { place: "a.go:1", delayMs: 50, provenMs: 5 };
    const demand = { kind: "longestDelay", hasFailed: false, longestDelay };
    const longest = { ...slow, demand } as Stored;
    const experiment = { ...slow, demand: { kind: "experiment" } } as Stored;
    const needsMore = /^failing: it only needs a longer delay at a.go:1: 50 ms now, and 5 ms /;
    const delayed = { ...bug, facts: [fact("slowed")] };
    expect(judge([delayedOnce, experiment], [[delayed], longest])).toMatch(needsMore);
    expect(judge([[bug], experiment], [[delayed], longest])).toMatch(/^failing: in 1 of 1 /);
    // The edit has removed the line, so nothing was delayed there.
    expect(judge([clean, experiment], [[bug], longest])).toMatch(/^failing: in 1 of 1 /);
  });

  it("may be gone if ordinary runs had the cause", () => {
    expect(judge([clean, slow], [clean])).toMatch(/^gone/);
  });
});

describe("the verdict", () => {
  const cause = causeOf();
  const [demand] = cause.demands as [Demand];
  const openRows = new Set([demand.row]);
  const checked = (runs: readonly Run[], ...seenIn: string[]) => ({
    ...cause,
    evidence: [evidenceOf(demand, runs)],
    seenIn: new Set(seenIn),
  });

  it("is that of the worst row", () => {
    const second = { row: { name: "TestB" } };
    expect(judge([clean], [clean, second])).toMatch(/^gone: .* in 8 runs, /);
    expect(judge([clean], [[pass], second])).toMatch(/^unknown: TestB/);
    expect(judge([[pass]], [[bug], second])).toMatch(/^failing: in 1 of 1 run of TestB \(/);
  });

  it("is unknown if a row could not be run", () => {
    expect(textOf(verdictOn(checked(clean), checkOf(new Set())))).toBe(
      "unknown: TestA could not be run",
    );
  });

  it("counts a failure in another test", () => {
    expect(textOf(verdictOn(checked(clean, "TestB"), checkOf(openRows)))).toMatch(
      /^failing: .* TestB$/,
    );
  });

  it("withholds a pass from a changed check, but not from other edits beside a fix", () => {
    const outcomeWith = (change: TestChange, runs = clean) => {
      const each = checked(runs);
      each.evidence[0]!.change = change;
      return verdictOn(each, checkOf(openRows)).outcome;
    };
    expect(outcomeWith({ what: "" })).toBe("changed");
    expect(outcomeWith({ what: "" }, [bug])).toBe("failing");
    expect(outcomeWith({ what: "", isBesideFix: true })).toBe("gone");
  });

  it("knows which of the variables that the failed run has read have changed", () => {
    const variableHashes = { ...variableHashesOf(["HOME"]), UNSET: "old" };
    const header = { variableHashes, variableSalt: "", simulation: {} } as never;
    const failed = (more = {}) => ({ environment: ["other"], ...more }) as never;
    expect(changedEnvironment(header, failed())).toEqual(["UNSET"]);
    expect(changedEnvironment(header, failed({ variables: {} }))).toEqual([]);
    const { PATH, ...others } = environmentHashes();
    const external = { variableHashes: {} } as never;
    const environment = Object.values(others);
    expect(changedEnvironment(external, failed({ environment }))).toEqual([]);
    environment.push(`not ${PATH}`);
    expect(changedEnvironment(external, failed({ environment }))).toEqual(["*", "PATH"]);
  });

  it.each<[FixVerdict["outcome"][], number]>([
    [["gone", "rare"], 0],
    [["gone", "unknown"], 5],
    [["gone", "changed"], 5],
    [["failing"], 5],
  ])("of %j gives passing runs the status %i", (outcomes, status) => {
    const tally = emptyTally([testInfo("TestA", "")]);
    count(tally, finished({}));
    const verdicts = outcomes.map((outcome) => ({ cause: "", headline: "", outcome, reason: "" }));
    for (const each of verdictFacts(verdicts)) tally.facts.add(each);
    expect(tally.facts.of("fix")[0]!.text.split("\n")).toHaveLength(2 * outcomes.length);
    expect(exitStatus(tally, unmetRequirements(tally, {}))).toBe(status);
  });
});

describe("a cause in the runs of another test", () => {
  const cause = causeOf();
  const hasSpread = (sought: SoughtCause, row: FixRow, result: RunResult) =>
    new SoughtCauses([sought]).seenIn(row, result).has(sought);
  const spreads = (run: Run, { before = [pass], prefix }: Stored & { prefix?: string } = {}) => {
    const tally = emptyTally([testInfo("TestB", "")]);
    for (const each of before) count(tally, { test: 0, result: resultOf(each), log: undefined });
    const row = { ...cause.demands[0]!.row, prefix, before: tally.tests[0]! };
    return hasSpread(cause, row, resultOf(run));
  };

  it("is found by its message", () => {
    const retried = { cases: [{ name: "a", retried: bug.failure }] };
    const reported = { ...retried, hasUnnamed: false, explainsFailure: false };
    expect([bug, fails(moved), { reported }].map((run) => spreads(run))).not.toContain(false);
    expect(spreads(bug, { before: [bug, other] })).toBe(true);
  });

  it("is found in each of the packages that had it", () => {
    const [demand] = cause.demands as [Demand];
    const row = { ...demand.row, prefix: "store." };
    const inBoth = { ...cause, demands: [demand, { ...demand, row }] };
    expect(hasSpread(inBoth, row, resultOf(bug))).toBe(true);
  });

  it("is not another failure, a known bug or a failure in another package", () => {
    const runs = [pass, other, fails(sought, { knownBug })];
    expect(runs.map((run) => spreads(run))).not.toContain(true);
    expect(spreads(bug, { prefix: "store." })).toBe(false);
  });

  it("is not a cause with the same message that the test had already", () => {
    expect(spreads(fails(moved), { before: [fails(moved), other] })).toBe(false);
  });

  it("is not a failure that was accepted", () => {
    const own = causeOf();
    const { row, failed } = own.demands[0]!;
    Object.assign(row.before.causes.get(failed.found.cause)!, { acceptedFor: "known" });
    expect(hasSpread(own, row, resultOf(bug))).toBe(false);
  });
});
