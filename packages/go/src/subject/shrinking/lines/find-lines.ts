// Determines by experiment how the failure of a Go test depends on the goroutine schedule.

import type { Switches } from "@raft-stress/engine/run/switches";
import { formatTimeOfDay, type Variation } from "@raft-stress/engine/run/variation";
import { isTesterFile } from "@raft-stress/go-output";
import type { Line } from "@raft-stress/results/variation";
import { formatSlowLines } from "@raft-stress/results/variation";
import type { ProvenLines } from "@raft-stress/runner";
import { Arm, failsMoreOften, reallyPasses } from "../arms.ts";
import type { ExperimentFinding, SlowLinesFinding } from "../finding.ts";
import { findTimeOfDay, startDependence } from "../time-of-day.ts";
import { type FailingRun, proofRuns, type Trials } from "../trials.ts";
import { withCallers } from "./caller.ts";
import { searchLines } from "./search.ts";
import { linesOfOtherRuns, neededSwitches } from "./switches.ts";
import { goodScore, type LineCandidate, type SearchContext, score, slowLineAt } from "./tuning.ts";
import { sleepAdvice } from "./wording.ts";

export interface TestedPackage extends Pick<SearchContext, "isLab" | "nameOf"> {
  /** The root directory of its module. */
  readonly root: string;
}

/** So many visits of a proven line are tried for another cause. */
const maxVisits = 30;

/** Returns a proof if the lines of an earlier one provoke this failure too. */
export async function tryProvenLines(
  trials: Trials,
  tested: TestedPackage,
  proven: ProvenLines,
): Promise<ExperimentFinding | undefined> {
  const base: Variation = { schedules: "in-turn", starts: "usual" };
  const context = searchContext(trials, tested, base, { seed: trials.job.seed, variation: {} });
  trials.stage = "delaying the lines that explain another cause";
  const lines = await adapted(proven, context);
  return lines && proveLines({ lines }, context, new Arm(trials, base, proven.seeds));
}

/**
 * Returns the lines if most runs with them have this failure. A test may reach a line many times,
 * and fail at another check for each visit, so a single line is also tried one visit at a time.
 */
async function adapted({ seed, seeds, ...proven }: ProvenLines, context: SearchContext) {
  const { trials, base, isLab, nameOf } = context;
  // In another module, the same name may mean another file.
  const lines: ProvenLines["lines"] = proven.lines.map((it) => ({ ...it, ...nameOf(it.found) }));
  const variationOf = (slow: typeof lines) => ({ ...base, slowLines: formatSlowLines(slow) });
  const mostlyFails = async (slow: typeof lines) =>
    (await trials.count(variationOf(slow), seeds.slice(0, 3))).failed >= 2;
  if (await mostlyFails(lines)) return lines;
  if (isLab || lines.length > 1) return undefined;
  for (let visit = 1; visit <= maxVisits; visit++) {
    const moved = [{ ...lines[0]!, visit, rarity: undefined }];
    const trial = await trials.run(variationOf(moved), seed);
    const isReached = Boolean(trial?.switches?.slowed.length);
    if (!isReached) break;
    if (trials.hasCause(trial) && (await mostlyFails(moved))) return moved;
  }
  return undefined;
}

/** Fewer runs than this do not show that a control group usually fails. */
const minControlRuns = 5;

/** `failedRun` is the job's own run, or one with a smaller plan. */
export async function findLines(
  trials: Trials,
  tested: TestedPackage,
  failedRun: FailingRun = { seed: trials.job.seed, variation: {} },
): Promise<ExperimentFinding> {
  const { plan } = failedRun.variation;
  const start = plan === undefined ? await startDependence(trials) : ({ type: "any" } as const);
  const starts = start.type === "timeOfDay" ? start.starts : "usual";
  // Both arms use these options, overriding the user's --schedules and --start-time.
  const base: Variation = { ...(plan && { plan }), schedules: "in-turn", starts };
  const context = searchContext(trials, tested, base, failedRun);
  const control = new Arm(trials, base, trials.newProofSeeds());
  trials.stage = "trying FIFO scheduling";
  await control.extend(proofRuns, ({ failed }) => trials.usedShare > (failed > 1 ? 0.05 : 0.2));
  const upTo = (lastSwitch: number): FailingRun => ({
    ...failedRun,
    variation: { ...failedRun.variation, probe: { lastSwitch } },
  });
  const noPreemption = (): ExperimentFinding => {
    const [seed] = control.rate.seeds;
    const witness = seed === undefined ? upTo(0) : { seed, variation: base };
    return { type: "noPreemption", control: control.asControl, start: start.type, witness };
  };
  const { failed, runs } = control.asControl;
  if (failed > Math.min(1, runs / 2))
    return (await explainFifoFailure(control, context)) ?? noPreemption();

  if (failed === 0 && runs >= minControlRuns && !reallyPasses(control.asControl))
    return { type: "noPassingControl", control: control.asControl };

  trials.stage = "finding the last preemption that it needs";
  const switches = await neededSwitches(trials, failedRun.variation, failedRun.seed);
  const best = switches?.count ? await searchLines(switches, context) : undefined;
  const proven = best && (await proveLines(best, context, control));
  if (proven && plan === undefined && starts === "usual") {
    const provenLines = { lines: best.lines, seed: trials.job.seed, seeds: control.seeds };
    return { ...proven, provenLines };
  }
  if (proven) return proven;
  if (control.asControl.failed > 0 || switches?.count === 0) return noPreemption();
  const last = switches?.lines.find(({ lastSwitch }) => lastSwitch === switches.count);
  const witness = switches && upTo(switches.count);
  const isUnfinished = trials.isSearchOver || (trials.isBrief && best === undefined);
  return { type: "unproven", control: control.rate, last, witness, isUnfinished };
}

