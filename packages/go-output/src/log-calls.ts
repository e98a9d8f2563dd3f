import { join } from "node:path";
import { readLines } from "@raft-stress/system/files";
import type { IsLog } from "./messages.ts";

/** Like `logCallsAmong`, but resolves file names in one package directory. */
export function logCallsIn(directory: string): IsLog {
  return logCallsAmong((name) => [join(directory, name)]);
}

/**
 * Returns a function that reports whether a position in Go code, such as `lab_test.go:17`, calls
 * `t.Log` or `t.Logf`. Go prints these messages in the same way as failures. `pathsOf` returns the
 * files that a file name may refer to.
 */
export function logCallsAmong(pathsOf: (name: string) => readonly string[]): IsLog {
  const files = new Map<string, readonly (readonly string[])[]>();
  return (place, call = /^.*\.Logf?\(/) => {
    const [name, line] = place.split(":") as [string, string];
    const sources = files.get(name) ?? pathsOf(name).map(readLines);
    files.set(name, sources);
    const candidates = sources
      .filter((lines) => lines.length >= Number(line))
      .map((lines) => lines.slice(Number(line) - 1, Number(line) + 1).join("\n"));
    return candidates.length === 0 ? undefined : candidates.some((text) => call.test(text));
  };
}
