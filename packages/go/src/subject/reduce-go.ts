import { sharingTests } from "@raft-stress/engine/arguments";
import { maxStallMs } from "@raft-stress/engine/run/variation";
import { explainingSteps } from "@raft-stress/results";
import type { ReduceRequest, Reduction, Session } from "@raft-stress/runner";
import { type Budget, minBudgetMs, moreTimeOption } from "@raft-stress/runner";
import type { FailedRun } from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import { isEndingAfterSignal } from "@raft-stress/system/interrupt";
import { controlRun } from "./control.ts";
import type { Experiments } from "./shrinking/experiments.ts";
import { neededDelayMs } from "./shrinking/needed-delay.ts";
import { prove } from "./shrinking/prove.ts";
import { Trials, withBase } from "./shrinking/trials.ts";
import { orderOf } from "./test-order/order-of.ts";

/** Reduces a failure according to the options, and displays the progress. */
export async function reduceGo(
  experiments: Experiments,
  request: ReduceRequest,
  { options, output, commandLine, request: { replayedLog } }: Session,
): Promise<Reduction> {
  const { explainBudget, plan, slowLines, startTime } = options;
  const { run, deadlines, provenLines } = request;
  if (run.failure?.context.isStoppedByFor) return { type: "unrecorded" };
  const isTrial = experiments.kindOf(run.job.test).isTrialPlan?.(plan);
  // --plan and --slow-lines replay a failure that is already shrunk.
  const isShrunk = slowLines || isTrial || (plan && explainBudget === undefined);
  // Most failures that a lab's report explains are errors of logic, which no delay provokes.
  const isBrief =
    experiments.isLab && !!run.failure?.findings.explanation && explainBudget === undefined;
  const hasWrongStep = explainingSteps(run.failure).some(({ breaksRule }) => breaksRule);
  const needsNoLine = isBrief && (request.isFrequent || hasWrongStep) && !run.failure?.context.plan;
  const maySearch = !isShrunk && !needsNoLine && deadlines.budgetMs >= minBudgetMs;
  const replay =
    run.log === undefined
      ? experiments.command(run.job, orderOf(run), 1)
      : commandLine.forLog("replay", run.log);
  // A replay needs no control run, and one in real time could not honour --start-time.
  const needsControl =
    maySearch && !provenLines && !replayedLog && !startTime && !isEndingAfterSignal();
  const order = { ...orderOf({ variation: options }), ...orderOf(run) };
  // The control runs alone.
  const isAlone = sharingTests(run.job.test, order) === undefined;
  const controlling = needsControl && isAlone ? controlRun(experiments, request) : undefined;
  const proving = prove(experiments, request, {
    maySearch,
    isBrief,
    order,
    replayedLog,
    withMoreTime: `${replay} ${moreTimeOption(deadlines)}`,
    notify: (line) => output.notify(`raft-stress: ${line}`),
  });
  const [reduction, control] = await Promise.all([proving, controlling]);
  return control ? { ...reduction, control } : reduction;
}

/** See `Backend`. Other delays than stalls are part of what a lab or a plan must bear. */
export async function measureDelay(
  experiments: Experiments,
  { slowLines, maxStall }: Settings,
  run: FailedRun,
  cause: string,
  budget: Budget,
): Promise<number | undefined> {
  const { job, failure, variation, outcome } = run;
  const isRepeatable = outcome !== "nondeterministic" && failure?.kind !== "spinning";
  const isOwnRun = !slowLines && !failure?.proof && !variation?.fastMachine;
  if (!(failure?.observed?.isPlainTest || failure?.context.stalls) || !isRepeatable || !isOwnRun)
    return;
  const trials = new Trials({
    ...{ job, cause, budget, capacity: experiments.capacity, onProgress() {} },
    runTrial: withBase(experiments.runTrial, orderOf(run)),
  });
  return neededDelayMs(trials, maxStallMs(maxStall));
}
