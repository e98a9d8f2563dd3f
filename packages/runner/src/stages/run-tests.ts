import { exitCodes } from "@raft-stress/system/exit-codes";
import { type InterruptWatcher, watchForInterrupts } from "@raft-stress/system/interrupt";
import { RunOrder } from "../jobs/order.ts";
import { KnownCauses } from "../results/accepted/known-causes.ts";
import type { HistoryReport } from "../results/history/changes.ts";
import { directoryNameFor, LogStore } from "../results/log-store.ts";
import { slowTests } from "../results/long-runs.ts";
import { extendedDirectory } from "../results/samples.ts";
import { hasFailed } from "../results/tally.ts";
import type { Command } from "../running/command.ts";
import { exitStatus, isIncomplete, unmetRequirements } from "../running/conclusion.ts";
import type { Frontend } from "../running/frontend.ts";
import { goalOf } from "../running/goal.ts";
import { openRequest, openSession } from "../running/open-session.ts";
import type { Investigations } from "../running/reduction.ts";
import type { Reporter } from "../running/reporter.ts";
import type { OpenRequest, Session, SessionRequest } from "../running/request.ts";
import { requestedChecks } from "../running/requested-checks.ts";
import type { UnmetRequirement } from "../running/requirements.ts";
import type { Suite } from "../running/suite.ts";
import { isBareReplay } from "../settings/run-settings.ts";
import { FailedCode } from "./control/failed-code.ts";
import { removeOldCopies } from "./control/old-copies.ts";
import { executeRuns } from "./execute-runs.ts";
import { logWriter } from "./log-writer.ts";
import { RunRecorder } from "./run-recorder.ts";
import { markOutdatedRuns, reportOtherSettings, watchCode } from "./tested-code/tested-code.ts";

/** What a command connects to the runner. */
export interface Wiring extends Frontend, Pick<Command, "loadSubject"> {
  readonly reporter: Reporter;
}

/** Opens the suite of a request, in place of its subject. Throws UserError. */
export type OpenSuite = (opened: OpenRequest) => Promise<Suite>;

/** `runTests` with the wiring of a command. */
export type RunRequest = (request: SessionRequest, open?: OpenSuite) => Promise<number>;

/**
 * Runs the tests of a request and reports the results, stage by stage. Returns the exit status.
 * Throws UserError.
 */
export async function runTests(request: SessionRequest, wiring: Wiring, open?: OpenSuite) {
  const { reporter, loadSubject } = wiring;
  const opened = await openRequest(request, wiring);
  removeOldCopies();
  const interruption = watchForInterrupts();
  const suite = await (open ?? (await loadSubject(opened.options)).open)(opened);
  try {
    const tests = await testsToRun(suite, request);
    const session = await openSession(suite.opened, tests, suite.subject);
    const { options } = session;
    if (options.dryRun) {
      reporter.showPlan(session);
      return session.facts.of("omission").length > 0 ? exitCodes.incomplete : exitCodes.passed;
    }
    const command = await startCommand(session, suite, loadSubject);
    const code = await watchCode(command, suite);
    markOutdatedRuns(command, code);
    reportOtherSettings(command);
    const failedCode = new FailedCode(command);
    await failedCode.joinControl();
    const record = new RunRecorder(command, code.atStart);
    const listener = reporter.start(command);
    const reason = await executeRuns(command, { listener, record, failedCode }, interruption);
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
    const known = { reason, unmet, historyReport, packageDirectory };
    let explained: Investigations = new Map();
    let timeUp: AbortSignal | undefined;
    const mayExplain = !isInterrupted || interruption.isCtrlC;
    if (hasFailed(tally) && backend.reduce && mayExplain && !isBareReplay(options)) {
      // Save the results now, because the command may be killed during minutes of experiments.
      record.write();
      await listener.onExplaining(known);
      const { explainUntilStopped } = await import("./explain-stage.ts");
      const stage = await explainUntilStopped(command, interruption, {
        onReduced: () => record.write(),
        onAfterSignal: listener.onExplainingAfterSignal,
        onExplained: (found) => listener.onExplained({ ...known, explained: found }),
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
    record.end();
    await listener.finish({ ...known, explained, unreachedCode, status });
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

async function startCommand(
  session: Session,
  suite: Suite,
  loadSubject: Command["loadSubject"],
): Promise<Command> {
  const { options, tests, before } = session;
  const { subjectTypeOf } = session.commandLine;
  const goal = goalOf(options, subjectTypeOf(options));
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
    const requested = requestedChecks(request.options, subjectTypeOf(request.options), name);
    for (const fact of requested) before.tally.facts.add(fact);
  }
  const saveLog = logWriter(session, backend, logs);
  const known = new KnownCauses(tests, session.acceptance, suite.codeOf);
  const subject = await loadSubject(options);
  const { tally } = before;
  return { subject, loadSubject, session, goal, tally, order, backend, logs, saveLog, known };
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
  const race = raceOf(options, session.commandLine.subjectTypeOf(options));
  const tested = { subject: testedAs, race, commit, code, seed };
  return history.recordNightlyRun(options.history, tested, tally, isIncomplete(tally, unmet));
}
