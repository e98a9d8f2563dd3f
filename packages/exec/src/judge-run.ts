// Judges a run by combining the command's exit status with its test runner's report.

import type { Judgement, ProcessExit } from "@raft-stress/processes";
import {
  causeOf,
  exitStatusSuffix,
  foundBy,
  isRunnerSummary,
  lastError,
  lastErrorLine,
  prefixed,
  type RunFailure,
  runFailure,
  unspecificCause,
  type Verdict,
  verdict,
  withContext,
} from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { Project } from "@raft-stress/runner/results";
import { laterTests, unusableReport } from "@raft-stress/runner/results";
import { plainText } from "@raft-stress/system/plain-text";
import { withFact, withRetries, withSummary } from "./doubtful-pass.ts";
import {
  failuresWithStacks,
  joinFailures,
  locatedFailures,
  narrowFailures,
} from "./failures/failures.ts";
import { withPythonStack } from "./failures/python-hang.ts";
import { replacing, withContinuation, withWholeMessage } from "./failures/unknown-format.ts";
import type { Invocation } from "./invocation.ts";
import type { TestCase } from "./junit/xml.ts";
import { type Printed, readOutput, writtenReport } from "./run-report.ts";
import type { RunnerReport } from "./runner-report.ts";

interface EndedRun extends Pick<ProcessExit, "exitCode" | "timedOut">, Invocation {
  /** The verdict for the process as a whole. */
  readonly whole: Verdict;
  /** Returns the verdict that it would have with exit status 1. */
  readonly asFailed: () => Verdict;
  readonly output: string;
  readonly isCut?: boolean;
  /** See `JunitReader`. Undefined if the command has no `{junit}`. */
  readonly junit?: readonly TestCase[] | string | undefined;
  /** Whether a test that passes only on a retry counts as failed. */
  readonly failOnFlaky?: boolean;
}

export function judgeRun(run: EndedRun, project: Project): Judgement {
  const printed = readOutput(run.output, run, project);
  const { summary } = printed;
  const judged = judgeResults(run, printed, project);
  const hasExited = run.exitCode !== undefined && !run.timedOut;
  const isUnfinished = judged.outcome !== "pass" && summary?.unfinished;
  const hasEnded =
    hasExited && !isUnfinished && !judged.isSkipped && judged.failure?.kind !== "no-test";
  // A failed test has run too. Some runners count other failures, so only one is certain.
  const counts: readonly CommandFact[] =
    summary?.packages === 0
      ? [
          { kind: "runnerTests", tests: summary.passed + Math.min(1, summary.failed) },
          { kind: "runnerSkips", tests: summary.skipped },
        ]
      : [];
  return { ...counts.reduce(withFact, judged), evidence: { code: "user", hasEnded, checks: [] } };
}

function judgeResults(run: EndedRun, printed: Printed, project: Project): Judgement {
  const { junit, exitCode } = run;
  const { summary } = printed;
  if (typeof junit === "string") {
    const whole = withDetails(run, project);
    const { crash } = writtenReport([], printed, false, project);
    return withoutReport(crash && whole.failure ? { ...whole, failure: crash } : whole, junit);
  }
  const report = junit ? writtenReport(junit, printed, exitCode === 0, project) : printed.report;
  const isHidden = run.whole.outcome === "pass" && hasHiddenFailure(run, printed, report);
  const ended = isHidden ? { ...run, whole: run.asFailed() } : run;
  const whole = withDetails(ended, project);
  const found = report ? judgeReport(ended, whole, report) : withoutCases(ended, whole, project);
  const judged = withRetries(withoutExcluded(found, printed, run), run, summary);
  if (isHidden) return withFact(judged, hiddenFailure);
  return judged.outcome === "pass" ? withSummary(judged, printed, run) : judged;
}

/** Reports whether a runner has printed a failure that no JUnit report accounts for. */
function hasHiddenFailure({ junit }: EndedRun, { summary }: Printed, report?: RunnerReport) {
  if (junit && report!.cases.some(({ failure, retried }) => failure ?? retried)) return false;
  return summary !== undefined && summary.failed + (report?.errors?.length ?? 0) > 0;
}

/** Leaves out the skipped tests if a filter makes a runner report excluded tests as skipped. */
function withoutExcluded(judged: Judgement, { runners }: Printed, run: EndedRun): Judgement {
  const { reported } = judged;
  if (!reported || !runners.some(({ filter }) => filter?.test(run.command))) return judged;
  const cases = reported.cases.filter(({ isSkipped }) => !isSkipped);
  return { ...judged, reported: { ...reported, cases } };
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
  return {
    outcome: whole.outcome === "pass" ? "fail" : whole.outcome,
    failure: commandFailure ?? failed!.failure!,
    reported: { ...reported, explainsFailure: commandFailure === undefined },
    ...(report.mayOmitFailures && { facts: [unknownRunner] }),
    ...(report.hasStopped && { lostChecks: [laterTests] }),
  };
}

const unknownRunner = { kind: "unknownRunner" } as const;

/** Improves the guessed cause of a command whose runner does not report each test. */
function withoutCases(run: EndedRun, whole: Judgement, project: Project): Judgement {
  const exitStatus = whole.failure?.context.exitStatus;
  if (exitStatus === undefined) return whole;
  const output = plainText(run.output);
  const [located] = whole.failure!.id?.location ? [] : locatedFailures(output, project);
  const failure = located
    ? narrowFailures(whole.failure!, [withStatus(located, exitStatus)])[0]!
    : whole.failure!;
  if (output.split("\n").some((line) => isRunnerSummary(line.trim()))) {
    // The status may be the number of failed tests, so it belongs to none of them.
    const tests = failuresWithStacks(output, project).map((each) => replacing(failure, each));
    const all = exitStatus < firstAbnormalStatus ? tests : [...tests, failure];
    return { ...whole, failure: joinFailures(all) ?? failure, facts: [unknownRunner] };
  }
  const line = lastErrorLine(output);
  const isGuessed = !failure.id?.location && line && causeOf(line).cause === failure.id?.message;
  const longer = isGuessed ? withWholeMessage(failure, withContinuation(output, line)) : failure;
  const isSame = longer.cause === failure.cause;
  return { ...whole, failure: isSame ? failure : withStatus(longer, exitStatus) };
}

/** The exit statuses with which pipes, runners and `make` end after failed tests. */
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
  return withStatus(runFailure({ kind: "failed", ...found }), exitCode);
}

function withDetails({ whole, exitCode, timedOut, output }: EndedRun, project: Project): Judgement {
  const { failure } = whole;
  if (failure === undefined) return whole;
  if (timedOut) return { ...whole, failure: withPythonStack(failure, output, project) };
  if (exitCode === undefined || failure.context.exitStatus === undefined) return whole;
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
  return { ...withContext(failure, { exitStatus: exitCode }), reason, cause, further };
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
