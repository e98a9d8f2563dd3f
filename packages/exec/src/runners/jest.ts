import { runFailure, unspecificCause } from "@raft-stress/results";
import { groupBy } from "@raft-stress/system/groups";
import { failuresIn, joinFailures, narrowFailures } from "../failures/failures.ts";
import { amendTests } from "../junit/cases.ts";
import { sections } from "../runner-report.ts";
import type { Runner } from "./runner.ts";
import { after, before, eachMatch, sessions } from "./sessions.ts";

const printed = sessions({
  start: /^ +● {2}process\.exit called with /,
  summary: /^Test Suites: .* total\nTests: .* total$|^No tests found\b/,
  isSingle: true,
  count: (text) => {
    const tests = text.slice(text.indexOf("\n") + 1);
    const skipped = before(tests, "skipped", "todo");
    return { passed: before(tests, "passed"), failed: before(text, "failed"), skipped };
  },
});

/** vitest has the same JSON reporter. */
const json = sessions({
  summary: /^\{"num(?:Total|Failed)TestSuites":.{0,400}/,
  count: (text) => ({
    passed: after(text, "numPassedTests"),
    failed: after(text, "numFailedTests", "numFailedTestSuites"),
    skipped: after(text, "numPendingTests", "numTodoTests"),
  }),
});

/** Jest prints these only with `logErrorsBeforeRetry`. */
const retryHeading = /^ LOGGING RETRY ERRORS {2}(.+)\n RETRY \d+ *$/gm;

const withoutSource = (text: string) => text.replaceAll(/^ +(?:> )?\d* *\|.*\n/gm, "");

export const jest: Runner = {
  command: /^jest\b/,
  filter: / (?:-t|--testNamePattern)[ =]/,
  readSummary(output, source) {
    const found = [...printed(output, source), ...eachMatch(output, "retried", retryHeading)];
    return found.length > 0 ? found : json(output, source);
  },
  readTests(output, project) {
    const [text = ""] = output.split(/^(?:Summary of all failing tests$|Test Suites: )/m, 1);
    const cases = sections(text, /^ ?(?:FAIL|PASS) +(.+?)(?: \([\d.]+ m?s.*\))?$/gm)
      .filter(({ heading }) => heading.includes("FAIL"))
      .flatMap(({ title: file, body }) =>
        sections(body, /^ {2}● (.+)$/gm)
          .filter(({ title }) => title !== "Console")
          .map(({ title, body }) => ({
            name: `${project.relativePath(file) ?? file} > ${title}`,
            body,
          })),
      );
    const failed = [...groupBy(cases, ({ name }) => name)].map(([name, all]) => ({
      name,
      failure: joinFailures(all.flatMap(({ body }) => failuresIn(withoutSource(body), project))),
    }));
    const isComplete = failed.length >= before(/^Tests: .*/m.exec(output)?.[0] ?? "", "failed");
    return { cases: failed, isComplete, hasUnnamed: true };
  },
  junitOutput: /^Test Suites: .* total$/m,
  amendJunit(report, output, project) {
    const attempts = new Map(sections(output, retryHeading).map((it) => [it.title, it.body]));
    const todo = output.match(/(?<=^ +✎ todo) .+$/gm) ?? [];
    const amended = amendTests(report, ({ element, name, failure, isSkipped }) => {
      const [, error] = /^\s*● Test suite failed to run\n([\s\S]*)/.exec(element.text) ?? [];
      if (failure && error !== undefined)
        return { failure: joinFailures(narrowFailures(failure, failuresIn(error, project))) };
      if (failure || isSkipped) return false;
      // jest-junit lists `todo` tests as passed.
      if (element.attributes.time === "0" && todo.some((title) => ` ${name}`.endsWith(title)))
        return { isSkipped: true };
      const text = attempts.get(element.attributes.name!)?.split(/^ ?(?:RETRY|PASS|FAIL) /m, 1)[0];
      return text !== undefined && { retried: joinFailures(failuresIn(text, project)) };
    });
    const unloaded = new Set(output.match(/^ ?FAIL .*(?=\n +● Test suite failed to run$)/gm));
    const names = new Set(report.cases.map(({ name }) => name));
    const listed = [...names].filter((name) => name.startsWith("Test suite failed to run"));
    return listed.length < unloaded.size ? { ...amended, errors: [notLoaded] } : amended;
  },
};

const notLoaded = runFailure({
  kind: "failed",
  ...unspecificCause(
    "a test file failed to run, and the report leaves it out: set " +
      "JEST_JUNIT_REPORT_TEST_SUITE_ERRORS=true",
  ),
});
