// Compares one entry of the file with the failures of one test.
import { differences, isSpecific, matchesBroadly, testMistakeCheck } from "@raft-stress/results";
import { revealed } from "@raft-stress/results/secrets";
import type { AcceptedFailure } from "@raft-stress/results/stored";
import type { TestInfo } from "../../jobs/select.ts";
import { otherCases } from "../cases.ts";
import { type CauseCount, noMessage, otherCauses, unusableReport } from "../cause-count.ts";
import { diagnosedRuns } from "../diagnoses.ts";
import { occurrenceOf } from "../occurrence.ts";
import { binomialTail, type Counts } from "../significance.ts";
import { wilsonInterval } from "../statistics.ts";
import type { TestTally } from "../tally.ts";
import { rateOf } from "./file.ts";

export type NamedTest = Pick<
  TestInfo,
  "name" | "prefix" | "module" | "package" | "command" | "target"
>;

/** An entry's rate is exceeded if the p-value of the observed failures is below this level. */
export const significanceLevel = 0.001;

const selectedName = ({ name, prefix }: NamedTest) => name.slice(prefix?.length);

/** Returns a test's name as entries store it. Selecting a single Go subtest does not change it. */
export function testNameOf(test: NamedTest): string {
  return test.package === undefined ? selectedName(test) : selectedName(test).split("/")[0]!;
}

/**
 * A bug in a library can fail any test, so `Name*` is a wildcard. In other names, `*` is literal.
 */
export const hasWildcard = ({ test }: AcceptedFailure) => /^\w+\*$/.test(test);

/** Returns the names that an entry without a wildcard can have, if it applies to a test. */
export function namesInEntries(test: NamedTest): ReadonlySet<string> {
  return new Set([testNameOf(test), selectedName(test), ...(test.command ? [test.command] : [])]);
}

/** Reports whether an entry names this test itself, rather than its command. */
function namesTest(entry: AcceptedFailure, test: NamedTest): boolean {
  // Stored results may lack the module, and `cargo test -q` does not print the target.
  const fieldMatches = (field: "module" | "target") =>
    entry[field] === undefined || test[field] === undefined || entry[field] === test[field];
  const hasName =
    [testNameOf(test), selectedName(test)].includes(entry.test) ||
    (hasWildcard(entry) && testNameOf(test).startsWith(entry.test.slice(0, -1)));
  return (
    hasName &&
    (entry.package === undefined || entry.package === test.package) &&
    fieldMatches("module") &&
    fieldMatches("target")
  );
}

/** Reports whether an entry applies to a test. One that names a command applies to its tests. */
export function appliesToTest(entry: AcceptedFailure, test: NamedTest): boolean {
  return namesTest(entry, test) || entry.test === test.command;
}

/** Returns why no entry, not even a pattern, can match these failures; undefined if one can. */
function whyUnmatchable(test: NamedTest, { cause, id }: CauseCount): string | undefined {
  const isKind = (kind: typeof noMessage) =>
    id === undefined ? cause.startsWith(kind.cause) : id.check === kind.check;
  if (isKind(unusableReport)) return "without a report, any test may have failed";
  if (isKind(noMessage)) return "without a message, every failure of the test would match";
  if (id?.check === "no-test") return "a run without a test shows nothing: correct the command";
  if (id?.check === testMistakeCheck) return "it is a mistake in the test: correct the test";
  const isMixed = cause === otherCauses || (test.command && test.name === otherCases);
  return isMixed ? "this cause stands for many different failures" : undefined;
}

const notSpecificReason =
  "it has no message or source line of its own, so unrelated failures would match too; let the " +
  "test print why it fails, or have its runner write a report to {junit}";

/** Returns why `accept` refuses these failures; undefined if it accepts them. */
export function whyUnacceptable(test: NamedTest, found: CauseCount): string | undefined {
  return whyUnmatchable(test, found) ?? (isUnspecific(found) ? notSpecificReason : undefined);
}

