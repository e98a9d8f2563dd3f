// `Backend.reduce` for a Go package on the virtual clock.

import type { Variation } from "@raft-stress/engine/run/variation";
import {
  hangOf,
  overlaid,
  type Proof,
  type RunContext,
  withContext,
  withProof,
} from "@raft-stress/results";
import {
  failureFor,
  minBudgetMs,
  type ReduceRequest,
  type Reduction,
  type Refine,
} from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { runsToConfirm } from "@raft-stress/runner/results";
import { orderOf } from "../test-order/order-of.ts";
import type { Experiments } from "./experiments.ts";
import { type ExperimentFinding, proofOf } from "./finding.ts";
import { type Searched, type SearchOptions, searchFailure } from "./search-failure.ts";
import type { TrialsOptions } from "./trials.ts";

export interface ProveOptions extends Omit<SearchOptions, "onProgress"> {
  /** The command that continues the search if the budget is too small. */
  readonly withMoreTime: string;
}

/** How many failed runs of a finding are explained before it is attributed to a different bug. */
const maxShownRuns = 3;
/** The page of a plain test shows where it hangs, unless its timers have ticked for too long. */
const maxHangEvents = 100_000;

export async function prove(
  experiments: Experiments,
  request: ReduceRequest,
  options: ProveOptions,
): Promise<Reduction> {
  const { failure, external, outcome } = request.run;
  // A run in real time is not reproducible.
  const isRepeatable = failure !== undefined && failure.kind !== "other" && external === undefined;
  if (!isRepeatable || outcome === "nondeterministic" || failure.kind === "spinning")
    return { type: "unrecorded" };
  return new Prover(experiments, request, options).reduce();
}

type RecordRun = (shown: ShownRun) => Promise<Reduction>;

class Prover {
  readonly #experiments: Experiments;
  readonly #request: ReduceRequest;
  readonly #options: ProveOptions;
  #onProgress: TrialsOptions["onProgress"] = () => {};
  /** See `Trials.hungAfterMs`. */
  #hungAfterMs: number | undefined;

  constructor(experiments: Experiments, request: ReduceRequest, options: ProveOptions) {
    this.#experiments = experiments;
    this.#request = request;
    this.#options = options;
  }

