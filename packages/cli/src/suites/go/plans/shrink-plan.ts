// Finds a small plan that fails with the same cause, and with many seeds: its replay is to show in
// a few runs whether a fix works.
import {
  asTaken,
  formatPlan,
  parsePlan,
  type Step,
  withFewerServers,
  withSimplerStep,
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
  let best = await rated(trials, { steps: first, seed: trials.job.seed }, sampleRuns);
  if (!mostlyFails(best.rate)) {
    // The seed mostly fails again, so this takes one run for each try. What is left often fails
    // with more seeds, because nothing disturbs it.
    const small = await rated(trials, await pass(trials, best, failsOnce(trials, 1)), proofRuns);
    // It may fail only with that seed. But a long plan that fails rarely checks no fix either.
    if (small.rate.failed > 1 || best.rate.failed < 2) best = small;
  }
  const { rate } = best;
  const judge = rate.failed < 2 ? failsOnce(trials, sampleRuns / 2) : failsAsOften(trials, rate);
  const { steps, seed } = await pass(trials, best, judge);
  const isUnfinished = trials.isSearchOver;
  const { failed, runs } = await rateOf(trials, steps, proofRuns);
  const { length } = steps;
  const size = `${length} ${length === 1 ? "step" : "steps"}`;
  const sentence =
    `the plan has ${size}${length < first.length ? ` instead of ${first.length}` : ""}` +
    (runs === 0 ? "" : `, and fails in ${failed} of ${runs} runs with new seeds`) +
    (runs > 0 && failed === 0 ? ": check a fix with the whole test" : "");
  const proof = { sentence, isUnfinished, ...(runs > 0 && { rate: { failed, runs } }) };
  return { seed, variation: { plan: formatPlan(steps) }, proof };
}

function rateOf(trials: Trials, steps: Steps, runs: number): Promise<Rate> {
  trials.stage = "trying the plan with new seeds";
  return trials.count({ plan: formatPlan(steps) }, trials.newSeeds(runs));
}

const mostlyFails = ({ failed, runs }: Rate) => failed > runs / 2;

/**
 * Returns a plan with its rate. With other seeds, other servers win its elections. So the result
 * names the winners of the failed run, and ends where that did, if it then fails more often.
 */
async function rated(
  trials: Trials,
  own: Failing,
  runs: number,
): Promise<Failing & { rate: Rate }> {
  const plan = formatPlan(own.steps);
  const rate = await rateOf(trials, own.steps, runs);
  if (mostlyFails(rate)) return { ...own, rate };
  const steps = asTaken(own.steps, (await trials.run({ plan }, own.seed))?.output ?? "");
  if (formatPlan(steps) === plan) return { ...own, rate };
  const better = await rateOf(trials, steps, runs);
  if (better.failed <= rate.failed) return { ...own, rate };
  return { steps, seed: better.seeds[0]!, rate: better };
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
