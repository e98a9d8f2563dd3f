import {
  type FailureKind,
  foundBy,
  idAt,
  type NewFailure,
  type Verdict,
  verdict,
} from "@raft-stress/harness/failure";
import { bubbleDeadlock } from "./bubble.ts";
import { guessedDeadlock } from "./deadlock.ts";
import { failingCall } from "./failing-call.ts";
import { goPanicAt, raceReport } from "./failure.ts";
import { goTestFailure } from "./messages.ts";
import type { Selection } from "./passed.ts";
import {
  lastGoroutines,
  testGoroutine,
  testPosition,
  testSites,
  whereIs,
} from "./test-goroutine.ts";

/** The test whose output is judged. */
export interface Judged extends Selection {
  readonly test: string;
  /** Its time limit, as the user writes it: `3m`. */
  readonly limit: string;
  /** Whether it is a test binary of --go. */
  readonly isGo: boolean;
  /** Returns the cause in its output, which may be that of a program in any language. */
  causeIn(output: string): NewFailure | undefined;
}

/** Returns the verdict for a process that a signal has ended. */
export function judgeSignal(signal: string, output: string, judged: Judged): Verdict {
  const found = signal === "SIGQUIT" ? undefined : judged.causeIn(output);
  const sentence = `killed by ${signal}`;
  const check = `signal/${signal}`;
  if (found === undefined) return verdict("signal", { id: { check }, cause: sentence });
  const { id, cause, reason } = foundBy(check, sentence, found);
  return verdict("signal", { id, cause, reason });
}

/** `how`: what became of the process. */
export function stillRunning(output: string, { test, limit }: Judged, how: string): Verdict {
  const own = testGoroutine(lastGoroutines(output), test);
  const cause = `still running after ${limit} (--timeout)${whereIs(own)}`;
  const id = idAt("timeout", testPosition(own));
  return verdict("timeout", { id, cause, reason: `${cause}; ${how}`, sites: testSites(own) });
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
      : verdict("deadlock", { ...deadlock, sites: testSites(own) });
  }
  const kind = failedKind(output);
  // A test that has failed in a bubble often leaves goroutines behind.
  const bubble = kind === "panic" ? bubbleDeadlock(output) : undefined;
  if (bubble !== undefined) {
    const own = goTestFailure(output.slice(0, goPanicAt(output)));
    return failingCall(output) && own ? verdict("failed", own) : verdict("deadlock", bubble);
  }
  const status = `exit status ${exitCode}`;
  const found = judged.causeIn(output);
  // Any failure ends with status 1, whereas a silent program chooses another status for a reason.
  const id = exitCode === 1 ? {} : { check: `exit-status/${exitCode}` };
  if (found === undefined) return verdict(kind, { id, cause: status });
  // The output of a Go test shows how it ended, so the exit status adds nothing.
  const isClear = judged.isGo && (kind !== "failed" || output.includes("--- FAIL"));
  if (isClear) return verdict(kind, found);
  return verdict(kind, { ...found, reason: `${found.reason} (${status})`, exitStatus: exitCode });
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
