import { NotSupported } from "./go-tool.ts";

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

/** Makes the function with this head return at once. */
export function returning(head: string, results: string): Change {
  return { from: `${head} {\n`, to: `$&\tif true {\n\t\treturn ${results}\n\t}\n` };
}

/** Renames a function, `write` to `raftStressWrite`, so that another one can take its place. */
export function renamed(name: string): Change {
  return { from: `func ${name}(`, to: `func raftStress${name[0]!.toUpperCase()}${name.slice(1)}(` };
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

/** Changes of package testing, with WebAssembly, too. */
export const testingChanges: readonly Change[] = [
  // Reports the failure of a test, where the recording ends: later events do not explain it.
  { from: "func (c *common) Fail() {\n", to: `$&\tprint("\\x01[\\"failed\\"]")\n` },
  // Go prints this only with -test.v.
  {
    from: "func (c *common) SkipNow() {\n",
    to: `$&\tprint("--- SKIP: " + c.name + "\\n")\n`,
  },
];
