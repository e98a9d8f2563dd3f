// Which edits make `replay --check-fix` say that a test has changed, and what else it lets pass.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { retrySettings } from "../../exec/src/retry-settings.ts";
import { testsAfter } from "../../go/src/subject/test-order/later-tests.ts";
import { failingCode } from "../../runner/src/results/fingerprint/anchor.ts";
import { Project } from "../../runner/src/results/fingerprint/project.ts";
import { causesOf, count, emptyTally } from "../../runner/src/results/tally.ts";
import { testInfo } from "../../runner/test/support/tests.ts";
import { project } from "../../system/test/support/project.ts";
import { changeOfCheck, changeOfFiles } from "../src/fix-changes.ts";
import type { Demand } from "../src/fix-plan.ts";
import { acceptRemaining } from "../src/fix-remains.ts";
import { bug, causeOf, evidenceOf, other, pass, resultOf, times } from "./support/fix-runs.ts";

const sources = {
  "a_test.go": `func TestA(t *testing.T) {
\tc := start(1)
\twant := 3
\tif c.Count() != want {
\t\tt.Fatal("lost")
\t}
\tif c.Size() != want {
\t\tt.Fatal("lost")
\t}
}`,
  "a.test.js": `test("a", () => {
  const got = count();
  expect(got, "lost").toEqual({
    sent: 1,
  });
});`,
  "test_a.py": `LIMIT = 1

def test_a():
    got = count()
    assert got < LIMIT, "lost"`,
  "a.go": `func (r *Raft) apply(i int) {
\tif i > r.last {
\t\tpanic("lost")
\t}
}`,
  "b.go": `func (r *Raft) entry(i int) {\n\treturn r.lost[i]\n}`,
};

/** The failure is at the first line with `lost`. */
function changeAfter(name: keyof typeof sources, from: string, to: string, isOld = false) {
  const directory = project({ [name]: sources[name] });
  const codeOf = (location: string) => {
    const code = failingCode(location, (file) => join(directory, file));
    return code && { ...code, retries: retrySettings(new Project(directory))(code.path!) };
  };
  const location = `${name}:${sources[name].split("lost")[0]!.split("\n").length}`;
  const code = codeOf(location)!;
  expect(sources[name]).toContain(from);
  writeFileSync(join(directory, name), sources[name].replace(from, to));
  const stored = isOld ? { text: code.text, anchor: code.anchor } : code;
  return changeOfCheck({ code: stored, id: { location } }, codeOf);
}

type Edit = [file: keyof typeof sources, from: string, to: string];

describe("the check at a failing line", () => {
  it.each<[...Edit, newLines: string[]]>([
    ["a_test.go", "t.Fatal", "t.Log", ['t.Log("lost")']],
    ["a_test.go", "!=", ">", ["if c.Count() > want {"]],
    ["a_test.go", ":= 3", ":= c.Count()", ["want := c.Count()"]],
    ["a_test.go", "\twant", "\tif slow {\n\t\treturn\n\t}\n\twant", ["if slow {", "return"]],
    ["a_test.go", '\tif c.Count() != want {\n\t\tt.Fatal("lost")\n\t}\n', "", []],
    ["a.test.js", "sent: 1", "sent: got.sent", ["sent: got.sent,"]],
    ["a.test.js", "test(", "jest.retryTimes(3);\ntest(", ["a.test.js: retryTimes(3)"]],
    ["test_a.py", "= 1", "= 9", ["LIMIT = 9"]],
    ["test_a.py", "    assert", "    if strict:\n        assert", ["if strict:"]],
    ["test_a.py", "    assert", "    # assert", []],
    ["a.go", "panic", "log.Print", []],
  ])("in %s has changed from %j to %j", (name, from, to, newLines) => {
    expect(changeAfter(name, from, to)).toMatchObject({ newLines });
  });

  it.each<Edit>([
    ["a_test.go", "func", "func TestNew(t *testing.T) {\n\treturn\n}\n\nfunc"],
    ["a_test.go", "start(1)", "start(2)\n\tc.Wait()"],
    ["a_test.go", "\twant", "\tgo func() {\n\t\treturn\n\t}()\n\twant"],
    ["a_test.go", "\twant", "\tfor {\n\t\tif c.Done() {\n\t\t\tbreak\n\t\t}\n\t}\n\twant"],
    ["a_test.go", "\twant", "\tif err != nil {\n\t\tt.Error(err)\n\t\treturn\n\t}\n\twant"],
    ["a_test.go", "c.Size() !=", "c.Size() >"],
    ["a_test.go", "want {", "want { // exactly"],
    ["a.test.js", "() => {\n  const got =", "async () => {\n  const got = await"],
    ["test_a.py", "test_a()", "test_a(tmp_path)"],
    ["a.go", "\tif", "\tif r.isStale(i) {\n\t\treturn\n\t}\n\tif"],
    ["b.go", "[i]", "[i-r.first]"],
  ])("in %s is the same after %j becomes %j", (name, from, to) => {
    expect(changeAfter(name, from, to)).toBeUndefined();
  });

  it("is only that line in the results of an earlier release", () => {
    expect(changeAfter("test_a.py", "got <", "got >", true)?.oldLines).toHaveLength(1);
    expect(changeAfter("test_a.py", "def", "\n\ndef", true)).toBeUndefined();
  });
});

it("a failure without a line names the changed tests, and whether the code has changed too", () => {
  const header = { directory: project({}), options: {} } as never;
  const changeAfter = (...changedFiles: string[]) =>
    changeOfFiles(causeOf({ demand: { header, changedFiles } }).demands[0]!);
  expect(changeAfter("a.py")).toBeUndefined();
  expect(changeAfter("test_a.py")).toEqual({ what: expect.stringContaining("only test_a.py has") });
  expect(changeAfter("a.py", "test_a.py")).toMatchObject({ isBesideFix: true });
});

it.each([
  [{ fixed: 10, before: 4, now: 15 }, true],
  [{ fixed: 10, before: 4, now: 70 }, false],
  // The fixed cause has hidden this one in most runs.
  [{ fixed: 44, before: 4, now: 70 }, true],
])("another cause with the counts %j is accepted: %s", ({ fixed, before, now }, isAccepted) => {
  const old = [...times(fixed, bug), ...times(before, other), ...times(50 - fixed - before, pass)];
  const { cause, demands } = causeOf({ before: old });
  const [demand] = demands as [Demand];
  const all = causesOf(demand.results.tally);
  const otherCauses = all.filter(({ text }) => text !== cause.text);
  const results = Object.assign(demand.results, { causes: [cause], otherCauses });
  const tally = emptyTally([testInfo("TestA", "")]);
  for (const [i, run] of [...times(now, other), ...times(100 - now, pass)].entries())
    count(tally, { test: 0, result: resultOf(run, i), log: undefined });
  acceptRemaining(tally, [results], [evidenceOf(demand, [])]);
  expect(causesOf(tally)).toHaveLength(isAccepted ? 0 : 1);
});

it("only the tests that start after a test has ended cannot interfere with it", () => {
  const directory = project({
    "a_test.go": "package m_test\nfunc TestOutside(t *testing.T) {}\nfunc Example() {}",
    "b_test.go": "package m\nfunc TestB(t *testing.T) {}\nfunc TestA(t *testing.T) {}",
    "c_test.go": "package m\nfunc TestC(t *testing.T) {\n\tt.Parallel()\n}",
  });
  expect([...testsAfter("TestA", directory)]).toEqual(["TestC", "TestOutside", "Example"]);
  for (const last of ["TestC", "Example"]) expect(testsAfter(last, directory).size).toBe(0);
});
