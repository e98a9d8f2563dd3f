// Explains made-up notes of faults that the example's service is too small to have.
import type { Note, ServerLabel } from "@raft-stress/go";
import { expect, it } from "vitest";
import { reusedReply } from "../../../go/src/diagnose/explain/encoding.ts";
import { wrongCountStory } from "../../../go/src/diagnose/explain/puts.ts";
import { divergence, sameIndex } from "../../../go/src/diagnose/explain/replicas.ts";
import { Story } from "../../../go/src/diagnose/explain/story.ts";
import { whoIsStuck } from "../../../go/src/diagnose/explain/stuck.ts";
import { carriers } from "../../../go/src/diagnose/explain/transfers.ts";
import { parseGoroutines } from "../../../go/src/diagnose/output/waits.ts";
import { PassedRuns } from "../../src/suites/go/passed-runs.ts";

/** `who` is a clerk, or the group and the number of a server. Each has one goroutine. */
type Line = readonly [who: string, kind: Note["kind"], ...values: unknown[]];

/** The position of a note is its event and the number of its line in the code. */
function storyOf(...lines: Line[]): Story {
  const notes = lines.map(([who, kind, ...values], position) => {
    const [group, me] = who.split(".").map(Number);
    const server = me === undefined ? null : (["kv", group!, me, false] satisfies ServerLabel);
    const callers = [{ name: "kv.f", file: "/lab/kv/server.go", line: position }];
    return { kind, position, event: position, atMs: 0, goroutine: who, server, callers, values };
  });
  return new Story(notes as unknown as Note[]);
}

const map = (...pairs: unknown[]) => ({ "#map": pairs });
const applied = (CommandIndex: number, Command: unknown) => ({ CommandIndex, Command });

it("finds a map that a service shares with the log", () => {
  const shard = (value: string) => applied(7, { Data: map(["a", "1"], ["b", value]) });
  const first: Line[] = [
    ["0.0", "apply", shard("2")],
    ["0.0", "set", "set", "object", "kv.data", { "#length": 2 }],
  ];
  expect(divergence(storyOf(...first, ["0.1", "apply", shard("23")]))).toMatchObject({
    facts: [
      "in the command with index 7, Command.Data has other elements at S1 than it had at S0: " +
        "the map or list in the log entry has changed",
    ],
    steps: [{ text: "S0 set kv.data to length 2 for the command with index 7" }],
  });
  const reordered = applied(7, { Data: map(["b", "2"], ["a", "1"]) });
  expect(divergence(storyOf(...first, ["0.1", "apply", reordered]))).toEqual({});
});

it("finds replicas that assign other values for the same command", () => {
  const join = (who: string, group: number): Line[] => [
    [who, "apply", applied(1, "join")],
    [who, "set", "set", "local", "config.Shards[]", group, 3],
    [who, "apply", applied(2, "query")],
  ];
  expect(divergence(storyOf(...join("0.0", 100), ...join("0.1", 101))).facts).toEqual([
    "for the command with index 1, S1 set config.Shards[3] to 101 (server.go:4), but S0 to 100",
  ]);
  expect(divergence(storyOf(...join("0.0", 100), ...join("0.1", 100)))).toEqual({});
});

it("finds a server that has not used its snapshot", () => {
  const { steps } = divergence(
    storyOf(
      ["0.0", "apply", applied(8, "put")],
      ["0.0", "set", "set", "object", "kv.data[]", 1, "k"],
      ["0.0", "apply", applied(9, "put")],
      ["0.0", "set", "set", "object", "kv.data[]", 2, "k"],
      ["0.0", "apply", applied(10, "get")],
      ["0.1", "apply", { CommandValid: false, SnapshotValid: true, SnapshotIndex: 8 }],
      ["0.1", "apply", applied(9, "put")],
      ["0.1", "apply", applied(10, "get")],
      ...[2, 3, 4, 5].flatMap((me): Line[] => [
        [`0.${me}`, "apply", applied(9, "put")],
        [`0.${me}`, "set", "set", "object", "kv.data[]", 2, "k"],
        [`0.${me}`, "apply", applied(10, "get")],
      ]),
    ),
  );
  expect(steps).toMatchObject([
    { text: "S1 received a snapshot, and did not fill kv.data from it" },
  ]);
});

