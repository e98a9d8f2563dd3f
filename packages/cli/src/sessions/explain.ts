import { setMaxListeners } from "node:events";
import type { PinnedLine } from "@raft-stress/harness/timeline";
import { pinnedLinesOf } from "../reports/branch-lines.ts";
import { withTimeline } from "../reports/page-runs.ts";
import { startSearchProgress } from "../reports/search-progress.ts";
import { addRunsToShowFix } from "../results/log-file.ts";
import type { RunResult } from "../results/run-result.ts";
import { cleanRunsToShowFix, runsForPartialFix } from "../results/statistics.ts";
import {
  type Cause,
  causesOf,
  explainedCauses,
  type FailedRun,
  failedRun,
  type Tally,
} from "../results/tally.ts";
import {
  type Investigation,
  minShareMs,
  type Reduction,
  type Refine,
} from "../running/reduction.ts";
import type { Session } from "../running/request.ts";
import type { Backend, Command } from "../running/suite.ts";
import { type CauseComparison, comparisonShare, openComparison } from "./branches/comparison.ts";

/** A cause that is not explained in full is shrunk only if --for leaves at least this much time. */
const minOtherShareMs = 5000;
/** The real time for recording the fields that report.html shows. */
const timelinesMs = { usual: 120_000, withFor: 10_000 };

export interface ExplainOptions {
  /** Receives the recorded runs, keyed by `Cause.key`. A cause that it has is not shrunk again. */
  readonly found: Map<string, Investigation>;
  readonly cancelSignal: AbortSignal;
  /** After Ctrl-C, the real time for all searches together. It overrides any larger budget. */
  readonly searchMs?: number;
  /** Called after each cause. */
  onReduced(): void;
}

/**
 * Shrinks the failures of the causes that are explained in full and, if --for leaves time, the
 * plans of the others. The shrunk runs replace those in the tally, so that `merge` can show them.
 */
export async function explain(
  command: Command,
  { found, cancelSignal, searchMs, onReduced }: ExplainOptions,
): Promise<void> {
  const { session, tally, backend, saveLog } = command;
  const { options, output } = session;
  const isHurried = searchMs !== undefined;
  // Without a time limit, shrinking every cause could take much longer than finding it.
  const shrinksAllPlans = options.for !== undefined && !isHurried;
  const causes = causesOf(tally).filter(
    ({ shortest }, i) =>
      i < explainedCauses || (shrinksAllPlans && shortest.failure?.plan !== undefined),
  );
  const maxBudgetMs = isHurried ? searchMs / causes.length : undefined;
  if (!isHurried) announce(causes, session);
  // Lift Node's limit on listeners, because each search adds some that are needed until the end.
  setMaxListeners(0, cancelSignal);
  const endMs = performance.now() + (options.for ?? Number.POSITIVE_INFINITY) / 2;
  const shareOf = (searches: number) =>
    1000 * Math.floor((endMs - performance.now()) / searches / 1000);
  const show = (cause: Cause, shortest: FailedRun): Cause => {
    replaceShortest(tally, cause, shortest);
    onReduced();
    return { ...cause, shortest };
  };
  const keep = (cause: Cause, reduction: Reduction): Cause => {
    if (reduction.type === "recorded") found.set(cause.key, reduction);
    const { control } = reduction;
    return show(cause, { ...reducedRun(reduction, cause.shortest), ...(control && { control }) });
  };
  const compared = new Map<string, { cause: Cause; comparing: CauseComparison }>();
  const mainCauses = Math.min(causes.length, explainedCauses);
  const postponed: [Cause, Refine][] = [];
  for (const [i, cause] of causes.entries()) {
    if (cancelSignal.aborted || (i >= mainCauses && shareOf(1) < minOtherShareMs)) break;
    if (found.has(cause.key)) continue;
    const fairMs = shareOf(causes.length - i);
    const runs = runsToShowFix(cause, session);
    const { log } = cause.shortest;
    // A replay of this log may continue the search, and then needs the count.
    if (log !== undefined && runs !== undefined) addRunsToShowFix(log, runs);
    const shareMs = Math.max(fairMs, i < mainCauses ? minShareMs : minOtherShareMs);
    const comparing = openComparison(command, cause, shareMs, maxBudgetMs);
    const reduction = await backend.reduce!({
      cause: cause.text,
      run: cause.shortest,
      failsAlways: cause.tests.some(
        ({ tally }) => tally.test.name === cause.shortest.job.test && tally.failed === tally.total,
      ),
      shareMs,
      maxBudgetMs,
      budgetShare: comparing ? 1 - comparisonShare : 1,
      cancelSignal,
      startProgress: (ms) => startSearchProgress(cause.shortest.job.test, ms, options, output),
      saveLog: (result) =>
        saveLog({ ...result, runsToShowFix: runs }, i === 0 ? "shortest" : `shortest-${i + 1}`),
    });
    const reduced = keep(cause, reduction);
    if (reduction.type === "recorded" && reduction.refine)
      postponed.push([reduced, reduction.refine]);
    if (comparing === undefined || reduction.type === "notRepeated" || cancelSignal.aborted)
      continue;
    const comparison = await comparing.compare(reduced.shortest, cancelSignal);
    const withComparison = show(reduced, { ...reduced.shortest, comparison });
    if (comparison?.branches.length) compared.set(cause.key, { cause: withComparison, comparing });
  }
  for (const [i, [cause, refine]] of postponed.entries()) {
    if (cancelSignal.aborted) break;
    const better = await refine(shareOf(postponed.length - i));
    if (better !== undefined) keep(cause, better);
  }
  if (!options.report) return;
  const limit = AbortSignal.timeout(
    options.for === undefined ? timelinesMs.usual : timelinesMs.withFor,
  );
  const signal = AbortSignal.any([cancelSignal, limit]);
  const line = "raft-stress: recording the servers' fields for report.html (Ctrl-C skips it) ...";
  const isAnnounced = process.stderr.isTTY && !isHurried;
  const notice = setTimeout(() => isAnnounced && output.notify(line), 2000);
  for (const [key, { whyNoTimeline: _interrupted, ...investigation }] of found) {
    if (investigation.timeline !== undefined) continue;
    const linesIn: LinesIn = async (page) => {
      if (!compared.has(key)) return [];
      const { cause, comparing } = compared.get(key)!;
      if (page?.otherLog === undefined) return pinnedLinesOf(cause.shortest.comparison);
      const comparison = await comparing.shownIn(failedRun(page.run, page.otherLog), signal);
      show(cause, { ...cause.shortest, comparison });
      return pinnedLinesOf(comparison);
    };
    found.set(key, await recorded(investigation, backend, found.size, linesIn, signal));
  }
  clearTimeout(notice);
}

