// Finds a small plan that fails with the same cause, and with many seeds: its replay is to show in
// a few runs whether a fix works.
import {
  asTaken,
  formatPlan,
  languageOf,
  parsePlan,
  withFewerServers,
  withSimplerStep,
} from "@raft-stress/go/plans";
import type { ScheduleKind } from "@raft-stress/go/variation";
import { leaveOut } from "../leave-out.ts";
import { type Candidate, hastily, readableSteps, type Steps, variationOf } from "./candidate.ts";
import { cutPlan, untilFailure } from "./cut-plan.ts";
import type { Finding } from "./finding.ts";
import { type FailedRun, proofRuns, type Rate, type Trials } from "./trials.ts";

type Rated = Candidate & { readonly rate: Rate };

/** Returns a seed with which a smaller plan fails, if it fails well enough. */
type Judge = (smaller: Candidate) => Promise<string | undefined>;

/** The runs with which the rate of a plan is estimated. */
const sampleRuns = 8;
/** The schedules that let goroutines of one server overtake each other. */
const racyKinds: readonly ScheduleKind[] = ["starts", "locks", "stalls"];

/** Searches for the lines at which goroutines must be late in a run with a plan. */
type FindLines = (run: FailedRun) => Promise<Finding>;

export interface Searched {
  readonly finding: Finding;
  /** A slower search that may find something better. */
  readonly refine?: (() => Promise<Finding | undefined>) | undefined;
}

export async function shrinkPlan(
  trials: Trials,
  plan: string,
  findLines: FindLines,
): Promise<Searched> {
  const first = parsePlan(plan);
  const whole = { steps: first, seed: trials.job.seed };
  const least = await (languageOf(first).isCostly ? shrinkCostly : shrinkCheap)(trials, whole);
  const isUnfinished = trials.isSearchOver;
  const last = await rateOf(trials, least, proofRuns, variationOf(least));
  const sizeOf = ({ length }: Steps) => ({ steps: length, stepsBefore: first.length });
  const replay = { variation: variationOf(least), seeds: [least.seed, ...last.seeds] };
  const refine = async () => {
    const slow = await withSlowLines(trials, least, findLines);
    return slow && { ...slow.finding, size: sizeOf(slow.steps) };
  };
  return {
    finding: { type: "plan", replay, size: sizeOf(least.steps), rate: last, isUnfinished },
    refine: mostlyFails(last) || isUnfinished ? undefined : refine,
  };
}

async function shrinkCheap(trials: Trials, whole: Candidate): Promise<Candidate> {
  let best = await strengthened(trials, whole, sampleRuns);
  if (!mostlyFails(best.rate)) {
    // The seed mostly fails again, so this takes one run for each try. What is left often fails
    // with more seeds, because nothing disturbs it.
    const lucky = await pass(trials, best, failsOnce(trials, 1));
    const small = await strengthened(trials, lucky, 2 * sampleRuns);
    // If both plans rarely fail, take the shorter one.
    if (small.rate.failed > 1 || best.rate.failed < 2) best = small;
  }
  return keepingRate(trials, best);
}

/** Makes the plan short first, and spends the time that is left on its failure rate. */
async function shrinkCostly(trials: Trials, whole: Candidate): Promise<Candidate> {
  const reached = await untilFailure(trials, whole);
  const cut = await cutPlan(trials, reached);
  if (trials.isSearchOver) return cut;
  const short = await strengthened(trials, cut, sampleRuns);
  if (mostlyFails(short.rate) || cut === reached || trials.usedShare > 1 / 3)
    return keepingRate(trials, short);
  // A cut may have been accepted by luck, although the plan had mostly failed before.
  const rate = await rateOf(trials, reached, sampleRuns);
  const other = mostlyFails(rate) && (await keepingRate(trials, { ...reached, rate }));
  const isShort = other && other.steps.length <= Math.max(readableSteps, cut.steps.length);
  return isShort ? other : keepingRate(trials, short);
}

async function keepingRate(trials: Trials, { rate, ...from }: Rated): Promise<Candidate> {
  const judge = rate.failed < 2 ? failsOnce(trials, sampleRuns) : failsAsOften(trials, rate);
  const least = await pass(trials, from, judge);
  // A few more runs to check a fix are a fair price for a plan that one can read.
  if (!mostlyFails(rate) || least.steps.length <= readableSteps) return least;
  return pass(trials, least, failsAsOften(trials, { failed: 1, runs: 3 }));
}

