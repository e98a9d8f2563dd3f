import type { InvariantViolation } from "@raft-stress/checks/invariants";
import { expect, it } from "vitest";
import { TraceHistory } from "../../checks/src/explain/history.ts";
import { impliedLogs } from "../../checks/src/explain/implied-logs.ts";
import { readStall } from "../../checks/src/explain/liveness/stall.ts";
import { gapLine, gapsInHooks, relevantGaps, weakenedBy } from "../src/gaps.ts";
import { missingNetworkHooks } from "../src/instrumentation.ts";
import { RaftReports } from "../src/raft-reports.ts";

/** A report of the instrumented code: a text, or the numbers of a message. */
type Report = readonly unknown[] | Int32Array;

const servers = [0, 1, 2];
const endOf = (from: number, to: number) => 1 + from * servers.length + to;

/** A server starts, with a ClientEnd to each server. `more` is added to the numbers of its ends. */
function starts(from: number, nameOf: (server: number) => string = String, more = 0): Report[] {
  const ends = servers.map((to) => more + endOf(from, to));
  return [
    ...servers.map((to) => ["connect", ends[to], nameOf(to)]),
    ["make", from, 100 + from + more, 200 + from + more, ...ends],
    ["made", 100 + from + more, 300 + from + more],
    ["service"],
  ];
}

const cluster = (nameOf?: (server: number) => string) =>
  servers.flatMap((server) => starts(server, nameOf));

const missing = -(2 ** 31);

