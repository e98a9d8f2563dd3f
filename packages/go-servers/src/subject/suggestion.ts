import { furtherPackages } from "@raft-stress/go/suggestion";
import { countOf, type Facts } from "@raft-stress/results/facts";
import { variationOf } from "@raft-stress/results/variation";
import type { FinishedCommand, Suggestion } from "@raft-stress/runner";
import { longLogTest } from "../long-log.ts";

const optInClusterTests = ["Liveness", "IOErrors", "Damage", "ClockJumps", "LongLog"].map(
  (name) => `TestCluster${name}`,
);

export function suggestOptInTests({ request, tests }: FinishedCommand) {
  const own = tests.filter(({ name, title }) => name.includes("TestCluster") && title !== "");
  if (own.length === 0 || own.some(({ onlyWhenNamed }) => onlyWhenNamed)) return undefined;
  return {
    why: "the opt-in tests of liveness, I/O errors, damaged disks, clock jumps and large states",
    patterns: [...furtherPackages(request), ...optInClusterTests],
  };
}

/** The keys of the `covered` facts that show a server loading a snapshot. */
const restoreEvents = ["restores", "snapshotsInstalled"];

/** Suggests the long log if real servers have passed runs, but none was seen to load a snapshot. */
export function suggestLongLog(
  { options, request, tests }: FinishedCommand,
  facts: Facts,
): Suggestion | undefined {
  const covered = facts.of("covered");
  const restores = countOf(covered.filter(({ event }) => restoreEvents.includes(event)));
  if (covered.length === 0 || restores > 0) return undefined;
  if (options.plan !== undefined || tests.some(({ name }) => name.endsWith(longLogTest)))
    return undefined;
  // -run and -T may fit only the tests that have run.
  const changes = { ...variationOf({}), testArgs: undefined, timeout: undefined, iter: 2 };
  return {
    why: "a long log, because no server was seen to restore a snapshot",
    patterns: [...furtherPackages(request), longLogTest],
    changes,
  };
}
