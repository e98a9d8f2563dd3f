// Reads the verbose output of a process that has run several tests.
import { failingCall } from "./failing-call.ts";

const topLevelName = (name: string) => name.split("/", 1)[0]!;

/** Returns the seconds of each test and subtest that has passed or skipped itself. */
export function secondsOfPassed(output: string): ReadonlyMap<string, number> {
  const lines = output.matchAll(/--- (?:PASS|SKIP): (\S+) \(([\d.]+)s\)/g);
  return new Map(Array.from(lines, ([, name, seconds]) => [name!, Number(seconds)]));
}

/**
 * Returns the test that has failed first, or else the latest to run of those that have not ended.
 * Returns undefined if the process has failed outside its tests.
 */
export function failedTestIn(output: string, tests: readonly string[]): string | undefined {
  const namesAfter = (pattern: RegExp) => Array.from(output.matchAll(pattern), ([, name]) => name!);
  const passed = secondsOfPassed(output);
  const unfinished = namesAfter(/=== (?:RUN|CONT) +(\S+)/g).filter(
    (name) => !passed.has(topLevelName(name)),
  );
  const suspects = [
    failingCall(output)?.test ?? "",
    ...namesAfter(/--- FAIL: (\S+)/g),
    ...unfinished.toReversed(),
  ];
  // A test may print the output of a child process, in which other tests fail.
  const byTopLevelName = new Map(tests.map((test) => [topLevelName(test), test]));
  return suspects
    .map(topLevelName)
    .filter((name) => !passed.has(name))
    .map((name) => byTopLevelName.get(name))
    .find((test) => test !== undefined);
}
