// Recognizes the usual shapes of Raft messages, by the name of their type or else by their fields.
// If a pre-vote were mistaken for a vote, a correct Raft would fail. So a vote without a name must
// have nothing by which its receiver could tell the two apart.
import { Buffer } from "node:buffer";
import { preVoteName, transferFlag } from "@raft-stress/checks/invariants";
import type { RaftMessage, RaftRequest } from "@raft-stress/raft/api";
import { buildMessage } from "./raft-message.ts";

/** The fields of a message and of its envelopes, keyed by normalized name. */
type Fields = Map<string, unknown>;

const words = (text: string) => text.split(" ");
const tagFields = words("type kind tag case messagetype msgtype rpctype rpc method event name");
const envelopes = new Set(
  words("payload body message msg data args params request response reply result snapshot"),
);

/** The normalized names under which Rafts send each field, in order of preference. */
const spellings: Readonly<Record<string, readonly string[]>> = {
  term: words("term currentterm"),
  requestId: words("requestid reqid rpcid correlationid"),
  lastLogIndex: words("lastlogindex lastlogidx lastindex lastidx"),
  lastLogTerm: words("lastlogterm lastterm"),
  prevLogIndex: words("prevlogindex prevlogidx previouslogindex previndex previdx previousindex"),
  prevLogTerm: words("prevlogterm previouslogterm prevterm previousterm"),
  entries: words("entries logentries logs"),
  leaderCommit: words("leadercommit leadercommitindex commitindex commitidx commit"),
  lastIncludedIndex: words("lastincludedindex snapshotindex"),
  lastIncludedTerm: words("lastincludedterm snapshotterm"),
  done: words("done"),
  voteGranted: words("votegranted prevotegranted granted success ok accepted"),
  success: words("success ok accepted succeeded"),
  matchIndex: words("matchindex matchedindex matchidx match ackindex lastlogindex lastindex"),
};

type MessageFamily = RaftRequest["type"] | "Other";

const stems: Readonly<Record<MessageFamily, string>> = {
  PreVote: "(?:request)?prevote",
  RequestVote: "(?:request)?votes?",
  AppendEntries: "app|append(?:entries|entry)?",
  Heartbeat: "heartbeat",
  InstallSnapshot: "(?:install)?snap(?:shot)?",
  Other: "timeoutnow|readindex|transferleader(?:ship)?|prop(?:ose|osal)?|client",
};

const endings = "(?:request|req|args|(reply|response|resp|res|result|ack))?(?:rpc|message|msg)?";
const patterns = Object.entries(stems).map(
  ([family, stem]) =>
    [family as MessageFamily, new RegExp(`^(?:raft|rpc)?(msg)?(?:${stem})${endings}$`)] as const,
);

/** Memoizes a function. The cache is bounded, because a faulty Raft may keep sending new names. */
function cached<T>(compute: (name: string) => T): (name: string) => T {
  const results = new Map<string, T>();
  return (name) => {
    if (results.size > 1000) results.clear();
    if (!results.has(name)) results.set(name, compute(name));
    return results.get(name) as T;
  };
}

const normalized = cached((name) => name.toLowerCase().replaceAll(/[^a-z0-9]/g, ""));

/** Returns the message type denoted by a name such as `append_entries_response` or `MsgVote`. */
export const meaningOf = cached((name) => {
  const word = normalized(name.slice(name.lastIndexOf(".") + 1));
  for (const [family, pattern] of patterns) {
    const match = pattern.exec(word);
    if (match) return { family, isEtcd: match[1] !== undefined, isReply: match[2] !== undefined };
  }
  return undefined;
});

/** A message; what is wrong with one of its fields; or undefined if its type is not recognized. */
export type Recognized = RaftMessage | string | undefined;

/** The methods of `env.send` and of the adapter, which carry every type of message. */
const isGeneralMethod = (method: string) => method === "Message" || method === "Call";

