// Go's own random choices, which an experiment can list and fix by line; see
// runtime/library/runtime/choices.go.
import { phases } from "./slow-lines.ts";

/**
 * Where a range over a `map` begins, or which of several ready cases a `select` takes. The runtime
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
  /** Whether a map had more than eight slots, so that its order also depends on hashes. */
  readonly isLarge: boolean;
  /** The event and time of its last choice before the test failed. */
  readonly event: number;
  readonly atMs: number;
}

/**
 * A line that makes the same choice each time, whatever the seed. With option 0 a small map is
 * visited in the order of its slots, and with option 1 from its second slot on. A select prefers
 * the case with that number, and then the following ones. Each option is a choice that Go can make.
 */
export interface FixedChoice extends ChoiceLine {
  readonly option: number;
}

export interface ChoiceProbe {
  readonly fixed: readonly FixedChoice[];
  /**
   * The number of a hash function for all maps, from 0. By default the seed chooses one for each
   * map, as it always does before Go 1.24.
   */
  readonly hashes?: number | undefined;
}

/** Returns the value of `isWatched` in RAFT_STRESS_SCHEDULE. */
export function watchLevelOf({ hashes }: ChoiceProbe): number {
  return hashes === undefined ? 2 : 3 + hashes;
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
