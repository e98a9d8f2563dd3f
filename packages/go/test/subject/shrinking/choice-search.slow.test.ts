// The runs are made up, so that it is known what their results depend on.
import { createHash } from "node:crypto";
import type { ChoiceLine } from "@raft-stress/engine/run/choices";
import { expect, it } from "vitest";
import { Budget } from "../../../../runner/src/running/budget.ts";
import { findChoices } from "../../../src/subject/shrinking/choices/find-choices.ts";
import { numberedCases } from "../../../src/subject/shrinking/choices/wording.ts";
import { Trials } from "../../../src/subject/shrinking/trials.ts";

const cause = "a_test.go:7: lost";
const chanceOf = (text: string) => createHash("md5").update(text).digest().readUInt32LE() / 2 ** 32;
const choices = [1, 2, 3, 4].map((line) => ({ file: "/a.go", line, kind: "map", options: 8 }));

/** `options` has the option of each line, from line 1 on. */
type CausesOf = (options: readonly number[], seed: string) => string[];

/** The first run has option 1 at each line, and fails whatever `causesOf` says. */
async function search(causesOf: CausesOf, number = 0, canBlame = (_: ChoiceLine) => true) {
  const first = number.toString(16).padStart(16, "0");
  const trials = new Trials({
    job: { test: "TestA", iteration: 0, seed: first },
    cause,
    capacity: 1,
    budget: new Budget(3_600_000),
    onProgress() {},
    async runTrial({ seed }, { probe }) {
      const fixed = probe?.choices?.fixed ?? [];
      const own = (line: number) => (seed === first ? 1 : Math.floor(8 * chanceOf(seed + line)));
      const options = choices.map(
        ({ line }) => fixed.find((each) => each.line === line)?.option ?? own(line),
      );
      const causes = seed === first && fixed.length === 0 ? [cause] : causesOf(options, seed);
      return { causes, lines: [], switches: { choices } } as never;
    },
  });
  await trials.begin();
  const evidence = await findChoices(trials, { failed: { seed: first, variation: {} }, canBlame });
  return { evidence, lines: evidence?.lines.map(({ line }) => line), runs: trials.runs };
}

it("finds the line that decides, and an option with which each run fails", async () => {
  const { evidence, lines } = await search((options) => (options[2] === 1 ? [cause] : []));
  expect(lines).toEqual([3]);
  expect(evidence).toMatchObject({
    failing: { failed: 20, runs: 20, isFixed: true },
    passing: { failed: 0, runs: 20 },
  });
});

it.each([0.02, 0.1, 0.5])("blames no line if any change fails with the chance %d", async (rate) => {
  const chaos: CausesOf = (options, seed) => (chanceOf(seed + options) < rate ? [cause] : []);
  for (let i = 0; i < 100; i++) expect((await search(chaos, i)).lines).toBeUndefined();
});

it("gives up after one run for each option if the failed run keeps failing", async () => {
  expect(await search(() => [cause])).toMatchObject({ lines: undefined, runs: 11 });
});

it("blames no line that only selects the way in which the test fails", async () => {
  const { lines } = await search(([option]) => [option === 1 ? cause : "a_test.go:9: gone"]);
  expect(lines).toBeUndefined();
});

it("fixes a line of the tester in both groups, and does not name it", async () => {
  const eitherFails: CausesOf = ([first, second]) => (first === 1 || second === 1 ? [cause] : []);
  const { evidence, lines } = await search(eitherFails, 0, ({ line }) => line !== 1);
  expect(lines).toEqual([2]);
  expect(evidence?.passing.failed).toBe(0);
});

it("numbers the cases of a select as the compiler does", () => {
  const select = [
    "\tselect {",
    "\tcase v, ok := <-a: // first",
    "\t\tswitch v {",
    "\t\tcase 1:",
    "\t\t}",
    "\tcase b <- <-c:",
    "\tcase <-d:",
    "\tdefault:",
    "\t}",
    "\tcase other:",
  ];
  expect(numberedCases(select)).toEqual(["case b <- <-c", "case <-d", "case v, ok := <-a"]);
  expect(numberedCases(select.with(5, "\tcase b <- T{"))).toEqual([]);
  expect(numberedCases(["reflect.Select(cases)"])).toEqual([]);
});
