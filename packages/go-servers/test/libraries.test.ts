// The invariants of real servers, on made-up reports of the hooks in Raft libraries.

import { invariantOf } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { flat } from "../../results/test/flat-failure.ts";
import { faultCounts } from "../src/coverage.ts";
import { EventSequence } from "../src/event-sequence.ts";
import { LibraryReports, reportKinds } from "../src/libraries/reports.ts";
import { LibraryRunChecks } from "../src/libraries/run-checks.ts";
import { ClusterRecorder } from "../src/record.ts";

const [hashicorp, etcd] = [0, 1];
const [follower, candidate, leader] = [0, 1, 2];
const [vote, preVote, append, reply] = [1, 2, 3, 5];
const nameOf = (server: number) => 100 + server;
const entriesOf = (terms: number[]) => terms.flatMap((term) => [term, 7]);

/** Three servers in term 1, each with the entry that has founded the cluster. */
class Run {
  reports = new LibraryReports();
  library: number;
  votersOf: (server: number) => number[];

  constructor(library = hashicorp, votersOf = (_: number) => [0, 1, 2]) {
    this.votersOf = votersOf;
    this.library = library;
    for (const server of [0, 1, 2]) this.boot(server);
  }

  tell(kind: keyof typeof reportKinds, server: number, ...values: number[]) {
    const report = Int32Array.of(reportKinds[kind], server, 1, ...values);
    this.reports.take(report, this.reports.all.length);
    return this;
  }

  boot(server: number, { term = 1, votedFor = -1, log = [1] } = {}) {
    for (const [store, type] of ["main.logs", "main.votes", "main.snapshots"].entries())
      this.reports.take(["frame", server, 0, store, 1, type, "none.go"].join("\t"), 0);
    const state = [term, ...(votedFor < 0 ? [0, 0] : [term, nameOf(votedFor)]), 0, 0];
    this.tell(
      "boot",
      server,
      this.library,
      nameOf(server),
      nameOf(server),
      ...state,
      ...entriesOf(log),
    );
    return this.members(server, this.votersOf(server));
  }

  members(server: number, voters: number[], learners: number[] = []) {
    const set = (all: number[], number: number) => all.flatMap((each) => [nameOf(each), number]);
    return this.tell("members", server, ...set(voters, 0), ...set(learners, 2));
  }

  enter(server: number, term: number, role = follower) {
    return this.tell("stable", server, 1, term).tell("state", server, role, term);
  }

  saveVote(server: number, term: number, votedFor: number) {
    return this.tell("stable", server, 2, term).tell("stable", server, 3, nameOf(votedFor));
  }

  /** `head`: type, term, index and log term. */
  ask(from: number, to: number, head: number[], terms: number[] = []) {
    const contents = [...head, 0, 0, ...terms];
    return this.tell("send", from, nameOf(to), 0, ...contents).tell(
      "receive",
      to,
      nameOf(from),
      1,
      ...contents,
    );
  }

  accept(server: number, to: number, [type = 0, term = 0, index = 0], arrives = true) {
    const contents = [type + reply, term, index, 0, 0, 1];
    this.tell("send", server, 0, 1, ...contents);
    return arrives ? this.tell("receive", to, nameOf(server), 0, ...contents) : this;
  }

  grant(
    voter: number,
    to: number,
    term: number,
    { end = [1, 1], saves = true, arrives = true } = {},
  ) {
    this.enter(to, term, candidate)
      .ask(to, voter, [vote, term, ...end])
      .enter(voter, term);
    if (saves) this.saveVote(voter, term, to);
    return this.accept(voter, to, [vote, term], arrives);
  }

  elect(server: number, voter: number, term: number, end = [1, 1]) {
    return this.grant(voter, server, term, { end })
      .saveVote(server, term, server)
      .enter(server, term, leader);
  }

  store(server: number, index: number, term: number) {
    return this.tell("stored", server, index, ...entriesOf([term]));
  }

  /** S0 leads term 2, and S1 acknowledges its entry 2. */
  replicate({ stores = true, arrives = true } = {}) {
    this.elect(0, 1, 2).store(0, 2, 2).ask(0, 1, [append, 2, 1, 1], [2]);
    if (stores) this.store(1, 2, 2);
    return this.accept(1, 0, [append, 2, 2], arrives);
  }

