// Chooses the experiments for one failure, and their order.

import { sharingTests } from "@raft-stress/engine/arguments";
import { isHang } from "@raft-stress/results";
import type { TestOrder } from "@raft-stress/results/variation";
import type { ProvenLines, ReduceRequest } from "@raft-stress/runner";
import type { FailedRun } from "@raft-stress/runner/results";
import { orderOf } from "../test-order/order-of.ts";
import type { Experiments } from "./experiments.ts";
import { findCause } from "./find-cause.ts";
import type { ExperimentFinding } from "./finding.ts";
import { findLines, tryProvenLines } from "./lines/find-lines.ts";
import { bisectOwnDelays, type OwnDelays } from "./own-delays.ts";
import { type SearchResult, shrinkPlan } from "./shrink-plan.ts";
import { findNeededTests, findTestOrder } from "./test-order.ts";
import { readTrials, saveTrials } from "./trial-store.ts";
import { type Trial, Trials, type TrialsOptions, withBase } from "./trials.ts";

/** The stalls of a run with at most so many events are bisected even without a search. */
const shortRunEvents = 20_000;

export interface SearchOptions extends Pick<TrialsOptions, "onProgress" | "isBrief"> {
  readonly maySearch: boolean;
  /** The tests that have shared the process of the failed run. */
  readonly order: TestOrder;
  /** The log that `replay` was given. */
  readonly replayedLog: string | undefined;
  notify(line: string): void;
}

/** Without a search there is no finding. */
interface Found extends Partial<SearchResult> {
  readonly own?: OwnDelays | undefined;
}

export interface Searched extends Found {
  readonly trials: Trials;
}

/** Returns undefined if there are no experiments to make. */
export async function searchFailure(
  experiments: Experiments,
  { run, cause, search, deadlines, provenLines }: ReduceRequest,
  options: SearchOptions,
): Promise<Searched | undefined> {
  const { job, log, failure, length } = run;
  const { onProgress, maySearch, isBrief = false, replayedLog = log } = options;
  const isCheapToBisect = failure?.context.stalls !== undefined && length <= shortRunEvents;
  if (!maySearch && (provenLines || !isCheapToBisect)) return undefined;

  const { capacity } = experiments;
  const { order } = options;
  const runTrial = withBase(experiments.runTrial, orderOf(run));
  const budget = maySearch ? search : deadlines.whole.part(1 / 2);
  // The duration of a run with one plan says nothing about that of another.
  const endsHangsEarly = isHang(failure) && experiments.planOf(job) === undefined;
  const identity = JSON.stringify([experiments.identity, job.test, job.seed, order]);
  const key = `${job.test} ${endsHangsEarly} ${JSON.stringify(order)}`;
  const stored = storedTrials(maySearch ? replayedLog : undefined, identity, options);
  const known = new Map([...stored, ...(experiments.knownTrials.get(key) ?? [])]);
  experiments.knownTrials.set(key, known);
  const parts = { job, cause, budget, onProgress, capacity, known };
  const trials = new Trials({ ...parts, runTrial, endsHangsEarly, isBrief });
  // This run usually passes, and so shows when the others may end.
  if (endsHangsEarly) await trials.run({ probe: { lastSwitch: 0 } }, job.seed);

  const findOwn = () =>
    maySearch ? searchAll(trials, experiments, run, order) : searchOwn(trials, run);
  const find = provenLines ? () => searchShared(trials, experiments, provenLines) : findOwn;
  let found = await find();
  if (provenLines && found.finding === undefined) return undefined;
  // The end of the search must not end this run, because the result would be lost.
  const holds = await holdsWithFullLimit(found, trials, deadlines.whole.signal);
  // Without a verdict the finding is kept, because its sentence says how hangs were counted.
  if (holds === undefined) found = { ...found, own: undefined };
  if (holds === false) {
    trials.useFullLimit();
    found = await find();
  }
  const { finding } = found;
  const isUnfinished = finding && "isUnfinished" in finding && finding.isUnfinished;
  if (isUnfinished && log !== undefined) saveTrials(log, identity, known);
  return { ...found, trials };
}

