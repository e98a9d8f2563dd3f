// Decides which methods and fields of a lab are those of the paper. --go-names comes first, then
// the usual names, then inference.
import { type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import { methodNames } from "@raft-stress/go/raft";
import { type NamePair, parseNames } from "../names.ts";
import {
  type Basis,
  type Field,
  type FieldMeaning,
  find,
  type Handler,
  hasType,
  type Part,
  paperName,
  type Reading,
  type Rpc,
  requestRoles,
  withoutInferences,
} from "./handlers.ts";
import { inferEntries, inferKind, inferNumbers, inferResult, yesValues } from "./infer.ts";
import { outerFirst, usualKind, usualReadings } from "./usual.ts";

const { appendEntries, installSnapshot } = rpcKinds;
const allKinds = Object.keys(methodNames).map(Number) as RpcKind[];

export interface Recognition {
  readonly rpcs: readonly Rpc[];
  /** A warning for each pair of --go-names that has no effect. */
  readonly unused: readonly string[];
  /** The pairs of --go-names that have an effect. */
  readonly given: readonly string[];
}

export function recognise(handlers: readonly Handler[], names = ""): Recognition {
  const given = new GivenNames(parseNames(names) ?? []);
  // A pre-vote changes nothing, so it is not checked.
  const isChecked = ({ method }: Handler) => given.kindOf(method) || !/pre_?vote/i.test(method);
  const kinds = handlers.filter(isChecked).map((handler) => ({
    ...handler,
    ...kindOf(handler, given),
  }));
  const all = kinds.flatMap((rpc) => {
    const rivals = kinds.filter((other) => other !== rpc && other.kind === rpc.kind);
    const best = Math.max(...rivals.map(claimOf));
    // Drop a method with a stronger rival: it is a further RPC, such as a separate heartbeat.
    if (rpc.basis === "placed" && claimOf(rpc) < best) return [];
    const basis = rpc.basis === "placed" && claimOf(rpc) === best ? "guess" : rpc.basis;
    return { ...rpc, basis, readings: readingsOf(rpc, rpc.kind, given) };
  });
  // Infer nothing if one RPC has several request types: a run cannot tell which one it confirms.
  const rpcs = all.flatMap((rpc) =>
    all.some(({ kind, request }) => kind === rpc.kind && request.type !== rpc.request.type)
      ? withoutInferences([rpc])
      : rpc,
  );
  return { rpcs, unused: given.warnings(handlers), given: given.used() };
}

/** Ranks the methods that resemble one RPC. */
function claimOf({ basis, request }: Handler & { basis: Basis }): number {
  return basis !== "placed" ? 2 : Number(request.fields.some(({ kind }) => kind === "list"));
}

function kindOf(handler: Handler, given: GivenNames): { kind: RpcKind; basis: Basis } {
  const { method, request } = handler;
  const named = given.kindOf(method);
  if (named) return { kind: named, basis: "certain" };
  const usual = usualKind(method);
  if (usual) return { kind: usual, basis: "usual" };
  // AppendEntries has many names in labs, and the runtime knows it by this field.
  const hasPrevious =
    find(usualReadings("request", request.fields), "request", "PrevLogIndex") ??
    given.readings(appendEntries, "request", ["PrevLogIndex"], request.fields)[0];
  return hasPrevious
    ? { kind: appendEntries, basis: "usual" }
    : { kind: inferKind(handler), basis: "placed" };
}

function readingsOf({ request, reply }: Handler, kind: RpcKind, given: GivenNames): Reading[] {
  const readings: Reading[] = [];
  /** Adds what the names say, and returns the roles and the fields that are left. */
  const addNamed = (
    part: Part,
    roles: readonly FieldMeaning[],
    fields: readonly Field[],
    prefix = "",
  ) => {
    const own = given.readings(kind, part, roles, fields, prefix);
    const others = fields.filter((field) => !own.some((each) => each.field === field));
    const all = [...own, ...usualReadings(part, others).filter((it) => !find(own, part, it.role))];
    readings.push(...all);
    const taken = all.filter(({ role }) => roles.includes(role) || role === "Valid");
    return {
      open: roles.filter((role) => !find(all, part, role)),
      free: fields.filter((field) => !taken.some((each) => each.field === field)),
    };
  };

  const needed = requestRoles[kind];
  const snapshot = kind === appendEntries ? requestRoles[installSnapshot].slice(1) : [];
  const { open, free } = addNamed("request", [...needed, ...snapshot], request.fields);
  if (open.includes("Entries")) readings.push(...inferEntries(free));
  const entries = find(readings, "request", "Entries")?.field;
  const isIn = (struct: string | undefined) => (field: Field) =>
    field.path.startsWith(`${struct}.`);
  // An AppendEntries may have a struct with a snapshot, which is recognised by its bytes.
  const bytes = snapshot.length > 0 ? free.find((field) => field.kind === "bytes") : undefined;
  const isInSnapshot = isIn(bytes?.path.replace(/\.[^.]*$/, ""));
  const outside = free.filter((field) => !isIn(entries?.path)(field) && !isInSnapshot(field));
  const among = (roles: readonly FieldMeaning[]) =>
    open.filter((it) => it !== "Entries" && roles.includes(it));
  readings.push(
    ...inferNumbers("request", among(needed), outside),
    ...inferNumbers("request", among(snapshot), free.filter(isInSnapshot)),
  );
  if (entries) {
    const entry = addNamed("entry", ["Term"], entries.entry ?? [], `${entries.path}.`);
    readings.push(...inferNumbers("entry", entry.open, entry.free));
  }
  // A reply's term and InstallSnapshot's result are not inferred, because no check needs them.
  const answer = addNamed("reply", ["Term", "Result"], reply.fields);
  if (answer.open.includes("Result") && kind !== installSnapshot)
    readings.push(...inferResult(answer.free));
  return readings;
}

/** The pairs of --go-names. It remembers which of them were applied. */
class GivenNames {
  readonly #pairs: readonly NamePair[];
  readonly #used = new Set<NamePair>();

  constructor(pairs: readonly NamePair[]) {
    this.#pairs = pairs;
  }

  kindOf(method: string): RpcKind | undefined {
    for (const pair of this.#pairs) {
      const kind = allKinds.find((each) => methodNames[each] === pair.paper);
      if (kind === undefined || pair.own !== method) continue;
      this.#used.add(pair);
      return kind;
    }
    return undefined;
  }

  /** `prefix` is the path of the list, if the fields are those of an entry. */
  readings(
    kind: RpcKind,
    part: Part,
    roles: readonly FieldMeaning[],
    all: readonly Field[],
    prefix = "",
  ) {
    const found: Reading[] = [];
    // Term comes last: `Term=X` applies to every message, but in one of them X may be a log term.
    for (const role of [...roles.filter((each) => each !== "Term"), "Term" as const]) {
      if (!roles.includes(role)) continue;
      const fields = outerFirst(all).filter((field) => !found.some((it) => it.field === field));
      // A pair that may be meant for another message does not replace a usual name in this one.
      const isOpen = !find(usualReadings(part, all), part, role);
      const names = [paperName(kind, role), ...(role === "Result" && isOpen ? resultNames : [])];
      const isMeant = ({ path, isPromoted }: Field, pair: NamePair) =>
        isCalled(prefix + path, pair) && (isOpen || isPromoted || pair.own.includes("."));
      const [first] = names
        .flatMap((name) => this.#pairs.filter(({ paper }) => paper === name))
        .flatMap((pair) =>
          fields.flatMap((field) => {
            const values = isMeant(field, pair) && valuesFor(role, field, pair);
            return values ? { pair, field, ...values } : [];
          }),
        );
      if (first === undefined) continue;
      this.#used.add(first.pair);
      found.push({ part, role, field: first.field, yes: first.yes, basis: "certain" });
    }
    return found;
  }

  used(): readonly string[] {
    return this.#pairs.filter((pair) => this.#used.has(pair)).map(({ text }) => text);
  }

  warnings(handlers: readonly Handler[]): readonly string[] {
    const paths = handlers
      .flatMap(({ request, reply }) => [...request.fields, ...reply.fields])
      .flatMap(({ path, entry = [] }) => [path, ...entry.map((each) => `${path}.${each.path}`)]);
    return this.#pairs
      .filter((pair) => !this.#used.has(pair))
      .map((pair) => {
        const advice = resultNames.includes(pair.paper)
          ? `; expected a bool, or a status with its value for yes, as in ${pair.own}:OK`
          : "";
        const why = paths.some((path) => isCalled(path, pair))
          ? `${pair.own} is in another message than ${pair.paper}, or has another type${advice}`
          : `the lab has no method or field ${pair.own}`;
        return `--go-names ${pair.text} has no effect: ${why}`;
      });
  }
}

/** Either name applies to both replies, which may have one type. */
const resultNames = ["VoteGranted", "Success"];

const isCalled = (path: string, { own }: NamePair) => `.${path}`.endsWith(`.${own}`);

/** Returns undefined if the field cannot have the role. */
function valuesFor(
  role: FieldMeaning,
  field: Field,
  pair: NamePair,
): Pick<Reading, "yes"> | undefined {
  if (pair.values.length === 0 && hasType(role, field)) return {};
  if (role !== "Result") return undefined;
  const yes = pair.values.length > 0 ? pair.values : yesValues(field).yes;
  const literal = field.kind === "bool" ? /^(?:true|false)$/ : /^-?\d+$/;
  const isValue = (name: string) => field.constants?.[name] !== undefined || literal.test(name);
  return yes.length > 0 && yes.every(isValue) ? { yes } : undefined;
}
