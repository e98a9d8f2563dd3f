// Judges a run by combining the command's exit status with its test runner's report.

import {
  causeOf,
  exitStatusSuffix,
  foundBy,
  isRunnerSummary,
  lastError,
  lastErrorLine,
  plainText,
  prefixed,
  type RunFailure,
  unspecificCause,
  type Verdict,
  verdict,
} from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { unusableReport } from "../../results/cause-count.ts";
import type { Project } from "../../results/fingerprint/project.ts";
import { laterTests } from "../../results/qualifications/lost-checks.ts";
import type { ProcessExit } from "../process/outcome.ts";
import type { Judgement } from "../process/target.ts";
import { withFact, withRetries, withSummary } from "./doubtful-pass.ts";
import { printedReport, runnerText, writtenReport } from "./run-report.ts";
import {
  failuresWithStacks,
  joinFailures,
  locatedFailures,
  narrowFailures,
} from "./runners/failures.ts";
import { goFailure, goTestExit, namedGoTests } from "./runners/go-output.ts";
import type { TestCase } from "./runners/junit-xml.ts";
import { withPythonStack } from "./runners/python-hang.ts";
import type { RunnerReport } from "./runners/report.ts";
import { readRunnerNotes } from "./runners/runner-notes.ts";
import { replacing, withContinuation, withWholeMessage } from "./runners/unknown-format.ts";
import type { OutputSource, Summary } from "./summary/counts.ts";
import { readSummary } from "./summary/summary.ts";

interface EndedRun extends Pick<ProcessExit, "exitCode" | "timedOut">, OutputSource {
  /** The verdict for the process as a whole. */
  readonly whole: Verdict;
  /** Returns the verdict that it would have with exit status 1. */
  readonly asFailed: () => Verdict;
  readonly output: string;
  /** See `JunitReader`. Undefined if the command has no `{junit}`. */
  readonly junit?: readonly TestCase[] | string | undefined;
  /** Whether a test that passes only on a retry counts as failed. */
  readonly failOnFlaky?: boolean;
}

export function judgeRun(run: EndedRun, project: Project): Judgement {
  const summary = readSummary(runnerText(run.output), run);
  const judged = judgeResults(run, summary, project);
  const hasExited = run.exitCode !== undefined && !run.timedOut;
  const hasEnded =
    hasExited && !summary?.unfinished && !judged.isSkipped && judged.failure?.kind !== "no-test";
  // A failed test has run too. Some runners count other failures, so only one is certain.
  const counts: readonly CommandFact[] = summary
    ? [
        { kind: "runnerTests", tests: summary.passed + Math.min(1, summary.failed) },
        { kind: "runnerSkips", tests: summary.skipped },
      ]
    : [];
  const { passed, failed } = namedGoTests(run.output);
  const isFailed = judged.outcome !== "pass" && judged.reported === undefined;
  const names = isFailed ? failed.map((name) => ({ kind: "failedTest", name }) as const) : [];
  return {
    ...[...counts, ...names].reduce(withFact, judged),
    ...(passed.length > 0 && { passedTests: passed }),
    evidence: { code: "user", hasEnded, checks: [] },
  };
}

function judgeResults(run: EndedRun, summary: Summary | undefined, project: Project): Judgement {
  const { junit, output, exitCode } = run;
  if (typeof junit === "string") {
    const whole = withDetails(run, project);
    const { crash } = readRunnerNotes(plainText(output));
    return withoutReport(crash && whole.failure ? { ...whole, failure: crash } : whole, junit);
  }
  const report = junit
    ? writtenReport(junit, output, exitCode === 0, project)
    : printedReport(output, project);
  const isHidden = run.whole.outcome === "pass" && hasHiddenFailure(run, summary, report);
  const ended = isHidden ? { ...run, whole: run.asFailed() } : run;
  const whole = withDetails(ended, project);
  const found = report ? judgeReport(ended, whole, report) : withoutCases(ended, whole, project);
  if (isHidden) return withFact(withRetries(found, run, summary), hiddenFailure);
  const judged = withRetries(found, run, summary);
  return judged.outcome === "pass" && summary ? withSummary(judged, summary, run) : judged;
}

/** Reports whether a runner has printed a failure that no JUnit report accounts for. */
function hasHiddenFailure({ junit }: EndedRun, summary?: Summary, report?: RunnerReport): boolean {
  if (junit && report!.cases.some(({ failure, retried }) => failure ?? retried)) return false;
  return summary !== undefined && summary.failed + (report?.errors?.length ?? 0) > 0;
}

const hiddenFailure = {
  kind: "note",
  text: "the command exited with status 0, but its test runner has reported a failure",
} as const;

