// Failures of Raft itself, from short texts of records; ../support/records.ts has the format.

import { Trace } from "@raft-stress/timeline/trace";
import { tracePacket } from "@raft-stress/timeline/trace-packet";
import { describe, expect, it } from "vitest";
import { flat } from "../../../results/test/flat-failure.ts";
import { hasNothingToApply } from "../../src/explain/rules/snapshots.ts";
import { explained, explainedFailure, recordedRunOf } from "../support/records.ts";
import { apply } from "../support/requests.ts";

type Packet = readonly [event: number, kind: "request" | "arrival" | "answer", fields: object];

/** Returns the trace of call 1 from S0 to S1. Each event is the position of its record. */
function traceOf(method: string, packets: readonly Packet[]) {
  const moment = { events: 0, nowMs: 0 };
  const trace = new Trace("trace", moment);
  trace.test("start", { kind: "start", servers: [0, 1, 2] });
  for (const [event, kind, fields] of packets) {
    Object.assign(moment, { events: event, nowMs: event });
    tracePacket(trace, { from: 0, to: 1, call: 1, method, kind }, fields);
  }
  return trace.entries;
}

/** The last packet violates an invariant. */
function violated(symptom: object, method: string, packets: readonly Packet[], records: string) {
  const [event, kind] = packets.at(-1)!;
  const server = kind === "request" ? 0 : 1;
  const evidence = [{ event, atMs: event, server, text: `S${server} broke it` }];
  const failure = { kind: "violation", server, symptom, evidence } as never;
  return explained("broken", records, { failure, entries: traceOf(method, packets) }).filter(
    (line) => line !== "broken.",
  );
}

const args = 'T("Args", {Term: 1, LeaderCommit: 1})';
const entries = { term: 1, prevLogIndex: 0, prevLogTerm: 0, entries: [{ term: 1 }] };

describe("an entry that is acknowledged before it is saved", () => {
  const acknowledged = (work: string) =>
    violated(
      { kind: "writeAhead" },
      "AppendEntries",
      [
        [2, "request", entries],
        [3, "arrival", entries],
        [9, "answer", { term: 1, success: true }],
      ],
      `S1/v 201 set "rf.term", 1
      S1/v 202 save
      S0 210 call 1, "Raft.AppendEntries", ${args}
      S1/h 0 handle 1, ${args}
      ${work}
      S1/h 0 answer 1, T("Reply", {Success: true})`,
    );

  it("shows only the persistent fields that were assigned since the last save", () => {
    const work = `S1/h 220 set "rf.log", {"#length": 2}
      S1/h 221 set "rf.heard", 5`;
    expect(acknowledged(work)).toMatchInlineSnapshot(`
      [
        "- S1 has not saved since it set rf.log",
        "S1 set rf.log to <length 2> in AppendEntries at raft.go:220",
        "S1 broke it at raft.go:221",
      ]
    `);
  });

  it("shows the append, and keeps the check's sentence, if the log is never saved", () => {
    const work = 'S1/h 220 set "rf.entries", {"#length": 2}\nS1/h 221 leave';
    expect(acknowledged(work)).toMatchInlineSnapshot(`
      [
        "- S1 has not saved since it set rf.entries",
        "S1 set rf.entries to <length 2> in AppendEntries at raft.go:220",
        "S1 broke it at raft.go:221",
      ]
    `);
  });

  it("claims nothing about the log if the handler has assigned none", () => {
    const work = `S1/h 215 true "args.Prev < rf.base", 217, 0, 4
      S1/h 216 leave`;
    expect(acknowledged(work)).toMatchInlineSnapshot(`
      [
        "S1 found \`args.Prev < rf.base\` true (0 and 4) at raft.go:215",
        "S1 broke it at raft.go:216",
      ]
    `);
  });
});

it("shows the last assignment to the log before a request with a wrong entry", () => {
  const records = `S0/h 201 set "rf.log", {"#length": 1}
    S0 205 make
    S0/h 208 set "rf.log", {"#length": 2}
    S0 210 call 1, "Raft.AppendEntries", T("Args", {Entries: {"#length": 1}})`;
  expect(
    violated({ kind: "logTerms" }, "AppendEntries", [[4, "request", entries]], records),
  ).toEqual(["S0 set rf.log to <length 2> at raft.go:208", "S0 broke it at raft.go:210"]);
});

