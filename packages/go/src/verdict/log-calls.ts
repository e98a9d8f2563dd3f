import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { IsLog } from "./messages.ts";

/**
 * Returns a function that reports whether a position in a Go package, such as `lab_test.go:17`,
 * calls `t.Log` or `t.Logf`. Go prints these messages in the same way as failures.
 */
export function logCallsIn(directory: string): IsLog {
  const files = new Map<string, readonly string[]>();
  const linesOf = (file: string): readonly string[] => {
    const lines = files.get(file) ?? read(join(directory, file));
    files.set(file, lines);
    return lines;
  };
  return (place) => {
    const [file, line] = place.split(":") as [string, string];
    const text = linesOf(file)[Number(line) - 1];
    return text === undefined ? undefined : /\.Logf?\(/.test(text);
  };
}

function read(path: string): readonly string[] {
  try {
    return readFileSync(path, "utf8").split("\n");
  } catch {
    return [];
  }
}
