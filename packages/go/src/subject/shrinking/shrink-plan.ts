// Finds a small plan that fails with the same cause for many seeds, so that a few runs of it show
// whether a fix works.

import type { ScheduleKind } from "@raft-stress/engine/run/variation";
import { asExecuted, formatPlan, isValid, type Language, parseSteps } from "@raft-stress/plans";
import { shrinkSteps } from "@raft-stress/runner";
import {
  type PlanCandidate,
  readableSteps,
  type Steps,
  variationOf,
  withEarlyStop,
} from "./candidate.ts";
import { cutPlan, truncateAtFailure } from "./cut-plan.ts";
import type { ExperimentFinding } from "./finding.ts";
import { type FailingRun, proofRuns, type Rate, type Trials } from "./trials.ts";

type RatedPlan = PlanCandidate & { readonly rate: Rate };

/** Returns a seed with which a smaller plan fails, if it fails often enough. */
type AcceptPlan = (smaller: PlanCandidate) => Promise<string | undefined>;

/** The number of runs from which a plan's failure rate is estimated. */
const sampleRuns = 8;
/** The kinds of schedules that can reorder goroutines within one server. */
const racyKinds: readonly ScheduleKind[] = ["starts", "locks", "stalls"];

/** Searches for the lines at which goroutines must be delayed for a plan to fail. */
type FindLines = (run: FailingRun) => Promise<ExperimentFinding>;

export interface SearchResult {
  readonly finding: ExperimentFinding;
  /** A slower search that may find something better. */
  readonly refine?: (() => Promise<ExperimentFinding | undefined>) | undefined;
}

export async function shrinkPlan(
  trials: Trials,
  language: Language,
  plan: string,
  findLines: FindLines,
): Promise<SearchResult> {
  const first = parseSteps(language, plan);
  const fullPlan = { language, steps: first, seed: trials.job.seed };
  const smallest = await (language.isCostly ? shrinkCostly : shrinkCheap)(trials, fullPlan);
  const isUnfinished = trials.isSearchOver;
  const finalRate = await rateOf(trials, smallest, proofRuns, variationOf(smallest));
  const sizeOf = ({ length }: Steps) => ({ steps: length, stepsBefore: first.length });
  const replay = { variation: variationOf(smallest), seeds: [smallest.seed, ...finalRate.seeds] };
  const refine = async () => {
    const slow = await withSlowLines(trials, smallest, findLines);
    return slow && { ...slow.finding, size: sizeOf(slow.steps) };
  };
  return {
    finding: { type: "plan", replay, size: sizeOf(smallest.steps), rate: finalRate, isUnfinished },
    refine: mostlyFails(finalRate) || isUnfinished ? undefined : refine,
  };
}

async function shrinkCheap(trials: Trials, fullPlan: PlanCandidate): Promise<PlanCandidate> {
  let best = await maximizeRate(trials, fullPlan, sampleRuns);
  if (!mostlyFails(best.rate)) {
    // The original seed usually fails again, so this costs one run per attempt. The shrunk plan
    // often fails with more seeds, because fewer steps interfere.
    const shrunk = await shrinkPass(trials, best, failsOnce(trials, 1));
    const small = await maximizeRate(trials, shrunk, 2 * sampleRuns);
    // If both plans rarely fail, take the shorter one.
    if (small.rate.failed > 1 || best.rate.failed < 2) best = small;
  }
  return shrinkKeepingRate(trials, best);
}

/** Shortens the plan first, and spends the remaining time on its failure rate. */
async function shrinkCostly(trials: Trials, fullPlan: PlanCandidate): Promise<PlanCandidate> {
  const reached = await truncateAtFailure(trials, fullPlan);
  const cut = await cutPlan(trials, reached);
  if (trials.isSearchOver) return cut;
  const short = await maximizeRate(trials, cut, sampleRuns);
  if (mostlyFails(short.rate) || cut === reached || trials.usedShare > 1 / 3)
    return shrinkKeepingRate(trials, short);
  // A cut may have been accepted by luck, and lost the high failure rate of the longer plan.
  const rate = await rateOf(trials, reached, sampleRuns);
  const other = mostlyFails(rate) && (await shrinkKeepingRate(trials, { ...reached, rate }));
  const isShort = other && other.steps.length <= Math.max(readableSteps, cut.steps.length);
  return isShort ? other : shrinkKeepingRate(trials, short);
}

async function shrinkKeepingRate(
  trials: Trials,
  { rate, ...from }: RatedPlan,
): Promise<PlanCandidate> {
  const accept = rate.failed < 2 ? failsOnce(trials, sampleRuns) : failsAsOften(trials, rate);
  const smallest = await shrinkPass(trials, from, accept);
  if (!mostlyFails(rate)) return smallest;
  if (smallest.steps.length <= readableSteps) return withoutSpareSteps(trials, smallest, accept);
  // A shorter, readable plan is worth it even if verifying a fix then takes a few more runs.
  return shrinkPass(trials, smallest, failsAsOften(trials, { failed: 1, runs: 3 }));
}

/**
 * A small sample can keep a step by bad luck, and readers take each step of a short plan for a part
 * of the bug. So a step that the failing seed does not need gets a second sample.
 */
