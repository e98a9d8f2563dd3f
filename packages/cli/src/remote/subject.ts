// What `serve` says about the subject of --go or --exec, and how a worker compares it with its own.
// A worker runs only what its own command line names. From `serve` it takes the names of Go tests,
// seeds, and the options in `sharedOptions`, none of which names a program or a file.
import type { TestInfo } from "../jobs/select.ts";
import { optionWords } from "../options/invocation.ts";
import { shellWord } from "../options/shell.ts";
import { longName, type OptionName, type Options, optionTable } from "../options/table.ts";
import { fileList, unequal } from "../results/tested-files.ts";
import type { SessionRequest } from "../suites/request.ts";
import type { Backend } from "../suites/suite.ts";
import { UserError } from "../terminal/exit-codes.ts";
import type { Sources } from "../tested-code/sources.ts";
import type { Subject, Traits } from "../tested-code/subject.ts";

const sharedOptions = [
  ...(["clock", "engine", "race", "skipInvariants", "goNames", "coverage"] as const),
  ...(["plan", "schedules", "slowLines", "maxStall", "startTime", "checkDeterminism"] as const),
  ...(["workloads", "assertions"] as const),
  ...(["timeout", "timeoutSignal", "grace", "keepHung"] as const),
  ...(["logLimit", "archive", "verbose", "timing", "failOnFlaky"] as const),
] satisfies readonly OptionName[];

/** What goes through Redis. */
export interface ServedSubject extends Omit<Subject, "folders" | "variables"> {
  readonly options: Partial<Options>;
  /** See `simulationsOf`. */
  readonly simulations: Traits;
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
      throw new UserError(`'${value}' is not a valid value for --${longName(name)}`);
    return [name, value];
  });
  return { ...own, ...Object.fromEntries(entries) };
}

/** Throws UserError with the traits of a worker that differ from those of `serve`. */
export function checkTraits(own: Traits, ofServe: Traits): void {
  const shown = (text: string | undefined) => (text === undefined ? "not given" : `'${text}'`);
  const clauses = unequal(own, ofServe).map(
    (name) => `${name} is ${shown(own[name])} on the worker and ${shown(ofServe[name])} for serve`,
  );
  if (clauses.length > 0) throw new UserError(clauses.join("; "));
}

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
  throw new UserError(`the sources differ: ${fileList(paths.map((path) => path + note(path)))}`);
}
