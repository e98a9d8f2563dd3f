// What the table and the summary show of the tests that the runner of --exec has reported.
import { casesOf, type Tally, type TestTally } from "../results/tally.ts";
import { counted } from "../terminal/text.ts";

/** Of a command with more tests, the table has only those that failed, and at most so many. */
const maxRows = 1000;

function shownCases(command: TestTally): readonly TestTally[] {
  const all = casesOf(command);
  return all.length <= maxRows ? all : all.filter(({ failed }) => failed > 0).slice(0, maxRows);
}

export function shownRows({ tests }: Tally): readonly TestTally[] {
  return tests.flatMap((test) => [test, ...shownCases(test)]);
}

/** Returns a sentence for each command: the totals of its tests, or why these are not known. */
export function caseLines({ tests }: Tally): readonly string[] {
  return tests
    .filter(({ cases }) => cases.size > 0)
    .map((command) => {
      const { test, cases, unnamedRuns, total, skipped } = command;
      if (unnamedRuns > 0)
        return (
          `${test.name} did not name its passing tests, so a test counts as passed in each run ` +
          "that did not report it. For exact rows, use the runner's verbose output or {junit}"
        );
      const sum = (field: "total" | "failed" | "skipped") =>
        [...cases.values()].reduce((all, row) => all + row[field], 0);
      const hidden = cases.size - shownCases(command).length;
      return (
        `${test.name} reported ${counted(cases.size, "test")} in ` +
        `${counted(total + skipped, "run")}: ${sum("total") - sum("failed")} passed, ` +
        `${sum("failed")} failed, ${sum("skipped")} skipped` +
        (hidden > 0 ? `; ${hidden} tests are only in --json and --junit` : "")
      );
    });
}