/** A plan that fails seldom may need a late goroutine. With that, it may need fewer steps. */
async function withSlowLines(trials: Trials, own: Candidate, findLines: FindLines) {
  const proven = async (candidate: Candidate) => {
    if (trials.isSearchOver) return undefined;
    const finding = await findLines({ seed: candidate.seed, variation: variationOf(candidate) });
    return finding.type === "slowLines" ? { steps: candidate.steps, finding } : undefined;
  };
  const found = await proven(own);
  if (found === undefined || found.steps.length <= readableSteps) return found;
  const { replay, rate } = found.finding;
  const slow = { steps: own.steps, seed: replay.seeds[0]!, slowLines: replay.variation.slowLines! };
  const smaller = await pass(trials, slow, failsAsOften(trials, rate));
  // The counts of a proof hold only for its own plan.
  return (smaller.steps.length < own.steps.length && (await proven(smaller))) || found;
}

function rateOf(
  trials: Trials,
  candidate: Candidate,
  runs: number,
  variation = hastily(trials, candidate),
): Promise<Rate> {
  trials.stage = "trying the plan with new seeds";
  return trials.count(variation, trials.newSeeds(runs));
}

const mostlyFails = ({ failed, runs }: Rate) => failed > runs / 2;

/**
 * Returns a plan with its rate. Other seeds give other schedules, and other winners of elections.
 * The result keeps those of the failed run if it then fails more often.
 */
async function strengthened(trials: Trials, own: Candidate, runs: number): Promise<Rated> {
  let best: Rated = { ...own, rate: await rateOf(trials, own, runs) };
  const consider = async (other: Candidate) => {
    const rate = await rateOf(trials, other, runs);
    if (rate.failed > best.rate.failed) best = { ...other, seed: rate.seeds[0]!, rate };
  };
  if (mostlyFails(best.rate)) return best;
  const steps = asTaken(own.steps, (await trials.run(variationOf(own), own.seed))?.taken ?? []);
  if (formatPlan(steps) !== formatPlan(own.steps)) await consider({ ...own, steps });
  if (own.schedules !== undefined || best.rate.failed > runs / 4) return best;
  for (const schedules of racyKinds) {
    if (!trials.hasCause(await trials.run(variationOf({ ...own, schedules }), own.seed))) continue;
    await consider({ ...best, schedules });
    // The runs of a sample are too few to tell low rates apart.
    return best.rate.failed === 0 ? { ...own, schedules, rate: best.rate } : best;
  }
  return best;
}

/** Takes a plan that fails with the last seed that failed, or with one of a few others. */
function failsOnce(trials: Trials, tries: number): Judge {
  return (smaller) =>
    trials.firstFailing(hastily(trials, smaller), [smaller.seed, ...trials.newSeeds(tries - 1)]);
}

/**
 * Takes a plan that fails several times with new seeds. One failure would not do: among dozens of
 * smaller plans, some have that by luck.
 */
function failsAsOften(trials: Trials, before: Pick<Rate, "failed" | "runs">): Judge {
  const share = before.failed / before.runs;
  const [needed, tries] = share > 0.5 ? [3, 5] : [2, Math.min(12, Math.ceil(3 / share))];
  const isDecided = ({ failed, runs }: Rate) =>
    // Two passes in a row are enough against a plan that should mostly fail.
    failed >= needed || failed + tries - runs < needed || (share > 0.5 && runs - failed * 3 >= 2);
  return async (smaller) => {
    const rate = await trials.count(hastily(trials, smaller), trials.newSeeds(tries), isDecided);
    return rate.failed >= needed ? rate.seeds[0] : undefined;
  };
}

/** Leaves out steps, then servers, then commands. */
async function pass(trials: Trials, from: Candidate, judge: Judge): Promise<Candidate> {
  const language = languageOf(from.steps);
  let best = from;
  let improvedAt = trials.counted;
  const { shrinkPatience = Number.POSITIVE_INFINITY } = language;
  const isOver = () => trials.isSearchOver || trials.counted - improvedAt > shrinkPatience;
  const takes = async (steps: Steps) => {
    trials.stage = `shrinking the plan, ${best.steps.length} steps remain`;
    const seed = isOver() ? undefined : await judge({ ...best, steps });
    if (seed === undefined) return false;
    best = { ...best, steps, seed };
    improvedAt = trials.counted;
    return true;
  };
  const descend = async (smaller: (steps: Steps) => readonly Steps[]): Promise<void> => {
    for (const steps of smaller(best.steps)) if (await takes(steps)) return descend(smaller);
  };
  const withoutSteps = () => {
    const [servers, ...rest] = best.steps;
    return leaveOut(rest, {
      width: 1,
      isOver,
      isEnough: async ([fewer]) => [await takes([servers!, ...fewer!])],
    });
  };
  await withoutSteps();
  const before = best;
  await descend((steps) => withFewerServers(language, steps));
  // Fewer servers need fewer faults.
  if (best !== before) await withoutSteps();
  for (let at = best.steps.length - 1; at > 0; at--)
    await descend((steps) => withSimplerStep(language, steps, at));
  return best;
}
