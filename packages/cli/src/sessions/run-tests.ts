import { RunOrder } from "../jobs/order.ts";
import { TimeShares } from "../jobs/time-shares.ts";
import { isBareReplay } from "../options/settings.ts";
import { logWriter } from "../reports/log-writer.ts";
import { longRunLimit, slowTests } from "../reports/long-runs.ts";
import { openReportFiles } from "../reports/report-files.ts";
import { type PageWriter, type Reporting, startReporting } from "../reports/reporting.ts";
import { dropUnrecordedRuns } from "../reports/resumed-json.ts";
import { RunRecorder } from "../reports/run-recorder.ts";
import { TimeSinks } from "../reports/time-sinks.ts";
import { warningLines } from "../reports/warnings.ts";
import { KnownCauses } from "../results/accepted/known-causes.ts";
import { causesOfRun } from "../results/cause-count.ts";
import type { HistoryReport } from "../results/history/changes.ts";
import { directoryNameFor, LogStore } from "../results/log-store.ts";
import { type EndReason, isTrialRun, type RunResult } from "../results/run-result.ts";
import { extendedDirectory } from "../results/samples.ts";
import { hasFailed } from "../results/tally.ts";
import type { Command } from "../running/command.ts";
import { exitStatus, isIncomplete, unmetRequirements } from "../running/conclusion.ts";
import type { CurrentRun } from "../running/executor.ts";
import { goalOf } from "../running/goal.ts";
import { describeLoss } from "../running/lost-run.ts";
import { dryRun, openRequest, openSession } from "../running/open-session.ts";
import type { Investigations } from "../running/reduction.ts";
import type { Session, SessionRequest } from "../running/request.ts";
import { requestedChecks } from "../running/requested-checks.ts";
import type { UnmetRequirement } from "../running/requirements.ts";
import { Runner } from "../running/runner.ts";
import {
  interruptedRuns,
  stoppedRuns,
  watchSlowRuns,
  watchUnusualRuns,
} from "../running/slow-runs.ts";
import type { Suite } from "../running/suite.ts";
import { openSuite, subjectFor } from "../subjects/choose.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { type InterruptWatcher, watchForInterrupts } from "../terminal/interrupt.ts";
import { FailedCode } from "./control/failed-code.ts";
import { removeOldCopies } from "./control/old-copies.ts";
import { addReadFiles } from "./tested-code/read-files.ts";
import { markOutdatedRuns, reportOtherSettings, watchCode } from "./tested-code/tested-code.ts";

/**
 * Runs the tests of a request and reports the results, stage by stage. Returns the exit status.
 * Throws UserError.
 */
