// Says whether a cause is gone, from the evidence of its rows.

import { pluralise } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import { longDurationText, runsToShowGone } from "../../results/fix-runs.ts";
import type { FixVerdict } from "../../running/request.ts";
import { formatNumber } from "../../terminal/text.ts";
import type { FixEvidence } from "./fix-evidence.ts";
import { type CheckedCause, decisiveEvidence } from "./fix-needs.ts";
import type { FixRow } from "./fix-plan.ts";

/** Reports whether the verdict on a cause depends only on its controls and on further runs. */
export function mayBeGone(checked: CheckedCause, openRows: ReadonlySet<FixRow>): boolean {
  const { evidence, seenIn } = checked;
  const isClean = ({ demand, failing, obstacle }: FixEvidence) =>
    openRows.has(demand.row) && failing === 0 && obstacle === undefined;
  return seenIn.size === 0 && evidence.every(isClean);
}

/** `openRows` are the rows whose tests could be run. */
export function verdictOn(checked: CheckedCause, openRows: ReadonlySet<FixRow>): FixVerdict {
  const { cause, headline, evidence, seenIn } = checked;
  const verdict = (outcome: FixVerdict["outcome"], reason: string) => ({
    cause: cause.text,
    headline,
    outcome,
    reason,
  });
  const failing = oneForEachRow(evidence.filter((each) => each.failing > 0));
  if (failing.length > 0) return verdict("failing", failingText(failing));
  if (seenIn.size > 0) return verdict("failing", `in another test: ${[...seenIn].join(", ")}`);
  const unopened = evidence.find(({ demand }) => !openRows.has(demand.row));
  if (unopened) return verdict("unknown", `${unopened.demand.row.name} could not be run`);
  const doubt =
    evidence.find((each) => each.obstacle)?.obstacle ??
    controlDoubt(checked) ??
    evidence.find((each) => each.suspicion)?.suspicion;
  return doubt === undefined ? verdict("gone", goneText(checked)) : verdict("unknown", doubt);
}

function oneForEachRow(evidence: readonly FixEvidence[]): readonly FixEvidence[] {
  return [...new Map(evidence.map((each) => [each.demand.row, each])).values()];
}

function failingText(failing: readonly FixEvidence[]): string {
  const counts = failing.map(
    ({ failing, runs, demand }) => `${failing} of ${pluralise(runs, "run")} of ${demand.row.name}`,
  );
  const [{ demand, newReason = "" }] = failing as [FixEvidence];
  const { found, tally } = demand.failed;
  const which = failing.length > 1 ? ` in ${demand.row.name}` : "";
  const before = `before${which}: ${found.count} of ${tally.total}`;
  // The headline quotes a stored run, and a Raft's messages differ in every run.
  const hasOtherValues =
    !found.shortest.failure?.property && newReason !== found.shortest.failure?.reason;
  const now = hasOtherValues ? `\n  now as: ${newReason.split("\n")[0]}` : "";
  return `in ${counts.join(", ")} (${before})${now}`;
}

function controlDoubt(checked: CheckedCause): string | undefined {
  const decisive = decisiveEvidence(checked);
  if (decisive.length === 0)
    return "it has occurred only with --slow-lines, and no run was delayed at those lines";
  const uncontrolled = decisive.find(({ control }) => control.failed === 0);
  if (uncontrolled) return noControlText(uncontrolled) + environmentText(uncontrolled);
  const short = decisive.find(({ pastRuns, control }) => pastRuns < runsToShowGone(control));
  return short && tooFewText(short, checked.lackedMs);
}

