// Determines by experiment whether a failure depends on the order of a map, or on the case that a
// select takes.
//
// In a long run, any other choice changes all that follows, so it proves nothing that the failed
// run then passes. That only suggests lines. The evidence comes from fresh seeds with the usual
// schedules, which must fail with one choice of those lines and pass with another. Under FIFO
// scheduling, a map from which goroutines are started would also decide a race between them.

import {
  type ChoiceLine,
  type FixedChoice,
  type ListedChoice,
  sortedOption,
} from "@raft-stress/engine/run/choices";
import type { Variation } from "@raft-stress/engine/run/variation";
import { leaveOut } from "@raft-stress/runner";
import { Arm, failsMoreOften, reallyPasses } from "../arms.ts";
import { type FailingRun, proofRuns, type Rate, type Trials } from "../trials.ts";

/** Lines whose choices decide whether a test fails. */
export interface ChoiceEvidence {
  /** As listed in the failed run. */
  readonly lines: readonly ListedChoice[];
  /** The treatment group. Unless `isFixed`, its lines choose at random, as they usually do. */
  readonly failing: Rate & { readonly isFixed: boolean };
  /** The control group, whose lines are fixed. */
  readonly passing: Rate;
}

/** A finding with more lines would be too complicated to be useful. */
const maxLines = 5;
/** The share of the budget that each search for an option may take. */
const optionShare = 0.2;
/** The treatment group must fail so many times as often as the control group. */
const minRatio = 10;
/** An option counts as failing if so many fresh seeds in a row fail with it. */
const failingRuns = 5;

/** Counts the runs that fail at the line of the cause, whatever their message. */
const failuresOf = ({ failed, atSameLine }: Rate) => failed + atSameLine;

const fixedAt = (lines: readonly ChoiceLine[], option: number): FixedChoice[] =>
  lines.map(({ file, line, kind }) => ({ file, line, kind, option }));

export interface ChoiceRequest {
  readonly failed: FailingRun;
  /** Only these lines are named. If the test needs others to be fixed, they are in both groups. */
  canBlame(line: ChoiceLine): boolean;
  /** The share of the budget at which to give up, if other experiments need the rest. */
  readonly endShare?: number;
}

/** Returns undefined if no line is shown to decide. */
export async function findChoices(
  trials: Trials,
  request: ChoiceRequest,
): Promise<ChoiceEvidence | undefined> {
  const { failed, canBlame } = request;
  if (trials.isSearchOver) return undefined;
  trials.stage = "trying other orders of maps and cases of selects";
  const probe = { choices: { fixed: [], fixesHashes: false }, isListed: true };
  const listed = await trials.run({ ...failed.variation, probe }, failed.seed);
  const lines = listed?.switches?.choices ?? [];
  if (!trials.hasCause(listed) || !lines.some(canBlame)) return undefined;
  return new ChoiceSearch(trials, request, lines).search();
}

class ChoiceSearch {
  readonly #trials: Trials;
  readonly #request: ChoiceRequest;
  readonly #lines: readonly ListedChoice[];

  constructor(trials: Trials, request: ChoiceRequest, lines: readonly ListedChoice[]) {
    this.#trials = trials;
    this.#request = request;
    this.#lines = lines;
  }

