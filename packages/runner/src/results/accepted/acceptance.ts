// Decides which failures of a command are accepted.

import { existsSync } from "node:fs";
import { FingerprintIndex } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import type { CodePaths } from "../../settings/subject-type.ts";
import { occurrenceOf } from "../occurrence.ts";
import { formatPercent } from "../statistics.ts";
import { type CauseCount, rowsOf, type Tally, type TestTally } from "../tally.ts";
import { findAcceptedFile, rateOf, readAccepted } from "./file.ts";
import { counterOf, EntryList } from "./lookup.ts";
import {
  countsOf,
  hasOtherSubtest,
  isBroad,
  isTooFrequent,
  knownBugEntries,
  matches,
  type NamedTest,
} from "./matching.ts";
import { describeNearMiss, describeOtherTest } from "./near-miss.ts";
import { neverPassing } from "./never-passing.ts";

/**
 * Entries whose failure did not occur. `runs` is the number of runs of the entry's test, or
 * undefined if that test was deleted.
 */
export type UnusedEntries = readonly {
  readonly entry: AcceptedFailure;
  readonly runs: number | undefined;
}[];

export class FailureAcceptance {
  readonly file: string;
  readonly entries: readonly AcceptedFailure[];
  readonly #list: EntryList;
  /** The positions of the entries. Only a failure that is not accepted needs it. */
  #byFingerprint: FingerprintIndex<number> | undefined;

  /** Returns undefined if there is no file. Throws UserError. */
  static of(accepted: string | undefined, code: CodePaths): FailureAcceptance | undefined {
    if (accepted === "none") return undefined;
    const tested = code.acceptedNear ?? "";
    const file = accepted ?? findAcceptedFile(existsSync(tested) ? [".", tested] : ["."]);
    return file === undefined ? undefined : new FailureAcceptance(file, readAccepted(file));
  }

  constructor(file: string, entries: readonly AcceptedFailure[]) {
    this.file = file;
    this.entries = entries;
    this.#list = new EntryList(entries);
  }

  /** Returns the entry that accepts a failure, ignoring the entry's rate limit. */
  entryOf(test: NamedTest, found: CauseCount): AcceptedFailure | undefined {
    const entries = this.#list.forTest(test);
    return (
      knownBugEntries(entries, test, found)?.[0] ??
      entries.find((each) => matches(each, test, found) && !hasOtherSubtest(each, found))
    );
  }

  /** Marks the accepted causes in a tally. A cause that almost matches an entry gets a note. */
  mark(tally: Tally): void {
    for (const row of rowsOf(tally))
      for (const found of row.causes.values()) Object.assign(found, this.#classify(row, found));
  }

  /** Reports whether a test needs another run to show if it still passes at all. */
  isUndecided(test: TestTally): boolean {
    const limitOf = (row: TestTally, found: CauseCount) => this.#classify(row, found).acceptedUpTo;
    return neverPassing({ tests: [test] }, limitOf).some(({ runs }) => runs > 0);
  }

  #classify(row: TestTally, found: CauseCount): Partial<CauseCount> {
    const entries = knownBugEntries(this.#list.forTest(row.test), row.test, found);
    if (entries === undefined) return this.#classifyByFingerprint(row, found);
    const exceeded = entries.find((entry) => isTooFrequent(entry, countsOf(entry, [row])));
    if (exceeded === undefined)
      return { acceptedFor: entries.map(({ reason }) => reason).join("; ") };
    const limit = `up to ${exceeded.maxRate} of the runs`;
    return { nearMiss: `it is accepted only in ${limit} of ${row.test.name}` };
  }

  #classifyByFingerprint(row: TestTally, found: CauseCount): Partial<CauseCount> {
    const { test } = row;
    const own = this.#list.forTest(test);
    const matching = own.filter((entry) => matches(entry, test, found));
    // An entry whose own failure has occurred too has not moved to this one.
    const hasOccurred = (entry: AcceptedFailure) =>
      [...row.causes.values()].some((other) => matches(entry, test, other));
    if (matching.length === 0)
      return {
        nearMiss:
          describeNearMiss(
            own.filter((entry) => !hasOccurred(entry)),
            test,
            found,
          ) ?? describeOtherTest(this.#withSameMessage(test, found), test, found),
      };
    const entry = mergeEntries(matching.filter((each) => !hasOtherSubtest(each, found)));
    if (entry && !isTooFrequent(entry, countsOf(entry, [row])))
      return {
        acceptedFor: entry.reason,
        acceptedUpTo: rateOf(entry),
        isAcceptedBroadly: isBroad(entry, test, found),
      };
    const limit = entry ? `up to ${entry.maxRate} of the runs` : "other subtests";
    return { nearMiss: `it is accepted only in ${limit} of ${test.name}` };
  }

  /** Returns, in their order, at least the entries of any test that have a failure's message. */
  #withSameMessage(test: NamedTest, found: CauseCount): readonly AcceptedFailure[] {
    if (this.#byFingerprint === undefined) {
      this.#byFingerprint = new FingerprintIndex();
      for (const [position, entry] of this.entries.entries())
        if (entry.knownBug === undefined) this.#byFingerprint.add(entry, position);
    }
    const positions = this.#byFingerprint.candidates(occurrenceOf(test, found));
    return positions.toSorted((a, b) => a - b).map((position) => this.entries[position]!);
  }

  /**
   * Returns the entries whose failure did not occur. `deleted`: those whose tests no longer exist.
   */
  unused(tally: Pick<Tally, "tests">, deleted?: ReadonlySet<AcceptedFailure>): UnusedEntries {
    const countsIn = counterOf(rowsOf(tally));
    return this.entries.flatMap((entry): UnusedEntries => {
      const { failed, total } = countsIn(entry);
      // A library's bug is rare in each test, and its entry matches nothing else.
      if (entry.knownBug !== undefined) return [];
      if (total > 0) return failed === 0 ? [{ entry, runs: total }] : [];
      return deleted?.has(entry) ? [{ entry, runs: undefined }] : [];
    });
  }
}

/**
 * Returns the first of the entries that match a failure, with the combined rate of all its
 * variants. Messages that differ only in a sign or a length may have separate entries, among which
 * the rate is split.
 */
function mergeEntries([first, ...others]: readonly AcceptedFailure[]): AcceptedFailure | undefined {
  if (first === undefined || first.pattern) return first;
  const variants = others.filter(({ pattern, cause }) => !pattern && cause !== first.cause);
  if (variants.length === 0) return first;
  const rate = [first, ...variants].reduce((sum, entry) => sum + rateOf(entry), 0);
  return { ...first, maxRate: formatPercent(Math.min(1, rate)) };
}
