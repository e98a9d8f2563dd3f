// Formats the tests reported by the runner of --exec, for the summary.

import { pluralise } from "@raft-stress/results";
import type { Tally } from "@raft-stress/runner/results";
import { shownCases } from "./shown-rows.ts";

/** Returns a sentence for each command with its test totals, or the reason why they are unknown. */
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
        `${test.name} reported ${pluralise(cases.size, "test")} in ` +
        `${pluralise(total + skipped, "run")}: ${sum("total") - sum("failed")} passed, ` +
        `${sum("failed")} failed, ${sum("skipped")} skipped` +
        (hidden > 0 ? `; ${hidden} tests are only in --json and --junit` : "")
      );
    });
}
