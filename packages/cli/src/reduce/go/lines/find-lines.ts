// Shows by experiment what the schedule has to do with a failure of a Go test.
import { isTesterFile, type Switches } from "@raft-stress/go";
import {
  formatSlowLines,
  formatTimeOfDay,
  type Line,
  type Variation,
} from "@raft-stress/go/variation";
import { Arm, failsMore } from "../arms.ts";
import type { Finding } from "../finding.ts";
import { findTimeOfDay, startOf } from "../time-of-day.ts";
import { type FailedRun, proofRuns, type Trials } from "../trials.ts";
import { gapRows } from "./gap.ts";
import { searchLines } from "./search.ts";
import { linesOfOtherRuns, neededSwitches } from "./switches.ts";
import { type Candidate, goodScore, type Setting, score, slowAt } from "./tuning.ts";
import { sleepAdvice } from "./wording.ts";

/** The tested package. */
export interface Tested extends Pick<Setting, "isLab" | "nameOf"> {
  /** The folder of its module. */
  readonly root: string;
}

/** `from` is the failed run: that of the job, or one with a smaller plan. */
export async function findLines(
  trials: Trials,
  tested: Tested,
  from: FailedRun = { seed: trials.job.seed, variation: {} },
): Promise<Finding> {
  const { plan } = from.variation;
  const start = plan === undefined ? await startOf(trials) : ({ type: "any" } as const);
  const starts = start.type === "timeOfDay" ? start.starts : "usual";
  // Both arms have all of this, whatever --schedules and --start-time the user has given.
  const base: Variation = { ...(plan && { plan }), schedules: "in-turn", starts };
  const setting = settingOf(trials, tested, base, from);
  const control = new Arm(trials, base, trials.newProofSeeds());
  trials.stage = "trying FIFO scheduling";
  await control.extend(proofRuns, ({ failed }) => trials.usedShare > (failed > 1 ? 0.05 : 0.2));
  const noPreemption = () =>
    ({ type: "noPreemption", control: control.asControl, start: start.type }) as const;
  const { failed, runs } = control.asControl;
  if (failed > Math.min(1, runs / 2)) return (await whyInTurn(control, setting)) ?? noPreemption();

  trials.stage = "finding the last preemption that it needs";
  const switches = await neededSwitches(trials, from.variation, from.seed);
  const best = switches?.count ? await searchLines(switches, setting) : undefined;
  const proven = best && (await proveLines(best, setting, control));
  if (proven) return proven;
  if (control.asControl.failed > 0 || switches?.count === 0) return noPreemption();
  const last = switches?.lines.find(({ lastSwitch }) => lastSwitch === switches.count);
  return { type: "unproven", control: control.rate, last, isUnfinished: trials.isSearchOver };
}

function settingOf(trials: Trials, tested: Tested, base: Variation, failed: FailedRun): Setting {
  const { isLab, root, nameOf } = tested;
  return {
    trials,
    base,
    failed,
    isLab,
    nameOf,
    virtualMs: trials.first.virtualMs,
    isTester: ({ file }: Line) => isLab && isTesterFile(file),
    isInModule: ({ file }: Line) => file.startsWith(`${root.replaceAll("\\", "/")}/`),
  };
}

/** Returns the options for runs like those of an arm. They all start on the usual day. */
function optionsOf({ starts, ...others }: Variation): Variation {
  const startTime = typeof starts === "object" ? formatTimeOfDay(starts.fromMs) : undefined;
  return { ...others, startTime, maxStall: undefined };
}

