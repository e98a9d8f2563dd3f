import { describe, expect, it } from "vitest";
import { Joining, stillJoining } from "../../src/raft/observer/joining.ts";
import { joiningProblem } from "../../src/raft/observer/voters.ts";
import { formed, WrittenStates } from "../support/written-states.ts";

/** S0 elects itself and commits alone. The others join, and it commits in the function `name`. */
function joined(name = "handleReply") {
  return new WrittenStates({ members: 0 })
    .update(0, { role: "leader", term: 1, vote: 0 })
    .update(0, { log: [1], commit: 1 }, "tick")
    .update(0, { members: 2, log: [1, 1] })
    .update(1, { members: 2, term: 1, log: [1, 1] })
    .update(2, { members: 2, term: 1, log: [1, 1] })
    .update(0, { commit: 2 }, name);
}

const trial = () => joined().form().elect(1, 2, 2);
const reading = trial().reading({ failover: "worked" });
const commitAlone = (run: WrittenStates) => run.update(0, { log: [1, 1, 1], commit: 3 });
const winAlone = (run: WrittenStates) => run.campaign(2, 3).update(2, { role: "leader" });

describe("a joined cluster", () => {
  it("is recognised by its founder, or by the test", () => {
    for (const { isJoined, gaps } of [reading, formed().reading({ isJoinedByTest: true })])
      expect({ isJoined, gaps }).toEqual({ isJoined: true, gaps: {} });
  });

  it("needs majorities once it has formed", () => {
    expect(commitAlone(joined().form()).check(reading).failure?.property).toBe("Durable Quorum");
    expect(winAlone(joined().form()).check(reading).failure?.property).toBe("Election Quorum");
  });

  it.each([
    { name: "before it has formed", run: joined() },
    { name: "while its leader may be the only voter", run: joined("tick").form() },
  ])("needs none $name, and says so", ({ run }) => {
    const { failure, gaps } = commitAlone(run).check(reading);
    expect({ failure, gaps }).toEqual({ failure: undefined, gaps: { majority: stillJoining } });
  });

  it("needs them after an election in which the others have taken part", () => {
    const run = joined("tick").form().elect(1, 2, 2);
    expect(winAlone(run).check(reading).failure?.property).toBe("Election Quorum");
  });

  it("needs none if a member leaves before that", () => {
    const run = joined("tick").form().update(0, { members: 1 }).elect(1, 2, 2);
    expect(run.check(reading).gaps.majority).toContain("peers changed");
  });

  it("of five may have learners, although its leader waits for replies", () => {
    const joining = new Joining(5);
    const write = joined().reports.all.findLast((report) => report.kind === "write")!;
    joining.committed({ write, copies: 5 });
    joining.formed();
    expect(joining.isOver()).toBe(false);
  });

  it("has unknown voters if the trial leaves a doubt", () => {
    expect(trial().reading({ failover: "failed" }).gaps.majority).toContain("did not suffice");
    const cluster = { servers: 3, isJoinedByTest: true, failover: "worked" } as const;
    expect(joiningProblem([], { ...cluster, servers: 4 })).toContain("even number");
    const withoutList = formed({ initial: { members: 0 } }).elect(1, 2, 2);
    expect(withoutList.reading(cluster).gaps.majority).toContain("no list of its members");
  });
});

it.each([true, false])(
  "a server that never votes may be a learner (joined: %s)",
  (isJoinedByTest) => {
    const run = formed().update(2, { vote: 0 });
    const { gaps } = run.reading({ isJoinedByTest, failover: "worked" });
    expect(gaps).toEqual({ majority: expect.stringContaining("S2 took part in no election") });
  },
);

describe("a candidate that wins a split first election without votes", () => {
  const split = (members: number) =>
    new WrittenStates({ members })
      .campaign(0, 1)
      .campaign(1, 1)
      .campaign(2, 1)
      .update(0, { role: "leader" })
      .update(0, { members: 2 })
      .form()
      .elect(1, 2, 2);

  it("violates Election Quorum if it knew its peers", () => {
    const run = split(2);
    expect(run.check(run.reading()).failure?.property).toBe("Election Quorum");
  });

  it("is a founder if it did not", () => {
    const run = split(0);
    expect(run.check(run.reading()).failure).toBeUndefined();
  });
});
