// Chooses the Go tests that share the process of a failed test when its fix is checked.
import { join, resolve } from "node:path";
import { entriesIn } from "@raft-stress/system/files";
import { hasCompany } from "../../results/cause-count.ts";
import type { FailedTest } from "../../results/control.ts";
import { readSource } from "../../results/fingerprint/anchor.ts";
import type { LogHeader } from "../../results/log-file.ts";
import type { StoredResults } from "./stored-results.ts";

/**
 * The check selects only the failed test, so the others that can run before or beside it must be
 * named. It needs all of those, because a second test may interfere in the same way.
 */
export function companyOf(
  results: StoredResults,
  failed: FailedTest,
  header: LogHeader,
): readonly string[] | undefined {
  const { shuffle, testOrder } = results.record.options ?? {};
  const { shortest } = failed.found;
  if (testOrder !== undefined || !(shuffle || hasCompany(shortest))) return undefined;
  const { prefix = "" } = failed.tally.test;
  const tests = results.tally.tests
    .filter(({ test }) => (test.prefix ?? "") === prefix)
    .map(({ test }) => test.name.slice(prefix.length));
  if (shuffle || (shortest.variation?.repeat ?? 1) > 1) return tests;
  const later = testsAfter(header.test, resolve(header.directory, header.options.go ?? "."));
  return tests.filter((test) => !later.has(test));
}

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
