import type { LogPosition, ObservedEntry } from "@raft-stress/go/raft";

/** In the order of runtime/rafts/hashicorp/stores.go. */
export const storeNames = ["LogStore", "StableStore", "SnapshotStore"] as const;

/** A store has contradicted a write that it had confirmed. */
export interface StoreFault {
  readonly store: (typeof storeNames)[number];
  /** The rest of a sentence whose subject is the store. */
  readonly text: string;
}

/** What one server's library has written since it started, including what it found then. */
export class Storage {
  term: number;
  voteTerm: number;
  /** The hash of the candidate's address; 0 for none. */
  vote: number;
  /** False between the two writes of a vote. */
  isVoteComplete = true;
  /** While the library's writes of the term race, a correct store may keep a lower one. */
  isTermRacing = false;
  /** After a failed write, the log may have entries that the store has not confirmed. */
  hasFailed = false;
  snapshot: LogPosition;
  readonly #entries = new Map<number, ObservedEntry>();

  /** `values` are the values of a boot report, starting at the term. */
  constructor(values: readonly number[]) {
    const [term = 0, voteTerm = 0, vote = 0, index = 0, snapshotTerm = 0, ...entries] = values;
    this.term = term;
    this.voteTerm = voteTerm;
    this.vote = vote;
    this.snapshot = { index, term: snapshotTerm };
    this.store(index + 1, entries);
  }

  /** `pairs`: a term and a hash for each entry. Returns whether they conflict with the log. */
  store(first: number, pairs: readonly number[]): boolean {
    let hasConflict = false;
    let index = first;
    for (let i = 0; i < pairs.length; i += 2, index++) {
      const term = pairs[i]!;
      hasConflict ||= (this.#entries.get(index)?.term ?? term) !== term;
      this.#entries.set(index, { term, hash: pairs[i + 1] || undefined });
    }
    if (hasConflict) this.delete(index, Infinity);
    return hasConflict;
  }

  /** Deletes a range of entries. Returns whether any of them came after the snapshot. */
  delete(first: number, last: number): boolean {
    const deleted = [...this.#entries.keys()].filter((index) => first <= index && index <= last);
    for (const index of deleted) this.#entries.delete(index);
    return deleted.some((index) => index > this.snapshot.index);
  }

  /** Returns the consecutive entries from an index on, except those that the snapshot covers. */
  suffix(first = 0): { readonly from: number; readonly entries: readonly ObservedEntry[] } {
    const from = Math.max(first, this.snapshot.index + 1);
    const entries: ObservedEntry[] = [];
    for (let index = from; this.#entries.has(index); index++)
      entries.push(this.#entries.get(index)!);
    return { from, entries };
  }

  /** Returns what is missing after a restart. A write during the crash can only have added data. */
  findLosses(recovered: Storage): readonly StoreFault[] {
    const faults: StoreFault[] = [];
    const addLoss = (store: StoreFault["store"], what: string) =>
      faults.push({ store, text: `confirmed ${what}, but did not return it after the restart` });
    if (recovered.term < this.term && !this.isTermRacing)
      addLoss("StableStore", `term ${this.term}`);
    else if (
      recovered.voteTerm < this.voteTerm ||
      (this.isVoteComplete && this.#hasOtherVote(recovered))
    )
      addLoss("StableStore", `the vote of term ${this.voteTerm}`);
    if (recovered.snapshot.index < this.snapshot.index)
      addLoss("SnapshotStore", `the snapshot up to index ${this.snapshot.index}`);
    const { from, entries } = this.suffix(recovered.snapshot.index + 1);
    const missing = entries.findIndex(({ term, hash }, i) => {
      const other = recovered.#entries.get(from + i);
      return other?.term !== term || other.hash !== hash;
    });
    if (missing >= 0 && !this.hasFailed) addLoss("LogStore", `entry ${from + missing}`);
    return faults;
  }

  #hasOtherVote({ voteTerm, vote }: Storage): boolean {
    return voteTerm === this.voteTerm && vote !== this.vote;
  }
}
