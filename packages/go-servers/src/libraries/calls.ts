import type { CallEvent } from "@raft-stress/go/raft";
import type { RaftReply, RaftRequest } from "@raft-stress/raft/api";
import { type LibraryReport, reportKinds } from "./reports.ts";

/** In the order of runtime/rafts/common/reports.go, from 1. The types of their replies follow. */
const requestTypes = ["RequestVote", "PreVote", "AppendEntries", "Heartbeat", "InstallSnapshot"];

interface PendingRequest {
  readonly call: number;
  readonly from: number;
}

/**
 * Follows messages from one process to another. They carry no identifier, so an arrival belongs to
 * the latest message with the same route and contents that has not arrived yet.
 */
export class CallTracker {
  #lastCall = 0;
  /** By route and contents: the calls that are in flight, and the latest one that was sent. */
  readonly #sent = new Map<string, { readonly pending: number[]; latest: number }>();
  /** The requests that are being handled, by server and number. */
  readonly #pendingRequests = new Map<string, PendingRequest>();

  /** Returns `unknown` for a request that no server has sent, and undefined if nothing happens. */
  eventOf(report: LibraryReport, peer: number): CallEvent | "unknown" | undefined {
    const { kind, server } = report;
    const [, number, ...contents] = report.values;
    const isRequest = contents[0]! <= requestTypes.length;
    // An application may send a newer snapshot than the library has chosen, as etcd does.
    const isSnapshot = requestTypes[contents[0]! - 1] === "InstallSnapshot";
    const key = String(isSnapshot ? contents.slice(0, 2) : contents);
    const requestKey = `${server} ${number}`;
    if (kind === reportKinds.receive) {
      const sent = this.#sent.get(`${peer} ${server} ${key}`);
      // A transport may deliver a message twice.
      const call = sent?.pending.pop() ?? sent?.latest;
      if (call === undefined) return isRequest ? "unknown" : undefined;
      if (isRequest) this.#pendingRequests.set(requestKey, { call, from: peer });
      return { type: isRequest ? "requestArrived" : "replyArrived", server, call };
    }
    if (isRequest) {
      const call = ++this.#lastCall;
      this.#send(`${server} ${peer} ${key}`, call);
      return { type: "requestSent", server, to: peer, call, message: requestOf(contents) };
    }
    const request = this.#pendingRequests.get(requestKey);
    if (request === undefined) return undefined;
    this.#pendingRequests.delete(requestKey);
    this.#send(`${server} ${request.from} ${key}`, request.call);
    return { type: "replySent", server, call: request.call, message: replyOf(contents) };
  }

  #send(key: string, call: number): void {
    const pending = this.#sent.get(key)?.pending ?? [];
    pending.push(call);
    this.#sent.set(key, { pending, latest: call });
  }
}

function requestOf(contents: readonly number[]): RaftRequest {
  const [number = 0, term = 0, index = 0, logTerm = 0, leaderCommit = 0, , ...terms] = contents;
  const type = requestTypes[number - 1] as RaftRequest["type"];
  switch (type) {
    case "Heartbeat":
      return { type, term, ...(leaderCommit > 0 && { leaderCommit }) };
    case "AppendEntries": {
      const entries = terms.map((each) => ({ term: each }));
      return { type, term, prevLogIndex: index, prevLogTerm: logTerm, entries, leaderCommit };
    }
    case "InstallSnapshot":
      return { type, term, lastIncludedIndex: index, lastIncludedTerm: logTerm };
    default:
      return { type, term, lastLogIndex: index, lastLogTerm: logTerm };
  }
}

function replyOf([number = 0, term = 0, matchIndex, , , accepts]: readonly number[]): RaftReply {
  const type = `${requestTypes[number - requestTypes.length - 1]}Reply` as RaftReply["type"];
  if (type === "RequestVoteReply" || type === "PreVoteReply")
    return { type, term, voteGranted: accepts === 1 };
  // Of the replies to a leader, only this type can express a refusal.
  if (accepts !== 1) return { type: "AppendEntriesReply", term, success: false };
  return type === "AppendEntriesReply" ? { type, term, success: true, matchIndex } : { type, term };
}
