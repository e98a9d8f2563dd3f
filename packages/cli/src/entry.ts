// The entry point of the command's process: runs the program, and exits with its status.

import { exitCodes } from "@raft-stress/system/exit-codes";
import { isEndingAfterSignal } from "@raft-stress/system/interrupt";
import { runProgram } from "./program.ts";
import { reportEarlyEnd, reportExit } from "./reporter/early-end.ts";
import { describeError } from "./terminal/error-text.ts";
import { exit, watchForClosedPipe } from "./terminal/output.ts";

/** Reports the error that ended the command, and exits. */
function exitWithError(error: unknown): void {
  const report = describeError(error);
  const { text, exitCode } = report;
  if (text !== "") process.stderr.write(`${text}\n`);
  if (exitCode !== exitCodes.passed) reportEarlyEnd(report);
  exit(exitCode);
}

watchForClosedPipe(() => {
  // Ctrl-C also ends a reader such as `tee`, but the report files must still be written.
  if (!isEndingAfterSignal()) process.exit(exitCodes.brokenPipe);
});
process.once("exit", reportExit);
process.on("uncaughtException", exitWithError);
// Node would exit with status 0 if the command waited for something that can no longer happen.
process.once("beforeExit", () => {
  if (process.exitCode === undefined)
    exitWithError(new Error("the command stopped before it had finished"));
});
// Wait briefly: a signal for this command may first have killed a child process and caused the
// error.
runProgram().then(exit, (error: unknown) => setTimeout(exitWithError, 10, error));
