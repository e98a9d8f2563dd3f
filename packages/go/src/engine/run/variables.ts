// The user's environment variables, as runs get them; see runtime/library/syscall/variables.go.
import { createHash } from "node:crypto";

/** Short hashes of the variables that a run depends on, by name. `*` is the whole environment. */
export type Fingerprints = Readonly<Record<string, string>>;

export type Variables = Readonly<Record<string, string>>;

/** Those that differ from shell to shell, that a run has of its own, and a password of ours. */
const withheld = /^(?:_|OLDPWD|SHLVL|PWD|TMPDIR|GOGC|GORACE|RAFT_STRESS_REDIS|.*=.*)$/;
/** Go's runtime and the go tool read these without asking. */
const ofRuntime = ["GODEBUG", "GOTRACEBACK"];
const alwaysRead = ["GOFLAGS", ...ofRuntime];

/** Returns the variables that a run can ask for. */
export function userVariables(): Variables {
  const all = Object.entries({ HOME: "/tmp", ...process.env });
  return Object.fromEntries(all.filter(([name]) => !withheld.test(name)).toSorted());
}

/** Returns the environment that lets a run ask for them. */
export function inheriting(variables: Variables): Variables {
  const direct = ofRuntime.flatMap((name) => (name in variables ? [[name, variables[name]]] : []));
  return { INHERITS_FROM_RAFT_STRESS: "", ...Object.fromEntries(direct) };
}

/** Returns them as `raftStressUser` has them. */
export function encodeVariables(variables: Variables): Uint8Array {
  const entries = Object.entries(variables).map(([name, value]) => `0${name}=${value}\0`);
  return Buffer.from(entries.join(""));
}

/**
 * Returns the hashes of the variables that a run has read. They are too short to tell a password
 * from most others. All logs have the same hash for a value, so many logs say no more than one.
 * `salt` is the seed for a log of 1.0.0.
 */
export function fingerprintsOf(
  read: Iterable<string>,
  salt = "",
  variables = userVariables(),
): Fingerprints {
  const textOf = (name: string) => (name === "*" ? JSON.stringify(variables) : variables[name]);
  const hashOf = (name: string) =>
    createHash("sha256")
      .update(`${salt} ${name}=${textOf(name)}`)
      .digest("hex")
      .slice(0, 4);
  const names = [...alwaysRead, ...read].filter(
    (name) => name === "*" || Object.hasOwn(variables, name),
  );
  return Object.fromEntries(names.toSorted().map((name) => [name, hashOf(name)]));
}
