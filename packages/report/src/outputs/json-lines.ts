import { nonEmpty } from "@raft-stress/results";
import { publicFailure } from "@raft-stress/results/convert";
import { qualificationKinds } from "@raft-stress/results/facts";
import {
  formatJsonLine,
  type JsonSummary,
  type JsonTest,
  type JsonTestName,
} from "@raft-stress/results/json";
import type { CommandGoal, Session } from "@raft-stress/runner";
import { changeLine, type HistoryReport, returnLine } from "@raft-stress/runner/history";
import type { CaseResult, RunFinished } from "@raft-stress/runner/results";
import { caseName, flakyCases } from "@raft-stress/runner/results";
import { ownVersion } from "@raft-stress/system/installation";
import type { Report, Row, TestReport } from "../report.ts";
import type { ClosingOptions } from "./closing-options.ts";

type Started = Pick<Session, "options" | "settings" | "tests" | "seed" | "subject">;

/** Returns the line for the start of a command. */
export function startLine(
  { options, settings, tests, seed, subject }: Started,
  goal: CommandGoal,
): string {
  return formatJsonLine({
    type: "start",
    seed,
    tests: tests.map(({ name }) => name),
    iterations: goal.iterations,
    workers: options.workers,
    clock: settings.clock,
    raft: subject,
    version: ownVersion(),
    node: process.versions.node,
    ...(options.loop && { loop: true }),
    ...(options.race && { race: true }),
  });
}

/** Returns the line for a run. */
export function runLine({
  result,
  log,
  isAccepted,
  replay,
}: RunFinished & { isAccepted?: boolean; replay?: string | undefined }): string {
  const { job, outcome, failure, external } = result;
  return formatJsonLine({
    type: "run",
    test: job.test,
    iteration: job.iteration,
    seed: job.seed,
    outcome: result.isSkipped ? "skip" : outcome,
    ...(failure && publicFailure(failure)),
    failedCases: casesWith(result.reported?.cases ?? [], "failure"),
    flakyCases: casesWith(flakyCases(result), "retried"),
    accepted: isAccepted || undefined,
    schedule: result.schedule,
    excused: result.excused,
    onFastMachine: result.onFastMachine,
    withoutRaceDetector: result.lacksRaceDetector,
    lostChecks: result.lostChecks?.length ? result.lostChecks : undefined,
    log,
    replay,
    seconds: round(result.seconds, 6),
    realMs: round(result.realMs, 3),
    servers: result.servers,
    rpcs: result.rpcs,
    bytes: result.bytes,
    commands: result.commands,
    events: result.events,
    traceHash: result.traceHash || null,
    ...(external && {
      userMs: result.userMs,
      systemMs: result.systemMs,
      load: round(external.load, 2),
      beside: external.beside,
      underLoad: external.underLoad,
      command: outcome === "pass" ? undefined : external.command,
    }),
  });
}

function casesWith(cases: readonly CaseResult[], field: "failure" | "retried") {
  const found = cases.filter((each) => each[field] !== undefined);
  return nonEmpty(found.map((each) => ({ test: caseName(each), ...publicFailure(each[field]!) })));
}

/** Returns the line for the end of a command. */
export function summaryLine(report: Report, ending: ClosingOptions): string {
  const { reason, wallSeconds, skippedInvariants, status, unmet = [] } = ending;
  const { result, tests } = report;
  return formatJsonLine({
    type: "summary",
    passed: result.passed,
    failed: result.failed,
    skipped: result.skipped || undefined,
    interrupted: reason === "interrupted",
    status,
    ...(unmet.length > 0 && { shortfalls: unmet.map(({ text }) => text) }),
    qualifications: report.qualifications.map(({ kind, text, tests }) => ({
      kind,
      text,
      ...(tests && { tests }),
      strict: qualificationKinds[kind].strict !== "never",
    })),
    history: ending.historyReport && historyFields(ending.historyReport),
    chance: report.chance,
    fixes: ending.fixVerdicts,
    wallSeconds: round(wallSeconds, 3),
    virtualSeconds: round(
      tests.reduce((sum, { figures }) => sum + (figures.seconds?.sum ?? 0), 0),
      3,
    ),
    skippedInvariants,
    ...report.totals,
    ...(ending.accepted && { accepted: tests.flatMap(acceptedFailures) }),
    tests: tests.map((test) => ({
      ...countFields(test),
      ...(timeFields(test) ?? { mean: 0, sd: 0 }),
      lostChecks: test.lostChecks,
      stateChecks: test.stateChecks,
      cases: nonEmpty(test.cases.map((each) => ({ ...countFields(each), ...timeFields(each) }))),
      reached: test.reached,
    })),
  });
}

function historyFields(report: HistoryReport): object {
  const { isFirst, isRepeat, isOmitted, changes, returned = [] } = report;
  return {
    compared: !isFirst && !isRepeat,
    complete: !isOmitted,
    changes: changes.map((change) => ({
      kind: change.newCause === undefined ? "higherRate" : "newCause",
      test: change.now.test,
      cause: change.newCause,
      failed: change.now.failed,
      total: change.now.total,
      before: {
        failed: change.before.failed,
        total: change.before.total,
        nights: change.nights,
        commit: change.since,
      },
      text: changeLine(change),
    })),
    ...(returned.length > 0 && {
      returned: returned.map((each) => ({
        test: each.now.test,
        cause: each.cause,
        lastSeen: each.lastSeen.commit,
        lastAbsent: each.without.at(-1)!.commit,
        text: returnLine(each),
      })),
    }),
  };
}

function countFields({ test, failed, total, skipped, flaky }: Row): JsonTest {
  return { test, failed, total, skipped: skipped || undefined, flaky: flaky?.count };
}

function timeFields({ figures: { seconds } }: Row) {
  return seconds && { mean: round(seconds.mean, 4), sd: round(seconds.deviation, 4) };
}

export function testFields({ test, command }: Pick<Row, "test" | "command">): JsonTestName {
  return command === undefined ? { test } : { test: command, case: test };
}

function acceptedFailures(test: TestReport): NonNullable<JsonSummary["accepted"]> {
  const own = test.accepted.map(({ cause, failed, reason }) => ({
    ...testFields(test),
    cause,
    failed,
    reason,
  }));
  return [...own, ...test.cases.flatMap(acceptedFailures)];
}

function round(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}
