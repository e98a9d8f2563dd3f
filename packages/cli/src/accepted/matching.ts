// Compares one entry of the file with the failures of one test.
import { isSpecific, testMistakeCheck } from "@raft-stress/harness/failure";
import { differences, matchesBroadly } from "../fingerprint/fingerprint.ts";
import type { TestInfo } from "../jobs/select.ts";
import { otherCases } from "../results/cases.ts";
import { type CauseCount, noMessage, otherCauses, unusableReport } from "../results/cause-count.ts";
import { occurrenceOf } from "../results/occurrence.ts";
import { type Counts, chanceOfFailures } from "../results/significance.ts";
import type { TestTally } from "../results/tally.ts";
import { type AcceptedFailure, rateOf } from "./file.ts";

export type NamedTest = Pick<
  TestInfo,
  "name" | "prefix" | "module" | "package" | "command" | "target"
>;

/** Failures exceed the rate of their entry if that rate would give so many less often than this. */
const chance = 0.001;

const selectedName = ({ name, prefix }: NamedTest) => name.slice(prefix?.length);

/** Returns the name of a test in an entry, which is the same if one Go subtest is selected. */
export function testNameOf(test: NamedTest): string {
  return test.package === undefined ? selectedName(test) : selectedName(test).split("/")[0]!;
}

/** A bug of a library can show in any test. Names of other forms may contain a literal `*`. */
const isForManyTests = ({ test }: AcceptedFailure) => /^\w+\*$/.test(test);

/** Reports whether an entry names this very test. */
function namesTest(entry: AcceptedFailure, test: NamedTest): boolean {
  // Old records have no module, and `cargo test -q` names no target.
  const agrees = (field: "module" | "target") =>
    entry[field] === undefined || test[field] === undefined || entry[field] === test[field];
  const hasName =
    [testNameOf(test), selectedName(test)].includes(entry.test) ||
    (isForManyTests(entry) && testNameOf(test).startsWith(entry.test.slice(0, -1)));
  return (
    hasName &&
    (entry.package === undefined || entry.package === test.package) &&
    agrees("module") &&
    agrees("target")
  );
}

/** 1.2.0 knew neither the tests within a command nor its exit status, and named the command. */
export function isOfTest(entry: AcceptedFailure, test: NamedTest): boolean {
  return namesTest(entry, test) || (entry.test === test.command && entry.exitStatus === undefined);
}

/** Says why no entry matches these failures, not even a pattern; undefined if one can. */
function whyUnmatchable(test: NamedTest, { cause, id }: CauseCount): string | undefined {
  const is = (kind: typeof noMessage) =>
    id === undefined ? cause.startsWith(kind.cause) : id.check === kind.check;
  if (is(unusableReport)) return "without a report, any test may have failed";
  if (is(noMessage)) return "without a message, every failure of the test would match";
  if (id?.check === testMistakeCheck) return "it is a mistake in the test: correct the test";
  const isMixed = cause === otherCauses || (test.command && test.name === otherCases);
  return isMixed ? "this cause stands for many different failures" : undefined;
}

const notSpecific =
  "it has no message or source line of its own, so unrelated failures would match too; let the " +
  "test print why it fails, or have its runner write a report to {junit}";

/** Says why `accept` writes no entry for these failures; undefined if it does. */
export function whyUnacceptable(test: NamedTest, found: CauseCount): string | undefined {
  return whyUnmatchable(test, found) ?? (isUnspecific(found) ? notSpecific : undefined);
}

const isUnspecific = ({ id }: CauseCount) => id !== undefined && !isSpecific(id);

/** Reports whether a failure is that of an entry, whatever its subtests and its rate are. */
export function matches(entry: AcceptedFailure, test: NamedTest, found: CauseCount): boolean {
  if (!isOfTest(entry, test) || whyUnmatchable(test, found) !== undefined) return false;
  const occurrence = occurrenceOf(test, found);
  return differences(entry, occurrence).length === 0 || matchesBroadly(entry, occurrence);
}

/** Reports whether an entry that matches a failure would match unrelated ones as well. */
export function isBroad(entry: AcceptedFailure, test: NamedTest, found: CauseCount): boolean {
  return isUnspecific(found) || differences(entry, occurrenceOf(test, found)).length > 0;
}

/** Reports whether the failure has occurred in a subtest that its entry does not list. */
export function hasOtherSubtest({ subtests }: AcceptedFailure, found: CauseCount): boolean {
  return Object.keys(found.subtests ?? {}).some((name) => subtests?.includes(name) === false);
}

export function isTooFrequent(entry: AcceptedFailure, counts: Counts): boolean {
  return rateOf(entry) < 1 && chanceOfFailures(counts, rateOf(entry)) < chance;
}

/** Returns how often the failure of an entry has occurred in some rows, and in how many runs. */
export function countsOf(entry: AcceptedFailure, rows: readonly TestTally[]): Counts {
  let [failed, total] = [0, 0];
  for (const { test, causes, total: runs } of rows) {
    const own = [...causes.values()].filter((found) => matches(entry, test, found));
    // A pattern may match several failures of one run.
    failed += Math.min(
      runs,
      own.reduce((sum, { count }) => sum + count, 0),
    );
    if (own.length > 0 || couldShow(entry, test, causes)) total += runs;
  }
  return { failed, total };
}

/** Reports whether the runs of a test would have shown the failure of an entry. */
function couldShow(entry: AcceptedFailure, test: NamedTest, causes: TestTally["causes"]): boolean {
  if (!namesTest(entry, test) || causes.has(otherCauses)) return false;
  const selected = `${selectedName(test)}/`;
  return (entry.subtests ?? [entry.test]).every((name) => `${name}/`.startsWith(selected));
}
