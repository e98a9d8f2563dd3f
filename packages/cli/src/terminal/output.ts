import { writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { exitCodes } from "@raft-stress/system/exit-codes";
import { colouredText, plainText, withoutGithubCommands } from "@raft-stress/system/plain-text";
import {
  finalStatus,
  markUnwritten,
  unwrittenSentences,
} from "@raft-stress/system/unwritten-files";

/** The value of --color. */
type ColorChoice = "auto" | "always" | "never";

export type Output = ReturnType<typeof createOutput>;

/** Returns the command's output streams. They sanitise the text of tests; see `plain-text.ts`. */
export function createOutput({ color }: { readonly color: ColorChoice }, reportOnStdout = false) {
  const printStream = reportOnStdout ? process.stderr : process.stdout;
  const colour = {
    print: wantsColour(color, printStream.isTTY),
    notify: wantsColour(color, process.stderr.isTTY),
  };
  return {
    /** Prints results to stdout, or to stderr if a report is written to stdout. */
    print: (text: string) => write(printStream, sanitise(text, colour.print)),
    /** Prints progress, warnings and errors to stderr. */
    notify: (text: string) => write(process.stderr, sanitise(text, colour.notify)),
    /** Prints a line of the report that is written to stdout. */
    printReport: (line: string) => write(process.stdout, withoutCommands(line)),
    /** Prints a command for GitHub's runner to the same stream as `print`. */
    printCommand: (line: string) => write(printStream, line),
    colour,
    /** Width of the terminal that `print` writes to; undefined for a file or a pipe. */
    columns: (printStream.isTTY && printStream.columns) || undefined,
    rows: (printStream.isTTY && printStream.rows) || undefined,
  };
}

/** Writes a line. If the disk is full, Node's stream would throw and stay broken. */
function write(stream: typeof process.stdout | typeof process.stderr, line: string): void {
  const { fd } = stream;
  // Node represents terminals and pipes as `Socket` objects.
  if (stream instanceof Socket) stream.write(`${line}\n`);
  else
    try {
      writeFileSync(fd, `${line}\n`);
    } catch (error) {
      markUnwritten(fd === process.stdout.fd ? "stdout" : "stderr", error);
    }
}

/** Sanitises text for a terminal or a log, so that only colour codes have an effect. */
export function sanitise(text: string, hasColour = false): string {
  return withoutCommands(hasColour ? colouredText(text) : plainText(text));
}

function withoutCommands(text: string): string {
  return isGithubActions() ? withoutGithubCommands(text) : text;
}

/** Reports whether the command runs in a GitHub Actions workflow. */
export function isGithubActions(): boolean {
  return process.env.GITHUB_ACTIONS === "true";
}

/**
 * Reports whether to use colours. --color overrides NO_COLOR, which overrides FORCE_COLOR. Empty
 * variables are ignored.
 */
export function wantsColour(
  color: ColorChoice,
  isTerminal: boolean | undefined,
  environment = process.env,
): boolean {
  if (color !== "auto") return color === "always";
  if (environment.NO_COLOR) return false;
  const force = environment.FORCE_COLOR;
  if (force) return force !== "0" && force !== "false";
  // Node leaves isTTY undefined for files and pipes.
  return isTerminal === true && environment.TERM !== "dumb";
}

/**
 * Calls `onClosed` once when the reader closes stdout or stderr, as `| head -1` does. Throws other
 * write errors.
 */
export function watchForClosedPipe(onClosed: () => void): void {
  let closed = false;
  const onError = (error: NodeJS.ErrnoException) => {
    if (error.code !== "EPIPE" && error.code !== "ERR_STREAM_DESTROYED") throw error;
    if (!closed) onClosed();
    closed = true;
  };
  process.stdout.on("error", onError);
  process.stderr.on("error", onError);
}

/** Exits once the output has been flushed, or after 10 seconds if nothing consumes it. */
export function exit(status: number): void {
  for (const sentence of unwrittenSentences())
    write(process.stderr, sanitise(`raft-stress: ${sentence}`));
  const code = finalStatus(status);
  process.exitCode = code;
  process.stdout.write("", () => process.stderr.write("", () => process.exit(code)));
  setTimeout(() => process.exit(code === 0 ? exitCodes.brokenPipe : code), 10_000).unref();
}
