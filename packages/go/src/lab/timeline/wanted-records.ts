// Tells the Go runtime which records a scope needs; see `isOfClass` in notes.go.
import { endless, needsTopic, type Scope } from "@raft-stress/harness/timeline";

export interface WantedRecords {
  /** A bit for each class of records, and above them the number of the window. */
  readonly classes: number;
  /** The first event for which this does not hold. */
  readonly until: number;
}

/** The topics of each class, from the lowest bit up. */
const classTopics = [
  ["SETS"],
  ["COND", "LINE"],
  ["ANSW", "REPL", "DROP"],
  ["PROP", "APPL", "CHAN", "SAVE", "SNAP"],
  ["LOGS"],
];

export function wantedRecords(scope: Scope, event: number): WantedRecords {
  const next = scope.windows.findIndex(([, last]) => event <= last);
  const [first, last] = scope.windows[next] ?? [endless, endless];
  const all = (1 << classTopics.length) - 1;
  // A window from the start follows no gap.
  const window = first === 0 ? 0 : (next + 1) << classTopics.length;
  if (first <= event) return { classes: window | all, until: Math.min(last + 1, endless) };
  const bits = classTopics.map((topics, i) => +topics.some((it) => needsTopic(scope, it)) << i);
  return { classes: bits.reduce((sum, bit) => sum | bit), until: first };
}
