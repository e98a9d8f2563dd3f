// How `serve` describes the subject of --go or --exec, and how a worker compares it with its own. A
// worker runs only what its own command line names. From `serve` it takes only Go test names,
// seeds, and the options in `sharedOptions`, none of which names a program or a file.

import type { OptionName } from "@raft-stress/options";
import {
  flagOf,
  formatOptions,
  longName,
  namesWithRole,
  type Options,
  optionTable,
  pickOptions,
  settingsOf,
} from "@raft-stress/options";
import type { Backend, SessionRequest, TestSubject, Traits } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { Sources } from "@raft-stress/runner/results";
import { differingKeys, fileList } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { shellWord } from "@raft-stress/system/shell";

const sharedOptions = namesWithRole(["run", "process"]);

/** The test subject in the form that is sent through Redis. */
export interface ServedSubject extends Omit<TestSubject, "directories" | "variables"> {
  readonly options: Partial<Options>;
  /** See `simulationsOf`. */
  readonly simulations: Traits;
}

/** Returns how each package's tests are simulated, which is known only after compiling them. */
export function simulationsOf(backend: Backend, tests: readonly TestInfo[]): Traits {
  const entries = tests.map(({ name, prefix = "" }) => {
    const { simulation } = (backend.partOf?.(name).backend ?? backend).origin;
    const description = simulation ? `${simulation.engine} ${simulation.version}` : "real time";
    return [`the simulation${prefix && ` of ${prefix.slice(0, -1)}`}`, description];
  });
  return Object.fromEntries(entries);
}

/**
 * Returns the arguments that a worker must be started with to test the same code as this command.
 */
export function workerArguments({ options, patterns }: SessionRequest): string {
  const optionText = formatOptions(settingsOf(options, ["code", "setup"]));
  return optionText + patterns.map((word) => ` ${shellWord(word)}`).join("");
}

export function toServedSubject(
  subject: TestSubject,
  all: Options,
  simulations: Traits,
): ServedSubject {
  const { directories: _, variables: __, ...rest } = subject;
  const traits = traitsOf(subject, all);
  return { ...rest, traits, options: pickOptions(all, sharedOptions), simulations };
}

/** Returns a worker's options, with the shared options taken from `serve`. Throws UserError. */
export function withShared(local: Options, given: Partial<Options>): Options {
  const entries = sharedOptions.map((name) => {
    const value = given[name];
    if (typeof value === "string" && optionTable[name].parse(value) === undefined)
      throw new UserError(`'${value}' is not a valid value for --${longName(name)}`);
    return [name, value];
  });
  return { ...local, ...Object.fromEntries(entries) };
}

/**
 * Throws a UserError that lists the differences if the worker's traits do not match those of
 * `serve`.
 */
export function checkTraits(local: Traits, served: Traits): void {
  const shown = (text: string | undefined) => (text === undefined ? "not given" : `'${text}'`);
  const clauses = differingKeys(local, served).map(
    (name) => `${name} is ${shown(local[name])} on the worker and ${shown(served[name])} for serve`,
  );
  if (clauses.length > 0) throw new UserError(clauses.join("; "));
}

/**
 * Throws a UserError that lists the differing files if the worker's sources do not match those of
 * `serve`.
 */
export function checkSources(local: Sources, served: Omit<Sources, "variables">): void {
  const all = ({ files, tracked }: typeof served) => ({
    ...files,
    ...(local.tracked && served.tracked && tracked),
  });
  const [workerFiles, serveFiles] = [all(local), all(served)];
  const paths = differingKeys(workerFiles, serveFiles).toSorted();
  if (paths.length === 0) return;
  const note = (path: string) =>
    !workerFiles[path] ? " (not on the worker)" : !serveFiles[path] ? " (only on the worker)" : "";
  throw new UserError(`the sources differ: ${fileList(paths.map((path) => path + note(path)))}`);
}

/** Adds the options that name the tested code to the traits of a subject. */
export function traitsOf({ traits }: TestSubject, options: Options): Traits {
  const named = Object.entries(settingsOf(options, ["code"])).map(([name, value]) => [
    flagOf(name as OptionName),
    value === true ? "on" : String(value),
  ]);
  return { ...Object.fromEntries(named), ...traits };
}
