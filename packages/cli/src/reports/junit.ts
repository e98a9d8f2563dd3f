import type { CauseReport, FailedTest, Report } from "@raft-stress/report";
import { qualificationKinds } from "@raft-stress/results/facts";
import { fullName } from "../results/cases.ts";
import { declaredSkips, unsupportedTests } from "../results/goals.ts";
import type { HistoryReport } from "../results/history/changes.ts";
import { lostCheckCounts, lostCheckText } from "../results/qualifications/lost-checks.ts";
import {
  acceptedCauses,
  hasFailed,
  rowsOf,
  type Tally,
  type TestTally,
  unacceptedRuns,
} from "../results/tally.ts";
import type { UnmetRequirement } from "../running/requirements.ts";
import { exitCodes } from "../terminal/exit-codes.ts";
import { causeBlock, commandLine, fixedLines } from "./cause-block.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { escapeAttribute, escapeText } from "./markup.ts";
import { summarySentence } from "./remarks.ts";
import { headlineOf } from "./shown-cause.ts";

/**
 * Formats the results as JUnit XML, in the subset that both Jenkins and GitLab read. Each test is a
 * test case, and a failed test has one failure that lists all causes. An unmet requirement is an
 * error in the tests that it affects, or else in a test case of its own.
 */
export function junitReport(report: Report, tally: Tally, options: ClosingOptions): string {
  const failures = failuresByTest(report);
  const errors = errorsOf(tally, options);
  const errorOf = ({ test }: TestTally) => errors.find(({ tests }) => tests?.includes(test.name));
  const { qualifications } = report;
  // Each test case repeats what applies to it. The many tests of an --exec command leave the
  // general qualifications to the command's test case.
  const notesFor = ({ test, total }: TestTally) => [
    ...qualifications
      .filter(({ tests }) => tests?.includes(test.name) ?? test.command === undefined)
      .map(({ text }) => text),
    ...tally.facts.of("keptLog").flatMap((fact) => (fact.test === test.name ? fact.text : [])),
    ...Object.entries(lostCheckCounts(tally, test.name) ?? {}).map(
      ([check, runs]) => `${runs} of ${total} runs ${lostCheckText(check)}`,
    ),
  ];
  const cases = [
    ...rowsOf(tally).map((each) => {
      const own = rowsOf({ tests: [each] }).flatMap(
        ({ test }) => failures.get(fullName(test)) ?? [],
      );
      return testCase(each, errorOf(each), notesFor(each), failureTexts(own, report));
    }),
    ...declaredSkips(tally).map((name) =>
      skippedCase(caseStart("user", name, 0), "Skipped by test.skip"),
    ),
    ...unsupportedTests(tally).map((name) =>
      skippedCase(caseStart("unsupported", name, 0), "Skipped, because the Raft lacks a feature"),
    ),
    ...qualificationCases(tally, qualifications),
    ...(options.historyReport ? [historyCase(options.historyReport, report.changes)] : []),
    ...errors
      .filter(({ tests }) => tests === undefined)
      .map((error) => errorCase(caseStart("raft-stress", summarySentence(error), 0), error)),
  ];
  const count = (kind: TestCase["kind"]) => cases.filter((each) => each.kind === kind).length;
  const output = qualifications.map(({ text }) => text).join("\n");
  // Merged shards have no common wall time, so the times of their runs are added up.
  const seconds = options.wallSeconds || tally.tests.reduce((sum, { real }) => sum + real.sum, 0);
  const totals =
    `tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" ` +
    `time="${seconds.toFixed(3)}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="raft-stress" ${totals}>`,
    `  <testsuite name="raft-stress" ${totals} skipped="${count("skipped")}">`,
    ...cases.map(({ xml }) => xml),
    ...(output === "" ? [] : [`    <system-out>${escapeText(output)}</system-out>`]),
    "  </testsuite>",
    "</testsuites>",
  ].join("\n");
}

interface TestCase {
  readonly kind: "pass" | "skipped" | "failure" | "error";
  readonly xml: string;
}

function errorsOf(tally: Tally, { unmet = [], reason }: ClosingOptions) {
  // If a run failed, missing runs or evidence are expected (as with --bail), and are not a separate
  // error.
  if (hasFailed(tally)) return unmet.filter(({ status }) => status !== exitCodes.noEvidence);
  const interrupted: UnmetRequirement = { status: exitCodes.interrupted, text: "interrupted" };
  return unmet.length === 0 && reason === "interrupted" ? [interrupted] : unmet;
}

function caseStart(suite: string, name: string, seconds: number): string {
  const names = `classname="${escapeAttribute(suite)}" name="${escapeAttribute(name)}"`;
  return `    <testcase ${names} time="${seconds.toFixed(3)}"`;
}

/** The reason appears twice, because Jenkins shows the attribute and GitLab the text. */
function skippedCase(start: string, reason: string): TestCase {
  const element = `<skipped message="${escapeAttribute(reason)}">${escapeText(reason)}</skipped>`;
  return { kind: "skipped", xml: `${start}>${element}</testcase>` };
}

/**
 * Returns a skipped test case for each kind of qualification, because GitLab discards the output of
 * passing ones. Tests that did not run have their own.
 */
