// `Backend.reduce` for the built-in tests. It repeats a failed run with changes: with a shorter
// plan, with different random numbers after certain events, and with fewer RPCs and faults.
import type { RunSettings } from "@raft-stress/harness";
import { formatPlan, labLanguage, parseSteps } from "@raft-stress/plans";
import { formatSeed, isThrown, parseSeed, runSeed, testMistakeCheck } from "@raft-stress/results";
import type { Budget } from "@raft-stress/runner";
import {
  failureFor,
  type Investigation,
  leaveOut,
  type Reduced,
  type ReduceRequest,
  type Reduction,
  shrinkSteps,
} from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { type RunExecutor, untilCancelled } from "../workers/until-cancelled.ts";
import { describeSteps, type SeedStep, stepsOf, withSteps } from "./steps.ts";

type Job = RunResult["job"];

/** The number of events at which the run is forked with different random numbers. */
const forkPoints = 10;

/** The number of forks at each of these events. */
const forksPerPoint = 6;

/**
 * The shares of the remaining budget for forking the run at many events, and for finding one with
 * fewer events if the rest is needed to remove the steps of a safety failure.
 */
const forksShare = 0.4;
const shortenShare = 0.25;

/** A smaller plan gives other random numbers to its messages, so it gets several seeds. */
const seedsPerPlan = 6;
const planShare = 0.8;

/** The search for a shorter run ends after this many consecutive batches without progress. */
const maxBatchesWithoutProgress = 40;

interface InvestigatedRun {
  readonly job: Job;
  readonly cause: string;
  readonly events: number;
  /** Whether it is a safety failure. Only then can steps be removed from the run. */
  readonly isSafety: boolean;
}

export async function reduceBuiltIn(
  executor: RunExecutor,
  { run, cause, search, deadlines, saveLog }: ReduceRequest,
  keepsRun: boolean,
): Promise<Reduction> {
  const { length: events, failure, outcome, variation: { plan } = {} } = run;
  // A stored run has its shrunk plan only as a variation.
  const job = { ...run.job, ...(plan !== undefined && { plan }) };
  // A run whose worker thread crashed or was stopped has no events.
  if (events === 0 || failure === undefined || !["fail", "stuck", "crash"].includes(outcome))
    return { type: "unrecorded" };
  // The error is in the user's test, not in the Raft, so there is nothing to search for.
  if (failure.id?.check === testMistakeCheck) return { type: "unrecorded" };
  const failed = { job, events, cause, isSafety: isThrown(failure) && failure.aspect === "safety" };
  const found = await investigate(
    untilCancelled(executor, deadlines.repetitions),
    failed,
    keepsRun || deadlines.budgetMs === 0 ? undefined : search,
    deadlines.whole.signal,
  );
  if (found === undefined) return { type: "unrecorded" };
  if (failureFor(found.run, cause) === undefined) return { type: "notRepeated" };
  return { type: "recorded", ...found, log: found.isShrunk ? saveLog(found.run) : run.log };
}

/**
 * Repeats a failed run with changes while `budget` lasts, and records the shortest run. `signal`
 * ends the runs that confirm a result of the search. The executor must support the setting
 * `record`, and for a budget also seeds with forks and steps.
 */
export async function investigate(
  executor: RunExecutor,
  failed: InvestigatedRun,
  budget: Budget | undefined,
  signal?: AbortSignal,
): Promise<Investigation | undefined> {
  const search = new Search(signal ? untilCancelled(executor, signal) : executor, failed);
  const steps = budget && (await search.shrink(budget));
  const { run, isShrunk } = await search.record(executor);
  if (run === undefined) return undefined;
  return {
    run,
    isShrunk,
    ...(steps && {
      steps: {
        count: steps.kept.length,
        text: describeSteps(steps.kept),
        isMinimal: steps.isMinimal,
      },
    }),
  };
}

/** The maximum length of a seed that is still readable. It is exceeded only if time runs out. */
const maxSeedLength = 160;

/** Settings of runs whose events are recorded. Only the one that is shown is also explained. */
const recording = { record: true };
const explaining = { record: true, confirmFailures: true };

/** Number of candidates that each worker tries at a time. */
const candidatesPerWorker = 4;

class Search {
  private readonly executor: RunExecutor;
  private readonly failed: InvestigatedRun;
  private shortest: { readonly job: Job; readonly events: number };
  private variant = forksPerPoint;

  constructor(executor: RunExecutor, failed: Search["failed"]) {
    this.executor = executor;
    this.failed = failed;
    this.shortest = failed;
  }

  /** Returns the steps that a safety failure needs. */
  async shrink(budget: Budget): Promise<Reduced<SeedStep> | undefined> {
    const [first] = await this.run([this.failed.job], {});
    if (first?.plan !== undefined) await this.shrinkPlan(first.plan, budget.part(planShare));
    // To leave out single commands and crashes would make the steps of a plan untrue.
    const isSafety = this.failed.isSafety && first?.plan === undefined;
    await this.forkThroughout(budget.part(forksShare));
    await this.shorten(budget.part(isSafety ? shortenShare : 1));
    return isSafety ? this.removeSteps(budget) : undefined;
  }

