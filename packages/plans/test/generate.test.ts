import { expect, it } from "vitest";
import {
  formatPlan,
  generatePlan,
  labLanguage,
  labStepDefinitions,
  parseSteps,
  scenarios,
} from "../src/index.ts";

const seeds = Array.from({ length: 40 }, (_, i) => i.toString(16).padStart(16, "a"));
const plans = Object.keys(scenarios).flatMap((name) =>
  seeds.map((seed) => generatePlan(`Test${name}2X`, seed)),
);

it("writes plans that can be read back", () => {
  for (const plan of plans) expect(formatPlan(parseSteps(labLanguage, plan))).toBe(plan);
});

it("uses each kind of step with some seed", () => {
  const used = plans.flatMap((plan) => parseSteps(labLanguage, plan).map(([verb]) => verb));
  expect(new Set(used)).toEqual(new Set(Object.keys(labStepDefinitions)));
});

it("keeps replies late from the start to the end of some plans", () => {
  const late = seeds
    .map((seed) => generatePlan("TestSnapshotRaces2X", seed))
    .filter((plan) => /^servers:\d snapshots:\d+ lateReplies:/.test(plan));
  expect(late.length).toBeGreaterThan(0);
  expect(late.length).toBeLessThan(seeds.length / 2);
  for (const plan of late) expect(plan).not.toMatch(/calm (?!lateReplies:)/);
});
