// Gathers the runs for a comparison. When it stops depends only on the numbers of runs and on the
// time, never on their branches, which would favour a difference that is due to chance.
import { formatSeed, type Job, parseSeed, runSeed } from "@raft-stress/results";
import type { BranchRuns, TracedJob, TracedRun } from "../../running/branch-runs.ts";
import type { Budget } from "../../running/budget.ts";
import type { Sample } from "./separate.ts";

export interface SeededSample extends Sample {
  readonly seed: string;
}

/** The state of a search, which a later command can continue. */
export interface Gathered {
  readonly failing: SeededSample[];
  readonly passing: SeededSample[];
  /** Seeds that have failed with the cause, and have not been repeated yet. */
  readonly knownSeeds: string[];
  /** The number of runs so far, including those that were not kept. */
  runs: number;
}

export interface Search {
  readonly source: BranchRuns;
  readonly job: Job;
  /** What makes most runs fail, if experiments have found that. */
  readonly forcing: TracedJob["variation"];
  readonly isHang: boolean;
  readonly capacity: number;
  readonly budget: Budget;
  hasCause(run: TracedRun): boolean;
  onProgress(runs: number): void;
}

/** A search aims at these groups. If one is rare, it settles for `sufficient` after `runs`. */
const wanted = { failing: 20, passing: 100, runs: 300 };
/** If experiments have found a line already, the comparison only adds to that. */
const wantedWithProof = { failing: 12, passing: 50, runs: 100 };
/** Runs beyond the wanted ones are made anyway. They help with a branch that many passes take. */
const maxKept = { failing: 40, passing: 300 };
const sufficient = { failing: 8, passing: 20 };
/** One command adds at most so many runs, whatever its budget. */
const maxRuns = 3000;
/** Without a pass in so many runs, the test counts as one that always fails. */
const maxRunsWithoutPass = 30;
/** The runs of a round are chosen together, so that the result does not depend on -p. */
const roundSize = 6;

export function hasEnough({ failing, passing }: Gathered): boolean {
  return failing.length >= sufficient.failing && passing.length >= sufficient.passing;
}

export function failsAlways({ passing, runs }: Gathered): boolean {
  return passing.length === 0 && runs >= maxRunsWithoutPass;
}

function isComplete(gathered: Gathered, goal: typeof wanted): boolean {
  const { failing, passing, runs } = gathered;
  if (failing.length >= goal.failing && passing.length >= goal.passing) return true;
  return failsAlways(gathered) || (runs >= goal.runs && hasEnough(gathered));
}

/** Adds runs to `gathered` until it is complete or the budget is used. */
export async function gather(gathered: Gathered, search: Search): Promise<void> {
  const { budget } = search;
  const goal = search.forcing?.slowLines ? wantedWithProof : wanted;
  const runsBefore = gathered.runs;
  while (!isComplete(gathered, goal) && gathered.runs - runsBefore < maxRuns) {
    if (budget.isOver) return;
    // Runs that fail by themselves are better evidence, so they get the first chance.
    const mayForce = budget.usedShare > 0.4 || gathered.runs >= goal.runs;
    const jobs = Array.from({ length: roundSize }, () => nextJob(gathered, search, mayForce));
    const runs = await runAll(jobs, search);
    for (const [i, job] of jobs.entries()) keep(gathered, job, runs[i], search);
    search.onProgress(gathered.runs);
  }
}

interface PlannedJob extends TracedJob {
  readonly origin: "known" | "fresh" | "forced";
}

function nextJob(gathered: Gathered, search: Search, mayForce: boolean): PlannedJob {
  const { source, job, forcing, isHang } = search;
  const { failing, passing, knownSeeds } = gathered;
  gathered.runs++;
  const { runs } = gathered;
  const longestPassMs = Math.max(...passing.map(({ endMs }) => endMs));
  const hangsAfterMs = isHang && passing.length > 0 ? 2 * longestPassMs + 1000 : undefined;
  const planned = (seed: string, origin: PlannedJob["origin"]): PlannedJob => ({
    job: { ...job, seed },
    origin,
    isRepetition: origin === "known",
    hangsAfterMs,
  });
  // The groups grow side by side, because the budget may end at any time.
  const wantsFailure = runs % 3 === 0 && failing.length < maxKept.failing;
  const known = wantsFailure ? knownSeeds.shift() : undefined;
  if (known !== undefined) return planned(known, "known");

  const fresh = formatSeed(runSeed(parseSeed(job.seed)!, `branches of ${job.test}`, runs));
  const unforced = failing.filter(({ isForced }) => !isForced);
  const isForcing = mayForce && unforced.length < sufficient.failing;
  if (forcing !== undefined && isForcing && runs % 2 === 0)
    return { ...planned(fresh, "forced"), variation: forcing };

  // Like is compared with like, unless the schedules of the failing runs hardly ever pass.
  const lacksPasses = passing.length < failing.length;
  const model = unforced[runs % unforced.length]?.seed ?? job.seed;
  const similar = lacksPasses ? undefined : source.seedLike?.(fresh, model);
  return planned(similar ?? fresh, "fresh");
}

async function runAll(jobs: readonly TracedJob[], { source, budget, capacity }: Search) {
  const runs: (TracedRun | undefined)[] = [];
  const waiting = jobs.entries();
  const work = async () => {
    for (const [i, job] of waiting)
      if (!budget.isOver) runs[i] = await source.run(job, budget.signal);
  };
  await Promise.all(Array.from({ length: capacity }, work));
  return runs;
}

function keep(gathered: Gathered, planned: PlannedJob, run: TracedRun | undefined, search: Search) {
  const { seed } = planned.job;
  if (run === undefined) {
    if (planned.origin === "known") gathered.knownSeeds.push(seed);
    return;
  }
  const { outcome, isSkipped, excused } = run.result;
  const sample = { ...run.trace, seed, isForced: planned.origin === "forced" };
  const hasPassed = outcome === "pass" && !isSkipped && excused === undefined;
  const similarPasses = gathered.passing.filter(({ isForced }) => isForced === sample.isForced);
  if (hasPassed && similarPasses.length < maxKept.passing) gathered.passing.push(sample);
  if (search.hasCause(run) && gathered.failing.length < maxKept.failing)
    gathered.failing.push(sample);
}