const isUnspecific = ({ id }: CauseCount) => id !== undefined && !isSpecific(id);

/**
 * Returns how many runs of a cause match an entry, ignoring subtests and the rate limit. Only an
 * entry for a known bug can match some of them and not the others.
 */
function matchingRuns(entry: AcceptedFailure, test: NamedTest, found: CauseCount): number {
  if (entry.knownBug === undefined) return matches(entry, test, found) ? found.count : 0;
  if (!namesTest(entry, test)) return 0;
  return found.diagnoses?.find(({ name }) => name === entry.knownBug)?.runs ?? 0;
}

/** Returns an entry for each known bug of a cause, if together they match all its runs. */
export function knownBugEntries(
  entries: readonly AcceptedFailure[],
  test: NamedTest,
  { diagnoses = [], count }: CauseCount,
): readonly AcceptedFailure[] | undefined {
  if (diagnosedRuns(diagnoses) < count) return undefined;
  const found = diagnoses.map(({ name }) =>
    entries.find((entry) => entry.knownBug === name && namesTest(entry, test)),
  );
  return found.every((entry) => entry !== undefined) ? found : undefined;
}

/** Reports whether a failure has an entry's fingerprint, ignoring subtests and the rate limit. */
export function matches(entry: AcceptedFailure, test: NamedTest, found: CauseCount): boolean {
  if (entry.knownBug !== undefined) return false;
  if (!appliesToTest(entry, test) || whyUnmatchable(test, found) !== undefined) return false;
  const occurrence = occurrenceOf(test, found);
  return differences(entry, occurrence).length === 0 || matchesBroadly(entry, occurrence);
}

/** Reports whether an entry that matches a failure would match unrelated ones as well. */
export function isBroad(entry: AcceptedFailure, test: NamedTest, found: CauseCount): boolean {
  return isUnspecific(found) || differences(entry, occurrenceOf(test, found)).length > 0;
}

/** Reports whether the failure has occurred in a subtest that its entry does not list. */
export function hasOtherSubtest({ subtests }: AcceptedFailure, found: CauseCount): boolean {
  const names = subtests?.map(revealed);
  return Object.keys(found.subtests ?? {}).some((it) => names?.includes(revealed(it)) === false);
}

const exceeds = (counts: Counts, rate: number) =>
  rate < 1 && binomialTail(counts, rate) < significanceLevel;

export function isTooFrequent(entry: AcceptedFailure, counts: Counts): boolean {
  return exceeds(counts, rateOf(entry));
}

/** Reports whether a failure is too frequent for the highest rate that earlier runs allow. */
export function hasRisen({ failed, total }: Counts, now: Counts): boolean {
  return total > 0 && exceeds(now, wilsonInterval(failed, total).high);
}

/** Counts an entry's failures in these rows, and the runs in which they could have occurred. */
export function countsOf(entry: AcceptedFailure, rows: readonly TestTally[]): Counts {
  let [failed, total] = [0, 0];
  for (const { test, causes, total: runs } of rows) {
    const matching = [...causes.values()]
      .map((found) => matchingRuns(entry, test, found))
      .reduce((sum, each) => sum + each, 0);
    // A pattern may match several failures of one run.
    failed += Math.min(runs, matching);
    if (matching > 0 || couldHaveOccurred(entry, test, causes)) total += runs;
  }
  return { failed, total };
}

/** Reports whether the runs of a test could have produced an entry's failure. */
function couldHaveOccurred(
  entry: AcceptedFailure,
  test: NamedTest,
  causes: TestTally["causes"],
): boolean {
  const mayHideIt = ({ cause, id }: CauseCount) =>
    cause === otherCauses || id?.check === noMessage.check;
  if (!namesTest(entry, test) || [...causes.values()].some(mayHideIt)) return false;
  const selected = `${selectedName(test)}/`;
  return (entry.subtests ?? [entry.test]).every((name) => `${name}/`.startsWith(selected));
}
