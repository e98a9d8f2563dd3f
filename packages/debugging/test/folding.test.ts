import { select, type Timeline, type TimelineEntry } from "@raft-stress/timeline";
import { expect, it } from "vitest";
import { fold } from "../src/folding.ts";

const stacks = [["raft/raft.go:1"], ["kv/server.go:1"]];
const timelineOf = (entries: TimelineEntry[]): Timeline => ({ entries, stacks, hasGroups: false });
type Content = TimelineEntry["content"];
const entry = (event: number, content: Content, stack = 0, goroutine = stack + 1) =>
  ({ event, atMs: 0, server: 0, topic: "COND", content, stack, goroutine }) as TimelineEntry;
const condition = (source: string) =>
  ({ kind: "condition", source, isTrue: true, operands: [], isResult: false }) as const;
const many = (make: (event: number) => TimelineEntry) =>
  Array.from({ length: 60 }, (_, i) => make(i + 1));

function folded(all: TimelineEntry[], around: number) {
  const { entries, remark } = fold(timelineOf(all), all, { around });
  return [entries.map(({ event }) => event), remark?.replace(/\. To see.*/, "")];
}

it("keeps the nearest of repeated conditions, if the answer would not fit", () => {
  const all = [entry(0, condition("rare")), ...many((event) => entry(event, condition("usual")))];
  expect(folded(all, 50)).toEqual([[0, 50], "Left out: 59 repeats"]);
  expect(folded(all.slice(0, 3), 2)).toEqual([[0, 1, 2], undefined]);
});

it("leaves out Raft's goroutines around an event of its service, but not the reverse", () => {
  const raft = many((event) => entry(event, condition(`${event}`)));
  const all = [entry(0, condition("first"), 1), ...raft, entry(61, condition("last"), 1)];
  expect(folded(all, 61)).toEqual([[0, 61], "Left out: 60 Raft lines"]);
  expect(folded(all, 60)[1]).toBe("Left out: 18 earlier lines");
});

it("leaves out the initial values of fields, if the answer would not fit", () => {
  const write = (event: number, change: object) => ({
    ...entry(event, { kind: "change", cause: "unknown" }),
    topic: "SETS",
    changes: [{ path: ["Raft", "term"], value: 1, ...change }],
  });
  const all = [...many((event) => write(event, {})), write(61, { old: 0 })];
  expect(folded(all, 61)).toEqual([[61], "Left out: 60 initial values"]);
  expect(folded(all.slice(-2), 61)).toEqual([[60, 61], undefined]);
});

it("shows the plain statements of the event's goroutine only", () => {
  const statement = { kind: "statement", source: "return" } as const;
  const all = [entry(1, statement, 0, 7), entry(2, statement, 0, 8), entry(3, "sent", 0, 8)];
  expect(folded(all, 3)).toEqual([[2, 3], "Left out: 1 plain statement"]);
});

it("keeps a client's operation and the outer visits of a line, if a search would not fit", () => {
  const put = { event: 0, atMs: 0, server: 0, topic: "CALL", content: "write k3" };
  const all = [put, ...many((event) => entry(event, "resends k3"))];
  const timeline = { ...timelineOf(all), hasObjects: true };
  const { entries, remark } = fold(timeline, all, { grep: "k3", around: 60 });
  expect(entries.map(({ event }) => event)).toEqual([0, 1, 60]);
  expect(remark).toContain("58 further visits");
});

it("does not take k30 for k3", () => {
  const all = ["read k3", "read k30", "read K3: done"].map((text, i) => entry(i, text));
  expect(select(timelineOf(all), { grep: "k3" })).toEqual([all[0], all[2]]);
});
