// Turns a log into the request that repeats its run.

import { existsSync, statSync } from "node:fs";
import { dirname, join, normalize, relative } from "node:path";
import { patternFor } from "../../jobs/select.ts";
import { type ChosenOptions, forSubject, type Notice } from "../../options/applicable.ts";
import { describeOption, formatOptions, setNamedBuiltIns } from "../../options/invocation.ts";
import {
  defaultOptions,
  differingOptions,
  namesWithRole,
  pickOptions,
  scopes,
  settingRoles,
  settingsOf,
  subjectKind,
} from "../../options/scopes.ts";
import { shellWord } from "../../options/shell.ts";
import {
  flagOf,
  isExternal,
  namesCode,
  type OptionName,
  type Options,
} from "../../options/table.ts";
import { type LogHeader, parseLogHeader } from "../../results/log-file.ts";
import { recordFileName } from "../../results/runs-record.ts";
import type { SessionRequest } from "../../running/request.ts";
import { nearbyCode } from "../../subjects/user-code.ts";
import { commitCopy } from "../../terminal/commit-copy.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { readText } from "../../terminal/text-file.ts";
import { compareWithLog, replayComment } from "./comparison.ts";
import { type LogPaths, logPaths, movedPackage } from "./paths.ts";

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

/**
 * The rule of every replay: the command line overrides what is `recorded`, which overrides the
 * environment and the configuration file.
 */
export function withOverrides(recorded: Partial<Options>, chosen: ChosenOptions): ChosenOptions {
  const { options, given } = chosen;
  return { ...chosen, options: { ...options, ...recorded, ...pickOptions(options, given) } };
}

/** With `isKept`, the log tests the current checkout. Throws UserError. */
export async function logRequest(
  header: LogHeader,
  chosen: ChosenOptions,
  file: string,
  isKept = false,
): Promise<SessionRequest & ChosenOptions> {
  const paths = logPaths(header, file, isKept);
  const moved = chosen.given.includes("go") ? undefined : await movedPackage(header, paths);
  const logged = { ...loggedSettings(header, paths), ...(moved && { go: moved }) };
  const { options, given, notices } = forLog({ ...oneRun, seed: header.seed, ...logged }, chosen);
  if (!isExternal(options) && options.raft === undefined) await nameBuiltIns(options, chosen);
  const had = { ...logged, seed: isKept ? options.seed : header.seed };
  const names = [...namesWithRole(settingRoles, subjectKind(options)), "seed"] as const;
  const changed = differingOptions(options, had, names)
    .filter((name) => given.includes(name))
    .filter((name) => name !== "engine" || options.engine !== header.simulation?.engine);
  const overrides = changed.map((name) => {
    const [now, before] = [options, had].map((each) => describeOption(each, name));
    return { text: `${now} overrides the log, which has ${before}` };
  });
  const runsInPlace = options.exec !== undefined && !given.includes("exec");
  const commandNames = (["before", "exec", "shell"] as const).filter((n) => !given.includes(n));
  const commands = pickOptions(logged, commandNames);
  const commandText = formatOptions(commands);
  const { catalogue } = isExternal(options) ? {} : await import("../../jobs/catalogue.ts");
  const reasons = changed.map((name) => `${flagOf(name)} differs`);
  return {
    patterns: [catalogue ? patternFor(header.test, catalogue) : header.test],
    options: withTestedPaths(options),
    usesMachine: chosen.usesMachine,
    given,
    notices: [
      ...notices,
      ...overrides,
      ...(moved ? [movedNotice(header, moved)] : []),
      ...(header.lacksBefore && isExternal(options) && !options.before ? [lostBefore] : []),
    ],
    directory: runsInPlace ? paths.workingDirectory : process.cwd(),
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

/** A log may test built-in code where a command without a log would test the user's. */
async function nameBuiltIns(logged: Options, { options }: ChosenOptions): Promise<void> {
  if (options.kv !== undefined && logged.kv === undefined) setNamedBuiltIns(["raft", "kv"]);
  else if (namesCode(options) || (await nearbyCode(process.cwd()))) setNamedBuiltIns(["raft"]);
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

/** The package may have been deleted instead, and another may have a test of the same name. */
function movedNotice({ options, test }: LogHeader, moved: string): Notice {
  const text =
    `the log's package '${options.go}' does not exist, so ${test} runs in '${moved}'; if it ` +
    `has moved there, correct "go" in the log's 'external:' line`;
  return { text, qualifies: "limits" };
}

/** Returns every setting that a log decides, with paths from the current directory. */
function loggedSettings({ options }: LogHeader, paths: LogPaths): Partial<Options> {
  const { raft, kv, tests, go, before } = options;
  // If the log has none, these come from the configuration, because they change no event.
  const open = (name: OptionName) =>
    scopes[name].role === "setup" || (name === "timeout" && !isExternal(options));
  const decided = namesWithRole(settingRoles).filter(
    (name) => !open(name) && (scopes[name].roleIn?.includes(subjectKind(options)) ?? true),
  );
  const local = go && paths.goPackage(go);
  const buildsIn = go && local !== normalize(go) && relative(".", paths.workingDirectory);
  return {
    ...pickOptions(defaultOptions, decided),
    ...options,
    raft: raft && paths.file(raft),
    kv: kv && paths.file(kv),
    tests: tests?.map(paths.file),
    go: local,
    ...(before && buildsIn && { before: `cd ${shellWord(buildsIn)} && ${before}` }),
  };
}

/** Applies the command line to a log, whose kind of tests no option can change. */
function forLog(logged: Partial<Options>, chosen: ChosenOptions): ChosenOptions {
  const { options } = chosen;
  const hasProfile = chosen.given.includes("coverprofile") && logged.go !== undefined;
  const given = chosen.given.concat(hasProfile ? "coverage" : []);
  const all = withOverrides(logged, { ...chosen, given });
  const go = logged.go && all.options.go;
  const subject = subjectKind({ go, exec: logged.exec, clock: all.options.clock });
  // Another clock may leave settings of the log without effect, too.
  const isOtherClock = given.includes("clock") && options.clock !== logged.clock;
  const lost = isOtherClock ? (Object.keys(settingsOf(logged)) as OptionName[]) : [];
  const kept = forSubject({ ...all, given: [...given, ...lost] }, subject);
  return { ...kept, given: kept.given.filter((name) => given.includes(name)) };
}
