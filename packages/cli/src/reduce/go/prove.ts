// `Backend.reduce` for a Go package on the virtual clock.
import type { Proof } from "@raft-stress/go/diagnose";
import type { Variation } from "@raft-stress/go/variation";
import type { RunResult } from "../../results/run-result.ts";
import { cleanRunsToShowFix } from "../../results/statistics.ts";
import { failureFor, type ReduceRequest, type Reduction } from "../reduction.ts";
import type { Experiments } from "./experiments.ts";
import { type Finding, proofOf } from "./finding.ts";
import { findLines } from "./lines/find-lines.ts";
import { shrinkPlan } from "./shrink-plan.ts";
import { readTrials, saveTrials } from "./trial-store.ts";
import { Trials, type TrialsOptions } from "./trials.ts";

export interface ProveOptions extends Pick<TrialsOptions, "budgetMs" | "onProgress"> {
  /** Real time after the budget for the run that is shown. */
  readonly recordingMs: number;
  /** The log that `replay` was given. */
  readonly replayedLog: string | undefined;
  /** The command that goes on if the budget is too small. */
  readonly withMoreTime: string;
  notify(line: string): void;
}

/** No experiment ends within less. */
const leastBudgetMs = 100;
/** The command of a proof makes at least so many runs. */
const leastRuns = 5;
/** So many failed runs of a finding are explained before it counts as that of another fault. */
const mostShownRuns = 3;
/** Real time after Ctrl-C for the run that shows what was found until then. */
const afterCancelMs = 400;

export async function prove(
  experiments: Experiments,
  request: ReduceRequest,
  options: ProveOptions,
): Promise<Reduction> {
  const { run } = request;
  const { job, failure, variation, violationAt } = run;
  // A run in real time is another run each time.
  const isRepeatable = failure?.kind !== undefined && run.external === undefined;
  if (!isRepeatable || run.outcome === "nondeterministic" || failure.kind === "spinning")
    return { type: "unrecorded" };
  const signal = recordingSignal(request.cancelSignal, options.budgetMs + options.recordingMs);
  const record = (shown: ShownRun) => recorded(experiments, request, shown, signal);
  // With --resume, an earlier command has reduced the run.
  if (variation !== undefined)
    return record({ seed: job.seed, variation, violationAt, proof: failure.proof });

  let finding = await search(experiments, request, options);
  const proofFor = (found: Finding, seed: string, variation: Variation): Proof => {
    const proof = proofOf(found);
    const { rate, isUnfinished } = proof;
    const runs = rate?.failed ? Math.max(leastRuns, cleanRunsToShowFix(rate.failed, rate.runs)) : 1;
    const command = experiments.command({ ...job, seed }, variation, runs);
    return { ...proof, command, ...(isUnfinished && { goOn: options.withMoreTime }) };
  };
  if (finding !== undefined && "replay" in finding) {
    const { seeds, variation } = finding.replay;
    for (const seed of seeds.slice(0, mostShownRuns)) {
      const proof = proofFor(finding, seed, variation);
      const reduction = await record({ seed, variation, proof, isNew: true });
      if (reduction.type !== "notRepeated") return reduction;
    }
    // Trials have no explanations, so they take all faults with one message for one.
    finding = { type: "otherFault" };
  }
  const proof = finding ? proofFor(finding, job.seed, {}) : failure.proof;
  // To record a run up to its time limit would take long, and show little.
  if (run.outcome === "timeout") return { type: "unrecorded", proof };
  return record({ seed: job.seed, violationAt, proof });
}

function recordingSignal(cancelSignal: AbortSignal, limitMs: number): AbortSignal {
  const end = new AbortController();
  const endAfter = (ms: number) => setTimeout(() => end.abort(), ms).unref();
  if (limitMs < 2 ** 31) endAfter(limitMs);
  cancelSignal.addEventListener("abort", () => endAfter(afterCancelMs));
  return end.signal;
}

/** Returns undefined if experiments are turned off. */
async function search(
  experiments: Experiments,
  { run: { job, log }, cause, cancelSignal }: ReduceRequest,
  { budgetMs, onProgress, replayedLog = log, notify }: ProveOptions,
): Promise<Finding | undefined> {
  if (budgetMs < leastBudgetMs) return undefined;
  const { capacity } = experiments;
  const identity = JSON.stringify([experiments.identity, job.test, job.seed]);
  const stored = replayedLog === undefined ? undefined : readTrials(replayedLog, identity);
  if (stored === "outdated")
    notify("the search begins anew: the code, the options or the variables have changed");
  const known = stored instanceof Map ? stored : new Map();
  const parts = { job, cause, budgetMs, cancelSignal, onProgress, capacity, known };
  const trials = new Trials({ ...parts, try: experiments.try });
  const plan = experiments.planOf(job);
  let finding: Finding;
  if (!(await trials.begin()))
    finding = trials.isOver ? { type: "outOfTime", isUnfinished: true } : { type: "notRepeated" };
  else if (plan === undefined) finding = await findLines(trials, experiments);
  else finding = await shrinkPlan(trials, plan, (from) => findLines(trials, experiments, from));
  if ("isUnfinished" in finding && finding.isUnfinished && log !== undefined)
    saveTrials(log, identity, known);
  return finding;
}

interface ShownRun {
  readonly seed: string;
  readonly variation?: Variation;
  readonly violationAt?: number | undefined;
  readonly proof: Proof | undefined;
  /** Whether it is not the failed run, and so needs a log. */
  readonly isNew?: boolean;
}

async function recorded(
  experiments: Experiments,
  { run, cause, saveLog }: ReduceRequest,
  { seed, variation, violationAt, proof, isNew }: ShownRun,
  signal: AbortSignal,
): Promise<Reduction> {
  let reduction: Reduction = { type: "unrecorded", proof };
  const onResult = (made: RunResult) => {
    if (signal.aborted) return;
    const same = failureFor(made, cause);
    if (same === undefined) {
      reduction = { type: "notRepeated" };
      return;
    }
    const failure = { ...made.failure!, ...(isNew && same), ...(proof && { proof }) };
    const result = { ...made, failure, ...(variation && { variation }) };
    reduction = { type: "recorded", failing: [result], log: isNew ? saveLog(result) : run.log };
  };
  if (signal.aborted) return reduction;
  const how = {
    variation: variation ?? {},
    violationAt,
    isRace: run.failure?.kind === "race",
    signal,
  };
  await Promise.race([
    experiments.record({ ...run.job, seed }, how, onResult),
    new Promise((resolve) => signal.addEventListener("abort", resolve)),
  ]);
  return reduction;
}
