// Passes the user's environment variables to runs; see runtime/library/syscall/variables.go.

import type { EnvVariables, VariableHashes } from "@raft-stress/system/variables";
import { runtimeVariables, userVariables, variableHashesOf } from "@raft-stress/system/variables";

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
