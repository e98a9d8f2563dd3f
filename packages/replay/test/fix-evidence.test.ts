// Which runs `replay --check-fix` takes as evidence that a cause is gone.
import { coverageKeys, invariantKeys, invariants } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { otherCases } from "../../runner/src/results/cases.ts";
import type { CaseResult } from "../../runner/src/results/run-result.ts";
import { verdictOn } from "../src/fix-verdict.ts";
import {
  bug,
  type Case,
  causeOf,
  check,
  checkOf,
  clean,
  endingIn,
  evidenceOf,
  fails,
  gone,
  judge,
  knownBug,
  moved,
  other,
  pass,
  type Run,
  ran,
  resultOf,
  type Stored,
  skip,
  skips,
  sought,
  textOf,
  times,
  unrelated,
} from "./support/fix-runs.ts";

describe("the runs of a test", () => {
  const twoSeeds = { row: { seeds: ["1", "2"] } };
  const trialRun = { job: { test: "TestA", iteration: -1, seed: "1" } };
  const newRun = { job: { test: "TestA", iteration: 5, seed: "5" } };

  it.each<Case>([
    ["enough clean runs", clean, {}, gone],
    ["no run", [], {}, /^unknown/],
    ["a runner's usual skips", times(4, skips(1)), { before: [bug, skips(1)] }, gone],
    ["a further skip", times(4, skips(2)), { before: [bug, skips(1)] }, /^unknown.*or lacked/],
    ["a further test", times(4, ran(3)), { before: [bug, ran(2)] }, gone],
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
  const counted = /^gone: .* in 4 runs, /;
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
    [
      "a new failure is none of the cause",
      [...clean, ...times(9, later)],
      {},
      /^gone: .* in 4 runs/,
    ],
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
  const passing = (...names: string[]) => names.map((it) => ({ passedSubtests: [`TestA/${it}`] }));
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
    ["the subtest passes", passing("b", "b", "b", "b"), inSubtest, gone],
    ["it is deleted", passing("c", "c", "c", "c"), inSubtest, /^unknown: .* subtest TestA.b: /],
    ["its name varies", passing("c", "d", "e", "f"), inSubtest, gone],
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
    expect(continued({}, pass, pass, pass)).toMatch(gone);
    expect(continued({}, other, other, other)).toMatch(/^unknown: 3 of 4 .* another way first$/);
  });

  it("does not show that the cause remains, but must have it less often", () => {
    expect(continued({}, pass, bug, bug)).toMatch(/^unknown: 2 of 4 .* after another violation$/);
    expect(continued({}, ...times(20, pass), bug)).toMatch(gone);
  });

  it("is evidence for a violation if it has tried that invariant as often as the old runs", () => {
    const before = { before: [violates("logMatching", 10), checks(30)] };
    expect(judge([times(4, violates("oneVote", 20)), before])).toMatch(gone);
    expect(judge([times(4, violates("oneVote", 19)), before])).toMatch(/^unknown: 4 of 4/);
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
    [
      "is retried without a message",
      last(reports(a({ retried: other.failure }))),
      had(),
      /^changed/,
    ],
    [
      "passes beside a retried test",
      last(reports(b({ retried: other.failure }), a())),
      had(),
      gone,
    ],
    ["passes beside a failed test", last(reports(b({ failure }), a())), had(), gone],
    ["is not reached", last(reports(b({ failure }))), had(), /^unknown: .* another way/],
    ["is newly skipped", last(skips), had(), /^unknown: .* skipped a\b/],
    ["was skipped before", [...last(ok), skips], had(skips), gone],
    ["is missing from the report", last(reports(b())), had(), /^unknown: .* did not report a\b/],
    ["has no report", last(pass), had(), /^unknown: .* did not report a\b/],
    ["is among the unnamed tests", last(unnamed), had(), gone],
    ["is neither named nor counted", last(uncounted), had(), /did not report a\b/],
    ["passes with its failed subtest", withSubtest("a/1"), inSubtest, gone],
    ["passes without it", withSubtest("a/2"), inSubtest, /^unknown: .* did not pass a.1/],
    ["has a runner that is silent on success", last(pass), had(unnamed), /did not report a\b/],
  ])("%s", check);

  it("is judged by the whole run if it has no row of its own", () => {
    const before = [reports({ name: otherCases, failure })];
    expect(judge([last(reports(b({ failure }))), { before }])).toMatch(/^failing/);
    expect(judge([last(ok), { before }])).toMatch(gone);
  });
});
