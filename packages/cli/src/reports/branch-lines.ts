// Words the comparison of a cause's runs with passing runs. It shows a correlation, so the text
// gives the counts and never calls a line the cause.
import type { ShownEvent } from "@raft-stress/harness";
import type { RunComparison, RunFailure, SeparatingBranch } from "@raft-stress/harness/failure";
import type { PinnedLine } from "@raft-stress/harness/timeline";
import { formatSeconds, hardWrap, truncate } from "./rows.ts";

const minCodeWidth = 30;

function countsOf(branch: SeparatingBranch, all: RunComparison, object = "this branch"): string {
  const verb = branch.kind === "taken" ? "take" : "skip";
  const forced = all.forced > 0 ? ` (${all.forced} of the failures were provoked)` : "";
  return (
    `${branch.failing} of ${all.failing} failing runs ${verb} ${object}, ` +
    `and ${branch.passing} of ${all.passing} passing runs${forced}`
  );
}

function codeOf({ condition, source = "" }: SeparatingBranch, width = 200): string {
  if (condition === undefined) return truncate(source, width);
  const result = ` is ${condition.isTrue}`;
  return truncate(condition.text, width - result.length) + result;
}

/** Consecutive branches with the same counts share a heading. */
export function branchLines(comparison: RunComparison | undefined, width: number): string[] {
  if (comparison === undefined) return [];
  const counts = comparison.branches.map((branch) => countsOf(branch, comparison));
  return comparison.branches.flatMap((branch, i) => {
    const rows = rowsOf(branch, width);
    if (counts[i] === counts[i - 1]) return rows;
    const object = counts[i] === counts[i + 1] ? "these branches" : undefined;
    const all = i === 0 ? comparison : { ...comparison, forced: 0 };
    return [...hardWrap(`  ${countsOf(branch, all, object)}:`, width), ...rows];
  });
}

function rowsOf(branch: SeparatingBranch, width: number): readonly string[] {
  const { place, shown } = branch;
  const moment = shown && `#${shown.event} at ${formatSeconds(shown.atMs)}`;
  const where = [branch.function && `in ${branch.function}`, moment].filter(Boolean).join(", ");
  const start = `    ${place}  `;
  const room = width - start.length - where.length - 3;
  if (room >= Math.min(minCodeWidth, codeOf(branch).length))
    return [`${start}${codeOf(branch, room)}   ${where}`.trimEnd()];
  return [`${start}${where}`.trimEnd(), `      ${codeOf(branch, width - 6)}`];
}

/** Returns the lines of the shown run at which it differs from passing runs. */
export function pinnedLinesOf(comparison: RunComparison | undefined): readonly PinnedLine[] {
  return comparison?.branches.flatMap(({ shown }) => shown ?? []) ?? [];
}

/** Unless it violates an invariant, a plain test's explanation says who holds a lock it needs. */
export function hasKnownBlocker({ observed, explanation, property }: RunFailure): boolean {
  return observed?.isPlainTest === true && explanation !== undefined && property === undefined;
}

/** A violating write or a lock's holder is a fact, so it comes before a correlation. */
export function opensAtBranch(failure: RunFailure): boolean {
  return failure.property === undefined && !failure.state && !hasKnownBlocker(failure);
}

/** For report.html, a branch is a key event if the shown run has it, and otherwise a fact. */
export function branchesForPage(comparison: RunComparison | undefined) {
  const events: ShownEvent[] = [];
  const facts: string[] = [];
  for (const branch of comparison?.branches ?? []) {
    const text = `${countsOf(branch, comparison!)}: ${codeOf(branch)}`;
    if (branch.shown) events.push({ ...branch.shown, text });
    else facts.push(`${text} (${branch.place})`);
  }
  return { events, facts };
}
