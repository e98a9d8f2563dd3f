import { pluralise, SeenCauses } from "@raft-stress/results";
import type { HistoryEntry } from "@raft-stress/results/stored";
import { addTo, groupBy } from "@raft-stress/system/groups";
import { shortCommit } from "@raft-stress/system/text";
import { markUnwritten } from "@raft-stress/system/unwritten-files";
import { type Counts, pValueOfRise } from "../significance.ts";
import { formatPercent } from "../statistics.ts";
import { reportedCauses, rowsOf, type Tally } from "../tally.ts";
import {
  appendHistory,
  historyEntries,
  isComparable,
  type NightlyRun,
  readHistory,
  runsKey,
} from "./file.ts";
import { type ReturnedCause, returnedCauses, returnLine } from "./returns.ts";

/** A new cause, or a test whose failure rate is higher than in earlier nightly runs. */
export interface Change {
  /** The number of other tests that failed with the same new cause. */
  readonly otherTests: number;
  /** A cause that occurred in no earlier nightly run. Undefined if the failure rate rose. */
  readonly newCause: string | undefined;
  /**
   * The current result. If several tests have the new cause, this is the one that fails most often.
   */
  readonly now: HistoryEntry;
  /** The totals of the earlier nightly runs that form the baseline. */
  readonly before: Counts;
  /** The accepted failures of those nightly runs, which `before` does not count. */
  readonly accepted: number;
  /** The number of nightly runs in the baseline. */
  readonly nights: number;
  /** The commit of the latest nightly run in the baseline. */
  readonly since: string | undefined;
}

/** The number of nightly runs that are pooled for the baseline failure rate. */
const baselineSize = 14;

/**
 * Significance level. 47 tests with an unchanged failure rate cause at most 47 × 365 × 0.0001 = 1.7
 * false alarms a year. At 1% there would be 170.
 */
const significanceLevel = 0.0001;

/**
 * Compares a nightly run with all earlier ones for the same subject, except those with the same
 * code and seed.
 */
export function changesOf(
  history: readonly HistoryEntry[],
  current: readonly HistoryEntry[],
): readonly Change[] {
  const repeated = new Set(current.map(runsKey));
  const earlier = new Baseline();
  for (const entry of history)
    if (current[0] && isComparable(entry, current[0]) && !repeated.has(runsKey(entry)))
      earlier.add(entry);
  return earlier.changes(current);
}

/**
 * The baseline for the nightly runs of one subject. Memory use does not grow with the number of
 * runs.
 */
export class Baseline {
  /** The latest results of each test. */
  readonly #byTest = new Map<string, HistoryEntry[]>();
  readonly #causes = new SeenCauses();

  add(entry: HistoryEntry): void {
    this.#causes.add(entry);
    const nights = this.#byTest.get(entry.test) ?? [];
    this.#byTest.set(entry.test, [...nights, entry].slice(-baselineSize));
  }

