import { nearestNames } from "@raft-stress/runner/jobs";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { forCommand, forSubject } from "./applicable.ts";
import { inDirectory, withOneSubject } from "./configured-code.ts";
import { type CommandKind, scopes } from "./scopes.ts";
import type { OptionSpec } from "./spec.ts";
import {
  builtIn,
  environmentName,
  flagOf,
  namesCode,
  type OptionName,
  type Options,
  optionNames,
  optionTable,
} from "./table.ts";

/** Unparsed values: text, or values of a configuration file. */
export type RawOptions = { readonly [K in OptionName]?: unknown };

/** A source of options, such as the command line. */
export interface OptionSource {
  readonly values: RawOptions;
  readonly isCommandLine?: boolean;
  /** For a configuration file in a parent directory, where its commands run. */
  readonly directory?: string;
  /** Returns the name of an option for error messages. */
  label(name: OptionName): string;
}

export function commandLineSource(values: RawOptions): OptionSource {
  return { values, isCommandLine: true, label: flagOf };
}

type Environment = Readonly<Record<string, string | undefined>>;

export function environmentSource(environment: Environment): OptionSource {
  const values: { [K in OptionName]?: unknown } = {};
  for (const name of optionNames) {
    const text = environment[environmentName(name)];
    if (text !== undefined && text !== "") values[name] = text;
  }
  return { values, label: environmentName };
}

/** Returns a warning for each environment variable that looks like a misspelt option. */
export function misspeltVariables(environment: Environment): readonly string[] {
  // Inside an external run, raft-stress sets variables that are not options, such as
  // RAFT_STRESS_WORKER.
  if (environment.RAFT_STRESS !== undefined) return [];
  const known = optionNames.map(environmentName);
  return Object.keys(environment)
    .filter((variable) => variable.startsWith("RAFT_STRESS_") && !known.includes(variable))
    .flatMap((variable) => {
      const [suggestion] = nearestNames(variable, known, 2);
      return suggestion === undefined
        ? []
        : `${variable} does not correspond to an option; nearest: ${suggestion}`;
    });
}

/** These commands learn from their arguments what is tested, and then call `forSubject`. */
const findingSubject: readonly CommandKind[] = ["replay", "logs", "bisect"];
const withoutSubject: readonly CommandKind[] = ["merge", "init"];
/** These commands may choose the number of parallel runs. */
const usingMachine: readonly CommandKind[] = ["run", "replay", "bisect", "compare"];

/** Some CI systems give their jobs a terminal. */
const isInteractive = () => process.stdout.isTTY === true && !process.env.CI;

/**
 * Takes each option from the first source that sets it, and keeps those that apply. Throws
 * UserError for an invalid value or combination.
 */
export function completeOptions(
  allSources: readonly OptionSource[],
  command: CommandKind = "run",
): ChosenOptions {
  const sources = withOneSubject(allSources);
  const sourceOf = (name: OptionName) => sources.find(({ values }) => values[name] !== undefined);
  const values = optionNames.map((name) => {
    const [source, spec] = [sourceOf(name), optionTable[name]];
    return [
      name,
      source ? parseValue(spec, source.values[name], source.label(name)) : spec.default,
    ];
  });
  const given = optionNames.filter((name) => sourceOf(name)?.isCommandLine);
  const usesMachine = !sourceOf("workers") && usingMachine.includes(command) && isInteractive();
  const all = { options: Object.fromEntries(values), given, notices: [], usesMachine };
  const used = forCommand(all, command);
  const isSet = (name: OptionName) => !!sourceOf(name) && scopes[name].commands.includes(command);
  const { raft, kv, exec, go, before, clock, coverage, coverprofile } = used.options;
  const directory = sourceOf("exec")?.directory;
  const buildDirectory = sourceOf("before")?.directory;
  const options = {
    ...used.options,
    raft: raft === builtIn ? undefined : raft,
    kv: kv === builtIn ? undefined : kv,
    before:
      before && buildDirectory ? inDirectory(before, buildDirectory, directory ?? ".") : before,
    clock: exec !== undefined && !isSet("clock") ? "real" : clock,
    coverage: coverage || coverprofile !== undefined,
  };
  checkCombination(options, isSet("until") && isSet("iter"));
  if (options.watch) checkWatch(options, given.includes("watch"));
  if (exec !== undefined && go !== undefined && command !== "replay")
    throw new UserError("--exec and --go both select what to run: use only one of them");
  if (raft === builtIn && (exec ?? go) !== undefined)
    throw new UserError(
      `--raft and ${go ? "--go" : "--exec"} both select what to run: use only one of them`,
    );
  const isKnown = ![...findingSubject, ...withoutSubject].includes(command);
  const chosen = { ...used, options, ...(directory && { directory }) };
  return isKnown ? forSubject(chosen) : chosen;
}

