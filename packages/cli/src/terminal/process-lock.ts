import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

const heldLocks = new Set<string>();

function releaseLocks(): void {
  for (const file of heldLocks) {
    try {
      rmSync(file);
    } catch {
      // The directory may be gone or read-only by now. A stale lock stops nobody.
    }
  }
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
    rmSync(file, { force: true });
  }
}

/** Returns the pid of the process that holds a lock, unless it is this one. */
export function otherHolderOf(file: string): number | undefined {
  const owner = existsSync(file) ? readFileSync(file, "utf8") : "";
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
  try {
    process.kill(pid, 0);
    return `${pid}`;
  } catch {
    return undefined;
  }
}

/** Fields of a process's `/proc/PID/stat` on Linux. */
interface ProcessStat {
  /** `R` for running, `T` for stopped by a signal, `Z` for zombie. */
  readonly state: string;
  /** The id of the process group. */
  readonly group: number;
  /** The id of the process group that its terminal has in the foreground. */
  readonly foregroundGroup: number;
  /** The start time of the process, in clock ticks since boot. */
  readonly startedAt: string;
}

/** Returns undefined if there is no such process, or on other systems. */
export function processStat(pid: number | string): ProcessStat | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "latin1");
    // Split after the last parenthesis, because the program's name may contain any character.
    const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
    return {
      state: fields[0]!,
      group: Number(fields[2]),
      foregroundGroup: Number(fields[5]),
      startedAt: fields[19]!,
    };
  } catch {
    return undefined;
  }
}
