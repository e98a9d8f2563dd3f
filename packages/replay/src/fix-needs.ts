// Decides which evidence a cause needs, and which runs come next.

import { isLab, runsNeeded, runsToShowGone, strengthOf } from "@raft-stress/runner/results";
import type { RateClaim } from "@raft-stress/runner/settings";
import { groupBy } from "@raft-stress/system/groups";
import type { FixEvidence } from "./fix-evidence.ts";
import { type FixRow, type SoughtCause, seriesKinds } from "./fix-plan.ts";

export interface CheckedCause extends SoughtCause {
  readonly evidence: readonly FixEvidence[];
  /** The names of the rows in which any test has failed with the cause. */
  readonly seenIn: Set<string>;
  /** The bound of --until, which takes the place of the controls. */
  readonly until?: RateClaim | undefined;
  /** The real time that the check would take for it, if that is more than it has. */
  lackedMs?: number;
}

/** A number of runs for each row. */
export type Runs = ReadonlyMap<FixRow, number>;

/**
 * Returns groups of evidence, in each of which one comparison with a control decides. The tests of
 * a Raft exercise the same code, and so form one group. Each group has its best evidence first:
 * that about the latest code which failed, then an experiment, then that which needs fewest runs.
 */
function groupsOf({ evidence }: CheckedCause): readonly (readonly FixEvidence[])[] {
  const sharesCode = isLab(evidence.map(({ demand }) => demand.before));
  const age = ({ demand: { code } }: FixEvidence) =>
    evidence.findIndex(({ demand }) => demand.code === code);
  const isExperiment = ({ demand }: FixEvidence) => Number(demand.kind === "experiment");
  const strength = ({ control, pastRuns, newRuns }: FixEvidence) =>
    (strengthOf(control) * pastRuns) / Math.max(1, newRuns);
  const usable = evidence
    .filter((each) => each.demand.hasFailed && !each.missesSlowLines)
    .toSorted(
      (a, b) => age(b) - age(a) || isExperiment(b) - isExperiment(a) || strength(b) - strength(a),
    );
  const testOf = ({ demand: { row, failed } }: FixEvidence) =>
    sharesCode
      ? ""
      : `${row.prefix} ${row.test} ${failed.tally.test.command && failed.tally.test.name}`;
  return [...groupBy(usable, testOf).values()];
}

function decisiveIn(group: readonly FixEvidence[]): FixEvidence {
  const reached = group.filter(({ pastRuns }) => pastRuns > 0);
  return reached.find(({ control }) => control.failed > 0) ?? reached[0] ?? group[0]!;
}

/** Returns the evidence that is compared with its control. */
export function decisiveEvidence(cause: CheckedCause): readonly FixEvidence[] {
  return groupsOf(cause).map(decisiveIn);
}

/** Returns how many runs must get past a cause; undefined if no number shows anything. */
export function neededRuns({ until }: CheckedCause, { control }: FixEvidence): number | undefined {
  if (until !== undefined) return runsNeeded(until.rate, until.confidence);
  return control.failed > 0 ? runsToShowGone(control) : undefined;
}

/** Returns the planned runs that a cause still lacks, for the first kind of series that has any. */
export function plannedRuns({ demands }: SoughtCause, lackingIn: (row: FixRow) => number): Runs {
  const lacking = demands.filter(({ row }) => lackingIn(row) > 0);
  const kind = seriesKinds.find((each) => lacking.some((demand) => demand.kind === each));
  const next = lacking.filter((demand) => demand.kind === kind);
  return new Map(next.map(({ row }) => [row, lackingIn(row)]));
}

/** Returns the further runs of each row that are expected to show that a cause is gone. */
export function furtherRuns(cause: CheckedCause): Runs {
  const runs = new Map<FixRow, number>();
  const ask = ({ demand: { row } }: FixEvidence, count: number) => {
    if (count > (runs.get(row) ?? 0)) runs.set(row, count);
  };
  for (const group of groupsOf(cause)) {
    const decisive = decisiveIn(group);
    const { pastRuns, newRuns } = decisive;
    const needed = neededRuns(cause, decisive);
    if (needed === undefined || pastRuns === 0) return new Map();
    ask(decisive, Math.ceil(((needed - pastRuns) * newRuns) / pastRuns));
    // The highest of several rates is too high. The runs of the other tests make up for that.
    for (const each of group) ask(each, Math.min(needed, each.demand.before.total) - each.runs);
  }
  return runs;
}