function storedTrials(log: string | undefined, identity: string, { notify }: SearchOptions) {
  const stored = log === undefined ? undefined : readTrials(log, identity);
  if (stored === "outdated")
    notify(
      "restarting the search: the code, its directory, the options or the environment changed",
    );
  return stored instanceof Map ? stored : new Map<string, Trial>();
}

async function searchOwn(trials: Trials, { failure }: FailedRun): Promise<Found> {
  const isRepeated = await trials.begin();
  return isRepeated ? { own: await bisectOwnDelays(trials, failure?.context.stalls) } : {};
}

async function searchShared(
  trials: Trials,
  experiments: Experiments,
  proven: ProvenLines,
): Promise<Found> {
  const finding = (await trials.begin()) && (await tryProvenLines(trials, experiments, proven));
  return finding ? { finding } : {};
}

async function searchAll(
  trials: Trials,
  experiments: Experiments,
  { job, failure }: FailedRun,
  order: TestOrder,
): Promise<Found> {
  const isRepeated = await trials.begin();
  if (!isRepeated && trials.isOver) return { finding: { type: "outOfTime", isUnfinished: true } };
  if (!isRepeated) return { finding: { type: "notRepeated" } };
  const tests = sharingTests(job.test, order);
  // To examine a hang would take several times its limit.
  const ofOrder = tests
    ? await findTestOrder(trials, tests, order.repeat ?? 1)
    : !isHang(failure) && (await findNeededTests(trials, experiments));
  if (tests && ofOrder && ofOrder.type === "alone")
    return searchAlone(trials, experiments, ofOrder);
  if (ofOrder) return { finding: ofOrder };
  const plan = experiments.planOf(job);
  if (plan !== undefined)
    return shrinkPlan(trials, experiments.kindOf(job.test).planLanguage!, plan, (failedRun) =>
      findLines(trials, experiments, failedRun),
    );
  // A lab's runs are long, and most of its failures need no preemption at all.
  const bisectsFirst = !experiments.isLab || failure?.context.stalls !== undefined;
  const own = bisectsFirst ? await bisectOwnDelays(trials, failure?.context.stalls) : undefined;
  return { own, finding: await findCause(trials, experiments) };
}

/** Searches for the cause in a run without the other tests, which have turned out not to matter. */
async function searchAlone(
  trials: Trials,
  experiments: Experiments,
  alone: ExperimentFinding & { type: "alone" },
): Promise<Found> {
  const { variation, seeds } = alone.replay;
  const isRepeated = await trials.turnTo({ seed: seeds[0]!, variation });
  const found = isRepeated ? await findCause(trials, experiments) : undefined;
  if (found === undefined || !("replay" in found)) return { finding: alone };
  const replay = { ...found.replay, variation: { ...variation, ...found.replay.variation } };
  return { finding: { ...found, replay } };
}

/** A delay may only have made the runs so slow that they were taken for hangs. */
async function holdsWithFullLimit({ finding, own }: Found, trials: Trials, signal: AbortSignal) {
  // A test can read its deadline, so a shorter limit may make it another run.
  const isLost = finding ? finding.type === "notRepeated" : own === undefined;
  if (isLost) return !trials.endsHangsEarly;
  if (trials.hungAfterMs === undefined) return true;
  const witness = witnessOf(finding) ?? own?.witness;
  return witness === undefined || trials.failsWithFullLimit(witness, signal);
}

/** Returns a failing run on which a finding rests. */
function witnessOf(finding: ExperimentFinding | undefined) {
  if (finding === undefined) return undefined;
  if (!("replay" in finding)) return "witness" in finding ? finding.witness : undefined;
  const { variation, seeds } = finding.replay;
  return seeds[0] === undefined ? undefined : { variation, seed: seeds[0] };
}
