// The remarks at the end of a cause's report: its other tests, notes on its run, and its frequency.

import { isHang, isViolation, pluralise } from "@raft-stress/results";
import type { Investigation } from "@raft-stress/runner";
import { processors, stoppedByFailures } from "@raft-stress/runner";
import type { Cause, FailedRun } from "@raft-stress/runner/results";
import { formatInterval, hasOtherTests, wilsonInterval } from "@raft-stress/runner/results";
import type { Labelled } from "../report.ts";
import { knownBugNotes } from "./known-bug.ts";
import type { ShownCause } from "./shown-cause.ts";

/** The maximum number of a cause's tests that are listed by name. */
const maxNamedTests = 3;

const labelled = (label: string, texts: readonly string[], isDetail = false): Labelled[] =>
  texts.map((text) => ({ label, text, isDetail }));

/**
 * A remark is a detail unless it changes what the reader does next. In the check of a fix, one test
 * has several rows, which are no other tests.
 */
export function remarksOf(
  cause: Cause,
  shown: ShownCause,
  investigation: Investigation | undefined,
  isFixCheck: boolean,
): readonly Labelled[] {
  const size = sizeText(investigation);
  const withGoTest = goTestAdvice(shown);
  return [
    ...labelled("also", subtestTexts(shown)),
    ...labelled("also", otherLineTexts(cause), true),
    ...labelled("also", isFixCheck ? [] : otherTestTexts(cause, shown)),
    ...labelled("note", notesOf(cause, shown)),
    ...labelled("note", ownVerdicts(cause)),
    ...labelled("note", searchNotes(shown), true),
    ...labelled("try", withGoTest ? [`with plain go test: ${withGoTest}`] : []),
    ...labelled("load", cause.underLoad > 0 ? [loadLine(cause)] : []),
    ...labelled("size", size === undefined ? [] : [size], true),
  ];
}

/** A violation may hide another bug, for which the test itself fails later. */
function ownVerdicts({ tests, count }: Cause): readonly string[] {
  // The run of the report has a note of its own.
  if (count === 1) return [];
  const failing = tests
    .flatMap(({ tally, found: { continued } }) =>
      continued?.failed ? { tally, ...continued } : [],
    )
    .toSorted((a, b) => b.failed / b.runs - a.failed / a.runs);
  return failing.slice(0, maxNamedTests).map(({ tally, failed, runs, reason }) => {
    const share = `${failed} of ${pluralise(runs, "such run")}`;
    return `go test fails ${share} of ${tally.test.name}: ${reason}`;
  });
}

/** `go test` does not check invariants, so no sleep makes it show a violation. */
function goTestAdvice({ failure }: ShownCause): string | undefined {
  return isViolation(failure) ? undefined : failure.proof?.withGoTest;
}

/** Plain Go tests that share a helper may fail at its line for unrelated reasons. */
function otherTestTexts({ tests }: Cause, { run, failure }: ShownCause): readonly string[] {
  if (!failure.observed?.isPlainTest || failure.kind !== "failed" || tests.length < 2) return [];
  const others = tests.map(({ tally }) => tally.test.name).filter((name) => name !== run.job.test);
  const how = hasOtherTests(run) ? "replay the log of a test" : "run a test alone";
  return [`in ${joinWithLimit(others, maxNamedTests)}; ${how} to have it explained`];
}

function subtestTexts({ subtests }: ShownCause): readonly string[] {
  const counts = subtests.map(([name, count]) => `${name.slice(name.indexOf("/") + 1)} ${count}`);
  if (counts.length === 0) return [];
  return [`failures in ${counts.length} subtests: ${joinWithLimit(counts, 8)}`];
}

function otherLineTexts({ otherLines }: Cause): readonly string[] {
  const lines = abbreviateLocations(otherLines);
  return lines.length > 0 ? [`the same message at ${joinWithLimit(lines, 8)}`] : [];
}

/** Sorts source lines, and names each file once: `a_test.go:43, :68`. */
function abbreviateLocations(lines: readonly string[]): readonly string[] {
  return lines
    .toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
    .map((line, i, all) => {
      const [file] = line.split(":");
      return all[i - 1]?.startsWith(`${file}:`) ? line.slice(file!.length) : line;
    });
}

