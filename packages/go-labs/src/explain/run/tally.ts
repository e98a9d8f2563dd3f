// The only source of the counts and absences that an explanation states. A long run loses its early
// records, so what is missing from them may still have happened.

import { countBefore, type RecordedRun } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";

/** Only a truncated run loses these. */
type LastingKind = "call" | "save" | "load";

/** Both ends are excluded. They default to the start of the run and to its failure. */
interface Interval {
  readonly from?: ExecutionRecord | undefined;
  readonly to?: ExecutionRecord | undefined;
}

declare const isComplete: unique symbol;

/** All matching records of an interval. Only `tally` can make one. */
export interface Tally<Kind extends LastingKind> extends Interval {
  readonly found: readonly ExecutionRecord<Kind>[];
  readonly [isComplete]: true;
}

export type Absence = Tally<never>;

/** Returns undefined if a part of the interval was not recorded. */
export function tally<Kind extends LastingKind>(
  run: RecordedRun,
  kind: Kind,
  { from, to }: Interval,
  matches: (record: ExecutionRecord<Kind>) => boolean,
): Tally<Kind> | undefined {
  if (run.isTruncated && (from?.position ?? -1) < run.detailsFrom) return undefined;
  const position = (from?.position ?? -1) + 1;
  const all = run.all(kind);
  const within = all.slice(countBefore(all, { position }), to && countBefore(all, to));
  return { from, to, found: within.filter(matches) } as unknown as Tally<Kind>;
}

/** Returns undefined if a record matches, or if a part of the interval was not recorded. */
export function absence<Kind extends LastingKind>(
  ...query: Parameters<typeof tally<Kind>>
): Absence | undefined {
  const result = tally(...query);
  return result?.found.length === 0 ? (result as Absence) : undefined;
}
