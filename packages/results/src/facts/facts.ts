import {
  type CommandFact,
  type FactKind,
  type FactOf,
  factKinds,
  isNotice,
  type Notice,
} from "./kinds.ts";

/** The facts of a command, merged as their kinds say. */
export class Facts {
  readonly #byKey = new Map<string, CommandFact>();

  constructor(facts: Iterable<CommandFact> = []) {
    for (const fact of facts) this.add(fact);
  }

  /** Reports whether the fact is new. The order in which facts arrive makes no difference. */
  add(fact: CommandFact): boolean {
    const key = keyOf(fact.kind, fact.test, identityOf(fact));
    const known = this.#byKey.get(key);
    const both = known ? [known, fact] : [fact];
    const isKept = known && (byPreference(known, fact) || byCollections(known, fact)) <= 0;
    const kept = isKept ? known : fact;
    const sums = { runs: runsOf(both), ...("count" in fact && { count: sumOf(both, "count") }) };
    this.#byKey.set(key, { ...kept, ...sums });
    return known === undefined;
  }

  /** `identity` has the values of the fields by which the kind is merged. */
  remove(kind: FactKind, test: string | undefined, ...identity: readonly unknown[]): void {
    this.#byKey.delete(keyOf(kind, test, identity));
  }

  /** Returns how many runs have produced a fact. The arguments are those of `remove`. */
  runsWith(kind: FactKind, test: string | undefined, ...identity: readonly unknown[]): number {
    return this.#byKey.get(keyOf(kind, test, identity))?.runs ?? 0;
  }

  /** Returns the facts of a kind, the preferred ones first. */
  of<Kind extends FactKind>(kind: Kind): readonly FactOf<Kind>[] {
    return [...this].filter((fact) => fact.kind === kind).sort(byPreference) as FactOf<Kind>[];
  }

  [Symbol.iterator](): Iterator<CommandFact> {
    return this.#byKey.values();
  }
}

const fieldOf = (fact: CommandFact, name: string) => (fact as Record<string, unknown>)[name];

const sumOf = (facts: readonly CommandFact[], name: string) =>
  facts.reduce((sum, fact) => sum + Number(fieldOf(fact, name) ?? 1), 0);

const keyOf = (kind: FactKind, test: string | undefined, identity: readonly unknown[]) =>
  JSON.stringify([kind, test, ...identity]);

function identityOf(fact: CommandFact): readonly unknown[] {
  if (isNotice(fact)) return [fact.topic ?? fact.text];
  return factKinds[fact.kind].mergedBy.map((name) => fieldOf(fact, name));
}

/** Compares two facts of one kind. */
function byPreference(a: CommandFact, b: CommandFact): number {
  const { highest, texts } = factKinds[a.kind];
  const textOf = (fact: CommandFact) => `${fact.test} ${texts[0] && fieldOf(fact, texts[0])}`;
  const difference = highest
    ? Number(fieldOf(b, highest)) - Number(fieldOf(a, highest))
    : Number(fieldOf(a, "order") ?? 0) - Number(fieldOf(b, "order") ?? 0);
  return difference || textOf(a).localeCompare(textOf(b), "en");
}

/** Breaks a tie between two facts that are merged, whichever has arrived first. */
function byCollections(a: CommandFact, b: CommandFact): number {
  const [first, second] = [a, b].map((fact) =>
    factKinds[a.kind].collections.map((name) => JSON.stringify(fieldOf(fact, name))).join(),
  );
  return Number(first! > second!) - Number(first! < second!);
}

export const runsOf = (facts: readonly CommandFact[]): number => sumOf(facts, "runs");

export function countOf(facts: readonly { readonly count: number }[]): number {
  return facts.reduce((sum, { count }) => sum + count, 0);
}

/** Keeps the first of the facts that would be merged if they belonged to one test. */
export function distinct<Fact extends CommandFact>(facts: readonly Fact[]): readonly Fact[] {
  const first = new Map<string, Fact>();
  for (const fact of facts) {
    const key = JSON.stringify(identityOf(fact));
    if (!first.has(key)) first.set(key, fact);
  }
  return [...first.values()];
}

export function needsReplay(fact: CommandFact): fact is Notice & { readonly needsReplay: true } {
  return isNotice(fact) && fact.needsReplay === true;
}