  private shrinkPlan(text: string, budget: Budget): Promise<void> {
    const stillFails = async (steps: Parameters<typeof formatPlan>[0]) => {
      const job = { ...this.shortest.job, plan: formatPlan(steps) };
      const seed = parseSeed(job.seed)!;
      const { capacity } = this.executor;
      const jobs = Array.from({ length: seedsPerPlan }, (_, i) => ({
        ...job,
        seed: formatSeed(runSeed(seed, job.test, i)),
      }));
      for (let i = 0; i < jobs.length; i += capacity) {
        const results = await this.run(jobs.slice(i, i + capacity), {}, budget);
        const failed = results.find((result) => result && this.hasCause(result));
        if (failed === undefined) continue;
        this.shortest = { job: failed.job, events: failed.events! };
        return true;
      }
      return false;
    };
    return shrinkSteps(labLanguage, parseSteps(labLanguage, text), stillFails, () => budget.isOver);
  }

  /**
   * Forks the run at several of its events. The fork points are tried round-robin, so that all have
   * about the same number of runs when time runs out.
   */
  private async forkThroughout(budget: Budget): Promise<void> {
    const { job, events } = this.failed;
    const starts = Array.from(
      { length: forkPoints },
      (_, i) => Math.ceil((events * i) / forkPoints) + 1,
    );
    const forks = [...new Set(starts)];
    for (let variant = 1; variant <= forksPerPoint && !budget.isOver; variant++) {
      const jobs = forks.map((event) => fork(job, event, variant));
      for (const result of await this.run(jobs, {}, budget)) if (result) this.keepIfShorter(result);
    }
  }

  /** Searches for a run that fails for the same cause after fewer events. */
  private async shorten(budget: Budget): Promise<void> {
    let batchesWithoutProgress = 0;
    while (batchesWithoutProgress < maxBatchesWithoutProgress && !budget.isOver) {
      const { job, events } = this.shortest;
      const starts = [0, 0.2, 0.5, 0.8].map((part) => Math.floor(events * part) + 1);
      this.variant++;
      const before = this.shortest;
      const jobs = starts.map((event) => fork(job, event, this.variant));
      for (const result of await this.run(jobs, {}, budget)) if (result) this.keepIfShorter(result);
      batchesWithoutProgress = this.shortest === before ? batchesWithoutProgress + 1 : 0;
    }
  }

  /**
   * Removes the steps of the shortest run that its failure does not need. Returns undefined and
   * changes nothing if the failure cannot be repeated or the seed would be too long.
   */
  private async removeSteps(budget: Budget): Promise<Reduced<SeedStep> | undefined> {
    const { job, events } = this.shortest;
    const [recorded] = await this.run([job], recording);
    // With some messages removed, the run may need more events to fail.
    const stopAtEvent = Math.ceil(1.5 * events);
    const isEnough = async (candidates: readonly (readonly SeedStep[])[]) => {
      const jobs = candidates.map((steps) => withSteps(job, steps));
      const results = await this.run(jobs, { stopAtEvent, traceLevel: "none" });
      return results.map((result) => result !== undefined && this.hasCause(result));
    };
    const all = stepsOf(recorded?.entries ?? []);
    const [reproduces] = await isEnough([all]);
    if (!reproduces) return undefined;
    const reduced = await leaveOut(all, {
      isEnough,
      width: candidatesPerWorker * this.executor.capacity,
      isOver: () => budget.isOver,
    });
    const smaller = withSteps(job, reduced.kept);
    if (smaller.seed.length > maxSeedLength) return undefined;
    // The network may still deliver a copy of a request that was left out.
    const [rerun] = await this.run([smaller], recording);
    const happened = stepsOf(rerun?.entries ?? []);
    const hasCopies = happened.length > reduced.kept.length;
    if (rerun === undefined || (hasCopies && rerun.events! > events)) return undefined;
    this.shortest = { job: smaller, events };
    return hasCopies ? { kept: happened, isMinimal: false } : reduced;
  }

  /** Records and explains the shortest run. */
  async record(executor: RunExecutor) {
    let run: RunResult | undefined;
    await executor.run({ jobs: [this.shortest.job], settings: explaining }, (found) => {
      for (const [, result] of found) run = result;
    });
    const { plan } = this.shortest.job;
    if (run !== undefined && plan !== undefined) run = { ...run, variation: { plan } };
    return { run, isShrunk: this.shortest !== this.failed };
  }

  /** Executes jobs on all workers. Jobs not started within `budget` have an undefined result. */
  private async run(
    jobs: readonly Job[],
    settings: Partial<RunSettings>,
    budget?: Budget,
  ): Promise<readonly (RunResult | undefined)[]> {
    const results = jobs.map((): RunResult | undefined => undefined);
    const waiting = jobs.entries();
    const work = async () => {
      for (const [index, job] of waiting) {
        if (budget?.isOver) return;
        const batch = { jobs: [job], settings: { confirmFailures: false, ...settings } };
        await this.executor.run(batch, (found) => {
          for (const [, result] of found) results[index] = result;
        });
      }
    };
    await Promise.all(Array.from({ length: this.executor.capacity }, work));
    return results;
  }

  private hasCause(result: RunResult): boolean {
    return failureFor(result, this.failed.cause) !== undefined;
  }

  private keepIfShorter(result: RunResult): void {
    const { job, events = Number.POSITIVE_INFINITY } = result;
    if (this.hasCause(result) && events < this.shortest.events) this.shortest = { job, events };
  }
}

/**
 * Returns a job whose run is identical up to an event, and uses different random numbers after it.
 */
function fork(job: Job, event: number, variant: number): Job {
  const seed = parseSeed(job.seed)!;
  const kept = (seed.forks ?? []).filter((earlier) => earlier.event < event);
  return { ...job, seed: formatSeed({ ...seed, forks: [...kept, { event, variant }] }) };
}
