import { firstClient, textOf } from "@raft-stress/timeline";
import { expect, it } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import { failureLines, landmarkEvents, withOwnFailure } from "../../src/outputs/page-failure.ts";

it("marks the steps and the operations on a key for a failure without key events", () => {
  const entries = [
    ["TEST", -1, "isolate S2"],
    ["RETN", 2, "write k1 v1: done"],
    ["RETN", 2, "write k2 v2: done"],
    ["RETN", 1, "read k1: done"],
    ["FAIL", -1, "a write is missing"],
    ["TEST", -1, "stop"],
  ] as const;
  const run = {
    servers: 3,
    entries: entries.map(([topic, server, content], event) => {
      return { event, atMs: event, server, topic, content };
    }),
  };
  expect(landmarkEvents(run, { value: "k1" }).map(({ event }) => event)).toEqual([0, 1, 3, 4]);
  expect(landmarkEvents(run, undefined).map(({ event }) => event)).toEqual([0, 4]);
});

it("marks the answers to the operations that contradict each other", () => {
  const packet = (event: number, server: number, kind: "answer" | "reply", call: number) => {
    const detail = { kind, call, peer: 0, method: "Do", fields: {} };
    return { event, atMs: event, server, topic: "ANSW", content: "", detail };
  };
  const entries = [
    ...[packet(1, 0, "answer", 1), packet(2, 2, "answer", 2), packet(3, firstClient, "reply", 2)],
    { event: 9, atMs: 9, server: -1, topic: "FAIL", content: "not linearizable" },
  ];
  const calls = [{ client: "C0", atMs: 0, returnMs: 3 }];
  expect(landmarkEvents({ servers: 3, entries }, { calls })).toMatchObject([
    { event: 2, server: 2 },
    { event: 9 },
  ]);
});

it("ends the run of a further data race with that race, at its lines", () => {
  const place = `${import.meta.filename}:3`;
  const sites = [
    { role: "write", place },
    { role: "read", place: "no-such-file.go:1" },
  ];
  const race = failureWith({ kind: "race", cause: "second", sites });
  const entries = [{ event: 5, atMs: 5, server: -1, topic: "FAIL", content: "first" }];
  expect(withOwnFailure(entries, race).map((it) => textOf(it))).toEqual(["second"]);
  expect(failureLines(race)).toEqual([{ label: "write", place }]);
  const thrown = failureWith({ place: `${place}:10 (Object.run)` });
  expect(failureLines(thrown)).toEqual([{ label: "at", place }]);
});
