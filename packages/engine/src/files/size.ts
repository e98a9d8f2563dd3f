// How large a copy may be.
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";

export interface Size {
  bytes: number;
  entries: number;
}

/** The first two apply to the module, and once more to the rest of its project. */
export interface CopyLimits {
  /** Above this size, the parts that the tests do not mention are left out. */
  readonly whole: Size;
  /** Not even the parts that they mention may be larger than this. */
  readonly needed: Size;
  /** Git's objects are borrowed if they are larger than this. */
  readonly objects: Size;
  /** The disk space that one copy may take. It lowers all limits. */
  readonly roomBytes: number;
}

const megabyte = 1024 ** 2;

export function copyLimitsFor(workers: number): CopyLimits {
  const { bavail, bfree, bsize, blocks } = statfsSync(tmpdir());
  // The last free blocks are reserved for root, and some file systems report no size.
  const freeBlocks = process.getuid?.() === 0 ? bfree : bavail;
  const freeBytes = blocks === 0 ? Infinity : freeBlocks * bsize;
  return {
    whole: { bytes: 100 * megabyte, entries: 20_000 },
    needed: { bytes: 1024 * megabyte, entries: 100_000 },
    objects: { bytes: 100 * megabyte, entries: 2000 },
    // The other half is for what the runs write.
    roomBytes: freeBytes / 2 / workers,
  };
}

export function exceeds(size: Size, limit: Size): boolean {
  return size.bytes > limit.bytes || size.entries > limit.entries;
}

export function minus(size: Size, part: Size): Size {
  return { bytes: size.bytes - part.bytes, entries: size.entries - part.entries };
}

export function totalSize(parts: readonly { readonly size: Size }[]): Size {
  return {
    bytes: parts.reduce((sum, { size }) => sum + size.bytes, 0),
    entries: parts.reduce((sum, { size }) => sum + size.entries, 0),
  };
}

export function withinRoom(limit: Size, { roomBytes }: CopyLimits): Size {
  return { ...limit, bytes: Math.min(limit.bytes, roomBytes) };
}

export function limitsAfter(used: Size, limits: CopyLimits): CopyLimits {
  return { ...limits, roomBytes: limits.roomBytes - used.bytes };
}

export function limitText({ bytes, entries }: Size, { roomBytes }: CopyLimits): string {
  if (roomBytes >= bytes)
    return `the limit is ${bytes / megabyte} MB or ${entries.toLocaleString("en")} files`;
  const room = (roomBytes / megabyte).toFixed(1);
  return `'${tmpdir()}' has space for only ${room} MB each (set TMPDIR, or lower -p)`;
}
