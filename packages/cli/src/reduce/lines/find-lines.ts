// Shows by experiment what the schedule has to do with a failure of a Go test.
import { isTesterFile, type Switches, usualStartMs } from "@raft-stress/go";
import {
  formatSlowLines,
  formatTimeOfDay,
  type Line,
  type Variation,
} from "@raft-stress/go/variation";
import { chanceOfRise } from "../../results/significance.ts";
import { counted } from "../../terminal/text.ts";
import { proofRuns, type Rate, type Reduction, type Trials } from "../trials.ts";
import { searchLines } from "./search.ts";
import { neededSwitches } from "./switches.ts";
import { type Candidate, goodScore, type Setting, score } from "./tuning.ts";
import { callerRows, clauseOf, meanwhileRows, rowOf, shortPlace, sleepAdvice } from "./wording.ts";

/** The tested package. `root` is the folder of its module. */
interface Tested {
  readonly isLab: boolean;
  readonly root: string;
}

const inTurn: Variation = { schedules: "in-turn" };
/** A rate is evidence if chance would put it so far above its control less often than this. */
const chance = 0.01;
/** The runs of a proof whose rate is low. */
const mostProofRuns = 100;

export async function findLines(trials: Trials, tested: Tested): Promise<Reduction | undefined> {
  const { seed } = trials.job;
  const plainly = (sentence: string) => ({ seed, variation: {}, proof: { sentence } });
  const base = await startIfNeeded(trials);
  // The seeds of the proof. No search uses them.
  const seeds = trials.newSeeds(mostProofRuns);
  const control = new Arm(trials, { ...base, ...inTurn }, seeds);
  trials.stage = "letting goroutines run in turn";
  await control.extend(proofRuns, ({ failed }) => trials.usedShare > (failed > 1 ? 0.05 : 0.2));
  const withoutSwitch = () => {
    const { failed, runs } = control.rate;
    const which = failed > 0 ? `${failed} of ${counted(runs, "new run")}` : "this run";
    return `needs no switch of goroutines: without any, it fails in ${which}`;
  };
  if (control.rate.failed > Math.min(1, control.rate.runs / 2))
    return (await proveStart(trials, control, seeds)) ?? plainly(withoutSwitch());

  trials.stage = "finding the last switch that it needs";
  const switches = await neededSwitches(trials, base, seed);
  const { isLab, root } = tested;
  const isTester = ({ file }: Line) => isLab && isTesterFile(file);
  const isInModule = ({ file }: Line) => file.startsWith(root.replaceAll("\\", "/"));
  const isOwn = (line: Line) =>
    isInModule(line) && !isTester(line) && !/_test\.go$/.test(line.file);
  const setting = { trials, base, isLab, isTester, virtualMs: trials.first.virtualMs };
  const best = switches?.count ? await searchLines(switches, setting, isOwn) : undefined;
  const isShown = (line: Line) =>
    isTester(line)
      ? line.file.endsWith("_test.go")
      : isInModule(line) || best!.lines.some(({ found }) => found.file === line.file);
  const proven = best && (await proveLines(best, setting, control, seeds, isShown));
  if (proven) return proven;
  if (control.rate.failed > 0 || switches?.count === 0) return plainly(withoutSwitch());
  const isUnfinished = trials.isSearchOver;
  const sentence = unproven(switches, control.rate, isUnfinished);
  return { seed, variation: {}, proof: { sentence, isUnfinished } };
}

/** The runs of one variation with the seeds of a proof. */
class Arm {
  readonly variation: Variation;
  rate: Rate = { runs: 0, failed: 0, seeds: [] };
  readonly #trials: Trials;
  readonly #seeds: readonly string[];

  constructor(trials: Trials, variation: Variation, seeds: readonly string[]) {
    this.#trials = trials;
    this.variation = variation;
    this.#seeds = seeds;
  }

