// Tests scripts/test-runner.mjs, on which it rests that `npm test` passes without any program.
import { spawnSync } from "node:child_process";
import { beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";

const found = () => ["git", "ls"].filter((name) => !spawnSync(name, ["--version"]).error);

describe.runIf(has("sh"))("a test finds", () => {
  it.runIf(has("git")).each([1, 2])("the program that it declares, in case %i", () => {
    expect(found()).toEqual(["git"]);
  });

  it.runIf(has("git"))("its program before it skips itself", ({ skip }) => {
    expect(found()).toEqual(["git"]);
    skip("the next test checks that the program is removed");
  });

  it("no program of the tests before it", () => {
    expect(found()).toEqual([]);
  });

  describe.runIf(has("coreutils"))("the programs of its describe", () => {
    beforeAll(() => expect(found()).toEqual(["ls"]));

    it.runIf(has("git"))("with its own", () => {
      expect(found()).toEqual(["git", "ls"]);
    });
  });

  it("a program that it declares while it runs", () => {
    expect(found()).toEqual([]);
    const expected = has("git") ? ["git"] : [];
    expect(found()).toEqual(expected);
  });
});