it("names a reply that was used again only if it has kept a field", () => {
  const found = (WrongLeader: boolean) =>
    reusedReply(
      storyOf(
        ["0.0", "answer", "Get", { WrongLeader: false, Value: "a" }],
        ["clerk", "return", "KV.Get", true, { WrongLeader, Value: "a" }],
      ),
      "labgob warning: Decoding into a non-default variable/field WrongLeader may not work",
    );
  expect(found(true).facts?.[0]).toContain(
    '{WrongLeader:true Value:"a"}, which no server has sent',
  );
  expect(found(false)).toEqual({});
});

it("finds an index that Start has returned twice in one term", () => {
  const second = (term: number) =>
    sameIndex(storyOf(["0.0", "start", "a", 3, 1, true], ["0.0", "start", "b", 3, term, true]));
  expect(second(1).facts).toEqual(['Start of S0 returned index 3 in term 1 for "a" and for "b"']);
  expect(second(2)).toEqual({});
});

it("finds a Put that has taken effect although it was refused", () => {
  const put = (who: string, Err: string): Line[] => [
    [who, "call", "KV.Put", { Key: "k", Value: "mine", Version: 4 }],
    [who, "return", "KV.Put", true, { Err }],
  ];
  const get: Line[] = [
    ["reader", "call", "KV.Get", { Key: "k" }],
    ["reader", "return", "KV.Get", true, { Value: "mine" }],
  ];
  expect(wrongCountStory(storyOf(...put("clerk", "ErrVersion"), ...get)).sentence).toBe(
    'Put(k, "mine") with version 4 took effect, but the last reply to it was ErrVersion.',
  );
  // Another clerk has written what was read.
  const both = storyOf(...put("other", "OK"), ...put("clerk", "ErrVersion"), ...get);
  expect(wrongCountStory(both)).toEqual({});
});

it("finds the reply that hands over a shard without a value", () => {
  const pull = (who: string, Shard: number, Data: unknown): Line[] => [
    ["3.0", "call", "KV.Pull", { Shard }],
    [who, "handle", "Pull", { Shard }, false],
    [who, "answer", "Pull", { Data }],
  ];
  const story = storyOf(
    ...pull("1.0", 9, map(["k", "value"])),
    ...pull("2.0", 8, map()),
    ...pull("2.0", 9, map()),
    ["3.0", "leave"],
  );
  const steps = carriers(story, "value", story.notes[0]!, story.notes.at(-1)!, true);
  expect(steps.map(({ text }) => text)).toEqual([
    "S0 passed it on in its reply {Data:map[len 1]} to Pull {Shard:9}",
    "S0 did not have it in its reply {Data:map[]} to Pull {Shard:9}",
  ]);
});

it("leaves out the waits of a run that passes, which it repeats once", async () => {
  const waiting = (line: number) =>
    `goroutine ${line} [sync.Cond.Wait]:\nlab/raft.(*Raft).loop()\n\t/lab/raft/raft.go:${line}\n` +
    'server: ["raft",0,1,false]\nwaited: 5000 ms\n\n';
  const passed = new PassedRuns();
  const limits: number[] = [];
  const stacks = () =>
    passed.stacksOf("TestA", async (_, timeoutMs) => {
      limits.push(timeoutMs);
      return `panic: test timed out after 9s\n\n${waiting(10)}`;
    });
  expect(await stacks()).toBeUndefined();
  passed.add({ test: "TestA", iteration: 0, seed: "1" }, { virtualMs: 10_000, cpuMs: 1 });
  await stacks();
  const usual = parseGoroutines((await stacks())!);
  expect(limits).toEqual([9000]);
  const failed = [parseGoroutines(waiting(10) + waiting(20))];
  expect(whoIsStuck(storyOf(), failed, usual).facts).toEqual([
    "S1 has waited for 5.0 s at raft.go:20 (raft.(*Raft).loop) for a condition",
  ]);
});