export async function runTests(request: SessionRequest, open = openSuite): Promise<number> {
  const opened = await openRequest(request);
  removeOldCopies();
  const interruption = watchForInterrupts();
  const suite = await open(opened);
  try {
    const tests = await testsToRun(suite, request);
    const session = await openSession(suite.opened, tests, suite.subject);
    const { options } = session;
    if (options.dryRun) return dryRun(session);
    const command = await startCommand(session, suite);
    const { subject } = command;
    const code = await watchCode(command, suite);
    markOutdatedRuns(command, code);
    reportOtherSettings(command);
    const failedCode = new FailedCode(command);
    await failedCode.joinControl();
    const record = new RunRecorder(command, code.atStart);
    // Open these only now: if another command owns the directory, its files must not be truncated.
    dropUnrecordedRuns(session);
    const files = openReportFiles(options, session.output.printReport);
    const reporting = startReporting(command, files, record);
    const reason = await executeRuns(command, reporting, interruption, (name, result) => {
      if (result.readFiles) addReadFiles(session, result.readFiles);
      if (result.outcome !== "pass") failedCode.note(name, result.variableHashes);
    });
    session.acceptance?.mark(command.tally);
    request.acceptCauses?.(command.tally);
    record.reason = reason;
    // There are no runs left to stop, and the results are still reported.
    interruption.onSignal(() => {});
    await failedCode.finish();
    const isInterrupted = reason === "interrupted";
    const { backend, tally } = command;
    // This must come first, because an edit during the runs is an unmet requirement.
    record.code = code.atEnd();
    const unmet = unmetAfterRuns(command);
    const packageDirectory = suite.sourceDirectory;
    // This marks the new causes, which are explained first.
    const historyReport = isInterrupted ? undefined : await recordHistory(command, unmet);
    const known = { unmet, historyReport, packageDirectory };
    const writePage = pageWriter(command);
    let explained: Investigations = new Map();
    let timeUp: AbortSignal | undefined;
    const mayExplain = !isInterrupted || interruption.isCtrlC;
    if (hasFailed(tally) && backend.reduce && mayExplain && !isBareReplay(options)) {
      // Save the results now, because the command may be killed during minutes of experiments.
      record.write();
      await reporting.writeDrafts(reason, known, subject.shrinksSlowly ? writePage : undefined);
      const { explainUntilStopped } = await import("./explain-stage.ts");
      const stage = await explainUntilStopped(command, interruption, {
        onReduced: () => record.write(),
        onExplained: (found) => reporting.printCauses(reason, { ...known, explained: found }),
      });
      [explained, timeUp] = [stage.investigations, stage.signal];
      // The experiments may have written files, too.
      record.code = code.atEnd();
    }
    const unreachedCode = isInterrupted ? undefined : await backend.unreachedCode?.();
    if (!isInterrupted) await profileSlowTest(command, interruption, timeUp);
    // Shut down the threads while the files are being written.
    const closed = backend.executor.close();
    const status = interruption.exitCode ?? exitStatus(tally, unmet, historyReport);
    await reporting.finish(reason, { ...known, explained, unreachedCode, status }, writePage);
    await closed;
    const failed = session.tests.filter((_, i) => tally.tests[i]!.failed > 0);
    request.finished?.({
      failed: new Set(failed.map(({ name }) => name)),
      seed: session.seed,
      logDirectory: command.logs.isCreated ? command.logs.directory : request.logDirectory,
    });
    return interruption.exitCode ?? status;
  } finally {
    await suite.close();
    interruption.ignore();
  }
}

async function testsToRun(suite: Suite, request: SessionRequest): Promise<Session["tests"]> {
  const { first = new Set(), only } = request;
  const selected = await suite.select();
  for (const notice of request.selectionNotices?.(selected) ?? [])
    suite.opened.output.notify(`raft-stress: ${notice}`);
  return selected
    .filter(({ name }) => only?.has(name) ?? true)
    .toSorted((a, b) => Number(first.has(b.name)) - Number(first.has(a.name)));
}

/** Finds out where the time of the slowest test goes, if the summary names one. */
async function profileSlowTest(
  { backend, tally }: Command,
  interruption: InterruptWatcher,
  timeUp: AbortSignal | undefined,
) {
  if (backend.profileSlowest === undefined || interruption.exitCode !== undefined) return;
  const test = slowTests(tally)[0]?.name;
  if (test === undefined || timeUp?.aborted) return;
  const cancel = new AbortController();
  timeUp?.addEventListener("abort", () => cancel.abort());
  interruption.onSignal(() => cancel.abort());
  const text = await backend.profileSlowest(test, cancel.signal);
  if (text === undefined) return;
  // With --resume, this replaces the profile of an earlier command.
  tally.facts.remove("hotFunctions", test);
  tally.facts.add({ kind: "hotFunctions", test, text });
}

function unmetAfterRuns({ session, goal, tally }: Command): readonly UnmetRequirement[] {
  const { options, ranges } = session;
  const named = session.request.patterns;
  return unmetRequirements(tally, { ...options, evidence: goal.evidence, ranges, named });
}

