// Whether `replay --check-fix` calls a cause gone. The control of most cases has failed so often
// that three runs suffice. fix-rates.test.ts tests the number of runs.

import { environmentHashes, variableHashesOf } from "@raft-stress/engine/run/variables";
import { coverageKeys, invariantKeys, invariants, type RunFailure } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { describe, expect, it } from "vitest";
import { having } from "../../../results/test/findings.ts";
import { otherCases } from "../../src/results/cases.ts";
import type { CaseResult, RunResult } from "../../src/results/run-result.ts";
import { causesOf, count, emptyTally } from "../../src/results/tally.ts";
import { exitStatus, unmetRequirements } from "../../src/running/conclusion.ts";
import type { FixVerdict } from "../../src/running/request.ts";
import { changedEnvironment } from "../../src/sessions/replay/comparison.ts";
import { FixEvidence } from "../../src/sessions/replay/fix-evidence.ts";
import { furtherRuns, plannedRuns } from "../../src/sessions/replay/fix-needs.ts";
import type { Demand, FixRow, SoughtCause } from "../../src/sessions/replay/fix-plan.ts";
import { verdictFacts, verdictOn } from "../../src/sessions/replay/fix-verdict.ts";
import { SoughtCauses } from "../../src/sessions/replay/old-causes.ts";
import { finished, testInfo } from "../support/tests.ts";

type Run = Partial<RunResult>;

const fact = (kind: "slowed" | "warning"): CommandFact =>
  ({ kind, text: "", source: "", line: "" }) as CommandFact;
const times = (runs: number, run: Run): Run[] => Array(runs).fill(run);
const failureWith = (cause: string, more = {}): RunFailure => ({ cause, reason: cause, ...more });
const fails = (cause: string, more = {}): Run => ({
  outcome: "fail",
  failure: failureWith(cause, more),
});

const sought = "a_test.go:10: lost update";
const moved = "a_test.go:14: lost update";
const unrelated = "a_test.go:3: no leader";
const knownBug = { name: "library-bug" };
const code = { text: "t.Fatal(lost)", anchor: "a1" };
const checkOf = (openRows: ReadonlySet<FixRow>) => ({ openRows, command: "check" });
const pass: Run = {};
const skip: Run = { isSkipped: true };
const skips = (tests: number): Run => ({
  facts: [
    { kind: "runnerSkips", tests },
    { kind: "runnerTests", tests: 1 },
  ],
});
const ran = (tests: number): Run => ({ facts: [{ kind: "runnerTests", tests }] });
const bug = fails(sought);
const other = fails(unrelated);

const resultOf = (run: Run, iteration = 0): RunResult => ({
  ...finished({ iteration }).result,
  ...run,
});

interface Stored {
  /** The runs before the fix. Default: one failure and nine passes. */
  readonly before?: readonly Run[];
  readonly demand?: Partial<Demand>;
  readonly row?: Partial<FixRow>;
  readonly control?: Partial<Demand["samples"][number]>;
  /** Whether the failing line is still where it was. */
  readonly isInPlace?: boolean;
  readonly slowLines?: string;
}

/** Returns a cause that demands its one failed seed and three new runs. */
function causeOf({ before = [bug, ...times(9, pass)], slowLines, ...given }: Stored = {}) {
  const tally = emptyTally([testInfo("TestA", "")]);
  for (const [i, run] of before.entries())
    count(tally, { test: 0, result: resultOf(run, i), log: undefined });
  const cause = causesOf(tally).find(({ text }) => text === sought)!;
  const common = { before: tally.tests[0]!, newRuns: 3 };
  const request = { options: { slowLines } };
  const row = { ...common, name: "TestA", request, overrides: [], seeds: ["1"], ...given.row };
  const demand = {
    ...common,
    row,
    hasFailed: true,
    kind: "ordinary",
    code: "old",
    changedVariables: [],
    samples: [{ id: "1", code: "old", firstAt: 0, failed: 5, total: 5, ...given.control }],
    options: {},
    failed: cause.tests[0]!,
    header: { seed: "1", variableHashes: {} },
    results: { tally },
    ...given.demand,
  } as Demand;
  if (given.isInPlace) demand.failed.found.code = code;
  return { cause, headline: "lost update", demands: [demand] };
}

