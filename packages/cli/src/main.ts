// The program: parses the command line and loads the command that it names.
import { Command, Option, type OptionValues } from "commander";
import type { RawOptions } from "./options/complete.ts";
import { translateGoTestFlags } from "./options/go-test-flags.ts";
import { ownVersion } from "./options/invocation.ts";
import {
  argumentText,
  defaultText,
  longName,
  type OptionName,
  type OptionSpec,
  type Options,
  optionGroups,
  optionTable,
} from "./options/table.ts";
import { explain } from "./terminal/error-text.ts";
import { exitCodes, UserError } from "./terminal/exit-codes.ts";
import { exit, watchForClosedPipe } from "./terminal/output.ts";

/** A module of commands/. */
interface Action {
  /** `given`: the unparsed command-line options. Returns the exit status. */
  run(words: readonly string[], options: Options, given: OptionValues): Promise<number>;
}

const examples = `
Examples:
  raft-stress                                  all tests of the Raft lab, 10 runs each
  raft-stress TestBackup2B -n 50 -p 4          one test, 50 runs, 4 at a time
  raft-stress 2A 2B Figure8 -n 100             parts, and tests that match a pattern
  raft-stress 2X -n 100 -p 4                   tests with faults that the lab never causes
  raft-stress 2B 2C -r -n 500                  adversarial scheduling
  raft-stress Churn2C --until 1%@95%           until the failure rate is shown to be below 1%
  raft-stress 2C -l --for 8h                   as many runs as fit into 8 hours
  raft-stress --raft my-raft.ts 2A             your own Raft
  raft-stress --go src/raft 2B -n 50 -p 2 -r   a Go lab, with more and longer delays
  raft-stress --go ./... -short -count=50      all packages of a module, with flags of go test
  raft-stress --exec './flaky.sh {seed}' -p 4  any command that passes with exit status 0

Exit status:
  0    all runs passed
  1    a run failed
  2    wrong usage
  3    the implementation or command cannot be started
  4    no test matched
  5    a test has no finished run, or --until or --require was not reached
  6    --history: a new cause, or a higher failure rate
  74   a result could not be written, or not all runs could be made
  130  interrupted`;

function buildProgram(
  perform: (load: () => Promise<Action>, command: Command) => Promise<void>,
): Command {
  const program = new Command("raft-stress");
  program
    .description(
      "Runs the tests of the MIT Raft labs many times on simulated time, and reports how often " +
        "they fail and why.",
    )
    .usage("[TEST...] [options]")
    .argument(
      "[TEST...]",
      "names, parts (2A, 3A), globs or regular expressions (default: all tests of the lab)",
    )
    .version(ownVersion(), "-V, --version", "Print the version.")
    .helpOption("-h, --help", "Print this help.")
    .helpCommand(false)
    .addHelpText("after", examples)
    .configureHelp({ showGlobalOptions: true })
    .exitOverride()
    .configureOutput({ outputError() {} });
  for (const [group, options] of Object.entries(optionGroups))
    for (const name of Object.keys(options) as OptionName[]) addOption(program, name, group);
  program.action(() => perform(() => import("./commands/run.ts"), program));
  const add = (usage: string, load: () => Promise<Action>) => {
    const command = program.command(usage);
    return command.action(() => perform(load, command));
  };
  add("list [PATTERN...]", () => import("./commands/list.ts")).description("List the tests.");
  add("replay [WORD...]", () => import("./commands/replay.ts"))
    .description("Repeat the run of a log, or the run with a seed.")
    .usage("LOG | SEED TEST")
    .option(
      "--break-at [EVENT]",
      "Stop in a debugger before this event, in your code. For Go, by default at the failure.",
    )
    .option("--step", "Print the run event by event, with what changed.");
  add("report [DIR]", () => import("./commands/report.ts")).description(
    "Open the report of failed runs in DIR, by default the newest report.",
  );
  add("logs <LOG>", () => import("./commands/logs.ts"))
    .description("Show the trace of a log with a column for each server.")
    .option("--around <EVENT>", "Only the 20 events before and after this one.")
    .option("--servers <LIST>", "Only these servers: 0,2.")
    .option("--topics <LIST>", "Only these topics: VOTE,LEAD.");
  add("merge DIR...", () => import("./commands/merge.ts")).description(
    "Combine the results of all shards (--shard).",
  );
  add("serve [TEST...]", () => import("./commands/serve.ts")).description(
    "Run the tests on all machines that run `raft-stress worker`.",
  );
  add("worker", () => import("./commands/worker.ts")).description(
    "Make runs for `raft-stress serve`, -p at a time, until interrupted.",
  );
  add("history [FILE]", () => import("./commands/history.ts")).description(
    "Show failure rates over commits, from the file of --history.",
  );
  add("bisect <GOOD> <BAD> [TEST...]", () => import("./commands/bisect.ts"))
    .description(
      "Find the commit that raised a failure rate. A command after -- is run as the test.",
    )
    .usage("GOOD BAD [TEST...] [options] [-- COMMAND...]");
  add("compare <A> <B> [TEST...]", () => import("./commands/compare.ts")).description(
    "Compare the failure rates of two Rafts, or of two --output directories.",
  );
  add("init [FILE]", () => import("./commands/init.ts")).description(
    "Write an empty Raft with hints to FILE (default: my-raft.ts), with --kv an empty service.",
  );
  return program;
}

