// Decides which of the user's files are copied. Normally that is all of them. A tree that is too
// large loses its largest parts, unless the tests may need them. A part is an entry of the
// package's directory, or of a directory above it.
import { statfsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, relative } from "node:path";
import { moduleFile } from "../arguments.ts";
import { NeedsRealTime } from "../build/go-tool.ts";
import type { FileNeeds } from "../build/target.ts";
import { directoryEntry, type Entry } from "./entries.ts";
import { linkedDirectory, type RunLayout } from "./layout.ts";
import { isBelow } from "./paths.ts";
import { exceeds, namesIn, Scan, ScanScope, type Size } from "./scan.ts";

export interface CopyLimits {
  /** Above this size, the parts that the tests do not mention are left out. */
  readonly whole: Size;
  /** If the rest is larger than this, there are no copies. */
  readonly needed: Size;
  /** The disk space that one copy may take. It lowers both limits. */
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
    // The other half is for what the runs write.
    roomBytes: freeBytes / 2 / workers,
  };
}

/** The tests can only run as `go test` runs them: in the package's directory, one at a time. */
export class TooLargeToCopy extends NeedsRealTime {}

export interface SelectedFiles {
  readonly layout: RunLayout;
  /** The entries of a run's directory that have the user's files. */
  readonly entries: ReadonlyMap<string, Entry>;
  /** Sentences about the files that runs do not get. */
  readonly warnings: readonly string[];
}

/** Throws TooLargeToCopy. */
export function selectFiles(
  needs: FileNeeds,
  layout: RunLayout,
  limits: CopyLimits,
): SelectedFiles {
  const scope = new ScanScope(layout, needs.mentionedNames);
  const levels = [scope.source];
  for (const name of layout.directory.split("/").slice(1)) levels.push(join(levels.at(-1)!, name));
  const parts = scanParts(levels, scope, limits);

  const whole = withinRoom(limits.whole, limits);
  const leftOut = partsToLeaveOut(parts, neededParts(parts, scope, needs), whole);
  const kept = parts.filter((part) => !leftOut.has(part));
  const list = (paths: readonly string[]) => listOf(paths, scope.source);
  if (exceeds(totalSize(kept), withinRoom(limits.needed, limits))) {
    const largest = largestFirst(kept, limits.needed)[0]!;
    throw new TooLargeToCopy(
      `the files that the tests may use, above all ${list([largest.path])}, cannot be copied ` +
        `for each worker: ${limitText(limits.needed, limits)}`,
    );
  }

  const warnings: string[] = [];
  if (leftOut.size > 0)
    warnings.push(
      `runs get a copy of your files without ${list([...leftOut].map(({ path }) => path))}, ` +
        `because ${limitText(limits.whole, limits)}. If a test needs one of these, put its name ` +
        "into a string of the test, or use --clock real",
    );
  const uncopyable = kept.flatMap((part) => part.uncopyable);
  if (uncopyable.length > 0)
    warnings.push(
      `runs get a copy of your files without ${list(uncopyable)}, because special files and ` +
        "invalid names are not copied. If a test needs one of these, use --clock real",
    );
  return { layout, entries: entriesOf(levels, kept, layout), warnings };
}

/** `levels` are the directories from the top of the copy down to the package. */
function scanParts(levels: readonly string[], scope: ScanScope, limits: CopyLimits): Scan[] {
  const directory = levels.at(-1)!;
  // Without a module or a GOPATH, the directory above the package can be a home directory.
  const isProject = moduleFile(directory) !== undefined || scope.layout.top === "src";
  return levels.flatMap((level) =>
    (namesIn(level) ?? [])
      .filter((name) => isProject || level === directory || scope.mentionedNames.has(name))
      .map((name) => join(level, name))
      .filter((path) => !levels.includes(path))
      .map((path) => new Scan(path, scope, limits.needed)),
  );
}

function neededParts(parts: readonly Scan[], scope: ScanScope, needs: FileNeeds): Set<Scan> {
  const isNeeded = ({ path, hasGoFiles }: Scan) => {
    const name = basename(path);
    if (scope.mentionedNames.has(name)) return true;
    // One of the programs may be the go tool.
    return needs.startsPrograms && hasGoFiles && !name.startsWith(".");
  };
  const targets = parts.filter(isNeeded).flatMap(({ linkTargets }) => linkTargets);
  const isLinked = ({ path }: Scan) => targets.some((target) => isBelow(path, target));
  return new Set(parts.filter((part) => isNeeded(part) || isLinked(part)));
}

/** The needed parts do not count, or a large fixture would displace every other file. */
function partsToLeaveOut(parts: readonly Scan[], needed: ReadonlySet<Scan>, limit: Size) {
  const optional = parts.filter((part) => !needed.has(part));
  const rest = totalSize(optional);
  const leftOut = new Set<Scan>();
  for (const part of largestFirst(optional, limit)) {
    if (!exceeds(rest, limit)) break;
    leftOut.add(part);
    rest.bytes -= part.size.bytes;
    rest.entries -= part.size.entries;
  }
  return leftOut;
}

function largestFirst(parts: readonly Scan[], limit: Size): readonly Scan[] {
  const shareOf = ({ size }: Scan) =>
    Math.max(size.bytes / limit.bytes, size.entries / limit.entries);
  return parts.toSorted((a, b) => shareOf(b) - shareOf(a));
}

function totalSize(parts: readonly Scan[]): Size {
  return {
    bytes: parts.reduce((sum, { size }) => sum + size.bytes, 0),
    entries: parts.reduce((sum, { size }) => sum + size.entries, 0),
  };
}

function withinRoom(limit: Size, { roomBytes }: CopyLimits): Size {
  return { ...limit, bytes: Math.min(limit.bytes, roomBytes) };
}

function entriesOf(levels: readonly string[], parts: readonly Scan[], { top }: RunLayout) {
  const entryAt = (depth: number): Entry => {
    const level = levels[depth]!;
    const children = new Map<string, Entry>();
    for (const { path, entry } of parts)
      if (entry !== undefined && dirname(path) === level) children.set(basename(path), entry);
    const next = levels[depth + 1];
    if (next !== undefined) children.set(basename(next), entryAt(depth + 1));
    // With the order of a scan, the packages of a module get the same version and share copies.
    const sorted = [...children].sort(([a], [b]) => (a < b ? -1 : 1));
    const { mode, mtimeMs } = statSync(level);
    // Tests can create files even if the checkout is read-only. Windows has no execute bit.
    return directoryEntry(new Map(sorted), { mode: mode | 0o600, mtimeMs });
  };
  const linked = new Map<string, Entry>();
  for (const [name, entry] of parts.flatMap((part) => [...part.linked]))
    if (entry !== undefined) linked.set(name, entry);
  const entries = new Map([[top, entryAt(0)]]);
  if (parts.some((part) => part.linked.size > 0))
    entries.set(linkedDirectory, directoryEntry(linked));
  return entries;
}

function limitText({ bytes, entries }: Size, { roomBytes }: CopyLimits): string {
  if (roomBytes >= bytes)
    return `the limit is ${bytes / megabyte} MB or ${entries.toLocaleString("en")} files`;
  const room = (roomBytes / megabyte).toFixed(1);
  return `'${tmpdir()}' has space for only ${room} MB each (set TMPDIR, or lower -p)`;
}

function listOf(paths: readonly string[], source: string): string {
  const shown = paths.slice(0, 3).map((path) => `'${relative(source, path)}'`);
  const more = paths.length - shown.length;
  return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
