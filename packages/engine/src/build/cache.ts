import { createHash } from "node:crypto";
import {
  constants,
  type Dirent,
  existsSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { attempt } from "@raft-stress/system/attempt";
import { cacheEntries, userCache } from "@raft-stress/system/cache";
import { isAccessible } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { evictUnlessLeased, lease, leasedNames } from "./leases.ts";

let chosenDirectory: string | undefined;

/**
 * Returns the directory of compiled binaries. It is in TMPDIR if the user's cache is read-only or
 * does not allow executables.
 */
export function cacheDirectory(): string {
  const preferred = userCache("go");
  chosenDirectory ??= isUsable(preferred) ? preferred : temporaryCache(tmpdir());
  return chosenDirectory;
}

function isUsable(directory: string): boolean {
  const probe = join(directory, "executable");
  attempt(() => mkdirSync(directory, { recursive: true, mode: 0o700 }));
  attempt(() => writeFileSync(probe, "", { mode: 0o700, flag: "wx" }));
  // The probe is not executable on a file system that is mounted noexec.
  return isAccessible(directory, constants.W_OK) && isAccessible(probe, constants.X_OK);
}

/** Returns a cache directory in `parent`. A link or another user's directory is not trusted. */
export function temporaryCache(parent: string): string {
  const directory = join(parent, `raft-stress-go-${process.getuid?.() ?? "cache"}`);
  const isOwn = claimDirectory(directory);
  return isOwn && isUsable(directory) ? directory : mkdtempSync(`${directory}-`);
}

/** Creates a directory if necessary, and reports whether it is a real one of this user. */
function claimDirectory(directory: string): boolean {
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const found = lstatSync(directory);
    const user = process.getuid?.() ?? found.uid;
    return found.isDirectory() && found.uid === user;
  } catch {
    return false;
  }
}

/** Old work directories are removed with all their contents, so the name must be unmistakable. */
const workPrefix = "work-raft_stress_";

/**
 * Creates a directory on the cache's file system, so that files can be moved into the cache
 * atomically.
 */
export function newWorkDirectory(): string {
  try {
    return mkdtempSync(join(cacheDirectory(), workPrefix));
  } catch (error) {
    throw withCacheAdvice(error);
  }
}

/**
 * Returns a directory that all commands with this `hash` share. It is evicted like a binary. Its
 * files may be missing or damaged, and must be written with `writeAtomically`.
 */
export async function sharedWorkDirectory(hash: string): Promise<string> {
  const directory = join(cacheDirectory(), workPrefix + hash);
  await lease(directory);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const now = new Date();
  lutimesSync(directory, now, now);
  return directory;
}

/** Returns an error that looks like one from node:fs, which the command prints without a stack. */
export function diskFullError(details: string): Error {
  return new Error(`ENOSPC: a disk is full: ${details.replaceAll(", ", " ")}, write`);
}

function withCacheAdvice(error: unknown): unknown {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== "ENOSPC" && code !== "EDQUOT") return error;
  return diskFullError(`free up space in '${cacheDirectory()}' or set XDG_CACHE_HOME`);
}

/** The limit for all entries together. Those of running commands stay, even beyond it. */
const maxCacheBytes = 1024 ** 3;
/** What an entry counts as at least. A directory with the library's patches has about this size. */
const minEntryBytes = 3 * 1024 ** 2;
/** A work directory or a draft that is younger than this may belong to a running build. */
const buildMs = 3_600_000;
/** An interrupted build leaves a directory of unknown size, so one that is unused for long goes. */
const directoryMs = 7 * 24 * 3_600_000;

export function hashOf(content: unknown): string {
  return hexHash(JSON.stringify(content), 32);
}

/**
 * Returns the cache path of a binary that is compiled from `content`. The file may not exist yet.
 */
export function cachedFile(content: unknown): string {
  return join(cacheDirectory(), hashOf(content));
}

export function findingsFile(file: string): string {
  return `${file}.txt`;
}

/** Returns the path of the JSON file that describes a binary's instrumentation. */
export function hooksFile(file: string): string {
  return `${file}.hooks`;
}

/** The checksum file is written last, and shows whether the other files are intact. */
function checksumFile(file: string): string {
  return `${file}.sum`;
}

function checksumOf(file: string): string {
  const hash = createHash("sha1").update(String(statSync(file).mode & constants.S_IXUSR));
  for (const each of [file, hooksFile(file), findingsFile(file)])
    hash.update(existsSync(each) ? readFileSync(each) : "missing");
  return hash.digest("hex");
}

function isIntact(file: string): boolean {
  return attempt(() => readFileSync(checksumFile(file), "utf8") === checksumOf(file)) ?? false;
}

/**
 * Ensures that a binary is in the cache, and stays there until `releaseLeases` or the end of this
 * process. If it is missing or damaged, `build` is called with a work directory and must put it
 * there. Unless `isReusable` then says so, the next call builds it again.
 */
export async function keepInCache(
  file: string,
  build: (directory: string) => Promise<void>,
  isReusable = () => true,
): Promise<void> {
  await lease(file);
  if (!isIntact(file)) {
    const directory = newWorkDirectory();
    try {
      await build(directory);
      if (isReusable()) writeAtomically(checksumFile(file), checksumOf(file));
      removeOldFiles();
    } catch (error) {
      throw withCacheAdvice(error);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  }
  const now = new Date();
  lutimesSync(file, now, now);
}

/** Ctrl-C leaves work directories behind. */
function isEvictable(entry: Dirent): boolean {
  if (entry.isDirectory()) return entry.name.startsWith(workPrefix);
  return entry.isFile() && isBinaryName(entry.name);
}

const isBinaryName = (name: string) => /^[\da-f]{32}(?:\.wasm|\.exe)?$/.test(name);

/** Removes the least recently used entries, until the rest fit. */
function removeOldFiles(): void {
  const leased = leasedNames(cacheDirectory());
  const isInUse = ({ path, usedMs }: { path: string; usedMs: number }) =>
    leased.has(basename(path)) || (!isBinaryName(basename(path)) && usedMs > Date.now() - buildMs);
  const all = cacheEntries(cacheDirectory(), isEvictable);
  let bytes = 0;
  const old = [...all.filter(isInUse), ...all.filter((it) => !isInUse(it))].filter((entry) => {
    bytes += Math.max(minEntryBytes, entry.size);
    const isStale = !isBinaryName(basename(entry.path)) && entry.usedMs < Date.now() - directoryMs;
    return (bytes > maxCacheBytes || isStale) && !isInUse(entry);
  });
  for (const { path } of old)
    evictUnlessLeased(path, () => {
      for (const each of [checksumFile(path), findingsFile(path), hooksFile(path), path])
        rmSync(each, { force: true, recursive: true });
    });
}
