// A copy of the log that one server keeps in a store, made from the calls that the server makes.
//
// The copy begins at index 1 and is never compacted, so the arguments of a deletion do not matter.
// It outlives the server's processes. We do not see when a store syncs, so a crash may undo any
// number of its latest changes. The real log is therefore a prefix of the copy or of an
// *alternative*: an earlier version that no call since the restart has ruled out.
//
// For example, the terms 1 1 become 1 2 2, and the server crashes. A last index of 1 or 3 then
// shows what the log is. With 2, it may be 1 1 or 1 2, and stays in doubt.
import { UncertainLog } from "./numbering.ts";
import type { Element } from "./report-types.ts";

/**
 * - `open`: a process has started.
 * - `begin`: a change has begun. It ends with `appended`, `failed`, `deleted` or a crash.
 * - `last`: the store has returned its last index.
 * - `other`: the process has used a second store of the same type.
 */
export type StoreCall =
  | { readonly call: "open" | "failed" | "deleted" | "other" }
  | { readonly call: "begin" | "appended"; readonly entries: readonly Element[] }
  | { readonly call: "last"; readonly index: number };

type Entries = readonly Element[];

/** Limits time and memory. A leader with a full disk may add one for each command. */
const maxAlternatives = 100;

export class StoredLog {
  readonly #elements: Element[] = [];
  /** The logs that were cut, and those that unfinished appends may have made. */
  readonly #versions: Entries[] = [];
  /** None of them is a prefix of the copy. */
  #alternatives: readonly Entries[] = [];
  #isEndKnown = true;
  /** After a snapshot, a store's last index need not be that of the log. */
  #awaitsAppend = false;
  /** The number of changes that have begun and not ended. */
  #changing = 0;
  /** The entries of each append since that number was 0. */
  #pending: Entries[] = [];
  /** The server may have the entries up to this index only in a snapshot. */
  #covered = 0;
  /** The first position that has changed since `takeChange`. */
  #changedFrom = Infinity;

  get lastIndex(): number {
    return this.#elements.length;
  }

  get isInDoubt(): boolean {
    return this.#mayDiffer || this.#changing > 0;
  }

