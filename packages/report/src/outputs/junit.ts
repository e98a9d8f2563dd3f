import { qualificationKinds } from "@raft-stress/results/facts";
import type { UnmetRequirement } from "@raft-stress/runner";
import type { HistoryReport } from "@raft-stress/runner/history";
import { fullName, lostCheckText } from "@raft-stress/runner/results";
import { exitCodes } from "@raft-stress/system/exit-codes";
import type { CauseReport, FailedTest, Report, Result, Row, TestReport } from "../report.ts";
import { causeBlock, commandLine, fixedLines } from "./cause-block.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { escapeAttribute, escapeText } from "./markup.ts";
import { summarySentence } from "./remarks.ts";

/**
 * Formats the results as JUnit XML, in the subset that both Jenkins and GitLab read. Each test is a
 * test case, and a failed test has one failure that lists all causes. An unmet requirement is an
 * error in the tests that it affects, or else in a test case of its own.
 */
export function junitReport(report: Report, options: ClosingOptions): string {
  const failures = failuresByTest(report);
  const errors = errorsOf(report.result, options);
  const errorOf = ({ test }: Row) => errors.find(({ tests }) => tests?.includes(test));
  const { qualifications } = report;
  const { skippedTests = [], unsupported = [] } = report.totals;
  // Each test case repeats what applies to it. The many tests of an --exec command leave the
  // general qualifications to the command's test case.
  const notesFor = ({ test, command, total, keptLogs, lostChecks = {} }: TestReport) => [
    ...qualifications
      .filter(({ tests }) => tests?.includes(test) ?? command === undefined)
      .map(({ text }) => text),
    ...keptLogs,
    ...Object.entries(lostChecks).map(
      ([check, runs]) => `${runs} of ${total} runs ${lostCheckText(check)}`,
    ),
  ];
  const rows = report.tests.flatMap(withCases);
  const cases = [
    ...rows.map((each) => {
      const own = withCases(each).flatMap(
        ({ test, command }) => failures.get(fullName({ name: test, command })) ?? [],
      );
      return testCase(each, errorOf(each), notesFor(each), failureTexts(own, report));
    }),
    ...skippedTests.map((name) => skippedCase(caseStart("user", name, 0), "Skipped by test.skip")),
    ...unsupported.map((name) =>
      skippedCase(caseStart("unsupported", name, 0), "Skipped, because the Raft lacks a feature"),
    ),
    ...qualificationCases(rows, qualifications),
    ...(options.historyReport ? [historyCase(options.historyReport, report.changes)] : []),
    ...errors
      .filter(({ tests }) => tests === undefined)
      .map((error) => errorCase(caseStart("raft-stress", summarySentence(error), 0), error)),
  ];
  const count = (kind: TestCase["kind"]) => cases.filter((each) => each.kind === kind).length;
  const output = qualifications.map(({ text }) => text).join("\n");
  // Merged shards have no common wall time, so the times of their runs are added up.
  const seconds =
    options.wallSeconds || report.tests.reduce((sum, test) => sum + realSeconds(test), 0);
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

const withCases = (test: TestReport) => [test, ...test.cases];
const realSeconds = ({ figures }: Row) => figures.real?.sum ?? 0;

interface TestCase {
  readonly kind: "pass" | "skipped" | "failure" | "error";
  readonly xml: string;
}

function errorsOf({ hasFailed }: Result, { unmet = [], reason }: ClosingOptions) {
  // If a run failed, missing runs or evidence are expected (as with --bail), and are not a separate
  // error.
  if (hasFailed) return unmet.filter(({ status }) => status !== exitCodes.noEvidence);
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
function qualificationCases(
  rows: readonly Row[],
  all: Report["qualifications"],
): readonly TestCase[] {
  const ran = new Set(rows.flatMap(({ test, total }) => (total > 0 ? test : [])));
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
  row: TestReport,
  error: UnmetRequirement | undefined,
  remarks: readonly string[],
  failure: ReturnType<typeof failureTexts>,
): TestCase {
  const { test, suite, total, unaccepted: failed } = row;
  const start = caseStart(suite, test, realSeconds(row));
  if (error !== undefined) return errorCase(start, error);
  if (total === 0)
    return skippedCase(
      start,
      row.skipped > 0 ? "Skipped in every run" : "No finished run when the command ended",
    );
  const notes =
    remarks.length > 0 ? [`      <system-out>${escapeText(remarks.join("\n"))}</system-out>`] : [];
  if (row.failed === 0 && !row.flaky && notes.length === 0)
    return { kind: "pass", xml: `${start}/>` };
  // Surefire and nextest use this element for a test that eventually passes.
  const accepted = row.accepted.map(({ failed, headline, reason }) => {
    const message = escapeAttribute(`${failed} of ${total} runs failed: ${headline} (${reason})`);
    return `      <flakyFailure message="${message}" type="accepted"/>`;
  });
  const end = [...accepted, ...retriedElement(row), ...notes, "    </testcase>"];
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

function retriedElement({ flaky, total }: Row): readonly string[] {
  if (flaky === undefined) return [];
  const message = `${flaky.count} of ${total} runs passed only on a retry: ${flaky.reason}`;
  return [`      <flakyFailure message="${escapeAttribute(message)}" type="retried"/>`];
}
