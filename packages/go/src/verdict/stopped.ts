// Judges and describes runs that raft-stress has stopped.

import type { RunEnd, StopReason } from "@raft-stress/engine/run/runner";
import {
  callsIn,
  failingCall,
  type Goroutine,
  goRace,
  hasFailed,
  innermost,
  innermostText,
  isDependencyFrame,
  isGoFrame,
  isPausedInLoop,
  lastGoroutines,
  lineOf,
  locateHang,
  locateTest,
  moduleFrames,
  packageOf,
  parseGoroutines,
  raceReport,
  stackSites,
  testGoroutine,
} from "@raft-stress/go-output";
import {
  type Identity,
  idAt,
  isViolation,
  type RunFailure,
  type Verdict,
  verdict,
  withContext,
  withDescription,
  withFormer,
  withFurtherFailures,
} from "@raft-stress/results";
import type { FinishedRun } from "./checker.ts";
import { processStacks, withoutOwnHeading } from "./processes.ts";
import { crashVerdict, stuckVerdict, withServerName } from "./server-outcome.ts";
import { timeLimitCheck, timeLimitVerdict } from "./time-limit.ts";

/** The reasons to stop a run that are not failures in themselves. */
const harmlessStops: Partial<Record<StopReason, string>> = {
  late: "--for ends",
  busy: "the time limit of the race detector",
  unsimulated: "it needs real time",
  unreadable: "its reports cannot be read",
};

/** Finds a failure in a run that would otherwise be dropped, or retried in another mode. */
export function failureBeforeStop({
  run,
  output,
}: Omit<FinishedRun, "context">): Verdict | undefined {
  const until = run.stopped && harmlessStops[run.stopped];
  if (until === undefined) return undefined;
  const race = goRace(output);
  if (race !== undefined) return verdict("race", race);
  // Go prints the message only when the test ends, so only its position is known.
  const frames = failingCall(output)?.frames ?? [];
  const [failed] = moduleFrames(frames);
  if (failed === undefined) return undefined;
  const sentence = `${lineOf(failed)}: the test fails here, and goes on until ${until}`;
  const id = { check: `failed-before-stop/${run.stopped}`, location: lineOf(failed) };
  const isStoppedByFor = run.stopped === "late";
  return verdict("failed", { id, cause: sentence, sites: stackSites(frames) }, { isStoppedByFor });
}

/** Like the invariants, these checks judge what has happened so far, however the run goes on. */
const safetyChecks = [
  "assertion",
  "linearizability",
  "lost-write",
  "unwritten-value",
  "refused-write",
];

/** Returns what counts of the verdict of a run that would otherwise be dropped or retried. */
export function verdictBeforeStop(
  stopped: Omit<FinishedRun, "context">,
  found: Verdict,
): Verdict | undefined {
  if (failureBeforeStop(stopped) !== undefined) return found;
  const reason = stopped.run.stopped;
  const hasValidReports =
    reason !== undefined && reason in harmlessStops && reason !== "unreadable";
  if (!hasValidReports || found.failure === undefined) return undefined;
  const isCertain = (failure: RunFailure) =>
    safetyChecks.includes(failure.id?.check ?? "") || isViolation(failure);
  const { further: all = [], ...first } = found.failure;
  if (!isCertain(first)) return undefined;
  return { ...found, failure: withFurtherFailures(first, all.filter(isCertain)) };
}

/** Whether the output shows another failure besides the verdict's. A retry must not hide it. */
export function hasOtherFailure({ failure }: Verdict, output: string): boolean {
  return raceReport.test(output) || (failure?.kind === "timeout" && !!failingCall(output));
}

export const unreadableReports = "a bug in raft-stress made the reports of a run unreadable";

/** Judges a run that exceeded a limit on memory, CPU time or output. */
export function checkLimits(finished: FinishedRun): Verdict | undefined {
  const { run, output } = finished;
  const { test } = finished.context;
  if (run.stopped === undefined) return undefined;
  const check = `limit/${run.stopped}`;
  const loopSentence = loopSentences[run.stopped];
  if (loopSentence !== undefined) return spinningVerdict(check, loopSentence, output);
  const { where, position, sites } = locateHang(lastGoroutines(output), test, run.virtualMs);
  const id = idAt(check, position);
  switch (run.stopped) {
    case "memory": {
      const sentence = `the run used more than ${run.memoryLimitBytes! / 1024 ** 3} GB of memory`;
      const found = { id: { check }, cause: sentence, reason: sentence + where };
      return withServerName(stoppedServer(output)?.server, verdict("memory", found));
    }
    case "overdue": {
      const cause = "spinning: 5 minutes of CPU time";
      const found =
        stuckVerdict(output) ?? verdict("spinning", { id, cause: cause + where, sites });
      const failure = withFormer(found.failure!, "overdueWithoutStacks", { id: { check }, cause });
      return { ...found, failure };
    }
    case "busy": {
      const sentence = `still running after 20 s of CPU time with the race detector${where}`;
      return stuckVerdict(output) ?? verdict("timeout", { id, cause: sentence, sites });
    }
    case "late": {
      const waited = `${where} for ${minutesWaited(test, output)}m`;
      const cause = `still running at the end of --for${waited}`;
      return crashVerdict(output) ?? lateVerdict(finished, { id, cause });
    }
    case "unreadable":
      return verdict("signal", { id: { check: "unreadable-reports" }, cause: unreadableReports });
    default:
      return undefined;
  }
}

