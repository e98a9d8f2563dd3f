// By default, pytest, vitest and `go test` do not name their passing tests, and Go does not even
// run them again. These extra arguments and variables change that, and nothing else.
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { readLines } from "@raft-stress/system/files";
import { execa } from "execa";
import { directoriesUpToRoot } from "../../../results/fingerprint/project.ts";

/** Returns the variables for a command that evidently starts pytest. */
export function pytestVariables(command: string): Readonly<Record<string, string>> {
  // A shell command may pipe the output to a program that expects the default format.
  return /\bpytest\b/.test(command) && !/[|>]|\{junit\}/.test(command) ? verbosePytest() : {};
}

/**
 * Unlike -v, this setting does not change assertion messages. It has no effect before pytest 8.1.
 */
function verbosePytest() {
  return { PYTEST_ADDOPTS: `-o verbosity_test_cases=1 ${process.env.PYTEST_ADDOPTS ?? ""}`.trim() };
}

/** Returns the variables that reach pytest and `go test` behind any script. */
export async function namingVariables(cwd: string): Promise<Readonly<Record<string, string>>> {
  // The variable replaces the flags of `go env -w`.
  const { stdout = "" } = await execa("go", ["env", "GOFLAGS"], { cwd, reject: false });
  return { ...verbosePytest(), GOFLAGS: `${stdout} -v`.trim() };
}

/**
 * Returns a variable with which no `go test` finds a result in its cache, whose key includes
 * GODEBUG. Go ignores settings that it does not know. `-count=1` in GOFLAGS would replace the flags
 * of `go env -w`, be lost if a script sets GOFLAGS, and break a Makefile's `go build $(GOFLAGS)`.
 */
export function withoutGoCache(): Readonly<Record<string, string>> {
  const { GODEBUG } = process.env;
  return { GODEBUG: `${GODEBUG ? `${GODEBUG},` : ""}raftstressrun=${randomUUID()}` };
}

const launcher = new RegExp(
  /^(?:.*[\\/])?(?:node|npx|pnpm|yarn|bunx|env|python[\d.]*)(?:\.cmd|\.exe)?$/.source +
    /|^(?:exec|--yes|-[ym]|\w+=.*)$/.source,
);

const programIndex = (words: readonly string[]) => words.findIndex((word) => !launcher.test(word));

/** Returns what a command starts, such as `vitest` for `npx vitest run`, or `go test`. */
export function programOf(words: readonly string[]): string {
  const [path = "", next] = words.slice(programIndex(words));
  const name = path.replace(/^.*[\\/]/, "").replace(/(?:\.(?:mjs|cmd|exe|bat)|@[\w.]+)$/, "");
  return name === "go" && next === "test" ? "go test" : name;
}

/** Adds arguments to a command that starts a runner itself. They appear in the `exact:` line. */
export function withRunnerArguments(
  words: readonly string[],
  directory: string,
): readonly string[] {
  if (programOf(words) !== "go test") return [...words, ...vitestArguments(words, directory)];
  // The user's flags come later, and so take precedence, but -C must be the first.
  const first = programIndex(words) + 2;
  const index = first + (words[first] === "-C" ? 2 : Number(words[first]?.startsWith("-C=") ?? 0));
  // With -count, Go does not store the output of every run either.
  const count = process.env.GOFLAGS?.includes("-count") ? [] : ["-count=1"];
  return words.toSpliced(index, 0, "-v", ...count);
}

/** Returns arguments for a command that starts vitest itself, unless the user chose reporters. */
export function vitestArguments(words: readonly string[], directory: string): readonly string[] {
  if (programOf(words) !== "vitest") return [];
  const configurations = directoriesUpToRoot(directory).flatMap((dir) =>
    ["vitest", "vite"].flatMap((name) =>
      ["ts", "mts", "cts", "js", "mjs", "cjs"].map((ext) => join(dir, `${name}.config.${ext}`)),
    ),
  );
  const mayHaveReporters =
    words.some((word) => /^(?:--reporter|--config|--root|(?:-c|-r|--)$)/.test(word)) ||
    configurations.flatMap(readLines).some((line) => line.includes("reporters"));
  return mayHaveReporters ? [] : ["--reporter=verbose"];
}
