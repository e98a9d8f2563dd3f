// Finds the places at which the indices in a log's entries do not count on by one.
import type { Element } from "./report-types.ts";

/** The indices of two adjacent entries, as the server numbers them. */
export interface IndexJump {
  readonly previous: number;
  readonly next: number;
}

/**
 * Returns the jumps to the elements from a position on. A correct Raft may leave the index of a
 * dummy or a no-op unset, so such an element is part of no jump.
 */
export function indexJumps(elements: readonly Element[], from = 0): readonly IndexJump[] {
  const jumps: IndexJump[] = [];
  for (let i = Math.max(1, from); i < elements.length; i++) {
    const [previous, next] = [elements[i - 1]!.index, elements[i]!.index];
    if (next === previous + 1 || previous <= 0) continue;
    const beginsAgain = next === 0 && elements[i + 1]?.index === 1;
    if (next > 0 || beginsAgain) jumps.push({ previous, next });
  }
  return jumps;
}
