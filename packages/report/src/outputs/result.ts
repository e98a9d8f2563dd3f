// Words the result of a command, so that no report can disagree with its exit status.

import { exitStatus } from "@raft-stress/runner";
import { hasFailed, type Tally } from "@raft-stress/runner/results";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { finalStatus } from "@raft-stress/system/unwritten-files";
import type { Result } from "../report.ts";
import type { ClosingOptions } from "./closing-options.ts";
import { summarySentence } from "./remarks.ts";

export function resultOf(tally: Tally, ending: ClosingOptions): Result {
  const { passed, failed, skipped } = tally;
  const { reason, unmet = [], historyReport } = ending;
  const found = finalStatus(ending.status ?? exitStatus(tally, unmet, historyReport));
  const isInterrupted = reason === "interrupted";
  const status = found === exitCodes.passed && isInterrupted ? exitCodes.interrupted : found;
  const accepted = failed > 0 ? ", all accepted" : "";
  const noPass = status === exitCodes.passed ? "" : `, but no pass: status ${status}`;
  return {
    ...{ passed, failed, skipped, status },
    hasFailed: hasFailed(tally),
    suffix: hasFailed(tally) ? "" : accepted + noPass,
    endedBy: isInterrupted ? "an interruption" : reason === "deadline" ? "--for" : undefined,
    shortfalls: unmet.map(summarySentence),
  };
}
