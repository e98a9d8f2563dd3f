// Finds the branches that separate failing runs from passing runs. It knows neither the language
// nor the tested system.
//
// Most differences are consequences of the failure, so a failing run counts as evidence only until
// a passing run would have ended. After that, timers fire only because it hangs. Its test's own
// last steps, which lead to the failed assertion, do not count either.
//
// A run that fails early has had less time to take a rare branch. So the test for chance gives the
// passing runs the same spans of time.
import type { Branch, BranchTrace, BranchVisit } from "@raft-stress/results";
import { pValueOfRise } from "../../results/significance.ts";

export interface Sample extends BranchTrace {
  /** Whether the run had a delay that provokes the failure. Such a delay has side effects too. */
  readonly isForced: boolean;
}

export interface Samples<Each = Sample> {
  readonly failing: readonly Each[];
  readonly passing: readonly Each[];
}

export interface Difference {
  readonly branch: Branch;
  /** How many runs of each group take the branch at any time. */
  readonly failing: number;
  readonly passing: number;
}

interface Candidate extends Difference {
  /** The share of the failing runs that show the difference, minus that of the passing ones. */
  readonly effect: number;
  readonly pValue: number;
  /** The typical number of other branches that a run has taken before. */
  readonly position: number;
}

/** The probability of naming any branch although none is related to the failure. */
const falseAlarmRate = 0.01;
const minFailingShare = 0.7;
const minEffect = 0.3;
/** Branches with this share of the best one's effect are ranked by their time alone. */
const similarEffect = 0.8;
const maxBranches = 3;
/** Fewer passing runs with a forced delay say nothing about its side effects. */
const minForcedPasses = 5;

class Run {
  readonly sample: Sample;
  /** The position of each branch among the visits. */
  readonly positions: ReadonlyMap<string, number>;
  /** For a failing run, the branches that count as evidence. */
  comparable: ReadonlySet<string> = new Set();
  /** For a passing run, when the failing run that it is paired with has ended. */
  spanMs = Infinity;

  constructor(sample: Sample) {
    this.sample = sample;
    this.positions = new Map(sample.visits.map(({ branch }, position) => [branch.id, position]));
  }

  takes({ id }: Branch): boolean {
    return this.positions.has(id);
  }

  takesInSpan({ id }: Branch): boolean {
    const visit = this.sample.visits[this.positions.get(id) ?? -1];
    return visit !== undefined && isBefore(this.spanMs)(visit);
  }
}

/** Returns at most three, the earliest first. `isKnown` excludes what the report says anyway. */
export function separatingBranches(
  samples: Samples,
  isKnown: (branch: Branch) => boolean = () => false,
): readonly Difference[] {
  if (samples.failing.length === 0 || samples.passing.length === 0) return [];
  const runs = {
    failing: samples.failing.map((sample) => new Run(sample)),
    passing: samples.passing.map((sample) => new Run(sample)),
  };
  const all = [...runs.failing, ...runs.passing];
  const visits = all.flatMap(({ sample }) => sample.visits);
  const branches = [...new Map(visits.map(({ branch }) => [branch.id, branch])).values()];
  markComparable(runs, branches);
  matchSpans(runs);

  const varying = branches.filter(
    (branch) => branch.decision !== undefined && !all.every((run) => run.takes(branch)),
  );
  const maxPValue = thresholdFor(varying, runs);
  const assertions = visits.filter(({ isAssertion }) => isAssertion).map(({ branch }) => branch);
  const known = [...assertions, ...varying.filter(isKnown)];
  const knownDecisions = new Set(known.map(({ decision }) => decision));
  const candidates = varying
    .filter(({ decision }) => !knownDecisions.has(decision))
    .flatMap((branch) => candidateFor(branch, runs) ?? [])
    .filter(({ pValue }) => pValue <= maxPValue);
  return choose(candidates);
}

/**
 * Divides the rate of false alarms among the tests, as Tarone's variant of Bonferroni's correction
 * does: a test does not count if no split of its runs could pass it. Branches that the same runs
 * take are one test.
 */
function thresholdFor(branches: readonly Branch[], { failing, passing }: Samples<Run>): number {
  const all = [...failing, ...passing];
  const patternOf = (branch: Branch) => all.map((run) => Number(run.takesInSpan(branch))).join("");
  const patterns = new Set(branches.map(patternOf));
  const lowestPValues = [...patterns].map((pattern) => {
    const count = pattern.replaceAll("0", "").length;
    const inFailing = Math.min(count, failing.length);
    if (!isStrong(inFailing / failing.length, (count - inFailing) / passing.length)) return 1;
    return pValueOfRise(
      { failed: count - inFailing, total: passing.length },
      { failed: inFailing, total: failing.length },
    );
  });
  let tests = 1;
  while (lowestPValues.filter((lowest) => lowest <= falseAlarmRate / tests).length > tests) tests++;
  return falseAlarmRate / tests;
}

