// The stage of a command in which its runs are executed and counted.

import { UserError } from "@raft-stress/system/exit-codes";
import type { InterruptWatcher } from "@raft-stress/system/interrupt";
import { TimeShares } from "../jobs/time-shares.ts";
import { causesOfRun } from "../results/cause-count.ts";
import { longRunLimit } from "../results/long-runs.ts";
import type { EndReason, RunFinished } from "../results/run-result.ts";
import { isTrialRun } from "../results/run-result.ts";
import { count } from "../results/tally.ts";
import type { Command } from "../running/command.ts";
import type { CurrentRun } from "../running/executor.ts";
import { describeLoss } from "../running/lost-run.ts";
import type { RunListener } from "../running/reporter.ts";
import { Runner } from "../running/runner.ts";
import {
  interruptedRuns,
  stoppedRuns,
  watchSlowRuns,
  watchUnusualRuns,
} from "../running/slow-runs.ts";
import { warningLines, withRunInWarnings } from "../running/warnings.ts";
import type { FailedCode } from "./control/failed-code.ts";
import type { RunRecorder } from "./run-recorder.ts";
import { addReadFiles } from "./tested-code/read-files.ts";
import { TimeSinks } from "./time-sinks.ts";

interface RunObservers {
  readonly listener: RunListener;
  readonly record: RunRecorder;
  readonly failedCode: FailedCode;
}

/** Executes the runs until all are done, a signal arrives or a limit is reached. */
export async function executeRuns(
  command: Command,
  { listener, record, failedCode }: RunObservers,
  interruption: InterruptWatcher,
): Promise<EndReason> {
  const { session, goal, tally, order, backend, logs, saveLog, known } = command;
  const { options, output } = session;
  const printed = new Set<string>();
  const printWarnings = () => {
    for (const fact of backend.executor.takeFacts?.() ?? []) tally.facts.add(fact);
    for (const warning of warningLines(tally, "afterRuns")) {
      if (!printed.has(warning)) output.notify(`raft-stress: ${warning}`);
      printed.add(warning);
    }
  };
  const onRound = () => {
    listener.onRound();
    printWarnings();
  };
  if (backend.furtherRuns)
    for (const i of session.tests.keys()) order.extend(i, -order.expected(i));
  const sharesTime = options.for !== undefined && command.subject.checkout && !options.sequential;
  const { hasLongRuns } = session.commandLine.subjectTypeOf(options);
  const sinks = new TimeSinks();
  const runner = new Runner({
    ...session,
    ...goal,
    executor: backend.executor,
    seedOf: backend.seedOf,
    order: sharesTime
      ? new TimeShares(order, options.for!, options.loop ? onRound : undefined)
      : order,
    failedBefore: tally.tests.map((test) => known.unacceptedBefore(test)),
    isAccepted: (test, result) => known.isAccepted(test, result),
    save(result, test, startedBefore) {
      const mayNeedNoLog = result.outcome !== "pass" || result.reported !== undefined;
      if (mayNeedNoLog && !known.needsLog(test, result, tally.tests[test]!, options))
        return undefined;
      const finishedBefore = tally.passed + tally.failed;
      // Workers that the user has not asked for must not change the names of logs.
      const number = startedBefore === undefined ? finishedBefore : tally.before + startedBefore;
      const path = saveLog(result, `${number}`);
      if (path !== undefined) backend.saved?.(result, logs.directory);
      return path;
    },
    onRun(run) {
      const { outcome, readFiles, variableHashes } = run.result;
      if (readFiles) addReadFiles(session, readFiles);
      if (outcome !== "pass") failedCode.record(session.tests[run.test]!.name, variableHashes);
      backend.onRun?.(run.result);
      const decided = new Set(backend.takeDecided?.());
      if (decided.size > 0)
        for (const [i, { name }] of session.tests.entries()) if (decided.has(name)) order.drop(i);
      const isAccepted = countRun(command, run);
      listener.onRun(run, isAccepted);
      record.add(run);
      if (outcome !== "pass" && !isAccepted) listener.onFailure(run);
      const sink = hasLongRuns && !options.quiet ? sinks.add(run.result) : undefined;
      if (sink !== undefined) output.notify(`raft-stress: ${sink}`);
    },
    onRound,
    extendOrder: (signal) => extendOrder(command, signal),
  });
  let located: Promise<readonly CurrentRun[]> | undefined;
  interruption.onSignal(() => {
    countSeenFailures(command, runner);
    located ??= stoppedRuns(backend.executor);
    runner.interrupt();
  });
  const slowMs = options.slow ?? (options.keepHung ? goal.timeoutMs : undefined);
  const notify = options.quiet ? () => {} : output.notify;
  const slowRunTimer =
    slowMs === undefined
      ? watchUnusualRuns(backend.executor, (test) => longRunLimit(tally, test), notify)
      : watchSlowRuns(backend.executor, slowMs, output.notify);
  // Otherwise failed trial runs are counted last, so that the tests can find their causes first.
  if (options.bail || options.loop) countSeenFailures(command, runner);
  const reason = await runner
    .run()
    .catch((error: unknown) => {
      countSeenFailures(command, runner);
      return reportPartialResults(error, command);
    })
    .finally(() => {
      clearInterval(slowRunTimer);
      listener.onRunsEnded();
    });
  for (const line of interruptedRuns((await located) ?? [])) output.notify(line);
  countSeenFailures(command, runner);
  const loss = runner.unexplainedLoss;
  if (loss !== undefined)
    session.warn(`${describeLoss(loss)}, and its runs were not all repeated`, "omission");
  printWarnings();
  return reason;
}

