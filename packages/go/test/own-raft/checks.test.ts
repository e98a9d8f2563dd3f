import { invariants } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { stateInvariants } from "../../src/raft/state-invariants.ts";
import { formed, WrittenStates } from "../support/written-states.ts";

type Act = (run: WrittenStates) => WrittenStates;

const reading = formed().reading();

/** S0 and S1 get a second entry. */
const replicate: Act = (run) => run.update(0, { log: [1, 1] }).update(1, { log: [1, 1] });
const commit: Act = (run) => replicate(run).update(0, { commit: 2 });
/** S0 has an entry 2 of term 1, and the new leader S1 one of term 2. */
const diverge: Act = (run) =>
  run
    .update(0, { log: [1, 1] })
    .elect(1, 2, 2)
    .update(1, { log: [1, 2] });
const follow = { term: 2, role: "follower", vote: -1 } as const;

const violations: Record<string, Act> = {
  electionSafety: (run) => run.update(2, { role: "leader" }, "bug"),
  oneVote: (run) => run.campaign(1, 2).campaign(2, 2).update(2, { vote: 1 }, "bug"),
  electionQuorum: (run) => run.campaign(2, 2).update(2, { role: "leader" }, "bug"),
  electionRestriction: (run) =>
    replicate(run).campaign(2, 2).update(1, { term: 2, vote: 2 }, "bug"),
  monotoneTerm: (run) => run.campaign(2, 2).update(2, { term: 1 }, "bug"),
  stableStorage: (run) => run.restart(1, { term: 1, log: [1] }),
  logMatching: (run) =>
    diverge(run)
      .update(1, { log: [1, 2, 2] })
      .update(0, { ...follow, log: [1, 1, 2] }, "bug"),
  leaderAppendOnly: (run) => replicate(run).update(0, { log: [1] }, "bug"),
  logTruncation: (run) => replicate(run).update(1, { log: [1] }, "bug"),
  leaderCompleteness: (run) =>
    commit(run).campaign(2, 2).write(1, { term: 2, vote: 2 }).update(2, { role: "leader" }, "bug"),
  commitRule: (run) => replicate(run).elect(1, 2, 2).update(1, { commit: 2 }, "bug"),
  durableQuorum: (run) => run.update(0, { log: [1, 1] }).update(0, { commit: 2 }, "bug"),
  stateMachineSafety: (run) =>
    diverge(run)
      .update(2, { log: [1, 2] })
      .update(1, { commit: 2 })
      .update(0, { ...follow, commit: 2 }, "bug"),
};

describe("a broken Raft", () => {
  it.each(stateInvariants)("violates %s", (key) => {
    const run = violations[key]!(formed());
    const component = key === "stableStorage" ? "restart (lost vote)" : "bug";
    expect(run.check(reading).failure?.id).toEqual({ check: `invariant/${key}`, component });
    const { name } = invariants[key];
    expect(run.check(reading, [name]).failure?.property).not.toBe(name);
  });

  it.each(
    Object.entries<Act>({
      "S1 lost the committed entry 2": (run) =>
        commit(run).restart(1, { term: 1, vote: 0, log: [1] }),
      "S1 restarted in term 0:": (run) => run.start(1).update(1, { term: 1 }, "AppendEntries"),
      "S1 restarted in term 0": (run) => run.restart(1, {}),
      "S1 restarted in term 2 with no vote": (run) =>
        run
          .campaign(2, 2)
          .update(1, { term: 2, vote: 2 })
          .restart(1, { term: 2, log: [1] })
          .update(2, { role: "leader" }),
      "replaced the command of entry 2": (run) =>
        run
          .update(0, { log: [1, { term: 1, hash: 7 }] })
          .update(0, { log: [1, { term: 1, hash: 8 }] }),
      "S0 leads term 2 with the votes of 1": (run) =>
        run.update(0, { term: 2, vote: -1 }).update(0, { log: [1, 2] }),
    }),
  )("is told that %s", (reason, act) => {
    expect(act(formed()).check(reading).failure?.reason).toContain(reason);
  });

  it("violates Durable Quorum if its leader commits an entry that nobody has had", () => {
    const { failure } = formed().update(0, { commit: 9 }, "bug").check(reading);
    expect(failure?.id).toEqual({ check: "invariant/durableQuorum", component: "bug" });
  });

  it("is shown the write within an update that broke the rule", () => {
    const run = formed()
      .campaign(2, 2)
      .write(2, { role: "leader" }, "bug")
      .update(2, { log: [1, 2] });
    expect(run.check(reading).failure?.findings.explanation?.steps.at(-1)).toMatchObject({
      text: "S2 became leader in term 2 (bug)",
      place: "raft.go:3",
    });
  });
});