function qualificationCases(tally: Tally, all: Report["qualifications"]): readonly TestCase[] {
  const ran = new Set(rowsOf(tally).flatMap(({ test, total }) => (total > 0 ? test.name : [])));
  const shown = all.filter(({ tests }) => tests?.some((name) => ran.has(name)) ?? true);
  return Object.entries(qualificationKinds).flatMap(([kind, { title }]) => {
    const texts = shown.filter((each) => each.kind === kind).map(({ text }) => text);
    const start = caseStart("raft-stress.qualifications", title, 0);
    return texts.length > 0 ? skippedCase(start, texts.join("\n")) : [];
  });
}

/** The name never changes, so that a CI server can show the verdicts of successive nights. */
function historyCase(report: HistoryReport, lines: readonly string[]): TestCase {
  const start = caseStart("raft-stress.history", "No new cause and no higher failure rate", 0);
  if (report.changes.length > 0) {
    const attributes = `message="${escapeAttribute(lines[0]!)}" type="changed"`;
    const element = `<failure ${attributes}>${escapeText(lines.join("\n"))}</failure>`;
    return { kind: "failure", xml: `${start}>${element}</testcase>` };
  }
  const isCompared = !report.isFirst && !report.isRepeat && !report.isOmitted;
  return isCompared ? { kind: "pass", xml: `${start}/>` } : skippedCase(start, lines[0]!);
}

function errorCase(start: string, error: UnmetRequirement): TestCase {
  const message = escapeAttribute(summarySentence(error));
  const element = `<error message="${message}">${escapeText(error.text)}</error>`;
  return { kind: "error", xml: `${start}>${element}</testcase>` };
}

interface Failure {
  readonly cause: CauseReport;
  /** The position of the cause in the report. */
  readonly position: number;
  readonly own: FailedTest;
}

function failuresByTest({ causes }: Report): ReadonlyMap<string, readonly Failure[]> {
  const failures = new Map<string, Failure[]>();
  for (const [position, cause] of causes.entries())
    for (const own of cause.tests) {
      const name = fullName({ name: own.test, command: own.command });
      failures.set(name, [...(failures.get(name) ?? []), { cause, position, own }]);
    }
  return failures;
}

/** Words the failures of a test, which for a command include those of its runner's tests. */
function failureTexts(failures: readonly Failure[], report: Report) {
  const ordered = failures.toSorted((a, b) => a.position - b.position);
  const byCause = new Map(ordered.map((each) => [each.cause, each.own]));
  const blocks = [...byCause].map(([cause, { test, commands }]) => {
    const ownRun = commands.length === 0 ? [] : [`  A run of ${test}:`];
    return [...causeBlock(cause), ...ownRun, ...commands.map((it) => commandLine(it))].join("\n");
  });
  return {
    headlines: ordered.map(({ own }) => own.headline).join("; "),
    type: ordered[0]?.own.outcome,
    text: [blocks.join("\n\n"), ...fixedLines(report)].join("\n"),
  };
}

function testCase(
  tally: TestTally,
  error: UnmetRequirement | undefined,
  remarks: readonly string[],
  failure: ReturnType<typeof failureTexts>,
): TestCase {
  const { test, total, real } = tally;
  const failed = unacceptedRuns(tally);
  const part = test.command ?? test.part;
  const suite = part === "" ? test.suite : `${test.suite}.${part}`;
  const start = caseStart(suite, test.name, real.sum);
  if (error !== undefined) return errorCase(start, error);
  if (total === 0)
    return skippedCase(
      start,
      tally.skipped > 0 ? "Skipped in every run" : "No finished run when the command ended",
    );
  const notes =
    remarks.length > 0 ? [`      <system-out>${escapeText(remarks.join("\n"))}</system-out>`] : [];
  if (tally.failed === 0 && !tally.flaky && notes.length === 0)
    return { kind: "pass", xml: `${start}/>` };
  // Surefire and nextest use this element for a test that eventually passes.
  const accepted = acceptedCauses(tally).map((found) => {
    const { count, acceptedFor } = found;
    const cause = headlineOf(found);
    const message = escapeAttribute(`${count} of ${total} runs failed: ${cause} (${acceptedFor})`);
    return `      <flakyFailure message="${message}" type="accepted"/>`;
  });
  const end = [...accepted, ...retriedElement(tally), ...notes, "    </testcase>"];
  if (failed === 0) return { kind: "pass", xml: [`${start}>`, ...end].join("\n") };
  const message = `${failed} of ${total} runs failed: ${failure.headlines}`;
  const lines = [
    `${start}>`,
    `      <failure message="${escapeAttribute(message)}" ` +
      `type="${failure.type}">${escapeText(failure.text)}</failure>`,
    ...end,
  ];
  return { kind: "failure", xml: lines.join("\n") };
}

function retriedElement({ flaky, total }: TestTally): readonly string[] {
  if (flaky === undefined) return [];
  const message = `${flaky.count} of ${total} runs passed only on a retry: ${flaky.reason}`;
  return [`      <flakyFailure message="${escapeAttribute(message)}" type="retried"/>`];
}