/** Returns where the run of a page differs from passing runs. */
type LinesIn = (page: Investigation["page"]) => Promise<readonly PinnedLine[]>;

/** Adds the timeline for report.html. `causes` is how many share the page. */
async function recorded(
  found: Investigation,
  backend: Backend,
  causes: number,
  linesIn: LinesIn,
  signal: AbortSignal,
): Promise<Investigation> {
  const { test: fullName } = found.run.job;
  const { backend: owner = backend, test = fullName } = backend.partOf?.(fullName) ?? {};
  const named = (run: RunResult, name: string) => ({ ...run, job: { ...run.job, test: name } });
  let page: Investigation["page"];
  try {
    signal.throwIfAborted();
    page = await owner.prepareRecording?.({ ...found, run: named(found.run, test) }, signal);
  } catch (error) {
    // The verdict is valid without a recording, so the error is only noted.
    const note = `raft-stress could not record this run; please report this: ${error}`;
    if (!signal.aborted) return { ...found, page: { run: found.run, note } };
  }
  const pinned = await linesIn(page);
  if (page === undefined) return withTimeline({ ...found, pinned }, backend, causes, signal);
  const run = named(page.run, fullName);
  const withRecords = await withTimeline({ ...found, run, pinned }, backend, causes, signal);
  return { ...withRecords, run: found.run, page: { ...page, run } };
}

/** Returns the number of ordinary runs that `fixed:` demands besides the replay command. */
function runsToShowFix({ tests, shortest }: Cause, { request }: Session): number | undefined {
  const { job, failure, external } = shortest;
  const isSimulatedGo = failure?.kind !== undefined && external === undefined;
  if (!isSimulatedGo) return undefined;
  if (request.replayedLog !== undefined) return request.loggedRunsToShowFix;
  const { found, tally } = tests.find((each) => each.tally.test.name === job.test)!;
  return Math.max(runsForPartialFix, cleanRunsToShowFix(found.count, tally.total));
}

/** Says that shrinking plans begins. It may take minutes, in which the user can read the logs. */
function announce(causes: readonly Cause[], { options, output, request }: Session): void {
  const isRepetition = options.plan || options.slowLines || request.replayedLog;
  const hasPlans = causes.some(({ shortest }) => shortest.failure?.plan);
  if (!hasPlans || isRepetition || options.quiet || options.explainBudget === 0) return;
  output.notify(
    "raft-stress: all runs have finished; shrinking the failures (Ctrl-C skips it) ...",
  );
}

function reducedRun(reduction: Reduction, run: FailedRun): FailedRun {
  if (reduction.type === "recorded") return failedRun(reduction.run, reduction.log);
  const { failure } = run;
  if (failure === undefined) return run;
  if (reduction.type === "unrecorded") {
    const { proof, stalls } = reduction;
    return { ...run, failure: { ...failure, ...(proof && { proof }), ...(stalls && { stalls }) } };
  }
  const note = "its seed no longer reproduces this failure: the code or raft-stress has changed";
  return { ...run, failure: { ...failure, notes: [...new Set([...(failure.notes ?? []), note])] } };
}

/**
 * Replaces the run only for this cause: a run with several data races represents several causes.
 */
function replaceShortest(
  { tests }: Tally,
  { text, shortest: previous }: Cause,
  shortest: FailedRun,
) {
  for (const { causes } of tests) {
    const cause = causes.get(text);
    if (cause?.shortest === previous) cause.shortest = shortest;
  }
}