async function proveLines(
  { lines }: Candidate,
  setting: Setting,
  control: Arm,
): Promise<Finding | undefined> {
  const { trials } = setting;
  trials.stage = "confirming the result with new seeds";
  const slow = control.with({ slowLines: formatSlowLines(lines) });
  if (!(await failsMore(trials, slow, control))) return undefined;
  const { rate } = slow;
  trials.stage = "finding what other goroutines do during the delay";
  const listed = await trials.run({ ...slow.variation, probe: { isListed: true } }, rate.seeds[0]!);
  return {
    delays: listed?.switches?.delays,
    type: "slowLines",
    lines,
    rate,
    control: control.asControl,
    replay: { variation: optionsOf(slow.variation), seeds: rate.seeds },
    withGoTest: await adviceFor(lines, setting, rate.failed / rate.runs),
    meanwhile: await gapRows(lines, setting, rate.seeds[0]!),
  };
}

/** Says where to put a sleep, if one that is executed every time makes most runs fail. */
async function adviceFor(lines: Candidate["lines"], setting: Setting, provenShare: number) {
  const [line, other] = lines;
  const { plan, starts } = setting.base;
  if (other || line!.found.isInBubble || plan || starts !== "usual") return undefined;
  // The user cannot edit a dependency.
  if (!setting.isInModule(line!.found)) return undefined;
  const delayMs = Math.ceil(line!.delayMs || (setting.isLab ? 5 : 1));
  const always = { ...line!, delayMs, visit: undefined, rarity: undefined };
  const isTried = formatSlowLines([always]) === formatSlowLines(lines);
  const share = isTried ? provenShare : (await score([always], setting, 3)).score;
  return share >= goodScore / 2 ? sleepAdvice(always, delayMs) : undefined;
}

/** Explains a failure that occurs in turn by the time of day, or by orders with which it passes. */
async function whyInTurn(inTurn: Arm, setting: Setting): Promise<Finding | undefined> {
  const { trials, base, isLab } = setting;
  const { failed, runs } = inTurn.rate;
  if (typeof base.starts === "object" && failed > 1)
    return findTimeOfDay(trials, inTurn, base.starts.fromMs);
  // A Raft that mostly fails does so for more than one decision of the scheduler.
  if (isLab || failed <= runs / 2) return undefined;
  trials.stage = "trying other schedules";
  const others = { ...base, schedules: "plain,points" };
  const passing = await trials.forPasses(() =>
    trials.count(
      others,
      trials.newSeeds(proofRuns),
      (rate) => rate.failed > 0 || trials.usedShare > 0.15,
    ),
  );
  const [seed] = passing.seeds;
  // The runs so far have led here by their failures, so the experiment needs new ones.
  const failing = new Arm(trials, base, trials.newProofSeeds());
  const anyOrder = failing.with(others);
  if (seed === undefined || !(await failsMore(trials, failing, anyOrder))) return undefined;
  const findingOf = ({ asControl: control }: Arm, lines: Candidate["lines"]): Finding => {
    const { rate } = failing;
    const replay = { variation: optionsOf(base), seeds: rate.seeds };
    return { type: "inTurn", lines, rate, control, replay };
  };
  const withoutLine = findingOf(anyOrder, []);
  const passed = { ...setting, failed: { seed, variation: others } };
  const best = await trials.forPasses(() => linesToPass(passed));
  const slow = best && failing.with({ slowLines: formatSlowLines(best.lines) });
  return slow && (await failsMore(trials, failing, slow))
    ? findingOf(slow, best.lines)
    : withoutLine;
}

const mostStarts = 10;

/** Most often a goroutine has not run yet when its starter goes on, so go statements come first. */
async function linesToPass(setting: Setting): Promise<Candidate | undefined> {
  const { trials, base, failed, isInModule } = setting;
  const switched: Switches["lines"] = await linesOfOtherRuns(trials, base, []);
  const starts = switched.filter((line) => line.phase === "start" && isInModule(line));
  for (const start of starts.slice(0, mostStarts)) {
    const line = { ...slowAt({ ...start, phase: "after" }, setting), delayMs: 0, isGo: true };
    const candidate = await score([line], setting, 3);
    if (candidate.score >= goodScore) return candidate;
  }
  const switches = await neededSwitches(trials, failed.variation, failed.seed);
  return switches?.count ? searchLines(switches, setting) : undefined;
}
