import {
  anyCause,
  type IsLog,
  judgeFailure,
  judgeSignal,
  stillRunning,
  type VerdictContext,
} from "@raft-stress/go-output";
import { causeOf, type Verdict, verdict } from "@raft-stress/results";
import type { Settings } from "@raft-stress/runner/settings";
import { formatDuration } from "@raft-stress/system/durations";
import type { RunLog } from "./run-log.ts";

/** How a run's main process exited. */
export interface ProcessExit {
  readonly exitCode: number | undefined;
  readonly signal: string | undefined;
  /** Whether it exceeded the time limit. */
  readonly timedOut: boolean;
  /** Whether it was killed because it did not exit after the timeout signal. */
  readonly killed: boolean;
  /** Why it could not be started; undefined if it was. */
  readonly notStarted: string | undefined;
  /** Whether the kernel killed any process for lack of memory during the run. */
  readonly machineOutOfMemory: boolean;
  readonly realMs: number;
}

/** What happens to a run that exceeds its time limit. */
export type TimeLimits = Pick<Settings, "grace" | "timeoutSignal" | "keepHung">;

interface JudgedTest {
  readonly test: string;
  readonly timeoutMs: number;
  /** Only for the test binaries of --go. */
  readonly isLog?: IsLog;
}

function verdictContext({ test, timeoutMs, isLog }: JudgedTest): VerdictContext {
  const causeIn = (output: string) => anyCause(output, isLog);
  return { test, limit: formatDuration(timeoutMs), isGo: isLog !== undefined, causeIn };
}

export type RunOutput = Pick<RunLog, "whole" | "tail">;

/** Returns the verdict for a process. For exit status 0 this is the result of `judgePass`. */
export function judgeProcess(
  ending: ProcessExit,
  log: RunOutput,
  { grace, timeoutSignal, keepHung }: TimeLimits,
  test: JudgedTest,
  judgePass = (_log: RunOutput, _test: string): Verdict => ({ outcome: "pass" }),
): Verdict {
  const { exitCode, signal } = ending;
  const judged = verdictContext(test);
  if (ending.notStarted !== undefined)
    return verdict("not-started", {
      id: { ...causeOf(ending.notStarted).id, check: "not-started" },
      cause: `the command could not be started: ${ending.notStarted}`,
    });
  if (ending.timedOut) {
    const endedBySignal = ending.killed
      ? `${timeoutSignal} did not end it within ${formatDuration(grace)}, it was killed`
      : `ended by ${timeoutSignal}`;
    const ended = process.platform === "win32" ? "it was killed" : endedBySignal;
    const outcomeText = keepHung ? "it was left alone (--keep-hung)" : ended;
    return stillRunning(log.whole(), judged, outcomeText);
  }
  if (signal === undefined)
    return exitCode === 0
      ? judgePass(log, judged.test)
      : judgeFailure(exitCode, log.whole(), judged);
  if (signal === "SIGKILL" && ending.machineOutOfMemory)
    return verdict("memory", {
      id: { check: "machine-memory" },
      cause: "killed by SIGKILL while the machine was out of memory",
    });
  return judgeSignal(signal, log.whole(), judged);
}