function noControlText({ demand, control, controlGap, pastRuns }: FixEvidence): string {
  const clean = `not in ${runsText(pastRuns, "new")} of ${demand.row.name}`;
  if (controlGap?.type === "unchanged")
    return (
      `${clean}, but the project's sources are those that have failed\n  if the fix is ` +
      "elsewhere, show a bound on the failure rate with --until"
    );
  if (controlGap?.type === "noCode")
    return (
      `${clean}, but only fresh failures of the old code show how rare it was, and that cannot ` +
      `be run, because ${controlGap.why}\n  to go on, run the old code here until it fails, and ` +
      "check those results"
    );
  return (
    `${clean}, but neither in ${runsText(control.total, "fresh")} of the old code\n  to go ` +
    "on from there, repeat this command with more time, such as --for 2h"
  );
}

function environmentText({ changedVariables }: FixEvidence): string {
  if (changedVariables.length === 0) return "";
  const names = changedVariables.filter((name) => name !== "*");
  const where = names.length > 0 ? ` in ${names.join(" and ")}` : "";
  return (
    `\n  the environment differs from that of the failed runs${where}; if the failure needs a ` +
    "variable, set it again"
  );
}

function tooFewText(evidence: FixEvidence, lackedMs: number | undefined): string {
  const { demand, pastRuns, control, earlyEnds } = evidence;
  const needs =
    `${controlText(evidence)}, so ${formatNumber(runsToShowGone(control))} new runs of ` +
    `${demand.row.name} must get past it, but ${formatNumber(pastRuns)} did` +
    (earlyEnds ? ` (${earlyEnds})` : "");
  if (lackedMs === undefined) return `${needs}\n  to go on, repeat it without a limit on the runs`;
  const duration = longDurationText(lackedMs / 1000) ?? "less than a minute";
  const minutes = Math.ceil((2 * lackedMs) / 60_000);
  return `${needs}\n  the others take ${duration}: to make them, repeat it with --for ${minutes}m`;
}

const runsText = (runs: number, kind: string) =>
  pluralise(runs, `${kind} run`).replace(/\d+/, formatNumber(runs));

function controlText({ control: { failed, total } }: FixEvidence): string {
  return `the old code failed ${formatNumber(failed)} of ${runsText(total, "fresh")}`;
}

function goneText(checked: CheckedCause): string {
  const { cause, evidence } = checked;
  const counts = oneForEachRow(evidence).map(
    ({ runs, demand }) => `${formatNumber(runs)} runs of ${demand.row.name}`,
  );
  const [decisive] = decisiveEvidence(checked) as [FixEvidence];
  const { demand, pastRuns, newRuns } = decisive;
  const isOrderingBug = ["slowLines", "inTurn"].includes(cause.shortest.failure?.proof?.type ?? "");
  return [
    `not in ${counts.join(", ")}`,
    controlText(decisive) + (counts.length > 1 ? ` of ${demand.row.name}` : ""),
    pastRuns < newRuns && `${formatNumber(pastRuns)} new runs got past it`,
    evidence.some((each) => each.missesSlowLines) && "its slow lines no longer delayed anything",
    evidence.some(({ wasUnnamed }) => wasUnnamed) &&
      "the runner does not name passing tests, so a deleted test would pass too",
    // A sleep that outlasts the delayed goroutine passes all these runs, but not a busy machine.
    isOrderingBug && "a fix that only adds a delay would pass too",
  ]
    .filter(Boolean)
    .join("; ");
}

const titles = { gone: "Gone", failing: "Still fails", unknown: "Not shown to be gone" };

/** Returns the lines of the verdicts. The command passes only if all causes are gone. */
export function verdictFacts(verdicts: readonly FixVerdict[]): readonly CommandFact[] {
  const lines = verdicts.map((it) => `${titles[it.outcome]}: ${it.headline}\n  ${it.reason}`);
  const facts: CommandFact[] = lines.length > 0 ? [{ kind: "fix", text: lines.join("\n") }] : [];
  const gone = verdicts.filter(({ outcome }) => outcome === "gone").length;
  if (gone === verdicts.length) return facts;
  const text = `Shown to be gone: ${gone} of ${pluralise(verdicts.length, "cause")}`;
  return [...facts, { kind: "missing", text }];
}