  /**
   * Returns the causes that no test of the subject had before. Among the tests without a new cause,
   * also returns those whose failure rate has risen. The first nightly run of a subject has no
   * changes.
   */
  changes(current: readonly HistoryEntry[]): readonly Change[] {
    if (this.#byTest.size === 0) return [];
    const newCauses = new Set(current.flatMap((entry) => this.#causes.newIn(entry)));
    const isNew = (cause: string) => newCauses.has(cause);
    const byCause = new Map<string, HistoryEntry[]>();
    for (const entry of current) for (const cause of entry.causes) addTo(byCause, cause, entry);
    return [
      ...[...newCauses].map((cause) => {
        const [worst, ...others] = byCause
          .get(cause)!
          .toSorted((a, b) => b.failed / b.total - a.failed / a.total);
        return this.#change(worst!, cause, others.length);
      }),
      ...current
        .filter(({ causes }) => !causes.some(isNew))
        .map((now) => this.#change(now))
        .filter(({ before, now }) => pValueOfRise(before, now) < significanceLevel),
    ];
  }

  #change(now: HistoryEntry, newCause?: string, otherTests = 0): Change {
    const nights = this.#byTest.get(now.test) ?? [];
    return {
      otherTests,
      newCause,
      now,
      before: sumCounts(nights),
      accepted: nights.reduce((sum, { accepted = 0 }) => sum + accepted, 0),
      nights: nights.length,
      since: nights.at(-1)?.commit,
    };
  }
}

/** Sums the counts of several nightly runs. */
export function sumCounts(nights: readonly Counts[]): Counts {
  return {
    failed: nights.reduce((sum, { failed }) => sum + failed, 0),
    total: nights.reduce((sum, { total }) => sum + total, 0),
  };
}

/** Describes the result of --history, with a sentence for each change. */
export function historyLines(report: HistoryReport): readonly string[] {
  return [...verdictLines(report), ...(report.returned ?? []).map(returnLine)];
}

function verdictLines({ isFirst, isRepeat, isOmitted, changes }: HistoryReport): readonly string[] {
  if (isOmitted)
    return [
      ...changes.map(changeLine),
      "These results are incomplete, so they are not added to the history",
    ];
  if (isFirst) return ["First entry in the history: later nightly runs are compared with it"];
  if (isRepeat)
    return ["Nothing to compare with: the earlier nightly runs used the same code and seed"];
  if (changes.length === 0)
    return ["No new cause and no higher failure rate than in earlier nightly runs"];
  return changes.map(changeLine);
}

export function changeLine(change: Change): string {
  const { otherTests, newCause, now, before, accepted, nights, since } = change;
  const { test } = now;
  if (newCause !== undefined) {
    const seen =
      since === undefined ? "in earlier nightly runs" : `up to commit ${shortCommit(since)}`;
    const others = otherTests === 0 ? "" : ` and ${pluralise(otherTests, "other test")}`;
    const unless = accepted > 0 ? ", unless it was accepted" : "";
    return `New cause in ${test}${others}: ${newCause} (not seen ${seen}${unless})`;
  }
  const without = accepted > 0 ? `, without ${accepted} accepted failures` : "";
  const last = since === undefined ? "" : `, up to commit ${shortCommit(since)}`;
  return (
    `${test} fails more often: ${formatCounts(now)}; before: ${formatCounts(before)} in ` +
    `${pluralise(nights, "nightly run")}${without}${last}`
  );
}

/** Formats a failure rate: `12 of 5000 runs (0.24%)`. */
function formatCounts({ failed, total }: Counts): string {
  return `${failed} of ${pluralise(total, "run")} (${formatPercent(failed / total)})`;
}

/** The comparison of a nightly run with earlier ones. */
export interface HistoryReport {
  /** Whether there is no earlier nightly run. */
  readonly isFirst: boolean;
  /**
   * Whether all earlier nightly runs had the same code and seed, so there is nothing to compare.
   */
  readonly isRepeat?: boolean;
  /** Whether the results are omitted from the history, because the command is incomplete. */
  readonly isOmitted?: boolean;
  readonly changes: readonly Change[];
  /** Unlike `changes`, these do not affect the exit status. */
  readonly returned?: readonly ReturnedCause[];
}

/**
 * Adds the results of a command to a history file, and compares them with earlier nightly runs.
 * Marks the causes in the tally as new or known. Throws UserError if the file is not a history.
 */
export function recordNightlyRun(
  file: string,
  nightlyRun: Omit<NightlyRun, "at">,
  tally: Tally,
  isOmitted: boolean,
): HistoryReport {
  const current = historyEntries({ at: new Date().toISOString(), ...nightlyRun }, tally);
  const history = readHistory(file, current);
  try {
    if (!isOmitted) appendHistory(file, current);
  } catch (error) {
    markUnwritten(file, error);
  }
  const repeated = new Set(current.map(runsKey));
  const earlier = history.filter((entry) => isComparable(entry, nightlyRun));
  const position = earlier.findIndex((entry) => repeated.has(runsKey(entry)));
  const preceding = position < 0 ? earlier : earlier.slice(0, position);
  const byTest = groupBy(preceding, ({ test }) => test);
  const isCompared = earlier.some((each) => !repeated.has(runsKey(each)));
  const changes = changesOf(history, current);
  if (isCompared) markStandings(tally, changes);
  return {
    isFirst: earlier.length === 0,
    ...(earlier.length > 0 && !isCompared && { isRepeat: true }),
    isOmitted,
    changes,
    returned: returnedCauses(current, (test) => byTest.get(test) ?? []),
  };
}

function markStandings(tally: Tally, changes: readonly Change[]): void {
  const newCauses = new Set(changes.map(({ newCause }) => newCause));
  for (const found of rowsOf(tally).flatMap(reportedCauses))
    found.standing = newCauses.has(found.cause) ? "new" : "known";
}
