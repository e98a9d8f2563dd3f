import { expect, it } from "vitest";
import { failureWith } from "../../results/test/flat-failure.ts";
import { formationOf, withFormationNotes } from "../src/formation.ts";
import { LibraryReports } from "../src/libraries/reports.ts";
import { ClusterRecorder, type ClusterReport } from "../src/record.ts";

function recordOf(reports: readonly ClusterReport[]) {
  const recorder = new ClusterRecorder();
  for (const [i, report] of reports.entries()) recorder.take(report, 100 * i);
  return recorder.record;
}

let lastCall = 0;
function write(server: number, key: string): ClusterReport[] {
  const id = ++lastCall;
  return [
    ["cluster", "write", id, server, key, `${key}'s value`],
    ["cluster", "return", id, "done", ""],
  ];
}
function read(server: number, key: string, isFound: boolean): ClusterReport[] {
  const id = ++lastCall;
  return [
    ["cluster", "read", id, server, key],
    ["cluster", "return", id, "done", isFound ? `${key}'s value` : ""],
  ];
}

const ownWrites = [
  ...write(0, "a"),
  ...write(2, "b"),
  ...read(1, "a", true),
  ...read(2, "b", true),
];
const misses = [...read(0, "b", false), ...read(2, "a", false)];
const clustersOf = (reports: readonly ClusterReport[], isFaultFree = true) =>
  formationOf(recordOf(reports), new LibraryReports(), isFaultFree).separateClusters;

it("servers that miss each other's writes without a fault are separate clusters", () => {
  expect(clustersOf([...ownWrites, ...misses])).toContain("2 separate clusters, {S0, S1} {S2}");
  expect(clustersOf([...ownWrites, ...misses], false)).toBeUndefined();
});

it("stale reads are no sign of separate clusters", () => {
  expect(clustersOf([...ownWrites, ...misses, ...read(2, "a", true)])).toBeUndefined();
  expect(clustersOf(ownWrites)).toBeUndefined();
});

it("an early exit is mentioned only if the cluster does not form", () => {
  const notesAfter = (...end: ClusterReport[]) => {
    const record = recordOf([
      ["cluster", "process", 1, 2],
      ["cluster", "log", 1, "cannot join"],
      ["cluster", "fault", 1, "down", true],
      ["cluster", "fault", 1, "down", false],
      ...end,
    ]);
    const formation = formationOf(record, new LibraryReports(), false);
    return withFormationNotes(failureWith({}), record, formation).notes;
  };
  expect(notesAfter(["cluster", "failure", "start", -1, []])).toEqual([
    'S1 exited at 0.200 s, before the cluster had formed, after it had printed "cannot join"; ' +
      "it was started again with isRestart = true",
  ]);
  const laterFailure: ClusterReport = ["cluster", "failure", "write", -1, []];
  expect(notesAfter(["cluster", "formed", false], laterFailure)).toBeUndefined();
});
