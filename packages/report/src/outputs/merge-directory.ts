// The output directory of `merge`: its page, and the results that `accept` reads.
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { FoundShard } from "@raft-stress/runner/results";
import {
  directoryNameFor,
  hasFailed,
  LogStore,
  recordFileName,
  rememberResults,
  writeMergedRecord,
} from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { type ReportParts, removePage } from "./html.ts";

/** Replaces what an earlier merge has written. Returns where to write the page, if one is due. */
export function writeMergeDirectory(
  parts: Pick<ReportParts, "session" | "tally">,
  shards: readonly FoundShard[],
  notify: (line: string) => void,
): string | undefined {
  const { output, report } = parts.session.options;
  const needsPage = report && hasFailed(parts.tally);
  if (output === undefined && !needsPage) return undefined;
  const store = new LogStore(output ?? directoryNameFor(new Date()));
  try {
    store.claim(output !== undefined);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const loss = needsPage ? "there is no report.html" : "the results are not saved";
    notify(`raft-stress: merge: ${loss}, because ${error.message}`);
    return undefined;
  }
  const { directory } = store;
  // A directory with runs has results and a page of its own, which a later merge may need.
  const hasRuns = existsSync(join(directory, recordFileName));
  if (hasRuns)
    notify(`raft-stress: merge: '${directory}' has runs of its own, and accept reads only those`);
  else {
    writeMergedRecord(directory, shards);
    rememberResults(directory, hasFailed(parts.tally));
  }
  const page = join(directory, hasRuns ? "merged-report.html" : "report.html");
  if (needsPage) return page;
  removePage(page);
  return undefined;
}
