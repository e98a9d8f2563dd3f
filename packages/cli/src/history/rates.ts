import { type Change, EarlierNights, pooled } from "./changes.ts";
import type { TestNight } from "./file.ts";

/** The runs of a test at one commit, in one or more consecutive nights. */
export interface CommitRate {
  readonly commit: string | undefined;
  /** The time of the first of these nights. */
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

/** The nights of one subject. */
export interface SubjectHistory {
  readonly subject: string;
  readonly tests: readonly TestRates[];
  /** All new causes and increased failure rates, oldest first. */
  readonly changes: readonly Change[];
  /** The times of all nights, oldest first. */
  readonly nights: readonly string[];
}

/** Returns the failure rate of each test at each commit. */
export function ratesOf(history: readonly TestNight[]): readonly SubjectHistory[] {
  return [...groupBy(history, ({ subject }) => subject)].map(([subject, lines]) => {
    const nights = [...groupBy(lines, ({ at }) => at)];
    const earlier = new EarlierNights();
    return {
      subject,
      nights: nights.map(([at]) => at),
      tests: [...groupBy(lines, ({ test }) => test)].map(([test, found]) => ({
        test,
        commits: byCommit(found),
      })),
      changes: nights.flatMap(([, tonight]) => {
        const changes = earlier.changes(tonight);
        for (const night of tonight) earlier.add(night);
        return changes;
      }),
    };
  });
}

function groupBy<T>(items: readonly T[], key: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const group = groups.get(key(item));
    if (group) group.push(item);
    else groups.set(key(item), [item]);
  }
  return groups;
}

function byCommit(nights: readonly TestNight[]): readonly CommitRate[] {
  const groups: TestNight[][] = [];
  for (const night of nights) {
    const last = groups.at(-1);
    if (last && last[0]!.commit === night.commit) last.push(night);
    else groups.push([night]);
  }
  return groups.map((group) => {
    const { commit, at } = group[0]!;
    const accepted = group.reduce((sum, night) => sum + (night.accepted ?? 0), 0);
    return {
      commit,
      at,
      nights: group.length,
      ...pooled(group),
      ...(accepted > 0 && { accepted }),
    };
  });
}
