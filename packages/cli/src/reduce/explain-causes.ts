import type { Proof } from "@raft-stress/go/diagnose";
import type { RunResult } from "../results/run-result.ts";
import { type Cause, causesOf, type FailedRun, failedRun, type Tally } from "../results/tally.ts";
import type { BatchEnd, Executor } from "../runner/executor.ts";
import {
  type Investigation,
  type Investigations,
  investigate,
  type RunExecutor,
} from "./investigate.ts";
import type { Proven } from "./prove.ts";

/** Causes whose runs are repeated. For further causes, only the explanation of the run is shown. */
const maxInvestigated = 5;

export interface ExplainOptions {
  readonly executor: Executor;
  /** Real time for each cause. */
  readonly budgetMs: number;
  /** Ends the current run and all investigations. Results of finished ones are returned. */
  readonly cancelSignal: AbortSignal;
  /** Reduces the failed run of a Go test, and saves the log of the result under the name. */
  prove(cause: Cause, name: string): Promise<Proven | undefined>;
  /** Saves the log of a run as `TEST_NAME.log`. Returns its path; undefined if it has none. */
  saveLog(result: RunResult, name: string): string | undefined;
}

/**
 * Investigates the shortest failed run of each cause. If that finds a shorter run, saves its log.
 * Returns the results by the text of the causes. The explained runs also replace those in the
 * tally, so that `merge` can show them.
 */
export async function explainCauses(
  tally: Tally,
  { executor, budgetMs, cancelSignal, prove, saveLog }: ExplainOptions,
): Promise<Investigations> {
  const found = new Map<string, Investigation>();
  const cancellable = untilCancelled(executor, cancelSignal);
  for (const cause of causesOf(tally).filter(canBeRepeated).slice(0, maxInvestigated)) {
    const { job, length: events } = cause.shortest;
    const isSafety = cause.shortest.failure?.aspect === "safety";
    const known = { job, events, cause: cause.text, isSafety };
    const name = found.size === 0 ? "shortest" : `shortest-${found.size + 1}`;
    const { proof, shown } = (await prove(cause, name)) ?? {};
    if (shown !== undefined) {
      const { result, log } = shown;
      found.set(cause.text, { failing: [result], passing: undefined, failureRates: [], log });
      replaceShortest(tally, cause, failedRun(result, log));
      continue;
    }
    // To record a run up to its time limit would take long, and show little.
    if (cause.shortest.outcome === "timeout") {
      replaceShortest(tally, cause, withProof(cause.shortest, proof));
      continue;
    }
    const investigation = await investigate(cancellable, known, budgetMs);
    if (cancelSignal.aborted) break;
    const failing = investigation.failing.map((run) => withProof(run, proof));
    const [shortest, original] = failing;
    if (shortest !== undefined && !failsFor(shortest, cause)) {
      replaceShortest(tally, cause, noLongerFailing(cause.shortest));
      continue;
    }
    const log = original === undefined ? cause.shortest.log : saveLog(shortest!, name);
    found.set(cause.text, { ...investigation, failing, log });
    if (shortest !== undefined) replaceShortest(tally, cause, failedRun(shortest, log));
  }
  return found;
}

function withProof<Run extends Pick<RunResult, "failure">>(
  run: Run,
  proof: Proof | undefined,
): Run {
  return proof && run.failure ? { ...run, failure: { ...run.failure, proof } } : run;
}

function failsFor({ failure }: RunResult, { text }: Cause): boolean {
  return [failure, ...(failure?.further ?? [])].some((each) => each?.cause === text);
}

/** With --resume, a failed run may be from other code, or from another release. */
function noLongerFailing(run: FailedRun): FailedRun {
  if (run.failure === undefined) return run;
  const note = "its seed no longer fails in this way: the code or raft-stress has changed";
  const notes = [...new Set([...(run.failure.notes ?? []), note])];
  return { ...run, failure: { ...run.failure, notes } };
}

/** Returns an executor whose runs end without a result when the signal is aborted. */
function untilCancelled(executor: Executor, signal: AbortSignal): RunExecutor {
  const cancelled = new Promise<BatchEnd>((resolve) => {
    signal.addEventListener("abort", () => resolve({ type: "done" }));
  });
  return {
    capacity: executor.capacity,
    run: (batch, onResults) =>
      signal.aborted ? cancelled : Promise.race([cancelled, executor.run(batch, onResults)]),
  };
}

/** A run with several data races is the shortest of several causes. Only this one gets another. */
function replaceShortest({ tests }: Tally, { text, shortest: former }: Cause, shortest: FailedRun) {
  for (const { causes } of tests) {
    const cause = causes.get(text);
    if (cause?.shortest === former) cause.shortest = shortest;
  }
}

/** Reports whether the shortest run of a cause can be repeated: not if its thread was lost. */
function canBeRepeated({ shortest: { outcome, length, failure, external } }: Cause): boolean {
  // On the virtual clock, a Go test may have no event, and its limit is virtual time.
  if (failure?.kind !== undefined && external === undefined)
    return outcome !== "nondeterministic" && failure.kind !== "spinning";
  return length > 0 && failure !== undefined && ["fail", "stuck", "crash"].includes(outcome);
}
