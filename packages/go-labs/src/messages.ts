// Decodes the integer arrays in which runtime/network_fields.go reports messages.

import { type RequestNumbers, type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import type { ObservedReply, ObservedRequest } from "@raft-stress/go/raft";
import { type Gap, methodNames, type SentCall } from "@raft-stress/go/raft";
import type { GoInput } from "@raft-stress/results";
import { requestRoles } from "./recognition/handlers.ts";

/** A request, as the instrumented code reports it. Indices are exactly those in the message. */
interface Request extends RequestNumbers {
  readonly terms: Int32Array | undefined;
  /** Whether it is a RequestVote with a flag that is not in the paper, such as a pre-vote. */
  readonly isOther: boolean;
  /** Whether it is a RequestVote without the last log index and term. */
  readonly lacksLog?: boolean;
}

/** The sentinel value for a field that a message does not have. */
const missing = -(2 ** 31);
const orUndefined = (number: number) => (number === missing ? undefined : number);

/** For each kind of request, the inputs that need its term and its log position. */
const requestInputs: Readonly<Record<RpcKind, readonly GoInput[]>> = {
  [rpcKinds.requestVote]: ["votes"],
  [rpcKinds.appendEntries]: ["appends", "allRequests"],
  [rpcKinds.installSnapshot]: ["allRequests"],
};

/** Why the entries are unreadable, keyed by the negative code that replaces their count. */
const unreadableEntries: Readonly<Record<number, Omit<Gap, "inputs">>> = {
  [-1]: { reason: "AppendEntries has no slice Entries", method: "AppendEntries" },
  [-2]: { reason: "the entries of AppendEntries have no field Term", method: "AppendEntries" },
  [-3]: { reason: "an AppendEntries has a nil entry, or more than 65,000", isOccasional: true },
  [-4]: { reason: "AppendEntries can also install a snapshot", isOccasional: true },
  [-5]: {
    reason: "an AppendEntries has a single entry of term 0, which may mark a heartbeat",
    isOccasional: true,
  },
};

/** The flags of a request that are not in the paper. */
const flags = { preVote: 1, other: 2 } as const;

/**
 * Decodes a request, and returns a gap if fields are missing. There is no request if its fields are
 * not recognised.
 */
export function readRequest(kind: RpcKind, numbers: Int32Array): { request?: Request; gap?: Gap } {
  const term = numbers[5]!;
  const index = numbers[6]!;
  const logTerm = numbers[7]!;
  const isOther = kind === rpcKinds.requestVote && numbers[4] !== 0;
  if (term === missing || index === missing || logTerm === missing) {
    const name = requestRoles[kind][[term, index, logTerm].indexOf(missing)];
    const gap = {
      inputs: requestInputs[kind],
      reason: `${methodNames[kind]} has no field ${name}`,
      method: methodNames[kind],
      ...(kind === rpcKinds.installSnapshot && { isOccasional: true }),
    };
    if (kind !== rpcKinds.requestVote || term === missing || isOther) return { gap };
    // Labs add these fields only after leader election works. For the checks, term -1 is unknown.
    const request = { isOther, term, index: 1, logTerm: -1, commit: undefined, terms: undefined };
    return { request: { ...request, lacksLog: true }, gap: { ...gap, inputs: ["logEnds"] } };
  }
  // Some labs mark a heartbeat with one entry of a negative term, which no follower stores. A zero
  // value may be such a marker, too, or a real entry whose term was never set.
  const onlyTerm =
    numbers[9] === 1 && kind === rpcKinds.appendEntries && index >= 0 ? numbers[10]! : 1;
  const count = onlyTerm < 0 ? 0 : onlyTerm === 0 && term > 0 ? -5 : numbers[9]!;
  const commit = orUndefined(numbers[8]!);
  const terms = count < 0 ? undefined : termsIn(numbers, count);
  const request = { isOther, term, index, logTerm, commit, terms };
  if (isOther && numbers[4] === flags.other) {
    const reason = "a RequestVote has a flag set that is not in the paper";
    return { request, gap: { inputs: ["votes"], reason, isOccasional: true } };
  }
  if (kind === rpcKinds.installSnapshot && count > 0) {
    const reason = "InstallSnapshot also carries entries";
    return { request, gap: { inputs: ["allRequests"], reason, isOccasional: true } };
  }
  if (kind !== rpcKinds.appendEntries) return { request };
  if (count < 0)
    return {
      request,
      gap: { inputs: ["entries", "allRequests"], ...unreadableEntries[count]! },
    };
  if (commit !== undefined) return { request };
  const reason = "AppendEntries has no field LeaderCommit";
  return { request, gap: { inputs: ["leaderCommit"], reason, method: "AppendEntries" } };
}

/** V8 keeps an array of up to 16 numbers on its heap, and would have to move it for a view. */
function termsIn(numbers: Int32Array, count: number): Int32Array {
  return numbers.length <= 16 ? numbers.slice(10, 10 + count) : numbers.subarray(10, 10 + count);
}

/** Returns a request with the field names of the paper. */
export function messageOf(kind: RpcKind, request: Request): ObservedRequest {
  const { term, index, logTerm, terms, commit: leaderCommit, isOther, lacksLog } = request;
  if (kind === rpcKinds.appendEntries) {
    const entries = terms === undefined ? [] : entriesWith(terms);
    const message: ObservedRequest = {
      type: "AppendEntries",
      term,
      prevLogIndex: index,
      prevLogTerm: logTerm,
      entries,
      leaderCommit,
    };
    return terms === undefined ? { ...message, unreadable: "entries" } : message;
  }
  const message: ObservedRequest =
    kind === rpcKinds.installSnapshot
      ? { type: "InstallSnapshot", term, lastIncludedIndex: index, lastIncludedTerm: logTerm }
      : { type: "RequestVote", term, lastLogIndex: index, lastLogTerm: logTerm };
  // Object spread is slow, so it is used only for unusual requests.
  if (!isOther && !lacksLog && leaderCommit === undefined) return message;
  return {
    ...(isOther && { isOther }),
    ...message,
    ...(leaderCommit !== undefined && { leaderCommit }),
    ...(lacksLog && { unreadable: "logEnd" }),
  };
}

/** Only the terms of entries are known, so consecutive entries of a term share one object. */
function entriesWith(terms: Int32Array): readonly { readonly term: number }[] {
  const entries = new Array<{ readonly term: number }>(terms.length);
  let entry = { term: -1 };
  for (let i = 0; i < terms.length; i++) {
    if (terms[i] !== entry.term) entry = { term: terms[i]! };
    entries[i] = entry;
  }
  return entries;
}

/** Decodes the reply to a request, and returns a gap if fields are missing. */
export function readReply(
  { kind, request }: Pick<SentCall, "kind" | "request">,
  numbers: Int32Array,
): { reply: ObservedReply; gap?: Gap } {
  const isGranted = numbers[3] === missing ? undefined : numbers[3] === 1;
  // Many handlers set the reply's term only for stale requests, or before adopting the request's
  // term.
  const term = numbers[2]! < request.term ? undefined : numbers[2]!;
  const matchIndex = orUndefined(numbers[4]!);
  const isVote = kind === rpcKinds.requestVote;
  const reply: ObservedReply = isVote
    ? { type: "RequestVoteReply", term, voteGranted: isGranted, matchIndex }
    : { type: "AppendEntriesReply", term, success: isGranted, matchIndex };
  if (isGranted !== undefined || kind === rpcKinds.installSnapshot) return { reply };
  const field = isVote ? "VoteGranted" : "Success";
  const reason = `the reply of ${methodNames[kind]} has no bool ${field}`;
  return {
    reply,
    gap: { inputs: [isVote ? "votes" : "successes"], reason, method: methodNames[kind] },
  };
}