interface Message {
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

function requestsVote({ id, from, to, term }: Message): Report {
  return Int32Array.of(1, id, endOf(from, to), 1, 0, term, 0, 0, missing, 0);
}

/** An AppendEntries from index 1 on, with entries of the given terms. */
function appends({ id, from, to, term }: Message, terms: readonly number[], commit = 0): Report {
  const head = [1, id, endOf(from, to), 2, 0, term, 0, 0, commit, terms.length];
  return Int32Array.from([...head, ...terms]);
}

function answers(id: number, term: number, isGranted: boolean, service = 0): Report[] {
  return [Int32Array.of(2, id, service), Int32Array.of(3, id, term, isGranted ? 1 : 0, missing)];
}

function findings(reports: readonly Report[]) {
  const found: string[] = [];
  const checks = new RaftReports((violation: InvariantViolation) => found.push(violation.message));
  for (const [event, report] of reports.entries()) {
    checks.take(report instanceof Int32Array ? report : JSON.stringify(report), event);
  }
  expect(checks.fault).toBeUndefined();
  return { found, unreadable: [...checks.unreadable], gaps: checks.gaps().map(gapLine) };
}

const election = [
  requestsVote({ id: 1, from: 0, to: 1, term: 1 }),
  ...answers(1, 1, true),
  appends({ id: 2, from: 0, to: 1, term: 1 }, [1]),
];

it.each([
  ["by number", String],
  ["by any names", (server: number) => ["node-x", "node-y", "node-z2"][server]!],
])("finds violations in messages, with servers named %s", (_, nameOf) => {
  expect(findings([...cluster(nameOf), ...election])).toEqual({
    found: [],
    unreadable: [],
    gaps: [],
  });
  const twice = [
    ...cluster(nameOf),
    ...election,
    requestsVote({ id: 3, from: 2, to: 1, term: 1 }),
    ...answers(3, 1, true),
    appends({ id: 4, from: 2, to: 1, term: 1 }, [1]),
  ];
  expect(findings(twice).found).toEqual([
    expect.stringMatching(/^One Vote per Term: S1 /),
    expect.stringMatching(/^Election Safety: /),
  ]);
});

it("finds a leader without votes from a majority", () => {
  const alone = [
    ...cluster(),
    requestsVote({ id: 1, from: 0, to: 1, term: 1 }),
    ...answers(1, 1, false),
    appends({ id: 2, from: 0, to: 1, term: 1 }, [1]),
  ];
  expect(findings(alone).found).toEqual([expect.stringMatching(/^Election Quorum: S0 /)]);
});

it("counts a second vote for the quorum, so that One Vote per Term can be skipped", () => {
  const reports = [...cluster(), requestsVote({ id: 9, from: 1, to: 2, term: 1 }), ...election];
  expect(findings(reports).found).toEqual([expect.stringMatching(/^One Vote per Term: S1 /)]);
});

it("finds conflicting entries after a snapshot only if the server has surely installed it", () => {
  const found = (without = "", lastLogTerm = 1) => {
    const parts = {
      start: [
        ...cluster(),
        requestsVote({ id: 1, from: 0, to: 1, term: 2 }),
        ...answers(1, 2, true),
      ],
      sent: [Int32Array.of(1, 2, endOf(0, 2), 3, 0, 2, 4, 2, missing, 0), ...answers(2, 2, false)],
      delivered: [["snapshot", 202, 4]],
      accepted: [Int32Array.of(1, 3, endOf(0, 2), 2, 0, 2, 4, 2, 4, 0), ...answers(3, 2, true)],
      campaign: [Int32Array.of(1, 4, endOf(2, 0), 1, 0, 3, 9, lastLogTerm, missing, 0)],
    };
    return findings(Object.entries(parts).flatMap(([name, all]) => (name === without ? [] : all)))
      .found;
  };
  expect(found()).toEqual([expect.stringMatching(/^Log Terms: S2 .* entry 9 of term 1 /)]);
  expect([found("delivered"), found("accepted"), found("", 2)]).toEqual([[], [], []]);
});

it("finds a leader that commits an entry that no majority has", () => {
  const early = appends({ id: 3, from: 0, to: 2, term: 1 }, [1], 1);
  expect(findings([...cluster(), ...election, early]).found).toEqual([
    "Durable Quorum: S0, leader of term 1, committed entry 1, which only S0 had acknowledged",
  ]);
  const acknowledged = [...cluster(), ...election, ...answers(2, 1, true), early];
  expect(findings(acknowledged).found).toEqual([]);
});

it.each([
  ["has not returned", []],
  ["was interrupted by a crash", [["stop", "1"], ...starts(1, String, 100)]],
])("accepts that a reply reports the entries of a handler that %s", (_, between) => {
  const [arrives, refuses] = answers(2, 1, false);
  const heartbeat = [appends({ id: 3, from: 0, to: 1, term: 1 }, []), ...answers(3, 1, true, 4)];
  const commits = appends({ id: 4, from: 0, to: 2, term: 1 }, [1], 1);
  const count = (...reports: Report[]) =>
    findings([...cluster(), ...election, ...reports, commits]).found.length;
  expect(count(arrives!, ...between, ...heartbeat)).toBe(0);
  expect([count(arrives!), count(...heartbeat), count(arrives!, refuses!, ...heartbeat)]).toEqual([
    1, 1, 1,
  ]);
});

it("accepts a commitIndex that only the vote of the former leader can have carried", () => {
  const foundWith = (voter: number) =>
    findings([
      ...[...cluster(), ...election, ...answers(2, 1, true)],
      ...[requestsVote({ id: 3, from: 1, to: voter, term: 2 }), ...answers(3, 2, true)],
      appends({ id: 4, from: 1, to: 2, term: 2 }, [1], 1),
    ]).found;
  expect([foundWith(0), foundWith(2)]).toEqual([[], [expect.stringMatching(/^Durable Quorum/)]]);
});

it("accepts a commitIndex that the leader has from a snapshot", () => {
  const reports = [
    ...cluster(),
    ...election,
    ...answers(2, 1, true),
    Int32Array.of(1, 3, endOf(0, 2), 3, 0, 1, 1, 1, missing, 0),
    requestsVote({ id: 4, from: 2, to: 1, term: 2 }),
    ...answers(4, 2, true),
    appends({ id: 5, from: 2, to: 1, term: 2 }, [1], 1),
  ];
  expect(findings(reports).found).toEqual([]);
});

it("ignores messages of a crashed server", () => {
  const crashed = [
    ...cluster(),
    ...election,
    ["stop", "2"],
    appends({ id: 4, from: 2, to: 1, term: 1 }, [1]),
  ];
  expect(findings(crashed).found).toEqual([]);
});

it("ignores what a killed instance answers when its successor has started", () => {
  const [request, arrival, answer, entries] = election;
  const saved = [
    ...cluster(),
    request!,
    arrival!,
    ["save", 101, "raft/raft.go"],
    answer!,
    entries!,
  ];
  const finding = "Write-Ahead Rule: S1 acknowledged entry 1 of term 1 to S0";
  expect(findings([...saved, ...answers(2, 1, true)]).found).toEqual([
    expect.stringContaining(finding),
  ]);
  const restarts = [["stop", "1"], ...starts(1, String, 100)];
  expect(findings([...saved, ...restarts, ...answers(2, 1, true, 2)]).found).toEqual([]);
});

it.each([
  ["raft1/raft.go", 1],
  ["raft/persister.go", 1],
  ["raft1/server.go", 0],
  ["raft/config.go", 0],
])("demands saves only if the Raft has begun to persist its state: %s", (caller, violations) => {
  const { found } = findings([...cluster(), ...election, ["save", 102, caller]]);
  expect(found).toEqual(Array(violations).fill(expect.stringMatching(/^Write-Ahead Rule/)));
});

it("accepts a second vote for the leader that a server already follows", () => {
  const rivals = [
    ...cluster(),
    requestsVote({ id: 3, from: 2, to: 1, term: 1 }),
    requestsVote({ id: 4, from: 0, to: 2, term: 1 }),
    ...election,
  ];
  const follows = [appends({ id: 5, from: 0, to: 2, term: 1 }, []), ...answers(5, 1, true)];
  expect(findings([...rivals, ...follows, ...answers(4, 1, true)]).found).toEqual([]);
  expect(findings([...rivals, ...answers(4, 1, true)]).found).toEqual([
    expect.stringMatching(/^One Vote per Term: S2 /),
  ]);
});

it("accepts a commit that a killed leader has announced", () => {
  const killed = [...cluster(), ...election, ...answers(2, 1, true), ["stop", "0"]];
  const announces = appends({ id: 3, from: 0, to: 1, term: 1 }, [1], 1);
  const successor = [
    requestsVote({ id: 4, from: 1, to: 2, term: 2 }),
    ...answers(4, 2, true),
    appends({ id: 5, from: 1, to: 2, term: 2 }, [1], 1),
  ];
  expect(findings([...killed, announces, ...answers(3, 1, true), ...successor]).found).toEqual([]);
  expect(findings([...killed, announces, ...successor]).found).toEqual([
    expect.stringMatching(/^Durable Quorum: /),
  ]);
});

it("counts what a new instance answers to a request from before its start", () => {
  const restarted = [...cluster(), ...election, ["stop", "1"], ...starts(1, String, 100)];
  const commits = appends({ id: 3, from: 0, to: 2, term: 1 }, [1], 1);
  const foundIf = (service: number) =>
    findings([...restarted, ...answers(2, 1, true, service), commits]).found;
  expect(foundIf(4)).toEqual([]);
  expect(foundIf(2)).toEqual([expect.stringMatching(/^Durable Quorum: /)]);
});

it("ignores messages whose fields have other names, and reports their method", () => {
  const other = Int32Array.of(1, 1, endOf(0, 1), 1, 0, missing, 0, 0, missing, 0);
  const reports = [...cluster(), other, appends({ id: 2, from: 0, to: 1, term: 1 }, [1])];
  expect(findings(reports)).toEqual({
    found: [],
    unreadable: ["RequestVote"],
    gaps: [
      "RequestVote has no field Term; not checked: One Vote per Term, Election Quorum; " +
        "partly checked: Stale Requests Refused, Write-Ahead Rule, Stable Storage",
    ],
  });
});

it("checks the votes of a lab whose RequestVote has no log yet", () => {
  const asks = (id: number, from: number) =>
    (requestsVote({ id, from, to: 1, term: 1 }) as Int32Array).with(6, missing).with(7, missing);
  const once = [...cluster(), asks(1, 0), ...answers(1, 1, true), ...election.slice(-1)];
  expect(findings(once)).toMatchObject({
    found: [],
    gaps: [expect.stringMatching(/^RequestVote has no field LastLogIndex; partly checked: Stable/)],
  });
  expect(findings([...once, asks(3, 2), ...answers(3, 1, true)]).found).toEqual([
    expect.stringMatching(/^One Vote per Term: S1 /),
  ]);
  const restarts = [...answers(2, 1, true), ["stop", "1"], ...starts(1, String, 100)];
  const campaigns = Int32Array.of(1, 4, 100 + endOf(1, 0), 1, 0, 2, missing, missing, missing, 0);
  expect(findings([...once, ...restarts, campaigns]).found).toEqual([]);
});

it("reports the methods of Raft that are not in the paper, but not those of other services", () => {
  const others = [
    ["other", "Raft.PreVote", endOf(0, 1)],
    ["other", "KVServer.Get", 77],
  ];
  expect(findings([...cluster(), ...others]).unreadable).toEqual(["PreVote"]);
});

it("finds a server that restarts in a lower term than it had", () => {
  const restarted = [
    ...cluster(),
    ...election,
    requestsVote({ id: 3, from: 1, to: 2, term: 3 }),
    ["stop", "1"],
    ...starts(1, String, 100),
  ];
  const lost =
    "Stable Storage: S1 is in term 1 after a restart; before its crash it had requested votes";
  const seesState = [
    ["getState", 1, 401],
    ["state", 1, 1, false],
  ];
  const answersRequest = [appends({ id: 5, from: 0, to: 1, term: 1 }, [1]), ...answers(5, 1, true)];
  for (const next of [seesState, answersRequest])
    expect(findings([...restarted, ...next]).found[0]).toBe(`${lost} in term 3`);
  expect(findings([...restarted, answersRequest[0]!, ...answers(5, 0, true)]).found[0]).toMatch(
    /^Stable Storage: S1 accepted a request of term 1 after a restart; /,
  );
  const before = [
    ["getState", 1, 301],
    ["stop", "1"],
    ["state", 1, 1, false],
  ];
  expect(findings([...cluster(), ...election, ...before]).found).toEqual([]);
});

it("takes servers without their saved state for a new cluster with the same names", () => {
  const [arrives, granted] = answers(1, 1, true);
  const again = (before: readonly Report[]) => [
    ...cluster(),
    ["save", 100, "raft/raft.go"],
    ...[election[0]!, arrives!, ["save", 101, "raft/raft.go"], granted!],
    ...servers.flatMap((server) => [...before, ...starts(server, String, 20)]),
    Int32Array.of(1, 3, 20 + endOf(1, 0), 1, 0, 1, 0, 0, missing, 0),
  ];
  expect(findings(again([])).found).toContainEqual(expect.stringMatching(/^One Vote per Term/));
  expect(findings(again([["empty"]])).found).toEqual([]);
});

it("checks each of several clusters, which can share names and persist at different times", () => {
  const vote = requestsVote({ id: 3, from: 2, to: 1, term: 1 });
  const twice = [vote, ...answers(3, 1, true)];
  const others = servers.flatMap((server) => starts(server, (to) => `group-${to}`, 100));
  expect(findings([...cluster(), ...others, ...election, ...twice]).found).toEqual([
    expect.stringMatching(/^One Vote per Term: S1 /),
  ]);
  expect(findings([...cluster(), ...election, ...others, ["stop", "group-1"]]).found).toEqual([]);
});

it("does not judge servers whose messages cannot be told apart", () => {
  const peersDiffer = servers.flatMap((from) => starts(from, (to) => String((to + from) % 3)));
  const sharedEnds = [...cluster(), ["stop", "1"], ...starts(1)];
  const alone = appends({ id: 1, from: 0, to: 1, term: 1 }, [1]);
  for (const start of [peersDiffer, sharedEnds])
    expect(findings([...start, appends({ id: 9, from: 1, to: 0, term: 1 }, [2]), alone])).toEqual({
      found: [],
      unreadable: [],
      gaps: [expect.stringMatching(/^no invariant is checked: /)],
    });
});

it("takes no term from a reply that has a lower one than its request", () => {
  const restarted = [
    ...[...cluster(), requestsVote({ id: 7, from: 1, to: 2, term: 1 }), ["stop", "1"]],
    ...[...starts(1, String, 100), requestsVote({ id: 1, from: 0, to: 1, term: 2 })],
  ];
  for (const unset of [0, -1, 1, missing])
    expect(findings([...restarted, ...answers(1, unset, true)]).found).toEqual([]);
});

it("does not assume the term of a server that has sent nothing", () => {
  const state = [
    ["getState", 1, 301],
    ["state", 1, -1, false],
  ];
  expect(findings([...cluster(), ...state]).found).toEqual([]);
});

it("does not judge what a server does after Kill, although it is in the network", () => {
  const forgets = [
    ["getState", 1, 301],
    ["state", 1, -1, false],
  ];
  const votesAgain = [requestsVote({ id: 3, from: 2, to: 1, term: 1 }), ...answers(3, 1, true)];
  const applies = (channel: number, command: string) => ["received", channel, 1, command, false];
  for (const next of [forgets, votesAgain, [applies(201, "junk"), applies(200, "x")]]) {
    const before = [...cluster(), ...election, ...answers(2, 1, true)];
    expect(findings([...before, ...next]).found).toHaveLength(1);
    expect(findings([...before, ["kill", 301], ...next]).found).toEqual([]);
  }
});

it("takes a constructor that another one calls for the same start", () => {
  const [make, made, service] = starts(2).slice(-3);
  const nested = [...cluster().slice(0, -2), make!, made!, made!, service!, ...election];
  const twice = [requestsVote({ id: 3, from: 2, to: 1, term: 1 }), ...answers(3, 1, true)];
  expect(findings([...nested, ...twice])).toMatchObject({
    found: [expect.stringMatching(/^One Vote/)],
    gaps: [],
  });
});

/** Replaces one number of a message. */
const changed = (report: Report, at: number, to: number) => (report as Int32Array).with(at, to);
const heartbeat = appends({ id: 8, from: 0, to: 2, term: 1 }, []);
const commitChecks = "not checked: Commit Rule, Durable Quorum";

it.each([
  [[changed(heartbeat, 7, missing)], "AppendEntries has no field PrevLogTerm; not checked: Log M"],
  [[changed(heartbeat, 9, -2)], "of AppendEntries have no field Term; not checked: Log Matching"],
  [[changed(heartbeat, 8, missing)], `AppendEntries has no field LeaderCommit; ${commitChecks}`],
  [[changed(appends({ id: 8, from: 0, to: 2, term: 1 }, [1]), 6, -1)], "numbers entries from 0"],
  [
    [heartbeat, Int32Array.of(2, 8, 0), Int32Array.of(3, 8, 1, missing, missing)],
    `the reply of AppendEntries has no bool Success; ${commitChecks}; partly checked: Stale`,
  ],
  [
    [["other", "Node.Push", endOf(0, 1)]],
    `Push is not an RPC from the paper; ${commitChecks}, Commit B`,
  ],
])("accuses no leader of a commit after a gap, and names it: %#", (reports, line) => {
  const commits = appends({ id: 3, from: 0, to: 2, term: 1 }, [1], 1);
  expect(findings([...cluster(), ...election, ...reports, commits])).toMatchObject({
    found: [],
    gaps: [expect.stringContaining(line)],
  });
});

it("explains nothing by a request whose acceptance is unknown", () => {
  const mistakesIf = (success: number) => {
    const checks = new RaftReports(() => {}, true);
    const unknownEntry = changed(changed(heartbeat, 6, 4), 7, 1);
    const answer = [Int32Array.of(2, 8, 0), Int32Array.of(3, 8, 1, success, missing)];
    for (const report of [...cluster(), ...election, unknownEntry, ...answer])
      checks.take(report instanceof Int32Array ? report : JSON.stringify(report), 0);
    return impliedLogs(new TraceHistory(checks.entries(0)))?.anomalies ?? [];
  };
  expect(mistakesIf(1)).toMatchObject([{ joined: [["although", { kind: "copies", index: 4 }]] }]);
  expect(mistakesIf(missing)).toEqual([]);
});

it("accepts the number of committed entries as LeaderCommit if indices begin at 0", () => {
  const checks = new RaftReports(() => expect.unreachable(), true);
  const [asks, ...granted] = election.slice(0, -1);
  const first = [changed(asks!, 6, -1), ...granted, changed(heartbeat, 6, -1)];
  for (const report of [...cluster(), ...first])
    checks.take(report instanceof Int32Array ? report : JSON.stringify(report), 0);
  expect(checks.fault).toBeUndefined();
  expect(impliedLogs(new TraceHistory(checks.entries(0)))?.anomalies).toEqual([]);
});

it("accepts such a number while a later acknowledgement is on its way", () => {
  const [asks, ...granted] = election.slice(0, -1);
  // From index 0 on, with `commit` as the number of committed entries.
  const sends = (id: number, terms: number[], commit: number) =>
    changed(appends({ id, from: 0, to: 1, term: 1 }, terms, commit), 6, -1);
  const foundIf = (commit: number) =>
    findings([
      ...[...cluster(), changed(asks!, 6, -1), ...granted],
      ...[sends(2, [1, 1], 0), ...answers(2, 1, true), sends(3, [1, 1], 1)],
      sends(4, [1, 1, 1], commit),
    ]).found;
  expect(foundIf(2)).toEqual([]);
  expect(foundIf(3)).toEqual([expect.stringMatching(/^Durable Quorum: .* committed entry 3,/)]);
});

it("still checks commits after a pre-vote", () => {
  const flagged = changed(requestsVote({ id: 8, from: 2, to: 1, term: 1 }), 4, 1);
  const commits = appends({ id: 3, from: 0, to: 2, term: 1 }, [1], 1);
  for (const preVote of [[flagged, ...answers(8, 1, true)], [["other", "Raft.PreVote", 1]]])
    expect(findings([...cluster(), ...election, ...preVote, commits])).toMatchObject({
      found: [expect.stringMatching(/^Durable Quorum/)],
      gaps: [],
    });
});

it.each([
  ["make", "no invariant is checked: no function has the parameters of Make: "],
  ["Service.dispatch", "no invariant is checked: labrpc differs from the course's in Service.disp"],
  ["receive", "chan ApplyMsg; not checked: State Machine Safety, Commit Before Apply, Apply Order"],
  ["getState", "(int, bool); not checked: Monotone Term; partly checked: Election Safety"],
])("names what is not checked without the hook %s", (hook, line) => {
  const all = [...missingNetworkHooks([]), "make", "receive", "getState", "save"];
  expect(gapsInHooks(all)).toEqual([]);
  expect(gapsInHooks(all.filter((name) => name !== hook)).map(gapLine)).toEqual([
    expect.stringContaining(line),
  ]);
});

it("names no gap if all invariants that it weakens are skipped", () => {
  const gaps = gapsInHooks([...missingNetworkHooks([]), "make", "receive", "save"]);
  const weakened = gaps.flatMap(weakenedBy);
  expect(relevantGaps(gaps, weakened.slice(1))).toEqual(gaps);
  expect(relevantGaps(gaps, weakened)).toEqual([]);
});

it("leaves out the checks after an error of their own", () => {
  const checks = new RaftReports(() => expect.unreachable());
  for (const report of [...cluster(), ["stop"], "{", ...election])
    checks.take(report instanceof Int32Array ? report : JSON.stringify(report).slice(0, -1), 0);
  expect(checks.fault).toMatch(/^SyntaxError: .*\n +at /s);
});

it("ignores what an instance does between its crash and the next start", () => {
  const [arrival, answer] = answers(3, 4, true);
  const afterwards = [
    ...starts(1, String, 50),
    ["getState", 1, 351],
    ["state", 1, 1, false],
    // Its real vote in that term.
    requestsVote({ id: 4, from: 0, to: 1, term: 4 }),
    ...answers(4, 4, true),
  ];
  const before = [...cluster(), ...election, requestsVote({ id: 3, from: 2, to: 1, term: 4 })];
  const crash = ["stop", "1"];
  expect(findings([...before, arrival!, crash, answer!, ...afterwards]).found).toEqual([]);
  expect(findings([...before, arrival!, answer!, crash, ...afterwards]).found).toEqual([
    expect.stringMatching(/^Stable Storage: S1 /),
    expect.stringMatching(/^One Vote per Term: S1 /),
  ]);
});

it("compares the commands of a service by their digests", () => {
  const applied = (server: number, digest: string) => ["received", 200 + server, 1, digest, true];
  const before = [...cluster(), ...election, ...answers(2, 1, true), applied(0, "a1")];
  expect(findings([...before, applied(1, "a1")])).toMatchObject({ found: [], gaps: [] });
  expect(findings([...before, applied(1, "b2")]).found).toEqual([
    "State Machine Safety: S0 applied a command at index 1, but S1 applied a different one",
  ]);
  expect(findings([...before, applied(0, "b2")]).found).toEqual([
    "State Machine Safety: S0 applied a command at index 1, but later a different one",
    expect.stringMatching(/^Apply Order/),
  ]);
});

it("accepts a log that begins with a committed entry at index 1", () => {
  const heartbeat = (prevLogTerm: number) =>
    Int32Array.of(1, 2, endOf(0, 1), 2, 0, 1, 1, prevLogTerm, 1, 0);
  const elected = [...cluster(), ...election.slice(0, -1)];
  expect(findings([...elected, heartbeat(0)]).found).toEqual([]);
  const counting = appends({ id: 2, from: 0, to: 1, term: 1 }, [], 1);
  expect(findings([...elected, counting]).found).toEqual([]);
  expect(findings([...elected, heartbeat(1)]).found).toEqual([expect.stringMatching(/^Durable Q/)]);
});

/**
 * Returns the violations of Apply Order. In `script`, `3` is a command that S0 delivers, `s3` a
 * snapshot, `nil3` a nil command and `?` any other message. `S1` switches to another server.
 */
function orderViolations(script: string, mayRefuseSnapshots = false) {
  const found: string[] = [];
  const checks = new RaftReports(({ details, message }) => {
    if (details.property === "Apply Order") found.push(message.replace("Apply Order: ", ""));
  });
  checks.groups.applyOrder.mayRefuseSnapshots = mayRefuseSnapshots;
  let channel = 200;
  const steps: Record<string, readonly Report[]> = {
    restart: [["stop", "0"], ...starts(0, String, 50)],
    "same-channel": [
      ["stop", "0"],
      ...starts(0, String, 50).with(3, ["make", 0, 150, 200, 51, 52, 53]),
    ],
    kill: [["kill", 300]],
    install: [Int32Array.of(1, 9, endOf(1, 0), 3, 0, 1, 4, 1, missing, 0)],
    "other-rpc": [["other", "Raft.Push", endOf(1, 0)]],
  };
  const reports = script.split(" ").flatMap((word): readonly Report[] => {
    const [, kind, number] = /^(\D*)(\d*)$/.exec(word)!;
    const index = Number(number);
    if (kind === "S") channel = 200 + index;
    if (kind === "?") return [["message", channel]];
    if (kind === "s") return [["snapshot", channel, index]];
    if (kind === "" || kind === "nil")
      return [["received", channel, index, kind ? null : number, false, false]];
    return steps[word] ?? [];
  });
  for (const report of [...cluster(), ...reports])
    checks.take(report instanceof Int32Array ? report : JSON.stringify(report), 0);
  expect(checks.fault).toBeUndefined();
  return found;
}

// The channel of S0 after a restart is S50.
it.each([
  ["indices from 0", "0 1 2 S1 0 1 2"],
  ["no-ops that no server delivers", "2 3 5 S1 2 3 5"],
  ["no-ops that only the leader delivers", "nil1 2 nil3 4 S1 2 4"],
  ["a snapshot that skips commands", "1 s4 5 S1 1 2 3 4 5"],
  ["a snapshot that is delivered twice", "1 s4 s4 5 s4 6"],
  ["an old snapshot that the service ignores", "1 2 3 s1 4"],
  ["an old snapshot that the service goes back to", "1 2 3 s1 2 3"],
  ["a restart from the beginning", "1 2 3 restart S50 1 2 3"],
  ["a restart from a snapshot that the service reads", "1 2 3 restart S50 3 4"],
  ["a restart from a snapshot that is delivered", "1 2 3 restart S50 s2 3 4"],
  ["a snapshot that is older than the persisted one", "1 2 3 4 restart S50 s2 5"],
  ["a killed instance that runs beside its successor", "1 2 restart S50 1 S0 3 1 S50 2"],
  ["a channel that both instances use", "1 2 same-channel 1 3 2"],
  ["commands that are dropped after Kill", "1 kill 3 restart S1 1 2 3"],
  ["a snapshot in the lab's own form", "1 ? 2 5 ? 3 S1 1 2 3 4 5"],
  ["a snapshot without SnapshotIndex", "1 s0 5 S1 1 2 3 4 5"],
  ["a snapshot that does not use the channel", "1 install 5 S1 1 2 3 4 5"],
  ["an unknown RPC, which may carry a snapshot", "1 other-rpc 5 S1 1 2 3 4 5"],
])("Apply Order accepts %s", (_, script) => {
  expect([orderViolations(script), orderViolations(script, true)]).toEqual([[], []]);
});

it.each([
  ["1 2 3 4 2", "index 2 after index 4"],
  ["0 0", "index 0 after index 0"],
  ["1 3 2", "index 2 after index 3"],
  ["1 ? 2 3 3", "index 3 after index 3"],
  ["1 s4 5 5", "index 5 after index 5"],
  ["1 2 restart S50 1 1", "index 1 after index 1"],
  ["S1 1 2 3 S0 1 3", "index 3 after index 1, but S1 delivered a command at index 2"],
  ["1 3 S2 1 2", "index 3 after index 1, but S2 delivered a command at index 2"],
  [
    "S1 3 S0 1 install s2 4",
    "index 4 after the snapshot up to index 2, but S1 delivered a command at index 3",
  ],
])("Apply Order rejects %s", (script, sentence) => {
  for (const mayRefuse of [false, true])
    expect(orderViolations(script, mayRefuse)[0]).toBe(`S0 delivered ${sentence}`);
});

it.each(["1 s4 2 3 4 5", "1 s4 2 5", "s4 2"])(
  "Apply Order accepts %s only if the service can refuse the snapshot",
  (script) => {
    expect(orderViolations(script, true)).toEqual([]);
    expect(orderViolations(script)).toEqual([
      "S0 delivered index 2 after the snapshot up to index 4",
    ]);
  },
);

it("counts a partition as a fault, although every server keeps a link", () => {
  const checks = new RaftReports(() => {}, true);
  const links = servers.flatMap((from) => servers.map((to) => ["enable", endOf(from, to), true]));
  for (const report of [...cluster(), ...links]) checks.take(JSON.stringify(report), 0);
  checks.take(JSON.stringify(["enable", endOf(0, 1), false]), 900);
  const { startMs, running } = readStall(new TraceHistory(checks.entries(0)), undefined);
  expect({ startMs, running }).toEqual({ startMs: 900, running: servers });
});
