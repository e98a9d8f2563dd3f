import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { CommandLine, RepeatCommand } from "@raft-stress/runner";
import { commitCopy } from "@raft-stress/system/commit-copy";
import { packageRoot } from "@raft-stress/system/installation";
import { pathsOnPath, withSlashes } from "@raft-stress/system/paths";
import { shellWord, userShell } from "@raft-stress/system/shell";
import { differingOptions, namesWithRole, pickOptions, scopes, settingsOf } from "./scopes.ts";
import type { OptionSpec } from "./spec.ts";
import { subjectTypeOf } from "./subjects.ts";
import { builtIn, flagOf, longName, type OptionName, type Options, optionTable } from "./table.ts";

/** Returns the shell command that starts this program from the current directory. */
export function programCommand(): string {
  const copy = commitCopy();
  if (copy !== undefined) return copy.program;
  // By default, Windows PowerShell refuses the scripts that npm installs for commands.
  const runsScripts = userShell() !== "powershell";
  if (process.env.npm_command === "exec" && runsScripts) return "npx raft-stress";
  const script = process.argv[1] ?? "";
  const name = basename(script);
  // The script can be another program that imports this file, such as a test runner.
  const isRaftStress = name.startsWith("raft-stress");
  const launcher = checkoutLauncher();
  if (launcher !== undefined && (!isRaftStress || name === "raft-stress.mjs")) return launcher;
  if (!isRaftStress) return "raft-stress";
  const path = relative(process.cwd(), script);
  if (process.platform !== "win32") return isOnPath(script) ? "raft-stress" : asCommand(path);
  // For a global install, npm puts the command's shim next to the node_modules directory.
  const shim = fileURLToPath(new URL("../../raft-stress.cmd", packageRoot));
  return runsScripts && existsSync(shim) ? "raft-stress" : withNode(path);
}

/**
 * Returns a command that works in all Windows shells, which accept forward slashes in a script's
 * path.
 */
function withNode(script: string): string {
  return `node ${shellWord(withSlashes(script))}`;
}

/** Returns the launcher at the root of the repository; undefined for an installed package. */
function checkoutLauncher(): string | undefined {
  const root = fileURLToPath(packageRoot);
  if (!existsSync(join(root, "pnpm-workspace.yaml")) || !existsSync(join(root, "raft-stress")))
    return undefined;
  const path = relative(process.cwd(), root);
  // A batch file such as raft-stress.cmd would have its arguments parsed a second time.
  if (process.platform === "win32") return withNode(join(path, "scripts", "launch.mjs"));
  return isOnPath(join(root, "raft-stress")) ? "raft-stress" : asCommand(join(path, "raft-stress"));
}

function isOnPath(script: string): boolean {
  return (
    pathsOnPath("raft-stress")
      // Package managers add these only while they run a script.
      .filter((path) => !/node_modules[\\/]\.bin$/.test(dirname(path)))
      .some((path) => resolve(dirname(path)) === dirname(script) || sameFile(path, script))
  );
}

function sameFile(one: string, other: string): boolean {
  return existsSync(one) && existsSync(other) && realpathSync(one) === realpathSync(other);
}

/** Prefixes a name that has no slash with ./, because a shell would search the PATH for it. */
function asCommand(path: string): string {
  return shellWord(path.includes("/") ? path : `./${path}`);
}

/**
 * Inserts a test name into a command line. A name that looks like an option goes last, after `--`.
 */
export function withTest(start: string, test: string, end: string): string {
  const name = shellWord(test);
  if (test.startsWith("-")) return `${start} ${end} ${shellWord("--")} ${name}`;
  return `${start} ${name} ${end}`;
}

/** Returns an option's value as it is typed. */
export function valueText(name: OptionName, value: unknown): string {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  return spec.format?.(value) ?? String(value);
}

/** Formats options as arguments, each after a space. Those with default values are omitted. */
export function formatOptions(options: Partial<Options>): string {
  return (Object.keys(options) as OptionName[])
    .filter((name) => options[name] !== undefined && options[name] !== optionTable[name].default)
    .map((name) => {
      const { letter, argument } = optionTable[name];
      if (options[name] === false) return ` --no-${longName(name)}`;
      const flag = letter === undefined ? flagOf(name) : `-${letter}`;
      return ` ${flag}${argument ? ` ${shellWord(valueText(name, options[name]))}` : ""}`;
    })
    .join("");
}

