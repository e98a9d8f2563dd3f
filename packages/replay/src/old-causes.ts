// Compares the failures of new runs with the causes of the old code. A runner may have thousands of
// each, so they are looked up by their messages.
import { MessageIndex, type RunFailure, runFailure, storedCauses } from "@raft-stress/results";
import type { RunResult } from "@raft-stress/runner/results";
import {
  type CauseCount,
  causeKey,
  isLab,
  rowsOf,
  type TestTally,
} from "@raft-stress/runner/results";
import type { Demand, FixRow, SoughtCause } from "./fix-plan.ts";

export const withFurther = (failure: RunFailure | undefined) =>
  failure === undefined ? [] : [failure, ...(failure.further ?? [])];

/** Returns all failures of a run, including those of the tests that its runner reports. */
export function failuresOf(result: RunResult): readonly RunFailure[] {
  const { outcome, reported } = result;
  const failure = result.failure ?? runFailure({ kind: "other", cause: outcome, reason: outcome });
  const own = outcome === "pass" || reported?.explainsFailure ? [] : withFurther(failure);
  const ofCases = reported?.cases.flatMap((each) => withFurther(each.failure ?? each.retried));
  return [...own, ...(ofCases ?? [])];
}

/** The causes of a stored row, and of the tests that its runner has reported. */
interface RowCauses {
  /** One count for each cause. It is an accepted one if any test has that. */
  readonly counts: ReadonlyMap<string, CauseCount>;
  readonly texts: MessageIndex<string>;
}

const causesByRow = new WeakMap<TestTally, RowCauses>();

function causesIn(row: TestTally): RowCauses {
  const known = causesByRow.get(row);
  if (known !== undefined) return known;
  const counts = new Map<string, CauseCount>();
  for (const { causes } of rowsOf({ tests: [row] }))
    for (const [cause, count] of causes)
      if (counts.get(cause)?.acceptedFor === undefined) counts.set(cause, count);
  const texts = new MessageIndex<string>();
  for (const cause of counts.keys()) texts.add(cause, cause);
  causesByRow.set(row, { counts, texts });
  return { counts, texts };
}

/** The causes that the old code had in a row, other than the sought one. */
export class OtherCauses {
  readonly #stored: RowCauses;
  readonly #isSought: (cause: string) => boolean;

  constructor({ before, failed: { found, tally } }: Demand) {
    const keyOf = (cause: string) => causeKey(tally.test, cause, isLab([before]));
    this.#stored = causesIn(before);
    this.#isSought = (cause) => keyOf(cause) === keyOf(found.cause);
  }

  has(cause: string): boolean {
    return this.#stored.counts.has(cause) && !this.#isSought(cause);
  }

  /** Returns those with the message of a cause, at any line. */
  like(cause: string): readonly string[] {
    return this.#stored.texts.get(cause).filter((each) => !this.#isSought(each));
  }
}

/** Finds the sought causes in a run, even in a test which did not have them before. */
export class SoughtCauses<Cause extends SoughtCause> {
  readonly #index = new MessageIndex<{
    readonly sought: Cause;
    readonly prefixes: ReadonlySet<FixRow["prefix"]>;
    readonly texts: ReadonlySet<string>;
  }>();

  constructor(causes: readonly Cause[]) {
    for (const sought of causes)
      this.#index.add(sought.cause.text, {
        sought,
        prefixes: new Set(sought.demands.map(({ row }) => row.prefix)),
        texts: new Set(sought.demands.map(({ failed }) => failed.found.cause)),
      });
  }

  seenIn(row: FixRow, result: RunResult): ReadonlySet<Cause> {
    const seen = new Set<Cause>();
    const before = causesIn(row.before);
    for (const failure of failuresOf(result).filter(({ findings }) => !findings.knownBug)) {
      const causes = storedCauses(failure);
      const old = causes.flatMap((cause) => before.texts.get(cause));
      for (const { sought, prefixes, texts } of causes.flatMap((cause) => this.#index.get(cause))) {
        // The message may also be that of an accepted failure, or of a cause at another line.
        const isOwn = (cause: string) =>
          texts.has(cause) && before.counts.get(cause)!.acceptedFor === undefined;
        if (prefixes.has(row.prefix) && old.every(isOwn)) seen.add(sought);
      }
    }
    return seen;
  }
}