function evidenceOf(demand: Demand, runs: readonly Run[]): FixEvidence {
  const evidence = new FixEvidence(demand);
  evidence.compareCode(() => code);
  for (const [i, run] of runs.entries()) evidence.add(resultOf(run, i));
  return evidence;
}

/** Judges the runs of one row, or of several. The first run of a row has the failed seed. */
function judge(...rows: (readonly [runs: readonly Run[], stored?: Stored])[]): string {
  const causes = rows.map(([, stored]) => causeOf(stored));
  const evidence = rows.map(([runs], i) => evidenceOf(causes[i]!.demands[0]!, runs));
  const openRows = new Set(evidence.map(({ demand }) => demand.row));
  return textOf(verdictOn({ ...causes[0]!, evidence, seenIn: new Set() }, checkOf(openRows)));
}

const textOf = ({ outcome, reason, next }: FixVerdict) =>
  `${outcome}: ${reason}${next ? ` => ${next}` : ""}`;
const clean = times(4, pass);
/** Returns enough runs, of which the last is the given one. */
const endingIn = (run: Run, others = pass) => [...times(3, others), run];
const gone = /^gone: not in \d+ runs of TestA; the old code failed \d+ of \d+ fresh runs$/;
const byCounts = /^gone: .* replacing the test would pass too$/;

type Case = [name: string, runs: readonly Run[], stored: Stored, verdict: RegExp];
const check = (...[, runs, stored, verdict]: Case) =>
  expect(judge([runs, stored])).toMatch(verdict);

it("recalls the old diagnosis if a lack of progress remains, but not for another failure", () => {
  const explanation = { sentence: sought, facts: ["S0 waits to send"], steps: [] };
  const verdictAfter = (more: object) =>
    judge([[bug], { before: [fails(sought, { ...having({ explanation }), ...more }), pass] }]);
  expect(verdictAfter({ observed: { isStall: true } })).toMatch(
    /^failing.*from: S0 waits to send$/s,
  );
  expect(verdictAfter({})).not.toContain("S0 waits to send");
});

describe("the runs of a test", () => {
  const twoSeeds = { row: { seeds: ["1", "2"] } };
  const trialRun = { job: { test: "TestA", iteration: -1, seed: "1" } };
  const newRun = { job: { test: "TestA", iteration: 5, seed: "5" } };

  it.each<Case>([
    ["enough clean runs", clean, {}, gone],
    ["no run", [], {}, /^unknown/],
    ["a runner's usual skips", times(4, skips(1)), { before: [bug, skips(1)] }, byCounts],
    ["a further skip", times(4, skips(2)), { before: [bug, skips(1)] }, /^unknown.*or lacked/],
    ["a further test", times(4, ran(3)), { before: [bug, ran(2)] }, byCounts],
    ["a missing test", times(4, ran(1)), { before: [bug, ran(2)] }, /^unknown.*or lacked/],
    ["no summary", clean, { before: [bug, ran(2)] }, /^unknown.*printed no whole summary/],
    [
      "another environment",
      clean,
      { demand: { changedVariables: ["DISK"], samples: [] } },
      /^unknown.*differs from that of the failed runs in DISK: .* => check --until 1%@95%$/s,
    ],
    ["one run too few", clean.slice(1), {}, /^unknown: TestA needs 3 new runs, but 2 /],
    ["a failed seed is no new run", clean, twoSeeds, /^unknown: TestA needs/],
    ["a trial run is no new run", endingIn(trialRun), {}, /^unknown: TestA needs/],
    ["no failed seed ran", times(4, newRun), {}, /^unknown: not all failed seeds/],
    ["other options", clean, { row: { overrides: ["race"] } }, /^unknown: .* differ .*--race/],
    [
      "the same failure",
      endingIn(bug),
      {},
      /^failing: in 1 of 4 runs of TestA \(before: \d+ of \d+\)$/,
    ],
    ["a failure among too few runs", [bug], {}, /^failing/],
    ["the failure has moved", endingIn(fails(moved)), {}, /^failing/],
    [
      "it follows another failure",
      endingIn(fails(unrelated, { further: [bug.failure] })),
      {},
      /^failing/,
    ],
    ["a new failure", endingIn(other), {}, /^unknown: .*1 of 4 runs of TestA failed in an/],
    ["a timeout", endingIn({ outcome: "timeout" }), {}, /^unknown: .* failed in another/],
    ["a new skip", endingIn(skip), {}, /^unknown: .* skipped\b/],
    [
      "no end",
      endingIn({ evidence: { code: "user", hasEnded: false, checks: [] } }),
      {},
      /the end/,
    ],
  ])("%s", check);
});

