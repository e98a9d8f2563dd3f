// Says whether a cause is gone, from the evidence of its rows.

import { invariantOf, pluralise } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { FixVerdict } from "@raft-stress/runner";
import {
  fileList,
  formatPercent,
  isRarer,
  longDurationText,
  rateBoundAfterCleanRuns,
} from "@raft-stress/runner/results";
import { formatNumber } from "@raft-stress/system/text";
import type { TestChange } from "./fix-changes.ts";
import type { FixEvidence } from "./fix-evidence.ts";
import { type CheckedCause, decisiveEvidence, neededRuns } from "./fix-needs.ts";
import type { FixRow } from "./fix-plan.ts";

export interface Check {
  /** The rows whose tests could be run. */
  readonly openRows: ReadonlySet<FixRow>;
  /** The command line of the check, without options. */
  readonly command: string;
}

/** Why a cause is not shown to be gone. `options` are those with which the check can decide it. */
interface Doubt {
  readonly reason: string;
  readonly options?: string;
}

export function hasRecurred({ evidence, seenIn }: CheckedCause): boolean {
  return seenIn.size > 0 || evidence.some(({ failing }) => failing > 0);
}

/** Returns what no control and no further run can make up for. */
export function obstacleOf({ evidence }: CheckedCause, { openRows }: Check): string | undefined {
  const unopened = evidence.find(({ demand }) => !openRows.has(demand.row));
  if (unopened) return `${unopened.demand.row.name} could not be run`;
  return evidence.find((each) => each.obstacle)?.obstacle;
}

export function verdictOn(checked: CheckedCause, check: Check): FixVerdict {
  const { cause, headline, evidence } = checked;
  const about = { cause: cause.text, headline };
  if (hasRecurred(checked)) return { ...about, outcome: "failing", reason: failingText(checked) };
  const retried = evidence.find(({ retriedRuns }) => retriedRuns > 0);
  if (retried) return { ...about, outcome: "changed", reason: retriedText(retried) };
  const decisive = decisiveEvidence(checked);
  // One test without a control stops the further runs of all tests, so it is the reason to give.
  const uncontrolled = decisive.find((each) => neededRuns(checked, each) === undefined);
  const doubt =
    doubtOf(obstacleOf(checked, check)) ??
    doubtOf(decisive.length === 0 ? onlyWithSlowLines : undefined) ??
    doubtOf(decisive.find(({ pastRuns }) => pastRuns === 0)?.earlyEnds) ??
    doubtOf(evidence.find((each) => each.suspicion)?.suspicion) ??
    (uncontrolled && withoutControl(uncontrolled)) ??
    decisive.map((each) => tooFewRuns(checked, each)).find(Boolean);
  if (doubt !== undefined) {
    const next = doubt.options === undefined ? undefined : check.command + doubt.options;
    return { ...about, outcome: "unknown", reason: doubt.reason, next };
  }
  const unproven = decisive.find((it) => !isRarer({ failed: 0, total: it.pastRuns }, it.control));
  const proof = unproven ? boundText(unproven) : goneText(checked);
  const changes = evidence.flatMap(({ change }) => change ?? []);
  const change = changes.find(({ isBesideFix }) => !isBesideFix);
  if (change) return { ...about, outcome: "changed", reason: changedText(proof, change) };
  const reason = changes[0] ? `${proof} (${changes[0].what} too)` : proof;
  return { ...about, outcome: unproven ? "rare" : "gone", reason };
}

function changedText(proof: string, { what, oldLines, newLines }: TestChange): string {
  const shown = (label: string, lines?: readonly string[]) =>
    lines === undefined ? [] : (lines.length > 0 ? lines : ["(none)"]).map((it) => label + it);
  return [
    `${what}, so review the edit: ${proof}`,
    ...shown("old: ", oldLines),
    ...shown("new: ", newLines),
  ].join("\n  ");
}

function retriedText({ retriedRuns, runs, demand, change }: FixEvidence): string {
  const text = `${retriedRuns} of ${runsText(runs)} of ${demand.row.name} passed only on a retry`;
  return [text, ...(change?.newLines ?? []).map((line) => `new: ${line}`)].join("\n  ");
}

const doubtOf = (reason: string | undefined): Doubt | undefined =>
  reason === undefined ? undefined : { reason };

const onlyWithSlowLines =
  "it has occurred only with --slow-lines, and no run was delayed at those lines";

function oneForEachRow(evidence: readonly FixEvidence[]): readonly FixEvidence[] {
  return [...new Map(evidence.map((each) => [each.demand.row, each])).values()];
}