function addOption(program: Command, name: OptionName, group: string): void {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  const long = longName(name);
  const preset = defaultText(spec);
  const sentence = preset === undefined ? spec.sentence : `${spec.sentence} (default: ${preset})`;
  const add = (flags: string, text: string) => {
    const option = new Option(flags, text).helpGroup(`${group}:`);
    program.addOption(option);
    return option;
  };
  if (spec.default === true) {
    // With `--no-NAME` alone, Commander would set the option to true when it is not given.
    add(`--${long}`, "").hideHelp();
    add(`--no-${long}`, sentence);
    return;
  }
  const letter = spec.letter === undefined ? "" : `-${spec.letter}, `;
  const option = add(`${letter}--${long}${argumentText(spec)}`, sentence);
  if (spec.isCounted) option.argParser<number>((_, count = 0) => count + 1);
  if (spec.oppositeLetter !== undefined)
    add(`-${spec.oppositeLetter}, --no-${long}`, `Turn --${long} off (default).`);
}

async function readOptions(values: RawOptions): Promise<Options> {
  const { commandLineSource, completeOptions, environmentSource, misspeltVariables } = await import(
    "./options/complete.ts"
  );
  const { configSources } = await import("./options/config-file.ts");
  for (const warning of misspeltVariables(process.env))
    process.stderr.write(`raft-stress: ${warning}\n`);
  const sources = [commandLineSource(values), environmentSource(process.env)];
  // --config and --profile are needed before the configuration file can be read.
  const { config, profile } = completeOptions(
    sources.map((source) => ({ ...source, values: only(source.values, "config", "profile") })),
  ).options;
  return completeOptions([...sources, ...(await configSources(config, profile, process.cwd()))])
    .options;
}

function only(values: RawOptions, ...names: readonly OptionName[]): RawOptions {
  return Object.fromEntries(names.map((name) => [name, values[name]]));
}

async function main(): Promise<number> {
  const warn = (line: string) => process.stderr.write(`raft-stress: ${line}\n`);
  const words = translateGoTestFlags(process.argv.slice(2), warn);
  let status: number = exitCodes.passed;
  const program: Command = buildProgram(async (load, command) => {
    // In the environment or a file, the URL is for these commands and does not disturb others.
    if (program.opts().redis !== undefined && !["serve", "worker"].includes(command.name()))
      throw new UserError("--redis is for `raft-stress serve` and `raft-stress worker`");
    const options = await readOptions(program.opts());
    const action = await load();
    status = await action.run(command.args, options, command.optsWithGlobals());
  });
  await program.parseAsync(words, { from: "user" });
  return status;
}

/** Prints the error that ended the command, and exits. */
function end(error: unknown): void {
  const { text, exitCode } = explain(error);
  if (text !== "") process.stderr.write(`${text}\n`);
  exit(exitCode);
}

watchForClosedPipe(() => process.exit(exitCodes.brokenPipe));
process.on("uncaughtException", end);
// Node would exit with status 0 if the command waited for something that can no longer happen.
process.once("beforeExit", () => {
  if (process.exitCode === undefined) end(new Error("the command has stopped before its end"));
});
// A signal that ends the command may have ended a program that it needs first.
main().then(exit, (error: unknown) => setTimeout(end, 10, error));
