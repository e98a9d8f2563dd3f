import { formatSeconds, type Job, type NewFailure, runFailure } from "@raft-stress/results";
import { formatDuration } from "@raft-stress/system/durations";
import type { RunResult } from "../results/run-result.ts";
import type { Loss } from "./executor.ts";

/**
 * Reports whether a single event is to blame for a lost run, because it crashed or took at least
 * half of the time limit. Otherwise the run as a whole took too long.
 */
export function hungInEvent(loss: Loss, timeoutMs: number): boolean {
  return loss.why !== "timeout" || loss.inEventMs >= timeoutMs / 2;
}

/** Returns the `Loss` for a process that exited. The state of its runs is unknown. */
export function lostProcess(message: string, blame: Loss["blame"]): Loss {
  return {
    type: "lost",
    what: "process",
    why: "crash",
    position: 0,
    blame,
    message,
    event: 0,
    virtualMs: 0,
    inEventMs: 0,
    stack: undefined,
  };
}

/**
 * Returns the result for a run whose thread was lost. `repeated` is the result of replaying the run
 * up to its last event, and provides the log.
 */
export function lostResult(
  job: Job,
  loss: Loss,
  timeoutMs: number,
  repeated?: RunResult,
): RunResult {
  const stopped = repeated?.failure;
  const seen = stopped?.kind === "error" ? stopped.seen : undefined;
  const { event: number, virtualMs, stack } = loss;
  const event = seen === undefined ? `event ${number}` : `event ${number} (${seen})`;
  const when = `at ${formatSeconds(virtualMs)} of the test's time`;
  const isTimeout = loss.why === "timeout";
  const found = isTimeout
    ? timeoutTexts(loss, timeoutMs, event, when)
    : crashTexts(loss, event, when);
  const reason = `${found.reason}${codePosition(stack)}`;
  return {
    job,
    outcome: isTimeout ? "timeout" : "crash",
    seconds: virtualMs / 1000,
    realMs: isTimeout ? timeoutMs : 0,
    events: number,
    traceHash: "",
    failure: runFailure(
      { kind: "other", id: found.id, cause: found.cause, reason, stack: stack || undefined },
      { atMs: virtualMs, event: number, server: stopped?.context.server },
    ),
    log: `${repeated?.log ?? ""}${reason}\n${stack === undefined ? "" : `${stack}\n`}`,
  };
}

/** Describes the loss of a thread or process without blaming a run. */
export function describeLoss(loss: Loss): string {
  const why = loss.why === "memory" ? outOfMemory.cause : loss.message;
  return `a worker ${loss.what} was lost (${why})`;
}

/** Formats the innermost frame of a stack as a clause to append to a sentence. */
export function codePosition(stack: string | undefined): string {
  return stack === undefined
    ? ""
    : `; its code was${stack.split("\n")[0]!.replace(/^\s*at/, " at")}`;
}

type FailureTexts = Pick<NewFailure, "id" | "cause" | "reason">;

function timeoutTexts(loss: Loss, timeoutMs: number, event: string, when: string): FailureTexts {
  const limit = `${formatDuration(timeoutMs)} of real time`;
  return hungInEvent(loss, timeoutMs)
    ? {
        id: { check: "endless-event" },
        cause: "an event never ended: endless loop?",
        reason: `${event}, ${when}, never ended: the run was stopped after ${limit} (--timeout)`,
      }
    : {
        id: { check: "timeout" },
        cause: `no end within ${limit}`,
        reason: `still running after ${limit} (--timeout): event ${loss.event}, ${when}`,
      };
}

function crashTexts(loss: Loss, event: string, when: string): FailureTexts {
  const { id, cause } = loss.why === "memory" ? outOfMemory : crashCause(loss);
  return { id, cause, reason: loss.event === 0 ? cause : `${cause} in ${event}, ${when}` };
}

const outOfMemory = { id: { check: "limit/memory" }, cause: "out of memory" };

/** Returns the cause of a crash from the message of Node or V8. */
function crashCause({ what, message }: Loss): Omit<FailureTexts, "reason"> {
  const exitCode = /^worker exited with code: (\d+)$/.exec(message)?.[1];
  if (exitCode !== undefined) {
    const cause = `the implementation called process.exit (code ${exitCode})`;
    return { id: { check: `exit-status/${exitCode}` }, cause };
  }
  if (/heap out of memory|invalid size error/.test(message)) return outOfMemory;
  return {
    id: { check: `crash/${what}`, message },
    cause: `the run's ${what} crashed: ${message}`,
  };
}