describe("runs that end early", () => {
  const had = (run: Run) => ({ before: [bug, run, pass] });
  const counted = /^gone: not in 5 runs of TestA; .*; 3 new runs got past it$/;
  const excused = { excused: "lost messages" };
  const known = fails(sought, { knownBug });
  const later = fails("a_test.go:30: wrong sum");
  const race = fails("data race", { kind: "race" });

  it.each([other, skip, excused, known])("are no evidence: %j", (run) => {
    expect(judge([endingIn(run), had(run)])).toMatch(/^unknown: .* 3 new runs .* but 2 did \(1 /);
    expect(judge([[...clean, run], had(run)])).toMatch(counted);
    expect(judge([times(50, run), had(run)])).toMatch(/^unknown: 50 of 50 runs/);
  });

  it.each<Case>([
    ["a later failure has got past it", times(4, later), had(later), gone],
    ["even if it has moved", times(4, fails("a_test.go:8: wrong sum")), had(later), gone],
    ["so has a data race", times(4, race), had(race), gone],
    ["a new failure is none of the cause", [...clean, ...times(9, later)], {}, /^gone: .* 3 new /],
    ["it is not known to be later", times(4, later), {}, /^unknown: 4 of 4 .* another way first$/],
    ["unless the failing line is in place", times(4, later), { isInPlace: true }, gone],
    ["then an earlier one is known too", times(4, other), { isInPlace: true }, /^unknown: 4 of 4/],
    ["new skips may be the cause", [...clean, ...times(9, skip)], {}, /^unknown: 9 .* skipped$/],
    ["unless they are much rarer", [...times(20, pass), skip], {}, /^gone/],
    ["the cause may have moved to another", endingIn(fails(moved)), had(fails(moved)), /^failing/],
    [
      "unless it is in place",
      times(4, fails(moved)),
      { ...had(fails(moved)), isInPlace: true },
      gone,
    ],
  ])("%s", check);

  it("do not hide the cause", () => {
    const both = fails(moved, { further: [bug.failure] });
    expect(judge([endingIn(both), had(fails(moved))])).toMatch(/^failing/);
  });
});

describe("passing runs that could not have failed", () => {
  const lacks = (check: string) => ({ lostChecks: [check] });
  const [noDetector, noHooks] = [lacks("the race detector"), lacks("the hooks")];
  const failedWith = (more: object) => ({ before: [fails(sought, more), pass] });
  const goRace = { ...failedWith({ kind: "race" }), demand: { options: { go: "." } } };
  const detected: Run = { evidence: { code: "user", hasEnded: true, checks: ["raceDetector"] } };
  const inSubtest = failedWith({ subtests: ["TestA/b"] });
  const skipsSubtest = { hasSkippedSubtest: true };
  const checks = (...keys: string[]) => ({
    checkCounts: invariantKeys.map((key) => Number(keys.includes(key))),
  });
  const checked = checks("writeAhead", "oneVote");
  const { name } = invariants.writeAhead;
  const violation = (...runs: Run[]) => ({
    before: [{ ...fails(sought, { property: name }), ...checked }, ...runs],
  });
  const gap = (...weakens: string[]): Run[] =>
    times(4, { ...checked, facts: [{ kind: "warning", text: "", topic: "no votes", weakens }] });
  const stateGap = times(4, { ...checked, facts: [{ kind: "stateGap", why: "without votes" }] });
  const unreadable = times(4, {
    ...checked,
    coverage: coverageKeys.map((key) => Number(key === "ambiguousReplies")),
  });

  it.each<Case>([
    ["a race, without the detector", endingIn(noDetector), failedWith({ kind: "race" }), /lacked/],
    ["a race in Go, without evidence of it", clean, goRace, /lacked the race detector/],
    ["a race in Go, with it", times(4, detected), goRace, gone],
    ["another failure, without the detector", endingIn(noDetector), {}, gone],
    ["a check is newly lost", endingIn(noHooks), {}, /^unknown: .* lacked the hooks/],
    ["it was lost before", endingIn(noHooks), { before: [bug, noHooks] }, gone],
    ["a subtest is newly skipped", endingIn(skipsSubtest), inSubtest, /^unknown: .* a subtest/],
    ["no subtest is skipped", clean, inSubtest, gone],
    ["no subtest had failed", endingIn(skipsSubtest), {}, gone],
    [
      "a subtest was skipped before",
      endingIn(skipsSubtest),
      { before: [...inSubtest.before, skipsSubtest] },
      gone,
    ],
    ["the invariant is off", times(4, checks("oneVote")), violation(), /^unknown: .* invariant/],
    ["it is checked once", endingIn(checked, checks("oneVote")), violation(), gone],
    ["it is partly off", gap(name), violation(), /^unknown: .* \(no votes\)$/],
    ["it was partly off before", gap(name), violation(...gap(name)), gone],
    ["another one is partly off", gap("Log Matching"), violation(), gone],
    ["a part of the state is not checked", stateGap, violation(), /^unknown: .*without votes/],
    ["replies are ambiguous", unreadable, violation(), /^unknown: .* inputs of Write-Ahead/],
    ["messages are not seen", times(4, checks("writeAhead")), violation(), /^unknown: .* inputs/],
  ])("%s", check);
});

describe("a run that another violation has ended", () => {
  const checks = (count: number) => ({ checkCounts: invariantKeys.map(() => count) });
  const violates = (key: "oneVote" | "logMatching", count = 1) => ({
    ...fails(key === "oneVote" ? "two votes" : sought, { property: invariants[key].name }),
    ...checks(count),
  });
  /** Each argument is the repetition of one new run. */
  function continued(stored: Stored, ...repetitions: readonly Run[]) {
    const cause = causeOf(stored);
    const evidence = evidenceOf(cause.demands[0]!, [pass]);
    for (const run of repetitions) {
      const first = resultOf(violates("oneVote"), 1);
      expect(evidence.add(first).mayContinue).toBe(true);
      evidence.addContinued(first, resultOf(run));
    }
    const checked = { ...cause, evidence: [evidence], seenIn: new Set<string>() };
    return textOf(verdictOn(checked, checkOf(new Set([evidence.demand.row]))));
  }

  it("is evidence if it passes without that invariant", () => {
    expect(continued({}, pass, pass, pass)).toMatch(/^gone: .* 3 runs went on past another /);
    expect(continued({}, other, other, other)).toMatch(/^unknown: 3 of 4 .* another way first$/);
  });

  it("does not show that the cause remains, but must have it less often", () => {
    expect(continued({}, pass, bug, bug)).toMatch(/^unknown: 2 of 4 .* after another violation$/);
    expect(continued({}, ...times(20, pass), bug)).toMatch(/^gone: .* followed in 1$/);
  });

  it("is evidence for a violation if it has tried that invariant as often as the old runs", () => {
    const before = { before: [violates("logMatching", 10), checks(30)] };
    expect(judge([times(4, violates("oneVote", 20)), before])).toMatch(gone);
    expect(judge([times(4, violates("oneVote", 19)), before])).toMatch(/^unknown: 4 of 4/);
  });
});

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
    expect(textFor(until(0.7))).toMatch(/^rare: not in 3 new runs of TestA, /);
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
    expect(textFor(cause)).toMatch(/^gone: .* 20 of 20 fresh runs/);
    const demands = cause.evidence.map(({ demand }) => demand);
    expect([...plannedRuns({ ...cause, demands }, () => 6)]).toEqual([[demands[1]!.row, 6]]);
  });

  it("is needed for each test, unless they exercise one Raft", () => {
    const rare = { ...had(3, 90), row: { name: "TestB", test: "TestB" } };
    expect(textFor(checked({}, rare))).toMatch(/^unknown: .* of TestB must/);
    expect(textFor(checked({ before: [{ ...bug, checkCounts: [1] }] }, rare))).toMatch(/^gone/);
  });
});

