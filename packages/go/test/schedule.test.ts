import { expect, it } from "vitest";
import { testNames } from "../src/arguments.ts";
import { scheduleOf } from "../src/run/schedule.ts";

const schedulesOf = (test: string) =>
  new Set(["00", "01", "02", "03"].map((seed) => scheduleOf(test, seed, false).name));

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
      .map((seed) => scheduleOf("TestA", seed, false, isLab))
      .map(({ name, order }) => `${name} ${order?.name}`);
  expect([new Set(pairs(true)).size, new Set(pairs(false)).size]).toEqual([4 * 3, 4 * 3]);
});

it("a test that the binary lists twice is one test", () => {
  expect(testNames("TestA\nTestB\nPASS\nTestA\nTestB\n")).toEqual(["TestA", "TestB"]);
});