/** Reads a message that was sent with an RPC method, which may be the Raft's only one. */
export function recognize(value: unknown, method: string, isOnlyMethod = false): Recognized {
  const fields: Fields = new Map();
  const names: string[] = [];
  collect(value, fields, names, 0);
  const meaning = [...names, method].map(meaningOf).find((found) => found !== undefined);
  if (meaning === undefined) {
    // A name that is not understood may mean anything.
    const hasName = tagFields.some((name) => fields.has(name));
    return hasName ? undefined : recognizeUnnamed(fields, isOnlyMethod || isGeneralMethod(method));
  }
  if (meaning.family === "Other") {
    // "Propose" may also be a Raft's name for AppendEntries.
    const mayReplicate = fieldIn(fields, "term") && fieldIn(fields, "entries") && !meaning.isEtcd;
    return mayReplicate ? undefined : { type: "Other" };
  }
  if (meaning.isEtcd) addEtcdFields(fields);
  const has = (name: string) => fieldIn(fields, name) !== undefined;
  // Some Rafts give a request and its reply the same name.
  const hasResultFlag = !meaning.isEtcd && (has("voteGranted") || has("success"));
  const isReply = meaning.isReply || (hasResultFlag && !has("lastLogTerm") && !has("prevLogTerm"));
  const isPreVote = meaning.family === "RequestVote" && isMarkedAsPreVote(fields);
  const family = isPreVote ? "PreVote" : meaning.family;
  return isReply ? replyOf(family, fields) : requestOf(family, fields);
}

/** Fields that say who sends or receives a message. */
const parties = "from to src dest sender source target candidate leader voter follower node server";
const addressField = new RegExp(`^(?:${words(parties).join("|")})?(?:id)?$`);
/** Fields with which a follower helps its leader to find the end of their common log. */
const hintField = /conflict|hint|^match|^next|^(?!read).*(?:index|idx|term|len|length)$/;

/** Reads a message that has the fields of Figure 2, or those of InstallSnapshot in Figure 13. */
function recognizeUnnamed(fields: Fields, isGeneral: boolean): Recognized {
  const has = (name: string) => fieldIn(fields, name) !== undefined;
  if (!has("term")) return undefined;
  const isRequest = !has("voteGranted") && !has("success");
  if (isRequest && has("prevLogIndex") && has("prevLogTerm"))
    return requestOf("AppendEntries", fields);
  if (isRequest && has("lastIncludedIndex") && has("lastIncludedTerm"))
    return requestOf("InstallSnapshot", fields);

  // The other messages could belong to a pre-vote, and a method of their own would say so.
  if (!isGeneral) return undefined;
  const isPreVote = isMarkedAsPreVote(fields);
  const family = isPreVote ? "PreVote" : "RequestVote";
  const isVote = has("lastLogIndex") && has("lastLogTerm");
  if (isVote && otherFields(fields, "lastLogIndex lastLogTerm").length === 0)
    return requestOf(family, fields);
  const isVoteReply = fields.has("votegranted") || fields.has("granted");
  if (isVoteReply && otherFields(fields, "voteGranted").length === 0)
    return replyOf(family, fields);
  const hasOnlyHints = otherFields(fields, "success").every((name) => hintField.test(name));
  if (fields.has("success") && hasOnlyHints && !isPreVote) return replyOf("AppendEntries", fields);
  return undefined;
}

/** Returns the fields that are neither among the `expected` ones nor usual in any message. */
function otherFields(fields: Fields, expected: string): readonly string[] {
  const known = words(`term requestId ${expected}`).flatMap((name) => spellings[name]!);
  const isUsual = (name: string) =>
    addressField.test(name) || preVoteName.test(name) || transferFlag.test(name);
  return [...fields.keys()].filter((name) => !known.includes(name) && !isUsual(name));
}

/** Interprets the value that a request's handler returned. */
export function recognizeResult(value: unknown, request: RaftRequest): Recognized {
  const fields: Fields = new Map();
  collect(value, fields, [], 0);
  return replyOf(request.type, fields);
}

function replyOf(family: MessageFamily, fields: Fields): Recognized {
  // A heartbeat with a log position is read as AppendEntries, so its reply must be, too.
  const isAppend = family === "Heartbeat" && fieldIn(fields, "success") !== undefined;
  return build(isAppend && !fields.has(etcdMark) ? "AppendEntriesReply" : `${family}Reply`, fields);
}