describe("a test that a runner reports", () => {
  const reports = (...cases: CaseResult[]): Run => {
    const explainsFailure = cases.some(({ failure }) => failure);
    const reported = { cases, hasUnnamed: false, explainsFailure };
    return { outcome: explainsFailure ? "fail" : "pass", reported };
  };
  const a = (more = {}) => ({ name: "a", ...more });
  const b = (more = {}) => ({ name: "b", ...more });
  const failure = bug.failure!;
  const [ok, skips] = [reports(b(), a()), reports(a({ isSkipped: true }))];
  const uncounted = { reported: { cases: [], hasUnnamed: true, explainsFailure: false } };
  const unnamed = { ...uncounted, ...ran(2) };
  const inSubtest = { before: [reports(a({ failure: { ...failure, subtests: ["a/1"] } })), ok] };
  const withSubtest = (name: string) => times(4, reports(a({ passedSubtests: [name] })));
  const had = (...runs: Run[]) => ({ before: [reports(a({ failure })), ok, ...runs] });
  const last = (run: Run) => endingIn(run, ok);

  it.each<Case>([
    ["passes", last(ok), had(), gone],
    ["fails", last(reports(a({ failure }))), had(), /^failing/],
    ["passes only on a retry", last(reports(a({ retried: failure }))), had(), /^failing/],
    ["passes beside a failed test", last(reports(b({ failure }), a())), had(), gone],
    ["is not reached", last(reports(b({ failure }))), had(), /^unknown: .* another way/],
    ["is newly skipped", last(skips), had(), /^unknown: .* skipped a\b/],
    ["was skipped before", [...last(ok), skips], had(skips), /^gone: .* got past it/],
    ["is missing from the report", last(reports(b())), had(), /^unknown: .* did not report a\b/],
    ["has no report", last(pass), had(), /^unknown: .* did not report a\b/],
    ["is among the unnamed tests", last(unnamed), had(), byCounts],
    ["is neither named nor counted", last(uncounted), had(), /did not report a\b/],
    ["passes with its failed subtest", withSubtest("a/1"), inSubtest, gone],
    ["passes without it", withSubtest("a/2"), inSubtest, /^unknown: .* did not pass a.1/],
    ["has a runner that is silent on success", last(pass), had(unnamed), /did not report a\b/],
  ])("%s", check);

  it("is called unnamed even if another row names it", () => {
    expect(judge([last(unnamed), had()], [last(ok), had()])).toMatch(byCounts);
  });

  it("is judged by the whole run if it has no row of its own", () => {
    const before = [reports({ name: otherCases, failure })];
    expect(judge([last(reports(b({ failure }))), { before }])).toMatch(/^failing/);
    expect(judge([last(ok), { before }])).toMatch(gone);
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
    expect(judge([delayedOnce, experiment], [[bug], longest])).toMatch(needsMore);
    expect(judge([[bug], experiment], [[bug], longest])).toMatch(/^failing: in 1 of 1 /);
  });

  it("may be gone if ordinary runs had the cause", () => {
    expect(judge([clean, slow], [clean])).toMatch(/^gone: .* no longer delayed anything$/);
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
    expect(judge([clean], [clean, second])).toMatch(/^gone: .* of TestA, 4 runs of TestB;/);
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

  it("says what a pass does not rule out", () => {
    for (const type of ["slowLines", "inTurn"]) {
      const before = [fails(sought, { proof: { type } })];
      expect(judge([clean, { before }])).toMatch(/^gone: .* only adds a delay/);
    }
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
