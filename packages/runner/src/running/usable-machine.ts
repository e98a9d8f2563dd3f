// Decides how many simulated runs a command may execute at a time if the user has not said.

import { statfsSync } from "node:fs";
import { availableParallelism, freemem, tmpdir, totalmem } from "node:os";
import { posix } from "node:path";
import { readOrEmpty } from "@raft-stress/system/files";
import type { WorkerNeeds } from "../settings/subject-type.ts";

export interface Machine {
  readonly processors: number;
  readonly memoryBytes: number;
  /** The free space of the temporary directory. */
  readonly diskBytes: number;
}

const gigabyte = 1024 ** 3;

/** Returns the number of simulated runs that fit the machine; at least 1. */
export function workersFor(
  { memoryGigabytes, diskGigabytes }: WorkerNeeds,
  { processors, memoryBytes, diskBytes }: Machine,
): number {
  const byMemory = memoryBytes / (memoryGigabytes * gigabyte);
  const byDisk = diskGigabytes === undefined ? Infinity : diskBytes / (diskGigabytes * gigabyte);
  return Math.max(1, Math.floor(Math.min(processors, byMemory, byDisk)));
}

/** Returns what this process may use, within the limits of its container. */
export function usableMachine(): Machine {
  // Only Linux counts the memory of its file cache as free.
  const freeBytes = process.platform === "linux" ? freemem() : totalmem() / 2;
  return {
    processors: Math.min(availableParallelism(), processorQuota()),
    memoryBytes: Math.min(freeBytes, process.constrainedMemory() || Infinity),
    diskBytes: freeDiskBytes(),
  };
}

function freeDiskBytes(): number {
  try {
    const { bavail, bsize, blocks } = statfsSync(tmpdir());
    // Some file systems report no size.
    return blocks === 0 ? Infinity : bavail * bsize;
  } catch {
    // The code that needs the directory reports what is wrong with it.
    return 0;
  }
}

/**
 * Returns the number of processors that the control groups of this process allow, as set by
 * `docker run --cpus`. Node 20 ignores this limit. `read` returns "" for a missing file.
 */
export function processorQuota(read = readOrEmpty): number {
  const version1 = ["quota", "period"].map((name) => read(`/sys/fs/cgroup/cpu/cpu.cfs_${name}_us`));
  const limits = [version1.join(" ")];
  const ownGroup = /^0::(\/.*)$/m.exec(read("/proc/self/cgroup"))?.[1] ?? "/";
  for (let group = ownGroup; ; group = posix.dirname(group)) {
    limits.push(read(posix.join("/sys/fs/cgroup", group, "cpu.max")));
    if (group === "/") break;
  }
  const quotas = limits.map((text) => {
    // Without a limit, the quota is `max` or -1.
    const [, quotaUs, periodUs] = /^(\d+)\s+(\d+)/.exec(text) ?? [];
    return quotaUs === undefined ? Infinity : Math.ceil(Number(quotaUs) / Number(periodUs));
  });
  return Math.min(...quotas);
}
