// What a run of real servers has exercised, so that a pass can say what it is worth.
import type { LibraryRun } from "./libraries/run-checks.ts";
import type { ClusterRecord } from "./record.ts";

export type CoveredEvent =
  | "acknowledgedWrites"
  | "restarts"
  | "elections"
  | "leaderChanges"
  | "truncations"
  | "snapshotsInstalled"
  | "membershipChanges"
  | "lostDiskWrites";

export interface Covered {
  readonly event: CoveredEvent;
  readonly count: number;
  /** How to make it happen; may be empty. */
  readonly advice: string;
}

/** Leaves out the events that cannot be seen in this system. */
export function coveredBy(record: ClusterRecord, hooked: LibraryRun | undefined): Covered[] {
  const { calls, processes, losses, changed = 0, leaders = [], system } = record;
  const has = (method: string) => system?.methods.includes(method);
  const covered: Covered[] = [];
  const add = (event: CoveredEvent, count: number, advice = "") =>
    covered.push({ event, count, advice });
  const writes = [...calls.values()].filter(({ value }) => value !== undefined);
  add("acknowledgedWrites", writes.filter(({ end }) => end?.outcome === "done").length);
  add("restarts", processes.size - new Set(processes.values()).size);
  if (hooked?.counts !== undefined) {
    const { elections, truncations, snapshotsInstalled } = hooked.counts;
    add("elections", elections);
    add("truncations", truncations, "run TestClusterLeaderChurn");
    add("snapshotsInstalled", snapshotsInstalled, hooked.library.snapshotAdvice);
  } else if (has("Leads")) {
    const changes = leaders.filter(({ server }, i) => i > 0 && server !== leaders[i - 1]!.server);
    add("leaderChanges", changes.length);
  }
  const canChange = has("AddMember") || has("RemoveMember");
  const howToChange = canChange ? "run TestClusterMembers" : "define AddMember and RemoveMember";
  add("membershipChanges", changed, howToChange);
  // A line is about the writes to one file, or about one change of a folder.
  const lost = losses
    .filter(({ text }) => text.startsWith("lost: "))
    .reduce((sum, { text }) => sum + Number(/^lost: (\d+) of/.exec(text)?.[1] ?? 1), 0);
  add("lostDiskWrites", lost, "run more plans of TestClusterPowerLoss");
  return covered;
}