async function startCommand(session: Session, suite: Suite): Promise<Command> {
  const { options, tests, before } = session;
  const goal = goalOf(options);
  const order = new RunOrder({
    tests: tests.length,
    iterations: goal.iterations,
    runs: tests.map(({ runs }) => runs),
    sequential: options.sequential,
    growth: options.growth,
    before: before.before,
    ranges: session.ranges,
  });
  const given = options.output ?? options.resume;
  const reused = session.request.logDirectory;
  const logs = new LogStore(given ?? reused ?? directoryNameFor(new Date()), reused !== undefined);
  const backend = await suite.start(session, order, logs.directory);
  // Replacing the runs of an earlier `more:` would keep only the lucky ones.
  const isMore = options.output !== undefined && extendedDirectory(options.output) !== undefined;
  if (given !== undefined || options.shard) logs.claim(given !== undefined && !isMore);
  for (const { name } of tests) {
    const { request } = backend.partOf?.(name)?.session ?? session;
    for (const fact of requestedChecks(request.options, name)) before.tally.facts.add(fact);
  }
  const saveLog = logWriter(session, backend, logs);
  const known = new KnownCauses(tests, session.acceptance, suite.codeOf);
  const subject = await subjectFor(options);
  return { subject, session, goal, tally: before.tally, order, backend, logs, saveLog, known };
}

/** Executes the runs until all are done, a signal arrives or a limit is reached. */
async function executeRuns(
  command: Command,
  reporting: Reporting,
  interruption: InterruptWatcher,
  noteCode: (test: string, result: RunResult) => void,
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
    reporting.onRound();
    printWarnings();
  };
  if (backend.furtherRuns)
    for (const i of session.tests.keys()) order.extend(i, -order.expected(i));
  const sharesTime = options.for !== undefined && command.subject.checkout && !options.sequential;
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
      noteCode(session.tests[run.test]!.name, run.result);
      backend.onRun?.(run.result);
      const decided = new Set(backend.takeDecided?.());
      if (decided.size > 0)
        for (const [i, { name }] of session.tests.entries()) if (decided.has(name)) order.drop(i);
      reporting.onRun(run);
      const sink = options.go === undefined || options.quiet ? undefined : sinks.add(run.result);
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
      reporting.stopProgress();
    });
  for (const line of interruptedRuns((await located) ?? [])) output.notify(line);
  countSeenFailures(command, runner);
  const loss = runner.unexplainedLoss;
  if (loss !== undefined)
    session.warn(`${describeLoss(loss)}, and its runs were not all repeated`, "omission");
  printWarnings();
  return reason;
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

/** Adds the results to the file of --history. Returns undefined without --history. */
async function recordHistory(
  { session, tally, backend }: Command,
  unmet: readonly UnmetRequirement[],
): Promise<HistoryReport | undefined> {
  const { options, testedAs, commit, seed } = session;
  if (options.history === undefined) return undefined;
  const history = await import("../results/history/changes.ts");
  const { codeHash: code } = backend.origin;
  const { raceOf } = await import("../results/history/file.ts");
  const tested = { subject: testedAs, race: raceOf(options), commit, code, seed };
  return history.recordNightlyRun(options.history, tested, tally, isIncomplete(tally, unmet));
}

function pageWriter({ session, tally, logs }: Command): PageWriter {
  return async (report, ending) => {
    if (!hasFailed(tally) || !session.options.report || !logs.isCreated) return undefined;
    const { writeReportFile } = await import("../reports/html.ts");
    const history = await failureRates(session);
    return writeReportFile({ session, tally, report, ending, history }, logs.directory);
  };
}

/** Reads the failure rates over commits from --history, for the tests that have failed. */
async function failureRates({ options, testedAs }: Session) {
  if (options.history === undefined) return undefined;
  const { isComparable, raceOf, readHistory } = await import("../results/history/file.ts");
  const { hasEverFailed, ratesOf } = await import("../results/history/rates.ts");
  const tested = { subject: testedAs, race: raceOf(options) };
  const [series] = ratesOf(readHistory(options.history).filter((it) => isComparable(it, tested)));
  return series?.tests.filter(hasEverFailed);
}