let namedBuiltIns: readonly ("raft" | "kv")[] = [];

/**
 * Makes printed commands name the built-in code, where they would otherwise test the user's. Like
 * the current directory, on which that depends, this holds for the whole process.
 */
export function setNamedBuiltIns(names: typeof namedBuiltIns): void {
  namedBuiltIns = names;
}

function builtInArguments(options: Partial<Options>): string {
  const names = subjectTypeOf(options).usesProcesses
    ? []
    : namedBuiltIns.filter((name) => !options[name]);
  return names.map((name) => ` ${flagOf(name)} ${builtIn}`).join("");
}

/** Describes one option for a sentence: `--timeout 5s`, or `no --timeout`. */
export function describeOption(options: Partial<Options>, name: OptionName): string {
  const value = options[name] ?? optionTable[name].default;
  if (value === false && optionTable[name].default) return `--no-${longName(name)}`;
  if (value === undefined || value === false) return `no ${flagOf(name)}`;
  return `${flagOf(name)}${value === true ? "" : ` ${shellWord(valueText(name, value))}`}`;
}

/**
 * Returns a function that builds the command line to repeat a run. It replays the log if the seed
 * is not enough: for a command with `{iter}`, or one that runs in another `directory` or commit.
 */
export function replayCommandFor(
  options: Partial<Options>,
  runs = 1,
  directory = process.cwd(),
): RepeatCommand {
  const { timeout, ...settings } = settingsOf(options);
  const program = programCommand();
  const code = builtInArguments(options) + formatOptions(settingsOf(options, ["code", "setup"]));
  const rest = formatOptions(settingsOf(settings, ["run"]));
  const { usesProcesses, commandUses } = subjectTypeOf(options);
  const [start, end] = usesProcesses ? [code + rest, ""] : ["", code + rest];
  const isElsewhere = directory !== process.cwd() || commitCopy() !== undefined;
  const needsLog = commandUses?.(options, "iteration") || isElsewhere;
  return (test, seed, log) =>
    log !== undefined && needsLog
      ? replayOfLog(log)
      : withTest(
          program + start,
          test,
          `--seed ${shellWord(seed)} -n ${runs}${end}${formatOptions({ timeout })}`,
        );
}

export function replayOfLog(log: string): string {
  return commandForLog("replay", log);
}

/** A command that is printed under --commit stays at that commit. */
export function commandForLog(name: "logs" | "replay", log: string): string {
  const copy = commitCopy();
  return `${programCommand()} ${name} ${shellWord(log)}${copy ? ` --commit ${copy.name}` : ""}`;
}

/** Returns the command line that runs a test on a user's Raft. */
export function testCommandFor(
  option: "go" | "kv" | "raft" | "tests",
  file: string,
  test = "",
): string {
  return `${programCommand()} --${option} ${shellWord(file)} ${test}`.trimEnd();
}

/** Returns the command line that runs tests with the same settings, and new seeds. */
export function runCommand(patterns: readonly string[], options: Options): string {
  const { go, ...settings } = settingsOf(options);
  const words = patterns.map((word) => ` ${shellWord(word)}`).join("");
  const counts = pickOptions(options, ["iter", "workers"]);
  const rest = formatOptions(counts) + builtInArguments(options) + formatOptions(settings);
  return programCommand() + formatOptions({ go }) + words + rest;
}

export const commandLine: CommandLine = {
  subjectTypeOf,
  recorded: settingsOf,
  differences: (before, after) =>
    differingOptions(before, after, namesWithRole(["run"])).map((name) => ({
      before: describeOption(before, name),
      after: describeOption(after, name),
      isCheck: !!scopes[name].isCheck,
    })),
  format: (words = [], options = {}) =>
    [programCommand(), ...words.map((word) => shellWord(word))].join(" ") + formatOptions(options),
  extend: (command, options) => command + formatOptions(options),
  repeat: replayCommandFor,
  forLog: commandForLog,
};
