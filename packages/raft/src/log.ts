import { InvariantError } from "./assert.ts";
import { EncodedEntries } from "./codec.ts";
import type { Configuration, Entry } from "./messages.ts";

/**
 * The replicated log. Indices are 1-based. The snapshot replaces all entries up to `snapshotIndex`;
 * without one, `snapshotIndex` and `snapshotTerm` are 0. Terms never decrease from one entry to the
 * next.
 */
export class RaftLog {
  // Only this class may change these fields. They are not getters because they are read more often
  // than anything else.
  snapshotIndex: number;
  snapshotTerm: number;
  /** Index of the first entry. Invariant: snapshotIndex + 1 = firstIndex <= lastIndex + 1. */
  firstIndex: number;
  /** Index of the last entry, or snapshotIndex if the log is empty. */
  lastIndex: number;
  /** Term of the last entry, or snapshotTerm if the log is empty. */
  lastTerm: number;
  /** §6: the configuration at `snapshotIndex`, and those in the log, in order. */
  private configurations: Configuration[];
  private entries: Entry[];
  private encoded: EncodedEntries;

  /**
   * `configuration`: the one at `snapshotIndex`. `encoded` must contain the same entries as
   * `entries`. The log changes both, so the caller must not use them afterwards.
   */
  constructor(
    snapshotIndex: number,
    snapshotTerm: number,
    configuration: Configuration = { index: 0, members: { voterSets: [], learners: [] }, count: 0 },
    entries: Entry[] = [],
    encoded = new EncodedEntries(),
  ) {
    this.snapshotIndex = snapshotIndex;
    this.snapshotTerm = snapshotTerm;
    this.firstIndex = snapshotIndex + 1;
    this.lastIndex = snapshotIndex + entries.length;
    this.lastTerm = entries.at(-1)?.term ?? snapshotTerm;
    this.entries = entries;
    this.encoded = encoded;
    this.configurations = [configuration];
    for (let i = 0; i < entries.length; i++) this.noteMembers(entries[i]!, this.firstIndex + i);
  }

  /** An entry was added at `index`. */
  private noteMembers({ members }: Entry, index: number): void {
    if (members !== undefined)
      this.configurations.push({ index, members, count: this.configuration.count + 1 });
  }

  /** The latest configuration in the log. It is in force, committed or not. */
  get configuration(): Configuration {
    return this.configurations[this.configurations.length - 1]!;
  }

  /** The configuration at `index`, and all later ones. */
  configurationsFrom(index: number): Configuration[] {
    const { configurations } = this;
    return configurations.slice(configurations.findLastIndex((known) => known.index <= index));
  }

  /**
   * The number of commands up to and including `index`, for `snapshotIndex <= index`. The service
   * counts only commands, not entries with members.
   */
  serviceIndex(index: number): number {
    const { configuration } = this;
    if (index >= configuration.index) return index - configuration.count;
    return index - this.configurationsFrom(index)[0]!.count;
  }

  /** The index of a command, for its service index. */
  indexOf(serviceIndex: number): number {
    const { configurations } = this;
    const before = configurations.findLast(({ index, count }) => serviceIndex + count > index);
    return serviceIndex + (before ?? configurations[0]!).count;
  }

  /** For `snapshotIndex <= index <= lastIndex`. */
  termAt(index: number): number {
    // The last index is the most frequent argument.
    if (index === this.lastIndex) return this.lastTerm;
    if (index === this.snapshotIndex) return this.snapshotTerm;
    return this.entryAt(index).term;
  }

  /** For `firstIndex <= index <= lastIndex`. */
  entryAt(index: number): Entry {
    const entry = this.entries[index - this.snapshotIndex - 1];
    if (entry === undefined) throw this.outOfRange(`no entry ${index}`);
    return entry;
  }

  private outOfRange(problem: string): InvariantError {
    const { firstIndex, lastIndex } = this;
    return new InvariantError(`${problem} in a log with entries [${firstIndex}, ${lastIndex + 1})`);
  }

  /** The entries `[lo, hi)`, for `firstIndex <= lo <= hi <= lastIndex + 1`. */
  slice(lo: number, hi: number): Entry[] {
    if (lo < this.firstIndex || hi < lo || hi > this.lastIndex + 1)
      throw this.outOfRange(`no entries [${lo}, ${hi})`);
    return this.entries.slice(lo - this.firstIndex, hi - this.firstIndex);
  }

  /**
   * Appends an entry, which must not change afterwards. Throws a TypeError if the command cannot be
   * encoded (see `writeValue`).
   */
  append(entry: Entry): void {
    if (entry.term < this.lastTerm) {
      throw new InvariantError(
        `cannot append an entry of term ${entry.term} after entry ${this.lastIndex} of term ` +
          `${this.lastTerm}`,
      );
    }
    this.encoded.append(entry);
    this.entries.push(entry);
    this.lastIndex += 1;
    this.lastTerm = entry.term;
    this.noteMembers(entry, this.lastIndex);
  }

  /** Deletes the entries `[index, lastIndex + 1)`, for `firstIndex <= index <= lastIndex + 1`. */
  truncateFrom(index: number): void {
    const kept = index - this.firstIndex;
    if (kept < 0 || kept > this.entries.length)
      throw this.outOfRange(`cannot delete from index ${index} on`);
    this.entries.length = kept;
    this.encoded.truncateTo(kept);
    this.lastIndex = index - 1;
    this.lastTerm = kept === 0 ? this.snapshotTerm : this.entries[kept - 1]!.term;
    // §6: the server returns to the configuration before the deleted ones.
    while (this.configuration.index >= index) this.configurations.pop();
  }

  /**
   * §7: discards the entries up to and including `index`, for `snapshotIndex <= index <=
   * lastIndex`.
   */
  compactTo(index: number): void {
    const term = this.termAt(index);
    const dropped = index - this.snapshotIndex;
    this.entries = this.entries.slice(dropped);
    this.encoded.dropFirst(dropped);
    this.snapshotIndex = index;
    this.snapshotTerm = term;
    this.firstIndex = index + 1;
    this.configurations = this.configurationsFrom(index);
  }

  /**
   * Returns the highest index in `[snapshotIndex, atMost]` whose term is at most `term`, or
   * `snapshotIndex` if there is none. Binary search.
   */
  lastIndexUpToTerm(term: number, atMost: number): number {
    let lo = this.snapshotIndex;
    let hi = Math.min(atMost, this.lastIndex);
    while (lo < hi) {
      const middle = Math.ceil((lo + hi) / 2);
      if (this.termAt(middle) <= term) lo = middle;
      else hi = middle - 1;
    }
    return lo;
  }

  /** The configuration at `snapshotIndex`; undefined if that is the first one. */
  get snapshotConfiguration(): Configuration | undefined {
    const [configuration] = this.configurations;
    return configuration!.count === 0 ? undefined : configuration;
  }

  /** Encodes the persistent state with this log. The bytes are valid until the log changes. */
  encodeWith(currentTerm: number, votedFor: number | undefined): Uint8Array {
    const { snapshotIndex, snapshotTerm, snapshotConfiguration } = this;
    return this.encoded.withHeader(
      currentTerm,
      votedFor,
      snapshotIndex,
      snapshotTerm,
      snapshotConfiguration,
    );
  }
}