function requestOf(family: MessageFamily, fields: Fields): Recognized {
  if (family === "RequestVote" && hasUnknownFlag(fields)) return undefined;
  if (family !== "AppendEntries" && family !== "Heartbeat") return build(family, fields);
  if (fieldIn(fields, "entries") === undefined) {
    // Either a heartbeat leaves the field out, or the entries have an unknown name.
    if ([...fields.values()].some((field) => typeof field === "object")) return undefined;
    fields.set("entries", []);
  }
  const hasPosition = fieldIn(fields, "prevLogIndex") !== undefined && !fields.has(etcdMark);
  if (family === "AppendEntries" || hasPosition) return build("AppendEntries", fields);
  // Servers other than the leader may send heartbeats, too, to a failure detector.
  const isFromLeader = fields.has("leaderid") || fieldIn(fields, "leaderCommit") !== undefined;
  const isEmpty = (fieldIn(fields, "entries") as unknown[]).length === 0;
  return isFromLeader && isEmpty ? build("Heartbeat", fields) : undefined;
}

function build(type: string, fields: Fields): Recognized {
  return buildMessage(type, (name) => fieldIn(fields, name));
}

function fieldIn(fields: Fields, name: string): unknown {
  for (const spelling of spellings[name]!) if (fields.has(spelling)) return fields.get(spelling);
  return undefined;
}

const maxEnvelopes = 3;

/**
 * Collects a value's fields, and the names that may indicate its type. Outer fields take
 * precedence.
 */
function collect(value: unknown, fields: Fields, names: string[], depth: number): boolean {
  const record = recordOf(value);
  if (record === undefined || depth > maxEnvelopes) return false;
  const outerNames = names.length;
  const nested: [string, unknown][] = [];
  for (const key in record) {
    const [name, field] = [normalized(key), record[key]];
    if (field === undefined || field === null) continue;
    if (typeof field === "string" && tagFields.includes(name)) names.push(field);
    // A Protocol Buffers `oneof`, such as `{ requestVote: { ... } }`.
    const isVariant = typeof field === "object" && meaningOf(key) !== undefined;
    if (isVariant || envelopes.has(name)) nested.push([name, field]);
    else if (!fields.has(name)) fields.set(name, field);
  }
  const hasTag = names.length > outerNames;
  for (const [name, field] of nested) {
    if (!collect(field, fields, names, depth + 1)) fields.set(name, field);
    else if (!hasTag && meaningOf(name)?.family !== "Other") names.push(name);
  }
  return true;
}

/** Returns the value as an object, parsing it first if it is JSON. */
function recordOf(value: unknown): Record<string, unknown> | undefined {
  if (value instanceof Uint8Array)
    return value[0] === "{".charCodeAt(0) ? recordOf(Buffer.from(value).toString()) : undefined;
  if (typeof value === "object" && value !== null && !Array.isArray(value))
    return value as Record<string, unknown>;
  if (typeof value !== "string" || !value.startsWith("{")) return undefined;
  try {
    return JSON.parse(value);
  } catch {
    return undefined;
  }
}

/** Not a normalized name, so it cannot collide with a message field. */
const etcdMark = "is etcd";

/**
 * Ports of etcd's Raft use a single struct for all messages, with `index`, `logTerm` and `reject`.
 */
function addEtcdFields(fields: Fields): void {
  const add = (names: string, value: unknown) => {
    for (const name of words(names))
      if (value !== undefined && !fields.has(name)) fields.set(name, value);
  };
  const metadata = recordOf(fields.get("metadata"));
  fields.set(etcdMark, 1);
  add("lastlogindex prevlogindex matchindex", fields.get("index"));
  add("lastlogterm prevlogterm", fields.get("logterm"));
  add("lastincludedindex", metadata?.index);
  add("lastincludedterm", metadata?.term);
  const reject = fields.get("reject") ?? fields.get("rejected");
  // Protocol Buffers omit `reject: false`, so assume success unless another flag may hold the
  // result.
  const hasFlag = [...fields.values()].some((field) => typeof field === "boolean");
  if (reject !== undefined || !hasFlag) add("success", !reject);
}

function isMarkedAsPreVote(fields: Fields): boolean {
  return [...fields].some(
    ([name, value]) =>
      (value && preVoteName.test(name)) || (typeof value === "string" && preVoteName.test(value)),
  );
}

/** Figure 2 has no flags, so a request such as `{ dryRun: true }` may follow other rules. */
function hasUnknownFlag(fields: Fields): boolean {
  return [...fields].some(
    ([name, value]) => value === true && name !== "success" && !transferFlag.test(name),
  );
}
