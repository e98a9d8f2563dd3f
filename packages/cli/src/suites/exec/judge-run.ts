// Combines how a command has ended with what its test runner has reported.
import {
  causeOf,
  foundBy,
  lastError,
  prefixed,
  type RunFailure,
  unspecificCause,
  type Verdict,
  verdict,
} from "@raft-stress/harness/failure";
import { plainText } from "@raft-stress/harness/results";
import { exitStatusSuffix } from "../../fingerprint/message.ts";
import type { Project } from "../../fingerprint/project.ts";
import { unusableReport } from "../../results/cause-count.ts";
import type { CaseResult } from "../../results/run-result.ts";
import type { Ending } from "../output/outcome.ts";
import type { Judgement } from "../process/target.ts";
import { readCargo } from "./runners/cargo.ts";
import { joinFailures } from "./runners/failures.ts";
import { readPytest } from "./runners/pytest.ts";
import { withPythonStack } from "./runners/python-hang.ts";
import { joinReports, type RunnerReport } from "./runners/report.ts";
import { readVitest } from "./runners/vitest.ts";

interface EndedRun extends Pick<Ending, "exitCode" | "timedOut"> {
  /** The verdict for the process as a whole. */
  readonly whole: Verdict;
  readonly output: string;
  /** See `JunitReader`. Undefined if the command has no `{junit}`. */
  readonly junit?: readonly CaseResult[] | string | undefined;
}

export function judgeRun(run: EndedRun, project: Project): Judgement {
  const { junit } = run;
  const whole = withDetails(run, project);
  if (typeof junit === "string") return withoutReport(whole, junit);
  const printed = readOutput(run.output, project);
  // The output still matters: vitest leaves unhandled errors out of its report.
  const report = junit
    ? { ...printed, cases: junit, isComplete: true, hasUnnamed: false }
    : printed;
  if (report === undefined) return whole;
  const { cases, hasUnnamed = false } = report;
  const failed = cases.find(({ failure }) => failure !== undefined);
  const reported = { cases, hasUnnamed, explainsFailure: false };
  if (whole.outcome === "pass" && !junit)
    return failed ? { ...whole, facts: [ignoredFailure(failed)] } : { ...whole, reported };
  if (whole.outcome === "pass" && !failed) {
    if (cases.length === 0) return withoutReport(whole, "it has no test");
    return { ...whole, reported, isSkipped: cases.every(({ isSkipped }) => isSkipped) };
  }
  const own = failureOutsideTests(run, whole, report);
  // Without a location, the verdict has found only the runner's summary.
  const isLocated = whole.failure?.id?.location !== undefined;
  return {
    outcome: whole.outcome === "pass" ? "fail" : whole.outcome,
    failure: own ?? (isLocated ? run.whole.failure! : failed!.failure!),
    reported: { ...reported, explainsFailure: own === undefined },
    ...(report.hasStopped && {
      lostChecks: ["any tests after the failure that stopped the runner"],
    }),
  };
}

function readOutput(output: string, project: Project): RunnerReport | undefined {
  // Most commands are none of these runners, and their output may be long.
  if (!/running \d+ test| RUN |test session starts| in \d+\.\d+s/.test(output)) return undefined;
  // Rust's test binaries also select a character set when they end a colour.
  const text = plainText(output.replaceAll("\u001b(B", ""));
  return joinReports([readCargo, readPytest, readVitest].map((read) => read(text, project)));
}

/** The exit statuses with which vitest and pytest, make, and Cargo report failed tests. */
const statusesOfFailedTests = [1, 2, 101];
/** Those from here on come from `timeout`, a shell or a signal, whatever the runner is. */
const firstAbnormalStatus = 124;

/** Returns what the failed tests do not explain. Accepting them must not hide it. */
function failureOutsideTests(run: EndedRun, whole: Judgement, report: RunnerReport) {
  const { exitCode, timedOut, junit, output } = run;
  if (timedOut || exitCode === undefined) return whole.failure;
  const error = joinFailures(report.errors ?? []);
  if (error !== undefined) return withStatus(error, exitCode);
  if (report.cases.every(({ failure }) => failure === undefined)) return whole.failure;
  const isUsual = junit ? exitCode < firstAbnormalStatus : statusesOfFailedTests.includes(exitCode);
  if (isUsual && report.isComplete) return undefined;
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

/** A crash after the usual error message is another failure. Status 1 goes without saying. */
function withStatus(failure: RunFailure, exitCode: number): RunFailure {
  const suffix = ` (exit status ${exitCode})`;
  const reason = failure.reason.replace(exitStatusSuffix, "") + suffix;
  const cause = exitCode === 1 ? failure.cause : failure.cause + suffix;
  return { ...failure, reason, cause, exitStatus: exitCode };
}

function withoutReport({ outcome, failure }: Judgement, why: string): Judgement {
  const found = foundBy(unusableReport.check, unusableReport.cause, causeOf(why));
  if (failure === undefined) return verdict("failed", found);
  const cause = `${found.cause}; ${failure.cause}`;
  const reason = `${found.reason}; ${failure.reason}`;
  return { outcome, failure: { ...failure, id: found.id, cause, reason } };
}

/** A script may expect or retry a failure, so the exit status decides unless there is a report. */
function ignoredFailure({ name }: CaseResult) {
  const text =
    `the command exited with status 0, so the run counts as passed, but its output says that ` +
    `${name} failed. A pipe can hide the status of a test runner; with {junit}, such a run fails`;
  return { kind: "warning", key: "ignored failure", text } as const;
}