export function joinWithLimit(items: readonly string[], max: number): string {
  const more = items.length > max ? [`${items.length - max} more`] : [];
  return [...items.slice(0, max), ...more].join(", ");
}

function notesOf(cause: Cause, { failure, comparison }: ShownCause): readonly string[] {
  const { tests } = cause;
  const { notes = [] } = failure;
  const waitedSinceMs = isHang(failure) ? failure.waitedSinceMs : undefined;
  const hint = waitedSinceMs === undefined ? [] : timeoutHint(tests, waitedSinceMs / 1000);
  const nearMisses = new Set(tests.flatMap(({ found }) => found.nearMiss ?? []));
  return [
    ...knownBugNotes(cause, failure.findings.knownBug),
    ...[...nearMisses].slice(0, maxNamedTests),
    ...notes,
    ...hint,
    ...(comparison?.error ? [`not compared with passing runs: ${comparison.error}`] : []),
  ];
}

/** Returns the outcome of a search that has found nothing, which a brief report leaves out. */
function searchNotes({ failure: { proof }, experiments, resume }: ShownCause): readonly string[] {
  if (proof === undefined || experiments.includes(proof.sentence)) return [];
  const isSearchUnnecessary = proof.goOn !== undefined && resume === undefined;
  return isSearchUnnecessary ? [] : [proof.sentence];
}

/**
 * Suggests a shorter time limit, because a hung run wastes time simulating heartbeats until it
 * reaches the limit.
 */
function timeoutHint(tests: Cause["tests"], sinceSeconds: number): readonly string[] {
  const longestPass = Math.max(...tests.map(({ tally }) => tally.largest.seconds?.value ?? 0));
  const limit = 10 * Math.max(1, Math.ceil((2 * Math.max(sinceSeconds, longestPass)) / 10));
  if (3 * limit > tests[0]!.tally.seconds.max) return [];
  const hasPassed = tests.every(({ tally }) => tally.total > tally.failed);
  const advice = hasPassed ? `-T ${limit}s` : "a -T just above the time of a passing run";
  const since = sinceSeconds.toFixed(1);
  return [`the test has been blocked there since ${since} s; ${advice} stops such runs sooner`];
}

/** If a shorter run was found, returns its size, and whether it is minimal. */
function sizeText(investigation: Investigation | undefined): string | undefined {
  if (!investigation?.isShrunk) return undefined;
  const { run, steps } = investigation;
  const size = pluralise(run.events!, "event");
  if (steps === undefined) return `${size}; there may be a shorter run`;
  if (steps.count === 0) return `${size}; the failure needs no RPC, command or crash`;
  const needed =
    steps.count === 1 ? "it is needed for the failure" : "all are needed for the failure";
  return `${size}; ${steps.text} (${steps.isMinimal ? needed : "some may not be needed"})`;
}

/** Returns how many runs of which tests failed for this cause. */
export function frequency({ count, tests }: Cause, maxFailures: number | undefined): string {
  const [first] = tests;
  if (tests.length > 1) {
    const named = tests
      .slice(0, maxNamedTests)
      .map(({ tally, found }) => `${tally.test.name} ${found.count}/${tally.total}`);
    const more = tests.length - named.length;
    return (
      `${pluralise(count, "run")} of ${tests.length} tests: ` +
      `${named.join(", ")}${more > 0 ? `, ${more} more` : ""}`
    );
  }
  const { tally, found } = first!;
  const { name } = tally.test;
  if (tally.total === 1) return `1 run of ${name}`;
  if (stoppedByFailures(tally, maxFailures))
    return `${pluralise(count, "run")} of ${name}, first in run ${found.firstAt}`;
  const interval = formatInterval(wilsonInterval(count, tally.total));
  return `${count} of ${tally.total} runs of ${name} (95% interval ${interval})`;
}

function loadLine({ count, underLoad, shortest }: Cause): string {
  const { load = 0, beside = 0 }: Partial<NonNullable<FailedRun["external"]>> =
    shortest.external ?? {};
  return (
    `${underLoad} of ${count} failed runs started on an overloaded machine; this run at load ` +
    `${load.toFixed(1)} on ${pluralise(processors, "processor")}` +
    // Omit a count of 0, because other runs may have started after this one.
    (beside > 0 ? `, beside ${pluralise(beside, "other run")}` : "")
  );
}
