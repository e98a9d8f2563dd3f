// Creates and updates the entries that accept the failures of some runs.

import { fingerprintOf, linesIn } from "@raft-stress/results";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import { UserError } from "@raft-stress/system/exit-codes";
import { groupBy } from "@raft-stress/system/groups";
import { type Diagnosis, mergeDiagnoses } from "../diagnoses.ts";
import { occurrenceOf } from "../occurrence.ts";
import type { Counts } from "../significance.ts";
import { formatPercent, wilsonInterval } from "../statistics.ts";
import type { CauseCount, TestTally } from "../tally.ts";
import { labelOf, rateOf } from "./file.ts";
import { counterOf, EntryList } from "./lookup.ts";
import {
  appliesToTest,
  hasOtherSubtest,
  isBroad,
  isTooFrequent,
  knownBugEntries,
  matches,
  type NamedTest,
  testNameOf,
  whyUnacceptable,
} from "./matching.ts";

type NamedBug = Omit<Diagnosis, "runs">;

/**
 * Returns the existing entries in their order, followed by new ones. Prints a line for each change.
 * A known bug gets one entry for all its symptoms, and a symptom only for its undiagnosed runs.
 */
export function withFailuresOf(
  before: readonly AcceptedFailure[],
  rows: readonly TestTally[],
  reason: string | undefined,
  print: (line: string) => void,
): readonly AcceptedFailure[] {
  const list = new EntryList(before);
  const countsOf = counterOf(rows);
  const failures = rows.flatMap(({ test, causes }) =>
    [...causes.values()].map((found) => ({ test, found })),
  );
  const byCause = groupBy(failures, ({ found }) => found.cause);
  for (const { test, found } of failures) {
    const entries = () => list.forTest(test);
    for (const bug of found.diagnoses ?? [])
      if (!entries().some((entry) => entry.knownBug === bug.name && appliesToTest(entry, test)))
        list.add(knownBugEntry(bug, reason, print));
    const ofKnownBugs = knownBugEntries(entries(), test, found);
    if (ofKnownBugs !== undefined) {
      for (const entry of ofKnownBugs) {
        const counts = countsOf(entry);
        if (!isTooFrequent(entry, counts)) continue;
        const widened = widenEntry(entry, found, counts);
        list.replace(entry, widened);
        print(`widened, up to ${widened.maxRate}: ${labelOf(widened)}`);
      }
      continue;
    }
    const why = whyUnacceptable(test, found);
    if (why !== undefined) {
      print(`not accepted: ${test.name}: ${found.cause} (${why})`);
      continue;
    }
    const existing = entries().find((entry) => matches(entry, test, found));
    if (existing === undefined) {
      const subtests = found.subtests && [];
      const entry = {
        ...identityOf(test, found),
        subtests,
        maxRate: "0%",
        reason: reason || "not investigated",
      };
      list.add(widenEntry(entry, found, countsOf(entry)));
      print(`accepted ${labelOf(entry)}`);
      continue;
    }
    // Resumed or merged results may have runs with a former identity, which need this entry.
    const hasEarlierRuns = (found.retired ?? [])
      .flatMap(({ cause }) => byCause.get(cause) ?? [])
      .some((other) => matches(existing, other.test, other.found));
    const updated = hasEarlierRuns ? existing : updateEntry(existing, test, found);
    let entry = JSON.stringify(updated) === JSON.stringify(existing) ? existing : updated;
    const counts = countsOf(entry);
    // A limit below 100% promises passes: see `neverPassing`.
    const hasNoPass = counts.failed === counts.total && rateOf(entry) < 1;
    if (hasOtherSubtest(entry, found) || isTooFrequent(entry, counts) || hasNoPass) {
      entry = widenEntry(entry, found, counts);
      print(`widened, up to ${entry.maxRate ?? "100%"}: ${labelOf(entry)}`);
    } else if (entry !== existing) print(`updated ${labelOf(entry)}`);
    list.replace(existing, entry);
    if (found.retired === undefined || hasEarlierRuns) continue;
    // An exception had an entry for each handler, and any of them would still accept other lines.
    for (const other of entries())
      if (!other.pattern && matches(other, test, found))
        list.replace(other, updateEntry(other, test, found));
  }
  return list.all;
}

