import { statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ChosenOptions } from "../options/applicable.ts";
import type { FinishedSession, SessionRequest } from "../running/request.ts";
import { runTests } from "../sessions/run-tests.ts";
import { subjectFor } from "../subjects/choose.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { untilInterrupted } from "../terminal/interrupt.ts";

/** Files are polled, because polling also works on network drives and in containers. */
const pollMs = 200;
/** The delay after a change, because editors and formatters may write a file twice. */
const settleMs = 100;

/** Runs `raft-stress TEST...`. Returns the exit status. Throws UserError. */
export async function run(patterns: readonly string[], chosen: ChosenOptions): Promise<number> {
  const request = { ...chosen, patterns, directory: process.cwd() };
  return chosen.options.watch ? watchTests(request) : runTests(request);
}

/**
 * Runs the tests, and reruns them whenever a source file changes. Failed tests run first, and keep
 * their seeds until all tests pass. Returns the exit status for the signal that interrupted it.
 */
async function watchTests(request: SessionRequest): Promise<number> {
  const { options } = request;
  const given = [options.raft, options.kv, options.tests].flatMap((file) => file ?? []);
  const sources = given.map((file) => resolve(request.directory, file));
  let last: FinishedSession = { failed: new Set(), seed: "", sources };
  for (;;) {
    const startedMs = Date.now();
    const seed = options.seed ?? (last.failed.size > 0 ? last.seed : undefined);
    const next = { ...request, first: last.failed, options: { ...options, seed } };
    try {
      const status = await runTests({ ...next, finished: (end) => (last = end) });
      if (status >= exitCodes.interrupted) return status;
    } catch (error) {
      // Keep watching after a load error, which the user is about to fix. Other errors are fatal.
      if (!(error instanceof UserError) || error.exitCode !== exitCodes.notLoaded) throw error;
      process.stderr.write(`${error.message}\n`);
      const { sources } = await subjectFor(options);
      if (sources) last = { ...last, sources: await sources(request) };
    }
    const { sources } = last;
    if (sources.length === 0) throw new UserError("--watch needs --raft, --kv, --tests or --go");
    const files = sources.length === 1 ? basename(sources[0]!) : `${sources.length} files`;
    const status = await untilInterrupted(async (cancelSignal) => {
      process.stderr.write(`\nraft-stress: watching ${files} for changes; press Ctrl-C to exit\n`);
      await waitForChange(sources, startedMs, cancelSignal);
      return exitCodes.passed;
    });
    if (status !== exitCodes.passed) return status;
  }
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