  /** The acknowledgement of `replicate` arrives. */
  arrive() {
    return this.tell("receive", 0, nameOf(1), 0, append + reply, 2, 2, 0, 0, 1);
  }

  /** S0 appends a membership entry in term 2. */
  change(index: number, voters: number[], learners: number[] = []) {
    return this.tell("stored", 0, index, 2, 0).members(0, voters, learners);
  }

  check(skipped: string[] = []) {
    const driver = { record: new ClusterRecorder().record, steps: [], plan: "cluster:3", endMs: 0 };
    const result = new LibraryRunChecks(this.reports, skipped).finish(
      new EventSequence(driver, false),
    )!;
    expect(result.internalError).toBeUndefined();
    return result;
  }
}

const committed = () => new Run().replicate().tell("commit", 0, 2);

describe("a violation", () => {
  it.each<[string, Run]>([
    ["One Vote per Term", new Run().grant(1, 0, 2).grant(1, 2, 2)],
    ["Write-Ahead Rule", new Run().grant(1, 0, 2, { saves: false })],
    ["Election Safety", new Run().elect(0, 1, 2).enter(2, 2, leader)],
    ["Election Restriction", new Run().replicate().grant(1, 2, 3)],
    ["Acknowledged Entries", new Run().replicate({ stores: false })],
    ["Acknowledged Entries", new Run().replicate().tell("deleted", 1, 2, 2)],
    [
      "Stale Requests Refused",
      new Run().replicate().enter(2, 3).ask(0, 2, [append, 2, 1, 1]).accept(2, 0, [append, 3, 1]),
    ],
    ["Log Matching", new Run().replicate().enter(2, 2).tell("stored", 2, 2, 2, 8)],
    ["Entry Origin", new Run().replicate().store(1, 3, 2)],
    ["Voter Majority", new Run().enter(0, 2, candidate).enter(0, 2, leader)],
    [
      "Voter Majority",
      committed()
        .change(3, [0, 2], [1])
        .tell("stored", 1, 3, 2, 0)
        .store(0, 4, 2)
        .store(1, 4, 2)
        .tell("commit", 0, 4),
    ],
    [
      "Commit Rule",
      new Run()
        .replicate()
        .elect(1, 2, 3, [2, 2])
        .ask(1, 2, [append, 3, 2, 2])
        .tell("commit", 1, 2),
    ],
    ["Member Changes", committed().change(3, [0, 1, 2, 3]).change(4, [0, 1, 2, 3, 4])],
  ])("of %s is attributed to the library, and can be skipped (%#)", (name, run) => {
    expect(run.check().failure?.cause).toBe(`${name} is violated in hashicorp/raft`);
    expect(run.check().failure?.findings.explanation?.facts.join()).toContain(
      "no other culprit was found",
    );
    expect(invariantOf(run.check([name]).failure)?.property).not.toBe(name);
  });

  it.each<[string, Run]>([
    ["the StableStore main.votes (lost vote)", new Run().grant(1, 0, 2).boot(1, { term: 2 })],
    [
      "the LogStore main.logs (lost entry)",
      new Run().replicate().boot(1, { term: 2, votedFor: 0 }),
    ],
    [
      "the StableStore main.votes",
      new Run().grant(1, 0, 2).tell("misread", 1, 1, 0).grant(1, 2, 2),
    ],
    [
      "the state that the application restores for etcd-io/raft (lost term)",
      new Run(etcd).grant(1, 0, 2).boot(1),
    ],
    [
      "the state that the application restores",
      new Run(etcd).replicate().boot(1, { term: 2, votedFor: 0 }),
    ],
    [
      "the state that the application restores for etcd-io/raft (lost entry)",
      new Run(etcd).replicate({ arrives: false }).boot(1, { term: 2, votedFor: 0 }).arrive(),
    ],
  ])("is attributed to %s if that has lost data (%#)", (culprit, run) => {
    expect(run.check().failure?.cause).toContain(`is violated by ${culprit}`);
  });

  it("is attributed to the bootstrap only if the servers have no voter in common", () => {
    const causeOf = (run: Run) => run.check().failure?.cause;
    const run = new Run(etcd, (server) => [server]);
    for (const server of [0, 1]) run.enter(server, 2, candidate).enter(server, 2, leader);
    expect(causeOf(run)).toBe(
      "Election Safety is violated by servers that were bootstrapped separately",
    );
    expect(causeOf(new Run().elect(0, 1, 2).enter(2, 2, leader))).toContain("in hashicorp/raft");
  });
});

