import { existsSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { aborted } from "node:util";
import { fileList } from "../results/tested-files.ts";
import type { FinishedSession, SessionRequest } from "../running/request.ts";
import type { WatchedFiles } from "../running/subject.ts";
import { runTests } from "../sessions/run-tests.ts";
import { subjectFor } from "../subjects/choose.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { untilInterrupted } from "../terminal/interrupt.ts";
import { hasKeyboard, readKeys } from "../terminal/keys.ts";
import { watchChanges } from "./file-changes.ts";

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
 * Runs the tests, and reruns them whenever a file changes. Failed tests run first, and keep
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
  const subject = await subjectFor(options);
  let listed: WatchedFiles | undefined;
  while (action !== "quit") {
    const startedMs = Date.now();
    // A file that is already missing must not count as deleted again.
    const missing = (listed ?? last).sources.filter((file) => !existsSync(file));
    const seed = options.seed ?? (last.failed.size > 0 ? last.seed : undefined);
    const only = action === "runFailed" ? last.failed : undefined;
    const next = { ...request, first: last.failed, only, options: { ...options, seed } };
    try {
      listed = await subject.watchedFiles?.(request);
      status = await runTests({ ...next, finished: (end) => (last = end) });
      if (status >= exitCodes.interrupted) return status;
    } catch (error) {
      // Keep watching after a load error, which the user is about to fix. Other errors are fatal.
      if (!(error instanceof UserError) || error.exitCode !== exitCodes.notLoaded) throw error;
      if (subject.watchedFiles && listed === undefined) throw error;
      process.stderr.write(`${error.message}\n`);
      status = error.exitCode;
    }
    const all = listed ?? importedFiles(last.sources, status);
    const isWatched = (file: string) => existsSync(file) || !missing.includes(file);
    const watched = { ...all, sources: all.sources.filter(isWatched) };
    const waitStatus = await untilInterrupted(async (cancelSignal) => {
      const changes = await watchChanges(watched, startedMs, outputsOf(request));
      try {
        reportOutputs(changes.possibleOutputs, request.directory);
        action = await nextAction({ ...last, sources: all.sources }, changes.changed, cancelSignal);
      } finally {
        await changes.close();
      }
      return exitCodes.passed;
    });
    if (waitStatus !== exitCodes.passed) return waitStatus;
  }
  return status;
}

/** If the code did not load, the fix may be in a file that it has never imported successfully. */
function importedFiles(sources: readonly string[], status: number): WatchedFiles {
  const directories = status === exitCodes.notLoaded ? sources.map((file) => dirname(file)) : [];
  return { sources, directories, depth: 1 };
}

function outputsOf({ options }: SessionRequest): readonly string[] {
  const { history, json, junit, summary, output } = options;
  return [history, json, junit, summary, output].flatMap((path) => (path ? resolve(path) : []));
}

function reportOutputs(files: readonly string[], directory: string): void {
  if (files.length === 0) return;
  const names = fileList(files.map((file) => relative(directory, file)));
  process.stderr.write(`raft-stress: changed during the runs, and treated as output: ${names}\n`);
}

/** Waits for a key or a changed file. Rejects when the signal is aborted. */
async function nextAction(
  last: FinishedSession,
  changed: Promise<void>,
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
  const settled = changed.then(() => sleep<Action>(settleMs, "runAll"));
  const cancelled = aborted(cancelSignal, cancelSignal).then((): Action => "quit");
  try {
    const action = await Promise.race([pressed, settled, cancelled]);
    cancelSignal.throwIfAborted();
    return action;
  } finally {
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