function judgeReport(run: EndedRun, whole: Judgement, report: RunnerReport): Judgement {
  const { cases, hasUnnamed = false, crash } = report;
  const failed = cases.find(({ failure }) => failure !== undefined);
  const reported = { cases, hasUnnamed, explainsFailure: false };
  // The summary has no failure, so a failed test belongs to a runner that a test has started.
  if (whole.outcome === "pass" && !run.junit) return failed ? whole : { ...whole, reported };
  if (whole.outcome === "pass" && !failed && !crash) {
    if (cases.length === 0) return withoutReport(whole, "it has no test");
    return { ...whole, reported, isSkipped: cases.every(({ isSkipped }) => isSkipped) };
  }
  const outside = failureOutsideTests(run, whole, report);
  const commandFailure =
    crash && outside && !run.timedOut ? narrowFailures(outside, [crash])[0] : (outside ?? crash);
  // Without a location, the verdict contains only the runner's summary.
  const isLocated = whole.failure?.id?.location !== undefined;
  return {
    outcome: whole.outcome === "pass" ? "fail" : whole.outcome,
    failure: commandFailure ?? (isLocated ? run.whole.failure! : failed!.failure!),
    reported: { ...reported, explainsFailure: commandFailure === undefined },
    ...(report.mayOmitFailures && { facts: [unknownRunner] }),
    ...(report.hasStopped && { lostChecks: [laterTests] }),
  };
}

const unknownRunner = { kind: "unknownRunner" } as const;

function withoutCases(run: EndedRun, whole: Judgement, project: Project): Judgement {
  const judged = withBetterCause(run, whole, project);
  const { failure } = judged;
  if (failure?.exitStatus === undefined) return judged;
  const [output, exitStatus] = [plainText(run.output), failure.exitStatus];
  if (output.split("\n").some((line) => isRunnerSummary(line.trim()))) {
    const all = failuresWithStacks(output, project).map((each) =>
      replacing(failure, withStatus(each, exitStatus)),
    );
    return { ...judged, failure: joinFailures(all) ?? failure, facts: [unknownRunner] };
  }
  const line = lastErrorLine(output);
  const isGuessed = !failure.id?.location && line && causeOf(line).cause === failure.id?.message;
  const longer = isGuessed ? withWholeMessage(failure, withContinuation(output, line)) : failure;
  return longer.cause === failure.cause
    ? judged
    : { ...judged, failure: withStatus(longer, exitStatus) };
}

/**
 * For a command without per-test results, replaces the guessed cause if the output has a better
 * one.
 */
function withBetterCause(run: EndedRun, whole: Judgement, project: Project): Judgement {
  const { failure } = whole;
  if (failure?.exitStatus === undefined) return whole;
  const output = plainText(run.output);
  const location = failure.id?.location;
  const better = location
    ? goFailure(output, project)
    : (locatedFailures(output, project)[0] ?? goTestExit(output));
  if (better === undefined) return whole;
  const found = withStatus(better, failure.exitStatus);
  if (location && better.id.location === location)
    return { ...whole, failure: { ...failure, ...(found.further && { further: found.further }) } };
  return { ...whole, failure: narrowFailures(failure, [found])[0]! };
}

/** The exit statuses after failed tests: of a pipe, of vitest and pytest, of make, and of Cargo. */
const statusesOfFailedTests = [0, 1, 2, 101];
/**
 * Exit statuses of 124 and above come from `timeout`, a shell or a signal, not from the test
 * runner.
 */
const firstAbnormalStatus = 124;

/**
 * Returns a failure that the failed tests do not explain, so that accepting them cannot hide it.
 */
function failureOutsideTests(run: EndedRun, whole: Judgement, report: RunnerReport) {
  const { exitCode, timedOut, junit, output } = run;
  if (timedOut || exitCode === undefined) return whole.failure;
  const error = joinFailures(report.errors ?? []);
  if (error !== undefined) return withStatus(error, exitCode);
  if (report.cases.every(({ failure }) => failure === undefined)) return whole.failure;
  const isNormalStatus = junit
    ? exitCode < firstAbnormalStatus
    : statusesOfFailedTests.includes(exitCode);
  if (isNormalStatus && report.isComplete) return undefined;
  const last = lastError(plainText(output)) ?? unspecificCause("no output");
  const found = prefixed("the command also failed outside its reported tests", last);
  return withStatus({ kind: "failed", ...found }, exitCode);
}

function withDetails({ whole, exitCode, timedOut, output }: EndedRun, project: Project): Judgement {
  const { failure } = whole;
  if (failure === undefined) return whole;
  if (timedOut) return { ...whole, failure: withPythonStack(failure, output, project) };
  if (exitCode === undefined || failure.exitStatus === undefined) return whole;
  return { ...whole, failure: withStatus(failure, exitCode) };
}

/**
 * Adds the exit status, because a crash after the usual error message is a different failure.
 * Status 1 is omitted from the cause.
 */
function withStatus(failure: RunFailure, exitCode: number): RunFailure {
  const suffix = ` (exit status ${exitCode})`;
  const reason = failure.reason.replace(exitStatusSuffix, "") + suffix;
  const cause = exitCode === 1 ? failure.cause : failure.cause + suffix;
  const further = failure.further?.map((it) => (it.isSecondary ? withStatus(it, exitCode) : it));
  return { ...failure, reason, cause, exitStatus: exitCode, ...(further && { further }) };
}

function withoutReport({ outcome, failure }: Judgement, why: string): Judgement {
  const found = foundBy(unusableReport.check, unusableReport.cause, causeOf(why));
  if (failure === undefined) return verdict("failed", found);
  const cause = `${found.cause}; ${failure.cause}`;
  // After a timeout, put the timeout first: the unfinished report is only a consequence of it.
  const reasons = [found.reason, failure.reason];
  const reason = (outcome === "timeout" ? reasons.toReversed() : reasons).join("; ");
  return { outcome, failure: { ...failure, id: found.id, cause, reason } };
}
