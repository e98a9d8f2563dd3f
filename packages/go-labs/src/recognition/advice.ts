// Tells the user what was inferred, and what to pass as --go-names for the rest.
import { rpcKinds } from "@raft-stress/checks/invariants";
import { type Gap, methodNames } from "@raft-stress/go/raft";
import { type Basis, find, isInferred, paperName, type Rpc, requestRoles } from "./handlers.ts";
import type { Recognition } from "./recognise.ts";

/** Returns the pairs of --go-names for the methods and fields whose basis passes a test. */
function pairsOf(rpcs: readonly Rpc[], test: (each: { basis: Basis }) => boolean): string[] {
  return rpcs.flatMap((rpc) => {
    const { kind, method, readings } = rpc;
    const entries = find(readings, "request", "Entries")?.field.path;
    const fields = readings.filter(test).map(({ part, role, field, yes = [] }) => {
      const path = part === "entry" ? `${entries}.${field.path}` : field.path;
      return `${paperName(kind, role)}=${[path, ...yes].join(":")}`;
    });
    return test(rpc) ? [`${methodNames[kind]}=${method}`, ...fields] : fields;
  });
}

const isGuess = ({ basis }: { basis: Basis }) => basis === "guess";
const listOf = (pairs: readonly string[]) => [...new Set(pairs)].join(",");

/** Returns undefined if nothing was inferred. */
export function inferenceLine({ rpcs }: Recognition): string | undefined {
  const known = rpcs.filter((rpc) => !isGuess(rpc));
  const list = listOf(pairsOf(known, isInferred));
  return list ? `inferred from your code, and confirmed on its messages: ${list}` : undefined;
}

/** Returns the fields that the checks need, and that no field of the messages can be. */
function unwritten({ kind, readings }: Rpc): readonly string[] {
  const hasEntries = kind === rpcKinds.appendEntries && find(readings, "request", "Entries");
  return [
    ...requestRoles[kind].filter((role) => !find(readings, "request", role)),
    ...(hasEntries && !find(readings, "entry", "Term") ? ["Term in its entries"] : []),
    ...(kind === rpcKinds.installSnapshot || find(readings, "reply", "Result")
      ? []
      : [`${paperName(kind, "Result")} in its reply`]),
  ];
}

/** Returns `a, b or c`. */
const anyOf = (names: readonly string[]) => names.join(", ").replace(/, (?=[^,]*$)/, " or ");

/**
 * Replaces the gaps of a run that are due to names by at most two: one for the fields that have
 * other names, with the complete option, and one for those that are not written yet.
 */
export function withAdvice(gaps: readonly Gap[], { rpcs, given }: Recognition): readonly Gap[] {
  const rpcsOf = ({ method }: Gap) =>
    rpcs.filter((rpc) => method === rpc.method || method === methodNames[rpc.kind]);
  const isRenamed = (rpc: Rpc) => isGuess(rpc) || rpc.readings.some(isGuess);
  const isUnwritten = (rpc: Rpc) => unwritten(rpc).length > 0;
  const merged = (test: (rpc: Rpc) => boolean, reason: string, advice?: string): Gap | [] => {
    const some = gaps.filter((gap) => rpcsOf(gap).some(test));
    const inputs = [...new Set(some.flatMap((gap) => gap.inputs))];
    const isOccasional = some.every((gap) => gap.isOccasional);
    return some.length === 0 ? [] : { inputs, reason, isOccasional, advice };
  };
  // Of several methods that may be one RPC, the first stands for all.
  const distinct = rpcs.filter(
    (rpc) => !isGuess(rpc) || rpcs.find(({ kind }) => kind === rpc.kind) === rpc,
  );
  const option = listOf([...given, ...pairsOf(distinct, isGuess)]);
  const [misfit] = rpcs.flatMap(({ readings }) => readings.filter((it) => it.isContradicted));
  const doubt = misfit ? ` (but the values of ${misfit.field.path} did not fit)` : "";
  const lacking = rpcs
    .filter((rpc) => !isGuess(rpc) && isUnwritten(rpc))
    .map((rpc) => `${rpc.method} has no ${anyOf(unwritten(rpc))} yet`);
  return [
    gaps.filter((gap) => !rpcsOf(gap).some((rpc) => isRenamed(rpc) || isUnwritten(rpc))),
    merged(
      isRenamed,
      "some names in the RPCs were not recognised",
      `If this is what they mean${doubt}, pass --go-names ${option}`,
    ),
    merged((rpc) => !isGuess(rpc) && isUnwritten(rpc), lacking.join(", and ")),
  ].flat();
}
