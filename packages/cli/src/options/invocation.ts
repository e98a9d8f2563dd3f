import { existsSync, readFileSync, realpathSync } from "node:fs";
import { basename, delimiter, dirname, join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { packageRoot } from "../bundles.ts";
import { formatDuration } from "./durations.ts";
import { parseInvariants } from "./invariant-names.ts";
import { shellWord, userShell } from "./shell.ts";
import type { OptionSpec } from "./spec.ts";
import { longName, type OptionName, type Options, optionTable } from "./table.ts";

/** Returns the shell command that starts this program from the current directory. */
export function programCommand(): string {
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
  return `node ${shellWord(script.replaceAll(sep, "/"))}`;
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
  const directories = (process.env.PATH ?? "")
    .split(delimiter)
    // Package managers add these only while they run a script.
    .filter((directory) => directory !== "" && !/node_modules[\\/]\.bin[\\/]?$/.test(directory));
  return directories.some(
    (directory) =>
      resolve(directory) === dirname(script) || sameFile(join(directory, "raft-stress"), script),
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

/** Formats the named options as command-line arguments, omitting those with default values. */
export function formatOptions(options: Partial<Options>, ...names: readonly OptionName[]): string {
  return names
    .filter((name) => options[name] !== optionTable[name].default)
    .map((name) => {
      const spec: OptionSpec<unknown, unknown> = optionTable[name];
      const flag = spec.letter === undefined ? `--${longName(name)}` : `-${spec.letter}`;
      if (spec.argument === undefined) return ` ${flag}`;
      const value = options[name];
      const text = name === "timeout" ? formatDuration(value as number) : String(value);
      const isAll = name === "skipInvariants" && text === String(parseInvariants("all"));
      return ` ${flag} ${shellWord(isAll ? "all" : text)}`;
    })
    .join("");
}

/**
 * Returns a function that builds the command line to repeat one run of an external test. A command
 * with `{iter}` is replayed from its log, because the seed does not encode the iteration number.
 */
export function externalReplayFor(
  options: Partial<Options>,
  runs = 1,
): (test: string, seed: string, log?: string) => string {
  const start = programCommand();
  const { exec } = options;
  const optionText =
    exec === undefined
      ? formatOptions(
          options,
          "go",
          "clock",
          "engine",
          "race",
          "tags",
          "testArgs",
          "coverage",
          "goNames",
          "plan",
          "workloads",
          "assertions",
          "schedules",
          "slowLines",
          "maxStall",
          "startTime",
          "skipInvariants",
        )
      : formatOptions(options, "exec", "shell", "failOnFlaky");
  const limit = formatOptions(options, "timeout");
  return (test, seed, log) => {
    if (log !== undefined && exec?.includes("{iter}")) return replayOfLog(log);
    return withTest(`${start}${optionText}`, test, `--seed ${shellWord(seed)} -n ${runs}${limit}`);
  };
}

export function replayOfLog(log: string): string {
  return `${programCommand()} replay ${shellWord(log)}`;
}

/** Returns the command line that runs a test on a user's Raft. */
export function testCommandFor(
  option: "go" | "kv" | "raft" | "tests",
  file: string,
  test = "",
): string {
  return `${programCommand()} --${option} ${shellWord(file)} ${test}`.trimEnd();
}

/** Returns the command line that runs the built-in tests with these options. */
export function runCommand(
  patterns: readonly string[],
  options: Pick<Options, "iter" | "workers" | "raft" | "kv" | "tests" | "race" | "skipInvariants">,
): string {
  const optionText = formatOptions(
    options,
    "iter",
    "workers",
    "race",
    "raft",
    "kv",
    "tests",
    "skipInvariants",
  );
  return `${[programCommand(), ...patterns.map((word) => shellWord(word))].join(" ")}${optionText}`;
}

/** Returns a function that builds the command line to repeat one run of a built-in test. */
export function replayCommandFor(options: Options): (test: string, seed: string) => string {
  const start = programCommand();
  const optionText = formatOptions(
    options,
    "raft",
    "kv",
    "tests",
    "clock",
    "race",
    "checkDeterminism",
    "skipInvariants",
  );
  return (test, seed) => withTest(start, test, `--seed ${shellWord(seed)} -n 1${optionText}`);
}

/** Returns the version of this package. */
export function ownVersion(): string {
  const manifest = readFileSync(new URL("package.json", packageRoot), "utf8");
  return (JSON.parse(manifest) as { readonly version: string }).version;
}