it.each<[string, Run]>([
  [
    "a pre-vote for a rival",
    new Run().grant(1, 0, 2).ask(2, 1, [preVote, 2, 1, 1]).accept(1, 2, [preVote, 2]),
  ],
  [
    "a candidate that crashes before it saves its own vote",
    new Run().grant(1, 0, 2).boot(0, { term: 2 }).grant(0, 2, 2),
  ],
  [
    "a vote request that leaves after the election",
    new Run().replicate().ask(0, 2, [vote, 2, 1, 1]),
  ],
  [
    "a queued vote that a crash loses",
    new Run(etcd).grant(1, 0, 2, { arrives: false }).boot(1).grant(1, 2, 2),
  ],
  [
    "a queued acknowledgement that a crash loses",
    new Run(etcd).replicate({ arrives: false }).boot(1, { term: 2, votedFor: 0 }),
  ],
  [
    "an acknowledgement that arrives after a restart",
    new Run(etcd)
      .replicate({ arrives: false })
      .boot(1, { term: 2, votedFor: 0, log: [1, 2] })
      .arrive(),
  ],
  [
    "an entry that was stored during a crash",
    new Run().elect(0, 1, 2).boot(0, { term: 2, votedFor: 0, log: [1, 2] }),
  ],
  [
    "a commit that was counted just before a membership change",
    committed().store(0, 3, 2).store(1, 3, 2).change(4, [0, 1, 2, 3]).tell("commit", 0, 3),
  ],
  [
    "a membership change that a majority of the old voters has committed",
    committed().change(3, [0, 1, 2, 3]).tell("stored", 1, 3, 2, 0).tell("commit", 0, 3),
  ],
  [
    "a term that rises while entries are stored",
    new Run()
      .replicate()
      .enter(2, 2)
      .ask(0, 2, [append, 2, 1, 1], [2])
      .enter(2, 3)
      .store(2, 2, 2)
      .accept(2, 0, [append, 2, 2]),
  ],
  [
    "a deposed leader that sends its successor's entries",
    new Run()
      .elect(0, 2, 2)
      .elect(1, 0, 3)
      .store(1, 2, 3)
      .store(0, 2, 3)
      .ask(0, 2, [append, 2, 1, 1], [3])
      .store(2, 2, 3)
      .accept(2, 0, [append, 2, 2]),
  ],
])("%s is no violation", (_, run) => {
  expect(run.check()).toMatchObject({
    failure: undefined,
    tornVote: undefined,
    whyIncomplete: undefined,
  });
});

it("does not take a reply with a lower index as a promise of the request's entries", () => {
  const run = new Run(etcd).replicate().tell("commit", 0, 2).tell("commit", 1, 2).store(0, 3, 2);
  run.ask(0, 1, [append, 2, 1, 1], [2, 2]).accept(1, 0, [append, 2, 2], false);
  // While that reply is on its way, S1 gets entry 3, and crashes before it has persisted it.
  run.ask(0, 1, [append, 2, 2, 2], [2]).store(1, 3, 2);
  run.tell("receive", 0, nameOf(1), 0, append + reply, 2, 2, 0, 0, 1);
  expect(run.boot(1, { term: 2, votedFor: 0, log: [1, 2] }).check().failure).toBeUndefined();
});

it("finds a torn vote, and does not let it hide a later violation", () => {
  const run = new Run()
    .grant(1, 0, 2)
    .enter(1, 3)
    .tell("stable", 1, 2, 3)
    .boot(1, { term: 3, votedFor: 0 });
  const { tornVote, failure } = run.grant(1, 2, 4, { saves: false }).check();
  expect(tornVote?.cause).toBe("Stable Storage is violated in hashicorp/raft");
  expect(invariantOf(failure)?.property).toBe("Write-Ahead Rule");
});

