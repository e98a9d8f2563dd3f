import type { Report } from "@raft-stress/report";
import { coverageKeys, invariantKeys, invariants } from "@raft-stress/results";
import { qualificationKinds } from "@raft-stress/results/facts";
import {
  formatJsonLine,
  type JsonCause,
  type JsonProof,
  type JsonSummary,
  type JsonTest,
  type JsonTestName,
  publicFailure,
  publicPart,
} from "@raft-stress/results/json";
import { ownVersion } from "../options/invocation.ts";
import { caseName, flakyCases } from "../results/cases.ts";
import { isFixable } from "../results/control.ts";
import { declaredSkips, unreachedGoals, unsupportedTests } from "../results/goals.ts";
import { changeLine, type HistoryReport } from "../results/history/changes.ts";
import { returnLine } from "../results/history/returns.ts";
import { assertionSummary } from "../results/qualifications/assertions.ts";
import { coveredSummary } from "../results/qualifications/covered.ts";
import { lostCheckCounts } from "../results/qualifications/lost-checks.ts";
import { stateSummary } from "../results/qualifications/state-checks.ts";
import type { CaseResult, RunFinished } from "../results/run-result.ts";
import { neededDelayOf, stalledRuns } from "../results/stalls.ts";
import {
  acceptedCauses,
  casesOf,
  causesOf,
  checkCountsOf,
  countsByName,
  rowsOf,
  type Tally,
  type TestTally,
} from "../results/tally.ts";
import type { CommandGoal } from "../running/goal.ts";
import type { Session } from "../running/request.ts";
import { causeBlock, fixedLines } from "./cause-block.ts";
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
export function summaryLine(report: Report, tally: Tally, ending: ClosingOptions): string {
  const { reason, wallSeconds, skippedInvariants, status, unmet = [] } = ending;
  const checks = checkCountsOf(tally);
  return formatJsonLine({
    type: "summary",
    passed: tally.passed,
    failed: tally.failed,
    ...(tally.skipped > 0 && { skipped: tally.skipped }),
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
    causes: nonEmpty(causeFields(report, tally)),
    chance: report.chance,
    fixes: ending.fixVerdicts,
    ...(tally.before > 0 && { before: tally.before }),
    wallSeconds: round(wallSeconds, 3),
    virtualSeconds: round(
      tally.tests.reduce((sum, { seconds }) => sum + seconds.sum, 0),
      3,
    ),
    checks: nonEmpty(checks) && checkFields(checks, skippedInvariants),
    skippedInvariants,
    lostChecks: lostCheckCounts(tally),
    covered: coveredSummary(tally),
    unreached: nonEmpty(unreachedGoals(tally)),
    skippedTests: nonEmpty(declaredSkips(tally)),
    unsupported: nonEmpty(unsupportedTests(tally)),
    assertions: assertionSummary(tally),
    proofs: nonEmpty(proofsOf(tally)),
    ...(ending.accepted && { accepted: acceptedFailures(tally) }),
    tests: tally.tests.map((test) => ({
      ...countFields(test),
      mean: round(test.seconds.mean, 4),
      sd: round(test.seconds.deviation, 4),
      lostChecks: lostCheckCounts(tally, test.test.name),
      stateChecks: stateSummary(tally, test.test.name),
      cases: nonEmpty(casesOf(test).map(countFields)),
      reached: nonEmpty(test.coverage) && countsByName(coverageKeys, test.coverage),
    })),
  });
}

const nonEmpty = <T>(items: readonly T[]) => (items.length > 0 ? items : undefined);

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

function countFields({ test, failed, total, skipped, flaky, seconds }: TestTally): JsonTest {
  return {
    test: test.name,
    failed,
    total,
    ...(skipped > 0 && { skipped }),
    flaky: flaky?.count,
    ...(seconds.count > 0 && { mean: round(seconds.mean, 4), sd: round(seconds.deviation, 4) }),
  };
}

/** `merge` writes no lines for runs, so the summary must say why they failed. */
function causeFields(report: Report, tally: Tally): readonly JsonCause[] {
  const counted = new Map(causesOf(tally).map((cause) => [cause.key, cause]));
  return report.causes.map((shown) => {
    const cause = counted.get(shown.key)!;
    const { text, count, tests, shortest } = cause;
    const { job, failure, log, control, comparison, leads } = shortest;
    const command = (name: string) => shown.commands.find(({ label }) => label === name)?.text;
    const fixed = isFixable(cause) ? report.fixed : undefined;
    return {
      cause: text,
      headline: shown.headline,
      standing: shown.standing,
      symptomOf: shown.root && counted.get(shown.root)!.text,
      id: failure?.id && publicPart("id", failure.id),
      reason: failure?.reason,
      failed: count,
      stalled: stalledRuns(cause) || undefined,
      neededDelayMs: neededDelayOf(cause, failure),
      control: control && publicPart("control", control),
      comparison: comparison && publicPart("comparison", comparison),
      leads: leads?.map((lead) => publicPart("lead", lead)),
      state: failure?.state && publicPart("state", failure.state),
      tests: tests.map(({ tally: { test }, found }) => ({
        ...testFields(test),
        failed: found.count,
      })),
      seed: job.seed,
      log,
      replay: command("replay")!,
      next: command("next"),
      fixed: fixed?.command,
      report: [...causeBlock(shown), ...fixedLines({ fixed })].join("\n"),
    };
  });
}

function testFields({ name, command }: TestTally["test"]): JsonTestName {
  return command === undefined ? { test: name } : { test: command, case: name };
}

function acceptedFailures(totals: Tally): JsonSummary["accepted"] {
  return rowsOf(totals).flatMap((tally) =>
    acceptedCauses(tally).map(({ cause, count, acceptedFor }) => ({
      ...testFields(tally.test),
      cause,
      failed: count,
      reason: acceptedFor!,
    })),
  );
}

/** Proofs go into the summary, because the experiments start after the run lines are written. */
function proofsOf(tally: Tally): readonly JsonProof[] {
  return causesOf(tally).flatMap(({ text, shortest: { job, failure, log } }) => {
    const { test, seed } = job;
    const { proof, plan } = failure ?? {};
    return proof ? { cause: text, test, seed, log, ...publicPart("proof", proof), plan } : [];
  });
}

function checkFields(counts: readonly number[], skipped: readonly string[] = []) {
  const names = invariantKeys.map((key) => invariants[key].name);
  const checks = countsByName(names, counts);
  for (const name of skipped) checks[name] = 0;
  return checks;
}

function round(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}
