import { join, resolve } from "node:path";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { expect, it } from "vitest";
import { entriesOfDeletedTests } from "../../../../go/src/subject/modules.ts";
import { goPlugins } from "../../../../options/src/go-plugins.ts";
import { failureWith } from "../../../../results/test/flat-failure.ts";
import { project } from "../../../../system/test/support/project.ts";
import type { TestInfo } from "../../../src/jobs/select.ts";
import { FailureAcceptance } from "../../../src/results/accepted/acceptance.ts";
import { withFailuresOf } from "../../../src/results/accepted/add-entries.ts";
import { findAcceptedFile } from "../../../src/results/accepted/file.ts";
import { KnownCauses } from "../../../src/results/accepted/known-causes.ts";
import { changesOf } from "../../../src/results/history/changes.ts";
import { historyEntries } from "../../../src/results/history/file.ts";
import type { RunResult } from "../../../src/results/run-result.ts";
import {
  causesOf,
  count,
  emptyTally,
  hasFailed,
  mergeTallies,
  rowsOf,
} from "../../../src/results/tally.ts";
import { finished, testInfo } from "../../support/tests.ts";

const script = testInfo("check", "", "exec");
const goTest = (name: string, module = "a") => ({
  ...testInfo(name, "", "go"),
  package: ".",
  module,
});
const pass = finished({}).result;
const fail = (cause: string, more = {}): RunResult => ({
  ...pass,
  outcome: "fail",
  failure: failureWith({ cause, ...more }),
});

/** Returns a run of a command whose runner reports these tests, each with its cause or "". */
function reporting(causes: Readonly<Record<string, string>>, hasUnnamed = false): RunResult {
  const cases = Object.entries(causes).map(([name, cause]) => ({
    name,
    failure: cause ? fail(cause).failure : undefined,
  }));
  const explainsFailure = cases.some(({ failure }) => failure);
  return {
    ...(explainsFailure ? fail("Tests # failed") : pass),
    reported: { cases, hasUnnamed, explainsFailure },
  };
}

/** Counts runs as a command does. */
function night(
  test: TestInfo,
  runs: readonly RunResult[],
  entries: readonly AcceptedFailure[] = [],
  maxLogs?: number,
) {
  const acceptance = new FailureAcceptance("file", entries);
  const known = new KnownCauses([test], acceptance);
  const tally = emptyTally([test]);
  let logs = 0;
  for (const run of runs) {
    if (known.needsLog(0, run, tally.tests[0]!, { maxLogs, archive: false })) logs++;
    count(tally, { test: 0, result: known.groupByPattern(0, run), log: undefined });
  }
  acceptance.mark(tally);
  return {
    tally,
    known,
    logs,
    isRed: hasFailed(tally),
    note: causesOf(tally)[0]?.tests[0]?.found.nearMiss,
    unused: acceptance.unused(tally),
    accept: () => withFailuresOf(entries, rowsOf(tally), "known", () => {}),
  };
}

it("does not accept another exit status or message, and says what differs", () => {
  const exit = (status: number, cause = "no leader yet") =>
    fail(cause, { reason: `${cause} (exit status ${status})`, exitStatus: status });
  const entries = night(script, [exit(1)]).accept();
  expect(night(script, [exit(1)], entries).isRed).toBe(false);
  expect(night(script, [exit(139)], entries).note).toContain("exit status 1, not 139");
  expect(night(script, [exit(1, "no quorum yet")], entries).note).toContain(
    "has 'leader' where this one has 'quorum'",
  );
});

it.each([
  ["Log Terms is violated", "Log Matching is violated", { check: "invariant/logMatching" }],
  ["no leader was elected", "panic: index out of range", { message: "panic: index out of range" }],
])("does not suggest widening '%s' to cover '%s'", (known, other, id) => {
  const entries = night(script, [fail(known)]).accept();
  const { isRed, note } = night(script, [fail(other, { id })], entries);
  expect([isRed, note]).toEqual([true, undefined]);
});

it("counts any number of messages of one pattern together, and keeps ten logs", () => {
  const runs = Array.from({ length: 150 }, (_, i) => fail(`user u${i} is gone`));
  const entry = { test: "check", pattern: "user * is gone", reason: "known" };
  expect(night(script, runs, [entry])).toMatchObject({ isRed: false, logs: 10 });
  expect(night(script, [...runs, fail("lost")], [entry])).toMatchObject({ isRed: true, logs: 11 });
  expect(night(script, runs, [{ ...entry, maxRate: "50%" }]).note).toContain("up to 50%");
});

it.each([
  { run: fail("late"), isNew: false },
  { run: fail("late", { further: [fail("later").failure] }), isNew: false },
  { run: fail("late", { further: [fail("lost").failure] }), isNew: true },
  { run: fail("lost", { further: [fail("late").failure, fail("torn").failure] }), isNew: true },
  { run: reporting({ a: "late" }), isNew: false },
  { run: reporting({ a: "late", b: "lost" }), isNew: true },
  { run: { ...fail("crash"), reported: reporting({ a: "" }).reported! }, isNew: true },
])("the status, -x and --resume need all failures of a run accepted (%#)", ({ run, isNew }) => {
  const entries = ["check", "a"].map((test) => ({ test, pattern: "late*", reason: "known" }));
  const { known, tally, isRed } = night(script, [run], entries);
  expect([isRed, !known.isAccepted(0, run)]).toEqual([isNew, isNew]);
  expect(known.unacceptedBefore(tally.tests[0]!)).toBe(Number(isNew));
});