function searchContext(
  trials: Trials,
  tested: TestedPackage,
  base: Variation,
  failed: FailingRun,
): SearchContext {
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

/**
 * Converts an arm's variation to command-line options. Runs with these options all start on the
 * default date.
 */
function optionsOf({ starts, ...others }: Variation): Variation {
  const startTime = typeof starts === "object" ? formatTimeOfDay(starts.fromMs) : undefined;
  return { ...others, startTime, maxStall: undefined };
}

async function proveLines(
  { lines }: Pick<LineCandidate, "lines">,
  context: SearchContext,
  control: Arm,
): Promise<SlowLinesFinding | undefined> {
  const { trials } = context;
  trials.stage = "confirming the result with new seeds";
  const slow = control.with({ slowLines: formatSlowLines(lines) });
  if (!(await failsMoreOften(trials, slow, control))) return undefined;
  const { rate } = slow;
  trials.stage = "finding the caller of the slow line";
  const listed = await trials.run({ ...slow.variation, probe: { isListed: true } }, rate.seeds[0]!);
  return {
    delays: listed?.switches?.delays,
    delayedMs: listed?.switches?.delayedMs,
    type: "slowLines",
    rate,
    control: control.asControl,
    replay: { variation: optionsOf(slow.variation), seeds: rate.seeds },
    withGoTest: await adviceFor(lines, context, rate.failed / rate.runs),
    ...(await withCallers(lines, context, rate.seeds[0]!)),
  };
}

/**
 * Suggests where to insert a sleep, if an unconditional delay at that line makes most runs fail.
 */
async function adviceFor(
  lines: LineCandidate["lines"],
  context: SearchContext,
  provenRate: number,
) {
  const [line, other] = lines;
  const { plan, starts } = context.base;
  if (other || line!.found.isInBubble || plan || starts !== "usual") return undefined;
  // The user cannot edit a dependency.
  if (!context.isInModule(line!.found)) return undefined;
  const delayMs = Math.ceil(line!.delayMs || (context.isLab ? 5 : 1));
  const always = { ...line!, delayMs, visit: undefined, rarity: undefined };
  const isTried = formatSlowLines([always]) === formatSlowLines(lines);
  const failureRate = isTried ? provenRate : (await score([always], context, 3)).score;
  return failureRate >= goodScore / 2 ? sleepAdvice(always, delayMs) : undefined;
}

/**
 * Explains a failure that occurs under FIFO scheduling, either by the time of day or by finding
 * schedules under which the test passes.
 */
async function explainFifoFailure(
  fifo: Arm,
  context: SearchContext,
): Promise<ExperimentFinding | undefined> {
  const { trials, base, isLab } = context;
  const { failed, runs } = fifo.rate;
  if (typeof base.starts === "object" && failed > 1)
    return findTimeOfDay(trials, fifo, base.starts.fromMs);
  // If a Raft fails in most runs, a single scheduling decision is not the reason.
  if (isLab || failed <= runs / 2) return undefined;
  trials.stage = "trying other schedules";
  const others = { ...base, schedules: "plain,points" };
  const passing = await trials.seekingPasses(() =>
    trials.count(
      others,
      trials.newSeeds(proofRuns),
      (rate) => rate.failed > 0 || trials.usedShare > 0.15,
    ),
  );
  const [seed] = passing.seeds;
  // The earlier runs were selected by their failures, so the experiment needs fresh seeds.
  const failing = new Arm(trials, base, trials.newProofSeeds());
  const anyOrder = failing.with(others);
  if (seed === undefined || !(await failsMoreOften(trials, failing, anyOrder))) return undefined;
  const findingOf = (
    { asControl: control }: Arm,
    lines: LineCandidate["lines"],
  ): ExperimentFinding => {
    const { rate } = failing;
    const replay = { variation: optionsOf(base), seeds: rate.seeds };
    return { type: "inTurn", lines, rate, control, replay };
  };
  const withoutLine = findingOf(anyOrder, []);
  const passed = { ...context, failed: { seed, variation: others } };
  const best = await trials.seekingPasses(() => linesToPass(passed));
  const slow = best && failing.with({ slowLines: formatSlowLines(best.lines) });
  return slow && (await failsMoreOften(trials, failing, slow))
    ? findingOf(slow, best.lines)
    : withoutLine;
}

const maxGoStatements = 10;

/**
 * Finds slow lines that make the test pass. Usually a goroutine has not run yet when its parent
 * continues, so go statements are tried first.
 */
async function linesToPass(context: SearchContext): Promise<LineCandidate | undefined> {
  const { trials, base, failed, isInModule } = context;
  const switched: Switches["lines"] = await linesOfOtherRuns(trials, base, []);
  const starts = switched.filter((line) => line.phase === "start" && isInModule(line));
  for (const start of starts.slice(0, maxGoStatements)) {
    const line = { ...slowLineAt({ ...start, phase: "after" }, context), delayMs: 0, isGo: true };
    const candidate = await score([line], context, 3);
    if (candidate.score >= goodScore) return candidate;
  }
  const switches = await neededSwitches(trials, failed.variation, failed.seed);
  return switches?.count ? searchLines(switches, context) : undefined;
}
