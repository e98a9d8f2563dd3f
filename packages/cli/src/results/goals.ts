// What the tests were meant to do and did not, although no run has failed because of it.
import type { Tally } from "./tally.ts";

export interface UnreachedGoal {
  readonly test: string;
  readonly text: string;
}

/** Returns the goals that no run has reached. If all runs of a test fail, that is the reason. */
export function unreachedGoals({ tests, facts }: Tally): readonly UnreachedGoal[] {
  const passing = tests.filter(({ total, failed }) => total > failed).map(({ test }) => test.name);
  return facts
    .of("goal")
    .filter(({ runs, test }) => runs === 0 && passing.includes(test!))
    .map(({ test, text }) => ({ test: test!, text }));
}

/** Returns the selected tests that were skipped, because the Raft lacks a feature. */
export function unsupportedTests({ tests, facts }: Tally): readonly string[] {
  // With --resume, the Raft may have it by now.
  const names = facts.of("unsupported").map(({ text }) => text);
  return names.filter((name) => !tests.some(({ test }) => test.name === name));
}
