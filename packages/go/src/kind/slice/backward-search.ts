// The search of a backward dynamic slice (Korel and Laski, 1988).

interface Reached {
  /** From the failed check. The unit is one data dependence. */
  readonly distance: number;
}

interface Graph<Step> {
  /** A step that is reached again with the same identity is not followed again. */
  identityOf(step: Step): string | number;
  /** The distances of the results are from `step`. */
  dependencesOf(step: Step): readonly Step[];
  readonly maxDistance: number;
}

const maxVisits = 300;

/** Returns the steps on which `starts` depend, the nearest first. */
export function searchBackwards<Step extends Reached>(
  starts: readonly Step[],
  { identityOf, dependencesOf, maxDistance }: Graph<Step>,
): readonly Step[] {
  const reached = new Map<string | number, Step>();
  const queue = [...starts];
  while (queue.length > 0 && reached.size < maxVisits) {
    const step = queue.sort((a, b) => b.distance - a.distance).pop()!;
    if (reached.has(identityOf(step))) continue;
    reached.set(identityOf(step), step);
    for (const next of dependencesOf(step)) {
      const distance = step.distance + next.distance;
      if (distance <= maxDistance) queue.push({ ...next, distance });
    }
  }
  return [...reached.values()];
}

/**
 * A faulty statement is often in a rarely taken branch, or the tests would always fail. So the more
 * often a line had the same result in the run, the further away it counts.
 */
export function frequencyPenalty(count: number): number {
  return Math.log2(count || 1) / 6;
}
