import { isTrialPlan } from "@raft-stress/go/cluster";
import { formatDuration } from "../../options/durations.ts";
import { replayOfLog } from "../../options/invocation.ts";
import type { ReduceRequest, Reduction } from "../../running/reduction.ts";
import type { Session } from "../../running/request.ts";
import { controlRun } from "./control.ts";
import type { Experiments } from "./shrinking/experiments.ts";
import { prove } from "./shrinking/prove.ts";
import { minBudgetMs } from "./shrinking/search-failure.ts";

/** With --for, the extra time beyond the budget for recording the run that the report shows. */
const recordingWithForMs = 10_000;

/** Reduces a failure according to the options, and displays the progress. */
export async function reduceGo(
  experiments: Experiments,
  request: ReduceRequest,
  { options, output, request: { replayedLog } }: Session,
): Promise<Reduction> {
  const { explainBudget, plan, slowLines, startTime } = options;
  const { job, log } = request.run;
  const defaultMs = Math.min(experiments.budgetMs(job.test), request.shareMs);
  // --plan and --slow-lines replay a failure that is already shrunk, so they get no budget.
  const wantedMs = slowLines || isTrialPlan(plan) ? 0 : (explainBudget ?? (plan ? 0 : defaultMs));
  const budgetMs = Math.min(wantedMs, request.maxBudgetMs ?? Infinity);
  const isHurried = request.maxBudgetMs !== undefined;
  const replay = log === undefined ? experiments.command(job, {}, 1) : replayOfLog(log);
  // A replay needs no control run, and one in real time could not honour --start-time.
  const needsControl = budgetMs >= minBudgetMs && !replayedLog && !startTime && !isHurried;
  const controlling = needsControl ? controlRun(experiments, request, budgetMs) : undefined;
  const proving = prove(experiments, request, {
    budgetMs: budgetMs * (request.budgetShare ?? 1),
    recordingMs: options.for === undefined ? Number.POSITIVE_INFINITY : recordingWithForMs,
    isBudgetGiven: explainBudget !== undefined,
    replayedLog,
    withMoreTime: `${replay} --explain-budget ${formatDuration(Math.max(6 * wantedMs, 60_000))}`,
    notify: (line) => output.notify(`raft-stress: ${line}`),
  });
  const [reduction, control] = await Promise.all([proving, controlling]);
  return control ? { ...reduction, control } : reduction;
}
