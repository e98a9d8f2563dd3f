import { expect, it } from "vitest";
import { explained } from "../support/records.ts";

const stacks = "goroutine 1 [sleep]:\nlab/kv.f()\n\t/lab/kv.go:9\ntesting.tRunner()\n\t/t.go:1\n\n";

function rounds(version: (round: number) => number) {
  const round = (_: unknown, i: number) =>
    `@${500 * i} clerk 7 false "got == want", 8, ${version(i)}, 99`;
  const records = Array.from({ length: 11 }, round).join("\n");
  return explained("still running", records, { stacks, failure: { kind: "timeout" } });
}

it("shows the condition that keeps the test in a loop, with the values that stay the same", () => {
  expect(rounds((i) => Math.min(i, 2))).toEqual([
    "- f has evaluated `got == want` with the same values for 4.0 s",
    "a clerk found `got == want` false (2 and 99) at kv.go:7",
  ]);
});

it("says nothing about a loop whose values still change", () => {
  expect(rounds((i) => i)).toEqual([]);
});
