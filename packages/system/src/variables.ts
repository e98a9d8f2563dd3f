// The variables of the environment that tested code can read, and hashes that identify them.
import { hexHash } from "./hash.ts";

/** Short hashes of the variables that a run depends on, by name. `*` is the whole environment. */
export type VariableHashes = Readonly<Record<string, string>>;

export type EnvVariables = Readonly<Record<string, string>>;

/** Git sets these for hooks and aliases. In a copy, they would lead to the real repository. */
export const repositoryVariables: readonly string[] = [
  "GIT_DIR",
  "GIT_COMMON_DIR",
  "GIT_WORK_TREE",
  "GIT_INDEX_FILE",
  "GIT_OBJECT_DIRECTORY",
];

/**
 * Not passed on: variables that differ between shells, that a run sets itself, or that hold our
 * password.
 */
const withheld = /^(?:_|OLDPWD|SHLVL|PWD|TMPDIR|GOGC|GORACE|RAFT_STRESS_REDIS|.*=.*)$/;

/** Go's runtime reads these directly, without querying the host. */
export const runtimeVariables = ["GODEBUG", "GOTRACEBACK"];

const alwaysRead = ["GOFLAGS", ...runtimeVariables];

/** Returns the variables that a run can query. */
export function userVariables(): EnvVariables {
  const all = Object.entries({ HOME: "/tmp", ...process.env });
  const isPassed = (name: string) => !withheld.test(name) && !repositoryVariables.includes(name);
  return Object.fromEntries(all.filter(([name]) => isPassed(name)).toSorted());
}

/**
 * Returns the hashes of the variables that a run read. The hashes are too short to identify a
 * password. A value has the same hash in every log, so many logs reveal no more than one does.
 * `salt` is only for comparing with a log that has one.
 */
export function variableHashesOf(
  read: Iterable<string>,
  salt = "",
  variables = userVariables(),
): VariableHashes {
  const textOf = (name: string) => (name === "*" ? JSON.stringify(variables) : variables[name]);
  const hashOf = (name: string) => hexHash(`${salt} ${name}=${textOf(name)}`, 4);
  const names = [...alwaysRead, ...read].filter(
    (name) => name === "*" || Object.hasOwn(variables, name),
  );
  return Object.fromEntries(names.toSorted().map((name) => [name, hashOf(name)]));
}
