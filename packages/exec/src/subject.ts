import { statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import type { SessionRequest, Subject, TestSubject } from "@raft-stress/runner";
import type { Hashes } from "@raft-stress/runner/results";
import {
  contentOf,
  hasCodeName,
  hashesOf,
  isCode,
  ownEntriesOf,
  Project,
  runnerVariables,
  shortHash,
  trackedFiles,
  variablesIn,
} from "@raft-stress/runner/results";
import type { Settings } from "@raft-stress/runner/settings";
import { projectTexts } from "@raft-stress/runner/stages";
import { askGit } from "@raft-stress/system/git";
import { withSlashes } from "@raft-stress/system/paths";
import { openExec } from "./exec-command.ts";

/** A command of --exec. Its runs cannot be repeated exactly, so it has few abilities. */
export const execSubject: Subject = {
  open: (opened) => openExec(opened, opened.options.exec!),
  locate: (_, { workingDirectory }, given) =>
    given.includes("exec") ? {} : { directory: workingDirectory },
  checkout: { describe, programsIn, variablesOf },
};

/** Splits a command into words, expanding variables such as `$PWD`. */
function commandWords(command: string): readonly string[] {
  const values: NodeJS.ProcessEnv = { ...process.env, PWD: "." };
  return command
    .replaceAll(/(?<=\s|^)~(?=\/)/g, "$HOME")
    .replaceAll(/\$(?:(\w+)|\{(\w+)\}|\(pwd\))["']?/g, (_, a, b) => values[a ?? b ?? "PWD"] ?? "")
    .split(/[\s'";&|()<>=]+/);
}

/**
 * Returns the scripts and programs that a command may start by path, including those in
 * `./{test}.sh` and `cd sub && ./run`, and untracked code. On the same machine, any change to them
 * counts as an edit.
 */
function programsIn(directory: string, { exec }: Settings): Hashes {
  const tokens = commandWords(exec!);
  const directories = [".", ...tokens.filter((_, i) => tokens[i - 1] === "cd")];
  const expanded = (name: string) => {
    const [start, end] = basename(name).split("{test}") as [string, string?];
    if (end === undefined) return name;
    return ownEntriesOf(resolve(directory, dirname(name)))
      .filter((entry) => entry.name.startsWith(start) && entry.name.endsWith(end))
      .map((entry) => join(dirname(name), entry.name));
  };
  const entries = tokens
    .filter((word) => word !== "{test}")
    .flatMap((word) => (isAbsolute(word) ? word : directories.map((dir) => join(dir, word))))
    .flatMap(expanded)
    .flatMap((name) => {
      const path = resolve(directory, name);
      const content = contentOf(path);
      const isProgram = content && (isCode(path) || statSync(path).mode & 0o111);
      return isProgram ? [[withSlashes(name), shortHash(content)]] : [];
    });
  // Git does not know new code yet. Without Git, that is all code.
  const listed = askGit(directory, "ls-files", "-z", "--others", "--exclude-standard", ":/");
  const others = listed?.split("\0").map((name) => join(directory, name));
  const untracked = (others ?? new Project(directory).files).filter(hasCodeName);
  return { ...hashesOf(directory, untracked), ...Object.fromEntries(entries) };
}

/** Returns the scripts that a command names, and the files that Git tracks in its repository. */
async function describe({ options, directory }: SessionRequest): Promise<TestSubject> {
  const command = options.exec!;
  const tokens = commandWords(command).filter((word) => !isAbsolute(word));
  const scripts = tokens.map((word) => resolve(directory, word)).filter(isCode);
  return {
    files: hashesOf(directory, scripts),
    tracked: await trackedFiles(directory, ":/"),
    variables: variablesIn([command, ...scripts.map(contentOf)]),
    traits: {},
    directories: [directory],
    patterns: [],
  };
}

const configuration = /(?:^|\/)(?:package\.json|\.env[^/]*)$|\.(?:[jt]sx|ya?ml|toml|ini|cfg)$/;

function variablesOf({ exec }: Partial<Settings>, root: string, files: Hashes): Hashes {
  const isScript = (name: string) =>
    !/\.[^/]*$/.test(name) && contentOf(join(root, name))?.indexOf("#!") === 0;
  const mayRead = (name: string) => hasCodeName(name) || configuration.test(name) || isScript(name);
  function* texts() {
    yield exec;
    yield* projectTexts(root, files, mayRead);
  }
  return variablesIn(texts(), runnerVariables);
}
