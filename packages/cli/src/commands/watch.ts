import { statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { FinishedSession, SessionRequest } from "../running/request.ts";
import { runTests } from "../sessions/run-tests.ts";
import { subjectFor } from "../subjects/choose.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { untilInterrupted } from "../terminal/interrupt.ts";
import { hasKeyboard, readKeys } from "../terminal/keys.ts";

/** Files are polled, because polling also works on network drives and in containers. */
const pollMs = 200;
/** The delay after a change, because editors and formatters may write a file twice. */
const settleMs = 100;

type Action = "runAll" | "runFailed" | "quit";

const keyActions = new Map<string, Action>([
  ["r", "runAll"],
  ["a", "runAll"],
  ["return", "runAll"],
  ["f", "runFailed"],
  ["q", "quit"],
  ["ctrl-d", "quit"],
]);

/**
 * Runs the tests, and reruns them whenever a source file changes. Failed tests run first, and keep
 * their seeds until all tests pass. Returns the exit status for the signal that interrupted it, or
 * that of the last tests if the user quits.
 */
export async function watchTests(request: SessionRequest): Promise<number> {
  const { options } = request;
  const given = [options.raft, options.kv, options.tests].flatMap((file) => file ?? []);
  const sources = given.map((file) => resolve(request.directory, file));
  let last: FinishedSession = { failed: new Set(), seed: "", sources };
  let action = "runAll" as Action;
  let status: number = exitCodes.passed;
  while (action !== "quit") {
    const startedMs = Date.now();
    const seed = options.seed ?? (last.failed.size > 0 ? last.seed : undefined);
    const only = action === "runFailed" ? last.failed : undefined;
    const next = { ...request, first: last.failed, only, options: { ...options, seed } };
    try {
      status = await runTests({ ...next, finished: (end) => (last = end) });
      if (status >= exitCodes.interrupted) return status;
    } catch (error) {
      // Keep watching after a load error, which the user is about to fix. Other errors are fatal.
      if (!(error instanceof UserError) || error.exitCode !== exitCodes.notLoaded) throw error;
      process.stderr.write(`${error.message}\n`);
      status = error.exitCode;
      const { sources } = await subjectFor(options);
      if (sources) last = { ...last, sources: await sources(request) };
    }
    if (last.sources.length === 0)
      throw new UserError("--watch needs --raft, --kv, --tests or --go");
    const waitStatus = await untilInterrupted(async (cancelSignal) => {
      action = await nextAction(last, startedMs, cancelSignal);
      return exitCodes.passed;
    });
    if (waitStatus !== exitCodes.passed) return waitStatus;
  }
  return status;
}

/** Waits for a key or a changed file. Rejects when the signal is aborted. */
async function nextAction(
  last: FinishedSession,
  sinceMs: number,
  cancelSignal: AbortSignal,
): Promise<Action> {
  let stopReading = () => {};
  const pressed = new Promise<Action>((choose) => {
    stopReading = readKeys((key) => {
      const action = keyActions.get(key);
      if (action === "runFailed" && last.failed.size === 0)
        process.stderr.write("raft-stress: no test has failed\n");
      else if (action !== undefined) choose(action);
    });
  });
  process.stderr.write(`\n${prompt(last)}\n`);
  const ended = new AbortController();
  const signal = AbortSignal.any([cancelSignal, ended.signal]);
  const changed = waitForChange(last.sources, sinceMs, signal).then((): Action => "runAll");
  try {
    return await Promise.race([pressed, changed]);
  } finally {
    ended.abort();
    stopReading();
  }
}

function prompt({ sources, failed }: FinishedSession): string {
  const files = sources.length === 1 ? basename(sources[0]!) : `${sources.length} files`;
  const watching = `raft-stress: watching ${files} for changes`;
  if (!hasKeyboard()) return `${watching}; press Ctrl-C to exit`;
  const forFailures = failed.size > 0 ? "f to rerun only the failed tests, " : "";
  return `${watching}\n  press r to rerun, ${forFailures}q to quit`;
}

/**
 * Resolves when one of the files has changed since `sinceMs`, which includes changes made while the
 * tests ran. Rejects when the signal is aborted.
 */
async function waitForChange(
  files: readonly string[],
  sinceMs: number,
  signal: AbortSignal,
): Promise<void> {
  // Uses ctime, because restoring an older file can also restore its mtime.
  const changedMs = (file: string) => statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0;
  while (files.every((file) => changedMs(file) < sinceMs))
    await sleep(pollMs, undefined, { signal });
  await sleep(settleMs, undefined, { signal });
}
