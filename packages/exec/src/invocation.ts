// Finds the test runners that the command of --exec starts itself.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { simpleCommands } from "@raft-stress/processes";
import { attempt } from "@raft-stress/system/attempt";
import { splitWords } from "./command-line.ts";
import { runners } from "./runners/all.ts";
import type { Runner } from "./runners/runner.ts";

/** Matches the words before the program in `env A=b npx --yes vitest` and `uv run pytest`. */
const launcher =
  /^(?:node|npx|pnpm|yarn|bunx|env|python[\d.]*|uv|poetry|coverage|exec|run|--yes|-[ym]|\w+=.*)$/;
const timeLimit = /^\s*timeout +[\d.]+[smh]? /;

/** Returns the runner that a command without operators starts. */
export function runnerOf(text: string): Runner | undefined {
  const plain = text.replace(timeLimit, "").replaceAll(/\$\([^()]*\)|`[^`]*`|\$|\d?>&\d/g, "");
  const names = (attempt(() => splitWords(plain)) ?? []).map((word) =>
    word.replace(/^[^=]*[\\/]/, "").replace(/(?:\.(?:[cm]?js|cmd|exe|bat)|@[\w.]+)$/, ""),
  );
  const program = names.findIndex((name) => !launcher.test(name));
  // The program of `node --test` is a launcher.
  const started = names.slice(program - Number(names[program]?.startsWith("-"))).join(" ");
  return runners.find(({ command }) => command?.test(started));
}

/** What a command is known to do, without running it. */
export interface Invocation {
  readonly command: string;
  /** The runner that it starts, if it starts nothing else that could be a test. */
  readonly runner: Runner | undefined;
  /** Whether a pipe or a redirection may hide a part of the output. */
  readonly isFiltered: boolean;
  /** Whether `command` is a script of package.json, to which no flags can be added. */
  readonly isScript?: boolean;
}

const copiesOutput = /^\s*(?:tee|cat)\b/;
const prepares = /^\s*(?:(?:cd|export|set|source|\.) |$)/;

export function invocationOf(command: string, directory: string): Invocation {
  const all = simpleCommands(command);
  const own = all.filter(({ text }) => !copiesOutput.test(text) && !prepares.test(text));
  const script = all.length === 1 ? packageScript(command, directory) : undefined;
  const isFiltered = all.some((_, i) => isFilteredAt(all, i));
  if (script !== undefined && !isFiltered) return { ...invocationOf(script, ""), isScript: true };
  return { command, runner: own.length === 1 ? runnerOf(own[0]!.text) : undefined, isFiltered };
}

function isFilteredAt(all: ReturnType<typeof simpleCommands>, index: number): boolean {
  const { text, isPiped } = all[index]!;
  if (/>(?!&)/.test(text.replaceAll(/'[^']*'|"[^"]*"/g, ""))) return true;
  const reader = isPiped ? all[index + 1] : undefined;
  return !!reader && (!copiesOutput.test(reader.text) || isFilteredAt(all, index + 1));
}

export const packageCommand = /^\s*(?:npm|pnpm|yarn) (?:run )?([\w:-]+)(?: --(?= ))?(.*)/;

/** Returns the script of package.json that a command starts, unless it has a pre or post script. */
function packageScript(command: string, directory: string): string | undefined {
  const [, name, rest] = packageCommand.exec(command) ?? [];
  const isInThisPackage = directory !== "" && (rest === "" || command.includes(`${name} -- `));
  if (name === undefined || !isInThisPackage) return undefined;
  const read = () => JSON.parse(readFileSync(join(directory, "package.json"), "utf8")).scripts;
  const { [name]: script, [`pre${name}`]: pre, [`post${name}`]: post } = attempt(read) ?? {};
  return typeof script === "string" && !pre && !post ? script + rest : undefined;
}

/** Returns a command in which `change` has edited each start of a runner whose output is shown. */
export function withRunners(command: string, change: (text: string, runner: Runner) => string) {
  const all = simpleCommands(command);
  const edited = all.map(({ text, end }, i) => {
    const runner = isFilteredAt(all, i) ? undefined : runnerOf(text);
    return (runner ? change(text, runner) : text) + end;
  });
  return edited.join("");
}
