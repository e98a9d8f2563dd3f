// The runs are made up, so that their true rates are known.

import { createHash } from "node:crypto";
import { expect, it } from "vitest";
import { formatSlowLines } from "../../../../results/src/variation/slow-lines.ts";
import { Budget } from "../../../../runner/src/running/budget.ts";
import { Arm, failsMoreOften } from "../../../src/subject/shrinking/arms.ts";
import { proofOf } from "../../../src/subject/shrinking/finding.ts";
import { findLines, tryProvenLines } from "../../../src/subject/shrinking/lines/find-lines.ts";
import { type RunTrial, Trials } from "../../../src/subject/shrinking/trials.ts";

const cause = "a_test.go:7: lost";
const chanceOf = (text: string) => createHash("md5").update(text).digest().readUInt32LE() / 2 ** 32;

/** The first run fails with `cause`. `causesOf` decides about the others. */
async function trialsOf(
  number: number,
  causesOf: (...run: Parameters<RunTrial>) => string[],
  more = {},
) {
  const seed = number.toString(16).padStart(16, "0");
  const trials = new Trials({
    job: { test: "TestA", iteration: 0, seed },
    cause,
    capacity: 1,
    budget: new Budget(3_600_000),
    onProgress() {},
    runTrial: async (...run) => {
      const causes = trials.first === undefined ? [cause] : causesOf(...run);
      const lines = causes.map((each) => each.split(": ")[0]!);
      return { causes, lines, virtualMs: 0, startOfDayMs: undefined, switches: undefined, ...more };
    },
  });
  await trials.begin();
  return trials;
}

function compare(trials: Trials) {
  const control = new Arm(trials, {}, trials.newProofSeeds());
  return failsMoreOften(trials, control.with({ slowLines: "a.go:1=0" }), control);
}

it("equal rates are evidence in under 1 of 200 experiments, and unequal ones are", async () => {
  const evidence = async (rate: number, slowRate: number, experiments: number) => {
    let count = 0;
    for (let i = 0; i < experiments; i++) {
      const trials = await trialsOf(i, ({ seed }, { slowLines }) =>
        chanceOf(`${seed}${slowLines}`) < (slowLines ? slowRate : rate) ? [cause] : [],
      );
      count += Number(await compare(trials));
    }
    return count;
  };
  expect(await evidence(0.2, 0.2, 1000)).toBeLessThan(5);
  expect(await evidence(0, 0.3, 20)).toBe(20);
});

it.each([
  { line: 7, share: 1, isEvidence: false },
  { line: 8, share: 1, isEvidence: false },
  { line: 8, share: 0.8, isEvidence: false },
  { line: 8, share: 0.1, isEvidence: true },
])("a control with a share of $share of other failures at line $line", async (control) => {
  const trials = await trialsOf(1, ({ seed }, { slowLines }) => {
    if (slowLines) return [cause];
    return chanceOf(seed) < control.share ? [`a_test.go:${control.line}: gone`] : [];
  });
  expect(await compare(trials)).toBe(control.isEvidence);
});

it("a control that fails at the same line with other words has failed", async () => {
  const trials = await trialsOf(1, () => ["a_test.go:7: gone"]);
  const control = new Arm(trials, {}, trials.newProofSeeds());
  await control.extend(5);
  expect(control.asControl).toMatchObject({ failed: 5, others: 0 });
});

it("no slow line is sought if the test fails in another way without one", async () => {
  const trials = await trialsOf(1, (_, { slowLines }) => [slowLines ? cause : "a_test.go:8: gone"]);
  const tested = { isLab: true, root: "/m", nameOf: () => ({ file: "a.go" }) };
  const proof = proofOf(await findLines(trials, tested));
  expect(proof.sentence).toContain("20 of 20 new runs fail in another way");
  expect(proof.lines).toBeUndefined();
  expect(trials.runs).toBe(21);
});

it("no line is named that does nothing without the user's schedules", async () => {
  const line = { file: "/m/a.go", line: 1, phase: "before", lastSwitch: 1, visit: 1, longestMs: 0 };
  const switches = { count: 1, lines: [line], slowed: [], callers: [] };
  // Without `schedules`, a run has those of the command, with which it fails.
  const trials = await trialsOf(
    1,
    (_, { schedules, probe }) => (schedules || probe?.lastSwitch === 0 ? [] : [cause]),
    { switches },
  );
  const tested = { isLab: false, root: "/m", nameOf: () => ({ file: "a.go" }) };
  const finding = await findLines(trials, tested);
  expect(finding).toMatchObject({ type: "unproven", isUnfinished: false });
  expect(proofOf(finding).sentence).toMatch(/needs a goroutine to be preempted at \/m\/a\.go:1,/);
});

const found = { file: "/m/a.go", line: 1, phase: "before" };
const provenLine = { ...found, file: "a.go", delayMs: 0, found };

function tryLine(trials: Trials, line: object) {
  const proven = { lines: [line as never], seed: trials.job.seed, seeds: trials.newProofSeeds() };
  const tested = { isLab: false, root: "/m", nameOf: () => ({ file: "a.go" }) };
  return tryProvenLines(trials, tested, proven);
}

it("the line of another cause costs few runs in a test that does not reach it", async () => {
  const trials = await trialsOf(1, () => []);
  expect(await tryLine(trials, provenLine)).toBeUndefined();
  expect(trials.runs).toBe(5);
});

it.each([
  { why: "at the same visit", provenVisit: 7, visit: 7, isProven: true },
  { why: "at another visit", provenVisit: 7, visit: 9, isProven: true },
  { why: "only at one of its visits", provenVisit: undefined, visit: 9, isProven: true },
  { why: "not at all", provenVisit: 7, visit: undefined, isProven: false },
])("the line of another cause provokes the failure $why", async (row) => {
  const { provenVisit, visit, isProven } = row;
  const line = { ...provenLine, visit: provenVisit };
  const needed = visit && formatSlowLines([{ ...line, visit } as never]);
  const trials = await trialsOf(
    1,
    (_, { slowLines }) => (needed && slowLines === needed ? [cause] : []),
    { switches: { count: 0, lines: [], slowed: [line.found], callers: [] } },
  );
  const proof = { lines: [{ line: 1, visit }], rate: { failed: 20 }, control: { failed: 0 } };
  expect({ finding: await tryLine(trials, line) }).toMatchObject({
    finding: isProven ? proof : undefined,
  });
});
