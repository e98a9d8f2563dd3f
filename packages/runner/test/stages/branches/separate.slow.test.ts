import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { separatingBranches } from "../../../src/stages/branches/separate.ts";

/**
 * `drop+@5` is the result `+` of the decision `drop`, at 5 ms. A word without a result is a
 * statement. Those that begin with `test` are steps of the test itself.
 */
function run(text: string, endMs = 100, isForced = false) {
  const visits = text.split(" ").map((word, event) => {
    const [id = "", atMs = 0] = word.split("@");
    const decision = /^\w+(?=[+-])/.exec(id)?.[0];
    const condition = { text: id, isTrue: true };
    const branch = { id, decision, place: "a.go:1", function: decision ?? "", condition };
    return { branch, event, atMs: Number(atMs), delayedMs: 0, isOfTest: id.startsWith("test") };
  });
  return { visits, endMs, isForced };
}

type Runs = ReturnType<typeof run>[];
const times = (count: number, ...args: Parameters<typeof run>): Runs =>
  Array(count).fill(run(...args));
const named = (failing: Runs, passing: Runs) =>
  separatingBranches({ failing, passing }).map(
    (it) => `${it.branch.id} ${it.failing} ${it.passing}`,
  );

it("names a branch of three failing runs, with the counts", () => {
  const passing = [...times(193, "drop-"), ...times(4, "drop+")];
  expect(named(times(3, "drop+"), passing)).toEqual(["drop+ 3 4"]);
});

it("names the earliest three", () => {
  const found = named(times(9, "d+ c+ b+ a+"), times(50, "a- b- c- d-"));
  expect(found).toEqual(["d+ 9 0", "c+ 9 0", "b+ 9 0"]);
});

it("names only the first check of an error that is passed up the stack", () => {
  const found = named(times(9, "err1+ err2+ retry+"), times(50, "err1- err2- retry-"));
  expect(found).toEqual(["err1+ 9 0", "retry+ 9 0"]);
});

it("leaves out what failing runs skip after they have left the usual path", () => {
  const found = named(times(9, "drop+ commit-"), times(50, "drop- commit- commit+"));
  expect(found).toEqual(["drop+ 9 0"]);
});

it("names a branch that all failing runs need, although most passing runs take it too", () => {
  const passing = [...times(62, "truncate+"), ...times(38, "truncate-")];
  expect(named(times(30, "truncate+"), passing)).toEqual(["truncate+ 30 62"]);
});

it("takes into account that passing runs have had more time for a branch", () => {
  const passing = [...times(8, "cut+@5"), ...times(16, "cut+@70"), ...times(16, "cut-")];
  expect(named(times(8, "cut+@5", 10), passing)).toEqual(["cut+ 8 24"]);
  expect(named(times(8, "cut+@5"), passing)).toEqual([]);
});

it("leaves out the second round of a test whose runs mostly fail in the first", () => {
  const both = "test1 async- test2 async+";
  const failing = [...times(24, "test1 async-"), ...times(9, both)];
  expect(named(failing, times(100, `${both} testEnd`))).toEqual([]);
});

it("names a choice of the test after which the test goes on as usual", () => {
  const found = named(times(9, "testCoin+ test2"), times(50, "testCoin- test2 test3"));
  expect(found).toEqual(["testCoin+ 9 0"]);
});

it.each([
  ["the assertion", run("test1 testCheck+ testFatal"), run("test1 testCheck- testEnd")],
  ["the clean-up", run("test1 stop-"), run("test1 stop- testEnd stop+")],
  ["a timer during a hang", run("tick- tick+@900", 5000), run("tick-")],
  ["what only longer runs reach", run("compact-", 10), run("compact- compact+@80")],
  ["code that a failing run never reaches", run("a+"), run("a+ later+")],
])("leaves out %s", (_, failing, passing) => {
  expect(named(Array(20).fill(failing), Array(100).fill(passing))).toEqual([]);
});

it("leaves out the side effects of a forced delay", () => {
  const failing = [run("slow+ lost+"), ...times(19, "retry+ slow+ lost+", 100, true)];
  const passing = [...times(90, "lost-"), ...times(10, "slow+ lost-", 100, true)];
  expect(named(failing, passing)).toEqual(["lost+ 20 0"]);
});

it("says nothing without passing runs, or with too few runs", () => {
  expect(named(times(20, "a+"), [])).toEqual([]);
  expect(named(times(1, "a+"), times(50, "a-"))).toEqual([]);
});

it("names a branch for at most 1 in 100 random groups of runs", () => {
  const randomRun = (seed: string) => {
    const bytes = [...createHash("sha512").update(seed).digest()];
    return run(bytes.map((byte, i) => `b${i}${byte < 4 * i ? "+" : "-"}`).join(" "));
  };
  const tries = Array.from({ length: 300 }, (_, i) => {
    const runs = Array.from({ length: 40 }, (_, j) => randomRun(`${i} ${j}`));
    const failing = runs.splice(0, 1 + (i % 12));
    return named(failing, runs);
  });
  expect(tries.filter((found) => found.length > 0).length).toBeLessThanOrEqual(3);
});
