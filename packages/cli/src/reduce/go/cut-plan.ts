// Makes a long plan short in few runs, whatever that does to its failure rate. A race may fail with
// one seed in ten even in its shortest plan, so a smaller plan is accepted for a single failure.
import { asTaken, fromLaterEpisodes, languageOf, withJoinedWaits } from "@raft-stress/go/plans";
import { leaveOut } from "../leave-out.ts";
import { type Candidate, hastily, readableSteps, type Steps } from "./candidate.ts";
import type { Trials } from "./trials.ts";

/** The seeds that a smaller plan gets in each round. The largest cuts get twice as many. */
const triesOfRounds = [2, 4, 8];
const maxFruitlessRuns = 100;

/** Removes the steps that the failed run had not reached. The run stays the same until then. */
export async function untilFailure(trials: Trials, whole: Candidate): Promise<Candidate> {
  const shorter = { ...whole, steps: asTaken(whole.steps, trials.first.taken ?? []) };
  if (shorter.steps.length === whole.steps.length) return whole;
  return trials.hasCause(await trials.run(hastily(trials, shorter), whole.seed)) ? shorter : whole;
}

export async function cutPlan(trials: Trials, from: Candidate): Promise<Candidate> {
  const language = languageOf(from.steps);
  const meaningOf = ([verb]: Steps[number]) => language.meanings[verb]!;
  let best = from;
  let improvedAt = trials.counted;
  const isOver = () =>
    trials.isSearchOver ||
    best.steps.length <= readableSteps ||
    trials.counted - improvedAt > maxFruitlessRuns;
  const takes = async (fewer: Steps, tries: number) => {
    const smaller = { ...best, steps: withJoinedWaits(language, fewer) };
    if (isOver() || smaller.steps.length >= best.steps.length) return false;
    trials.stage = `shrinking the plan, ${best.steps.length} steps remain`;
    const seeds = [best.seed, ...trials.newSeeds(tries - 1).map((it) => likeSeed(best.seed, it))];
    const seed = await trials.firstFailing(hastily(trials, smaller), seeds);
    if (seed === undefined) return false;
    best = { ...smaller, seed };
    improvedAt = trials.counted;
    return true;
  };
  const without = async (isOptional: (step: Steps[number]) => boolean, tries: number) => {
    const all = best.steps;
    const optional = all.slice(1).filter(isOptional);
    const keeping = (kept: Steps) =>
      all.filter((step) => !optional.includes(step) || kept.includes(step));
    const isEnough = async ([kept]: readonly Steps[]) => [await takes(keeping(kept!), tries)];
    await leaveOut(optional, { width: 1, isOver, isEnough });
  };
  for (const tries of triesOfRounds) {
    for (const steps of fromLaterEpisodes(language, best.steps))
      if (await takes(steps, 2 * tries)) break;
    const withoutRequests = best.steps.filter((step) => meaningOf(step).part !== "request");
    await takes(withoutRequests, 2 * tries);
    // While the waits stay, so does the time between the other steps.
    await without((step) => !meaningOf(step).addsUp, tries);
    await without((step) => meaningOf(step).addsUp === true, tries);
  }
  return best;
}

/** The last two digits of a seed choose its kind of schedule, on which a race depends. */
function likeSeed(failed: string, other: string): string {
  return other.slice(0, -2) + failed.slice(-2);
}