  reduce(): Promise<Reduction> {
    const { job, failure, variation, violationAt, outcome, length } = this.#request.run;
    const { seed } = job;
    const { search, provenLines } = this.#request;
    return this.#stage(this.#options.maySearch ? search.ms : 0, async (record) => {
      // A run with a variation was shrunk by an earlier command (--resume), so it is only recorded.
      const isShrunk =
        variation && (!variation.testOrder || failure!.proof || variation.fastMachine);
      if (isShrunk && provenLines) return { type: "unrecorded" };
      if (isShrunk) return record({ seed, variation, violationAt, proof: failure!.proof });
      const searched = await searchFailure(this.#experiments, this.#request, {
        ...this.#options,
        onProgress: (stage, runs) => this.#onProgress(stage, runs),
      });
      this.#hungAfterMs = searched?.trials.hungAfterMs;
      let finding = searched?.finding;
      if (searched?.finding !== undefined && "replay" in searched.finding) {
        const refine = this.#refinement(searched);
        const shown = await this.#show(searched.finding, record);
        if (shown !== undefined) return shown.type === "recorded" ? { ...shown, refine } : shown;
        // Trials are not explained, so they cannot tell apart different bugs with the same message.
        finding = { type: "otherFault" };
      }
      if (provenLines) return { type: "unrecorded" };
      const proof = finding ? this.#proofFor(finding, seed, variation ?? {}) : failure!.proof;
      const stalls = searched?.own?.stalls;
      // Recording a run up to its time limit would take long and show little.
      const isShortHang = failure!.observed?.isPlainTest && length <= maxHangEvents;
      const isRecordable = isShortHang || hangOf(failure) !== undefined;
      if (outcome === "timeout" && !isRecordable) return { type: "unrecorded", proof, stalls };
      return record({ seed, violationAt, proof, stalls, ...(variation && { variation }) });
    });
  }

  /** Returns the follow-up search, which continues with the trials of the first. */
  #refinement({ refine, trials }: Searched): Refine | undefined {
    if (refine === undefined) return undefined;
    return async (search) => {
      if (search.ms < minBudgetMs) return undefined;
      return this.#stage(search.ms, async (record) => {
        trials.resume(search);
        const finding = await refine();
        const shown = finding && (await this.#show(finding, record));
        return shown?.type === "recorded" ? shown : undefined;
      });
    };
  }

  async #stage<T>(budgetMs: number, work: (record: RecordRun) => Promise<T>): Promise<T> {
    const request = this.#request;
    const progress = await request.startProgress(budgetMs);
    this.#onProgress = progress.update;
    return work((shown) => recordRun(this.#experiments, request, shown)).finally(progress.stop);
  }

  /** Records a failed run of a finding. Returns undefined if its runs have another cause. */
  async #show(finding: ExperimentFinding, record: RecordRun): Promise<Reduction | undefined> {
    if (!("replay" in finding)) return undefined;
    const { seeds } = finding.replay;
    const provenLines = finding.type === "slowLines" ? finding.provenLines : undefined;
    const variation = { ...orderOf(this.#request.run), ...finding.replay.variation };
    for (const seed of seeds.slice(0, maxShownRuns)) {
      const proof = this.#proofFor(finding, seed, variation);
      const reduction = await record({ seed, variation, proof, isNew: true });
      if (reduction.type !== "notRepeated") return { ...reduction, provenLines };
    }
    return undefined;
  }

  #proofFor(finding: ExperimentFinding, seed: string, variation: Variation): Proof {
    const proof = proofOf(finding, this.#hungAfterMs);
    const { rate, isUnfinished } = proof;
    const runs = runsToConfirm(rate);
    const command = this.#experiments.command({ ...this.#request.run.job, seed }, variation, runs);
    return { ...proof, command, ...(isUnfinished && { goOn: this.#options.withMoreTime }) };
  }
}

interface ShownRun {
  readonly seed: string;
  readonly variation?: Variation;
  readonly violationAt?: number | undefined;
  readonly proof: Proof | undefined;
  /** Replaces the stalls of the original failed run. */
  readonly stalls?: RunContext["stalls"];
  /** Whether it differs from the original failed run, and so needs its own log. */
  readonly isNew?: boolean;
}

async function recordRun(
  experiments: Experiments,
  { run, cause, saveLog, deadlines }: ReduceRequest,
  { seed, variation, violationAt, proof, stalls: marked, isNew }: ShownRun,
): Promise<Reduction> {
  const signal = deadlines.repetitions;
  const caveat = isNew && variation?.plan ? "; the plan and log shown are still the original" : "";
  const stalls = isNew ? undefined : (marked ?? run.failure?.context.stalls);
  let reduction: Reduction = {
    type: "unrecorded",
    stalls,
    proof: proof && { ...proof, sentence: proof.sentence + caveat },
  };
  const onResult = (rerun: RunResult) => {
    if (signal.aborted) return;
    const same = failureFor(rerun, cause);
    if (same === undefined) {
      reduction = { type: "notRepeated", isInexact: rerun.traceHash === undefined };
      return;
    }
    const first = withContext(rerun.failure!, { stalls });
    const { explanation, story, leads } = same.findings;
    const { findings } = (explanation ?? story ?? leads) ? same : first;
    const failure = withProof(isNew ? overlaid({ ...first, findings }, same) : first, proof);
    const result = { ...rerun, failure, ...(variation && { variation }) };
    reduction = { type: "recorded", run: result, log: isNew ? saveLog(result) : run.log };
  };
  if (signal.aborted) return reduction;
  const options = {
    variation: variation ?? {},
    violationAt,
    isRace: run.failure?.kind === "race",
    hangs: hangOf(run.failure) !== undefined,
    earlier: isNew ? undefined : run,
    signal,
    detailsSignal: deadlines.whole.signal,
  };
  await Promise.race([
    experiments.record({ ...run.job, seed }, options, onResult),
    new Promise((resolve) => signal.addEventListener("abort", resolve)),
  ]);
  return reduction;
}
