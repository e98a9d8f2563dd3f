// Chooses the question of `logs` that a report suggests.
import type { ShownEvent } from "@raft-stress/harness";
import type { RunFailure } from "@raft-stress/harness/failure";
import { programCommand } from "../options/invocation.ts";
import { shellWord } from "../options/shell.ts";
import type { FailedRun } from "../results/tally.ts";

const nearEvents = 5;

export function nextCommand(run: FailedRun, failure: RunFailure, steps: readonly ShownEvent[]) {
  const { log, external, outcome, length } = run;
  if (log === undefined || external || outcome === "nondeterministic" || length === 0) return;
  const numbered = steps.filter(({ event }) => event > 0);
  const step = numbered.find(({ isCause }) => isCause) ?? numbered.at(-1);
  // A run that was stopped cannot be repeated, and plain Go tests have neither events nor plans.
  const event =
    step?.event ?? (outcome !== "timeout" && (failure.event ?? (failure.plan && "end")));
  if (!event) return;
  // The server that has just answered may be the one at fault.
  const names = numbered
    .filter((each) => each.server !== undefined && Math.abs(each.event - step!.event) <= nearEvents)
    .map(({ group, server }) => `${group ? `${group}/S` : ""}${server}`);
  const chosen = shellWord([...new Set(names)].sort().join());
  const servers = step?.server === undefined ? "" : ` --servers ${chosen}`;
  return `${logsCommand(log)} --around ${event}${servers}`;
}

export const logsCommand = (log: string): string => `${programCommand()} logs ${shellWord(log)}`;
