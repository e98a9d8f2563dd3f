// What `serve` says about the subject of --go or --exec, and how a worker compares it with its own.
// A worker runs only what its own command line names. From `serve` it takes the names of Go tests,
// seeds, and the options in `sharedOptions`, none of which names a program or a file.
import { dirname, relative, resolve, sep } from "node:path";
import { moduleFile } from "@raft-stress/go/arguments";
import { goSettings } from "@raft-stress/go/go-tool";
import type { TestInfo } from "../jobs/select.ts";
import { optionWords, shellWord } from "../options/invocation.ts";
import { longName, type OptionName, type Options, optionTable } from "../options/table.ts";
import { findPackages } from "../suites/go/go-packages.ts";
import type { SessionRequest } from "../suites/request.ts";
import type { Backend } from "../suites/suite.ts";
import { UserError } from "../terminal/exit-codes.ts";
import { commandSources, goSources, type Sources, shortHash } from "./sources.ts";

const sharedOptions = [
  ...(["clock", "engine", "race", "skipInvariants", "goNames", "coverage"] as const),
  ...(["plan", "schedules", "slowLines", "maxStall", "startTime", "checkDeterminism"] as const),
  ...(["timeout", "timeoutSignal", "grace", "keepHung"] as const),
  ...(["logLimit", "archive", "verbose", "timing"] as const),
] satisfies readonly OptionName[];

/** Texts that must be equal on both ends, by what they describe, such as `--tags`. */
type Traits = Readonly<Record<string, string | undefined>>;

export interface Subject extends Sources {
  readonly traits: Traits;
  /** The folders that may have other paths on another machine: the checkout first. */
  readonly folders: readonly string[];
  /** The words of the command line that select Go tests. */
  readonly patterns: readonly string[];
}

/** What goes through Redis. */
export interface ServedSubject extends Omit<Subject, "folders" | "variables"> {
  readonly options: Partial<Options>;
  /** See `simulationsOf`. */
  readonly simulations: Traits;
}

/** Describes the subject of a command line. Throws UserError. */
export async function subjectOf(request: SessionRequest): Promise<Subject> {
  const { options, directory } = request;
  const { exec, shell, go, tags, testArgs } = options;
  if (go === undefined) {
    const traits = { "--exec": exec, "--shell": shell ? "on" : undefined };
    const { history, accepted, json, junit, summary } = options;
    const written = [history, accepted, json, junit, summary].flatMap((file) =>
      file ? resolve(file) : [],
    );
    const sources = await commandSources(exec!, directory, written);
    return { ...sources, traits, folders: [directory], patterns: [] };
  }
  const { packages, patterns } = await findPackages(go, request);
  const directories = packages.map((each) => each.directory);
  const root = dirname(moduleFile(directories[0]!) ?? directories[0]!);
  const settings = await goSettings(directories[0]!);
  const { version, system, architecture, experiment, flags, hasCgo } = settings;
  const inRoot = (path: string) => relative(root, path).replaceAll(sep, "/") || ".";
  const traits = {
    "--go": directories.map(inRoot).join(" "),
    "--tags": tags,
    "--test-args": testArgs,
    Go: `${version} ${system}/${architecture}`,
    cgo: hasCgo ? "on" : "off",
    "the hash of GOFLAGS and GOEXPERIMENT": shortHash(JSON.stringify([experiment, ...flags])),
  };
  const sources = await goSources(root, directories, tags, settings);
  return { ...sources, traits, folders: [root, settings.goRoot, settings.moduleCache], patterns };
}

/** Returns how the tests of each package are simulated, which only their compilation decides. */
export function simulationsOf(backend: Backend, tests: readonly TestInfo[]): Traits {
  const entries = tests.map(({ name, prefix = "" }) => {
    const { simulation } = (backend.partOf?.(name).backend ?? backend).origin;
    const how = simulation ? `${simulation.engine} ${simulation.version}` : "real time";
    return [`the simulation${prefix && ` of ${prefix.slice(0, -1)}`}`, how];
  });
  return Object.fromEntries(entries);
}

/** Returns the words with which a worker names the subject of a command. */
export function workerWords({ options, patterns }: SessionRequest): string {
  const named = optionWords(options, "go", "tags", "testArgs", "exec", "shell", "before");
  return named + patterns.map((word) => ` ${shellWord(word)}`).join("");
}

export function served(subject: Subject, all: Options, simulations: Traits): ServedSubject {
  const { folders: _, variables: __, ...rest } = subject;
  const options = Object.fromEntries(sharedOptions.map((name) => [name, all[name]]));
  return { ...rest, options, simulations };
}

/** Returns a worker's options with the shared ones of `serve`. Throws UserError. */
export function withShared(own: Options, given: Partial<Options>): Options {
  const entries = sharedOptions.map((name) => {
    const value = given[name];
    if (typeof value === "string" && optionTable[name].parse(value) === undefined)
      throw new UserError(`'${value}' is no value of --${longName(name)}`);
    return [name, value];
  });
  return { ...own, ...Object.fromEntries(entries) };
}

function unequal(own: Traits, other: Traits): readonly string[] {
  return Object.keys({ ...other, ...own }).filter((name) => own[name] !== other[name]);
}

/** Throws UserError with the traits of a worker that differ from those of `serve`. */
export function checkTraits(own: Traits, ofServe: Traits): void {
  const shown = (text: string | undefined) => (text === undefined ? "not given" : `'${text}'`);
  const clauses = unequal(own, ofServe).map(
    (name) => `${name} is ${shown(own[name])} on the worker and ${shown(ofServe[name])} for serve`,
  );
  if (clauses.length > 0) throw new UserError(clauses.join("; "));
}

/** The number of differing files that are named. */
const namedFiles = 5;

/** Throws UserError with the files of a worker that differ from those of `serve`. */
export function checkSources(own: Sources, ofServe: Omit<Sources, "variables">): void {
  const all = ({ files, tracked }: typeof ofServe) => ({
    ...files,
    ...(own.tracked && ofServe.tracked && tracked),
  });
  const [here, there] = [all(own), all(ofServe)];
  const paths = unequal(here, there).toSorted();
  if (paths.length === 0) return;
  const note = (path: string) =>
    !here[path] ? " (not on the worker)" : !there[path] ? " (only on the worker)" : "";
  const named = paths.slice(0, namedFiles).map((path) => path + note(path));
  const more = paths.length > namedFiles ? ` and ${paths.length - namedFiles} more` : "";
  throw new UserError(`the sources differ: ${named.join(", ")}${more}`);
}
