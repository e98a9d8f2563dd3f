// A copy of the log that one server keeps in a store, made from the calls that the server makes.
//
// The copy begins at index 1 and is never compacted, so the arguments of a deletion do not matter.
// It outlives the server's processes. After a deletion or a restart, it may be longer than the log:
// its end is in doubt until an append or the store's last index shows where the log ends.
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

/** With a doubt about the `entries`, even a log of the same length may have other ones. */
type Doubt = "none" | "end" | "entries";

export class StoredLog {
  readonly #elements: Element[] = [];
  #doubt: Doubt = "none";
  /** The number of changes that have begun and not ended, and the entries of the latest. */
  #changing = 0;
  #pending: readonly Element[] = [];
  /** Until an entry after this index is committed, a crash may bring replaced entries back. */
  #replacedUpTo: number | undefined;
  /** The server may have the entries up to this index only in a snapshot. */
  #covered = 0;
  /** The first position that has changed since `takeChange`. */
  #changedFrom = Infinity;

  get lastIndex(): number {
    return this.#elements.length;
  }

  get isInDoubt(): boolean {
    return this.#doubt !== "none" || this.#changing > 0;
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

  restarted(): void {
    // The append that the crash has interrupted may have reached the disk.
    if (this.#continues(this.#pending)) this.#put(this.#pending);
    else this.#doubt = "entries";
    if (this.#replacedUpTo !== undefined) this.#doubt = "entries";
    this.doubtEnd();
    this.#changing = 0;
    this.#pending = [];
    this.#changedFrom = 0;
  }

  beginChange(entries: readonly Element[]): void {
    this.#changing++;
    this.#pending = withoutDummy(entries);
  }

  endChange(): void {
    this.#changing--;
    this.#pending = [];
  }

  doubtEnd(): void {
    if (this.#doubt === "none") this.#doubt = "end";
  }

  /** Throws UncertainLog. */
  appended(passed: readonly Element[]): void {
    const entries = withoutDummy(passed);
    if (entries.length === 0) return;
    if (!this.#continues(entries))
      throw new UncertainLog("the entries that a store was given did not continue its log from 1");
    this.#put(entries);
    // If entries are written again, some stores keep those that follow, and others delete them.
    if (entries.at(-1)!.index < this.lastIndex) this.doubtEnd();
    else this.#doubt = "none";
  }

  /** Throws UncertainLog. */
  sawLastIndex(index: number): void {
    if (index < this.#covered) return;
    if (this.#doubt === "none" && index !== this.lastIndex)
      throw new UncertainLog("the last index of a store was not that of the entries it was given");
    if (index > this.lastIndex) return;
    this.#cutAfter(index);
    if (this.#doubt === "end") this.#doubt = "none";
  }

  sawCommit(index: number): void {
    if (index > (this.#replacedUpTo ?? Infinity)) this.#replacedUpTo = undefined;
  }

  sawSnapshot(index: number): void {
    this.#covered = Math.max(this.#covered, index);
  }

  /** Takes the entries that a snapshot from another server stands for. */
  installed(committed: readonly Element[]): void {
    this.#put(committed);
    this.sawSnapshot(committed.length);
    this.#replacedUpTo = this.lastIndex;
    this.#doubt = "entries";
  }

  #continues(entries: readonly Element[]): boolean {
    const first = entries[0]?.index ?? 1;
    const isConsecutive = entries.every(({ index }, i) => index === first + i);
    return isConsecutive && first >= 1 && first <= this.lastIndex + 1;
  }

  #put(entries: readonly Element[]): void {
    for (const entry of entries) {
      // Each server makes the entries of term 0 by itself, so their bytes may differ.
      const hash = entry.term === 0 ? 0 : entry.hash;
      const former = this.at(entry.index);
      if (former?.term === entry.term && former.hash === hash) continue;
      this.#cutAfter(entry.index - 1);
      this.#changedFrom = Math.min(this.#changedFrom, this.lastIndex);
      this.#elements.push({ ...entry, hash });
    }
  }

  #cutAfter(index: number): void {
    if (index >= this.lastIndex) return;
    this.#elements.length = index;
    this.#changedFrom = Math.min(this.#changedFrom, index);
    this.#replacedUpTo = index + 1;
  }
}

const withoutDummy = (entries: readonly Element[]) =>
  entries.filter(({ index, term }) => index !== 0 || term > 0);