  /** Makes runs until there are so many, or enough. */
  async extend(runs: number, isEnough: (rate: Rate) => boolean = () => false): Promise<void> {
    const before = this.rate;
    const sum = (more: Rate) => ({
      runs: before.runs + more.runs,
      failed: before.failed + more.failed,
      seeds: [...before.seeds, ...more.seeds],
    });
    const seeds = this.#seeds.slice(before.runs, runs);
    this.rate = sum(await this.#trials.count(this.variation, seeds, (more) => isEnough(sum(more))));
  }
}

function isEvidence({ rate }: Arm, { rate: control }: Arm): boolean {
  const counts = ({ failed, runs }: Rate) => ({ failed, total: runs });
  return rate.failed > 0 && chanceOfRise(counts(control), counts(rate)) < chance;
}

/** Returns the reduction for a condition, such as `the goroutine at raft.go:534 is 5 ms late`. */
function reductionOf(condition: string, { variation, rate }: Arm, { rate: control }: Arm) {
  const { failed, runs, seeds } = rate;
  const sentence =
    `fails in ${failed} of ${runs} runs if ${condition}, and in ${control.failed} of ` +
    `${control.runs} otherwise`;
  const counts = {
    rate: { failed, runs },
    control: { failed: control.failed, runs: control.runs },
  };
  return { seed: seeds[0]!, variation, proof: { sentence, ...counts } };
}

const usualStart = formatTimeOfDay(usualStartMs);

/** Returns the start of the failed run, if that passes with the usual one. */
async function startIfNeeded(trials: Trials): Promise<Variation> {
  const { startOfDayMs } = trials.first;
  if (startOfDayMs === undefined) return {};
  const isSame = await trials.firstFailing({ startTime: usualStart }, [trials.job.seed]);
  return isSame ? {} : { startTime: formatTimeOfDay(startOfDayMs) };
}

async function proveStart(trials: Trials, started: Arm, seeds: readonly string[]) {
  const { startTime } = started.variation;
  if (startTime === undefined) return undefined;
  const control = new Arm(trials, { ...inTurn, startTime: usualStart }, seeds);
  for (const arm of [started, control]) await arm.extend(proofRuns);
  if (!isEvidence(started, control)) return undefined;
  const { proof, ...run } = reductionOf(`the test starts at ${startTime} UTC`, started, control);
  const sentence = proof.sentence.replace(/otherwise$/, `at ${usualStart.slice(0, 8)}`);
  return { ...run, proof: { ...proof, sentence } };
}

async function proveLines(
  { lines }: Candidate,
  setting: Setting,
  control: Arm,
  seeds: readonly string[],
  isShown: (line: Line) => boolean,
): Promise<Reduction | undefined> {
  const { trials, base } = setting;
  trials.stage = "proving it with new seeds";
  const slow = new Arm(trials, { ...base, slowLines: formatSlowLines(lines) }, seeds);
  // In small rounds, so that both have about as many runs when the time ends.
  for (let runs = 5; runs <= mostProofRuns && !trials.isOver; runs += 5) {
    for (const arm of [slow, control]) await arm.extend(runs);
    const isDecided = runs === proofRuns && (slow.rate.failed === 0 || isEvidence(slow, control));
    if (isDecided || (trials.isSearchOver && isEvidence(slow, control))) break;
  }
  if (!isEvidence(slow, control)) return undefined;
  const start = base.startTime ? [`the test starts at ${base.startTime} UTC`] : [];
  const condition = new Intl.ListFormat("en-GB").format([...lines.map(clauseOf), ...start]);
  const { proof, ...run } = reductionOf(condition, slow, control);
  trials.stage = "finding out who acts meanwhile";
  const withGoTest = await adviceFor(lines, setting, slow.rate);
  const gap = await neededSwitches(trials, run.variation, run.seed);
  const caller = gap && lines.length === 1 ? callerRows(gap, isShown) : [];
  const meanwhile = gap ? [...caller, ...meanwhileRows(gap, isShown)] : [];
  return {
    ...run,
    proof: { ...proof, lines: lines.map(rowOf), meanwhile, ...(withGoTest && { withGoTest }) },
  };
}

/** Says where to put a sleep, if one that is executed every time makes most runs fail. */
async function adviceFor(lines: Candidate["lines"], setting: Setting, { failed, runs }: Rate) {
  const [line, other] = lines;
  if (other || line!.found.isInBubble || setting.base.startTime) return undefined;
  const delayMs = Math.ceil(line!.delayMs || (setting.isLab ? 5 : 1));
  const always = { ...line!, delayMs, visit: undefined, rarity: undefined };
  const isTried = formatSlowLines([always]) === formatSlowLines(lines);
  const share = isTried ? failed / runs : (await score([always], setting, 3)).score;
  return share >= goodScore / 2 ? sleepAdvice(always, delayMs) : undefined;
}

/** Says what is known if no line is proven. */
function unproven(switches: Switches | undefined, { runs }: Rate, isUnfinished: boolean): string {
  const last = switches?.lines.find(({ lastSwitch }) => lastSwitch === switches.count);
  const facts = [
    ...(runs > 0 ? [`${counted(runs, "run")} without switches of goroutines do not fail so`] : []),
    ...(last ? [`this one needs a switch at ${shortPlace(last)}`] : []),
  ];
  const result = isUnfinished ? "no line is proven yet" : "no slow line makes it fail at will";
  return facts.length === 0 ? result : `${result}: ${facts.join(", and ")}`;
}
