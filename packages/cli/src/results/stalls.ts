// Describes injected stalls, for reports and logs.
import type { InjectedStall, RunFailure } from "@raft-stress/harness/failure";

const maxShown = 3;

export function stallText({ atMs, delayMs, phase, place, callers }: InjectedStall): string {
  const where = phase === "start" ? "at the start of the goroutine of" : phase;
  const from = callers.length > 0 ? `, called from ${callers.join(", ")}` : "";
  return `at ${(atMs / 1000).toFixed(3)} s for ${delayMs} ms, ${where} ${place}${from}`;
}

/** Returns the stalls that experiments have not ruled out; undefined if they have shown nothing. */
export function remainingStalls(stalls: readonly InjectedStall[] = []) {
  if (stalls.every(({ isNeeded }) => isNeeded === undefined)) return undefined;
  return stalls.filter(({ isNeeded }) => isNeeded !== false);
}

/** Returns the last stalls that a failure may need, or else those before the test began to hang. */
export function lastStallTexts(failure: RunFailure, { mayGuess = true } = {}): string[] {
  const { stalls = [], waitedSinceMs = Infinity } = failure;
  const before = stalls.filter(({ atMs }) => Math.floor(atMs) <= waitedSinceMs);
  const suspects = remainingStalls(stalls) ?? stalls.slice(0, Math.max(before.length, maxShown));
  const shown = suspects.slice(-maxShown).filter(({ isNeeded }) => mayGuess || isNeeded);
  if (shown.length === 0) return [];
  const texts = shown.map((stall) => {
    const text = stallText({ ...stall, callers: stall.callers.slice(0, 2) });
    return stall.isNeeded ? `${text}  <-\u00a0needed` : text;
  });
  const more = stalls.length - shown.length;
  return more > 0 ? [...texts, `${more} more at the end of the log`] : texts;
}