/** Adds a run to the tally. Returns whether it is an accepted failure. */
function countRun({ session, tally, backend, known }: Command, run: RunFinished): boolean {
  const result = known.groupByPattern(run.test, run.result);
  count(tally, { ...run, result: withRunInWarnings(result, run.log, backend) });
  const isFailure = result.outcome !== "pass";
  const isAccepted = isFailure && known.isAccepted(run.test, run.result);
  if (isFailure) known.addCode(run.test, result, tally.tests[run.test]!);
  const doubt = session.request.doubt?.(run.result, backend.origin);
  if (doubt) tally.facts.add({ kind: "note", qualifies: "limits", text: doubt });
  return isAccepted;
}

/** Adds the runs that a check of a fix asks for, or that show if an accepted test still passes. */
async function extendOrder({ session, backend, order, tally }: Command, signal: AbortSignal) {
  const further = await backend.furtherRuns?.(signal);
  // The runs of a shard are fixed, and --for has its own order.
  const mayAdd = session.ranges === undefined && session.options.for === undefined;
  for (const [i, { name }] of session.tests.entries()) {
    const isUndecided = mayAdd && session.acceptance?.isUndecided(tally.tests[i]!);
    const runs = further?.get(name) ?? (isUndecided ? 1 : 0);
    if (runs > 0) order.extend(i, runs);
  }
}

/**
 * Counts the failures that no batch has reported. Trial runs that pass are not counted, so one that
 * fails would distort the rate of a cause that its test has already. It is then left out.
 */
function countSeenFailures({ session, backend, tally, known }: Command, runner: Runner): void {
  backend.executor.takeFailures?.((result) => {
    const test = session.tests.findIndex(({ name }) => name === result.job.test);
    // --watch may repeat only some of the selected tests.
    if (test === -1) return;
    const causes = causesOfRun(known.groupByPattern(test, result));
    const isNew = causes.some((it) => !it.isSecondary && !tally.tests[test]!.causes.has(it.cause));
    const { trialAcceptance } = session;
    const isIgnored = trialAcceptance && known.isAcceptedForAnyTest(trialAcceptance, test, result);
    if (!isTrialRun(result) || (isNew && !isIgnored)) runner.count(test, result);
  });
}

/**
 * Turns an error that stops the runs into a warning, so that the finished runs are still reported.
 */
async function reportPartialResults(
  error: unknown,
  { session, tally, backend }: Command,
): Promise<EndReason> {
  if (!(error instanceof UserError) || tally.passed + tally.failed === tally.before) throw error;
  session.warn(`${error.message}; these are the results of the finished runs`, "omission");
  // Close the executor first: writing the reports may need the file descriptors that its runs hold.
  await backend.executor.close();
  return "interrupted";
}
