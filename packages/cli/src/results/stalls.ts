// Describes injected stalls, for reports and logs.
import type { InjectedStall, RunFailure } from "@raft-stress/harness/failure";

const maxShown = 3;

export function stallText({ atMs, delayMs, phase, place, callers }: InjectedStall): string {
  const where = phase === "start" ? "at the start of the goroutine of" : phase;
  const from = callers.length > 0 ? `, called from ${callers.join(", ")}` : "";
  return `at ${(atMs / 1000).toFixed(3)} s for ${delayMs} ms, ${where} ${place}${from}`;
}

/** Returns the last stalls before a failure, or before the test began to hang. */
export function lastStallTexts({ stalls = [], waitedSinceMs = Infinity }: RunFailure): string[] {
  const before = stalls.filter(({ atMs }) => Math.floor(atMs) <= waitedSinceMs);
  const end = Math.max(before.length, maxShown);
  const shown = stalls.slice(end - maxShown, end);
  const texts = shown.map((stall) => stallText({ ...stall, callers: stall.callers.slice(0, 2) }));
  const more = stalls.length - shown.length;
  return more > 0 ? [...texts, `${more} more at the end of the log`] : texts;
}
