import { readFileSync } from "node:fs";
import { bestShell } from "./shell.ts";

/**
 * Runs a command and writes its exit status and CPU time to file descriptor 3. Node cannot
 * measure the CPU time of a child, but a shell can. The shell ignores signals to the process
 * group and prints no messages.
 */
const script = `trap : HUP INT QUIT TERM USR1 USR2 ABRT
exec 4>&2 2>/dev/null
"$@" 2>&4 3>&- 4>&-
s=$?
{ echo $s; times; } >&3
exit $s`;

/** Whether the system has a shell that measures CPU time. */
export const canMeasure = process.platform !== "win32";

/** Returns a command line that runs a command and measures its CPU time. */
export function measuredCommand(
  file: string,
  args: readonly string[],
): { readonly file: string; readonly args: readonly string[] } {
  const [program, ...flags] = bestShell;
  return { file: program!, args: [...flags, "-c", script, "raft-stress", file, ...args] };
}

/**
 * Reads what a `measuredCommand` wrote: the exit status, and the CPU time of the run's main process
 * and of the descendants that it waited for. Returns undefined if its shell was killed.
 */
export function readMeasured(file: string) {
  const [status, , children] = readFileSync(file, "utf8").split("\n");
  const match = /^(\d+)m([\d.,]+)s (\d+)m([\d.,]+)s$/.exec(children ?? "");
  if (!match) return undefined;
  const ms = (minutes: string, seconds: string) =>
    Number(minutes) * 60_000 + Number(seconds.replace(",", ".")) * 1000;
  return {
    /** If a signal ended the process: 128 plus the number of the signal. */
    status: Number(status),
    time: { userMs: ms(match[1]!, match[2]!), systemMs: ms(match[3]!, match[4]!) },
  };
}