  get #mayDiffer(): boolean {
    return !this.#isEndKnown || this.#awaitsAppend || this.#alternatives.length > 0;
  }

  get hasChanged(): boolean {
    return this.#changedFrom !== Infinity;
  }

  at(index: number): Element | undefined {
    return this.#elements[index - 1];
  }

  takeChange(): { from: number; entries: readonly Element[] } {
    const from = Math.min(this.#changedFrom, this.lastIndex);
    this.#changedFrom = Infinity;
    return { from, entries: this.#elements.slice(from) };
  }

  /** Throws UncertainLog. */
  restarted(): void {
    this.#changedFrom = 0;
    const [interrupted] = this.#pending;
    const isUnambiguous = this.#alternatives.length === 0;
    this.#doubtPending();
    // Only the copy can become certain again, and with these entries it fits both last indices.
    if (interrupted && isUnambiguous && continues(this.#elements, interrupted))
      this.#put(interrupted);
    this.#setAlternatives(this.#versions);
    this.#changing = 0;
    this.#pending = [];
  }

  beginChange(passed: Entries): void {
    this.#changing++;
    const entries = comparable(passed);
    if (entries.length > 0) this.#pending.push(entries);
  }

  deleted(): void {
    this.#endChange();
    this.#isEndKnown = false;
  }

  /** Throws UncertainLog. */
  failed(): void {
    this.#doubtPending();
    this.#endChange();
    if (this.#alternatives.length > maxAlternatives)
      throw new UncertainLog("too many appends to a store failed in a row");
  }

  /**
   * `previous` precedes the first entry in another server's log. It only decides between
   * alternatives, so that Log Matching is still checked otherwise. Throws UncertainLog.
   */
  appended(passed: Entries, previous?: Element): void {
    this.#endChange();
    const entries = comparable(passed);
    if (entries.length === 0) return;
    if (!continues(this.#elements, entries))
      throw new UncertainLog("the entries that a store was given did not continue its log from 1");
    const kept = entries[0]!.index - 1;
    const possible = this.#alternatives.filter((log) => log.length >= kept);
    const agreeing = possible.filter((log) => hasAll(this.#elements, log.slice(0, kept)));
    const isConfirmed = previous !== undefined && hasAll(this.#elements, [previous]);
    // A copy that mixed two versions would make the logs of the other servers look wrong.
    if (agreeing.length < possible.length && !isConfirmed) throw new UncertainLog(unknownVersion);
    this.#put(entries);
    this.#setAlternatives(agreeing.map((log) => withEntries(log, entries)));
    // If entries are written again, some stores keep those that follow, and others delete them.
    this.#isEndKnown = entries.at(-1)!.index === this.lastIndex;
    this.#awaitsAppend = false;
  }

  /** Throws UncertainLog. */
  sawLastIndex(index: number): void {
    if (index < this.#covered) return;
    if (!this.#mayDiffer && index !== this.lastIndex)
      throw new UncertainLog("the last index of a store was not that of the entries it was given");
    if (index > this.lastIndex) return;
    this.#cutAfter(index);
    const possible = this.#alternatives.filter((log) => log.length >= index);
    this.#setAlternatives(possible.map((log) => log.slice(0, index)));
    this.#isEndKnown = true;
  }

  sawSnapshot(index: number): void {
    this.#covered = Math.max(this.#covered, index);
  }

  /** Takes the entries that a snapshot from another server stands for. */
  installed(committed: Entries): void {
    this.#put(committed);
    this.#setAlternatives(this.#alternatives.map((log) => withEntries(log, committed)));
    this.sawSnapshot(committed.length);
    this.#awaitsAppend = true;
  }

  #endChange(): void {
    this.#changing--;
    if (this.#changing === 0) this.#pending = [];
  }

  /** An append that has not succeeded may still have stored some of its entries. */
  #doubtPending(): void {
    for (const entries of this.#pending) {
      // A store that numbers entries itself puts them at its end, which must then be known.
      if (entries[0]!.index === 0 && this.#mayDiffer) throw new UncertainLog(unknownVersion);
      if (!continues(this.#elements, entries)) this.#awaitsAppend = true;
      const results = [this.#elements, ...this.#alternatives]
        .filter((log) => continues(log, entries) && !hasAll(log, entries))
        .map((log) => withEntries(log, entries));
      this.#versions.push(...withoutPrefixes(results));
      this.#setAlternatives([...this.#alternatives, ...results]);
    }
    this.#isEndKnown = false;
  }

  #setAlternatives(logs: readonly Entries[]): void {
    this.#alternatives = withoutPrefixes(logs.filter((log) => !hasAll(this.#elements, log)));
  }

  #put(entries: Entries): void {
    for (const entry of entries) {
      if (hasAll(this.#elements, [entry])) continue;
      this.#cutAfter(entry.index - 1);
      this.#changedFrom = Math.min(this.#changedFrom, this.lastIndex);
      this.#elements.push(entry);
    }
  }

  #cutAfter(index: number): void {
    if (index >= this.lastIndex) return;
    this.#versions.push([...this.#elements]);
    this.#elements.length = index;
    this.#changedFrom = Math.min(this.#changedFrom, index);
  }
}

const unknownVersion = "a crash or an error may have undone the replacement of entries in a store";

/** Drops a dummy entry. Each server makes those of term 0 by itself, so their bytes may differ. */
function comparable(entries: Entries): Entries {
  return entries
    .filter(({ index, term }) => index !== 0 || term > 0)
    .map((entry) => (entry.term === 0 ? { ...entry, hash: 0 } : entry));
}

function continues(log: Entries, entries: Entries): boolean {
  const first = entries[0]!.index;
  const isConsecutive = entries.every(({ index }, i) => index === first + i);
  return isConsecutive && first >= 1 && first <= log.length + 1;
}

/** Searches backwards, because the versions of a log differ near their ends. */
function hasAll(log: Entries, entries: Entries): boolean {
  const isMissing = ({ index, term, hash }: Element) =>
    log[index - 1]?.term !== term || log[index - 1]?.hash !== hash;
  return entries.findLast(isMissing) === undefined;
}

function withEntries(log: Entries, entries: Entries): Entries {
  return hasAll(log, entries) ? log : [...log.slice(0, entries[0]!.index - 1), ...entries];
}

/** Without this, each failed append could double the number of alternatives. */
function withoutPrefixes(logs: readonly Entries[]): readonly Entries[] {
  const kept: Entries[] = [];
  for (const log of logs.toSorted((a, b) => b.length - a.length))
    if (!kept.some((longer) => hasAll(longer, log))) kept.push(log);
  return kept;
}
