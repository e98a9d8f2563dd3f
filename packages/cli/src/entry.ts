// The entry point of the command's process: runs the program, and exits with its status.
import { runProgram } from "./program.ts";
import { describeError } from "./terminal/error-text.ts";
import { exitCodes } from "./terminal/exit-codes.ts";
import { isEndingAfterSignal } from "./terminal/interrupt.ts";
import { exit, watchForClosedPipe } from "./terminal/output.ts";

/** Prints the error that ended the command, and exits. */
function exitWithError(error: unknown): void {
  const { text, exitCode } = describeError(error);
  if (text !== "") process.stderr.write(`${text}\n`);
  exit(exitCode);
}

watchForClosedPipe(() => {
  // Ctrl-C also ends a reader such as `tee`, but the report files must still be written.
  if (!isEndingAfterSignal()) process.exit(exitCodes.brokenPipe);
});
process.on("uncaughtException", exitWithError);
// Node would exit with status 0 if the command waited for something that can no longer happen.
process.once("beforeExit", () => {
  if (process.exitCode === undefined)
    exitWithError(new Error("the command stopped before it had finished"));
});
// Wait briefly: a signal for this command may first have killed a child process and caused the
// error.
runProgram().then(exit, (error: unknown) => setTimeout(exitWithError, 10, error));
