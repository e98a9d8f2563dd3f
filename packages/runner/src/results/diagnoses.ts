// Counts the runs of a cause that were diagnosed as known bugs. A cause is only a symptom, so its
// runs may have different diagnoses, or none.
import type { KnownBug, RunFailure } from "@raft-stress/results";

export interface Diagnosis extends KnownBug {
  readonly name: string;
  readonly runs: number;
}

/** Returns undefined unless the failure is a known bug with a name. */
export function diagnosesOf(failure: RunFailure | undefined): readonly Diagnosis[] | undefined {
  const bug = failure?.findings.knownBug;
  return bug?.name === undefined ? undefined : [{ ...bug, name: bug.name, runs: 1 }];
}

/** Returns one diagnosis for each bug, sorted by name. */
export function mergeDiagnoses(all: readonly Diagnosis[]): readonly Diagnosis[] {
  const byName = new Map<string, Diagnosis>();
  for (const each of all) {
    const earlierRuns = byName.get(each.name)?.runs ?? 0;
    byName.set(each.name, { ...each, runs: earlierRuns + each.runs });
  }
  return [...byName.values()].sort((a, b) => a.name.localeCompare(b.name, "en"));
}

export function diagnosedRuns(diagnoses: readonly Diagnosis[]): number {
  return diagnoses.reduce((sum, { runs }) => sum + runs, 0);
}