it("follows a leaderCommit to the assignment of commitIndex", () => {
  const records = `S0 205 true "count >= 1", 207, 1, 1
    S0 206 set "rf.commitIndex", 1
    S0 207 set "rf.heard", 5
    S0 209 set "args.LeaderCommit", 1
    S0 210 call 1, "Raft.AppendEntries", ${args}`;
  const request = [5, "request", { ...entries, leaderCommit: 1 }] as const;
  expect(
    violated({ kind: "durableQuorum", index: 1 }, "AppendEntries", [request], records),
  ).toMatchInlineSnapshot(`
    [
      "S0 set rf.commitIndex to 1 at raft.go:206",
      "S0 broke it at raft.go:210",
    ]
  `);
});

it("shows the assignment of a second vote", () => {
  const request = { term: 1, lastLogIndex: 0, lastLogTerm: 0 };
  const records = `S1/first 220 set "rf.votedFor", 2
    S0 210 call 1, "Raft.RequestVote", T("Args", {Term: 1})
    S1/h 0 handle 1, T("Args", {Term: 1})
    S1/h 221 set "rf.votedFor", 0
    S1/h 222 set "rf.currentTerm", 1
    S1/h 0 answer 1, T("Reply", {VoteGranted: true})`;
  const packets = [
    [1, "request", request],
    [2, "arrival", request],
    [6, "answer", { term: 1, voteGranted: true }],
  ] as const;
  expect(violated({ kind: "oneVote" }, "RequestVote", packets, records)).toMatchInlineSnapshot(`
    [
      "S1 set rf.votedFor to 0 in RequestVote at raft.go:221",
      "S1 broke it at raft.go:222",
    ]
  `);
});

describe("the step at which a server lost its first vote", () => {
  function marked(lines: readonly string[], votedAt = 0) {
    const records = lines.map((line, i) => `S0 ${200 + i} set ${line}`).join("\n");
    const evidence = [votedAt, votedAt + 99].map((event) => ({
      event,
      atMs: event,
      server: 0,
      text: `vote ${event}`,
    }));
    const symptom = { kind: "oneVote", term: 2, votes: [1, 2] } as const;
    const failure = { kind: "violation", server: 0, symptom, evidence } as const;
    const { explanation } = flat(
      explainedFailure("broken", `S0 0 boot null\n${records}`, { failure }),
    );
    const steps = explanation!.steps.filter(({ breaksRule }) => breaksRule);
    return steps.map(({ text, place }) => `${text} at ${place!.replace(/.*:/, "")}`);
  }
  const term = (value: number) => `"rf.currentTerm", ${value}`;
  const vote = (value: number) => `"rf.votedFor", ${value}`;

  it("is marked if it erases the vote", () => {
    expect(marked([term(2), vote(-1), vote(1), term(2), vote(-1), vote(2)])).toEqual([
      "S0 erased its vote for S1 in term 2 at 204",
    ]);
  });

  it("is marked if the server voted before another goroutine assigned the term", () => {
    expect(marked([vote(2), vote(1), term(2), vote(-1), vote(2)], 2)).toEqual([
      "S0 erased its vote for S1 in term 2 at 203",
    ]);
  });

  it("is marked if it overwrites the vote", () => {
    expect(marked([term(2), vote(1), vote(1), vote(2)])).toEqual([
      "S0 changed its vote from S1 to S2 in term 2 at 203",
    ]);
  });

  it("is not the reset of a vote from the term before", () => {
    expect(marked([term(1), vote(2), term(2), vote(-1), vote(1)])).toEqual([]);
  });

  it("is not the reset for a later term", () => {
    expect(marked([term(2), vote(1), term(3), vote(-1)])).toEqual([]);
  });
});

it("blames unsaved entries for an early commit only in a lab that persists its state", () => {
  const request = [4, "request", { ...entries, leaderCommit: 1 }] as const;
  const lines = (first: string) =>
    violated(
      { kind: "durableQuorum", index: 1 },
      "AppendEntries",
      [request],
      `S0 0 ${first}
      S0/t 201 set "rf.currentTerm", 1
      S0/t 202 set "rf.log", 1
      S0/t 209 call 1, "Raft.AppendEntries", ${args}`,
    ).join();
  expect(lines("boot null")).not.toContain("saved");
  expect(lines("save null")).toContain("S0 has not saved since it set rf.log,");
});

