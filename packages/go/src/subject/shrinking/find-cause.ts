// Combines the experiments on choices with those on the schedule, for a test without a plan.

import type { ChoiceLine } from "@raft-stress/engine/run/choices";
import { isTesterFile } from "@raft-stress/go-output";
import { type ChoiceEvidence, findChoices } from "./choices/find-choices.ts";
import type { ExperimentFinding, SlowLinesFinding } from "./finding.ts";
import { findLines, type TestedPackage } from "./lines/find-lines.ts";
import { maxProofRuns, proofRuns, type Trials } from "./trials.ts";

/** The share of the budget that choices may take before the search for slow lines. */
const earlyShare = 0.3;

export async function findCause(trials: Trials, tested: TestedPackage): Promise<ExperimentFinding> {
  const canBlame = (line: ChoiceLine) => isUsers(line, tested);
  const request = { failed: { seed: trials.job.seed, variation: {} }, canBlame };
  // The search for slow lines may take the whole budget, so the choices of a plain test come first.
  // A lab's runs are long, and its choices seldom matter.
  const endShare = trials.usedShare + earlyShare;
  const early = tested.isLab ? undefined : await findChoices(trials, { ...request, endShare });
  if (early && !mayNeedDelay(early)) return choiceFinding(trials, early);
  const isPostponed = tested.isLab || (early === undefined && trials.usedShare > endShare);

  const finding = await findLines(trials, tested);
  if (finding.type === "slowLines") return withSelects(trials, finding, canBlame);
  const isExplained = "replay" in finding;
  const choices = isPostponed && !isExplained ? await findChoices(trials, request) : early;
  return choices ? choiceFinding(trials, choices) : finding;
}

/** Users can change neither a lab's tester nor the hooks that raft-stress adds. */
function isUsers({ file }: ChoiceLine, { isLab }: TestedPackage): boolean {
  return !file.includes("/zz_raft_stress") && !(isLab && isTesterFile(file));
}

/** A select has a choice only if the schedule makes several of its cases ready. */
function mayNeedDelay({ lines, failing }: ChoiceEvidence): boolean {
  return lines.some(({ kind }) => kind === "select") && failing.failed < 0.75 * failing.runs;
}

/**
 * No option fixes a choice, because the usual fix changes its line. So the failed run is its own
 * replay, and the failure rate of ordinary runs says how many of them confirm a fix.
 */
async function choiceFinding(trials: Trials, choices: ChoiceEvidence): Promise<ExperimentFinding> {
  trials.stage = "measuring how often ordinary runs fail";
  const rate = await trials.count(
    {},
    trials.newSeeds(maxProofRuns),
    ({ failed, runs }) => failed >= proofRuns / 2 || (failed >= 3 && runs >= proofRuns),
  );
  const replay = { variation: {}, seeds: [trials.job.seed] };
  return { type: "choice", choices, replay, rate, control: choices.passing };
}

/** If many runs pass in spite of the delay, it may only give a select the chance to go wrong. */
async function withSelects(
  trials: Trials,
  finding: SlowLinesFinding,
  canBlame: (line: ChoiceLine) => boolean,
): Promise<SlowLinesFinding> {
  const { rate, replay } = finding;
  if (rate.failed >= 0.9 * rate.runs) return finding;
  const failed = { seed: replay.seeds[0]!, variation: replay.variation };
  // These runs have FIFO scheduling, under which a map can decide a race of goroutines.
  const isSelect = (line: ChoiceLine) => line.kind === "select" && canBlame(line);
  const choices = await findChoices(trials, { failed, canBlame: isSelect });
  // Reports show the caller with each line of a proof, and it need not be that of the select.
  return choices ? { ...finding, choices, caller: undefined } : finding;
}
