import { join } from "node:path";
import type { TimelineEntry } from "@raft-stress/timeline";
import { expect, it } from "vitest";
import { createPaints } from "../../report/src/outputs/paints.ts";
import { project } from "../../system/test/support/project.ts";
import { codeAnswer } from "../src/code-question.ts";

const wide = "if (request.lastLogIndexOfTheCandidate < this.log.lastIndexOfThisServer)";
const file = join(project({ "raft.ts": `${wide}\n`.repeat(30) }), "raft.ts");

function callIn(event: number): TimelineEntry[] {
  const test = { step: "condition", source: "a < b", operator: "<", isTrue: true } as const;
  const source = { name: "vote", file, line: 1, lastLine: 30 };
  const steps = [
    { step: "enter", line: 1, function: source, caller: undefined, args: [] } as const,
    ...Array.from({ length: 30 }, (_, i) => ({ ...test, line: i + 1, operands: [event, i + 1] })),
  ];
  const origin = { event, atMs: event, server: 0, topic: "CODE" };
  return steps.map((step) => ({ ...origin, content: { kind: "code", call: event, ...step } }));
}

function answer(width: number, isJson = false): readonly string[] {
  const asked = [3, 1, 2];
  const timeline = { entries: [1, 2, 3].flatMap(callIn), stacks: [], hasGroups: false, asked };
  const pinned = asked.map((event) => ({ event, place: "raft.ts:29" }));
  const format = { width, isJson, isWhole: false, paint: createPaints(false) };
  return [codeAnswer(timeline, { code: asked, pinned }, format)].flat();
}

it("has the pinned lines and their values on the first screen", () => {
  const screen = answer(80).slice(0, 23).join("\n");
  expect(screen.match(/\d < 29/g)?.slice(0, 3)).toEqual(["3 < 29", "1 < 29", "2 < 29"]);
});

it("puts values below a line only if it is too wide", () => {
  expect(answer(80).filter((row) => row.length > 80)).toEqual([]);
  expect(answer(80).join("\n")).toContain(`  29  ${wide}\n      └ yes: 3 < 29`);
  expect(answer(200)).toContain(`  29  ${wide}  yes: 3 < 29`);
});

it("orders the text as the events are given, and JSON by time", () => {
  expect(answer(200).flatMap((row) => /^#(\d) \S+ s/.exec(row)?.[1] ?? [])).toEqual([
    "3",
    "1",
    "2",
  ]);
  expect(answer(200, true).map((line) => JSON.parse(line).event)).toEqual([1, 2, 3]);
});

it("does not deny that a line ran if its goroutine was delayed there", () => {
  const delay = { event: 1, atMs: 1, server: 0, topic: "SLOW", content: "g7 is overtaken" };
  const entries = [...callIn(1), delay, ...callIn(2)];
  const timeline = { entries, stacks: [], hasGroups: false, asked: [1, 2] };
  const pinned = [1, 2].map((event) => ({ event, place: "pool.go:5" }));
  const format = { width: 200, isJson: false, isWhole: false, paint: createPaints(false) };
  const text = [codeAnswer(timeline, { code: [1, 2], pinned }, format)].flat().join("\n");
  expect(text).toContain("pool.go:5 has no recorded step in #1, where g7 is overtaken.");
  expect(text).toContain("pool.go:5 was not seen to run in #2.");
});
