// The program: parses the command line and loads the command that it names.

import { translateGoTestFlags } from "@raft-stress/go/flags";
import {
  type CommandKind,
  flagsOf,
  judging,
  longHelp,
  longName,
  type OptionName,
  type OptionSpec,
  optionNames,
  optionTable,
  scopes,
  shortHelp,
  summaryOf,
} from "@raft-stress/options";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { ownVersion } from "@raft-stress/system/installation";
import { Command, Option } from "commander";
import { commandModules } from "./commands/modules.ts";
import { type CommandSpec, commands, nameOf } from "./commands/table.ts";
import { expectReports } from "./reporter/early-end.ts";
import { describeError } from "./terminal/error-text.ts";

type Perform = (command: Command, isHelp?: boolean) => Promise<void>;

function buildProgram(perform: Perform, args: readonly string[]): Command {
  const program = new Command("raft-stress");
  program
    .argument("[TEST...]")
    .version(ownVersion(), "-V, --version", "Print the version.")
    .helpOption("-h, --help", "Print the help.")
    .helpCommand(false)
    .exitOverride()
    .configureOutput({ outputError() {} });
  for (const name of optionNames) addOption(program, name);
  program.action(() => perform(program));
  // Next to options, as in `--go . completion`, `help` and `completion` select tests instead.
  const hasOptions = args.some((word) => /^-(?!h$|-help$)/.test(word));
  for (const spec of commands) if (!(spec.isHelp && hasOptions)) addCommand(program, spec, perform);
  const summaries = () => commands.map((it) => [nameOf(it), summaryOf(it.description)] as const);
  program.helpInformation = () => (args.includes("--help") ? longHelp(summaries()) : shortHelp);
  return program;
}

/**
 * The root program parses the general options for all commands. Each command's help shows only
 * those that apply to it.
 */
function addCommand(program: Command, spec: CommandSpec, perform: Perform): void {
  const command = program.command(spec.syntax).description(spec.description);
  command.action(() => perform(command, spec.isHelp));
  if (spec.usage !== undefined) command.usage(spec.usage);
  for (const [flags, text] of Object.entries(spec.flags ?? {}))
    command.option(flags, text, (value: string | undefined, before: unknown) => {
      if (value !== undefined && before !== undefined)
        warn(`${flags.split(" ")[0]} takes one value, so '${value}' replaces '${before}'`);
      return value;
    });
  const generalOptions = () =>
    optionNames
      .filter((name) => scopes[name].commands.some((each) => each === nameOf(spec)))
      .map((name) => {
        const text = spec.options?.[name] ?? `${summaryOf(optionTable[name].description)}.`;
        return new Option(flagsOf(name), text);
      });
  command.configureHelp({ visibleOptions: () => [...command.options, ...generalOptions()] });
  if (spec.guide) command.addHelpText("after", `\nThe guide: raft-stress help ${spec.guide}`);
}

function addOption(program: Command, name: OptionName): void {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  // With `--no-NAME` alone, Commander would set the option to true when it is not given.
  if (spec.default === true) program.option(`--${longName(name)}`);
  const option = new Option(flagsOf(name));
  if (spec.isList)
    option.argParser<string>((text, before) => (before === undefined ? text : `${before},${text}`));
  if (spec.isCounted) option.argParser<number>((_, count = 0) => count + 1);
  program.addOption(option);
  if (spec.oppositeLetter !== undefined)
    program.option(`-${spec.oppositeLetter}, --no-${longName(name)}`);
}

const warn = (line: string) => process.stderr.write(`raft-stress: ${line}\n`);

/** A command that only describes raft-stress has the default options. */
async function optionsOf(
  program: Command,
  command: Command,
  args: readonly string[],
  kind?: CommandKind,
) {
  const words = command.args;
  if (kind === undefined)
    return { chosen: (await import("@raft-stress/options/complete")).completeOptions([]), words };
  const { readOptions } = await import("./commands/read-options.ts");
  return readOptions({ kind, values: program.opts(), words, args }, warn);
}

/** Executes the command in `process.argv`. Returns its exit status, or throws what ended it. */
export async function runProgram(): Promise<number> {
  // `$(cat FILE)` keeps the byte order mark and the last carriage return of a file from Windows.
  const given = process.argv.slice(2).map((word) => word.replace(/^\uFEFF|\r$/g, ""));
  const described = given[0] === "help" && commands.map(nameOf).find((name) => name === given[1]);
  if (given[0] === "help" && given.length === 2 && /^-(?!h$|-help$)/.test(given[1]!))
    return (await import("./commands/help.ts")).describeFlag(given[1]!);
  let args = given;
  let status: number = exitCodes.passed;
  let hasOptions = false;
  const perform: Perform = async (command, isHelp) => {
    const kind = command === program ? "run" : (command.name() as CommandKind);
    const { chosen, words } = await optionsOf(program, command, args, isHelp ? undefined : kind);
    hasOptions = true;
    if (writesReports(kind, args)) expectReports(chosen.options);
    // A command that executes or judges runs may add notices, so it prints all of them itself.
    const reportsNotices = [...judging, "bisect", "compare"].includes(kind);
    if (!reportsNotices) for (const { text } of chosen.notices) warn(text);
    const action = await commandModules[command.name()]!();
    status = await action.run(words, chosen, command.opts());
  };
  let program: Command;
  try {
    args = described ? [described, "--help"] : [...translateGoTestFlags(given, warn)];
    program = buildProgram(perform, args);
    await program.parseAsync(args, { from: "user" });
  } catch (error) {
    const isMistake = describeError(error).exitCode !== exitCodes.passed;
    if (isMistake && !hasOptions) await expectReportsDespiteMistake(args);
    throw error;
  }
  return status;
}

/** A replay in a debugger has no reports. */
function writesReports(command: string, args: readonly string[]): boolean {
  const isDebugged = args.some((word) => /^--(?:step$|break-at\b)/.test(word));
  return judging.some((each) => each === command) && !isDebugged;
}

async function expectReportsDespiteMistake(args: readonly string[]): Promise<void> {
  const program = buildProgram(async () => {}, args);
  // This skips unknown options. The last option takes the empty word if its value is missing.
  const [first] = program.parseOptions([...args, ""]).operands;
  const command = commands.map(nameOf).find((name) => name === first) ?? "run";
  if (!writesReports(command, args)) return;
  const { readDestinations } = await import("./commands/destinations.ts");
  expectReports(await readDestinations(program.opts()));
}