function isStrong(failingShare: number, passingShare: number): boolean {
  return failingShare >= minFailingShare && failingShare - passingShare >= minEffect;
}

function markComparable({ failing, passing }: Samples<Run>, branches: readonly Branch[]): void {
  const usual = branches.filter((branch) => shareOf(passing, (run) => run.takes(branch)) >= 0.9);
  const isUsual = isAmong(usual);
  const isUsualStep = (visit: BranchVisit) => visit.isOfTest && isUsual(visit);
  const endsOf = (runs: readonly Run[]) => runs.map(({ sample }) => sample.endMs);
  const idsOf = (visits: readonly BranchVisit[]) => new Set(visits.map(({ branch }) => branch.id));

  const passingEndMs = quantile(endsOf(passing), 0.5);
  for (const run of failing) {
    const { visits } = run.sample;
    const lastUsualStep = visits.findLastIndex(isUsualStep);
    const kept = visits.filter(({ isOfTest }, position) => !isOfTest || position < lastUsualStep);
    run.comparable = idsOf(kept.filter(isBefore(passingEndMs)));
  }
}

function matchSpans({ failing, passing }: Samples<Run>): void {
  const shortestPassMs = Math.min(...passing.map(({ sample }) => sample.endMs));
  for (const [i, run] of passing.entries()) {
    const { endMs } = failing[i % failing.length]!.sample;
    if (endMs < shortestPassMs) run.spanMs = endMs;
  }
}

function isAmong(branches: readonly Branch[]) {
  const ids = new Set(branches.map(({ id }) => id));
  return ({ branch }: BranchVisit) => ids.has(branch.id);
}

function isBefore(endMs: number) {
  return ({ atMs, delayedMs }: BranchVisit) => atMs - delayedMs <= endMs;
}

/** Evidence that does not count can only weaken a candidate, so the p-value stays conservative. */
function candidateFor(branch: Branch, { failing, passing }: Samples<Run>): Candidate | undefined {
  const takes = (run: Run) => run.takes(branch);
  const takesInTime = (run: Run) => run.comparable.has(branch.id);

  const failingShare = shareOf(failing, takesInTime);
  const passingShare = shareOf(passing, takes);
  if (!isStrong(failingShare, passingShare)) return undefined;

  // A mere side effect of a forced delay is missing from the other failing runs, or also occurs in
  // the runs that pass despite the delay.
  const unforced = failing.filter(({ sample }) => !sample.isForced);
  if (unforced.length > 0 && shareOf(unforced, takesInTime) < minFailingShare) return undefined;
  const forced = passing.filter(({ sample }) => sample.isForced);
  const forcedEffect = failingShare - shareOf(forced, takes);
  if (forced.length >= minForcedPasses && forcedEffect < minEffect) return undefined;

  const counterexamples = passing.filter((run) => run.takesInSpan(branch));
  const positions = failing.flatMap((run) => run.positions.get(branch.id) ?? []);
  return {
    branch,
    failing: failing.filter(takes).length,
    passing: passing.filter(takes).length,
    effect: failingShare - passingShare,
    pValue: pValueOfRise(
      { failed: counterexamples.length, total: passing.length },
      { failed: failing.filter(takesInTime).length, total: failing.length },
    ),
    position: quantile(positions, 0.5),
  };
}

function choose(candidates: readonly Candidate[]): readonly Candidate[] {
  const best = Math.max(...candidates.map(({ effect }) => effect));
  const byTime = (a: Candidate, b: Candidate) => a.position - b.position;
  const strong = candidates.filter((each) => each.effect >= best * similarEffect).toSorted(byTime);
  // A later branch of the same function is mostly within the first.
  const functionOf = ({ branch }: Candidate) => branch.place.replace(/\d+$/, branch.function);
  return strong
    .filter((each) => each === strong.find((other) => functionOf(other) === functionOf(each)))
    .slice(0, maxBranches)
    .filter((each, i, all) => !all.slice(0, i).some((earlier) => passesErrorOn(each, earlier)));
}

/** An error is checked in each function on its way up the stack, which says nothing new. */
function passesErrorOn({ branch, failing }: Candidate, earlier: Candidate): boolean {
  const isErrorCheck = /\berr(?:ors?)?\b|\berr[A-Z\d]|\BErr(?:or)?\b/.test(
    branch.condition?.text ?? "",
  );
  return isErrorCheck && failing <= earlier.failing;
}

function shareOf(runs: readonly Run[], holds: (run: Run) => boolean): number {
  return runs.filter(holds).length / runs.length;
}

function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(share * values.length)]!;
}
