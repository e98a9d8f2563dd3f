// The statistics of checking a fix: which runs of the old code count, and how many runs of the new
// code then show that a cause is gone.
import { groupBy } from "@raft-stress/system/groups";
import { diagnosedRuns } from "./diagnoses.ts";
import { type Counts, pValueOfRise, sumOf } from "./significance.ts";
import { smallestSufficient } from "./statistics.ts";
import type { Cause } from "./tally.ts";

export type FailedTest = Cause["tests"][number];

/**
 * Runs of the old code that nobody chose for their outcome, and those that failed with a cause.
 * People check a fix only after a failure, so that first failure makes a rare bug look common, and
 * belongs to no control.
 *
 * For example, 100 runs of which the 20th, 50th and 90th failed give `{ failed: 2, total: 80 }`.
 */
export type Control = Counts;

export const noControl: Control = { failed: 0, total: 0 };

/** Any number of failures gives a valid control. This one needs about the fewest runs in all. */
export const controlFailures = 3;

/** The highest probability that an edit without any effect is called a fix. */
const maxFalseFixes = 1 / 40;

/** The runs of one test that had fresh seeds in one command, and their failures with one cause. */
export interface Sample extends Counts {
  /** Equal for commands that make the same runs, as simulations with one seed do. */
  readonly id: string;
  /** Equal for commands that have tested the same code. */
  readonly code: string;
  /** The runs up to the first failure: 0 if its seed was chosen, and absent without a failure. */
  readonly firstAt?: number;
  /** How many of the failed runs started while the machine was overloaded. */
  readonly underLoad?: number;
}

/** Returns the failures that a change of the user's code can prevent, unlike a known bug. */
export function ownFailures({ found }: Pick<FailedTest, "found">): number {
  return found.count - diagnosedRuns(found.diagnoses ?? []);
}

export function isFixable({ tests }: Cause): boolean {
  return tests.some((test) => ownFailures(test) > 0);
}

export function sampleOf(test: FailedTest): Omit<Sample, "id" | "code"> {
  const { chosen = 0, extraRuns = noControl, firstAt, underLoad } = test.found;
  return {
    failed: Math.max(0, ownFailures(test) - chosen) + extraRuns.failed,
    total: test.tally.total - chosen + extraRuns.total,
    firstAt: chosen > 0 ? 0 : firstAt,
    underLoad,
  };
}

/**
 * Adds up the samples of several commands, oldest first. Those after the last failure are left out,
 * because they may have had a fix that `Sample.code` does not show. Failures on an overloaded
 * machine count only `withLoad`, because the new code may pass just for lack of that load.
 */
export function controlOf(samples: readonly Sample[], withLoad = true): Control {
  const distinct = [...groupBy(samples, ({ id }) => id).values()].map((repeated) =>
    repeated.reduce((kept, each) => (each.total >= kept.total ? each : kept)),
  );
  const hasFailure = ({ firstAt }: Sample) => firstAt !== undefined;
  const counted = distinct
    .slice(distinct.findIndex(hasFailure), distinct.findLastIndex(hasFailure) + 1)
    .map(({ code, firstAt = 0, underLoad = 0, ...all }, position) => {
      const skipped = position === 0 ? firstAt : 0;
      const failed = Math.max(0, all.failed - Math.sign(skipped) - (withLoad ? 0 : underLoad));
      return { code, failed, total: Math.max(failed, all.total - skipped) };
    });
  const versions = [...groupBy(counted, ({ code }) => code).values()];
  return versions
    .map((each) => each.reduce<Control>(sumOf, noControl))
    .reduce(withLaterVersion, noControl);
}

/** An edit that has not helped adds to the control. After a partial fix, its lower rate counts. */
function withLaterVersion(earlier: Control, later: Control): Control {
  if (later.failed > 0 && isRarer(later, earlier)) return later;
  return earlier.failed > 0 && isRarer(earlier, later) ? earlier : sumOf(earlier, later);
}

/** Reports whether Fisher's exact test shows a lower failure rate than that of the control. */
export function isRarer(runs: Counts, control: Control): boolean {
  // The margin keeps a rounding error from deciding a tie.
  return pValueOfRise(runs, control) <= maxFalseFixes + 1e-10;
}

/** Returns how many runs must get past a cause. The control must have a failure. */
export function runsToShowGone(control: Control): number {
  return smallestSufficient(1, (total) => isRarer({ failed: 0, total }, control));
}

/** So many runs show whether any can get past a cause. */
export const minRuns = 5;

/** A partial fix only lowers the failure rate. This many runs detect a remaining rate of 3%. */
export const runsForPartialFix = 100;

/** Returns the runs of a replay command that confirm a fix, from how often experiments failed. */
export function runsToConfirm(rate: { failed: number; runs: number } | undefined): number {
  if (!rate?.failed) return 1;
  return Math.max(minRuns, runsToShowGone({ failed: rate.failed, total: rate.runs }));
}

/** Describes the real time of runs, such as `about 12 min`. Undefined if it is below a minute. */
export function longDurationText(seconds: number): string | undefined {
  if (seconds < 60) return undefined;
  const minutes = Math.round(seconds / 60);
  return minutes < 120 ? `about ${minutes} min` : `about ${Math.round(minutes / 60)} hours`;
}
