// Recognises methods and fields by their usual names. The runtime does so too, but only for the
// fields of a message itself.
import { type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import { labHelperFiles } from "../runtime.ts";
import { type Field, type FieldMeaning, hasType, type Part, type Reading } from "./handlers.ts";

const runtimeRoles: Readonly<Record<string, FieldMeaning>> = {
  Commit: "LeaderCommit",
  Yes: "Result",
};
const entryTermNames = ["term", "logterm", "entryterm", "commandterm"];

let table: ReadonlyMap<FieldMeaning, readonly string[]> | undefined;

/** Returns `raftStressFieldNames` of the runtime, so that both sides know the same names. */
export function usualNames(): ReadonlyMap<FieldMeaning, readonly string[]> {
  table ??= new Map(
    Array.from(
      labHelperFiles("network_fields")[0]![1].matchAll(/^\traftStress(\w+): +\{([^}]*)\}/gm),
      ([, meaning, names]) => [
        runtimeRoles[meaning!] ?? (meaning as FieldMeaning),
        names!.match(/\w+/g)!,
      ],
    ),
  );
  return table;
}

/** Like `raftStressUsualName`. */
function spelled(name: string): string {
  const spellings = { _: "", idx: "index", prelog: "prevlog", previous: "prev" };
  const pattern = /_|idx|prelog|previous/g;
  return name.toLowerCase().replace(pattern, (it) => spellings[it as keyof typeof spellings]);
}

/** Like `raftStressKind`. */
export function usualKind(method: string): RpcKind | undefined {
  if (/requestvote/i.test(method)) return rpcKinds.requestVote;
  if (/appendentr/i.test(method)) return rpcKinds.appendEntries;
  return /installsnapshot/i.test(method) ? rpcKinds.installSnapshot : undefined;
}

const depthOf = ({ path }: Field) => path.split(".").length;

/** Outer fields hide inner ones, as in Go. */
export const outerFirst = (fields: readonly Field[]) =>
  fields.toSorted((a, b) => depthOf(a) - depthOf(b));

/**
 * Returns the names under which a field may be known. A struct has a `Term` or a `Log` for many
 * reasons, but `Snapshot.LastIncludedTerm` and `PrevLog.Term` can mean only one thing.
 */
function namesOf({ path, isPromoted }: Field, role: FieldMeaning): readonly string[] {
  const parts = path.split(".").map(spelled);
  const own = parts.at(-1)!;
  if (!/^(?:Last|Prev)/.test(role)) return isPromoted ? [own] : [];
  const outer = parts.length > 1 ? [parts[0] + own] : [];
  return isPromoted || own.length >= role.length - 1 ? [own, ...outer] : outer;
}

export function usualReadings(part: Part, fields: readonly Field[]): readonly Reading[] {
  const names =
    part === "entry" ? new Map([["Term" as FieldMeaning, entryTermNames]]) : usualNames();
  const isUsual = (field: Field) => depthOf(field) === 1;
  return [...names].flatMap(([role, usual]) => {
    const fitting = fields.filter((field) => hasType(role, field) && field.kind !== "pointer");
    const [field] = outerFirst(
      usual.flatMap((name) => fitting.filter((each) => namesOf(each, role).includes(name))),
    );
    return field ? { part, role, field, basis: isUsual(field) ? "usual" : "certain" } : [];
  });
}
