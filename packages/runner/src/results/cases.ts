// The tests that the runner of --exec reports. Each gets a row below that of its command.
import type { TestInfo } from "../jobs/select.ts";
import type { CaseResult, RunResult } from "./run-result.ts";

/**
 * The maximum number of a command's tests that get a row. Names may be random, so any further tests
 * share the row `otherCases`.
 */
export const maxCases = 20_000;
export const otherCases = "other tests";

type NamedCase = Pick<CaseResult, "name" | "target">;

export function caseName({ name, target }: NamedCase): string {
  return target === undefined ? name : `${target}::${name}`;
}

export function caseInfo(command: TestInfo, reported: NamedCase): TestInfo {
  const { target } = reported;
  const prefix = target && `${target}::`;
  return { ...command, name: caseName(reported), prefix, target, command: command.name };
}

/**
 * Converts a reported test's result to a `RunResult`. Its time is NaN if the runner reports none.
 */
export function caseRun(run: RunResult, reported: CaseResult): RunResult {
  const { job, external, isChosen } = run;
  const { failure, seconds = Number.NaN } = reported;
  return {
    job,
    outcome: failure ? "fail" : "pass",
    seconds,
    realMs: 1000 * seconds,
    ...(failure && { failure }),
    ...(external && { external }),
    ...(isChosen && { isChosen }),
  };
}

/** Returns the failures of a run, each with the test under which it is counted. */
export function failedParts(test: TestInfo, result: RunResult) {
  const { cases = [], explainsFailure } = result.reported ?? {};
  return [
    ...(result.outcome === "pass" || explainsFailure ? [] : [{ test, result }]),
    ...cases
      .filter(({ failure }) => failure !== undefined)
      .map((each) => ({ test: caseInfo(test, each), result: caseRun(result, each) })),
  ];
}

/** Returns the tests of a run that passed only on a retry. */
export function flakyCases({ reported }: Pick<RunResult, "reported">): readonly CaseResult[] {
  return reported?.cases.filter(({ retried }) => retried !== undefined) ?? [];
}

/** Returns a name that is unique among all rows: two commands may report the same test. */
export function fullName({ name, command }: Pick<TestInfo, "name" | "command">): string {
  return command === undefined ? name : `${command} > ${name}`;
}
