import { expect, it } from "vitest";
import { untrueInAnswer } from "./answers.ts";
import type { Entry } from "./recording.ts";

const setsTerm = (event: number, value: number): Entry => ({
  event,
  atMs: event,
  server: "S0",
  topic: "SETS",
  text: `this.term = ${value} (was ${value - 1})`,
  stack: ["raft.ts:7"],
  changes: [{ field: "Raft.term", value }],
});

const check = (text: string, given = [9]) =>
  untrueInAnswer(`#9 0.009 s  S0${text}`, given, [], [setsTerm(2, 1), setsTerm(5, 2)]);

it("accepts a true answer", () => {
  expect(check("\n  last set: term in #5 at raft.ts:7")).toEqual([]);
});

it.each([
  "\n  last set: term in #2 at raft.ts:7",
  "\n  last set: term in #5 at raft.ts:8",
  "\n  last set: proposals before #5",
  "\n  … continues in #9, 4 ms later; meanwhile vote 1 → 2 (#5)",
  "\n   7  this.term++  this.term = 3 (was 2)",
  " receives Vote from S1, sent in #5",
])("rejects %j", (text) => {
  expect(check(text)).toHaveLength(1);
});

it("rejects an answer that lacks a given event", () => {
  expect(check(" (shown for #9, #8)", [9, 8, 5])).toEqual(["not shown: #5"]);
});
