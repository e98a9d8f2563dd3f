import { bubbleDeadlock } from "./bubble.ts";
import type { FoundCause } from "./cause.ts";
import { guessedDeadlock } from "./deadlock.ts";
import type { Details } from "./details.ts";
import { failingCall } from "./failing-call.ts";
import { goPanicAt, raceReport } from "./failure.ts";
import { goTestFailure } from "./messages.ts";
import type { Selection } from "./passed.ts";
import { lastGoroutines, testGoroutine, testSites, whereIs } from "./test-goroutine.ts";
import { type FailureKind, type Verdict, verdict } from "./verdict.ts";

/** The test whose output is judged. */
export interface Judged extends Selection {
  readonly test: string;
  /** Its time limit, as the user writes it: `3m`. */
  readonly limit: string;
  /** Whether it is a test binary of --go. */
  readonly isGo: boolean;
  /** Returns the cause in its output, which may be that of a program in any language. */
  causeIn(output: string): FoundCause | undefined;
}

/** Returns a failed verdict with what else the output shows. Empty lists are left out. */
export function detailed(found: Verdict, details: Details): Verdict {
  const known = Object.entries(details).filter(
    ([, value]) => value !== undefined && value.length !== 0,
  );
  return { ...found, failure: { ...found.failure!, ...Object.fromEntries(known) } };
}

export const verdictFor = (kind: FailureKind, found: FoundCause): Verdict =>
  detailed(verdict(kind, found.cause), found);

/** Returns the verdict for a process that a signal has ended. */
export function judgeSignal(signal: string, output: string, judged: Judged): Verdict {
  const found = signal === "SIGQUIT" ? undefined : judged.causeIn(output);
  const sentence = `killed by ${signal}`;
  return found
    ? verdict("signal", `${sentence}: ${found.cause}`, `${sentence}: ${found.reason}`)
    : verdict("signal", sentence);
}

/** `how`: what became of the process. */
export function stillRunning(output: string, { test, limit }: Judged, how: string): Verdict {
  const own = testGoroutine(lastGoroutines(output), test);
  const cause = `still running after ${limit} (--timeout)${whereIs(own)}`;
  return verdictFor("timeout", { cause, reason: `${cause}; ${how}`, sites: testSites(own) });
}

/** Returns the verdict for a process with an exit status other than 0. */
export function judgeFailure(
  exitCode: number | undefined,
  output: string,
  judged: Judged,
): Verdict {
  if (/^panic: test timed out after /m.test(output)) {
    const all = lastGoroutines(output);
    const own = testGoroutine(all, judged.test);
    const deadlock = guessedDeadlock(own, all);
    return deadlock === undefined
      ? stillRunning(output, judged, "the log has all goroutines")
      : detailed(verdict("deadlock", deadlock), { sites: testSites(own) });
  }
  const kind = failedKind(output);
  // A test that has failed in a bubble often leaves goroutines behind.
  const bubble = kind === "panic" ? bubbleDeadlock(output) : undefined;
  if (bubble !== undefined) {
    const own = goTestFailure(output.slice(0, goPanicAt(output)));
    return failingCall(output) && own ? verdictFor("failed", own) : verdictFor("deadlock", bubble);
  }
  const status = `exit status ${exitCode}`;
  const found = judged.causeIn(output);
  if (found === undefined) return verdict(kind, status);
  // The output of a Go test shows how it ended, so the exit status adds nothing.
  const isClear = judged.isGo && (kind !== "failed" || output.includes("--- FAIL"));
  return verdictFor(kind, isClear ? found : { ...found, reason: `${found.reason} (${status})` });
}

function failedKind(text: string): FailureKind {
  if (goOutOfMemory.test(text)) return "memory";
  if (raceReport.test(text)) return "race";
  const hasPanicked = /^thread '.*' .*panicked at /m.test(text) || goPanicAt(text) !== -1;
  return hasPanicked ? "panic" : "failed";
}

const goOutOfMemory =
  /^(?:fatal error: (?:runtime: )?(?:out of|cannot allocate) memory|runtime: out of memory)/m;

/** Returns the time that Go prints for a test, in seconds. */
export function goSeconds(output: string): number | undefined {
  const found = /^[ \t]*--- (?:FAIL|PASS): \S+ \(([\d.]+)s\)/m.exec(output)?.[1];
  return found === undefined ? undefined : Number(found);
}
