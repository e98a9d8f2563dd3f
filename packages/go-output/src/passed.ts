// Judges a Go test binary that exited with status 0. Go also passes a test that did not run.
import { type Verdict, verdict } from "@raft-stress/results";

/** For a passing run, only this many bytes at the end of the output are read at first. */
export const passTailBytes = 64 * 1024;

/** Matches the warning unless it is indented, as it is inside a test's message. */
const noTestsWarning = /^(?![ \t]).*testing: warning: no tests to run/gm;
const skipped: Verdict = { outcome: "pass", isSkipped: true };

/** A test may have printed something without a line break before its result. */
const resultLine = /--- (PASS|SKIP): (\S+)/g;

const topLevelName = (name: string) => name.split("/", 1)[0];
const levelsOf = (name: string) => name.split("/").length;

interface Result {
  readonly name: string;
  readonly isSkipped: boolean;
  /** Its offset in the output. */
  readonly offset: number;
}

/** Returns the last result of each test. An earlier one may be that of a child process. */
function resultsIn(output: string): readonly Result[] {
  const byName = new Map<string, Result>();
  for (const { 1: status, 2: name, index } of output.matchAll(resultLine))
    byName.set(name!, { name: name!, isSkipped: status === "SKIP", offset: index });
  return [...byName.values()];
}

/** Returns where the results of a top-level test and its subtests begin, or -1. */
export function resultsOffset(output: string, test: string): number {
  return resultsIn(output).find(({ name }) => name === topLevelName(test))?.offset ?? -1;
}

/**
 * Reports whether the binary itself warned that no test ran, rather than an earlier child process.
 */
function hasRunNoTest(tail: string): boolean {
  if (!tail.includes("no tests to run")) return false;
  const offset = [...tail.matchAll(noTestsWarning)].at(-1)?.index;
  return offset !== undefined && (tail.slice(offset).match(/PASS\r?$/gm) ?? []).length <= 1;
}

export interface SubtestSelection {
  /** Whether -run or -skip may leave out subtests. */
  readonly selectsSubtests?: boolean;
  /** The subtest depth at which -run filters this test: 2 for `TestA/b`. */
  readonly selectedLevel?: number;
}

export function judgeGoPass(output: string, test: string, selection: SubtestSelection): Verdict {
  const { selectsSubtests = false, selectedLevel = 1 } = selection;
  const start = resultsOffset(output, test);
  const tail = output.slice(Math.max(start, 0));
  const results = resultsIn(output).filter(({ name }) => topLevelName(name) === topLevelName(test));
  const hasRunNone = hasRunNoTest(tail);
  // Go replaces spaces in names, so compare levels instead: every test that ran matched the
  // pattern.
  const selected = results.filter(({ name }) => levelsOf(name) >= levelsOf(test));
  const testResult = selected.find(({ name }) => levelsOf(name) === levelsOf(test)) ?? selected[0];
  if (testResult ? testResult.isSkipped : results.some(({ isSkipped }) => isSkipped))
    return skipped;
  if (test.includes("/") && (hasRunNone || (!testResult && start !== -1)))
    return { ...skipped, isUnknown: true };
  if (hasRunNone) {
    // Go also prints this warning for a test none of whose subtests is selected.
    if (selectsSubtests) return skipped;
    return verdict("no-test", {
      id: { check: "no-test" },
      cause: "no test was run: the binary found none of this name",
    });
  }
  if (!/PASS\r?$/m.test(tail)) {
    const why = "the test binary did not print PASS: the process ended before the test did";
    return verdict("no-test", { id: { check: "early-exit" }, cause: `exit status 0, but ${why}` });
  }
  const subtests = selected.filter(({ name }) => levelsOf(name) > levelsOf(test));
  const hasSkippedSubtest = subtests.some(({ isSkipped }) => isSkipped);
  // Go passes a test whose selected subtests all skip themselves, and a fuzz test without an input.
  const wanted = subtests.filter(({ name }) => levelsOf(name) >= selectedLevel);
  const haveAllSkipped = wanted.length > 0 && wanted.every(({ isSkipped }) => isSkipped);
  const hasNoInput = selectsSubtests && /^Fuzz[^/]*$/.test(test) && subtests.length === 0;
  if ((selectedLevel > 1 && haveAllSkipped) || hasNoInput) return skipped;
  const passed = results.filter(({ name, isSkipped }) => name.includes("/") && !isSkipped);
  const passedSubtests = passed.map(({ name }) => name);
  return { outcome: "pass", passedSubtests, ...(hasSkippedSubtest && { hasSkippedSubtest }) };
}