/** A known bug can fail any test. */
const allTests = "Test*";

/** Adds an entry for each of these bugs that has none for all tests. */
export function withKnownBugs(
  before: readonly AcceptedFailure[],
  bugs: readonly NamedBug[],
  reason: string | undefined,
  print: (line: string) => void,
): readonly AcceptedFailure[] {
  const isNew = ({ name }: NamedBug) =>
    !before.some(({ knownBug, test }) => knownBug === name && test === allTests);
  return [...before, ...bugs.filter(isNew).map((bug) => knownBugEntry(bug, reason, print))];
}

/** Adds an entry for one known bug. Throws UserError unless a run was diagnosed as that bug. */
export function withKnownBug(
  before: readonly AcceptedFailure[],
  rows: readonly TestTally[],
  { name, reason }: { readonly name: string; readonly reason: string | undefined },
  print: (line: string) => void,
): readonly AcceptedFailure[] {
  const causes = rows.flatMap((row) => [...row.causes.values()]);
  const diagnoses = mergeDiagnoses(causes.flatMap((found) => found.diagnoses ?? []));
  const bug = diagnoses.find((each) => each.name === name);
  if (bug === undefined) {
    const names = diagnoses.map((each) => each.name).join(", ");
    const advice = names ? `choose among ${names}` : "they have none, so leave out --known-bug";
    throw new UserError(`accept: these results have no known bug '${name}'; ${advice}`);
  }
  return withKnownBugs(before, [bug], reason, print);
}

function knownBugEntry(
  { name, library, summary }: NamedBug,
  reason: string | undefined,
  print: (line: string) => void,
): AcceptedFailure {
  const entry = { test: allTests, knownBug: name, reason: reason || `${library}: ${summary}` };
  print(`accepted ${labelOf(entry)}`);
  return entry;
}

function identityOf(test: NamedTest, found: CauseCount) {
  return {
    module: test.module,
    package: test.package,
    target: test.target,
    test: testNameOf(test),
    // A file of the user's may have the name of the dependency's.
    code: found.shortest.failure?.findings.dependencyLines ? undefined : found.code?.text,
    ...fingerprintOf(occurrenceOf(test, found)),
  };
}

/**
 * Returns an entry with the current fingerprint of its failure. If a user has widened the entry
 * with a pattern or by removing its anchor, that edit is preserved.
 */
function updateEntry(entry: AcceptedFailure, test: NamedTest, found: CauseCount): AcceptedFailure {
  const current = identityOf(test, found);
  if (isBroad(entry, test, found)) return { ...entry, ...current, pattern: undefined };
  if (entry.pattern)
    return entry.anchor === undefined ? entry : { ...entry, anchor: current.anchor };
  const id = { id: entry.id ?? current.id, idVersion: entry.idVersion ?? current.idVersion };
  if (entry.anchor !== undefined) return { ...entry, ...id, anchor: current.anchor };
  const isCommandEntry = test.package === undefined && entry.exitStatus === undefined;
  const namesWholeCommand = isCommandEntry && (test.command ?? test.name) === entry.test;
  // An id has no line numbers, so it must not replace a cause that is matched by line.
  return namesWholeCommand
    ? { ...entry, ...current }
    : linesIn(entry.cause!) === ""
      ? { ...entry, ...id }
      : entry;
}

function widenEntry(entry: AcceptedFailure, found: CauseCount, counts: Counts): AcceptedFailure {
  const names = entry.subtests && [...entry.subtests, ...Object.keys(found.subtests ?? {})];
  const rate = rateWithMargin(counts);
  const maxRate = rate > rateOf(entry) ? formatPercent(rate) : entry.maxRate;
  return { ...entry, subtests: names && [...new Set(names)].sort(), maxRate };
}

/**
 * Returns a rate limit above the observed failure rate. The margin is needed because a bug's rate
 * changes with the options and the surrounding code.
 */
function rateWithMargin({ failed, total }: Counts): number {
  const { high } = wilsonInterval(failed, total);
  return Math.ceil(100 * Math.min(2 * high, (1 + high) / 2)) / 100;
}
