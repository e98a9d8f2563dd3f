// Parses Go test output, which any command may print. This is the only --exec parser that depends
// on @raft-stress/go.
import { anyCause, type IsLog, logCallsAmong } from "@raft-stress/go/diagnose";
import { lastError, type NewFailure } from "@raft-stress/results";
import { endsWithPath } from "../../../results/fingerprint/anchor.ts";
import type { Project } from "../../../results/fingerprint/project.ts";

export { anyCause as knownFailure };

const logCalls = new WeakMap<Project, IsLog>();

/**
 * Reports whether a location is a log call. Go prints only the base name of the file, so all files
 * with that name are considered.
 */
export function isLogCall(place: string, project: Project, call?: RegExp): boolean | undefined {
  const isLog =
    logCalls.get(project) ??
    logCallsAmong((name) => project.files.filter((path) => endsWithPath(path, name)));
  logCalls.set(project, isLog);
  return isLog(place, call);
}

/**
 * Returns the first failure of a Go test, with its other errors. The source code is needed to tell
 * them from `t.Log` output.
 */
export function goFailure(output: string, project: Project): NewFailure | undefined {
  if (!/^\s*--- FAIL: /m.test(output)) return undefined;
  return anyCause(output, (place, call) => isLogCall(place, project, call));
}

/** Returns the tests and subtests that Go has named, also with -json. */
export function namedGoTests(output: string) {
  const names = (pattern: RegExp) => new Set(Array.from(output.matchAll(pattern), (it) => it[1]!));
  // gotestsum names only some failed tests, but it counts all.
  if (/^DONE \d+ /m.test(output)) return { passed: [], failed: [] };
  // Two packages may have a test of one name.
  const skipped = names(/--- SKIP: (\S+) \(/g);
  return {
    passed: [...names(/--- PASS: (\S+) \(/g)].filter((name) => !skipped.has(name)),
    failed: [...names(/(?:--- FAIL:|\brunning tests:)\s+(\S+) \(/g)],
  };
}

const goTrailer = /^(?:=== [A-Z]+ |exit status \d+$|FAIL(?:\t|$))/;

/**
 * Returns the failure in the last output line of a Go test that exited the process, as `log.Fatal`
 * does.
 */
export function goExit(output: string): NewFailure | undefined {
  const lines = output.split("\n").filter((line) => line.trim() !== "" && !goTrailer.test(line));
  return lastError(lines.at(-1) ?? "");
}

/**
 * Like `goExit`, for the output of `go test`, in which the results of other packages may follow.
 */
export function goTestExit(output: string): NewFailure | undefined {
  const end = /^(?:exit status \d+\n)?FAIL\t\S+\t[\d.]+s$/m.exec(output)?.index;
  return end === undefined || output.includes("--- FAIL: ")
    ? undefined
    : goExit(output.slice(0, end).replace(/^(?:ok {2}|\? {3})\t.*$/gm, ""));
}
