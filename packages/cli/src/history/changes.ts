import { type Counts, chanceOfRise } from "../results/significance.ts";
import { formatPercent } from "../results/statistics.ts";
import type { Tally } from "../results/tally.ts";
import { markUnwritten } from "../terminal/output.ts";
import { counted, shortCommit } from "../terminal/text.ts";
import {
  appendHistory,
  linesOf,
  type Night,
  readHistory,
  runsKey,
  type TestNight,
} from "./file.ts";
import { SeenCauses } from "./seen-causes.ts";

/** A new cause, or a test with a higher failure rate than in earlier nights. */
export interface Change {
  /** The number of other tests with the new cause. */
  readonly otherTests: number;
  /** A cause that occurred in no earlier night. Undefined if the failure rate rose. */
  readonly newCause: string | undefined;
  /** For a new cause, the test that fails most often of those with this cause. */
  readonly now: TestNight;
  /** The runs in the earlier nights that are compared. */
  readonly before: Counts;
  /** Number of these nights. */
  readonly nights: number;
  /** The commit of the last of these nights. */
  readonly since: string | undefined;
}

/** Number of nights whose runs are added up to give the usual failure rate. */
const comparedNights = 14;

/**
 * Significance level. 47 tests with an unchanged failure rate cause at most 47 × 365 × 0.0001 = 1.7
 * false alarms a year. At 1% there would be 170.
 */
const level = 0.0001;

/**
 * Returns the changes of a night since all earlier nights of its subject, except those with the
 * same runs.
 */
export function changesOf(
  history: readonly TestNight[],
  tonight: readonly TestNight[],
): readonly Change[] {
  const repeated = new Set(tonight.map(runsKey));
  const subjects = new Set(tonight.map(({ subject }) => subject));
  const earlier = new EarlierNights();
  for (const night of history)
    if (subjects.has(night.subject) && !repeated.has(runsKey(night))) earlier.add(night);
  return earlier.changes(tonight);
}

/** What a night of one subject is compared with. Its size does not grow with each night. */
export class EarlierNights {
  /** The last nights of each test. */
  readonly #byTest = new Map<string, TestNight[]>();
  readonly #causes = new SeenCauses();

  add(night: TestNight): void {
    this.#causes.add(night);
    const nights = this.#byTest.get(night.test) ?? [];
    this.#byTest.set(night.test, [...nights, night].slice(-comparedNights));
  }

  /**
   * Returns the causes that no test of the subject had before. Of the tests without such a cause,
   * returns those whose failure rate is higher than in the last nights. The first night of a
   * subject has no changes.
   */
  changes(tonight: readonly TestNight[]): readonly Change[] {
    if (this.#byTest.size === 0) return [];
    const newCauses = new Set(tonight.flatMap((night) => this.#causes.newIn(night)));
    const isNew = (cause: string) => newCauses.has(cause);
    return [
      ...[...newCauses].map((cause) => {
        const [most, ...others] = tonight
          .filter(({ causes }) => causes.includes(cause))
          .toSorted((a, b) => b.failed / b.total - a.failed / a.total);
        return this.#change(most!, cause, others.length);
      }),
      ...tonight
        .filter(({ causes }) => !causes.some(isNew))
        .map((now) => this.#change(now))
        .filter(({ before, now }) => chanceOfRise(before, now) < level),
    ];
  }

  #change(now: TestNight, newCause?: string, otherTests = 0): Change {
    const nights = this.#byTest.get(now.test) ?? [];
    return {
      otherTests,
      newCause,
      now,
      before: pooled(nights),
      nights: nights.length,
      since: nights.at(-1)?.commit,
    };
  }
}

/** Adds up the runs of several nights. */
export function pooled(nights: readonly Counts[]): Counts {
  return {
    failed: nights.reduce((sum, { failed }) => sum + failed, 0),
    total: nights.reduce((sum, { total }) => sum + total, 0),
  };
}

/** Describes the result of --history, with a sentence for each change. */
export function nightLines({
  isFirst,
  isRepeat,
  isLeftOut,
  changes,
}: NightReport): readonly string[] {
  if (isLeftOut)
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
  const { otherTests, newCause, now, before, nights, since } = change;
  const { test } = now;
  if (newCause !== undefined) {
    const seen =
      since === undefined ? "in earlier nightly runs" : `up to commit ${shortCommit(since)}`;
    const others = otherTests === 0 ? "" : ` and ${counted(otherTests, "other test")}`;
    return `New cause in ${test}${others}: ${newCause} (not seen ${seen})`;
  }
  const last = since === undefined ? "" : `, up to commit ${shortCommit(since)}`;
  return (
    `${test} fails more often: ${rateOf(now)}; before: ${rateOf(before)} in ` +
    `${counted(nights, "nightly run")}${last}`
  );
}

/** Formats a failure rate: `12 of 5000 runs (0.24%)`. */
function rateOf({ failed, total }: Counts): string {
  return `${failed} of ${counted(total, "run")} (${formatPercent(failed / total)})`;
}

/** The comparison of a night with earlier ones. */
export interface NightReport {
  /** Whether there is no earlier night. */
  readonly isFirst: boolean;
  /** Whether all earlier nights have the same code and seed, so that none is compared. */
  readonly isRepeat?: boolean;
  /** Whether the night is left out of the history, because the command is incomplete. */
  readonly isLeftOut?: boolean;
  readonly changes: readonly Change[];
}

/**
 * Adds the results of a command to a history file, and compares them with earlier nights. Throws
 * UserError if the file is not a history.
 */
export function recordNight(
  file: string,
  night: Omit<Night, "at">,
  tally: Tally,
  isLeftOut = false,
): NightReport {
  const history = readHistory(file);
  const tonight = linesOf({ at: new Date().toISOString(), ...night }, tally);
  try {
    if (!isLeftOut) appendHistory(file, tonight);
  } catch (error) {
    markUnwritten(file, error);
  }
  const repeated = new Set(tonight.map(runsKey));
  const earlier = history.filter(({ subject }) => subject === night.subject);
  return {
    isFirst: earlier.length === 0,
    ...(earlier.length > 0 &&
      earlier.every((each) => repeated.has(runsKey(each))) && { isRepeat: true }),
    isLeftOut,
    changes: changesOf(history, tonight),
  };
}
