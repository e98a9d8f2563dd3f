// Decides how long the failures are explained. Ctrl-C is the usual end of a long command, so during
// the runs it only shortens this stage. During this stage, any signal ends it.

import { setMaxListeners } from "node:events";
import { errorReason } from "@raft-stress/system/exit-codes";
import type { InterruptWatcher } from "@raft-stress/system/interrupt";
import { causesOf, explainedCauses } from "../results/tally.ts";
import { Budget, type Deadlines } from "../running/budget.ts";
import type { Command } from "../running/command.ts";
import type { Investigation, Investigations } from "../running/reduction.ts";
import { type ExplainOptions, explain } from "./explain.ts";

/** The searches use all the time that they get, so the rest is kept for recordings. */
const searchShare = 2 / 3;
/**
 * The time beyond the budget in which a short run is still recorded. Tests and benchmarks raise it,
 * so that their reports do not depend on the speed of the machine.
 */
const overtimeMs = () => Number(process.env.RAFT_STRESS_OVERTIME_MS) || 1500;
/** The time after a signal for recording the best runs found so far. */
const afterSignalMs = 700;
/** The largest budget if Ctrl-C has stopped the runs. */
const afterCtrlCMs = 15_000;
/** Long runs raise the budget to this even for one cause, as a rare failure needs many runs. */
const afterLongRunsMs = 30_000;
/** All recordings of a run take about so many times as long as the run. */
const recordingFactor = 8;

export interface Explained {
  readonly investigations: Investigations;
  /** Aborted when the time is up. */
  readonly signal: AbortSignal;
}

interface Listeners extends Pick<ExplainOptions, "onReduced" | "onExplained"> {
  onAfterSignal(): void;
}

/** Explains the failures as far as the budget and signals allow. */
export async function explainUntilStopped(
  command: Command,
  interruption: InterruptWatcher,
  { onAfterSignal, ...listeners }: Listeners,
): Promise<Explained> {
  const { options, output } = command.session;
  const isAfterSignal = interruption.exitCode !== undefined;
  const wantedMs = options.explainBudget ?? usualBudgetMs(command);
  const extraMs = options.explainBudget === undefined && !isAfterSignal ? recordingMs(command) : 0;
  const budgetMs = isAfterSignal ? Math.min(wantedMs, afterCtrlCMs) : wantedMs;
  const { deadlines, stop } = startBudget(budgetMs + extraMs, searchShare * budgetMs);
  const found = new Map<string, Investigation>();
  const explained = { investigations: found, signal: deadlines.whole.signal };
  const work = () => explain(command, { found, deadlines, isAfterSignal, ...listeners });
  if (!isAfterSignal) {
    interruption.onSignal(stop);
    await work();
    return explained;
  }
  interruption.onSecondSignal(stop);
  onAfterSignal();
  try {
    await command.backend.executor.abandonRuns?.();
    await work();
  } catch (error) {
    // A terminal sends Ctrl-C to all its processes, so it may have ended a build that is needed.
    const why = errorReason(error);
    output.notify(`raft-stress: stopped explaining (${why}); replay a log for its full report`);
  }
  return explained;
}

function startBudget(budgetMs: number, searchMs: number): { deadlines: Deadlines; stop(): void } {
  const [searching, recording] = [new AbortController(), new AbortController()];
  setMaxListeners(0, recording.signal);
  const deadlines = {
    budgetMs,
    searches: new Budget(searchMs, searching.signal),
    whole: new Budget(budgetMs + overtimeMs(), recording.signal),
    repetitions: recording.signal,
  };
  const stop = () => {
    searching.abort();
    setTimeout(() => recording.abort(), afterSignalMs).unref();
  };
  return { deadlines, stop };
}

/** The default budget grows by this time, so that long runs get their leads and their page too. */
function recordingMs({ tally }: Command): number {
  const runsMs = causesOf(tally)
    .slice(0, explainedCauses)
    .map(({ tests }) => Math.max(...tests.map(({ tally }) => 1000 * tally.real.mean || 0)));
  return recordingFactor * sum(runsMs);
}

const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);

/** After long runs, this is half of their time, but at most the usual budget for each cause. */
function usualBudgetMs({ backend, tally }: Command): number {
  const usual = causesOf(tally).map(({ shortest: { job } }) => {
    const { backend: owner = backend, test = job.test } = backend.partOf?.(job.test) ?? {};
    return owner.explainBudgetMs?.(test) ?? 0;
  });
  const seconds = sum(tally.tests.map(({ real, total }) => real.mean * total || 0));
  const runsMs = (1000 * seconds) / backend.executor.capacity;
  const longestMs = usual.reduce((a, b) => Math.max(a, b), 0);
  return Math.max(longestMs, Math.min(runsMs / 2, Math.max(sum(usual), afterLongRunsMs)));
}
