// Describes injected stalls, for reports and logs.
import type { InjectedStall, RunFailure } from "@raft-stress/results";
import type { Cause } from "./tally.ts";

export function stallText({ atMs, delayMs, phase, place, callers }: InjectedStall): string {
  const where =
    { start: "at the start of the goroutine of", timer: "in the timer of" }[phase] ?? phase;
  const length = delayMs > 0 ? `for ${Number(delayMs.toFixed(2))} ms` : "until the others wait";
  const from = callers.length > 0 ? `, called from ${callers.join(", ")}` : "";
  return `at ${(atMs / 1000).toFixed(3)} s ${length}, ${where} ${place}${from}`;
}

/** Reports whether experiments have shown that a failure does not need its run's stalls. */
export function needsNoStalls({ proof, context: { stalls = [] } }: RunFailure): boolean {
  const areRuledOut = stalls.length > 0 && stalls.every(({ isNeeded }) => isNeeded === false);
  if (proof?.needsNoDelay || areRuledOut) return true;
  return ["noPreemption", "inTurn", "timeOfDay"].includes(proof?.type ?? "");
}

/** Returns the number of a cause's failed runs that had injected stalls. */
export function stalledRuns({ tests }: Cause): number {
  return tests.reduce((sum, { found }) => sum + (found.stalled ?? 0), 0);
}

/** Returns the least injected delay with which experiments have seen a cause, if that is known. */
export function neededDelayOf({ tests }: Cause, shown: RunFailure | undefined): number | undefined {
  const measured = tests.flatMap(({ found }) => found.neededDelayMs ?? []);
  if (measured.length === 0) return undefined;
  if (shown && needsNoStalls(shown)) return 0;
  return Number(Math.min(...measured, shown?.proof?.delayedMs ?? Infinity).toPrecision(2));
}

/** Until that is measured, a cause is taken to need delay if all its runs had stalls. */
export function needsDelay(cause: Cause, shown: RunFailure | undefined): boolean {
  const ms = neededDelayOf(cause, shown);
  if (ms !== undefined) return ms > 0;
  return stalledRuns(cause) >= cause.count && !(shown && needsNoStalls(shown));
}
