import type { LogEntry, LogPosition } from "../../raft/event.ts";

/** In the order of runtime/rafts/hashicorp/stores.go. */
export const storeNames = ["LogStore", "StableStore", "SnapshotStore"] as const;

/** A store has contradicted a write that it had confirmed. */
export interface Breach {
  readonly store: (typeof storeNames)[number];
  /** Continues a sentence about the store. */
  readonly text: string;
}

/** What one server's library has written since it started, including what it found then. */
export class Storage {
  term: number;
  voteTerm: number;
  /** The hash of the candidate's address; 0 for none. */
  vote: number;
  /** False between the two writes of a vote. */
  isVoteWhole = true;
  /** While the library's writes of the term race, a correct store may keep a lower one. */
  isTermRacing = false;
  /** After a failed write, the log may have entries that the store has not confirmed. */
  hasFailed = false;
  snapshot: LogPosition;
  readonly #entries = new Map<number, LogEntry>();

  /** `values`: those of a boot report, from the term on. */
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

  /** Returns whether that has deleted any entry after the snapshot. */
  delete(first: number, last: number): boolean {
    const deleted = [...this.#entries.keys()].filter((index) => first <= index && index <= last);
    for (const index of deleted) this.#entries.delete(index);
    return deleted.some((index) => index > this.snapshot.index);
  }

  /** Returns the consecutive entries from an index on, except those that the snapshot covers. */
  suffix(first = 0): { readonly from: number; readonly entries: readonly LogEntry[] } {
    const from = Math.max(first, this.snapshot.index + 1);
    const entries: LogEntry[] = [];
    for (let index = from; this.#entries.has(index); index++)
      entries.push(this.#entries.get(index)!);
    return { from, entries };
  }

  /** Returns what is missing after a restart. A write during the crash can only have added data. */
  lostIn(found: Storage): readonly Breach[] {
    const breaches: Breach[] = [];
    const lost = (store: Breach["store"], what: string) =>
      breaches.push({ store, text: `confirmed ${what}, but did not return it after the restart` });
    if (found.term < this.term && !this.isTermRacing) lost("StableStore", `term ${this.term}`);
    else if (found.voteTerm < this.voteTerm || (this.isVoteWhole && this.#hasOtherVote(found)))
      lost("StableStore", `the vote of term ${this.voteTerm}`);
    if (found.snapshot.index < this.snapshot.index)
      lost("SnapshotStore", `the snapshot up to index ${this.snapshot.index}`);
    const { from, entries } = this.suffix(found.snapshot.index + 1);
    const missing = entries.findIndex(({ term, hash }, i) => {
      const other = found.#entries.get(from + i);
      return other?.term !== term || other.hash !== hash;
    });
    if (missing >= 0 && !this.hasFailed) lost("LogStore", `entry ${from + missing}`);
    return breaches;
  }

  #hasOtherVote({ voteTerm, vote }: Storage): boolean {
    return voteTerm === this.voteTerm && vote !== this.vote;
  }
}
