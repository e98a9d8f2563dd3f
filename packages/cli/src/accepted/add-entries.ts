// Makes the entries that accept the failures of some runs.
import { fingerprintOf } from "../fingerprint/fingerprint.ts";
import { linesIn } from "../fingerprint/message.ts";
import { occurrenceOf } from "../results/occurrence.ts";
import type { Counts } from "../results/significance.ts";
import { formatPercent, wilsonInterval } from "../results/statistics.ts";
import type { CauseCount, TestTally } from "../results/tally.ts";
import { type AcceptedFailure, labelOf, rateOf } from "./file.ts";
import {
  countsOf,
  hasOtherSubtest,
  isBroad,
  isTooFrequent,
  matches,
  type NamedTest,
  testNameOf,
  whyUnacceptable,
} from "./matching.ts";

/** Returns the entries in their order, followed by new ones. Prints a line for each change. */
export function withFailuresOf(
  before: readonly AcceptedFailure[],
  rows: readonly TestTally[],
  reason: string,
  print: (line: string) => void,
): readonly AcceptedFailure[] {
  const entries = [...before];
  const failures = rows.flatMap(({ test, causes }) =>
    [...causes.values()].map((found) => ({ test, found })),
  );
  for (const { test, found } of failures) {
    const why = whyUnacceptable(test, found);
    if (why !== undefined) {
      print(`not accepted: ${test.name}: ${found.cause} (${why})`);
      continue;
    }
    const known = entries.find((entry) => matches(entry, test, found));
    if (known === undefined) {
      const subtests = found.subtests && [];
      const entry = { ...identityOf(test, found), subtests, maxRate: "0%", reason };
      entries.push(widened(entry, found, countsOf(entry, rows)));
      print(`accepted ${labelOf(entry)}`);
      continue;
    }
    let entry = updated(known, test, found);
    const counts = countsOf(entry, rows);
    if (hasOtherSubtest(entry, found) || isTooFrequent(entry, counts)) {
      entry = widened(entry, found, counts);
      print(`widened, up to ${entry.maxRate ?? "100%"}: ${labelOf(entry)}`);
    } else if (JSON.stringify(entry) !== JSON.stringify(known)) print(`updated ${labelOf(entry)}`);
    entries[entries.indexOf(known)] = entry;
  }
  return entries;
}

function identityOf(test: NamedTest, found: CauseCount) {
  return {
    module: test.module,
    package: test.package,
    target: test.target,
    test: testNameOf(test),
    code: found.code?.text,
    ...fingerprintOf(occurrenceOf(test, found)),
  };
}

/**
 * Returns an entry with the current fingerprint of its failure. A user may have widened it with a
 * pattern, or by removing its anchor, and that stays.
 */
function updated(entry: AcceptedFailure, test: NamedTest, found: CauseCount): AcceptedFailure {
  const now = identityOf(test, found);
  if (isBroad(entry, test, found)) return { ...entry, ...now, pattern: undefined };
  if (entry.pattern) return entry.anchor === undefined ? entry : { ...entry, anchor: now.anchor };
  const id = entry.id ?? now.id;
  if (entry.anchor !== undefined) return { ...entry, id, anchor: now.anchor };
  const isOfCommand = test.package === undefined && entry.exitStatus === undefined;
  const isFormer = isOfCommand && (test.command ?? test.name) === entry.test;
  // An id has no lines, so it must not replace a text that has them.
  return isFormer ? { ...entry, ...now } : linesIn(entry.cause!) === "" ? { ...entry, id } : entry;
}

function widened(entry: AcceptedFailure, found: CauseCount, counts: Counts): AcceptedFailure {
  const names = entry.subtests && [...entry.subtests, ...Object.keys(found.subtests ?? {})];
  const rate = generousRate(counts);
  const maxRate = rate > rateOf(entry) ? formatPercent(rate) : entry.maxRate;
  return { ...entry, subtests: names && [...new Set(names)].sort(), maxRate };
}

/** Other options, and other code around a fault, change its rate. So this leaves room. */
function generousRate({ failed, total }: Counts): number {
  const { high } = wilsonInterval(failed, total);
  return Math.ceil(100 * Math.min(2 * high, (1 + high) / 2)) / 100;
}
