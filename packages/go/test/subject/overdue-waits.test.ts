import { expect, it } from "vitest";
import { overdueWaits } from "../../src/subject/recording/overdue-waits.ts";

const end = { event: 9, atMs: 2000, goroutine: 1 };
const wait = (goroutine: number, reason: string, sinceMs = 0) => ({
  ...{ goroutine, reason, sinceMs, server: -1, from: 7, until: goroutine === 1 ? 9 : Infinity },
  ...{ function: "f", place: `a.go:${goroutine}`, locks: [] },
});
const others = [
  wait(2, "chan receive"),
  wait(3, "chan receive", 5),
  wait(4, "chan send"),
  wait(5, "sync.Mutex.Lock", 1900),
  wait(6, "t.Run"),
];
const listed = (own: ReturnType<typeof wait>) =>
  overdueWaits([own, ...others], end).map(({ goroutine }) => goroutine);

it("lists the goroutines that outlast a test's timeout, the idle ones last", () => {
  expect(listed(wait(1, "select"))).toEqual([4, 3, 2]);
});

it("lists no idle goroutine after a sleep", () => {
  expect(listed(wait(1, "sleep"))).toEqual([4]);
});

it("lists none after a short wait", () => {
  expect(listed(wait(1, "select", 1500))).toEqual([]);
});
