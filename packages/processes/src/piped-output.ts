import type { ChildProcess } from "node:child_process";
import { setLongTimeout } from "@raft-stress/runner";
import type { RunLog } from "./run-log.ts";

/**
 * Whether a run writes to pipes instead of directly to its log. On Windows, a file opened for
 * appending looks read-only to Git Bash programs. Pipes also give a run its own console, so Ctrl-C
 * cannot kill its main process before raft-stress has used it to find the descendants.
 */
export const usesPipes = process.platform === "win32";

/**
 * How long to wait for output from processes that outlive the main process, in real milliseconds.
 */
const lateOutputMs = 500;

/** Copies the stdout and stderr of a process to a log, in the order in which they arrive. */
export function copyOutput(
  child: Pick<ChildProcess, "stdout" | "stderr"> & NodeJS.EventEmitter,
  log: RunLog,
): void {
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) stream?.on("data", (bytes: Buffer) => log.append(bytes));
  child.once("exit", () => {
    // Wait twice, because if this process was busy, Node fires the timer before it drains the
    // pipes.
    let cancel = setLongTimeout(lateOutputMs, () => {
      cancel = setLongTimeout(lateOutputMs, () => {
        for (const stream of streams) stream?.destroy();
      });
    });
    child.once("close", () => cancel());
  });
}