function failingText({ evidence, seenIn }: CheckedCause): string {
  const all = evidence.filter((each) => each.failing > 0);
  if (all.length === 0) return `in another test: ${[...seenIn].join(", ")}`;
  const failing = oneForEachRow(all);
  const counts = failing.map(
    ({ failing, runs, demand }) => `${failing} of ${pluralise(runs, "run")} of ${demand.row.name}`,
  );
  const delayed = all.filter(({ missesSlowLines }) => !missesSlowLines);
  const longest = delayed.find(({ demand }) => demand.longestDelay)?.demand.longestDelay;
  const needsMoreDelay = longest && !all.some(({ demand }) => demand.kind === "experiment");
  if (needsMoreDelay) {
    const { place, delayMs, provenMs } = longest;
    const before = provenMs === undefined ? "a brief one" : `${provenMs} ms`;
    return (
      `it only needs a longer delay at ${place}: ${delayMs} ms now, and ${before} before, ` +
      `in ${counts.join(", ")}`
    );
  }
  const [{ demand, newReason = "" }] = failing as [FixEvidence];
  const { found, tally } = demand.failed;
  const which = failing.length > 1 ? ` in ${demand.row.name}` : "";
  const before = `before${which}: ${found.count} of ${tally.total}`;
  // The headline quotes a stored run, and a Raft's messages differ in every run.
  const hasOtherValues =
    !invariantOf(found.shortest.failure) && newReason !== found.shortest.failure?.reason;
  const now = hasOtherValues ? `, now as: ${newReason.split("\n")[0]}` : "";
  return `in ${counts.join(", ")} (${before})${now}`;
}

function tooFewRuns(checked: CheckedCause, evidence: FixEvidence): Doubt | undefined {
  const { demand, pastRuns, earlyEnds } = evidence;
  const needed = neededRuns(checked, evidence);
  if (needed === undefined || pastRuns >= needed) return undefined;
  const { until, lackedMs } = checked;
  const reason =
    `${until ? `--until asks for ${until.text}` : controlText(evidence)}, so ` +
    `${formatNumber(needed)} new runs of ${demand.row.name} must get past it, but ` +
    `${formatNumber(pastRuns)} did${earlyEnds ? ` (${earlyEnds})` : ""}`;
  const bound = until ? ` --until ${until.text}` : "";
  if (lackedMs === undefined) return { reason, options: bound };
  const duration = longDurationText(lackedMs / 1000) ?? "less than a minute";
  const options = `${bound} --for ${Math.ceil((2 * lackedMs) / 60_000)}m`;
  return { reason: `${reason}; all of them take ${duration}`, options };
}

/** Suggests a bound of a tenth of the rate that the failure seemed to have. */
function withoutControl(evidence: FixEvidence): Doubt {
  const { found, tally } = evidence.demand.failed;
  const shown = rateBoundAfterCleanRuns(evidence.pastRuns);
  const rate = Number(Math.min(found.count / tally.total / 10, shown / 2).toPrecision(1));
  return {
    reason: `${boundText(evidence)}, but ${whyNoControl(evidence)}`,
    options: ` --until ${formatPercent(rate)}@95%`,
  };
}

function whyNoControl({ demand, hasLostLoad }: FixEvidence): string {
  const { changedVariables, otherRelease } = demand;
  if (otherRelease !== undefined)
    return `the old code failed in the simulation of raft-stress ${otherRelease}: run it again`;
  if (hasLostLoad) return "the old code failed only while the machine was overloaded";
  if (changedVariables.length === 0)
    return "the old code has too few failures to show that it was more frequent";
  const names = changedVariables.filter((name) => name !== "*");
  const how = names.length > 0 ? `in ${fileList(names)}` : "in a variable that is no longer set";
  return `the environment differs from that of the failed runs ${how}: restore it if it matters`;
}

function boundText({ demand, pastRuns }: FixEvidence): string {
  return (
    `the failure did not occur in ${runsText(pastRuns)} of ${demand.row.name}, so its rate is ` +
    `below ${formatPercent(rateBoundAfterCleanRuns(pastRuns))} (95% confidence)`
  );
}

const runsText = (runs: number) => pluralise(runs, "run").replace(/\d+/, formatNumber(runs));

function controlText({ control: { failed, total } }: FixEvidence): string {
  return `the old code failed ${formatNumber(failed)} of ${runsText(total)}`;
}

/** Counts only the runs that got past the cause. The table has the others. */
function goneText(checked: CheckedCause): string {
  const rows = oneForEachRow(checked.evidence);
  const runs = rows.reduce((sum, each) => sum + each.runs - each.newRuns + each.pastRuns, 0);
  const [decisive] = decisiveEvidence(checked) as [FixEvidence];
  const row = rows.length > 1 ? ` of ${decisive.demand.row.name}` : "";
  return `the failure did not occur in ${runsText(runs)}, while ${controlText(decisive)}${row}`;
}

const titles = {
  gone: "Gone",
  changed: "Passes with a changed test",
  rare: "Below the bound",
  failing: "Still fails",
  unknown: "Not shown to be gone",
};

export const verdictTitle = ({ outcome, headline }: FixVerdict) =>
  `${titles[outcome]}: ${headline}`;

/** Returns the lines of the verdicts. The command passes only if no cause is left open. */
export function verdictFacts(verdicts: readonly FixVerdict[]): readonly CommandFact[] {
  const lines = verdicts.map((each) => `${verdictTitle(each)}\n  ${each.reason}`);
  const facts: CommandFact[] = lines.length > 0 ? [{ kind: "fix", text: lines.join("\n") }] : [];
  if (verdicts.every(({ outcome }) => outcome === "gone" || outcome === "rare")) return facts;
  const gone = verdicts.filter(({ outcome }) => outcome === "gone").length;
  const hint = verdicts.length > 1 ? "; to check one alone, give its log" : "";
  const text = `Shown to be gone: ${gone} of ${pluralise(verdicts.length, "cause")}${hint}`;
  return [...facts, { kind: "missing", text }];
}