describe("a correct Raft", () => {
  it.each(
    Object.entries<Act>({
      "raises its term before it steps down": (run) =>
        run.elect(1, 2, 2).update(0, { term: 2 }).update(0, follow),
      "votes before it raises its term": (run) =>
        run.write(1, { vote: 1 }).update(1, { term: 2, role: "candidate" }),
      "sends its vote within an update": (run) =>
        run
          .write(2, { term: 2, vote: 2, role: "candidate" })
          .write(1, { term: 2, vote: 2 })
          .update(2, { role: "leader" }),
      "votes while it may still be loading": (run) =>
        run
          .campaign(1, 2)
          .start(2)
          .write(2, { term: 2, vote: 1 }, "grant")
          .update(1, { role: "leader" }),
      "acknowledges within an update": (run) =>
        run
          .update(0, { log: [1, 1] })
          .write(1, { log: [1, 1] })
          .update(0, { commit: 2 }),
      "rebuilds its log": (run) =>
        commit(run)
          .write(1, { log: [] })
          .update(1, { log: [1, 1] }),
      "deletes a conflicting entry": (run) => diverge(run).update(0, { ...follow, log: [1, 2] }),
      "sets its vote to the leader": (run) =>
        run.campaign(2, 2).elect(1, 2, 0).update(2, { role: "follower", vote: 1 }),
      "loses a vote that it has not sent": (run) =>
        run
          .campaign(2, 2)
          .update(1, { term: 2, vote: 2 })
          .start(1, { term: 2, log: [1] })
          .elect(0, 2, 1),
      "loses an entry that it has not acknowledged": (run) =>
        replicate(run).restart(1, { term: 1, vote: 0, log: [1] }),
      "loads its state late, in two steps": (run) =>
        commit(run)
          .start(1)
          .update(1, { term: 1, vote: 0 }, "loadVote")
          .update(1, { log: [1, 1] }, "loadLog")
          .campaign(1, 2),
      "drops its log while it shuts down": (run) => commit(run).update(1, { log: [] }, "Close"),
      "campaigns with only a snapshot": (run) =>
        run.update(2, { commit: 1, snapshot: 1, log: [] }).elect(2, 2, 1),
      "commits, and at once compacts up to an older term": (run) =>
        replicate(run)
          .elect(1, 2, 0)
          .update(1, { log: [1, 1, 2] })
          .update(0, { log: [1, 1, 2] })
          .write(1, { commit: 3 })
          .update(1, { snapshot: 2, log: [2] }),
    }),
  )("may be one that %s", (_, act) => {
    const { failure, gaps } = act(formed()).check(reading);
    expect({ reason: failure?.reason, gaps }).toEqual({ reason: undefined, gaps: {} });
  });

  it("loses the checks of logs if its leader commits entries before it appends them", () => {
    const { failure, gaps } = formed()
      .update(1, { log: [1, 1] })
      .update(0, { commit: 2 })
      .check(reading);
    expect([failure, Object.keys(gaps)]).toEqual([undefined, ["log"]]);
  });

  it("loses the checks of quorums when its peers change", () => {
    const run = formed().update(0, { members: 0, log: [1, 1], commit: 2 });
    const { failure, gaps } = run.check(reading);
    expect(failure).toBeUndefined();
    expect(Object.keys(gaps)).toEqual(["majority"]);
  });

  it("loses only the checks of logs at a compaction that no field explains", () => {
    const run = formed({ otherFields: { SnapshotIndex: undefined } });
    const withoutSnapshots = run.reading();
    violations.electionSafety!(run.update(0, { log: [] }));
    const { failure, gaps } = run.check(withoutSnapshots);
    expect(gaps).toEqual({ log: expect.stringContaining("SnapshotIndex=FIELD") });
    expect(failure?.property).toBe("Election Safety");
  });
});

