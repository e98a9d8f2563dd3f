import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { runArguments } from "../src/arguments.ts";
import { type GoSettings, goSettings } from "../src/build/go-tool.ts";
import { selectionOf } from "../src/selection.ts";

describe.runIf(has("go"))("-run and -skip", () => {
  const names = ["TestPut", "TestPut2", "TestPutTwice", "TestPut_x", "TestÜber"];
  let settings: GoSettings;
  beforeAll(async () => {
    settings = await goSettings(import.meta.dirname);
  });

  it.each([
    [["-test.run=Put[[:digit:]]|Twice"], "TestPut2 TestPutTwice"],
    [["-test.run=Put\\pN|Twice"], "TestPut2 TestPutTwice"],
    [["-test.run=Put2\\z|Twice"], "TestPut2 TestPutTwice"],
    [["-test.skip=TestPut\\z|_"], "TestPut2 TestPutTwice TestÜber"],
    [["-test.run=\\QPut2\\E"], "TestPut2"],
    [["-test.run=(?i:üBER)"], "TestÜber"],
    // Go splits the pattern first, so the flag holds for one alternative.
    [["-test.run=(?i)put2|twice"], "TestPut2"],
    [["-test.run=Put x"], "TestPut_x"],
    [["-test.run", "Put2"], "TestPut2"],
    [["-test.run=Twice", "--test.run", "Put2", "-test.skip", "Put2/sub"], "TestPut2"],
    [["-test.run=Twice", "-test.run="], names.join(" ")],
    [["-test.run=None"], ""],
  ])("%j selects as Go does", async (args, expected) => {
    const { isSelected } = await selectionOf(args, names, settings);
    expect(names.filter(isSelected).join(" ")).toBe(expected);
  });

  it("give each run the patterns for its own subtests", async () => {
    const given = ["-test.run", "Put$/x|(2|C[/|])$/y/z|tPut$", "-test.skip=A/x"];
    const { args } = await selectionOf(given, names, settings);
    expect(runArguments("TestPut", args)).toEqual(["-test.run", "^TestPut$/x|^TestPut$", given[2]]);
    expect(runArguments("TestPut2", args)[1]).toBe("^TestPut2$/y/z");
    expect(runArguments("TestPut2/a", args)[1]).toBe("^TestPut2$/^a$");
  });

  it.each(["Put(?=2)", "Put/[a"])("refuse %s with the error of Go", async (pattern) => {
    await expect(selectionOf([`-test.run=${pattern}`], names, settings)).rejects.toThrow(
      "error parsing regexp",
    );
  });
});
