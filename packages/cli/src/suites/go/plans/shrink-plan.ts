// Finds a small plan that fails with the same cause, and with many seeds: its replay is to show in
// a few runs whether a fix works.
import {
  formatPlan,
  parsePlan,
  type Step,
  withFewerServers,
  withSimplerStep,
  withWinners,
} from "@raft-stress/go/plans";
import { leaveOut } from "../../../reduce/leave-out.ts";
import { proofRuns, type Rate, type Reduction, type Trials } from "../../../reduce/trials.ts";

type Steps = readonly Step[];

/** A plan, and a seed with which it fails. */
interface Failing {
  readonly steps: Steps;
  readonly seed: string;
}

/** Returns a seed with which a smaller plan fails, if it fails well enough. */
type Judge = (steps: Steps, from: Failing) => Promise<string | undefined>;

/** The runs with which the rate of a plan is estimated. */
const sampleRuns = 8;

export async function shrinkPlan(trials: Trials, plan: string): Promise<Reduction> {
  const first = parsePlan(plan);
  let best: Failing = { steps: first, seed: trials.job.seed };
  let rate = await rateOf(trials, first, sampleRuns);
  if (rate.failed <= rate.runs / 2) {
    const small = await withOneSeed(trials, best);
    // It may fail only with that seed. But a long plan that fails rarely checks no fix either.
    if (small.rate.failed > 1 || rate.failed < 2) [best, rate] = [small, small.rate];
  }
  const judge = rate.failed < 2 ? failsOnce(trials, sampleRuns / 2) : failsAsOften(trials, rate);
  best = await pass(trials, best, judge);
  const isUnfinished = trials.isSearchOver;
  const { failed, runs } = await rateOf(trials, best.steps, proofRuns);
  const { length } = best.steps;
  const size = `${length} ${length === 1 ? "step" : "steps"}`;
  const sentence =
    `the plan has ${size}${length < first.length ? ` instead of ${first.length}` : ""}` +
    (runs === 0 ? "" : `, and fails in ${failed} of ${runs} runs with new seeds`);
  const proof = { sentence, isUnfinished, ...(runs > 0 && { rate: { failed, runs } }) };
  return { seed: best.seed, variation: { plan: formatPlan(best.steps) }, proof };
}

function rateOf(trials: Trials, steps: Steps, runs: number): Promise<Rate> {
  trials.stage = "trying the plan with new seeds";
  return trials.count({ plan: formatPlan(steps) }, trials.newSeeds(runs));
}

/**
 * Shrinks a plan that fails rarely. Its seed mostly fails again, so that takes one run for each
 * try. What is left often fails with more seeds, because nothing disturbs it.
 */
async function withOneSeed(trials: Trials, from: Failing): Promise<Failing & { rate: Rate }> {
  const { steps, seed } = await pass(trials, from, failsOnce(trials, 1));
  const rate = await rateOf(trials, steps, 2 * sampleRuns);
  // With other seeds, other servers win the elections, unless the plan names the winners.
  const { output = "" } = (await trials.run({ plan: formatPlan(steps) }, seed)) ?? {};
  const named = withWinners(steps, output);
  if (rate.failed > rate.runs / 2 || formatPlan(named) === formatPlan(steps))
    return { steps, seed, rate };
  const better = await rateOf(trials, named, 2 * sampleRuns);
  return better.failed > rate.failed
    ? { steps: named, seed: better.seeds[0]!, rate: better }
    : { steps, seed, rate };
}

/** Takes a plan that fails with the last seed that failed, or with one of a few others. */
function failsOnce(trials: Trials, tries: number): Judge {
  return (steps, { seed }) =>
    trials.firstFailing({ plan: formatPlan(steps) }, [seed, ...trials.newSeeds(tries - 1)]);
}

/**
 * Takes a plan that fails several times with new seeds. One failure would not do: among dozens of
 * smaller plans, some have that by luck.
 */
function failsAsOften(trials: Trials, before: Rate): Judge {
  const share = before.failed / before.runs;
  const [needed, tries] = share > 0.5 ? [3, 5] : [2, Math.min(12, Math.ceil(3 / share))];
  const isDecided = ({ failed, runs }: Rate) =>
    // Two passes in a row are enough against a plan that should mostly fail.
    failed >= needed || failed + tries - runs < needed || (share > 0.5 && runs - failed * 3 >= 2);
  return async (steps) => {
    const rate = await trials.count({ plan: formatPlan(steps) }, trials.newSeeds(tries), isDecided);
    return rate.failed >= needed ? rate.seeds[0] : undefined;
  };
}

/** Leaves out steps, then servers, then commands. */
async function pass(trials: Trials, from: Failing, judge: Judge): Promise<Failing> {
  let best = from;
  const takes = async (steps: Steps) => {
    trials.stage = `shrinking the plan, ${best.steps.length} steps remain`;
    const seed = trials.isSearchOver ? undefined : await judge(steps, best);
    if (seed !== undefined) best = { steps, seed };
    return seed !== undefined;
  };
  const descend = async (smaller: (steps: Steps) => readonly Steps[]): Promise<void> => {
    for (const steps of smaller(best.steps)) if (await takes(steps)) return descend(smaller);
  };
  const withoutSteps = () => {
    const [servers, ...rest] = best.steps;
    return leaveOut(rest, {
      width: 1,
      isOver: () => trials.isSearchOver,
      isEnough: async ([fewer]) => [await takes([servers!, ...fewer!])],
    });
  };
  await withoutSteps();
  const before = best;
  await descend(withFewerServers);
  // Fewer servers need fewer faults.
  if (best !== before) await withoutSteps();
  for (let at = best.steps.length - 1; at > 0; at--)
    await descend((steps) => withSimplerStep(steps, at));
  return best;
}