async function withoutSpareSteps(trials: Trials, plan: PlanCandidate, accept: AcceptPlan) {
  let best = plan;
  for (let index = plan.steps.length - 1; index > 0 && !trials.isSearchOver; index--) {
    const smaller = { ...best, steps: best.steps.toSpliced(index, 1) };
    if (!isValid(plan.language, smaller.steps)) continue;
    const sameSeed = await failsOnce(trials, 1)(smaller);
    if (sameSeed === undefined) continue;
    const seed = await accept(smaller);
    if (seed !== undefined) best = { ...smaller, seed };
  }
  return best;
}

/**
 * A plan that rarely fails may need a delayed goroutine. With that delay, it may need fewer steps.
 */
async function withSlowLines(trials: Trials, original: PlanCandidate, findLines: FindLines) {
  const prove = async (candidate: PlanCandidate) => {
    if (trials.isSearchOver) return undefined;
    const finding = await findLines({ seed: candidate.seed, variation: variationOf(candidate) });
    return finding.type === "slowLines" ? { steps: candidate.steps, finding } : undefined;
  };
  const found = await prove(original);
  if (found === undefined || found.steps.length <= readableSteps) return found;
  const { replay, rate } = found.finding;
  const slow = {
    language: original.language,
    steps: original.steps,
    seed: replay.seeds[0]!,
    slowLines: replay.variation.slowLines!,
  };
  const smaller = await shrinkPass(trials, slow, failsAsOften(trials, rate));
  // A proof's run counts are valid only for the plan that they were measured with.
  return (smaller.steps.length < original.steps.length && (await prove(smaller))) || found;
}

function rateOf(
  trials: Trials,
  candidate: PlanCandidate,
  runs: number,
  variation = withEarlyStop(trials, candidate),
): Promise<Rate> {
  trials.stage = "trying the plan with new seeds";
  return trials.count(variation, trials.newSeeds(runs));
}

const mostlyFails = ({ failed, runs }: Rate) => failed > runs / 2;

/**
 * Measures a plan's failure rate. Different seeds give different schedules and election winners, so
 * both are pinned to those of the failed run if that raises the rate.
 */
async function maximizeRate(
  trials: Trials,
  original: PlanCandidate,
  runs: number,
): Promise<RatedPlan> {
  let best: RatedPlan = { ...original, rate: await rateOf(trials, original, runs) };
  const consider = async (other: PlanCandidate) => {
    const rate = await rateOf(trials, other, runs);
    if (rate.failed > best.rate.failed) best = { ...other, seed: rate.seeds[0]!, rate };
  };
  if (mostlyFails(best.rate)) return best;
  const steps = asExecuted(
    original.steps,
    (await trials.run(variationOf(original), original.seed))?.taken ?? [],
  );
  if (formatPlan(steps) !== formatPlan(original.steps)) await consider({ ...original, steps });
  if (original.schedules !== undefined || best.rate.failed > runs / 4) return best;
  for (const schedules of racyKinds) {
    if (!trials.hasCause(await trials.run(variationOf({ ...original, schedules }), original.seed)))
      continue;
    await consider({ ...best, schedules });
    // The sample is too small to tell low rates apart.
    return best.rate.failed === 0 ? { ...original, schedules, rate: best.rate } : best;
  }
  return best;
}

/** Accepts a plan that fails with the last failing seed, or with one of a few new ones. */
function failsOnce(trials: Trials, tries: number): AcceptPlan {
  return (smaller) =>
    trials.firstFailing(withEarlyStop(trials, smaller), [
      smaller.seed,
      ...trials.newSeeds(tries - 1),
    ]);
}

/**
 * Accepts a plan that fails several times with new seeds. One failure is not enough: among dozens
 * of smaller plans, some fail once by luck.
 */
function failsAsOften(trials: Trials, before: Pick<Rate, "failed" | "runs">): AcceptPlan {
  const previousRate = before.failed / before.runs;
  const [needed, tries] =
    previousRate > 0.5 ? [3, 5] : [2, Math.min(12, Math.ceil(3 / previousRate))];
  const isDecided = ({ failed, runs }: Rate) =>
    // Two consecutive passing runs are enough to reject a plan that is expected to fail in most
    // runs.
    failed >= needed ||
    failed + tries - runs < needed ||
    (previousRate > 0.5 && runs - failed * 3 >= 2);
  return async (smaller) => {
    const rate = await trials.count(
      withEarlyStop(trials, smaller),
      trials.newSeeds(tries),
      isDecided,
    );
    return rate.failed >= needed ? rate.seeds[0] : undefined;
  };
}

async function shrinkPass(
  trials: Trials,
  initial: PlanCandidate,
  accept: AcceptPlan,
): Promise<PlanCandidate> {
  const { language } = initial;
  let best = initial;
  let improvedAt = trials.counted;
  const { maxRunsWithoutProgress = Number.POSITIVE_INFINITY } = language;
  const isOver = () => trials.isSearchOver || trials.counted - improvedAt > maxRunsWithoutProgress;
  const stillFails = async (steps: Steps) => {
    trials.stage = `shrinking the plan, ${best.steps.length} steps remain`;
    const seed = await accept({ ...best, steps });
    if (seed === undefined) return false;
    best = { ...best, steps, seed };
    improvedAt = trials.counted;
    return true;
  };
  await shrinkSteps(language, best.steps, stillFails, isOver);
  return best;
}
