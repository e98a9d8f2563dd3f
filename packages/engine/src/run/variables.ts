// Passes the user's environment variables to runs; see runtime/library/syscall/variables.go.
import { hexHash } from "@raft-stress/system/hash";
import { repositoryVariables } from "../files/git-files.ts";

/** Short hashes of the variables that a run depends on, by name. `*` is the whole environment. */
export type VariableHashes = Readonly<Record<string, string>>;

export type EnvVariables = Readonly<Record<string, string>>;

/**
 * Not passed on: variables that differ between shells, that a run sets itself, or that hold our
 * password.
 */
const withheld = /^(?:_|OLDPWD|SHLVL|PWD|TMPDIR|GOGC|GORACE|RAFT_STRESS_REDIS|.*=.*)$/;
/** Go's runtime reads these directly, without querying the host. */
const runtimeVariables = ["GODEBUG", "GOTRACEBACK"];
const alwaysRead = ["GOFLAGS", ...runtimeVariables];

/** Returns the variables that a run can query. */
export function userVariables(): EnvVariables {
  const all = Object.entries({ HOME: "/tmp", ...process.env });
  const isPassed = (name: string) => !withheld.test(name) && !repositoryVariables.includes(name);
  return Object.fromEntries(all.filter(([name]) => isPassed(name)).toSorted());
}

/** Returns the environment that makes a run query the host for the user's variables. */
export function inheritedEnvironment(variables: EnvVariables): EnvVariables {
  const direct = runtimeVariables.flatMap((name) =>
    name in variables ? [[name, variables[name]]] : [],
  );
  return { INHERITS_FROM_RAFT_STRESS: "", ...Object.fromEntries(direct) };
}

/** Encodes variables in the format of `raftStressUser`. */
export function encodeVariables(variables: EnvVariables): Uint8Array {
  const entries = Object.entries(variables).map(([name, value]) => `0${name}=${value}\0`);
  return Buffer.from(entries.join(""));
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

/** These differ between two terminals or logins of one user. */
const sessionVariables = new RegExp(
  "^(?:(?:COLOR)?TERM|SSH_|TMUX|ZELLIJ|STY$|WINDOW|COLUMNS$|LINES$|GPG_TTY|XDG_SESSION_|DBUS_|" +
    "GNOME_|KONSOLE_|VSCODE_|ITERM_|KITTY_|WEZTERM_|ALACRITTY_|WT_|WSL_INTEROP|SECURITYSESSIONID|" +
    "npm_|INIT_CWD)",
);

/** Returns the hashes of all variables, for code that does not say which ones it reads. */
export function environmentHashes(): VariableHashes {
  // Our own variables are options, which are compared separately.
  const isOwn = (name: string) => /^(?:RAFT_STRESS|RAFT_LOG$|VERBOSE$)/.test(name);
  const names = Object.keys(userVariables());
  return variableHashesOf(names.filter((name) => !isOwn(name) && !sessionVariables.test(name)));
}
