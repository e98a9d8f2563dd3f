import { basename } from "node:path";
import type { GoRun } from "../engine/run/runner.ts";
import { guessedDeadlock } from "./deadlock.ts";
import { failingCall } from "./failing-call.ts";
import { hasFailed } from "./failure.ts";
import { callsIn, innermostText, lineOf, moduleFrames, ownFrames } from "./frames.ts";
import { isIn, parseGoroutines } from "./goroutines.ts";
import { detailed, type Judged, judgeFailure, judgeSignal } from "./outcome.ts";
import { judgeGoPass } from "./passed.ts";
import { processStacks, withoutServerStacks } from "./processes.ts";
import { crashVerdict, inServer, stuckVerdict } from "./server-outcome.ts";
import { stackSites, waitSites } from "./sites.ts";
import {
  lastGoroutines,
  testGoroutine,
  testSites,
  whereIs,
  whereTestIs,
} from "./test-goroutine.ts";
import { type Verdict, verdict } from "./verdict.ts";
import { lockDeadlock } from "./waits.ts";

/** Returns the verdict for a run of a Go test on the virtual clock. */
export function judgeVirtualRun(run: GoRun, output: () => string, judged: Judged): Verdict {
  const { test, limit } = judged;
  const inLoop = loopSentences[run.stopped ?? ""];
  if (inLoop !== undefined) return spinningVerdict(inLoop, output());
  if (run.stopped === "memory") {
    const sentence = `the run used more than ${run.memoryLimitBytes! / 1024 ** 3} GB of memory`;
    const reason = `${sentence}${whereTestIs(output(), test)}`;
    return inServer(stoppedServer(output())?.server, verdict("memory", sentence, reason));
  }
  if (run.stopped === "overdue") {
    const where = whereTestIs(output(), test);
    const sentence = `spinning: 5 minutes of processor time${where}`;
    return stuckVerdict(output()) ?? verdict("spinning", sentence);
  }
  if (run.stopped === "busy") {
    const where = whereTestIs(output(), test);
    const sentence = `still running after 20 s of processor time with the race detector${where}`;
    return stuckVerdict(output()) ?? verdict("timeout", sentence);
  }
  if (run.stopped === "late") {
    // Go still holds the message back.
    const frames = failingCall(output())?.frames ?? [];
    const [failed] = moduleFrames(frames);
    if (failed !== undefined) {
      const sentence = `${lineOf(failed)}: the test fails here, and goes on until --for ends`;
      return detailed(verdict("failed", sentence), { sites: stackSites(frames) });
    }
    const where = `${whereTestIs(output(), test)} for ${minutesWaited(test, output())}m`;
    const sentence = `still running at the end of --for${where}`;
    return crashVerdict(output()) ?? stuckVerdict(output()) ?? verdict("timeout", sentence);
  }
  const whole = output();
  if (run.violation !== undefined) return violationVerdict(run.violation, whole);
  const crash = run.exitCode === 0 ? undefined : crashVerdict(whole);
  if (crash !== undefined) return crash;
  const text = withoutServerStacks(whole);
  const timedOutAt = run.exitCode === 0 ? -1 : text.search(/^panic: test timed out after /m);
  // A test that has failed often waits in vain afterwards.
  if (timedOutAt !== -1 && hasFailed(text.slice(0, timedOutAt)))
    return judgeFailure(run.exitCode, text.slice(0, timedOutAt), judged);
  if (timedOutAt !== -1) return stuckVerdict(whole) ?? timeoutVerdict(test, run, whole, limit);
  if (run.signal !== undefined) return judgeSignal(run.signal, text, judged);
  return run.exitCode === 0
    ? judgeGoPass(text, test, judged)
    : judgeFailure(run.exitCode, text, judged);
}

/** By the reason for which a run was stopped. */
const loopSentences: Readonly<Record<string, string>> = {
  spinning: "spinning: 20 s of processor time without a switch of goroutines",
  output: "spinning: printed more than 1 GB",
};

/** A loop ran for too long. Go has printed the stack of its goroutine, unless it is WebAssembly. */
function spinningVerdict(sentence: string, text: string): Verdict {
  const stopped = stoppedServer(text);
  const running = parseGoroutines(stopped?.text ?? text).find(({ state }) =>
    /^(?:running|syscall)$/.test(state),
  );
  const place = running && innermostText(running.frames);
  const where = place === undefined ? "" : ` in ${place}`;
  const sites = stackSites(running?.frames ?? []);
  return inServer(stopped?.server, detailed(verdict("spinning", `${sentence}${where}`), { sites }));
}

/** Returns the stacks of the server that was running when the run was stopped, if one was. */
function stoppedServer(output: string) {
  return processStacks(output).findLast(
    ({ kind, text }) => kind === "CRASH" && /^SIGQUIT/.test(text),
  );
}

/**
 * For how many minutes the test has waited in one place, from the stacks of all goroutines. A sleep
 * does not count, because it ends.
 */
