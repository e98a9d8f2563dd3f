// Writes report.html for a command that has executed runs.

import { subjectTypeOf } from "@raft-stress/options";
import type { Report } from "@raft-stress/report";
import type { ClosingOptions } from "@raft-stress/report/outputs";
import type { Command, Session } from "@raft-stress/runner";
import { hasFailed } from "@raft-stress/runner/results";

export function pageWriter({ session, tally, logs }: Command): PageWriter {
  return async (report, ending) => {
    if (!hasFailed(tally) || !session.options.report || !logs.isCreated) return undefined;
    const { writeReportFile } = await import("@raft-stress/report/outputs/html");
    const history = await failureRates(session);
    return writeReportFile({ session, tally, report, ending, history }, logs.directory);
  };
}

/** Reads the failure rates over commits from --history, for the tests that have failed. */
async function failureRates({ options, testedAs }: Session) {
  if (options.history === undefined) return undefined;
  const { isComparable, raceOf, readHistory } = await import(
    "@raft-stress/runner/results/history/file"
  );
  const { hasEverFailed, ratesOf } = await import("@raft-stress/runner/results/history/rates");
  const tested = { subject: testedAs, race: raceOf(options, subjectTypeOf(options)) };
  const [series] = ratesOf(readHistory(options.history).filter((it) => isComparable(it, tested)));
  return series?.tests.filter(hasEverFailed);
}

/** Returns the path of the page, if there is one. */
export type PageWriter = (report: Report, ending: ClosingOptions) => Promise<string | undefined>;
