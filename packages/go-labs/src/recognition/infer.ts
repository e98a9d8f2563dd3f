// Infers the fields of Figure 2 that have no usual name, from types, order and the code.
import { type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import { canBe, isHinted, meansRefusal, meansYes } from "./evidence.ts";
import {
  type Field,
  type FieldMeaning,
  type Handler,
  hasType,
  isZero,
  type Part,
  type Reading,
} from "./handlers.ts";

/** Returns the fields that pass a test, or all if none does. */
function preferring(fields: readonly Field[], test: (field: Field) => boolean | undefined) {
  return fields.some(test) ? fields.filter(test) : fields;
}

/**
 * Assigns the numbers among `fields` to `roles`, which are in the order of Figure 2. A role gets no
 * reading if no field can have it.
 */
export function inferNumbers(
  part: Part,
  roles: readonly FieldMeaning[],
  fields: readonly Field[],
): readonly Reading[] {
  const fits = (role: FieldMeaning, field: Field) => canBe(role, field, part === "entry");
  let open = roles;
  let free = fields.filter(({ kind }) => kind === "number");
  const readings: Reading[] = [];
  const take = (role: FieldMeaning, field: Field, isGuess = false) => {
    const basis = isGuess ? "guess" : fits(role, field) ? "named" : "placed";
    readings.push({ part, role, field, basis });
    open = open.filter((each) => each !== role);
    free = free.filter((each) => each !== field);
  };
  const candidates = (role: FieldMeaning) => {
    const possible = free.filter((field) => fits(role, field) !== false);
    const likely = preferring(possible, (field) => fits(role, field));
    const hinted = preferring(likely, (field) => isHinted(role, field));
    // Prefer the term that is named like its index, such as `TailTerm` for `TailIndex`.
    const index = readings.find((each) => each.role === role.replace(/Term$/, "Index"));
    return preferring(
      hinted,
      ({ path }) => path === index?.field.path.replace(/Index|Idx/, "Term"),
    );
  };
  const only = (role: FieldMeaning) =>
    candidates(role).length === 1 ? candidates(role)[0] : undefined;
  const isDecided = (role: FieldMeaning) =>
    only(role) !== undefined && open.every((other) => other === role || only(other) !== only(role));
  for (let role = open.find(isDecided); role; role = open.find(isDecided)) take(role, only(role)!);

  const left = open.filter((role) => candidates(role).length > 0);
  const rest = free.filter((field) => left.some((role) => candidates(role).includes(field)));
  const isInOrder =
    rest.length === left.length && left.every((role, i) => candidates(role).includes(rest[i]!));
  for (const role of left) {
    const [field] = candidates(role);
    if (field) take(role, field, !isInOrder);
  }
  // A reading that only the order has decided is `placed`, even if its name fits.
  return readings.map((each) =>
    isInOrder && left.includes(each.role) ? { ...each, basis: "placed" } : each,
  );
}

/** Returns the fields that may hold entries: lists, or else pointers to a struct with a command. */
const entryLists = (fields: readonly Field[]) =>
  preferring(
    fields.filter(
      (field) =>
        hasType("Entries", field) &&
        (field.kind === "list" || field.entry!.some(({ kind }) => kind === "any")),
    ),
    ({ kind, entry }) => kind === "list" && entry !== undefined,
  );

export function inferEntries(fields: readonly Field[]): readonly Reading[] {
  const [field, other] = entryLists(fields);
  const basis = other ? "guess" : "named";
  return field ? [{ part: "request", role: "Entries", field, basis }] : [];
}

/** Returns the values of a status that mean yes, and whether it is one and all others mean no. */
export function yesValues(field: Field) {
  const names = Object.keys(field.constants ?? {});
  const named = names.filter((name) => name === "" || meansYes(name));
  const literals = names.filter((name) => /^[1-9]\d*$/.test(name));
  const yes = named.length > 0 ? named : literals.slice(0, 1);
  const isClear = (name: string) =>
    yes.includes(name) || isZero(field, name) || meansYes(name) === false;
  return { yes, isNamed: named.length > 0, isClear: yes.length === 1 && names.every(isClear) };
}

/** Infers VoteGranted or Success: a flag, or a status with its values that mean yes. */
export function inferResult(fields: readonly Field[]): readonly Reading[] {
  const all = fields.flatMap((field): Reading | [] => {
    const result = { part: "reply", role: "Result", field } as const;
    if (field.kind === "bool") {
      const isYes = meansYes(field.path);
      if (isYes !== false) return { ...result, basis: isYes ? "named" : "placed" };
      return meansRefusal(field.path) ? { ...result, yes: ["false"], basis: "placed" } : [];
    }
    const { yes, isNamed, isClear } = yesValues(field);
    const isLiteral = field.assigned?.every((text) => /^\d+$/.test(text));
    // Literals alone do not make a status, because a conflict's index is compared with them too.
    const isStatus = isNamed || isLiteral || /code|status|result|err/i.test(field.path);
    if (yes.length === 0 || !isStatus) return [];
    return {
      ...result,
      yes,
      basis: !isClear || !(isNamed || isLiteral) ? "guess" : isNamed ? "named" : "placed",
    };
  });
  const isNamed = ({ field, basis }: Reading) => basis === "named" || yesValues(field).isNamed;
  const [best, other] = all.some(isNamed) ? all.filter(isNamed) : all;
  if (best === undefined || all.length === 1) return all;
  // A name alone cannot decide among several fields, so a run must single this one out.
  return [{ ...best, basis: other || best.basis === "guess" ? "guess" : "placed" }];
}

/** Returns the RPC that a method resembles by what its request carries. */
export function inferKind({ request: { fields }, method }: Handler): RpcKind {
  const hasBytes = fields.some(({ kind }) => kind === "bytes");
  const hasEntries = entryLists(fields).some(({ kind }) => kind === "list" || !hasBytes);
  if (hasBytes && (!hasEntries || /snap/i.test(method))) return rpcKinds.installSnapshot;
  if (hasEntries && !/vote|elect/i.test(method)) return rpcKinds.appendEntries;
  return /heart|beat|append/i.test(method) ? rpcKinds.appendEntries : rpcKinds.requestVote;
}
