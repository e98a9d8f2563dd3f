import { describe, expect, it } from "vitest";
import { tracedWrite } from "../../src/raft/observer/field-changes.ts";
import { StateImage } from "../../src/raft/observer/image.ts";
import { whyNoNode, whyUnrecognisedLog } from "../../src/raft/observer/missing-fields.ts";
import { formed } from "../support/written-states.ts";

/** S0 still leads term 1 with `staleLog`, while S1 commits entry 2 of term 2. */
function withStaleLeader(staleLog: number[], otherFields = {}) {
  const run = formed({ otherFields });
  const reading = run.reading();
  run.update(0, { log: staleLog }).elect(1, 2, 2);
  run.update(1, { log: [1, 2] }).update(2, { log: [1, 2] });
  return { run: run.update(1, { commit: 2 }), reading };
}

describe("an entry that is overwritten while later ones stay", () => {
  const check = (otherFields = {}) => {
    const { run, reading } = withStaleLeader([1, 1, 1], otherFields);
    return run.update(0, { term: 2, role: "follower", log: [1, 2, 1], commit: 2 }).check(reading);
  };

  it("violates Log Matching, although the right entry is committed", () => {
    expect(check().failure?.property).toBe("Log Matching");
  });

  it("ends the checks of logs if a field may mark the end of the log", () => {
    const { failure, gaps } = check({ LogEnd: "logLength" });
    expect(failure).toBeUndefined();
    expect(gaps.log).toContain("beyond logLength");
  });
});

it("does not say that a stale leader has committed the entries that a snapshot replaces", () => {
  const { run, reading } = withStaleLeader([1, 1]);
  const installed = { log: [], snapshot: 2, commit: 2 };
  const { failure, gaps } = run.update(1, installed).update(0, installed).check(reading);
  expect(failure).toBeUndefined();
  expect(gaps).toEqual({});
});

it("ends the checks of logs if the commit index is a position in the slice", () => {
  const otherFields = { SnapshotIndex: undefined };
  const run = formed({ initial: { log: [0] }, log: [0, 1, 1], commit: 2, otherFields });
  run.update(0, { log: [1], commit: 0 });
  const { failure, gaps } = run.check(run.reading());
  expect(failure).toBeUndefined();
  expect(gaps.log).toContain("counts from the latest snapshot");
});

it("follows a log that loses its dummy entry with the first snapshot", () => {
  const run = formed({ initial: { log: [0], snapshot: -1 }, log: [0, 1, 1], commit: 2 });
  run.update(0, { log: [], snapshot: 2 }).update(0, { log: [1], commit: 3 });
  expect(run.check(run.reading()).failure?.reason).toContain("committed entry 3");
});

it("advises names only for fields that may be the missing ones", () => {
  const paths = { CurrentTerm: [["term"]] };
  const layout = { root: "Raft", paths, guesses: {}, roles: {}, constants: {} };
  const guessed = { ...layout, guesses: { Role: "state:LEADER:CANDIDATE", Log: "logs" } };
  expect(whyNoNode(layout)).not.toContain("--go-names");
  expect(whyNoNode(guessed)).toContain("--go-names Role=state:LEADER:CANDIDATE");
  expect(whyUnrecognisedLog(layout)).toBeUndefined();
  expect(whyUnrecognisedLog(guessed)).toContain("--go-names Log=logs,EntryTerm=FIELD");
});

it("shows a role that is the type of the value with the term", () => {
  const run = formed({ otherFields: { Role: "node", CurrentTerm: "node.term" } });
  const write = run.reports.all.find((report) => report.kind === "write")!;
  const { changes } = tracedWrite(run.reading(), new StateImage(), write);
  expect(JSON.stringify(changes)).toMatch(/\(type\).*"follower".*"term"/);
});
