import { expect, it } from "vitest";
import { EventSequence } from "../src/event-sequence.ts";
import { ClusterRecorder, type ClusterReport } from "../src/record.ts";

/** Takes one report in each second, and returns the entries of the sequence. */
function linesOf(...reports: readonly (readonly unknown[])[]): string[] {
  const recorder = new ClusterRecorder();
  const starts = [0, 1].map((server) => ["process", server, server + 1]);
  for (const [i, report] of [...starts, ...reports].entries())
    recorder.take(["cluster", ...report] as unknown as ClusterReport, 1000 * i);
  const run = { record: recorder.record, steps: [], plan: "cluster:3", endMs: 99_000 };
  const entries = new EventSequence(run, true).finish(undefined)!;
  return entries.slice(4).map(({ topic, server, text }) => `${topic} S${server} ${text}`);
}

it("shows crashes, starts and pauses without hooks in a library", () => {
  const [paused, down] = [
    ["fault", 0, "paused"],
    ["fault", 1, "down"],
  ];
  expect(
    linesOf([...paused, true], [...paused, false], [...down, true], ["process", 1, 3]),
  ).toEqual([
    "FALT S0 paused",
    "HEAL S0 ends: paused",
    "KILL S1 its process has ended",
    "BOOT S1 its process starts",
    "BOOT S1 joins the network",
  ]);
});

it("gives no end to a call or a fault that has none", () => {
  const reports = [
    ["write", 1, 0, "k", "v"],
    ["read", 2, 1, "k"],
    ["return", 2, "done", "v"],
    ["fault", 0, "cut", true, 1],
    ["fault", 1, "paused", true],
  ];
  expect(linesOf(...reports)).toEqual([
    "CALL S0 write k v",
    "CALL S1 read k",
    "RETN S1 read k: done, v",
    "FALT S0 cut to S1",
    "FALT S1 paused",
  ]);
});

it("leaves out the links to a server that has never started", () => {
  const [toOther, toNext] = [1, 3].map((peer) => ["fault", 0, "cut", true, peer]);
  expect(linesOf(toOther!, toNext!, ["fault", 0, "cut", false, 1])).toEqual([
    "FALT S0 cut to S1",
    "HEAL S0 ends: cut to S1",
  ]);
});
