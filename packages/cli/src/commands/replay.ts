import { existsSync, statSync } from "node:fs";
import { parseSeed } from "@raft-stress/harness/seed";
import type { DebugOptions } from "../debug/break-at.ts";
import type { Options } from "../options/table.ts";
import { type GivenOptions, logRequest, readHeader, usage } from "../replay/log-request.ts";
import { logPaths } from "../replay/paths.ts";
import { openRequest } from "../session/open-session.ts";
import { runTests } from "../session/run-tests.ts";
import type { SessionRequest } from "../suites/request.ts";
import { UserError } from "../terminal/exit-codes.ts";

/** Repeats the run of a log or a seed, or runs several logs as a suite. Returns the exit status. */
export async function run(
  args: readonly string[],
  options: Options,
  given: GivenOptions & DebugOptions = {},
): Promise<number> {
  const isDebugged = given.breakAt !== undefined || given.step;
  if (namesSeveralLogs(args)) {
    if (isDebugged) throw new UserError("replay: --break-at and --step need a single log");
    return (await import("../replay/kept-logs.ts")).runKeptLogs(args, options, given);
  }
  // A run that passes gets a log too, because it has the output of new print statements.
  const request = await requestOf(
    args,
    isDebugged ? options : { ...options, archive: true },
    given,
  );
  if (!isDebugged) return runTests(request);
  if (request.options.go !== undefined) {
    const { debugGo } = await import("../debug/debug-go.ts");
    return debugGo(request, given, runTests);
  }
  return (await import("../debug/debug-run.ts")).debugRun(await openRequest(request), given);
}

function namesSeveralLogs([first, ...others]: readonly string[]): boolean {
  if (first === undefined || !existsSync(first)) return false;
  return (
    statSync(first).isDirectory() || others.some((each) => /\.log$/.test(each) || existsSync(each))
  );
}

async function requestOf(
  args: readonly string[],
  options: Options,
  given: GivenOptions,
): Promise<SessionRequest> {
  const [first, test, ...extra] = args;
  if (first === undefined || extra.length > 0) throw new UserError(`replay: ${usage}`);
  if (existsSync(first)) {
    if (test !== undefined)
      throw new UserError(`replay: the log already names its test, got '${test}'; ${usage}`);
    const header = readHeader(first);
    return {
      ...(await logRequest(header, options, given, logPaths(header, first))),
      replayedLog: first,
    };
  }
  if (!parseSeed(first))
    throw new UserError(`replay: '${first}' is neither a file nor a seed; ${usage}`);
  if (test === undefined) throw new UserError(`replay: the seed '${first}' needs a test; ${usage}`);
  return {
    patterns: [test],
    options: { ...options, seed: first, iter: 1, loop: false },
    directory: process.cwd(),
  };
}
