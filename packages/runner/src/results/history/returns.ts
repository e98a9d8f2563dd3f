// Finds the known causes that are back after nightly runs without them.

import { pluralise, SeenCauses } from "@raft-stress/results";
import type { HistoryEntry } from "@raft-stress/results/stored";
import { groupBy } from "@raft-stress/system/groups";
import { shortCommit } from "@raft-stress/system/text";
import { pValueOfRise } from "../significance.ts";

export interface ReturnedCause {
  readonly cause: string;
  readonly now: HistoryEntry;
  readonly lastSeen: HistoryEntry;
  /** The results of the test in between, oldest first. There is at least one. */
  readonly without: readonly HistoryEntry[];
}

/** A rare cause skips nights by chance. A return changes no exit status, so this can be lenient. */
const significanceLevel = 0.05;

/** `earlierOf` returns the earlier results of a test, oldest first. Each cause is named once. */
export function returnedCauses(
  current: readonly HistoryEntry[],
  earlierOf: (test: string) => readonly HistoryEntry[],
): readonly ReturnedCause[] {
  const all = current.flatMap((now) =>
    now.causes.flatMap((cause) => returnOf(cause, now, earlierOf(now.test)) ?? []),
  );
  return [...groupBy(all, ({ cause }) => cause).values()].map(([first]) => first!);
}

function returnOf(cause: string, now: HistoryEntry, earlier: readonly HistoryEntry[]) {
  const last = earlier.findLastIndex((entry) => hasCause(entry, cause, now));
  const lastSeen = earlier[last];
  if (lastSeen === undefined) return undefined;
  const since = earlier.slice(last + 1);
  // An entry that does not say which causes were accepted shows no absence.
  const unknown = since.findLastIndex((entry) => entry.accepted && !entry.acceptedCauses);
  const without = since.slice(unknown + 1);
  if (without.length === 0) return undefined;
  const around = {
    failed: runsWith(cause, now) + runsWith(cause, lastSeen),
    total: now.total + lastSeen.total,
  };
  const pValue = pValueOfRise({ failed: 0, total: runsIn(without) }, around);
  return pValue < significanceLevel ? { cause, now, lastSeen, without } : undefined;
}

/** Reports whether an entry has one of the causes of `now`, accepted or not. */
function hasCause(entry: HistoryEntry, cause: string, now: HistoryEntry): boolean {
  const { causes, acceptedCauses = [] } = entry;
  if (causes.length + acceptedCauses.length === 0) return false;
  // Comparing fingerprints is slow, and needed only if the text has changed.
  if (causes.includes(cause)) return true;
  const seen = new SeenCauses();
  seen.add(entry);
  seen.add({ ...entry, causes: acceptedCauses.map((it) => it.cause), details: acceptedCauses });
  return !seen.newIn(now).includes(cause);
}

/** If an entry has no count for a cause that it has, one run is certain. */
function runsWith(cause: string, { causes, counts, failed }: HistoryEntry): number {
  const isOnlyCause = causes.length === 1 && causes[0] === cause;
  return isOnlyCause ? failed : (counts?.[causes.indexOf(cause)] ?? 1);
}

function runsIn(entries: readonly HistoryEntry[]): number {
  return entries.reduce((sum, { total }) => sum + total, 0);
}

export function returnLine({ cause, now, lastSeen, without }: ReturnedCause): string {
  const nameOf = ({ commit, at }: HistoryEntry) =>
    commit === undefined ? `the night of ${at.slice(0, 10)}` : `commit ${shortCommit(commit)}`;
  return (
    `A cause is back in ${now.test} since ${nameOf(now)}: ${cause} (last seen in ` +
    `${nameOf(lastSeen)}, then absent from ${pluralise(runsIn(without), "run")} up to ` +
    `${nameOf(without.at(-1)!)})`
  );
}