describe("the trial run", () => {
  const indexed = { EntryIndex: "Index" };

  it.each([
    { name: "from 1", style: {}, log: { dummies: 0, commitShift: 0 } },
    { name: "from 0", style: { initial: { commit: -1 }, commit: 0 }, log: { commitShift: 1 } },
    {
      name: "with a dummy",
      style: { initial: { log: [0] }, log: [0, 1] },
      log: { dummies: 1, commitShift: 0 },
    },
    {
      name: "with indices",
      style: { otherFields: indexed, log: [{ term: 1, index: 1 }] },
      log: { indexShift: 0 },
    },
    {
      name: "with unset indices",
      style: { otherFields: indexed, log: [1, 1], commit: 2 },
      log: { indexShift: undefined },
    },
  ])("reads a log $name", ({ style, log }) => {
    const { gaps, log: found } = formed(style).reading();
    expect(gaps).toEqual({});
    expect(found).toMatchObject(log);
  });

  it.each([
    { gap: "role", misread: { role: "follower" } },
    { gap: "role", misread: { term: 0 } },
    { gap: "vote", misread: { vote: "-1" } },
    { gap: "log", misread: { from: 0, entries: [] } },
    { gap: "log", misread: { commit: 0 } },
  ])("rejects a $gap that is always $misread", ({ gap, misread }) => {
    const run = formed();
    for (const report of run.reports.all) Object.assign(report, misread);
    expect(Object.keys(run.reading().gaps)).toEqual([gap]);
  });

  it("does not take an entry of term 0 for a dummy", () => {
    const log = [1, 2].map((index) => ({ term: 0, index }));
    const run = new WrittenStates({}, indexed)
      .update(0, { role: "leader" })
      .update(0, { log })
      .update(1, { log })
      .update(2, { log })
      .update(0, { commit: 2 })
      .elect(1, 1, 0);
    expect(run.reading().log).toMatchObject({ dummies: 0, commitShift: 0, initialCommit: 0 });
    const pass = run.check(run.reading());
    expect(pass.failure).toBeUndefined();
    expect(pass.finalStates().map(({ lastIndex }) => lastIndex)).toEqual([2, 2, 2]);
  });

  it("rejects a term that changes like an index", () => {
    const run = formed();
    for (const term of [2, 3, 4]) run.update(0, { term });
    expect(run.reading().gaps.role).toContain("did not behave like a term");
  });

  it("rejects swapped roles", () => {
    const run = formed();
    const swapped = { leader: "candidate", candidate: "leader", follower: "follower" };
    for (const report of run.reports.all)
      if (report.kind === "write") Object.assign(report, { role: swapped[report.role] });
    expect(run.reading().gaps.role).toContain("from leader to candidate");
  });

  it("confirms a vote that the winner resets", () => {
    const run = formed();
    for (const report of run.reports.all)
      if (report.kind === "write" && report.role === "leader")
        Object.assign(report, { vote: "-1" });
    expect(run.reading().gaps).toEqual({});
  });

  it.each(stateInvariants)("keeps all checks although it violates %s", (key) => {
    expect(violations[key]!(formed()).reading().gaps).toEqual({});
  });
});

describe("a vote that names no known candidate", () => {
  it.each(
    Object.entries<Act>({
      "includes its term": (run) =>
        run
          .update(0, { term: 2, role: "candidate", vote: 20 })
          .write(1, { term: 2, vote: 20 })
          .update(0, { role: "leader" }),
      "is spelt differently by a voter": (run) =>
        run.campaign(2, 2).update(1, { term: 2, vote: 22 }).update(2, { role: "leader" }),
      "is loaded in another form": (run) => run.restart(1, { term: 1, vote: 10, log: [1] }),
    }),
  )("turns the checks of votes off if it %s", (_, act) => {
    const { failure, gaps } = act(formed()).check(reading);
    expect(failure).toBeUndefined();
    expect(gaps).toEqual({ vote: expect.stringContaining("not the ID of a known candidate") });
  });

  it("turns them off if it is for server 0, which records its own vote only when it wins", () => {
    const run = new WrittenStates();
    // A constructor sets the field's zero value to -1.
    run.write(1, { vote: 0 }, "load").update(1, { vote: -1 }, "load");
    run.update(0, { term: 1, role: "candidate" }).update(1, { term: 1 }).update(1, { vote: 0 });
    const { failure, gaps } = run.update(0, { role: "leader", vote: 0 }).form().check(reading);
    expect(failure).toBeUndefined();
    expect(gaps.vote).toContain("not the ID of a known candidate");
  });

  it("leaves them on if a crash has interrupted a first candidacy", () => {
    const run = formed()
      .write(2, { term: 2, vote: 2 })
      .restart(2, { term: 2, vote: 2, log: [1] });
    expect(run.check(reading).gaps).toEqual({});
  });
});

describe.each([-1, 0])("a candidate that first changes votedFor from %i", (vote) => {
  const campaign = () =>
    new WrittenStates({ vote })
      .form()
      .write(2, { vote: 2 })
      .write(2, { role: "candidate" })
      .update(2, { term: 1 });

  it("wins with a quorum, and leaves the checks of votes on", () => {
    const run = campaign().update(1, { term: 1, vote: 2 }).update(2, { role: "leader" });
    const { failure, gaps } = run.check(reading);
    expect(failure).toBeUndefined();
    expect(gaps).toEqual({});
  });

  it("violates Election Quorum if it wins alone", () => {
    const run = campaign().update(2, { role: "leader" });
    expect(run.check(reading).failure?.reason).toContain("S2 leads term 1 with the votes of 1");
  });
});

it("takes a lost report for an error of its own, not for a violation", () => {
  const run = formed().update(1, { log: [1, 1] });
  run.reports.all.length -= 2;
  expect(() => run.update(1, { log: [1, 1, 1] }).check(reading)).toThrow("must continue the log");
});
