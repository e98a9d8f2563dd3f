import fc from "fast-check";
import { expect, it } from "vitest";
import { testNames } from "../../engine/src/arguments.ts";
import { scheduleOf } from "../../engine/src/run/schedule.ts";
import { plainProfile } from "../../go/src/kind/plain.ts";
import {
  formatSlowLines,
  parseSlowLines,
  phases,
  withChosenVisit,
} from "../../results/src/variation/slow-lines.ts";
import { labProfile } from "../src/schedule.ts";

const profileOf = (test: string, isLab: boolean) => (isLab ? labProfile(test) : plainProfile);
const schedulesOf = (test: string, isLab = true) =>
  new Set(
    ["00", "01", "02", "03"].map(
      (seed) => scheduleOf({ seed, isHarsh: false }, profileOf(test, isLab)).name,
    ),
  );

it.each([
  "TestCount2B",
  "TestSpeed4C",
  "TestStaticShards",
  "TestProgressJoin5A",
  "TestJoinLeave5B",
])("%s has no delays before locks or of replies", (test) =>
  expect(schedulesOf(test)).toEqual(new Set(["starts"])),
);

it.each(["TestBackup2B", "TestJoinLeaveBasic5A", "TestProgressState", "TestCounter"])(
  "%s has all schedules",
  (test) => expect(schedulesOf(test).size).toBe(4),
);

it("every order occurs with every kind of delay", () => {
  const seeds = Array.from({ length: 256 }, (_, seed) => seed.toString(16).padStart(2, "0"));
  const pairs = (isLab: boolean) =>
    seeds
      .map((seed) => scheduleOf({ seed, isHarsh: false }, profileOf("TestA", isLab)))
      .map(({ name, order }) => `${name} ${order?.name}`);
  expect([new Set(pairs(true)).size, new Set(pairs(false)).size]).toEqual([4 * 3, 4 * 3]);
});

it("the name of a lab's test means nothing elsewhere", () => {
  expect(schedulesOf("TestCount", false)).toEqual(schedulesOf("TestOther", false));
});

it("slow lines are read as they are written", () => {
  const number = fc.integer({ min: 1, max: 99_999 });
  const line = fc.record({
    file: fc.stringMatching(/^(?:[a-z_ -]{0,5}[a-z]\/)?\w{1,8}\.go$/).map((file) => file.trim()),
    line: number,
    phase: fc.constantFrom(...phases),
  });
  const delay = fc.record({ delayMs: fc.nat(99_999).map((us) => us / 1000) }, { requiredKeys: [] });
  const when = fc.oneof(
    fc.constant({}),
    fc.record({ visit: number }),
    fc.record({ rarity: number }),
  );
  const slow = fc.tuple(line, delay, when).map((parts) => Object.assign({}, ...parts));
  const isKept = fc.property(fc.array(slow, { minLength: 1 }), (lines) => {
    expect(parseSlowLines(formatSlowLines(lines))).toEqual(lines);
  });
  fc.assert(isKept, { seed: 1 });
});

it.each(["", "a.go", "a.go:0", "a.ts:1", "a.go:1=5", "a.go:1=-1ms", "a.go:1@0", "a.go:1,"])(
  "'%s' is no list of slow lines",
  (text) => expect(parseSlowLines(text)).toBeUndefined(),
);

it("a test that the binary lists twice is one test", () => {
  expect(testNames("TestA\nTestB\nPASS\nTestA\nTestB\n")).toEqual(["TestA", "TestB"]);
});

it("chooses one execution of a range, and its ends most often", () => {
  const [line] = parseSlowLines("a.go:3=50ms@2-9+abcdef")!;
  expect(formatSlowLines([line!])).toBe("a.go:3=50ms@2-9+abcdef");
  const visits = Array.from({ length: 32 }, (_, random) => withChosenVisit(line!, random).visit);
  expect(new Set(visits)).toEqual(new Set([2, 9, 3, 4, 5, 6, 7, 8]));
  expect(visits.filter((visit) => visit === 9)).toHaveLength(10);
  expect(parseSlowLines("a.go:3=50ms@9-2")).toBeUndefined();
});
