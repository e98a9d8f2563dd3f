import fc from "fast-check";
import { expect, it } from "vitest";
import { showValue } from "../../../timeline/src/trace-packet.ts";
import { MessageReader } from "../../src/net/message-reader.ts";
import { recognize, recognizeResult } from "../../src/net/recognize.ts";
import { copyOverWire } from "../../src/net/wire.ts";
import { newSimulation } from "../support/world.ts";

const ballot = { term: 3, lastLogIndex: 7, lastLogTerm: 2 };
const vote = { type: "RequestVote", ...ballot } as const;
const position = { term: 3, prevLogIndex: 7, prevLogTerm: 2 };
const append = { type: "AppendEntries", ...position, entries: [{ term: 3 }], leaderCommit: 5 };
const etcd = { term: 3, index: 7, logTerm: 2, commit: 5, entries: [], reject: false };

it.each<[string, unknown, object]>([
  ["the paper's names", vote, vote],
  ["snake case and bigints", { kind: "VOTE_REQUEST", term: 3n, last_idx: 7n, last_term: 2n }, vote],
  ["decimal strings", { ...vote, term: "3", lastLogIndex: "7", lastLogTerm: "2" }, vote],
  ["entries with decimal strings", { ...append, entries: [{ term: "3" }] }, append],
  [
    "Longs",
    { ...vote, term: { low: -1, high: 0 }, lastLogIndex: { low: -1, high: -1 } },
    { ...vote, term: 2 ** 32 - 1, lastLogIndex: -1 },
  ],
  ["an envelope", { type: "raft", payload: { method: "Raft.requestVote", params: ballot } }, vote],
  ["a oneof", { from: "a", requestVote: ballot, appendEntries: null }, vote],
  ["JSON text", JSON.stringify(append), append],
  ["JSON bytes", Buffer.from(JSON.stringify(append)), append],
  ["a marked pre-vote", { ...vote, isPreVote: true }, { ...vote, type: "PreVote" }],
  ["the election after a transfer", { ...vote, leadershipTransfer: true }, vote],
  [
    "a reply with its request's name",
    { type: "vote", term: 3, granted: false },
    { type: "RequestVoteReply", term: 3, voteGranted: false },
  ],
  [
    "a heartbeat with a position",
    { type: "heartbeat", ...position },
    { type: "AppendEntries", ...position, entries: [] },
  ],
  ["MsgVote", { ...etcd, type: "MsgVote" }, vote],
  ["MsgApp", { ...etcd, type: "MsgApp", entries: [{ Term: 3 }] }, append],
  [
    "MsgAppResp",
    { ...etcd, type: "MsgAppResp" },
    { type: "AppendEntriesReply", term: 3, success: true, matchIndex: 7 },
  ],
  [
    "MsgHeartbeat",
    { ...etcd, type: "MsgHeartbeat" },
    { type: "Heartbeat", term: 3, leaderCommit: 5 },
  ],
  [
    "MsgSnap",
    { type: "MsgSnap", term: 3, snapshot: { metadata: { index: 7, term: 2 } } },
    { type: "InstallSnapshot", term: 3, lastIncludedIndex: 7, lastIncludedTerm: 2 },
  ],
  ["TimeoutNow", { type: "timeout_now", term: 3 }, { type: "Other" }],
])("reads %s", (_, value, expected) => {
  expect(recognize(value, "Message")).toEqual(expected);
});

it.each<[string, unknown]>([
  ["a numeric tag, which may mean a pre-vote", { ...ballot, type: 1 }],
  ["an unknown kind of vote", { ...ballot, type: "StrawVote" }],
  ["a vote with an unknown flag", { ...vote, dryRun: true }],
  ["entries under an unknown name", { type: "append", ...position, batch: [{ term: 3 }] }],
  ["encoded entries", { ...append, entries: ["AQID"] }],
  ["a heartbeat that any server may send", { type: "heartbeat", term: 3 }],
  ["a reply with an unknown verdict", { type: "MsgVoteResp", term: 3, denied: true }],
  ["an empty string as an integer", { ...vote, term: "" }],
  ["a string that may be hexadecimal", { ...vote, term: "1e3" }],
  ["an integer that a number cannot hold", { ...vote, term: "9007199254740993" }],
  ["bytes", Buffer.from([123, 0, 255])],
])("does not guess at %s", (_, value) => {
  expect(recognize(value, "Message")).not.toBeTypeOf("object");
});

it("takes the type from the method, and that of a result from its request", () => {
  expect(recognize(ballot, "request_vote")).toEqual(vote);
  expect(recognizeResult({ term: 3, ok: true }, vote)).toEqual({
    type: "RequestVoteReply",
    term: 3,
    voteGranted: true,
  });
});

it("translates the paper's RPC if only some of its integers are strings", () => {
  const reader = new MessageReader(newSimulation());
  const request = { ...position, entries: [], leaderCommit: 5 };
  expect(reader.isPaperRpc("AppendEntries", request)).toBe(true);
  expect(reader.isPaperRpc("AppendEntries", { ...request, leaderCommit: "5" })).toBe(false);
});

it("survives any value in any field", () => {
  const anything = fc.anything({ withBigInt: true, withTypedArray: true, withNullPrototype: true });
  const name = fc.constantFrom(...Object.keys(append), "payload", "requestId");
  fc.assert(
    fc.property(name, anything, (field, value) => {
      const message = recognize({ ...append, [field]: value }, "Message");
      if (typeof message === "object") expect(message.type).toBe("AppendEntries");
    }),
    { seed: 1, numRuns: 300 },
  );
});

it("keeps a Buffer a Buffer, and shows it and bigints in the log", () => {
  const sent = { term: 3n, data: Buffer.from("abc"), plain: new Uint8Array(2) };
  const copy = copyOverWire(sent) as typeof sent;
  expect(copy).toStrictEqual(sent);
  sent.data.fill(0);
  expect(copy.data.toString()).toBe("abc");
  expect(showValue("Message", copy)).toBe("{term:3n data:<3 bytes> plain:<2 bytes>}");
});
