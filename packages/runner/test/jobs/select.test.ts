import { describe, expect, it } from "vitest";
import { exitCodes, UserError } from "../../../system/src/exit-codes.ts";
import { formatSizes, patternFor, selectTests, type TestInfo } from "../../src/jobs/select.ts";
import { someTests, testInfo } from "../support/tests.ts";

function names(...patterns: string[]): readonly string[] {
  return selectTests(patterns, someTests).tests.map(({ name }) => name);
}

function errorFor(patterns: readonly string[], catalogue = someTests): UserError {
  try {
    selectTests(patterns, catalogue);
  } catch (error) {
    if (error instanceof UserError) return error;
    throw error;
  }
  throw new Error(`${patterns.join(" ")} was accepted`);
}

describe("tests that belong to no course", () => {
  const beyond: TestInfo = { ...testInfo("TestPartitions2X", "2X", "beyond"), onlyWhenNamed: true };
  const all = [...someTests, beyond];
  const chosen = (...patterns: string[]) =>
    selectTests(patterns, all).tests.map(({ name }) => name);

  it("are not selected without patterns", () => {
    expect(chosen()).toEqual(someTests.map(({ name }) => name));
  });

  it("are selected by name, alias, part, suite and pattern", () => {
    for (const word of [
      "TestPartitions2X",
      "TestPartitions3X",
      "2X",
      "3x",
      "beyond:2X",
      "Partition",
      "Test*2X",
    ])
      expect(chosen(word)).toEqual(["TestPartitions2X"]);
    expect(chosen("2X", "TestCount2B")).toEqual(["TestPartitions2X", "TestCount2B"]);
  });

  it("are suggested for a misspelt name", () => {
    expect(errorFor(["TestPartitoins2X"], all).message).toContain("nearest: TestPartitions2X");
  });
});

describe("the number of servers", () => {
  it("is shown as a number, as a range without gaps, or as a list", () => {
    expect([5, [3, 4, 5, 6, 7], [3, 5], [4, 6], [3, 4, 6]].map(formatSizes)).toEqual([
      "5",
      "3-7",
      "3, 5",
      "4, 6",
      "3, 4, 6",
    ]);
  });
});

describe("selecting tests", () => {
  it("selects all tests without patterns", () => {
    expect(names()).toHaveLength(someTests.length);
  });

  it("accepts a name, an alias, a part, and the part's number in newer years", () => {
    expect(names("TestBackup2B")).toEqual(["TestBackup2B"]);
    expect(names("TestBackup3B")).toEqual(["TestBackup2B"]);
    expect(names("2A")).toEqual(["TestInitialElection2A", "TestReElection2A"]);
    expect(names("3a")).toEqual(["TestInitialElection2A", "TestReElection2A"]);
  });

  it("does not treat an exact name as a pattern", () => {
    expect(names("TestFigure82C")).toEqual(["TestFigure82C"]);
  });

  it("accepts text, globs and regular expressions, and ignores case", () => {
    expect(names("Figure8")).toEqual(["TestFigure82C", "TestFigure8Unreliable2C"]);
    expect(names("*2B")).toEqual(["TestBackup2B", "TestCount2B"]);
    expect(names("Test.*2C")).toEqual(["TestFigure82C", "TestFigure8Unreliable2C"]);
    expect(names("Test?ount2B")).toEqual(["TestCount2B"]);
    expect(names("(Backup|Count)")).toEqual(["TestBackup2B", "TestCount2B"]);
    expect(names("election")).toEqual(["TestInitialElection2A", "TestReElection2A"]);
  });

  it("keeps the order of the patterns, and selects each test once", () => {
    expect(names("2B", "TestReElection2A", "TestBackup2B", "2A")).toEqual([
      "TestBackup2B",
      "TestCount2B",
      "TestReElection2A",
      "TestInitialElection2A",
    ]);
  });

  it("splits a list at its commas with a warning, but not a regular expression", () => {
    const { tests, warnings } = selectTests(["TestBackup2B,TestCount2B,"], someTests);
    expect(tests.map(({ name }) => name)).toEqual(["TestBackup2B", "TestCount2B"]);
    expect(warnings).toEqual([
      "tests are separated by spaces: 'TestBackup2B,TestCount2B,' is read as 'TestBackup2B " +
        "TestCount2B'",
    ]);
    expect(names("E{1,1}lection2A")).toEqual(["TestInitialElection2A", "TestReElection2A"]);
  });

  it("suggests the nearest names for a pattern without a match", () => {
    const error = errorFor(["TestBakup2B"]);
    expect(error.exitCode).toBe(exitCodes.noTest);
    expect(error.message).toMatch(/^no test matches 'TestBakup2B'; nearest: TestBackup2B, /);
  });

  it("suggests the beginning of names for a misspelt one", () => {
    expect(errorFor(["TestIntial"]).message).toMatch(/; nearest: TestInitial$/);
  });

  it("rejects an invalid regular expression", () => {
    expect(errorFor(["Test("])).toMatchObject({
      exitCode: exitCodes.usage,
      message: expect.stringContaining("Unterminated group"),
    });
  });

  it("rejects a part that two suites have, and an unknown suite", () => {
    const two = [...someTests, testInfo("TestKvBasic", "3A", "kv")];
    expect(errorFor(["3A"], two).message).toContain("write raft:3A or kv:3A");
    expect(selectTests(["kv:3A"], two).tests.map(({ name }) => name)).toEqual(["TestKvBasic"]);
    expect(errorFor(["shard:3A"], two)).toMatchObject({
      exitCode: exitCodes.noTest,
      message: expect.stringContaining("suites: raft, kv"),
    });
  });
});

it("wordFor returns a pattern that selects only this test", async () => {
  const { catalogue } = await import("../../../typescript/src/catalogue.ts");
  for (const test of catalogue)
    expect(selectTests([patternFor(test.name, catalogue)], catalogue).tests).toEqual([test]);
});

it("suggests a name only once if the labs of two years share it", async () => {
  const { catalogue } = await import("../../../typescript/src/catalogue.ts");
  const { message } = errorFor(["TestBasc4A"], catalogue);
  expect(message.match(/\bTestBasic4A\b/g)).toHaveLength(1);
});
