import { expect, it } from "vitest";
import { recognize } from "../../src/net/recognize.ts";

const vote = { term: 3, candidateId: 1, lastLogIndex: 7, lastLogTerm: 2 };
const heartbeat = { term: 3, leaderId: 1, prevLogIndex: 7, prevLogTerm: 2, leaderCommit: 5 };
const append = { ...heartbeat, entries: [{ term: 3 }] };
const snapshot = { term: 3, leaderId: 1, lastIncludedIndex: 7, lastIncludedTerm: 2, data: "x" };

it.each<[string, object]>([
  ["RequestVote", vote],
  ["RequestVote", { ...vote, from: "a", to: "b", requestId: 4, preVote: false }],
  ["RequestVote", { Term: 3, CandidateID: 1, LastLogIndex: 7, LastLogTerm: 2 }],
  ["PreVote", { ...vote, preVote: true }],
  ["RequestVoteReply", { term: 3, voteGranted: false }],
  ["PreVoteReply", { term: 3, voteGranted: true, preVote: true }],
  ["AppendEntries", append],
  ["AppendEntries", heartbeat],
  ["AppendEntriesReply", { term: 3, success: true, matchIndex: 8 }],
  ["AppendEntriesReply", { term: 3, success: false, conflictTerm: 2, prevLogIndex: 7 }],
  ["AppendEntriesReply", { term: 3, success: false, conflict: { term: 2, index: 7 } }],
  ["InstallSnapshot", snapshot],
])("reads a %s without a name as one with it: %j", (type, fields) => {
  const named = recognize({ type, ...fields }, "Message");
  expect(named).toMatchObject({ type });
  expect(recognize(fields, "Message")).toEqual(named);
  expect(recognize({ from: 0, message: fields }, "Call")).toEqual(named);
  expect(recognize(JSON.stringify(fields), "handle", true)).toEqual(named);
});

it.each<[string, object]>([
  ["a vote with a route", { path: "/straw", body: vote }],
  ["a vote with a phase", { ...vote, phase: 1 }],
  ["a vote with a flag that is off", { ...vote, binding: false }],
  ["a vote reply with a phase", { term: 3, voteGranted: true, phase: 1 }],
  ["a reply that could answer any request", { term: 3, ok: true }],
  ["the answer to a read", { term: 3, success: true, readIndex: 5 }],
  ["a term alone", { term: 3, from: 1 }],
  ["an unknown name", { ...append, type: "Gossip" }],
])("does not guess at %s", (_, value) => {
  expect(recognize(value, "Message")).toBeUndefined();
});

it("reads entries in any method, but no vote in one that may stand for a pre-vote", () => {
  expect(recognize(append, "Replicate")).toMatchObject({ type: "AppendEntries" });
  expect(recognize(vote, "Canvass")).toBeUndefined();
});
