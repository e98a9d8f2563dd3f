// The environment variables that belong to the tested code: those that it or its runner mentions.
// Only their hashes are kept. The hash of one that is not set is empty.
import { variableHashesOf } from "@raft-stress/system/variables";
import type { Hashes } from "./tested-files.ts";

/** Test runners and the runtimes of languages read these, whatever the project says. */
export const runnerVariables = [
  ...["GOFLAGS", "GODEBUG", "GOMAXPROCS", "GOMEMLIMIT", "GOEXPERIMENT", "NODE_OPTIONS", "NODE_ENV"],
  ...["PYTEST_ADDOPTS", "PYTEST_PLUGINS", "PYTHONHASHSEED", "PYTHONOPTIMIZE", "PYTHONWARNINGS"],
  ...["RUSTFLAGS", "RUST_TEST_THREADS", "NEXTEST_PROFILE", "NEXTEST_RETRIES", "JAVA_TOOL_OPTIONS"],
  ...["MOCHA_OPTIONS", "VITEST_MAX_WORKERS", "CTEST_PARALLEL_LEVEL", "TZ"],
];

/**
 * These never count. They name a machine, a terminal or a job of CI, and so always differ in
 * another place. Our own are options, or are set for each run.
 */
const placeVariable = new RegExp(
  "^(?:(?:HOME|(?:GO)?PATH|GOROOT|GO(?:MOD)?CACHE|USER(?:NAME|PROFILE)?|LOGNAME|HOSTNAME|SHELL|" +
    "LANG|TE?MP(?:DIR)?|(?:OLD)?PWD|VIRTUAL_ENV|(?:COLOR)?TERM|COLUMNS|LINES|INIT_CWD|VERBOSE|" +
    "BUILD_(?:ID|NUMBER|URL)|RAFT_LOG)$|XDG_|SSH_|npm_|RAFT_STRESS|(?:GITHUB|RUNNER)_(?!ACTIONS)|" +
    "CI_(?:JOB|PIPELINE|COMMIT|NODE|PROJECT)_|(?:BUILDKITE|CIRCLE)_)",
);

/** `$NAME`, `env.NAME`, `getenv("NAME")` and the like, which can only be variables. */
const lookup = /(?:\$[{(]?|env(?:iron|::var)?(?:\.get|\.fetch)?(?:\??\.|[[(]["']))(\w+)/gi;
const destructuring = /\{([\w\s,:="']*)\}\s*=\s*process\.env/g;
/** `"NAME"`, which counts only if such a variable is set. */
const quoted = /(?<=["'`])\w+(?=["'`=])/g;

/** Finds the variables that texts mention, including those that begin with a `"PREFIX_"`. */
export function variablesIn(
  texts: Iterable<string | Buffer | undefined>,
  known: readonly string[] = [],
): Hashes {
  const [names, words] = [new Set(known), new Set<string>()];
  for (const content of texts) {
    const text = `${content}`;
    for (const [, found] of [...text.matchAll(lookup), ...text.matchAll(destructuring)])
      for (const name of found!.match(/[a-z]\w*/gi) ?? [])
        (name === name.toUpperCase() ? names : words).add(name);
    for (const word of text.match(quoted) ?? []) words.add(word);
  }
  const prefixes = [...words, ...names].filter((word) => /^[A-Z]\w+_$/.test(word));
  for (const name of Object.keys(process.env))
    if (words.has(name) || prefixes.some((prefix) => name.startsWith(prefix))) names.add(name);
  const counted = [...names].filter((name) => !placeVariable.test(name)).toSorted();
  const hashes = variableHashesOf(counted);
  return Object.fromEntries(counted.map((name) => [name, hashes[name] ?? ""]));
}

/** Returns the recorded variables that have another value now, or have been set or unset. */
export function changedVariables(recorded: Hashes = {}, salt = ""): readonly string[] {
  const now = variableHashesOf(Object.keys(recorded), salt);
  return Object.keys(recorded).filter(
    (name) => recorded[name] !== (now[name] ?? "") && !placeVariable.test(name),
  );
}
