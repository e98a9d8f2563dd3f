import { describe, expect, it } from "vitest";
import { selectTests } from "../../../runner/src/jobs/select.ts";
import { goTests } from "../../src/subject/go-target.ts";

describe("Go tests are selected by the same patterns as built-in tests", () => {
  const names = (patterns: readonly string[], all: readonly string[]) =>
    selectTests(patterns, goTests(all)).tests.map(({ name }) => name);
  const older = ["TestElection2A", "TestAgree2B", "TestBackup2B", "TestOther"];
  const newer = ["TestElection3A", "TestBackup3B"];
  const both = ["TestRaft2A", "TestKv3A"];

  it.each([
    [["2B"], older, ["TestAgree2B", "TestBackup2B"]],
    [["3B"], older, ["TestAgree2B", "TestBackup2B"]],
    [["2b"], newer, ["TestBackup3B"]],
    [["TestBackup2B"], newer, ["TestBackup3B"]],
    [["TestBackup3B"], older, ["TestBackup2B"]],
    [["3A"], both, ["TestKv3A"]],
    [["2A"], both, ["TestRaft2A"]],
    [["Test*2B", "TestOther"], older, ["TestAgree2B", "TestBackup2B", "TestOther"]],
    [[], older, older],
  ])("%j of %j", (patterns, all, expected) => {
    expect(names(patterns, all)).toEqual(expected);
  });

  it("and an unknown name is an error", () => {
    expect(() => names(["TestBakup2B"], older)).toThrow(
      "no test matches 'TestBakup2B'; nearest: TestBackup2B",
    );
  });
});
