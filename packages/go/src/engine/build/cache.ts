import { createHash, randomUUID } from "node:crypto";
import {
  accessSync,
  appendFileSync,
  constants,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, join } from "node:path";

let chosenFolder: string | undefined;

/**
 * Returns the folder of compiled binaries. If the user's cache is read-only or programs cannot run
 * there, it is in TMPDIR.
 */
export function cacheFolder(): string {
  const usual = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "raft-stress", "go");
  chosenFolder ??= isUsable(usual) ? usual : temporaryFolder();
  return chosenFolder;
}

function isUsable(folder: string): boolean {
  const probe = join(folder, "executable");
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(probe, "", { mode: 0o700 });
    // This fails on a file system that is mounted noexec.
    accessSync(probe, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** A folder in TMPDIR that another user has made is not trusted. */
function temporaryFolder(): string {
  const user = process.getuid?.();
  const folder = join(tmpdir(), `raft-stress-go-${user ?? "cache"}`);
  const isOwn = isUsable(folder) && (user === undefined || lstatSync(folder).uid === user);
  return isOwn ? folder : mkdtempSync(`${folder}-`);
}

/** Returns a new folder in the file system of the cache, from which files move there atomically. */
export function newWorkFolder(): string {
  try {
    return mkdtempSync(join(cacheFolder(), "work-"));
  } catch (error) {
    throw withFolder(error);
  }
}

/** Returns an error in the form of those of node:fs, which the command prints without a stack. */
export function diskIsFull(details: string): Error {
  return new Error(`ENOSPC: a disk is full: ${details.replaceAll(", ", " ")}, write`);
}

function withFolder(error: unknown): unknown {
  const { code } = error as NodeJS.ErrnoException;
  if (code !== "ENOSPC" && code !== "EDQUOT") return error;
  return diskIsFull(`free up space in '${cacheFolder()}' or set XDG_CACHE_HOME`);
}

/** Number of compiled tests that are kept, those used last. */
const keptFiles = 30;
/** All that were used in the last hour are kept, too. */
const keptMs = 3_600_000;
/** How long a lease holds whose process is not seen: it may run in another container. */
const leaseMs = 7 * 24 * 3_600_000;

export function hashOf(content: unknown): string {
  return createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 32);
}

/** Returns the path for tests that are compiled from the content. The file may not exist yet. */
export function cachedFile(content: unknown): string {
  return join(cacheFolder(), hashOf(content));
}

export function findingsFile(file: string): string {
  return `${file}.txt`;
}

/** Contains what was placed in compiled tests, as JSON. */
export function hooksFile(file: string): string {
  return `${file}.hooks`;
}

/** Is written last, and shows whether the others are still as they were written. */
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
  try {
    return readFileSync(checksumFile(file), "utf8") === checksumOf(file);
  } catch {
    return false;
  }
}

/**
 * Makes sure that a binary is in the cache, and stays there until this process ends. If it is
 * missing or damaged, `build` must put it there. It gets a work folder.
 */
export async function keepInCache(
  file: string,
  build: (folder: string) => Promise<void>,
): Promise<void> {
  lease(file);
  if (!isIntact(file)) {
    const folder = newWorkFolder();
    try {
      await build(folder);
      writeFileSync(checksumFile(file), checksumOf(file));
      removeOldFiles();
    } catch (error) {
      throw withFolder(error);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  }
  const now = new Date();
  utimesSync(file, now, now);
}

let leaseFile: string | undefined;

/** Adds a binary to the list of those that this process uses, which other commands keep. */
function lease(file: string): void {
  if (leaseFile === undefined) {
    // Processes of two containers can have the same number.
    const path = join(cacheFolder(), `lease-${process.pid}-${randomUUID()}`);
    process.once("exit", () => rmSync(path, { force: true }));
    leaseFile = path;
  }
  try {
    appendFileSync(leaseFile, `${basename(file)}\n`);
  } catch {
    // On a full disk, what is in the cache still works.
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Another command may remove a file at the same time. */
function changedMs(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/** Returns the names in a lease. Removes it if its command has been killed. */
function leasedBy(name: string): readonly string[] {
  const path = join(cacheFolder(), name);
  try {
    if (isRunning(Number(name.split("-")[1])) || changedMs(path) > Date.now() - leaseMs)
      return readFileSync(path, "utf8").split("\n");
    rmSync(path);
  } catch {
    // Its command has just ended.
  }
  return [];
}

function removeOldFiles(): void {
  const names = readdirSync(cacheFolder());
  const leased = new Set(names.filter((name) => name.startsWith("lease-")).flatMap(leasedBy));
  const old = names
    // Earlier versions have written files that end with ".wasm". Ctrl-C leaves work folders.
    .filter((name) => /^[\da-f]{32}(?:\.wasm|\.exe)?$|^work-/.test(name))
    .map((name) => join(cacheFolder(), name))
    .map((path) => ({ path, usedMs: changedMs(path) }))
    .toSorted((a, b) => b.usedMs - a.usedMs)
    .slice(keptFiles)
    .filter(({ path, usedMs }) => usedMs < Date.now() - keptMs && !leased.has(basename(path)));
  for (const { path } of old)
    for (const each of [checksumFile(path), findingsFile(path), hooksFile(path), path])
      rmSync(each, { force: true, recursive: true });
}