function minutesWaited(test: string, text: string): number {
  const own = testGoroutine(lastGoroutines(text), test);
  return own === undefined || own.state === "sleep" ? 0 : own.minutes;
}

/**
 * Reports whether the end of --for stopped a run whose test had not failed, and was not waiting in
 * vain. `longestMs`: the virtual time of the test's longest run that has passed, or 0.
 */
export function isUnfinished(test: string, output: string, longestMs: number): boolean {
  if (hasFailed(output) || failingCall(output) !== undefined) return false;
  return minutesWaited(test, output) * 60_000 <= 2 * longestMs;
}

/**
 * Says where a run was that has been stopped from outside: its virtual time, the test, and the
 * goroutine that was running, which may be in a busy loop or may retry without end.
 */
export function whereStopped(test: string, { virtualMs, output }: GoRun): string {
  const text = output.toString();
  const stopped = stoppedServer(text);
  const all = lastGoroutines(stopped?.text ?? text);
  const own = testGoroutine(stopped ? lastGoroutines(text) : all, test);
  const places = all
    .filter((each) => each !== own && /^runn/.test(each.state))
    .toSorted((a, b) => Number(b.state === "running") - Number(a.state === "running"))
    .flatMap(({ frames }) => innermostText(moduleFrames(frames)) ?? []);
  const who = stopped?.server ?? "a goroutine";
  const time = virtualMs === undefined ? "" : `, at ${seconds(virtualMs)} of virtual time`;
  return `${time}${whereIs(own)}${places[0] ? `, ${who} runs in ${places[0]}` : ""}`.slice(2);
}

const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

/** Says how far a stopped run got: `after 3.0 s, at 41.2 s of virtual time`, and where. */
export function howFar(test: string, run: GoRun, realMs: number): string {
  const where = whereStopped(test, run);
  return `after ${seconds(realMs)}${where === "" ? "" : `, ${where}`}`;
}

/** Reports whether a run failed by itself, and its goroutines worked for most of its time. */
export function wasOverloaded({ exitCode, stopped, virtualMs = 0, idleMs }: GoRun): boolean {
  return exitCode !== 0 && stopped === undefined && idleMs !== undefined && idleMs < virtualMs / 2;
}

/** A violated invariant has ended the run with a panic where the message was sent. */
function violationVerdict(finding: NonNullable<GoRun["violation"]>, text: string): Verdict {
  const { sentence, isLate, ...details } = finding;
  const stack = text.slice(text.indexOf("panic: an invariant of Raft is violated"));
  // Deferred functions run on top of the panic, and may have panicked, too.
  const panicked = stack.slice(stack.lastIndexOf("\npanic(") + 1);
  // A reply is sent after its handler has returned, so the handler is not on the stack.
  const [, handler, position] =
    /^panic: .* by the reply of (\S+) \((\S+\.go:\d+)\)/.exec(stack) ?? [];
  const [own] = ownFrames(callsIn(panicked));
  const place =
    handler === undefined
      ? own && `${lineOf(own)} (${basename(own.name)})`
      : `${basename(position!)} (${basename(handler)})`;
  return {
    outcome: "fail",
    failure: {
      ...details,
      kind: "violation",
      reason: sentence,
      ...(place !== undefined && !isLate && { place }),
    },
  };
}

/** Finds out why a test reached its time limit, from the stacks that Go prints then. */
function timeoutVerdict(test: string, run: GoRun, text: string, limit: string): Verdict {
  const all = lastGoroutines(withoutServerStacks(text));
  const own = testGoroutine(all, test);
  const where = whereIs(own);
  // WebAssembly does not record who has a lock.
  const guessed = guessedDeadlock(own, all);
  const isKnown = guessed !== undefined && own!.holders.length > 0;
  const deadlock = isKnown ? lockDeadlock(own!, all) : guessed;
  const sites = testSites(own);
  if (deadlock !== undefined) return detailed(verdict("deadlock", deadlock), { sites });
  // All goroutines waited for more than a second until the limit, and none of them in a sleep.
  const sleeps = lastGoroutines(text).some(({ state }) => /^sleep\b/.test(state));
  if ((run.lastWaitMs ?? 0) > 1000 && !sleeps) {
    const others = all.filter((each) => each !== own && !isIn(each, "testing.tRunner"));
    const found = verdict("deadlock", `deadlock: all goroutines wait for ever${where}`);
    return detailed(found, { sites: [...sites, ...waitSites(others)] });
  }
  const sentence = `still running after ${limit} of virtual time (--timeout)${where}`;
  const waitedMs = own && own.state !== "sleep" ? own.waitedMs || own.minutes * 60_000 : 0;
  const since = waitedMs > 0 &&
    run.virtualMs !== undefined && {
      waitedSinceMs: Math.max(0, Math.round(run.virtualMs - waitedMs)),
    };
  return detailed(verdict("timeout", sentence), { sites, ...since });
}
