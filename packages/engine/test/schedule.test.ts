import { describe, expect, it } from "vitest";
import { type ScheduleProfile, scheduleOf } from "../src/run/schedule.ts";
import type { Variation } from "../src/run/variation.ts";

const profile: ScheduleProfile = {
  defaultMix: ({ plain, locks }) => [plain, locks],
  hasLateStarts: false,
  variesStartTime: false,
  scale: { unitNs: 1, loopUnits: 1, endMs: 1 },
  tickNs: 1,
  frameworkPaths: [],
};

const seeds = Array.from({ length: 600 }, (_, i) => i.toString(16).padStart(16, "0"));
const schedulesWith = (variation: Variation, more: Partial<ScheduleProfile> = {}) =>
  seeds.map((seed) => scheduleOf({ seed, isHarsh: false, variation }, { ...profile, ...more }));
const namesWith = (...given: Parameters<typeof schedulesWith>) =>
  new Set(schedulesWith(...given).map(({ name }) => name));

describe("--max-stall", () => {
  const maxStall = "700ms";

  it("is needed for stalls if the default mix has none", () => {
    expect(namesWith({})).toEqual(new Set(["plain", "locks"]));
  });

  it("gives about a third of the runs stalls of that length, and only limits the others", () => {
    const usual = schedulesWith({});
    const changed = schedulesWith({ maxStall });
    const stalled = changed.filter(({ name }) => name === "stalls");
    expect(stalled.length / seeds.length).toBeCloseTo(1 / 3, 1);
    expect(new Set(stalled.map(({ maxMs }) => maxMs))).toEqual(new Set([700]));
    const limited = usual.map((each) => ({ ...each, budgetMs: 700 }));
    expect(changed.map((each, i) => (each.name === "stalls" ? limited[i] : each))).toEqual(limited);
  });

  it("adds no stalls to the schedules that were asked for", () => {
    expect(namesWith({ maxStall, schedules: "locks" })).toEqual(new Set(["locks"]));
    expect(namesWith({ maxStall, slowLines: "a.go:1=5ms" })).toEqual(new Set(["plain"]));
  });

  it("sets the length of the stalls that were asked for", () => {
    const lengths = schedulesWith({ maxStall, schedules: "stalls" }).map(({ maxMs }) => maxMs);
    expect(new Set(lengths)).toEqual(new Set([700]));
  });

  it.each([
    [undefined, ["1 50", "2 50", "20 3", "4 25", "8 13"]],
    ["10ms", ["1 10", "2 10", "20 1", "4 5", "8 3"]],
    ["700ms", ["1 700", "2 700", "20 42", "4 350", "8 182"]],
  ])("of %s allows many stalls only if they are short", (maxStall, variants) => {
    const all = schedulesWith({ maxStall, schedules: "stalls" }, { hasVariedStalls: true });
    expect([...new Set(all.map(({ rate, maxMs }) => `${rate} ${maxMs}`))].sort()).toEqual(variants);
  });

  it("limits the other delays of a lab only if it is given", () => {
    const budgets = (variation: Variation) =>
      new Set(schedulesWith(variation, { hasUnlimitedDelays: true }).map((it) => it.budgetMs));
    expect(budgets({})).toEqual(new Set([undefined]));
    expect(budgets({ schedules: "stalls" })).toEqual(new Set([50]));
    expect(budgets({ maxStall: "0ms" })).toEqual(new Set([0]));
  });

  it("does not stall a test that measures time", () => {
    const onlyDelays = { name: "starts", rate: 4, maxMs: 20 } as const;
    expect(namesWith({ maxStall }, { onlyDelays })).toEqual(new Set(["starts"]));
  });
});
