import { join } from "node:path";
import { readSource } from "@raft-stress/runner/results";
import { entriesIn } from "@raft-stress/system/files";

/** Returns the tests and examples of a package that `go test` starts only when a test has ended. */
export function testsAfter(test: string, directory: string): ReadonlySet<string> {
  const isExternal = (lines: readonly string[]) =>
    lines.some((it) => /^\npackage\w+_test$/.test(it));
  const lines = entriesIn(directory)
    .flatMap(({ name }) => (name.endsWith("_test.go") ? name : []))
    .sort()
    .map((name) => readSource(join(directory, name)).scopedLines)
    .sort((a, b) => Number(isExternal(a)) - Number(isExternal(b)))
    .flat();
  const nameOf = (line: string) => /^func ((?:Test|Example)\w*)\n/.exec(line)?.[1];
  // A parallel test goes on after all others have started. A helper may make it one.
  const isParallel = (line: string) =>
    line.includes(".Parallel()") && [test, undefined].includes(nameOf(line));
  const names = [...new Set(lines.flatMap((line) => nameOf(line) ?? []))];
  if (!test.startsWith("Test") || !names.includes(test) || lines.some(isParallel)) return new Set();
  const position = names.indexOf(test);
  return new Set(names.filter((name, i) => i > position || name.startsWith("Example")));
}
