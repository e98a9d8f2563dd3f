import { coverageCounters, coverageKeys, type Invariant } from "@raft-stress/results";
import {
  gapTexts,
  invariantUsage,
  type OutlierMetric,
  outlierMetrics,
  type Tally,
  type TestTally,
  unreachedEvents,
} from "@raft-stress/runner/results";
import { formatNumber } from "@raft-stress/system/text";

/** Returns the lines of --stats: outliers, checks of each invariant, and counts of events. */
export function statsLines(tally: Tally, skipped?: readonly string[]): readonly string[] {
  return [
    ...outlierLines(tally),
    ...invariantLines(tally, skipped),
    ...coverageLines(tally),
    ...tally.tests.flatMap((test) => unreached(test) ?? []),
  ];
}

function invariantLines(tally: Tally, skipped?: readonly string[]): readonly string[] {
  const usage = invariantUsage(tally, skipped);
  if (!usage) return [];
  const { checked, notExercised, notVisible, missing, notInGo } = usage;
  const subject = tally.facts.of("covered").length > 0 ? "these servers" : "these tests";
  const unchecked = notInGo ? `Not exercised, or not shown by ${subject}` : "Not exercised";
  const counts = checked.map(
    ({ invariant, checks }) => `${invariant.name} ${formatNumber(checks)}`,
  );
  return [
    `Checks of each invariant: ${counts.join(", ")}`,
    ...(notExercised.length > 0 ? [`${unchecked}: ${namesOf(notExercised)}`] : []),
    ...(notInGo?.[0] ? [`Not checked in Go: ${namesOf(notInGo)}`] : []),
    ...(notVisible.length > 0
      ? [`Not checked, because they need ${missing.join(" and ")}: ${namesOf(notVisible)}`]
      : []),
  ];
}

function namesOf(list: readonly Invariant[]): string {
  return list.map(({ name }) => name).join(", ");
}

function coverageLines({ tests }: Tally): readonly string[] {
  // Go runs do not count events. Those of early releases have stored zeros.
  if (tests.every(({ coverage }) => coverage.every((count) => count === 0))) return [];
  const sums = coverageKeys.map((key, i) => ({
    name: camelCaseToWords(key),
    isGap: key in gapTexts,
    sum: tests.reduce((sum, { coverage }) => sum + (coverage[i] ?? 0), 0),
  }));
  const occurred = sums.filter(({ sum }) => sum > 0);
  const counts = occurred.map(({ name, sum }) => `${name} ${formatNumber(sum)}`);
  const never = sums.filter(({ sum, isGap }) => sum === 0 && !isGap);
  return [
    `Events in all runs: ${counts.join(", ")}`,
    ...(never.length > 0
      ? [`Events that did not occur: ${never.map(({ name }) => name).join(", ")}`]
      : []),
  ];
}

function unreached(tally: TestTally): string | undefined {
  const missing = unreachedEvents(tally);
  if (missing.length === 0) return undefined;
  const what = missing.map(
    (counter) => `${camelCaseToWords(counter)} (${coverageCounters[counter]})`,
  );
  return `${tally.test.name}: none of ${tally.total} runs had ${what.join(", ")}`;
}

/** Converts `staleReplies` to `stale replies`. */
function camelCaseToWords(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

/** Minimum number of runs for the detection of outliers. */
const minRunsForOutliers = 10;
/**
 * An outlier is at least this many standard deviations above the mean of the other runs, and at
 * least `outlierFactor` times the mean.
 */
const outlierDeviations = 6;
const outlierFactor = 1.5;
/** An injected delay makes many a short unit test an outlier. */
const minOutlierSeconds = 0.1;

const units: Readonly<Record<OutlierMetric, string>> = {
  seconds: "s",
  rpcs: "RPCs",
  bytes: "bytes",
};

/** Returns a line for each passing run with far more time, RPCs or bytes than the other runs. */
function outlierLines(tally: Tally): readonly string[] {
  return tally.tests.flatMap((test) =>
    outlierMetrics.flatMap((name) => outlierLine(test, name) ?? []),
  );
}

function outlierLine(tally: TestTally, name: OutlierMetric): string | undefined {
  const found = tally.largest[name];
  const all = tally[name];
  if (!found || all.count < minRunsForOutliers) return undefined;
  const { mean, deviation } = all.without(found.value);
  if (found.value < mean + outlierDeviations * deviation || found.value < mean * outlierFactor)
    return undefined;
  if (name === "seconds" && found.value < minOutlierSeconds) return undefined;
  const number = (value: number) => value.toFixed(name === "seconds" ? 2 : 0);
  return (
    `${tally.test.name}: run ${found.iteration} needed ${number(found.value)} ${units[name]}, ` +
    `the other ${all.count - 1} runs ${number(mean)} ± ${number(deviation)} ` +
    `(${found.log ?? `seed ${found.seed}`})`
  );
}
