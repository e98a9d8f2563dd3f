// Words how many runs a command has made, and what they show.

import { pluralise } from "@raft-stress/results";
import { isClaimShown, isSkipped, runsOnCurrentCode } from "@raft-stress/runner";
import type { Tally } from "@raft-stress/runner/results";
import {
  confidence,
  formatPercent,
  invariantUsage,
  lostCheckCounts,
  rateBoundAfterCleanRuns,
} from "@raft-stress/runner/results";
import type { RateClaim } from "@raft-stress/runner/settings";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { formatNumber } from "@raft-stress/system/text";
import type { ClosingOptions } from "./closing-options.ts";

export function summaryOf(tally: Tally, options: ClosingOptions): readonly string[] {
  const { evidence } = options.goal;
  const lacksRuns = options.unmet?.some(({ status }) => status === exitCodes.noEvidence);
  const claim = evidence && !lacksRuns ? evidenceLine(tally, evidence, options) : [];
  return [summaryLine(tally, options), ...claim];
}

/** Rates are labelled as simulated, because a real machine has other schedules and frequencies. */
const isSimulated = (tally: Tally, { clock }: ClosingOptions) =>
  clock === "virtual" &&
  !tally.tests.some(({ test }) => test.isRealTime) &&
  !lostCheckCounts(tally)?.["the virtual clock"];

/** A bound on the failure rate above this is too weak to be worth printing. */
const maxRateBound = 0.3;

/** Returns an upper bound on the failure rate of each test, if no run has failed. */
function rateBoundText(tally: Tally, options: ClosingOptions): readonly string[] {
  const tests = tally.tests.filter(({ total }) => total > 0);
  if (options.unmet?.length || options.goal.evidence) return [];
  if (tests.some(({ failed, flaky }) => failed > 0 || flaky)) return [];
  const minRuns = Math.min(...tests.map((test) => runsOnCurrentCode(tally, test)));
  // Pool the runs of part X: each has a different plan, and a bug rarely affects only one of these
  // tests.
  const isPartX = tests.every(({ test }) => test.suite === "go" && test.isBeyond);
  const bound = rateBoundAfterCleanRuns(isPartX ? minRuns * tests.length : minRuns);
  if (tests.length === 0 || minRuns <= 1 || bound > maxRateBound) return [];
  const rate = `${isSimulated(tally, options) ? "simulated " : ""}failure rate`;
  const subject = tests.length === 1 ? rate : isPartX ? `combined ${rate}` : `each ${rate}`;
  return [`${subject} below ${formatPercent(bound)} (${confidence * 100}% confidence)`];
}

/**
 * Returns a line stating that the claim of --until or --require holds. Otherwise the claim is
 * reported as an unmet requirement.
 */
function evidenceLine(
  tally: Tally,
  evidence: RateClaim,
  options: ClosingOptions,
): readonly string[] {
  if (!isClaimShown(tally, evidence)) return [];
  const scope = isSimulated(tally, options) ? " on simulated schedules" : "";
  const [rate, confidence] = evidence.text.split("@");
  const subjectText = tally.tests.some(isSkipped) ? "every test that ran" : "every test";
  return [
    `Shown: the failure rate of ${subjectText} is below ${rate} (${confidence} confidence)${scope}`,
  ];
}

/** Says how many runs there were, what was checked in them, and what that shows. */
function summaryLine(tally: Tally, options: ClosingOptions): string {
  const invariants = invariantsTexts(tally, options.skippedInvariants);
  return [speedLine(tally, options), ...invariants, ...rateBoundText(tally, options)].join("; ");
}

function invariantsTexts(tally: Tally, skipped?: readonly string[]): readonly string[] {
  const checked = invariantUsage(tally, skipped)?.checked ?? [];
  if (checked.length === 0) return [];
  const unchecked = new Set(tally.facts.of("unchecked").map(({ invariant }) => invariant));
  const partly = checked.filter(({ invariant }) => unchecked.has(invariant.name)).length;
  return [
    `${pluralise(checked.length - partly, "invariant")} checked` +
      (partly === 0 ? "" : `, ${partly} more only in some runs`),
  ];
}

function speedLine(tally: Tally, options: ClosingOptions): string {
  const { clock, wallSeconds, reason, shards, stats } = options;
  const runs = tally.passed + tally.failed + tally.skipped - tally.before;
  const ended =
    reason === "interrupted" ? " (interrupted)" : reason === "deadline" ? " (ended by --for)" : "";
  if (shards !== undefined)
    return `${pluralise(runs, "run")} in ${pluralise(shards, "shard")}${ended}`;
  const seconds =
    tally.tests.reduce((sum, test) => sum + test.seconds.sum, 0) - tally.secondsBefore;
  const earlier = tally.before > 0 ? ` after ${tally.before} earlier ones` : "";
  const speed = wallSeconds > 0 ? seconds / wallSeconds : 0;
  const speedText =
    clock === "real"
      ? `, ${speed.toFixed(1)} at a time`
      : speed < 1
        ? ""
        : `, ${formatNumber(speed)} times as fast as real time`;
  const time = `${pluralise(runs, "run")} in ${wallSeconds.toFixed(2)} s${earlier}${ended}`;
  return stats ? time + speedText : time;
}
