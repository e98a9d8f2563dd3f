// Reads the options of a command from all sources, and adds the code to test if none names it.

import { existsSync } from "node:fs";
import { impliedGo } from "@raft-stress/go/paths";
import type { CommandKind } from "@raft-stress/options";
import {
  builtIn,
  type CommandLine,
  chooseCode,
  chooseRaft,
  commandLineSource,
  completeOptions,
  configSources,
  environmentSource,
  kindOfCode,
  misspeltVariables,
  nearbyCode,
  type OptionSource,
  type RawOptions,
  setNamedBuiltIns,
  severalSubjects,
} from "@raft-stress/options";
import type { Candidate } from "@raft-stress/runner";
import type { ChosenOptions } from "@raft-stress/runner/settings";

interface ParsedCommand {
  readonly kind: CommandKind;
  readonly values: RawOptions;
  /** The arguments that are no options, and all arguments. */
  readonly words: readonly string[];
  readonly args: readonly string[];
}

/** Returns the options of a command, and the arguments that remain. Throws UserError. */
export async function readOptions(
  command: ParsedCommand,
  warn: (line: string) => void,
): Promise<{ readonly chosen: ChosenOptions; readonly words: readonly string[] }> {
  const { kind, words, args } = command;
  for (const warning of misspeltVariables(process.env)) warn(warning);
  const sources = await allSources(command.values);
  const firstValue = (name: "raft" | "kv") => sources.find((it) => it.values[name])?.values[name];
  setNamedBuiltIns((["raft", "kv"] as const).filter((name) => firstValue(name) === builtIn));
  const first = firstTestArgument(command);
  const line = { cwd: process.cwd(), args, patterns: words.slice(first) };
  const found = first === undefined ? undefined : await impliedCode(sources, line);
  if (found === undefined) return { chosen: completeOptions(sources, kind), words };
  const [path, ...packages] = found.paths;
  return {
    chosen: completeOptions([commandLineSource({ [found.option]: path }), ...sources], kind),
    words: [...words.slice(0, first), ...packages, ...(found.patterns ?? line.patterns)],
  };
}

async function allSources(values: RawOptions): Promise<readonly OptionSource[]> {
  const sources = [commandLineSource(values), environmentSource(process.env)];
  // --config and --profile are needed before the configuration file can be read.
  const { config, profile } = completeOptions(
    sources.map((source) => {
      const { config, profile } = source.values;
      return { ...source, values: { config, profile } };
    }),
  ).options;
  return [...sources, ...(await configSources(config, profile, process.cwd()))];
}

/** Returns the position of a command's TEST arguments; undefined if it needs no subject. */
function firstTestArgument({ kind, words, args }: ParsedCommand): number | undefined {
  // After `--`, bisect gets the command to test.
  if (kind === "bisect") return args.includes("--") ? undefined : 2;
  const isSeedAndTest = words.length === 2 && !words.some((word) => existsSync(word));
  if (kind === "replay") return isSeedAndTest ? 1 : undefined;
  return ["run", "list", "serve"].includes(kind) ? 0 : undefined;
}

/** Returns the code that the arguments or the current directory add to the options. */
async function impliedCode(
  sources: readonly OptionSource[],
  line: CommandLine,
): Promise<(Candidate & { readonly patterns?: readonly string[] }) | undefined> {
  const naming = sources.filter(({ values }) => kindOfCode(values) !== undefined);
  const [decisive] = naming;
  const kind = decisive && kindOfCode(decisive.values);
  if (decisive === undefined || (kind === "go" && !decisive.isCommandLine)) {
    const implied = impliedGo(line.patterns, line.cwd);
    if (implied) return { option: "go", paths: [implied.go], patterns: implied.others };
  }
  if (decisive === undefined) return chooseCode(line);
  if (decisive.directory !== undefined) await checkNoNearerCode(decisive.values, line);
  const hasOnlyTests = naming.every(({ values }) => (values.raft ?? values.kv) === undefined);
  return kind === "script" && hasOnlyTests ? chooseRaft(line) : undefined;
}

/** Throws UserError if a parent directory configures a Raft, but the user is in Go code. */
async function checkNoNearerCode({ raft, kv }: RawOptions, line: CommandLine): Promise<void> {
  if ((raft ?? kv) === undefined) return;
  const found = await nearbyCode(line.cwd, line.patterns);
  const packages = found?.fitting.filter(({ option }) => option === "go") ?? [];
  if (found?.root !== line.cwd || packages.length === 0) return;
  const configured = { option: raft ? "raft" : "kv", paths: [String(raft ?? kv)] } as const;
  throw severalSubjects([...packages, configured], line);
}
