import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { Hangs } from "../../src/subject/hangs.ts";

type Ended = Parameters<Hangs["add"]>[0];

const passAfter = (seconds: number): Ended => ({ outcome: "pass", seconds });
const hangAt = (cause: string): Ended => ({
  outcome: "timeout",
  seconds: 600,
  failure: failureWith({ kind: "timeout", cause }),
});

function hangsAfter(...results: readonly Ended[]): Hangs {
  const hangs = new Hangs(600_000);
  for (const result of results) hangs.add(result);
  return hangs;
}

/** Returns the limits that a run gets, given its results with a short limit and the full one. */
async function limitsOf(hangs: Hangs, short: Ended, full = short, minMs = 0) {
  const limits: (number | "full")[] = [];
  await hangs.run(async (limitMs) => {
    limits.push(limitMs ?? "full");
    return { result: limitMs === undefined ? full : short };
  }, minMs);
  return limits;
}

const known = hangAt("a.go:1");

it("ends a known hang soon after the longest pass would end", async () => {
  const hangs = hangsAfter(passAfter(3), passAfter(1), known);
  expect(await limitsOf(hangs, known)).toEqual([7000]);
  expect(await limitsOf(hangs, known, known, 9000)).toEqual([9000]);
});

it("uses the full limit without a pass, or if passes come close to it", async () => {
  const skipped = { ...passAfter(0), isSkipped: true } as const;
  expect(await limitsOf(hangsAfter(known, skipped), known)).toEqual(["full"]);
  expect(await limitsOf(hangsAfter(known, passAfter(200)), known)).toEqual(["full"]);
});

it("repeats a run that waits elsewhere, and learns that it was only slow", async () => {
  const hangs = hangsAfter(passAfter(1), known);
  expect(await limitsOf(hangs, hangAt("b.go:2"), passAfter(10))).toEqual([3000, "full"]);
  expect(await limitsOf(hangs, known)).toEqual([21_000]);
});

it("trusts a cause only after a run with the full limit has had it", async () => {
  const hangs = hangsAfter(passAfter(1));
  expect(await limitsOf(hangs, known, hangAt("b.go:2"))).toEqual([3000, "full"]);
  expect(await limitsOf(hangs, known)).toEqual([3000, "full"]);
  expect(await limitsOf(hangs, known)).toEqual([3000]);
});