function parseValue(spec: OptionSpec<unknown, unknown>, raw: unknown, label: string): unknown {
  const invalid = (actual: string) =>
    new UserError(`${label} must be ${spec.expected}, got ${actual}`);
  if ([raw].flat().some(isNested)) throw invalid("an object, or a list within a list");
  const text = String(raw === true ? (spec.bare ?? raw) : raw);
  // Paths and arguments cannot contain NUL.
  if (text.includes("\0")) throw invalid("text with a NUL character");
  const parsed = spec.parse(text);
  if (parsed === undefined) throw invalid(`'${text}'${spec.hint ? `; ${spec.hint(text)}` : ""}`);
  return parsed;
}

function isNested(value: unknown): boolean {
  return typeof value === "object" && value !== null && !(value instanceof URL);
}

/** Throws UserError if options are mutually exclusive, or if an option requires another one. */
function checkCombination(options: Options, hasTwoCounts: boolean): void {
  const { until, loop, failFast, maxFailures, shard, history, resume, output } = options;
  const stopsEarly = until !== undefined || failFast || maxFailures !== undefined;
  /** Maps each error message to the condition that triggers it. */
  const problems: Readonly<Record<string, boolean>> = {
    "--bail skips runs that --shard and --history need, so it cannot be combined with them":
      options.bail && (shard !== undefined || history !== undefined),
    [`--resume ${resume} writes to that directory, got --output ${output}: use only one of them`]:
      resume !== undefined && output !== undefined && resume !== output,
    "--history needs all shards: pass it to raft-stress merge":
      shard !== undefined && history !== undefined,
    "--shard needs --seed: all shards must have the same one":
      shard !== undefined && options.seed === undefined,
    "--shard needs all runs: remove --loop, --until, --fail-fast and --max-failures":
      shard !== undefined && (loop || stopsEarly),
    // Stopping a test after a number of failures biases its failure rate.
    "--history compares failure rates: remove --until, --fail-fast and --max-failures":
      history !== undefined && stopsEarly,
    "--until sets the number of runs: use either --until or --iter": hasTwoCounts,
    "--until stops at its goal, but --loop never stops: use only one of them":
      until !== undefined && loop,
    "--growth needs --loop": options.growth !== optionTable.growth.default && !loop,
    [`--fail-fast means --max-failures 1, got --max-failures ${maxFailures}: use only one of them`]:
      failFast && maxFailures !== undefined && maxFailures !== 1,
  };
  const found = Object.entries(problems).find(([, isProblem]) => isProblem);
  if (found) throw new UserError(found[0]);
}

/** Throws UserError if --watch could never rerun the tests. */
function checkWatch(options: Options, isOnCommandLine: boolean): void {
  const { exec, dryRun, resume, loop, bail, failFast, maxFailures } = options;
  if (exec !== undefined)
    throw new UserError("--watch does not know the source files of --exec: use only one of them");
  if (!namesCode(options)) throw new UserError("--watch needs --raft, --kv, --tests or --go");
  if (dryRun)
    throw new UserError("--watch reruns tests, but --dry-run runs none: use only one of them");
  if (resume !== undefined)
    throw new UserError("--watch repeats the runs that --resume skips: use only one of them");
  const mayEnd = !loop || bail || failFast || (maxFailures ?? options.for) !== undefined;
  // A configured --watch does no harm to an endless loop.
  if (!mayEnd && isOnCommandLine)
    throw new UserError(
      "--watch waits for the runs to end, but --loop never stops: add --for or --bail",
    );
}
