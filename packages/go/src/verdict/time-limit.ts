// Finds out why a test reached its limit of virtual time, from the stacks that Go prints then.

import type { Goroutine } from "@raft-stress/go-output";
import {
  deadlockOf,
  followLocks,
  guessedDeadlock,
  hangSites,
  lastGoroutines,
  locateHang,
  locateTest,
  lockDeadlock,
  lockVerdict,
  testGoroutine,
} from "@raft-stress/go-output";
import {
  type HungTest,
  idAt,
  type NewFailure,
  type Verdict,
  verdict,
  withDescription,
  withFormer,
} from "@raft-stress/results";
import { isAllBlocked } from "./blocked.ts";
import type { FinishedRun } from "./checker.ts";
import { withoutServerStacks } from "./processes.ts";
import { stuckVerdict } from "./server-outcome.ts";

/** The check of a hang that is not a deadlock. */
export const timeLimitCheck = "timeout/virtual";

interface Hang extends FinishedRun {
  /** The goroutines of the test's process. */
  readonly all: readonly Goroutine[];
  readonly main: Goroutine | undefined;
  /** Whether nothing in the run can continue. */
  readonly isBlocked: boolean;
}

export function timeLimitVerdict(finished: FinishedRun): Verdict {
  const { output, context } = finished;
  const isBlocked = isAllBlocked(finished);
  const ofServer = stuckVerdict(output, isBlocked);
  if (ofServer !== undefined) return ofServer;
  const all = lastGoroutines(withoutServerStacks(output));
  const hang = { ...finished, all, main: testGoroutine(all, context.test), isBlocked };
  if (/^raft-stress: ending the run early/m.test(output)) return earlyVerdict(hang);
  const found = hangVerdict(hang);
  const sites = found.failure!.sites ?? locateTest(hang.main).sites;
  const failure = withDescription(found.failure!, { sites });
  return { ...found, failure: withFormer(failure, "provenDeadlock", ...guessedFailures(hang)) };
}

function hangVerdict(hang: Hang): Verdict {
  const { all, main, isBlocked } = hang;
  const longWait = longLockWait(hang);
  if (isBlocked) return verdict("deadlock", longWait ?? allBlocked(hang));
  if (!main?.holders.length) return verdict("timeout", timeout(hang));
  // A short wait for a holder that is occupied elsewhere may be a coincidence.
  const isDueToLock = longWait !== undefined || followLocks(main, all).end !== "busy";
  return isDueToLock ? lockVerdict(main, all, false) : verdict("timeout", timeout(hang));
}

const endedEarly =
  "the run was stopped early, because the test had been blocked for a minute while goroutines " +
  "piled up behind a lock; -T 20m lets it continue";

const labLimit = "3m";

/** The runtime has found the deadlock; see deadlock_linux.go. */
function earlyVerdict(hang: Hang): Verdict {
  const { where, position, sites } = locateTest(hang.main);
  const unknown = { id: idAt("deadlock", position), cause: `deadlock${where}` };
  const found = longLockWait(hang) ?? oldestLockWait(hang, 0) ?? unknown;
  const atLimit = hang.context.limit === labLimit ? hangVerdict(hang).failure : undefined;
  const failure: Omit<NewFailure, "reason"> = { ...found, sites, notes: [endedEarly] };
  return verdict("deadlock", withFormer(failure, "earlyDeadlock", atLimit));
}

/** Describes the test's own wait of a minute or more for a lock, as a deadlock. */
function longLockWait({ main, all }: Hang): NewFailure | undefined {
  const guessed = guessedDeadlock(main, all);
  return guessed && main!.holders.length > 0 ? lockDeadlock(main!, all) : guessed;
}

function oldestLockWait({ all }: Hang, minMs: number): NewFailure | undefined {
  const [first] = all
    .filter(({ holders, waitedMs }) => holders.length > 0 && waitedMs >= minMs)
    .sort((a, b) => b.waitedMs - a.waitedMs);
  return first && lockDeadlock(first, all);
}

function allBlocked({ main, all }: Hang): NewFailure {
  const { where, position, sites } = locateTest(main);
  const found = deadlockOf("all-blocked", `all goroutines are blocked forever${where}`, position);
  return { ...found, sites: [...sites, ...hangSites(main, all, 0)] };
}

function timeout({ main, all, run, context }: Hang): NewFailure & Omit<HungTest, "kind"> {
  const { where, position, sites } = locateHang(all, context.test, run.virtualMs);
  const cause = `still running after ${context.limit} of virtual time (--timeout)${where}`;
  const waitedMs = main && main.state !== "sleep" ? main.waitedMs || main.minutes * 60_000 : 0;
  const waitedSinceMs =
    waitedMs > 0 && run.virtualMs !== undefined
      ? Math.max(0, Math.round(run.virtualMs - waitedMs))
      : undefined;
  return { id: idAt(timeLimitCheck, position), cause, reason: cause, sites, waitedSinceMs };
}

/** Returns the failures that the lengths of the waits alone suggest. */
function guessedFailures(hang: Hang): readonly NewFailure[] {
  const longWait = longLockWait(hang);
  if (longWait !== undefined) return [longWait];
  const hasSleeper = lastGoroutines(hang.output).some(({ state }) => /^sleep\b/.test(state));
  const seemedBlocked = (hang.run.lastWaitMs ?? 0) > 1000 && !hasSleeper;
  const atLimit = seemedBlocked ? allBlocked(hang) : timeout(hang);
  // A pile-up counts, whatever the holder of the lock waits for.
  const pileUp = hang.isBlocked ? undefined : oldestLockWait(hang, 60_000);
  return pileUp === undefined ? [atLimit] : [atLimit, pileUp];
}
