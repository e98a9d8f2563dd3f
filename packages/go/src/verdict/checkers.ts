// The checkers that judge every Go test on the virtual clock.

import { idAt, type Verdict, verdict } from "@raft-stress/harness/failure";
import type { RunEnd } from "../engine/run/runner.ts";
import { type Checker, type FinishedRun, judge } from "./checker.ts";
import { guessedDeadlock } from "./deadlock.ts";
import { failingCall } from "./failing-call.ts";
import { hasFailed, labFatal, raceReport, timeoutPanic } from "./failure.ts";
import { lineOf, moduleFrames } from "./frames.ts";
import { hasFrame } from "./goroutines.ts";
import { judgeFailure, judgeSignal } from "./outcome.ts";
import { judgeGoPass } from "./passed.ts";
import { withoutServerStacks } from "./processes.ts";
import { crashVerdict, stuckVerdict } from "./server-outcome.ts";
import { waitSites } from "./sites.ts";
import { checkLimits, failureBeforeStop } from "./stopped.ts";
import { lastGoroutines, locateHang, locateTest, testGoroutine } from "./test-goroutine.ts";
import { deadlockOf, lockDeadlock } from "./waits.ts";

/** The checkers for a run that raft-stress stopped, in order of precedence. */
export const stopCheckers: readonly Checker[] = [failureBeforeStop, checkLimits];
/**
 * The checkers for a run that exited by itself, in order of precedence. The last always decides.
 */
export const endCheckers: readonly Checker[] = [checkCrash, checkTimeout, checkExit].map(
  (check) => (finished) => withWhatRaceHides(check(finished), finished.output),
);

/** A data race takes precedence, but its fix may not be enough to make the test pass. */
function withWhatRaceHides(found: Verdict | undefined, output: string): Verdict | undefined {
  if (found?.failure?.kind !== "race") return found;
  const [call] = moduleFrames(failingCall(output)?.frames ?? []);
  const failure = call && (labFatal(output)?.reason ?? lineOf(call));
  const other = failure ?? /^panic: (?!raft-stress).*/m.exec(output)?.[0];
  if (other === undefined) return found;
  const notes = [...(found.failure.notes ?? []), `the test also fails: ${other}`];
  const further = found.failure.further?.map((race) => ({ ...race, notes }));
  return { ...found, failure: { ...found.failure, notes, ...(further && { further }) } };
}

/** For tests whose own checkers come before `endCheckers`, but must not hide a data race. */
export function checkRace(finished: FinishedRun): Verdict | undefined {
  if (!raceReport.test(finished.output)) return undefined;
  const found = judge([...stopCheckers, ...endCheckers], finished);
  return found.failure?.kind === "race" ? found : undefined;
}

function checkCrash({ run, output }: FinishedRun): Verdict | undefined {
  return run.exitCode === 0 ? undefined : crashVerdict(output);
}

function checkTimeout({ run, output, context }: FinishedRun): Verdict | undefined {
  if (run.exitCode === 0) return undefined;
  const text = withoutServerStacks(output);
  const timedOutAt = text.search(timeoutPanic);
  if (timedOutAt === -1) return undefined;
  const before = text.slice(0, timedOutAt);
  // A test that has already failed often hangs as a consequence.
  if (hasFailed(before)) return judgeFailure(run.exitCode, before, context);
  return stuckVerdict(output) ?? timeoutVerdict(context.test, run, output, context.limit);
}

function checkExit({ run, output, context }: FinishedRun): Verdict {
  const text = withoutServerStacks(output);
  if (run.signal !== undefined) return judgeSignal(run.signal, text, context);
  return run.exitCode === 0
    ? judgeGoPass(text, context.test, context)
    : judgeFailure(run.exitCode, text, context);
}

const endedEarly =
  "the run was stopped early, because the test had been blocked for a minute while goroutines " +
  "piled up behind a lock; -T 20m lets it continue";

/** Finds out why a test reached its time limit, from the stacks that Go prints then. */
function timeoutVerdict(test: string, run: RunEnd, text: string, limit: string): Verdict {
  const all = lastGoroutines(withoutServerStacks(text));
  const main = testGoroutine(all, test);
  const { where, position, sites } = locateTest(main);
  const guessed = guessedDeadlock(main, all);
  const isKnown = guessed !== undefined && main!.holders.length > 0;
  const deadlock = isKnown ? lockDeadlock(main!, all) : guessed;
  if (/^raft-stress: ending the run early/m.test(text)) {
    const [first] = all
      .filter(({ holders }) => holders.length > 0)
      .sort((a, b) => b.waitedMs - a.waitedMs);
    const unknown = { id: idAt("deadlock", position), cause: `deadlock${where}` };
    const found = deadlock ?? (first ? lockDeadlock(first, all) : unknown);
    return verdict("deadlock", { ...found, sites, notes: [endedEarly] });
  }
  if (deadlock !== undefined) return verdict("deadlock", { ...deadlock, sites });
  const sentence = `still running after ${limit} of virtual time (--timeout)${where}`;
  // All goroutines were blocked for more than a second before the limit, and none was sleeping.
  const hasSleeper = lastGoroutines(text).some(({ state }) => /^sleep\b/.test(state));
  if ((run.lastWaitMs ?? 0) > 1000 && !hasSleeper) {
    const others = all.filter((each) => each !== main && !hasFrame(each, "testing.tRunner"));
    const found = deadlockOf("all-blocked", `all goroutines wait for ever${where}`, position);
    // If others woke up during most of the test's wait, a slow ticker may wake them again.
    const mayContinue = (main?.waitedMs ?? 0) > 2 * run.lastWaitMs!;
    const shown = { ...found, ...(mayContinue && { headline: sentence }) };
    return verdict("deadlock", { ...shown, sites: [...sites, ...waitSites(others)] });
  }
  const waitedMs = main && main.state !== "sleep" ? main.waitedMs || main.minutes * 60_000 : 0;
  const since = waitedMs > 0 &&
    run.virtualMs !== undefined && {
      waitedSinceMs: Math.max(0, Math.round(run.virtualMs - waitedMs)),
    };
  const id = idAt("timeout/virtual", position);
  const hang = locateHang(all, test, run.virtualMs);
  return verdict("timeout", { id, cause: sentence, sites: hang.sites, ...since });
}
