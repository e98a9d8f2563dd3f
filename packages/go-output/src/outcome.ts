import {
  foundBy,
  idAt,
  type NewFailure,
  type ProcessKind,
  type Verdict,
  verdict,
} from "@raft-stress/results";
import { bubbleDeadlock } from "./bubble.ts";
import { guessedDeadlock } from "./deadlock.ts";
import { withDependencyLines } from "./dependency-lines.ts";
import { failingCall } from "./failing-call.ts";
import { goPanicOffset, raceReport, timeoutPanic } from "./failure.ts";
import { goTestFailure } from "./messages.ts";
import type { SubtestSelection } from "./passed.ts";
import { lastGoroutines, locateHang, locateTest, testGoroutine } from "./test-goroutine.ts";

/** The test whose output is judged, and what is needed to judge it. */
export interface VerdictContext extends SubtestSelection {
  readonly test: string;
  /** The test's time limit in the user's notation, such as `3m`. */
  readonly limit: string;
  /** Whether the test is a Go test binary run with --go. */
  readonly isGo: boolean;
  /** Finds the failure cause in the output, which may come from a program in any language. */
  causeIn(output: string): NewFailure | undefined;
}

/** Returns the verdict for a process that was killed by a signal. */
export function judgeSignal(signal: string, output: string, context: VerdictContext): Verdict {
  const found = signal === "SIGQUIT" ? undefined : context.causeIn(output);
  const sentence = `killed by ${signal}`;
  const check = `signal/${signal}`;
  if (found === undefined) return verdict("signal", { id: { check }, cause: sentence });
  const { id, cause, reason } = foundBy(check, sentence, found);
  return verdict("signal", { id, cause, reason });
}

/**
 * Returns the verdict for a test that exceeded its time limit. `detail` says what became of the
 * process.
 */
export function stillRunning(
  output: string,
  { test, limit }: VerdictContext,
  detail: string,
): Verdict {
  const { where, position, sites } = locateHang(lastGoroutines(output), test);
  const cause = `still running after ${limit} (--timeout)${where}`;
  const id = idAt("timeout", position);
  return verdict("timeout", { id, cause, reason: `${cause}; ${detail}`, sites });
}

/** Returns the verdict for a process with an exit status other than 0. */
export function judgeFailure(
  exitCode: number | undefined,
  output: string,
  context: VerdictContext,
): Verdict {
  const found = findFailure(exitCode, output, context);
  return found.failure ? { ...found, failure: withDependencyLines(found.failure, output) } : found;
}

function findFailure(exitCode: number | undefined, output: string, context: VerdictContext) {
  if (timeoutPanic.test(output)) {
    const all = lastGoroutines(output);
    const goroutine = testGoroutine(all, context.test);
    const deadlock = guessedDeadlock(goroutine, all);
    return deadlock === undefined
      ? stillRunning(output, context, "the log has all goroutines")
      : verdict("deadlock", { ...deadlock, sites: locateTest(goroutine).sites });
  }
  const kind = failedKind(output);
  // A test that failed in a synctest bubble often leaves goroutines behind.
  const bubble = kind === "panic" ? bubbleDeadlock(output) : undefined;
  if (bubble !== undefined) {
    const testFailure = goTestFailure(output.slice(0, goPanicOffset(output)));
    return failingCall(output) && testFailure
      ? verdict("failed", testFailure)
      : verdict("deadlock", bubble);
  }
  const status = `exit status ${exitCode}`;
  const found = context.causeIn(output);
  // Status 1 could be any failure, whereas a program chooses another status for a specific reason.
  const id = exitCode === 1 ? {} : { check: `exit-status/${exitCode}` };
  if (found === undefined) return verdict(kind, { id, cause: status });
  // The output of a Go test shows how it ended, so the exit status adds nothing.
  const isSelfExplanatory = context.isGo && (kind !== "failed" || output.includes("--- FAIL"));
  if (isSelfExplanatory) return verdict(kind, found);
  return verdict(
    kind,
    { ...found, reason: `${found.reason} (${status})` },
    { exitStatus: exitCode },
  );
}

function failedKind(text: string): ProcessKind {
  if (goOutOfMemory.test(text)) return "memory";
  if (raceReport.test(text)) return "race";
  const hasPanicked = /^thread '.*' .*panicked at /m.test(text) || goPanicOffset(text) !== -1;
  return hasPanicked ? "panic" : "failed";
}

const goOutOfMemory =
  /^(?:fatal error: (?:runtime: )?(?:out of|cannot allocate) memory|runtime: out of memory)/m;

/** Returns the time that Go prints for a test, in seconds. */
export function goSeconds(output: string): number | undefined {
  const found = /^[ \t]*--- (?:FAIL|PASS): \S+ \(([\d.]+)s\)/m.exec(output)?.[1];
  return found === undefined ? undefined : Number(found);
}
