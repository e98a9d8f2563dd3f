import { pluralise } from "@raft-stress/results";
import type { MeasuredFailure, TestRuns } from "./measure.ts";

/** Returns the failures of a test, each once, the most frequent first. */
function distinctFailures({ failures }: TestRuns): readonly MeasuredFailure[] {
  const counted = new Map<string, { failure: MeasuredFailure; count: number }>();
  for (const failure of [...(failures?.values() ?? [])].flat())
    counted.set(failure.key, { failure, count: (counted.get(failure.key)?.count ?? 0) + 1 });
  return [...counted.values()].toSorted((a, b) => b.count - a.count).map(({ failure }) => failure);
}

/** Describes the most frequent failure of a test; undefined if it has none. */
export function describeFailures(runs: TestRuns): string | undefined {
  const [first, ...others] = distinctFailures(runs);
  return others.length > 0
    ? `${first!.text} (and ${pluralise(others.length, "other cause")})`
    : first?.text;
}

/** The failures of a test at BAD. A commit that fails in another way is not to blame for them. */
export class SoughtFailures {
  readonly test: string;
  readonly #keys: ReadonlySet<string>;

  constructor(test: string, atBad: TestRuns) {
    this.test = test;
    this.#keys = new Set(distinctFailures(atBad).map(({ key }) => key));
  }

  /** Returns the runs as if only the sought failures had occurred. */
  among({ total, failures }: TestRuns): TestRuns {
    const sought = [...(failures ?? [])]
      .map(([run, all]) => [run, all.filter(({ key }) => this.#keys.has(key))] as const)
      .filter(([, found]) => found.length > 0);
    return { total, failed: sought.length, failures: new Map(sought) };
  }
}
