import { readFileSync } from "node:fs";
import { join } from "node:path";
import { NotSupported } from "./go-tool.ts";
import type { Overlay } from "./overlay.ts";

/**
 * A change of a source of Go's library: a text that must occur a certain number of times, and what
 * replaces it. `$&` stands for the text.
 */
export interface Change {
  readonly from: string;
  readonly to: string;
  /** How often the text occurs. Default: once. */
  readonly count?: number;
  /** The minor versions of Go 1 that have this text. */
  readonly since?: number;
  readonly until?: number;
}

/** Changes by file, such as `runtime/proc.go`. */
export type Changes = Readonly<Record<string, readonly Change[]>>;

/** Makes the function with this head return at once. */
export function returning(head: string, results: string): Change {
  return { from: `${head} {\n`, to: `$&\tif true {\n\t\treturn ${results}\n\t}\n` };
}

/** Declares a function that returns a value, for code that depends on the version of Go. */
export function declaring(
  before: string,
  head: string,
  value: string,
  versions: Partial<Change>,
): Change {
  return { from: before, to: `func ${head} { return ${value} }\n\n$&`, ...versions };
}

/** Renames a function, `write` to `raftStressWrite`, so that another one can take its place. */
export function renamed(name: string, receiver = ""): Change {
  const other = `raftStress${name[0]!.toUpperCase()}${name.slice(1)}`;
  return { from: `func ${receiver}${name}(`, to: `func ${receiver}${other}(` };
}

/** Applies changes to a file. Throws NotSupported if a text is not found as often as expected. */
export function changeSource(
  file: string,
  source: string,
  changes: readonly Change[],
  minorVersion: number,
): string {
  return changes.reduce((text, { from, to, count = 1, since = 0, until = 99 }) => {
    if (minorVersion < since || minorVersion > until) return text;
    const parts = text.split(from);
    if (parts.length === count + 1) return parts.join(to.replace("$&", () => from));
    const found = `${file} contains ${parts.length - 1} times, not ${count}: ${from.trim()}`;
    throw new NotSupported(`Go 1.${minorVersion} is not supported: ${found}`);
  }, source);
}

/** Returns the changed sources of Go's library. Throws NotSupported. */
export function changedSources(
  goRoot: string,
  minorVersion: number,
  ...tables: readonly Changes[]
): Overlay {
  const overlay: Overlay = new Map();
  for (const [file, changes] of tables.flatMap((table) => Object.entries(table))) {
    const path = join(goRoot, "src", file);
    const source = overlay.get(path) ?? readFileSync(path, "utf8");
    overlay.set(path, changeSource(file, source, changes, minorVersion));
  }
  return overlay;
}

/** For runtime/library/syscall/variables.go, with WebAssembly, too. */
export const variableChanges = ["Getenv", "Unsetenv", "Environ"].map((name) => renamed(name));

/** Changes of package testing, with WebAssembly, too. */
export const testingChanges: readonly Change[] = [
  // Ginkgo refuses to start if the flag is given.
  { from: `"test.parallel", runtime.GOMAXPROCS(0),`, to: `"test.parallel", 8,` },
  // The functions are in runtime/library/testing.
  { from: "func (c *common) Fail() {\n", to: "$&\traftStressFail(c)\n" },
  { from: "func (c *common) FailNow() {\n", to: "$&\traftStressFailNow(c)\n" },
  { from: '\t\tdebug.SetTraceback("all")\n', to: "$&\t\traftStressShowFailure()\n" },
  // Go prints this only with -test.v.
  {
    from: "func (c *common) SkipNow() {\n",
    to: `$&\tprint("--- SKIP: " + c.name + "\\n")\n`,
  },
];
