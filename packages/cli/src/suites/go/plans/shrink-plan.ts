// Finds a small plan that fails with the same cause.
import {
  formatPlan,
  parsePlan,
  type Step,
  withFewerServers,
  withSimplerStep,
} from "@raft-stress/go/plans";
import { proofRuns, type Reduction, shrink, type Trials } from "../../../reduce/trials.ts";

/** A plan, and a seed with which it fails. */
interface Failing {
  readonly steps: readonly Step[];
  readonly seed: string;
}

/**
 * The seeds that a smaller plan gets, in each pass. The first passes are cheap, and make the runs
 * of the later ones short.
 */
const passes = [1, 3, 8];

export async function shrinkPlan(trials: Trials, plan: string): Promise<Reduction> {
  const first = parsePlan(plan);
  let best: Failing = { steps: first, seed: trials.job.seed };
  for (const tries of passes) {
    best = await withFewerSteps(trials, best, tries);
    trials.stage = "leaving out servers";
    best = await descend(trials, best, tries, withFewerServers);
    if (tries === 1) continue;
    trials.stage = "leaving out commands";
    for (let at = best.steps.length - 1; at > 0; at--)
      best = await descend(trials, best, tries, (steps) => withSimplerStep(steps, at));
  }
  const isUnfinished = trials.isSearchOver;
  const variation = { plan: formatPlan(best.steps) };
  trials.stage = "trying the plan with new seeds";
  const { failed, runs } = await trials.count(variation, trials.newSeeds(proofRuns));
  const { length } = best.steps;
  const size = `${length} ${length === 1 ? "step" : "steps"}`;
  const sentence =
    `the plan has ${size}${length < first.length ? ` instead of ${first.length}` : ""}` +
    (runs === 0 ? "" : `, and fails in ${failed} of ${runs} runs with new seeds`);
  const proof = { sentence, isUnfinished, ...(runs > 0 && { rate: { failed, runs } }) };
  return { seed: best.seed, variation, proof };
}

async function withFewerSteps(trials: Trials, from: Failing, tries: number): Promise<Failing> {
  const [servers, ...rest] = from.steps;
  const variationOf = (steps: readonly Step[]) => ({ plan: formatPlan([servers!, ...steps]) });
  const { kept, seed } = await shrink(trials, rest, {
    ...from,
    variationOf,
    tries,
    noun: "steps",
  });
  return { steps: [servers!, ...kept], seed };
}

/** Takes the first smaller plan that fails, again and again. */
async function descend(
  trials: Trials,
  from: Failing,
  tries: number,
  smaller: (steps: readonly Step[]) => readonly (readonly Step[])[],
): Promise<Failing> {
  for (const steps of smaller(from.steps)) {
    if (trials.isSearchOver) break;
    const seeds = [from.seed, ...trials.newSeeds(tries - 1)];
    const seed = await trials.firstFailing({ plan: formatPlan(steps) }, seeds);
    if (seed !== undefined) return descend(trials, { steps, seed }, tries, smaller);
  }
  return from;
}
