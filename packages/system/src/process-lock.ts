// `proper-lockfile` goes by the age of a lock: it refuses for 10 s after the holder was killed, and
// gives away the lock of a holder that is suspended with Ctrl-Z. This one asks for the process.
import { lstatSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { attempt } from "./attempt.ts";
import { processStat, sendSignal } from "./processes.ts";

const heldLocks = new Set<string>();

function releaseLocks(): void {
  // The directory may be gone or read-only by now. A stale lock stops nobody.
  for (const file of heldLocks) attempt(() => rmSync(file));
}

/**
 * Creates a lock file, which is removed when this process exits. Returns undefined if the lock was
 * acquired, or else the pid of the process that holds it. A stale lock from a killed process is
 * replaced.
 */
export function takeLock(file: string): number | undefined {
  const identity = identityOf(process.pid)!;
  for (;;) {
    try {
      writeFileSync(file, identity, { flag: "wx" });
      if (heldLocks.size === 0) process.once("exit", releaseLocks);
      heldLocks.add(file);
      return undefined;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    const pid = otherHolderOf(file);
    if (pid !== undefined) return pid;
    // A lock that is gone, or that was created a moment ago, is not stale.
    const ageMs = Date.now() - (lstatSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());
    if (Math.abs(ageMs) > 200 && otherHolderOf(file) === undefined) rmSync(file, { force: true });
  }
}

/** Returns the pid of the process that holds a lock, unless it is this one. */
export function otherHolderOf(file: string): number | undefined {
  const owner = attempt(() => readFileSync(file, "utf8")) ?? "";
  const pid = Number.parseInt(owner, 10);
  return pid !== process.pid && identityOf(pid) === owner ? pid : undefined;
}

/**
 * Returns the id of a running process with its start time, because ids are reused, especially in
 * containers. Returns undefined if there is no such process.
 */
function identityOf(pid: number): string | undefined {
  if (process.platform === "linux") {
    const { state = "Z", startedAt } = processStat(pid) ?? {};
    return state === "Z" ? undefined : `${pid} ${startedAt}`;
  }
  return sendSignal(pid, 0) ? `${pid}` : undefined;
}
