import { existsSync, statSync } from "node:fs";
import { resolve } from "node:path";
import {
  codeOf,
  forCommand,
  forSubject,
  noEffect,
  scopes,
  subjectFor,
  withOverrides,
} from "@raft-stress/options";
import {
  commitAdvice,
  compareWithLog,
  hasOtherCode,
  logRequest,
  oneRun,
  readHeader,
  resultsOfLogs,
  usage,
  withAdvice,
} from "@raft-stress/replay";
import { parseSeed } from "@raft-stress/results";
import type { DebugOptions, SessionRequest } from "@raft-stress/runner";
import { notDebuggable, openRequest } from "@raft-stress/runner";
import type { ChosenOptions, Notice } from "@raft-stress/runner/settings";
import { checkoutOf } from "@raft-stress/system/checkout";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isBelow } from "@raft-stress/system/paths";
import { frontendFor } from "../reporter/frontend.ts";
import { runRequest } from "../reporter/wiring.ts";
import { createOutput } from "../terminal/output.ts";

interface Flags extends DebugOptions {
  readonly commit?: string;
  readonly checkFix?: boolean;
}

/**
 * Repeats the run of a log or a seed, runs several logs as a suite, or checks whether the failures
 * in some results are gone. Returns the exit status.
 */
export async function run(
  args: readonly string[],
  chosen: ChosenOptions,
  { commit: revision, checkFix, ...flags }: Flags = {},
): Promise<number> {
  if (checkFix || args.length === 0) {
    if (revision !== undefined || asksForDebugger(flags))
      throw new UserError("replay: --commit, --break-at and --step need a log, and no --check-fix");
    return (await import("@raft-stress/replay/check-fix")).checkFix(args, chosen, runRequest);
  }
  const [log = ""] = args;
  const isOneLog = args.length === 1 && existsSync(log) && !namesSeveralLogs(args);
  if (revision === undefined)
    return isOneLog ? replayLog(log, chosen, flags) : replay(args, chosen, flags);
  if (!isOneLog)
    throw new UserError(`replay: --commit needs a single log file, got '${args.join(" ")}'`);
  const { atCommit } = await import("../bisect/at-commit.ts");
  return atCommit({ revision, log, chosen, hasOutput: true }, (path, inCopy) =>
    replayLog(path, inCopy, flags),
  );
}

/** Names the log's commit if its code or its test cannot be loaded any more. */
async function replayLog(log: string, chosen: ChosenOptions, flags: DebugOptions) {
  const header = readHeader(log);
  try {
    const status = await replay([log], chosen, flags);
    // A debugger makes no report, which would have the advice.
    const advice = asksForDebugger(flags) && commitAdvice(header, log, false);
    if (advice) createOutput(chosen.options).notify(advice);
    return status;
  } catch (error) {
    const isNotLoaded = error instanceof UserError && error.exitCode === exitCodes.notLoaded;
    throw withAdvice(error, commitAdvice(header, log, isNotLoaded));
  }
}

const asksForDebugger = ({ breakAt, step }: DebugOptions) => breakAt !== undefined || step;

async function replay(args: readonly string[], chosen: ChosenOptions, flags: DebugOptions) {
  const isDebugged = asksForDebugger(flags);
  if (namesSeveralLogs(args)) {
    if (isDebugged) throw new UserError("replay: --break-at and --step need a single log");
    return (await import("@raft-stress/replay/kept-logs")).runKeptLogs(args, chosen, runRequest);
  }
  const asked = await requestOf(args, chosen);
  const { iter, loop, until, archive } = asked.options;
  // A single run that passes gets a log too, because it has the output of new print statements.
  const keepsLog = archive || (!isDebugged && iter === 1 && !loop && until === undefined);
  const request = { ...asked, options: { ...asked.options, archive: keepsLog } };
  if (!isDebugged) return runRequest(request);
  const { debug } = await subjectFor(request.options);
  if (debug === undefined) throw notDebuggable();
  const { printSteps } = await import("./step.ts");
  return debug({
    ...flags,
    request,
    isInteractive: process.stdin.isTTY && process.stdout.isTTY,
    open(each, forSteps) {
      const used = forSteps ? { ...each, ...forCommand(each, "step") } : each;
      return openRequest(used, frontendFor(used.options));
    },
    replay: runRequest,
    printSteps: (stepped, first) => printSteps(stepped, first, createOutput(request.options)),
  });
}

function namesSeveralLogs([first, ...others]: readonly string[]): boolean {
  if (first === undefined || !existsSync(first)) return false;
  return (
    statSync(first).isDirectory() || others.some((each) => /\.log$/i.test(each) || existsSync(each))
  );
}

async function requestOf(
  args: readonly string[],
  chosen: ChosenOptions,
): Promise<SessionRequest & ChosenOptions> {
  const [first, test, ...extra] = args;
  if (first === undefined || extra.length > 0) throw new UserError(`replay: ${usage}`);
  if (existsSync(first)) {
    if (test !== undefined)
      throw new UserError(`replay: the log already names its test, got '${test}'; ${usage}`);
    return requestOfLog(first, chosen);
  }
  if (!parseSeed(first))
    throw new UserError(`replay: '${first}' is neither a file nor a seed; ${usage}`);
  if (test === undefined) throw new UserError(`replay: the seed '${first}' needs a test; ${usage}`);
  const { options, given, notices } = forSubject(withOverrides(oneRun, chosen));
  const unused = given.includes("seed") ? [noEffect("seed", `the seed is ${first}`)] : [];
  return {
    options: { ...options, seed: first },
    given,
    notices: [...notices, ...unused],
    usesMachine: chosen.usesMachine,
    patterns: [test],
    directory: chosen.directory ?? process.cwd(),
  };
}

async function requestOfLog(log: string, chosen: ChosenOptions) {
  const header = readHeader(log);
  const request = await logRequest(header, chosen, log);
  const comment: SessionRequest["comment"] = (run, origin) => {
    const text = request.comment?.(run, origin);
    if (text === undefined) return undefined;
    const isEdited = hasOtherCode(header, origin);
    if (!isEdited && compareWithLog(header, run.result, origin).isSameRun) return text;
    const advice = commitAdvice(header, log, isEdited);
    return advice === undefined ? text : `${text}\n${advice}`;
  };
  const notices = [...request.notices, ...otherCheckout(request, header.directory)];
  return { ...request, notices, comment, replayedLog: log, replayOf: resultsOfLogs([log]) };
}

/** A pass of code outside this checkout says nothing about it, unless its log was written here. */
function otherCheckout(
  request: SessionRequest & ChosenOptions,
  loggedIn: string,
): readonly Notice[] {
  const { options, directory, given } = request;
  const checkout = checkoutOf(process.cwd());
  const tested = resolve(directory, codeOf(options).implementation ?? ".");
  if (checkout === undefined || isBelow(tested, checkout)) return [];
  const isIntended = isBelow(loggedIn, checkout) || given.some((it) => scopes[it].role === "code");
  const text = `this replay tests ${tested}; to test this checkout, copy the log into it`;
  return [{ text, qualifies: isIntended ? "limits" : "missing" }];
}
