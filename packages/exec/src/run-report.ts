// Combines what the test runners have printed with the JUnit report that they have written.

import type { CaseResult, Project } from "@raft-stress/runner/results";
import { plainText } from "@raft-stress/system/plain-text";
import type { Invocation } from "./invocation.ts";
import { joinedTests, junitReport } from "./junit/cases.ts";
import type { TestCase } from "./junit/xml.ts";
import { joinReports, type RunnerReport } from "./runner-report.ts";
import { runners } from "./runners/all.ts";
import { countNames, type Runner, type Summary } from "./runners/runner.ts";

/** What the runners have printed in one run. */
export interface Printed {
  /** The output as plain text. */
  readonly text: string;
  readonly runners: readonly Runner[];
  /** Undefined if no known runner has printed anything. */
  readonly summary: Summary | undefined;
  /** The advice of those that have reported a cached result. */
  readonly cacheAdvice: readonly string[];
  /** Whether nothing but these runners can have been the test. */
  readonly isAlone: boolean;
  readonly report: RunnerReport | undefined;
}

export function readOutput(
  output: string,
  { runner: own, ...source }: Invocation & { readonly isCut?: boolean },
  project: Project,
): Printed {
  // Some programs emit a character set escape sequence whenever they reset the colour.
  const plain = plainText(output.replaceAll("\u001b(B", ""));
  const text = runners.reduce((each, { unwrap }) => unwrap?.(each) ?? each, plain);
  const read = (among: readonly Runner[]) =>
    among
      .map((runner) => {
        return {
          runner,
          counts: runner.readSummary(text, { ...source, isAlone: runner === own }),
        };
      })
      .filter(({ counts }) => counts.length > 0);
  // If the command is a runner, the output of any other one comes from its tests.
  const ownOutput = read(own ? [own] : []);
  const all = ownOutput.length > 0 ? ownOutput : read(runners);
  const found = all.filter(({ runner }) => !all.some((other) => other.runner.repeats === runner));
  const counts = found.flatMap((each) => each.counts);
  const total = (name: keyof Summary) => counts.reduce((sum, each) => sum + (each[name] ?? 0), 0);
  const summary = Object.fromEntries(countNames.map((name) => [name, total(name)])) as Summary;
  return {
    text,
    runners: found.map(({ runner }) => runner),
    summary: found.length > 0 ? summary : undefined,
    cacheAdvice: found.flatMap(({ runner, counts }) =>
      counts.some(({ cached }) => cached) ? runner.cacheAdvice! : [],
    ),
    isAlone: own !== undefined && (ownOutput.length > 0 || !own.isTaskRunner),
    report: joinReports(found.map(({ runner }) => runner.readTests?.(text, project))),
  };
}

/**
 * Reads a JUnit report together with the printed output, because reports omit crashes, retries and
 * unhandled errors.
 */
export function writtenReport(
  tests: readonly TestCase[],
  { text, report: printed }: Printed,
  hasPassed: boolean,
  project: Project,
): RunnerReport {
  const mayOmitFailures = !runners.some(({ junitOutput }) => junitOutput?.test(text));
  const report = runners.reduce(
    (each, { amendJunit }) => amendJunit?.(each, text, project) ?? each,
    junitReport(tests, { project, mayOmitFailures }),
  );
  return {
    ...report,
    cases: withPrinted(joinedTests(report, hasPassed), printed),
    hasStopped: printed?.hasStopped || report.hasStopped || false,
    errors: [...(printed?.errors ?? []), ...(report.errors ?? [])],
  };
}

/** A report may omit retries, and list the tests of a crashed worker as passed. */
function withPrinted(cases: readonly CaseResult[], printed: RunnerReport | undefined) {
  if (printed === undefined) return cases;
  const byName = new Map(printed.cases.map((each) => [each.name, each]));
  const mayLackResults = !printed.hasUnnamed && Boolean(printed.errors?.length);
  return cases.flatMap((each) => {
    const { retried = byName.get(each.name)?.retried, failure, isSkipped, name } = each;
    if (failure !== undefined || isSkipped) return each;
    return mayLackResults && !byName.has(name) ? [] : { ...each, ...(retried && { retried }) };
  });
}
