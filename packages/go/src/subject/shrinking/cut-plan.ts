// Shortens a long plan in few runs, regardless of its failure rate. A race may fail with only one
// seed in ten even in its shortest plan, so a single failure is enough to accept a smaller plan.
import { asExecuted, isValid, withMergedWaits, withoutEarlyEpisodes } from "@raft-stress/plans";
import { leaveOut } from "@raft-stress/runner";
import { seedLike } from "../branch-runs.ts";
import { type PlanCandidate, readableSteps, type Steps, withEarlyStop } from "./candidate.ts";
import type { Trials } from "./trials.ts";

/**
 * The number of seeds tried per candidate plan in each round. The largest cuts get twice as many.
 */
const triesPerRound = [2, 4, 8];
const maxRunsWithoutProgress = 100;

/** Removes the steps that the failed run did not reach. The run is unchanged up to that point. */
export async function truncateAtFailure(
  trials: Trials,
  fullPlan: PlanCandidate,
): Promise<PlanCandidate> {
  const shorter = { ...fullPlan, steps: asExecuted(fullPlan.steps, trials.first.taken ?? []) };
  if (shorter.steps.length === fullPlan.steps.length) return fullPlan;
  return trials.hasCause(await trials.run(withEarlyStop(trials, shorter), fullPlan.seed))
    ? shorter
    : fullPlan;
}

export async function cutPlan(trials: Trials, initial: PlanCandidate): Promise<PlanCandidate> {
  const { language } = initial;
  const meaningOf = ([verb]: Steps[number]) => language.definitions[verb]!;
  let best = initial;
  let improvedAt = trials.counted;
  const isOver = () =>
    trials.isSearchOver ||
    best.steps.length <= readableSteps ||
    trials.counted - improvedAt > maxRunsWithoutProgress;
  const tryPlan = async (fewer: Steps, tries: number) => {
    const smaller = { ...best, steps: withMergedWaits(language, fewer) };
    if (isOver() || smaller.steps.length >= best.steps.length) return false;
    if (!isValid(language, smaller.steps)) return false;
    trials.stage = `shrinking the plan, ${best.steps.length} steps remain`;
    // A race may depend on the kind of schedule.
    const seeds = [best.seed, ...trials.newSeeds(tries - 1).map((it) => seedLike(it, best.seed))];
    const seed = await trials.firstFailing(withEarlyStop(trials, smaller), seeds);
    if (seed === undefined) return false;
    best = { ...smaller, seed };
    improvedAt = trials.counted;
    return true;
  };
  const removeSteps = async (isOptional: (step: Steps[number]) => boolean, tries: number) => {
    const all = best.steps;
    const optional = all.slice(1).filter(isOptional);
    const planWith = (kept: Steps) =>
      all.filter((step) => !optional.includes(step) || kept.includes(step));
    const isEnough = async ([kept]: readonly Steps[]) => [await tryPlan(planWith(kept!), tries)];
    await leaveOut(optional, { width: 1, isOver, isEnough });
  };
  for (const tries of triesPerRound) {
    for (const steps of withoutEarlyEpisodes(language, best.steps))
      if (await tryPlan(steps, 2 * tries)) break;
    const withoutRequests = best.steps.filter((step) => meaningOf(step).part !== "request");
    await tryPlan(withoutRequests, 2 * tries);
    // Remove waits last, because they preserve the timing of the other steps.
    await removeSteps((step) => !meaningOf(step).isAdditive, tries);
    await removeSteps((step) => meaningOf(step).isAdditive === true, tries);
  }
  return best;
}
