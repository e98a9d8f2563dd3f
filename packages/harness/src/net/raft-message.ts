import type { RaftMessage } from "@raft-stress/raft/api";

interface FieldType {
  readonly expected: string;
  /** Returns a copy that the sender cannot change; undefined if the value has another type. */
  read(value: unknown): unknown;
  readonly isOptional?: boolean;
}

const integer: FieldType = {
  expected: "an integer",
  read(value) {
    const number = typeof value === "number" ? value : wideInteger(value);
    return Number.isSafeInteger(number) ? number : undefined;
  },
};

/** Reads the forms in which gRPC delivers 64 bits: a bigint, a decimal string, or a `Long`. */
export function wideInteger(value: unknown): number | undefined {
  if (typeof value === "bigint") return Number(value);
  if (typeof value === "string") return /^-?\d+$/.test(value) ? Number(value) : undefined;
  const { low, high } = (value ?? {}) as { readonly low?: unknown; readonly high?: unknown };
  if (typeof low !== "number" || typeof high !== "number") return undefined;
  return high * 2 ** 32 + (low >>> 0);
}

const flag: FieldType = {
  expected: "true or false",
  read: (value) => (typeof value === "boolean" ? value : undefined),
};

const entries: FieldType = {
  expected: "an array of entries that each have a term",
  read(value) {
    if (!Array.isArray(value)) return undefined;
    const copy = value.map((entry) => ({
      term: integer.read(entry?.term ?? entry?.Term),
      command: entry?.command,
    }));
    return copy.every(({ term }) => term !== undefined) ? copy : undefined;
  },
};

const identifier: FieldType = {
  expected: "a string or an integer",
  read: (value) => (typeof value === "object" ? undefined : String(value)),
};

const optional = (type: FieldType): FieldType => ({ ...type, isOptional: true });
const common = { term: integer, requestId: optional(identifier) };
const vote = { ...common, lastLogIndex: integer, lastLogTerm: integer };
const leaderCommit = optional(integer);

const schemas: Readonly<Record<RaftMessage["type"], Readonly<Record<string, FieldType>>>> = {
  RequestVote: vote,
  PreVote: vote,
  AppendEntries: { ...common, prevLogIndex: integer, prevLogTerm: integer, entries, leaderCommit },
  Heartbeat: { ...common, leaderCommit },
  InstallSnapshot: {
    ...common,
    lastIncludedIndex: integer,
    lastIncludedTerm: integer,
    done: optional(flag),
  },
  RequestVoteReply: { ...common, voteGranted: flag },
  PreVoteReply: { ...common, voteGranted: flag },
  AppendEntriesReply: { ...common, success: flag, matchIndex: optional(integer) },
  HeartbeatReply: common,
  InstallSnapshotReply: common,
  Other: {},
};

/**
 * Builds a message of the given type from its fields. If a field is invalid, returns a description
 * of what was expected.
 */
export function buildMessage(
  type: unknown,
  fieldOf: (name: string) => unknown,
): RaftMessage | string {
  if (typeof type !== "string" || !Object.hasOwn(schemas, type))
    return `type must be one of ${Object.keys(schemas).join(", ")}`;
  const schema = schemas[type as RaftMessage["type"]];
  const message: Record<string, unknown> = { type };
  for (const name in schema) {
    const { read, isOptional, expected } = schema[name]!;
    const value = fieldOf(name) ?? undefined;
    if (value === undefined && isOptional) continue;
    message[name] = read(value);
    if (message[name] === undefined) return `${name} must be ${expected}`;
  }
  return message as unknown as RaftMessage;
}
