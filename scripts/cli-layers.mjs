// @ts-check
// The layers of packages/cli/src, which ARCHITECTURE.md draws. import-circles.mjs enforces them.

/** Lowest first. A directory imports only from itself and from those before it. */
const layers = [
  ...["terminal", "options", "jobs", "results", "running", "subjects"],
  ...["reports", "sessions", "debugging", "commands", "api"],
];

/** The files outside a subject's directory that may import from it. */
const knowSubjects = [
  "subjects/choose.ts",
  "subjects/user-code.ts",
  // `init --go` writes a Go file, and `accept` prunes entries of Go tests from stored results.
  "commands/init.ts",
  "commands/accept.ts",
  // `serve` sends TypeScript to its workers as a bundle, and not as the name of a checkout.
  "commands/serve.ts",
  "sessions/remote/protocol.ts",
  "sessions/remote/unit-runner.ts",
];

/** The entry points of the Go packages whose values may be imported outside subjects/go. */
const sharedGoEntries = {
  // The syntax of Go's options is checked before a subject is chosen, and `merge` has no subject.
  "options/": ["arguments", "names", "variation"],
  "running/conclusion.ts": ["variation"],
  "running/tests-without-end.ts": ["arguments"],
  // Any command may run `go test`, and all processes have the same log limit and variable hashes.
  "subjects/process/": ["diagnose", "log-limit", "variables"],
  "subjects/exec/failures/go-output.ts": ["diagnose"],
  "sessions/": ["variables"],
  // The copy of a commit gets the user's go.work, which an --exec command may need too.
  "sessions/bisect/work-tree.ts": ["project"],
  // All temporary directories are removed alike: whatever their permissions, and after a kill.
  "running/run-directory.ts": ["temporary"],
  // Two small functions: one shortens a file, and one recognises the files of the course's tester.
  "reports/": ["diagnose", "log-limit"],
};

const subjectOf = (/** @type {string} */ file) =>
  /^subjects\/(?!process\/)([^/]+)\//.exec(file)?.[1];

/**
 * Returns why a file must not have an import; undefined if it may.
 * @param {string} from A path below packages/cli/src.
 * @param {string} to Another such path, or the name of a package.
 * @param {boolean} isType Whether only types are imported.
 */
export function whyForbidden(from, to, isType) {
  // program.ts starts the commands, and bundles.ts names the types of what it loads.
  if (!from.includes("/")) return undefined;
  const layerOf = (/** @type {string} */ file) => layers.indexOf(file.replace(/\/.*/, ""));
  if (layerOf(from) < 0) return "its directory is not one of the layers";
  if (layerOf(to) > layerOf(from)) return "that is a higher layer";
  const [subject, own = ""] = [subjectOf(to), subjectOf(from)];
  // The kinds of Go tests plug into subjects/go, and go-kinds lists them.
  const isPlugged = own === "go-kinds" || (own.startsWith("go-") && subject === "go");
  if (subject !== undefined && subject !== own && !isPlugged && !knowSubjects.includes(from))
    return "ask the interfaces Subject and Suite, or move shared code to subjects/process";
  if (!/^@raft-stress\/(?:go|engine)\b/.test(to) || isType || /^go\b/.test(own)) return undefined;
  const isShared = Object.entries(sharedGoEntries).some(
    ([path, entries]) => from.startsWith(path) && entries.includes(to.split("/").at(-1) ?? ""),
  );
  return isShared
    ? undefined
    : "only subjects/go imports values of packages/go and packages/engine";
}