it("shows a restart between two votes", () => {
  const evidence = [0, 4].map((event) => ({
    event,
    atMs: event,
    server: 0,
    text: `vote ${event}`,
  }));
  const failure = {
    kind: "violation",
    server: 0,
    symptom: { kind: "oneVote" },
    evidence,
  } as never;
  const records = `S0 0 boot null
    S0/a 220 set "rf.votedFor", 2
    S0/b 0 boot null
    S0/t 221 set "rf.isVoting", true
    S0/t 210 call 1, "Raft.RequestVote", T("Args", {Term: 1})`;
  const entries = traceOf("RequestVote", [[4, "request", { term: 1 }]]);
  expect(explained("broken", records, { failure, entries }).join()).toContain("S0 restarted");
});

it("shows an assignment that lowered the term, whichever invariant it led to", () => {
  const lines = (between: string) =>
    violated(
      { kind: "oneVote" },
      "RequestVote",
      [[5, "request", { term: 1 }]],
      `S0/t 201 set "rf.currentTerm", 5
      ${between}
      S0/r 202 set "rf.currentTerm", 0
      S0/t 201 set "rf.currentTerm", 1
      S0 210 call 1, "Raft.RequestVote", T("Args", {Term: 1})`,
    );
  expect(lines("S0/b 0 leave").slice(0, 2)).toEqual([
    "- rf.currentTerm of S0 fell from 5 to 0",
    "S0 set rf.currentTerm to 0 at raft.go:202",
  ]);
  expect(lines("S0/b 0 boot null").join()).not.toContain("fell");
});

it("shows both deliveries of an index with two commands", () => {
  const command = (key: string) => `T("Op", {Kind: "Put", Key: "${key}"})`;
  const records = `S0 0 boot null
    S0 1 start ${command("b")}, 1, 1, true
    ${apply("S0", 2, command("a"))}
    ${apply("S1", 2, command("b"))}`;
  expect(explained("commit index=2 server=1 x != server=0 y", records)).toMatchInlineSnapshot(`
    [
      "S0 received index 2",
      "S1 received index 2",
    ]
  `);
});

it("shows what a server received before a command that is out of order, since its start", () => {
  const lines = (previous: string) =>
    explained(
      "server 0 apply out of order, got 11",
      `S0 0 boot null\n${apply("S0", 4, "1")}\n${previous}\n${apply("S0", 11, "1")}`,
    );
  const snapshot = 'S0 0 apply T("ApplyMsg", {SnapshotValid: true, SnapshotIndex: 19})';
  expect(lines("")).toEqual(["S0 received index 4", "S0 received index 11"]);
  expect(lines(snapshot)).toEqual([
    "S0 received a snapshot up to index 19",
    "S0 received index 11",
  ]);
  expect(lines("S0 0 boot null")).toEqual(["S0 restarted", "S0 received index 11"]);
});

describe("a restart", () => {
  const boot = (length: number) => `S0/b 1 boot T("Persister", {snapshot: {"#length": ${length}}})`;

  it("after which a service has not looked at its snapshot is found", () => {
    const lines = (read: string) =>
      explained(
        "0 of 3 servers agree",
        `S0 8 snapshot 18\n${boot(9)}\n${read}\n${apply("S0/b", 19, "1")}`,
      );
    expect(lines("S0/b 210 load")).toEqual([
      "- S0 restarted with a snapshot, and its service began with index 19; " +
        "no call of ReadSnapshot by the service is recorded in between",
      "S0 restarted at kv.go:1",
      "S0 received index 19",
    ]);
    expect(lines("S0/b 3 load")).toEqual([]);
  });

  it("without the snapshot that a later save has erased is found", () => {
    const lines = (second: number) =>
      explained(
        "commit index=19 server=0 x != server=1 y",
        `S0 210 save {"#length": 9}
        S0 211 save {"#length": ${second}}
        ${boot(second)}
        ${apply("S0/b", 19, "1")}`,
      );
    expect(lines(0)).toMatchInlineSnapshot(`
      [
        "- S0 saved an empty snapshot over its last, and restarted without one",
        "S0 saved its state and an empty snapshot at raft.go:211",
        "S0 received index 19",
      ]
    `);
    expect(lines(9).join()).not.toContain("empty");
  });
});