describe("a store", () => {
  const tornVote = (run: Run) =>
    run.grant(1, 0, 2).enter(1, 3).tell("stable", 1, 2, 3).boot(1, { term: 3, votedFor: 0 });

  it("is not blamed for a violation on another server", () => {
    const lostTerm = () => new Run().enter(2, 6).boot(2, { term: 5 });
    expect(tornVote(lostTerm()).check().tornVote?.cause).toContain("in hashicorp/raft");
    expect(lostTerm().grant(1, 0, 2, { saves: false }).check().failure?.cause).toContain(
      "in hashicorp/raft",
    );
  });

  it("is not blamed for a violation that its data has no part in", () => {
    const run = new Run().tell("misread", 1, 0, 1).grant(1, 0, 2).grant(1, 2, 2);
    expect(run.check().failure?.cause).toBe("One Vote per Term is violated in hashicorp/raft");
  });

  it("is not blamed for keeping the lower of two racing terms, which are both shown", () => {
    const run = new Run().enter(1, 2).grant(1, 0, 3).tell("termRace", 1, 1).tell("stable", 1, 1, 2);
    run.tell("boot", 1, hashicorp, nameOf(1), nameOf(1), 2, 3, nameOf(0), 0, 0, ...entriesOf([1]));
    const { cause, explanation } = flat(run.check().failure!);
    expect(cause).toContain("Stable Storage is violated in hashicorp/raft");
    expect(explanation!.steps.map(({ text }) => text)).toEqual(
      expect.arrayContaining(["S1 persisted term 3", "S1 persisted term 2"]),
    );
  });
});

it("shows both writes if a term decreases", () => {
  const { explanation } = flat(new Run().enter(0, 4).enter(1, 4).enter(0, 3).check().failure!);
  expect(explanation!.steps.map(({ text }) => text)).toEqual([
    "S0 set its term to 4",
    "S0 set its term to 3",
  ]);
});

it("finds a violation while the run goes on, although members and servers appear late", () => {
  const run = new Run();
  const checks = new LibraryRunChecks(run.reports, []);
  const steps = [
    () => run.replicate().tell("commit", 0, 2),
    () => run.change(3, [0, 1, 2, 3]),
    () => run.boot(3),
    () => run.enter(3, 2).boot(1, { term: 2, votedFor: 0, log: [1, 2] }),
    () => run.enter(3, 1),
  ];
  expect(steps.map((step) => step() && checks.isViolated())).toEqual([
    ...Array(4).fill(false),
    true,
  ]);
  // The verdict has been promised, so nothing may revise it.
  expect(invariantOf(run.tell("unsupported", 2, 0).check().failure)?.property).toBe(
    "Monotone Term",
  );
});

it("checks nothing if a process has several nodes, and says so", () => {
  const run = new Run().elect(0, 1, 2).enter(2, 2, leader).tell("unsupported", 2, 0);
  const { failure, checkCounts, whyIncomplete } = run.check();
  expect([failure, checkCounts]).toEqual([undefined, undefined]);
  expect(whyIncomplete).toBe("a process starts more than one Raft node");
});

it("counts elections and truncations, but not compactions", () => {
  const run = committed().tell("snapshot", 0, 2, 2).tell("deleted", 0, 1, 2).store(0, 3, 2);
  run.elect(1, 2, 3, [2, 2]).enter(0, 3).tell("deleted", 0, 3, 3);
  expect(run.check().counts).toEqual({ elections: 2, truncations: 1, snapshotsInstalled: 0 });
});

describe("a damaged server", () => {
  it("may have lost its vote and its entries", () => {
    expect(committed().boot(1).check().failure?.cause).toMatch(/^Stable Storage/);
    expect(committed().tell("damaged", 1).boot(1).check().failure).toBeUndefined();
  });

  it("is not compared with the others if it founds a cluster of its own", () => {
    const alone = new Run().tell("damaged", 2).boot(2).members(2, [2]).enter(2, 2, leader);
    expect(alone.elect(0, 1, 2).check().failure).toBeUndefined();
  });

  it("must not pass a wrong entry on", () => {
    const run = committed().tell("damaged", 1).boot(1, { term: 2 });
    // Its entry 2 now has another command.
    run.tell("stored", 1, 2, 2, 8);
    expect(run.check().failure).toBeUndefined();
    expect(run.tell("stored", 2, 2, 2, 8).check().failure?.cause).toMatch(/^Log Matching/);
  });
});

it("a learner counts as added only if the library has seen one", () => {
  const record = { ...new ClusterRecorder().record, effects: { addLearner: 1 } };
  const countIn = (run: Run) => faultCounts(record, "cluster:3 addLearner", run.check()).addLearner;
  expect(countIn(committed().change(3, [0, 1, 2], [3]))).toBe(1);
  expect(countIn(committed().change(3, [0, 1, 2, 3]))).toBe(0);
});