it("notices another subtest in any run of a cause", () => {
  const runs = [..."aba"].map((name) => fail("lost", { subtests: [`TestA/${name}`] }));
  const entries = night(goTest("TestA"), runs.slice(0, 1)).accept();
  expect(night(goTest("TestA"), runs, entries).isRed).toBe(true);
});

it("writes an entry for the test binary that has failed", () => {
  const test = { ...script, target: "a" };
  const entries = night(test, [fail("lost")]).accept();
  expect(night({ ...test, target: "b" }, [fail("lost")], entries).isRed).toBe(true);
});

it("prefers the nearest file", () => {
  const name = "raft-stress.accepted.json";
  const root = project({ ".git": "", [name]: "", [`a/${name}`]: "" });
  expect(resolve(findAcceptedFile([join(root, "a"), root])!)).toBe(join(root, "a", name));
});

it("keeps --max-logs logs of each other cause", () => {
  const runs = [..."xxxxyxxyy"].map((cause) => fail(cause));
  expect([night(script, runs).logs, night(script, runs, [], 2).logs]).toEqual([9, 4]);
});

it.each(["no usable JUnit report: it is empty", "the runner gave no message for this test"])(
  "never accepts: %s",
  (cause) => {
    const runs = [fail(cause)];
    expect(night(script, runs).accept()).toEqual([]);
    expect(night(script, runs, [{ test: "check", pattern: "*", reason: "all" }]).isRed).toBe(true);
  },
);

it("accepts the tests of a command one by one, under any name of the command", () => {
  const entries = night(script, [reporting({ a: "late", b: "" })]).accept();
  expect(night({ ...script, name: "other" }, [reporting({ a: "late" })], entries).isRed).toBe(
    false,
  );
  expect(night(script, [reporting({ a: "late", b: "late" })], entries).note).toBe(
    "it is accepted for a, but not for b",
  );
  expect(night(script, [reporting({ a: "late" }), fail("crash")], entries).isRed).toBe(true);
  expect(night(script, [reporting({ b: "" })], entries).unused).toEqual([]);
  expect(night(script, [reporting({ a: "" })], entries).unused).toHaveLength(1);
});

it("does not take a runner's summary for the failure of any test", () => {
  const entries = [{ test: "check", cause: "Tests # failed", reason: "known" }];
  expect(night(script, [reporting({ a: "lost" })], entries).note).toContain("test by test");
});

it("counts the runs in which a runner did not name a test, in any order of shards", () => {
  const shards = [
    [{}, { a: "late" }, {}],
    [{ b: "late" }, {}],
  ].map(
    (runs) =>
      night(
        script,
        runs.map((run) => reporting(run as Record<string, string>, true)),
      ).tally,
  );
  for (const order of [shards, shards.toReversed()])
    expect(rowsOf(mergeTallies(order)).map(({ failed, total }) => `${failed}/${total}`)).toEqual([
      "2/5",
      "1/5",
      "1/5",
    ]);
});

it("finds the new causes of reported tests in a history, but no moved ones", () => {
  const lines = (at: string, run: RunResult) =>
    historyEntries({ at, subject: "s", seed: at }, night(script, [run]).tally);
  const changes = changesOf(
    lines("1", reporting({ a: "late in a.py:3", b: "" })),
    lines("2", reporting({ a: "late in a.py:4", b: "lost" })),
  );
  expect(changes).toMatchObject([{ newCause: "lost", now: { test: "check > b" } }]);
});

it("has one entry for a Go subtest, however it is selected, and only for its module", () => {
  const runs = [fail("a_test.go:3: wrong", { subtests: ["TestA/small"] })];
  const entries = night(goTest("TestA"), runs).accept();
  expect(night(goTest("TestA/small"), runs).accept()).toEqual(entries);
  expect(night(goTest("TestA/small"), runs, entries).isRed).toBe(false);
  expect(night(goTest("TestA/large"), [pass], entries).unused).toEqual([]);
  expect(night(goTest("TestA", "b"), runs, entries).note).toContain("in module a");
});

it("calls a test deleted only if no module declares it under any build tag", () => {
  const root = project({
    "go.work": "",
    "a/go.mod": "module a",
    "a/a_test.go": "func TestA(t *testing.T) {}",
    "b/go.mod": "module b",
    "b/b_test.go": "//go:build slow\nfunc TestB(t *testing.T) {}",
  });
  const entries = ["TestA", "TestB", "TestGone"].map((test) => ({
    package: ".",
    test,
    reason: "",
  }));
  expect([
    ...entriesOfDeletedTests(goPlugins, entries, [goTest("TestA")], join(root, "a")),
  ]).toEqual([entries[2]]);
  expect(entriesOfDeletedTests(goPlugins, entries, [goTest("TestElsewhere")], root).size).toBe(0);
});

it("finds the file above the current folder, but not above the repository", () => {
  const name = "raft-stress.accepted.json";
  const root = project({ ".git": "", [name]: "", "a/go.mod": "", "b/.git": "" });
  expect(resolve(findAcceptedFile([join(root, "a")])!)).toBe(join(root, name));
  expect(findAcceptedFile([join(root, "b")])).toBeUndefined();
});