  async search(): Promise<ChoiceEvidence | undefined> {
    const option = await this.#passingOption();
    if (option === undefined) return undefined;
    this.#trials.stage = "finding the lines whose choices matter";
    const needed = await this.#neededLines(option);
    const lines = needed.filter(this.#request.canBlame);
    if (lines.length === 0 || lines.length > maxLines) return undefined;
    const others = needed.filter((line) => !lines.includes(line));
    return this.#prove(lines, option, fixedAt(others, option));
  }

  /** Compares the two groups. `shared` is fixed in both. */
  async #prove(
    lines: readonly ListedChoice[],
    passingOption: number,
    shared: readonly FixedChoice[],
  ): Promise<ChoiceEvidence | undefined> {
    const trials = this.#trials;
    const withOption = (option: number | undefined) =>
      this.#variation(option === undefined ? shared : [...shared, ...fixedAt(lines, option)]);
    trials.stage = "confirming the result with new seeds";
    const seeds = trials.newProofSeeds();
    const control = new Arm(trials, withOption(passingOption), seeds);
    // A control group that fails so often would miss the ratio even if the other always failed.
    const isHopeless = (rate: Rate) => minRatio * failuresOf(rate) > proofRuns;
    await control.extend(proofRuns, (rate) => isHopeless(rate) || this.#isOver());
    if (isHopeless(control.rate)) return undefined;

    const failingOption = await this.#failingOption(lines, passingOption, withOption);
    const treatment = new Arm(trials, withOption(failingOption), seeds);
    if (!(await failsMoreOften(trials, treatment, control, () => this.#isOver()))) return undefined;
    const passing = control.asControl;
    const failing = { ...treatment.rate, isFixed: failingOption !== undefined };
    const isDecisive = failing.failed / failing.runs >= (minRatio * passing.failed) / passing.runs;
    return isDecisive ? { lines, failing, passing } : undefined;
  }

  #isOver(): boolean {
    return this.#trials.isOver || this.#trials.usedShare > (this.#request.endShare ?? 1);
  }

  #variation(fixed: readonly FixedChoice[]): Variation {
    return { ...this.#request.failed.variation, probe: { choices: { fixed, fixesHashes: true } } };
  }

  /**
   * Returns an option with which the test passes if all lines take it. Most failures that do
   * not depend on any choice end here, because their own run fails with each option.
   */
  async #passingOption(): Promise<number | undefined> {
    const trials = this.#trials;
    const endShare = trials.usedShare + optionShare;
    for (const option of passingCandidates(this.#lines)) {
      if (trials.usedShare > endShare || this.#isOver()) break;
      const variation = this.#variation(fixedAt(this.#lines, option));
      if (!reallyPasses(await trials.count(variation, [this.#request.failed.seed]))) continue;
      const isRefuted = (rate: Rate) => failuresOf(rate) > 1;
      const fresh = await trials.count(variation, trials.newSeeds(minRatio), isRefuted);
      if (!isRefuted(fresh) && reallyPasses(fresh)) return option;
    }
    return undefined;
  }

  async #avoidsFailure(variation: Variation, seeds: readonly string[]): Promise<boolean> {
    const rate = await this.#trials.count(variation, seeds, (soFar) => failuresOf(soFar) > 0);
    return rate.runs === seeds.length && failuresOf(rate) === 0;
  }

  /**
   * Returns the fewest lines that must take the passing option. There are several if two loops
   * must agree on their order.
   */
  async #neededLines(option: number): Promise<readonly ListedChoice[]> {
    if (this.#lines.length === 1) return this.#lines;
    const seeds = await this.#curedSeeds(option);
    const { kept, isMinimal } = await leaveOut(this.#lines, {
      width: 1,
      isOver: () => this.#isOver(),
      isEnough: async ([fewer]) => [
        await this.#avoidsFailure(this.#variation(fixedAt(fewer!, option)), seeds),
      ],
    });
    return isMinimal ? kept : [];
  }

  /**
   * Returns seeds that fail unless all lines take the passing option. With only one, an unrelated
   * line could avoid the failure by luck.
   */
  async #curedSeeds(option: number): Promise<readonly string[]> {
    const trials = this.#trials;
    const { seeds } = await trials.count(
      this.#variation([]),
      [this.#request.failed.seed, ...trials.newSeeds(2 * proofRuns)],
      ({ failed, runs }) => failed >= 8 || (failed > 0 && runs > proofRuns) || this.#isOver(),
    );
    const allFixed = this.#variation(fixedAt(this.#lines, option));
    const cured: string[] = [];
    for (const seed of seeds) if (await this.#avoidsFailure(allFixed, [seed])) cured.push(seed);
    return cured;
  }

  /**
   * Returns an option with which fresh seeds fail, unless they do with Go's own choices. There is
   * none if the choice must vary, as when two loops must disagree, or if a rare schedule is needed.
   */
  async #failingOption(
    lines: readonly ListedChoice[],
    passingOption: number,
    withOption: (option: number | undefined) => Variation,
  ): Promise<number | undefined> {
    const trials = this.#trials;
    const endShare = trials.usedShare + optionShare;
    const others = [...Array(optionsOf(lines)).keys()].filter((each) => each !== passingOption);
    const hasPassed = ({ failed, runs }: Rate) => failed < runs;
    for (const option of [undefined, ...others]) {
      if (trials.usedShare > endShare || this.#isOver()) break;
      const rate = await trials.count(withOption(option), trials.newSeeds(failingRuns), hasPassed);
      if (rate.failed === failingRuns) return option;
    }
    return undefined;
  }
}

const optionsOf = (lines: readonly ListedChoice[]) =>
  Math.max(...lines.map(({ options }) => options));

/** Sorted keys come first: they need no help from the lines that have filled the map. */
function passingCandidates(lines: readonly ListedChoice[]): readonly number[] {
  const first = [...Array(Math.min(sortedOption, optionsOf(lines))).keys()];
  return lines.some(({ kind }) => kind === "map") ? [sortedOption, ...first] : first;
}