describe("a cluster without progress", () => {
  const stalled = (explanation: object, records: string, entries = traceOf("RequestVote", [])) =>
    explained("expected one leader, got none", records, {
      failure: {
        explanation: { sentence: "no leader", facts: [], steps: [], ...explanation },
      },
      entries: entries.slice(1),
      unreadable: ["Other"],
    });
  const request = { term: 2, lastLogIndex: 0, lastLogTerm: 0 };

  it("shows the write that lowered the leader's index for a follower, and not its repeats", () => {
    const records = `S0 0 boot null
      S0/a 205 set "rf.nextIndex[]", 2, 1
      S0/a 205 set "rf.nextIndex[]", 5, 2
      S0/b 206 set "rf.nextIndex[]", 1, 1
      S0/c 207 set "rf.nextIndex[]", 1, 1
      S0/c 208 set "rf.nextIndex[]", 4, 2`;
    expect(stalled({ stalled: { server: 0, part: "nextIndex", peer: 1 } }, records)).toEqual([
      "no leader",
      "- rf.nextIndex[1] of S0 fell from 2 to 1",
      "S0 set rf.nextIndex[1] to 1 at raft.go:206",
    ]);
  });

  it("shows the last assignment to the stalled field", () => {
    const records = `S0 0 boot null
      S0 205 set "rf.role", 1
      S0 206 false "rf.votes > 2", 208, 2, 2
      S0 209 false "rf.quiet", 211`;
    expect(stalled({ stalled: { server: 0, part: "role" } }, records)).toMatchInlineSnapshot(`
      [
        "no leader",
        "S0 set rf.role to 1 at its start at raft.go:205",
      ]
    `);
  });

  it("does not take a server for late that has restarted from its snapshot", () => {
    const evidence = (length: number) => ({
      failure: { findings: { explanation: { stalled: { server: 0, part: "lastApplied" } } } },
      entries: [],
      run: recordedRunOf(`S0 1 boot T("Persister", {snapshot: {"#length": ${length}}})`),
    });
    expect([9, 0].map((length) => hasNothingToApply(evidence(length) as never))).toEqual([
      true,
      false,
    ]);
  });

  it("shows where a leader waited instead of sending heartbeats", () => {
    const records = (atMs: number) => `S2/loop 205 go 2
      S2/send 206 call 2, "Raft.AppendEntries", ${args}
      S2/loop 207 wait
      @${atMs} S0 210 call 1, "Raft.RequestVote", T("Args", {Term: 2})`;
    const steps = [{ event: 3, atMs: 900, server: 0, text: "S0 starts an election" }];
    const trace = traceOf("RequestVote", [[3, "request", request]]);
    expect(stalled({ steps }, records(900), trace)).toMatchInlineSnapshot(`
      [
        "no leader",
        "- S2 waited at raft.go:207, and sent no AppendEntries for 898 ms",
        "S2 began to wait at raft.go:207",
        "S0 starts an election at raft.go:210",
      ]
    `);
    expect(stalled({ steps }, records(100), trace).join()).not.toContain("waited");
  });

  it("shows where a vote is refused, and not where the reply got its default", () => {
    const records = `S0 210 call 1, "Raft.RequestVote", T("Args", {Term: 2})
      S1/h 0 handle 1, T("Args", {Term: 2})
      S1/h 220 set "reply.Granted", false
      S1/h 221 true "rf.vote != -1", 223, 2, -1
      S1/h 222 leave
      S1/h 0 answer 1, T("Reply", {Granted: false})`;
    const steps = [{ event: 5, atMs: 9, server: 1, text: "S1 does not vote for S0" }];
    const trace = traceOf("RequestVote", [
      [0, "request", request],
      [5, "answer", { term: 1, voteGranted: false }],
    ]);
    expect(stalled({ steps }, records, trace)).toMatchInlineSnapshot(`
      [
        "no leader",
        "S1 found \`rf.vote != -1\` true (2) at raft.go:221",
        "S1 does not vote for S0 at raft.go:222",
      ]
    `);
  });
});
