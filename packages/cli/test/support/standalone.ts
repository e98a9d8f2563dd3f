import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { sharedFixture } from "../../../go/test/support/go-directories.ts";
import { fileOf } from "./rafts.ts";

/**
 * Returns a copy of a Go fixture that does not belong to this repository. Runs in real time, and
 * runs that start a program, get a copy of their whole repository, which takes seconds. All tests
 * share the result, so they must not write to it.
 */
export function standalone(path: string): string {
  const [original, name] = [fileOf(path), basename(path)];
  const files = readdirSync(original, { recursive: true, encoding: "utf8" })
    .filter((file) => statSync(join(original, file)).isFile())
    .sort()
    .map((file) => [join(name, file), readFileSync(join(original, file), "utf8")] as const);
  return join(sharedFixture(name, new Map(files)), name);
}
