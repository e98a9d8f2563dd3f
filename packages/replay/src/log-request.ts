// Turns a log into the request that repeats its run.

import { existsSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  defaultOptions,
  describeOption,
  differingOptions,
  flagOf,
  forLog,
  formatOptions,
  nameBuiltIns,
  namesWithRole,
  type OptionName,
  type Options,
  pickOptions,
  scopes,
  settingRoles,
  subjectFor,
  subjectKind,
  subjectTypeOf,
} from "@raft-stress/options";
import type { SessionRequest } from "@raft-stress/runner";
import type { LogHeader } from "@raft-stress/runner/results";
import { recordFileName } from "@raft-stress/runner/results";
import type { ChosenOptions, Notice } from "@raft-stress/runner/settings";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { UserError } from "@raft-stress/system/exit-codes";
import { readText } from "@raft-stress/system/text-file";
import { compareWithLog, replayComment } from "./comparison.ts";
import { parseLogHeader } from "./log-header.ts";
import { logPaths } from "./paths.ts";

export const usage =
  "give the log of a run (replay FILE), a directory of logs (replay DIR), " +
  "or a run seed and a test (replay SEED TEST)";

/** Large enough for any header, without reading a huge log in full. */
const headerBytes = 1024 ** 2;

export function readHeader(file: string): LogHeader {
  if (!statSync(file).isFile()) throw new UserError(`replay: '${file}' is not a file; ${usage}`);
  const text = readText(file, headerBytes);
  let header: LogHeader | undefined;
  try {
    header = parseLogHeader(text, file);
  } catch {
    const line = /^(?:external|options):/m.exec(text)?.[0];
    throw new UserError(`replay: the '${line}' line in '${file}' was edited: use the original log`);
  }
  if (!header) throw new UserError(`replay: '${file}' is not the log of a run: it has no header`);
  return header;
}

/** Returns the directories of these logs that have the results of a command. */
export function resultsOfLogs(logs: readonly string[]): readonly string[] {
  const directories = new Set(logs.map((log) => dirname(log)));
  return [...directories].filter((each) => existsSync(join(each, recordFileName)));
}

/** Ordinary runs drop the options that force a failure: a partial fix may prevent only that. */
export const forcingOptions = [
  "slowLines",
  "plan",
  "schedules",
  "codeHooks",
  "fastMachine",
] as const;

export const oneRun = { iter: 1, loop: false, until: undefined } as const;

/** With `isKept`, the log tests the current checkout. Throws UserError. */
export async function logRequest(
  header: LogHeader,
  chosen: ChosenOptions,
  file: string,
  isKept = false,
): Promise<SessionRequest & ChosenOptions> {
  const subject = await subjectFor(header.options);
  const located = subject.locate(header, logPaths(header, file, isKept), chosen.given);
  const logged = { ...loggedSettings(header), ...located.settings };
  const { options, given, notices } = forLog({ ...oneRun, seed: header.seed, ...logged }, chosen);
  await nameBuiltIns(options, chosen);
  const had = { ...logged, seed: isKept ? options.seed : header.seed };
  const names = [...namesWithRole(settingRoles, subjectKind(options)), "seed"] as const;
  const changed = differingOptions(options, had, names)
    .filter((name) => given.includes(name))
    .filter((name) => name !== "engine" || options.engine !== header.simulation?.engine);
  const overrides = changed.map((name) => {
    const [now, before] = [options, had].map((each) => describeOption(each, name));
    return { text: `${now} overrides the log, which has ${before}` };
  });
  const commandNames = (["before", "exec", "shell"] as const).filter((n) => !given.includes(n));
  const commands = pickOptions(logged, commandNames);
  const commandText = formatOptions(commands);
  const needsBefore = header.lacksBefore && subjectTypeOf(options).usesProcesses && !options.before;
  const reasons = changed.map((name) => `${flagOf(name)} differs`);
  return {
    patterns: [(await subject.patternOf?.(header.test)) ?? header.test],
    options: withTestedPaths(options),
    usesMachine: chosen.usesMachine,
    given,
    notices: [
      ...notices,
      ...overrides,
      ...(located.notices ?? []),
      ...(needsBefore ? [lostBefore] : []),
    ],
    directory: located.directory ?? process.cwd(),
    iteration: header.iteration,
    loggedHash: header.traceHash,
    loggedCommands: commandText ? `${file} runs${commandText}` : undefined,
    // A dry run is how the commands in a log are reviewed.
    skipsBefore: options.dryRun && commands.before !== undefined,
    comment: (run, origin) =>
      run.result.job.iteration === 0 ? replayComment(header, run, origin, reasons) : undefined,
    doubt(result, origin) {
      const isOnlyPass = options.iter === 1 && result.outcome === "pass" && header.cause;
      return isOnlyPass && !compareWithLog(header, result, origin).isSameRun ? otherRun : undefined;
    },
  };
}

/** With --commit, a command that names the checkout must not run or build the code there. */
function withTestedPaths(options: Options): Options {
  const copy = commitCopy();
  if (copy === undefined) return options;
  const { exec, before } = options;
  return { ...options, exec: exec && copy.redirect(exec), before: before && copy.redirect(before) };
}

const otherRun = "One run that is not the log's own does not show that the failure is fixed";

const lostBefore: Notice = {
  text:
    "the log was written with --before, which its version did not record, so the build may be " +
    "stale: pass --before again",
  qualifies: "missing",
};

/** Returns every setting that a log decides. */
function loggedSettings({ options }: LogHeader): Partial<Options> {
  const { usesProcesses } = subjectTypeOf(options);
  // If the log has none, these come from the configuration, because they change no event.
  const open = (name: OptionName) =>
    scopes[name].role === "setup" || (name === "timeout" && !usesProcesses);
  const decided = namesWithRole(settingRoles).filter(
    (name) => !open(name) && (scopes[name].roleIn?.includes(subjectKind(options)) ?? true),
  );
  return { ...pickOptions(defaultOptions, decided), ...options };
}
