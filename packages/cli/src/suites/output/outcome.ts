import type { Outcome } from "@raft-stress/harness";
import { formatDuration } from "../../options/durations.ts";
import type { Options } from "../../options/table.ts";
import type { FailureKind, RunFailure } from "../../results/run-result.ts";
import { anyCause } from "./causes.ts";
import { goDeadlock } from "./deadlock.ts";
import { goPanicAt, type IsLog } from "./go-failure.ts";
import { whereTestIs } from "./go-stacks.ts";
import { passTailBytes, type RunLog } from "./run-log.ts";

/** How the first process of a run ended. */
export interface Ending {
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  /** Whether it exceeded the time limit. */
  readonly timedOut: boolean;
  /** Whether it was killed, because it did not end after the timeout signal. */
  readonly killed: boolean;
  /** Why it could not be started; undefined if it was. */
  readonly notStarted: string | undefined;
  /** Whether the kernel killed any process for lack of memory during the run. */
  readonly machineOutOfMemory: boolean;
  readonly realMs: number;
}

/** The result of a run. */
export interface Verdict {
  readonly outcome: Outcome;
  /** Whether the test skipped itself. Its outcome is `pass`. */
  readonly isSkipped?: boolean;
  /** Absent if the run passed. */
  readonly failure?: RunFailure;
}

/** What happens to a run that exceeds its time limit. */
export type TimeLimits = Pick<Options, "grace" | "timeoutSignal" | "keepHung">;

const outcomeOf: Readonly<Record<FailureKind, Outcome>> = {
  failed: "fail",
  panic: "crash",
  race: "fail",
  timeout: "timeout",
  deadlock: "stuck",
  spinning: "timeout",
  violation: "fail",
  signal: "crash",
  memory: "crash",
  "no-test": "fail",
  "not-started": "crash",
};

export function verdict(kind: FailureKind, cause: string, reason = cause): Verdict {
  return { outcome: outcomeOf[kind], failure: { kind, cause, reason } };
}

/** The test whose output is judged. */
interface Judged {
  readonly test: string;
  readonly timeoutMs: number;
  /** Only for the test binaries of --go. */
  readonly isLog?: IsLog;
}

/**
 * Returns the verdict for a process. For exit status 0 this is the result of `judgePass`, which is
 * called with the end of the output.
 */
export function judgeProcess(
  ending: Ending,
  log: Pick<RunLog, "whole" | "tail">,
  { grace, timeoutSignal, keepHung }: TimeLimits,
  judged: Judged,
  judgePass: (tail: string, test: string) => Verdict,
): Verdict {
  const { exitCode, signal } = ending;
  if (ending.notStarted !== undefined)
    return verdict("not-started", `the command could not be started: ${ending.notStarted}`);
  if (ending.timedOut) {
    const endedBySignal = ending.killed
      ? `${timeoutSignal} did not end it within ${formatDuration(grace)}, it was killed`
      : `ended by ${timeoutSignal}`;
    const how = keepHung ? "it was left alone (--keep-hung)" : endedBySignal;
    return stillRunning(log.whole(), judged, how);
  }
  if (signal === undefined)
    return exitCode === 0
      ? judgePass(log.tail(), judged.test)
      : judgeFailure(exitCode, log.whole(), judged);
  if (signal === "SIGKILL" && ending.machineOutOfMemory)
    return verdict("memory", "killed by SIGKILL while the machine was out of memory");
  return judgeSignal(signal, log.whole());
}

/** Returns the verdict for a process that a signal has ended. */
export function judgeSignal(signal: string, output: string): Verdict {
  const found = signal === "SIGQUIT" ? undefined : anyCause(output);
  const sentence = `killed by ${signal}`;
  return found
    ? verdict("signal", `${sentence}: ${found.cause}`, `${sentence}: ${found.reason}`)
    : verdict("signal", sentence);
}

function stillRunning(output: string, { test, timeoutMs }: Judged, how: string): Verdict {
  const where = whereTestIs(output, test);
  const sentence = `still running after ${formatDuration(timeoutMs)} (--timeout)${where}`;
  return verdict("timeout", sentence, `${sentence}; ${how}`);
}

/** Returns the verdict for a process with an exit status other than 0. */
export function judgeFailure(
  exitCode: number | undefined,
  output: string,
  judged: Judged,
): Verdict {
  if (/^panic: test timed out after /m.test(output)) {
    const deadlock = goDeadlock(output, judged.test);
    return deadlock === undefined
      ? stillRunning(output, judged, "the log has all goroutines")
      : verdict("deadlock", deadlock);
  }
  const kind = failedKind(output);
  const status = `exit status ${exitCode}`;
  const found = anyCause(output, judged.isLog);
  if (found === undefined) return verdict(kind, status);
  // The output of a Go test shows how it ended, so the exit status adds nothing.
  const isClear = judged.isLog && (kind !== "failed" || output.includes("--- FAIL"));
  return verdict(kind, found.cause, isClear ? found.reason : `${found.reason} (${status})`);
}

/** Reports whether a Go test has skipped itself. Go prints this only with `-test.v`. */
function hasSkipped(tail: string, test: string): boolean {
  const skipped = [...tail.matchAll(/^[ \t]*--- SKIP: (\S+)/gm)].map(([, name]) => name);
  return skipped.includes(test);
}

/**
 * Returns the verdict for exit status 0. The run fails if no test was run: Go and Cargo exit with
 * status 0 then, too.
 */
export function judgePass(tail: string, test: string): Verdict {
  if (hasSkipped(tail, test)) return { outcome: "pass", isSkipped: true };
  const counts = [...tail.matchAll(/^running (\d+) tests?$/gm)].map(([, count]) => Number(count));
  // The tail of a longer output lacks the first counts.
  const isWhole = tail.length < passTailBytes;
  const cargoFoundNone = isWhole && counts.length > 0 && counts.every((count) => count === 0);
  return cargoFoundNone || tail.includes("testing: warning: no tests to run")
    ? verdict("no-test", "the command found no test to run")
    : { outcome: "pass" };
}

function failedKind(text: string): FailureKind {
  if (goOutOfMemory.test(text)) return "memory";
  if (text.includes("WARNING: DATA RACE")) return "race";
  const hasPanicked = /^thread '.*' .*panicked at /m.test(text) || goPanicAt(text) !== -1;
  return hasPanicked ? "panic" : "failed";
}

const goOutOfMemory =
  /^(?:fatal error: (?:runtime: )?(?:out of|cannot allocate) memory|runtime: out of memory)/m;

/** Returns the verdict for exit status 0 of a Go test binary, which must also print PASS. */
export function judgeGoPass(tail: string, test: string): Verdict {
  if (hasSkipped(tail, test)) return { outcome: "pass", isSkipped: true };
  if (tail.includes("testing: warning: no tests to run"))
    return verdict("no-test", "no test was run: the binary found none of this name");
  if (/PASS\r?$/m.test(tail)) return { outcome: "pass" };
  return verdict(
    "no-test",
    "exit status 0, but the test binary did not print PASS: the process ended before the test did",
  );
}

/** Returns the time that Go prints for a test, in seconds. */
export function goSeconds(output: string): number | undefined {
  const found = /^[ \t]*--- (?:FAIL|PASS): \S+ \(([\d.]+)s\)/m.exec(output)?.[1];
  return found === undefined ? undefined : Number(found);
}
