import type { HistoryEntry } from "@raft-stress/results/stored";
import { groupBy } from "@raft-stress/system/groups";
import { Baseline, type Change, sumCounts } from "./changes.ts";
import { type ReturnedCause, returnedCauses } from "./returns.ts";

/** The runs of a test at one commit, from one or more consecutive nightly runs. */
export interface CommitRate {
  readonly commit: string | undefined;
  /** The time of the first of these nightly runs. */
  readonly at: string;
  readonly nights: number;
  /** Does not include accepted failures. */
  readonly failed: number;
  readonly accepted?: number;
  readonly total: number;
}

export interface TestRates {
  readonly test: string;
  /** Oldest first. */
  readonly commits: readonly CommitRate[];
}

/** The history of one subject. */
export interface SubjectHistory {
  readonly subject: string;
  readonly tests: readonly TestRates[];
  /** All new causes and increased failure rates, oldest first. */
  readonly changes: readonly Change[];
  /** Computed on demand, because only `history` lists them. */
  returned(): readonly ReturnedCause[];
  /** The times of all nightly runs, oldest first. */
  readonly nights: readonly string[];
}

/** Returns the failure rate of each test at each commit. */
export function ratesOf(history: readonly HistoryEntry[]): readonly SubjectHistory[] {
  // Entries that do not say whether they had the race detector go with the first that does.
  const firstRaceSetting = new Map(
    history
      .flatMap(({ subject, race }) => (race === undefined ? [] : [[subject, race] as const]))
      .reverse(),
  );
  const seriesOf = ({ subject, race = firstRaceSetting.get(subject) }: HistoryEntry) =>
    race ? `${subject}, race detector` : subject;
  return [...groupBy(history, seriesOf)].map(([subject, lines]) => {
    const nights = [...groupBy(lines, ({ at }) => at)];
    const earlier = new Baseline();
    const byTest = groupBy(lines, ({ test }) => test);
    return {
      subject,
      nights: nights.map(([at]) => at),
      tests: [...byTest].map(([test, found]) => ({
        test,
        commits: byCommit(found),
      })),
      returned: () =>
        nights.flatMap(([at, current]) =>
          returnedCauses(current, (test) => byTest.get(test)!.filter((entry) => entry.at < at)),
        ),
      changes: nights.flatMap(([, current]) => {
        const changes = earlier.changes(current);
        for (const entry of current) earlier.add(entry);
        return changes;
      }),
    };
  });
}

/** Accepted failures count, because accepting a failure does not fix it. */
export function hasEverFailed({ commits }: TestRates): boolean {
  return commits.some(({ failed, accepted = 0 }) => failed + accepted > 0);
}

function byCommit(entries: readonly HistoryEntry[]): readonly CommitRate[] {
  const groups: HistoryEntry[][] = [];
  for (const entry of entries) {
    const last = groups.at(-1);
    if (last && last[0]!.commit === entry.commit) last.push(entry);
    else groups.push([entry]);
  }
  return groups.map((group) => {
    const { commit, at } = group[0]!;
    const accepted = group.reduce((sum, entry) => sum + (entry.accepted ?? 0), 0);
    return {
      commit,
      at,
      nights: group.length,
      ...sumCounts(group),
      ...(accepted > 0 && { accepted }),
    };
  });
}
