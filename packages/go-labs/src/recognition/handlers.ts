// The RPCs of a lab as hooks/messages.go describes them, and what their fields may mean.
import { type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";

export interface Handler {
  readonly method: string;
  readonly request: Message;
  readonly reply: Message;
}

interface Message {
  /** For example `raft.RequestVoteArgs`. */
  readonly type: string;
  /** In the order of their declarations, with the fields of nested structs. */
  readonly fields: readonly Field[];
}

export interface Field {
  /** For example `Snapshot.Index`. */
  readonly path: string;
  readonly kind: "number" | "bool" | "string" | "bytes" | "list" | "pointer" | "any";
  /** Whether all structs on its path are embedded, or there are none. */
  readonly isPromoted: boolean;
  /** The expressions that the code assigns to it. */
  readonly assigned?: readonly string[];
  /** The values that it can have, by the names of constants or by literals. */
  readonly constants?: Readonly<Record<string, string>>;
  /** The fields of the struct that a list holds, or that a pointer points to. */
  readonly entry?: readonly Field[];
}

/** What a field means. `Result` is VoteGranted or Success. */
export type FieldMeaning =
  | "Term"
  | "LastLogIndex"
  | "LastLogTerm"
  | "PrevLogIndex"
  | "PrevLogTerm"
  | "Entries"
  | "LeaderCommit"
  | "LastIncludedIndex"
  | "LastIncludedTerm"
  | "Result"
  | "MatchIndex"
  | "Valid";

/** Where a field is: in the request, in each of its entries, or in the reply. */
export type Part = "request" | "entry" | "reply";

/**
 * Why a method or a field has its meaning:
 *
 * - `usual`: it has a usual name, and the runtime finds it without help.
 * - `certain`: it is nested under a usual name, or --go-names says so.
 * - `named`: its name or what the code assigns to it fits, and nothing else does.
 * - `placed`: only its type or its position fits, and nothing else does.
 * - `guess`: it is one of several readings, or runs have not confirmed it.
 *
 * `named` and `placed` are inferences, which become guesses unless a run confirms them.
 */
export type Basis = "usual" | "certain" | "named" | "placed" | "guess";

export const isInferred = ({ basis }: { basis: Basis }) => basis === "named" || basis === "placed";

export interface Reading {
  readonly part: Part;
  readonly role: FieldMeaning;
  readonly field: Field;
  /** The constants or literals that mean yes, if a result is no plain bool. */
  readonly yes?: readonly string[] | undefined;
  readonly basis: Basis;
  /** Whether a run contradicts it: either it is wrong, or the Raft is. */
  readonly isContradicted?: boolean;
}

/** A handler of one of the paper's RPCs. */
export interface Rpc extends Handler {
  readonly kind: RpcKind;
  /** Why it is of that kind. */
  readonly basis: Basis;
  readonly readings: readonly Reading[];
}

/** The fields that the checks need in each request, in the order of Figures 2 and 13. */
export const requestRoles: Readonly<Record<RpcKind, readonly FieldMeaning[]>> = {
  [rpcKinds.requestVote]: ["Term", "LastLogIndex", "LastLogTerm"],
  [rpcKinds.appendEntries]: ["Term", "PrevLogIndex", "PrevLogTerm", "Entries", "LeaderCommit"],
  [rpcKinds.installSnapshot]: ["Term", "LastIncludedIndex", "LastIncludedTerm"],
};

export function paperName(kind: RpcKind, role: FieldMeaning): string {
  if (role !== "Result") return role;
  return kind === rpcKinds.requestVote ? "VoteGranted" : "Success";
}

export const find = (readings: readonly Reading[], part: Part, role: FieldMeaning) =>
  readings.find((each) => each.part === part && each.role === role);

export function hasType(role: FieldMeaning, { kind, entry }: Field): boolean {
  if (role === "Entries") return kind === "list" || (kind === "pointer" && entry !== undefined);
  return kind === (role === "Result" || role === "Valid" ? "bool" : "number");
}

/** Reports whether a constant or a literal is what a field holds before anything is assigned. */
export const isZero = ({ constants }: Field, name: string) =>
  ["", "0", "false"].includes(constants?.[name] ?? name);

/** Turns inferences into guesses, unless `decisions` says that runs have confirmed them. */
export function withoutInferences(
  rpcs: readonly Rpc[],
  decisions?: ReadonlyMap<Rpc | Reading, boolean>,
): readonly Rpc[] {
  const basisOf = (each: Rpc | Reading) =>
    isInferred(each) && !decisions?.get(each) ? "guess" : each.basis;
  return rpcs.map((rpc) => ({
    ...rpc,
    basis: basisOf(rpc),
    readings: rpc.readings.map((reading) => ({
      ...reading,
      basis: basisOf(reading),
      isContradicted: decisions?.get(reading) === false,
    })),
  }));
}