/**
 * A hang has the identity that it would have at its time limit, so that it is one cause however it
 * was ended. Only its sentence, which `late` has, says that --for did so.
 */
function lateVerdict(finished: FinishedRun, late: Identity): Verdict {
  const { output } = finished;
  const found = timeLimitVerdict({ ...finished, output: withoutOwnHeading(output) });
  const text = found.failure!.id?.check === timeLimitCheck ? late.cause : undefined;
  const described = withDescription(found.failure!, { headline: text, reason: text });
  const failure = withContext(described, { isStoppedByFor: true });
  const former = stuckVerdict(output)?.failure ?? late;
  return { ...found, failure: withFormer(failure, "hangAtEndOfFor", former) };
}

/** Keyed by the reason why the run was stopped. */
const loopSentences: Readonly<Record<string, string>> = {
  spinning: "spinning: 20 s of CPU time without a goroutine switch",
  output: "spinning: printed more than 1 GB",
};

/**
 * Judges a loop that ran for too long. Go prints its goroutine's stack, except under WebAssembly.
 */
function spinningVerdict(check: string, sentence: string, text: string): Verdict {
  const stopped = stoppedServer(text);
  const running = runningGoroutine(stopped?.text ?? text);
  const place = running && innermostText(running.frames);
  const where = place === undefined ? "" : ` in ${place}`;
  const sites = stackSites(running?.frames ?? []);
  const id = idAt(check, running && innermost(running.frames));
  return withServerName(
    stopped?.server,
    verdict("spinning", { id, cause: sentence + where, sites }),
  );
}

const runningGoroutine = (stacks: string) =>
  parseGoroutines(stacks).find(({ state }) => /^(?:running|syscall)$/.test(state));

/** Returns the stacks of the server that was running when the run was stopped, if one was. */
function stoppedServer(output: string) {
  return processStacks(output).findLast(
    ({ kind, text }) => kind === "CRASH" && /^SIGQUIT/.test(text),
  );
}

/**
 * Returns how many minutes the test has been blocked in one place, from the goroutine stacks. A
 * sleep does not count, because it ends by itself.
 */
function minutesWaited(test: string, text: string): number {
  const goroutine = testGoroutine(lastGoroutines(text), test);
  return goroutine === undefined || goroutine.state === "sleep" ? 0 : goroutine.minutes;
}

/**
 * Reports whether a run was stopped by the --for deadline before its test had failed or hung.
 * `longestMs` is the virtual time of the test's longest passing run, or 0.
 */
export function isUnfinished(test: string, output: string, longestMs: number): boolean {
  if (hasFailed(output) || failingCall(output) !== undefined) return false;
  return minutesWaited(test, output) * 60_000 <= 2 * longestMs;
}

/**
 * Describes where a run was when it was stopped: its virtual time, the test's position, and the
 * running goroutine, which may be in a busy loop or retrying forever.
 */
export function describeStopPosition(test: string, { virtualMs, output }: RunEnd): string {
  const text = output.toString();
  const stopped = stoppedServer(text);
  const all = lastGoroutines(stopped?.text ?? text);
  const main = testGoroutine(stopped ? lastGoroutines(text) : all, test);
  const isBusy = (each: Goroutine) => /^runn/.test(each.state) || isPausedInLoop(each);
  const places = all
    .filter((each) => each !== main && isBusy(each))
    .toSorted((a, b) => Number(b.state === "running") - Number(a.state === "running"))
    .flatMap(({ frames }) => innermostText(moduleFrames(frames)) ?? []);
  const who = stopped?.server ?? "a goroutine";
  const time = virtualMs === undefined ? "" : `, at ${seconds(virtualMs)} of virtual time`;
  const running = places[0] ? `, ${who} runs in ${places[0]}` : "";
  return `${time}${locateTest(main).where}${running}`.slice(2);
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/** Describes how far a stopped run got: `after 3.0 s, at 41.2 s of virtual time`, and where. */
export function describeProgress(test: string, run: RunEnd, realMs: number): string {
  const where = describeStopPosition(test, run);
  return `after ${seconds(realMs)}${where === "" ? "" : `, ${where}`}`;
}

/**
 * Reports whether a run failed by itself while its goroutines were busy for most of its virtual
 * time.
 */
export function wasOverloaded({ exitCode, stopped, virtualMs = 0, idleMs }: RunEnd): boolean {
  return exitCode !== 0 && stopped === undefined && idleMs !== undefined && idleMs < virtualMs / 2;
}

/**
 * Shortens a report of why a run needs real time, replacing its stack with the responsible line
 * and its package. If the watchdog stopped the run, the stack is in the output instead.
 */
export function withPlace(report: string, output: string): string {
  const reported = callsIn(report);
  const stack = reported.length > 0 ? reported : (runningGoroutine(output)?.frames ?? []);
  const calls = stack.filter((call) => !isGoFrame(call));
  const [first, userCall] = [calls[0], calls.find((call) => !isDependencyFrame(call))];
  const reason = report.split("\n", 1)[0]!;
  if (first === undefined) return reason;
  const caller = userCall && userCall !== first ? `, called from ${lineOf(userCall)}` : "";
  return `${reason} (${lineOf(first)} in ${packageOf(first)}${caller})`;
}
