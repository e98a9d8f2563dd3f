import type { Parts, TimelineEntry } from "@raft-stress/timeline";
import { expect, it } from "vitest";
import { stateLines } from "../src/state-answer.ts";

function act(kind: "start" | "stop", server: number, atMs: number): TimelineEntry {
  const detail = { kind, servers: [server] };
  return { event: 1, atMs, server, topic: "TEST", content: `${kind}() is called`, detail };
}

function node(server: number, value: Parts, atMs = 0): TimelineEntry {
  return { ...act("start", server, atMs), changes: [{ path: ["Node"], value }] };
}

function answer(entries: readonly TimelineEntry[], isJson = false): string {
  const timeline = { entries, stacks: [], hasGroups: false, hasObjects: true, waits: [] };
  const lines = stateLines(timeline, 1, {}, { isJson, isWhole: false, width: 60 })!;
  return lines.join("\n").replaceAll(/ +/g, " ");
}

const entry = (Index: number, Term: number) => ({ EntryType: 0, Term, Index, XXX_sizecache: 0 });
const leader = (id: number) => ({ id, role: "leader" });

it("keeps the index and the term of an entry that is cut", () => {
  const text = answer([node(0, { log: [entry(1, 41)] }), node(1, { log: [entry(1, 57)] })]);
  expect(text).toContain("Node.log[0] {Index:1 Term:41 …} {Index:1 Term:57 …}");
});

it("compares compacted logs by index, unless that would hide an entry", () => {
  const beside = (log: Parts[]) => answer([node(0, { log }), node(1, { log: [entry(2, 3)] })]);
  expect(beside([entry(1, 1), entry(2, 1)])).toContain(
    "Node.log[index 2] {Index:2 Term:1 …} {Index:2 Term:3 …}",
  );
  expect(beside([entry(1, 1), entry(1, 2)])).toContain("Node.log[1] {Index:1 Term:2 …} -");
});

it("marks a stopped leader until it starts again", () => {
  const entries = [node(0, leader(1)), node(1, leader(2)), act("stop", 0, 5)];
  expect(answer(entries)).toMatch(/S0 \(stopped\) S1\n.*Node.role was "leader" "leader"/s);
  expect(answer(entries, true)).toContain(
    '"stopped":true,"fields":{"Node.id":1,"Node.role":"leader"',
  );
  expect(answer([...entries, act("start", 0, 6)])).not.toContain("stopped");
});

it("takes a node for replaced if a later one has its ID, unless it goes on", () => {
  const entries = [node(0, leader(1)), node(1, leader(1), 5)];
  expect(answer(entries)).toContain("S0 is stopped: it seems to be replaced by S1");
  const print = { event: 1, atMs: 6, server: 0, topic: "LOGS", content: "tick", stack: 0 };
  expect(answer([...entries, print])).not.toContain("stopped");
});

it("says so if there is nothing to show", () => {
  expect(answer([])).toContain("no object or waiting goroutine is recorded");
  expect(answer([act("start", 0, 0)])).toContain("S0\n(no fields are recorded at this event)");
});
