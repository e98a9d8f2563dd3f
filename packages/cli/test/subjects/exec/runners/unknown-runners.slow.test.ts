// Runners that have no reader. Each recording has a run with one failure, the same again, a run in
// which that test fails differently, and one with a second failure.

import { causeOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import {
  withContinuation,
  withWholeMessage,
} from "../../../../../exec/src/failures/unknown-format.ts";
import { failureWith } from "../../../../../results/test/flat-failure.ts";
import { qualificationsOf } from "../../../../../runner/src/results/qualifications/list.ts";
import { project } from "../../../../../system/test/support/project.ts";
import { start } from "../../../support/command.ts";
import { recipes } from "./recipes.mjs";
import { recordingsOf, unknownRecordingsOf } from "./recordings.ts";

const mayOmit = expect.objectContaining({ text: expect.stringContaining("may omit others") });

describe.each([
  "mocha",
  "mocha-junit",
  "deno",
  "deno-junit",
  "bun",
  "bun-junit",
  "jasmine",
  "go-junit-report",
])("an accepted failure of %s", (runner) => {
  const { command } = unknownRecordingsOf(runner);

  it("matches again, with a qualification, and hides no other failure", () => {
    const entries = command("known").accept();
    expect(entries).toMatchObject([{ cause: expect.stringContaining("no leader") }]);
    const again = command("again", entries);
    expect(again.isRed).toBe(false);
    expect(qualificationsOf(again.tally)).toContainEqual(mayOmit);
    expect([command("other", entries).isRed, command("second", entries).isRed]).toEqual([
      true,
      true,
    ]);
  });
});

it("refuses a failure of which a converter says only that an assertion failed", () => {
  expect(unknownRecordingsOf("ava-tap-junit").command("known").accept()).toEqual([]);
});

it("matches by the first line only for an entry of 1.4.0, which accept then narrows", () => {
  const { command } = unknownRecordingsOf("go-junit-report");
  const [entry] = command("known").accept();
  const id = { ...entry!.id, message: "log_test.go: starting three servers" };
  expect(command("other", [{ ...entry!, id }]).isRed).toBe(true);
  const old = command("known", [{ ...entry!, id, idVersion: undefined }]);
  expect(old.isRed).toBe(false);
  expect(old.accept()).toEqual([entry]);
});

it.each([
  "surefire",
  "gradle",
  "gotestsum",
  "nextest",
  "ctest",
  "jest",
  "node",
  "vitest-junit",
  "pytest-junit",
])("trusts the report of %s", (runner) => {
  const { command } = recordingsOf(runner);
  expect(qualificationsOf(command("lost", command("lost").accept()).tally)).not.toContainEqual(
    mayOmit,
  );
});

it("says that a runner that never passed may have failed a check of its own", () => {
  const { command } = recordingsOf("pytest-junit");
  const texts = (run: ReturnType<typeof command>) => JSON.stringify(qualificationsOf(run.tally));
  expect(texts(command("lost", command("lost").accept()))).toContain("coverage threshold");
  expect(texts(command("lost"))).not.toContain("coverage threshold");
});

it("finds the failure of a Node test that has subtests", async () => {
  const cwd = project({
    "a.test.mjs": `import test from "node:test";
    test("elects", (t) => t.test("once", () => { throw new Error("no leader"); }));
    test("copies", async (t) => { await t.test("one", () => {}); throw new Error("differs"); });`,
  });
  const { stdout } = await start(["--exec", recipes.node!.command, "-n", "1", "--json", "-"], {
    cwd,
  });
  expect(JSON.parse(stdout.trim().split("\n").at(-1)!).causes).toMatchObject([
    { cause: expect.stringContaining("differs"), tests: [{ case: "copies" }] },
    { cause: expect.stringContaining("no leader"), tests: [{ case: "elects > once" }] },
  ]);
});

it("tells long messages apart that differ only in the middle", () => {
  const idWith = (word: string) => {
    const output = `Error: mismatch\n  ${"a ".repeat(300)}\n  ${word}\n  ${"z ".repeat(300)}\nbye`;
    return withWholeMessage(
      failureWith(causeOf("Error: mismatch")),
      withContinuation(output, "Error: mismatch"),
    ).id;
  };
  expect(idWith("lost 1")).toEqual(idWith("lost 22"));
  expect(idWith("lost 1")).not.toEqual(idWith("kept 1"));
});
