// Go's own random choices, which an experiment can list and fix by line; see
// runtime/library/runtime/choices.go.

import { phases } from "@raft-stress/results/variation";

/**
 * The order of a range over a `map`, or which of several ready cases a `select` takes. The runtime
 * numbers these kinds after the phases of slow lines.
 */
const choiceKinds = ["map", "select"] as const;

/** A line that makes a choice, itself or through the standard library. */
export interface ChoiceLine {
  /** The full path of the file. */
  readonly file: string;
  readonly line: number;
  readonly kind: (typeof choiceKinds)[number];
}

/** A line that had a map with several entries, or several ready cases, in one run. */
export interface ListedChoice extends ChoiceLine {
  /** The number of options that are worth trying. For a select, it is the number of its cases. */
  readonly options: number;
  /**
   * The cases that a select took although another was ready. The compiler numbers the sends first,
   * and then the receives from the last to the first.
   */
  readonly cases: readonly number[];
  /** The event and time of its last choice before the test failed. */
  readonly event: number;
  readonly atMs: number;
  /** For a line in a dependency, the user's call that has reached it then. */
  readonly usersCall?: { readonly file: string; readonly line: number };
}

/**
 * A line that makes the same choice each time, whatever the seed. A select prefers the case with
 * the number `option`, and then the following ones. A map of up to eight entries is visited from
 * that slot on, so option 0 is usually the order of insertion. For larger maps and options, the
 * keys are sorted by a hash that the option chooses. Before Go 1.24, they never are.
 */
export interface FixedChoice extends ChoiceLine {
  readonly option: number;
}

export interface ChoiceProbe {
  readonly fixed: readonly FixedChoice[];
  /** Whether all seeds get the same hash function. That changes the order of other large maps. */
  readonly fixesHashes: boolean;
}

/** The first option that sorts the keys of any map. */
export const sortedOption = 8;

/** Returns the value of `isWatched` in RAFT_STRESS_SCHEDULE. */
export function watchLevelOf({ fixesHashes }: ChoiceProbe): number {
  return fixesHashes ? 3 : 2;
}

export function choiceKindOf(phase: number): ChoiceLine["kind"] {
  return choiceKinds[phase - phases.length]!;
}

/** Returns entries for RAFT_STRESS_LINES. */
export function encodeChoices(fixed: readonly FixedChoice[]): string {
  const entries = fixed.map(({ file, line, kind, option }) => {
    const phase = phases.length + choiceKinds.indexOf(kind);
    return `${phase},${line},0,0,${option},0,${file};`;
  });
  return entries.join("");
}
