// Keeps one command from evicting an entry of the cache that another uses. To use an entry, a
// process writes its lease and then looks for an eviction notice. To evict one, it writes the
// notice and then reads the leases. So at least one of two such processes sees the other.
import { randomUUID } from "node:crypto";
import {
  appendFileSync,
  lutimesSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { attempt, succeeds } from "@raft-stress/system/attempt";
import { statOf } from "@raft-stress/system/files";
import { isRunning } from "@raft-stress/system/processes";

/** A process renews its lease, because it is not visible from another container. */
const renewalMs = 60_000;
/** How long a lease stays valid. A visible process may be suspended, or another with its pid. */
const leaseMs = { visible: 7 * 24 * 3_600_000, invisible: 30 * renewalMs };
/** Removing an entry takes milliseconds. An older notice is that of a killed process. */
const noticeMs = 30_000;

let leaseFile: string | undefined;

/**
 * Records that this process uses an entry, and waits for an eviction that has already begun. If the
 * entry exists after that, it stays until `releaseLeases` or the end of this process.
 */
export async function lease(entry: string): Promise<void> {
  if (leaseFile === undefined) {
    // Processes in two containers can have the same pid.
    const path = join(dirname(entry), `lease-${process.pid}-${randomUUID()}`);
    process.once("exit", releaseLeases);
    setInterval(() => attempt(() => lutimesSync(path, new Date(), new Date())), renewalMs).unref();
    leaseFile = path;
  }
  try {
    appendFileSync(leaseFile, `${basename(entry)}\n`);
  } catch {
    // If the disk is full, the binaries in the cache still work.
  }
  while (isBeingEvicted(entry)) await sleep(10);
}

/** Lets the entries of this process be evicted. Call it only when it has no runs or builds. */
export function releaseLeases(): void {
  if (leaseFile !== undefined) rmSync(leaseFile, { force: true });
}

/** Returns the names of the entries that any process uses. */
export function leasedNames(directory: string): ReadonlySet<string> {
  const leases = readdirSync(directory).filter((name) => /^lease-\d+-[\da-f-]{36}$/.test(name));
  return new Set(leases.flatMap((name) => namesInLease(join(directory, name))));
}

/** Removes the lease if its process was killed. */
function namesInLease(path: string): readonly string[] {
  try {
    const pid = Number(basename(path).split("-")[1]);
    const validMs = isRunning(pid) ? leaseMs.visible : leaseMs.invisible;
    if (statSync(path).mtimeMs > Date.now() - validMs)
      return readFileSync(path, "utf8").split("\n");
    rmSync(path);
  } catch {
    // The process that held the lease has just exited.
  }
  return [];
}

/** Calls `remove`, unless the entry is leased or another process is evicting it. */
export function evictUnlessLeased(entry: string, remove: () => void): void {
  const writeNotice = () => writeFileSync(noticeFile(entry), "", { flag: "wx" });
  if (isBeingEvicted(entry) || !succeeds(writeNotice)) return;
  try {
    if (!leasedNames(dirname(entry)).has(basename(entry))) remove();
  } finally {
    rmSync(noticeFile(entry), { force: true });
  }
}

function noticeFile(entry: string): string {
  return `${entry}.evicting`;
}

/** Removes the notice if its process was killed. */
function isBeingEvicted(entry: string): boolean {
  const writtenMs = statOf(noticeFile(entry))?.mtimeMs;
  if (writtenMs === undefined) return false;
  // The clock may have been set back.
  if (Math.abs(Date.now() - writtenMs) < noticeMs) return true;
  rmSync(noticeFile(entry), { force: true });
  return false;
}
