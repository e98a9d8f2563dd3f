// Finds the entries of a test and the rows of an entry by name. A file may have thousands of
// entries, and a command as many rows.
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { addTo } from "@raft-stress/system/groups";
import type { Counts } from "../significance.ts";
import type { TestTally } from "../tally.ts";
import { countsOf, hasWildcard, type NamedTest, namesInEntries } from "./matching.ts";

/** No test has this name. */
const wildcards = "";

/** The entries of a file, in their order. */
export class EntryList {
  readonly #entries: AcceptedFailure[] = [];
  readonly #positions = new Map<AcceptedFailure, number>();
  readonly #byTest = new Map<string, number[]>();

  constructor(entries: readonly AcceptedFailure[]) {
    for (const entry of entries) this.add(entry);
  }

  get all(): readonly AcceptedFailure[] {
    return this.#entries;
  }

  add(entry: AcceptedFailure): void {
    this.#set(this.#entries.length, entry);
  }

  replace(old: AcceptedFailure, entry: AcceptedFailure): void {
    this.#set(this.#positions.get(old)!, entry);
  }

  #set(position: number, entry: AcceptedFailure): void {
    if (this.#entries[position]?.test !== entry.test)
      addTo(this.#byTest, hasWildcard(entry) ? wildcards : entry.test, position);
    this.#entries[position] = entry;
    this.#positions.set(entry, position);
  }

  /** Returns, in their order, at least the entries that apply to a test. */
  forTest(test: NamedTest): readonly AcceptedFailure[] {
    const names = [...namesInEntries(test), wildcards];
    const positions = new Set(names.flatMap((name) => this.#byTest.get(name) ?? []));
    return [...positions].sort((a, b) => a - b).map((position) => this.#entries[position]!);
  }
}

/** Returns `countsOf` for these rows. */
export function counterOf(rows: readonly TestTally[]): (entry: AcceptedFailure) => Counts {
  const byName = new Map<string, TestTally[]>();
  for (const row of rows) for (const name of namesInEntries(row.test)) addTo(byName, name, row);
  // An entry for several tests is asked for by each of them.
  const known = new Map<AcceptedFailure, Counts>();
  return (entry) => {
    const own = hasWildcard(entry) ? rows : (byName.get(entry.test) ?? []);
    if (!known.has(entry)) known.set(entry, countsOf(entry, own));
    return known.get(entry)!;
  };
}
