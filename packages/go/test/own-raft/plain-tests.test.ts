// How much of a plain test's run is checked.
import { describe, expect, it } from "vitest";
import { checkCluster } from "../../src/raft/observer/test-checks.ts";
import { plainCluster } from "../../src/raft/observer/test-cluster.ts";
import { formed, WrittenStates } from "../support/written-states.ts";

/** `ids` has the ID of each node. */
function judged({ reports }: WrittenStates, ids = "abcdefghijk"): Record<string, unknown> {
  const observed = { states: reports, ids: new Map([...ids].entries()), hasChildProcesses: false };
  const check = checkCluster(plainCluster(observed, 1000), []);
  if (check.type === "unchecked") return { unchecked: check.why };
  return { ...check.gaps, whyCut: check.whyCut, violated: check.violation?.property };
}

function later(run: WrittenStates) {
  run.nowMs += 100;
  return run;
}

const running = () => later(formed()).update(1, { commit: 1 });
const commitsAlone = (run: WrittenStates) => run.update(0, { log: [1, 1], commit: 2 });
const cutBecause = (why: string) => ({ whyCut: expect.stringContaining(why) });

describe("a test that interferes", () => {
  it("is checked up to there", () => {
    const shrink = (run: WrittenStates) => run.update(0, { members: 0 });
    expect(judged(commitsAlone(shrink(running())))).toEqual(cutBecause("membership"));
    expect(judged(shrink(commitsAlone(running()))).violated).toBe("Durable Quorum");
    expect(judged(commitsAlone(running()).start(3))).toEqual({
      ...cutBecause("a new node"),
      violated: "Durable Quorum",
    });
  });

  it("may stop a node that then releases its log, but not use it again", () => {
    const run = running()
      .update(0, { log: [1, 1] })
      .update(0, { log: [] }, "Close");
    expect(judged(run)).toEqual({});
    expect(judged(run.campaign(0, 2))).toEqual(cutBecause("reset in place"));
  });

  it("has not restarted a node that goes on running", () => {
    const run = running()
      .restart(3, { term: 1 })
      .update(0, { log: [1, 1] });
    expect(judged(run, "abca")).toEqual(cutBecause("one ID"));
  });

  it("may bootstrap a second cluster with the same IDs", () => {
    const run = later(new WrittenStates({ term: 1 }))
      .elect(0, 2, 1)
      .restart(3, {});
    expect(judged(run, "abca")).toMatchObject({
      ...cutBecause("new cluster"),
      violated: undefined,
    });
  });
});

describe("quorums", () => {
  function withLateVotes(name: string) {
    const run = later(new WrittenStates().start(3).start(4)).campaign(0, 1);
    for (const voter of [1, 2]) run.update(voter, { term: 1, vote: 0 }, "grant");
    return run.update(0, { role: "leader" }).update(3, { term: 1, vote: 0 }, name);
  }

  it("count a node whose vote comes late, but not one that only notes its leader", () => {
    expect(judged(withLateVotes("grant"))).toEqual({ log: "no leader commits an entry" });
    expect(judged(withLateVotes("follow")).majority).toContain("may be a learner");
  });

  it("may be unknown among more than ten nodes", () => {
    const run = new WrittenStates();
    for (let node = 3; node <= 10; node++) run.start(node);
    expect(judged(later(run).elect(0, 1, 10)).majority).toContain("may be a learner");
  });

  it("do not count the candidates of another group", () => {
    const run = later(new WrittenStates().start(3).start(4)).elect(0, 1, 1);
    run.campaign(3, 1).campaign(4, 1);
    expect(judged(run)).toMatchObject({ majority: expect.any(String), violated: undefined });
  });
});

describe("without a field for the vote", () => {
  const unvoting = () => later(new WrittenStates({ term: 1 }, { VotedFor: "" }).start(3));
  const lead = (run: WrittenStates, server: number, follower: number) =>
    run
      .update(server, { term: 2, role: "candidate" }, "campaign")
      .update(follower, { term: 2 })
      .update(server, { role: "leader" });

  it("the terms show that two leaders are of one group", () => {
    expect(judged(lead(lead(unvoting(), 0, 1), 1, 2))).toMatchObject({
      vote: "no field for the vote was found",
      violated: "Election Safety",
    });
  });

  it("two groups are not taken for one", () => {
    expect(judged(lead(lead(unvoting(), 0, 1), 2, 3)).unchecked).toContain("one Raft group");
  });
});

describe("logs", () => {
  function prepared(lastLog: readonly number[]) {
    const run = later(new WrittenStates({ log: [1] })).update(2, { log: lastLog });
    run.elect(0, 1, 1);
    for (const server of [0, 1]) run.update(server, { log: [1, 1] });
    return run.update(0, { commit: 2 });
  }

  it.each([0, 1])("may begin at a later index, with %i dummy entries", (dummies) => {
    const initial = { commit: 5, snapshot: 5, log: [{ term: 1, index: 5 }].slice(0, dummies) };
    const log = [...initial.log, { term: 1, index: 6 }];
    const run = later(formed({ initial, otherFields: { EntryIndex: "Index" }, log, commit: 6 }));
    expect(judged(run.update(1, { commit: 6 }))).toEqual({});
    run.restart(3, { term: 1, commit: 6, snapshot: 6, log: log.slice(1) });
    run.update(3, { role: "follower" });
    run.update(0, { log: [...log, { term: 1, index: 7 }], commit: 7 });
    expect(judged(run, "abcc")).toEqual({ violated: "Durable Quorum" });
  });

  it("may be bootstrapped alike, but not prepared differently", () => {
    expect(judged(prepared([1]))).toEqual({});
    expect(judged(prepared([1, 3]))).toEqual({ log: expect.stringContaining("prepared") });
  });
});
