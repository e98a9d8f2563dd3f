import { existsSync } from "node:fs";
import { basename, relative, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { aborted } from "node:util";
import { subjectFor } from "@raft-stress/options";
import type { FinishedSession, SessionRequest, WatchedFiles } from "@raft-stress/runner";
import { fileList } from "@raft-stress/runner/results";
import { readPaths } from "@raft-stress/runner/stages";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { untilInterrupted } from "@raft-stress/system/interrupt";
import { forgetReports, reportEarlyEnd } from "../reporter/early-end.ts";
import { runRequest } from "../reporter/wiring.ts";
import { describeError } from "../terminal/error-text.ts";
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
  let last: FinishedSession = { failed: new Set(), seed: "" };
  let action = "runAll" as Action;
  let status: number = exitCodes.passed;
  const subject = await subjectFor(options);
  let listed: WatchedFiles | undefined;
  for (let isFirst = true; action !== "quit"; isFirst = false) {
    const startedMs = Date.now();
    // A file that is already missing must not count as deleted again.
    const missing = listed?.sources.filter((file) => !existsSync(file));
    const seed = options.seed ?? (last.failed.size > 0 ? last.seed : undefined);
    const only = action === "runFailed" ? last.failed : undefined;
    const { failed: first, logDirectory } = last;
    const next = { ...request, first, only, logDirectory, options: { ...options, seed } };
    forgetReports();
    try {
      listed = await subject.watchedFiles!(request);
      status = await runRequest({ ...next, finished: (end) => (last = end) });
      if (status >= exitCodes.interrupted) return status;
    } catch (error) {
      if (listed === undefined || !mayBeFixedByEdit(error, isFirst)) throw error;
      const report = describeError(error);
      process.stderr.write(`${report.text}\n`);
      reportEarlyEnd(report);
      status = report.exitCode;
    }
    await subject.releaseCache?.();
    // Servers cannot write real files, so only our own outputs could cause a loop.
    const read = [...readPaths].filter((file) => !outputsOf(request).includes(file));
    const all: WatchedFiles = { ...listed, sources: [...new Set([...listed.sources, ...read])] };
    listed = all;
    const isWatched = (file: string) => existsSync(file) || missing?.includes(file) === false;
    const watched = { ...all, sources: all.sources.filter(isWatched) };
    const waitStatus = await untilInterrupted(async (cancelSignal) => {
      const changes = await watchChanges(watched, startedMs, outputsOf(request));
      try {
        reportOutputs(changes.possibleOutputs, request.directory);
        action = await nextAction(last, all, changes.changed, cancelSignal);
      } finally {
        await changes.close();
      }
      return exitCodes.passed;
    });
    if (waitStatus !== exitCodes.passed) return waitStatus;
  }
  return status;
}

/**
 * At first, any error other than one of the code is a mistake on the command line. Later an edit
 * has caused it, for example by renaming the selected test.
 */
function mayBeFixedByEdit(error: unknown, isFirst: boolean): boolean {
  return error instanceof UserError && (!isFirst || error.exitCode === exitCodes.notLoaded);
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
  watched: WatchedFiles,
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
  process.stderr.write(`\n${prompt(last, watched)}\n`);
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

function prompt({ failed }: FinishedSession, { sources }: WatchedFiles): string {
  const files = sources.length === 1 ? basename(sources[0]!) : `${sources.length} files`;
  const watching = `raft-stress: watching ${files} for changes`;
  if (!hasKeyboard()) return `${watching}; press Ctrl-C to exit`;
  const forFailures = failed.size > 0 ? "f to rerun only the failed tests, " : "";
  return `${watching}\n  press r to rerun, ${forFailures}q to quit`;
}
