import {
  accessSync,
  appendFileSync,
  closeSync,
  constants,
  cpSync,
  existsSync,
  openSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { makeDirectory, nearestExisting } from "@raft-stress/system/directory";
import { errorReason, UserError } from "@raft-stress/system/exit-codes";
import { internalFile, isTaken } from "@raft-stress/system/own-files";
import { takeLock } from "@raft-stress/system/process-lock";
import { deletedMeanwhile, markUnwritten } from "@raft-stress/system/unwritten-files";

/** Read at the start, because the process may later switch to the time zone of simulated runs. */
const localOffsetMs = new Date().getTimezoneOffset() * 60_000;

/** Returns a name such as `20261121_041500`, in local time. */
export function directoryNameFor(date: Date): string {
  const digits = new Date(date.getTime() - localOffsetMs)
    .toISOString()
    .replaceAll(/[-:]|\..*/g, "");
  return digits.replace("T", "_");
}

/** Throws UserError if logs cannot be written to a directory. Creates nothing. */
export function checkWritable(directory: string): void {
  const existing = nearestExisting(directory);
  if (!statSync(existing).isDirectory())
    throw new UserError(`--output must be a directory, but '${existing}' is a file`);
  try {
    accessSync(existing, constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new UserError(
      `--output: logs cannot be written to '${directory}': ${errorReason(error)}`,
    );
  }
}

/** The parts of a log. */
export interface LogContent {
  readonly text: string;
  /** A file whose content follows the text. */
  readonly bodyFile?: string;
  /** Copied to `NAME.artifacts` beside the log. */
  readonly artifactsDirectory?: string;
}

const maxRemovable = 10_000;

/** The directory with a command's results. It is created when the first log is saved. */
export class LogStore {
  directory: string;
  isCreated = false;
  /** The latest logs of this command, without their extension. */
  readonly #saved: string[] = [];

  readonly #isReused: boolean;

  /** `isReused`: an earlier session of this command has created the directory. */
  constructor(directory: string, isReused = false) {
    this.directory = directory;
    this.#isReused = isReused;
  }

  /** Adds a number to the default name if a command of the same second has taken it. */
  #create(mayExist: boolean): void {
    const name = this.directory;
    for (let copy = 2; !makeDirectory(this.directory) && !mayExist; copy++)
      this.directory = `${name}-${copy}`;
    this.isCreated = true;
  }

  /** Creates the directory again if it has been deleted, and reports the logs that it had. */
  restore(): void {
    if (existsSync(this.directory)) return;
    for (const base of this.#saved.splice(0)) markUnwritten(`${base}.log`, deletedMeanwhile);
    makeDirectory(this.directory);
  }

  /**
   * Creates and locks the directory immediately. Throws UserError if the user specified it and
   * another command is using it.
   */
  claim(isGiven: boolean): void {
    let ownerPid: number | undefined;
    try {
      this.#create(isGiven);
      ownerPid = takeLock(internalFile(this.directory, "lock"));
    } catch (error) {
      throw new UserError(`logs cannot be written to '${this.directory}': ${errorReason(error)}`);
    }
    if (ownerPid !== undefined)
      throw new UserError(
        `'${this.directory}' is in use by another raft-stress (process ${ownerPid}): wait for it ` +
          "to finish, or use a different --output",
      );
  }

  /** Writes `DIRECTORY/NAME.log`. Returns the path, or undefined if it cannot be written. */
  save(name: string, { text, bodyFile, artifactsDirectory }: LogContent): string | undefined {
    let base = join(this.directory, name);
    try {
      if (this.isCreated) this.restore();
      else this.#create(this.#isReused);
      base = newLog(join(this.directory, name));
      fillLog(`${base}.log`, text, bodyFile);
    } catch (error) {
      markUnwritten(`${base}.log`, error);
      return undefined;
    }
    try {
      if (artifactsDirectory !== undefined)
        cpSync(artifactsDirectory, `${base}.artifacts`, { recursive: true });
    } catch (error) {
      markUnwritten(`${base}.artifacts`, error);
    }
    if (this.#saved.push(base) > maxRemovable) this.#saved.shift();
    return `${base}.log`;
  }

  /**
   * Frees disk space by removing the newest log of this command, with its artifacts. The `shown`
   * logs are removed last. Returns false if none is left.
   */
  removeNewest(shown: ReadonlySet<string | undefined>, why: unknown): boolean {
    const index = this.#saved.findLastIndex((base) => !shown.has(`${base}.log`));
    const [base] = this.#saved.splice(index, 1);
    if (base === undefined) return false;
    markUnwritten(`${base}.log`, why);
    try {
      rmSync(`${base}.log`, { force: true });
      rmSync(`${base}.artifacts`, { force: true, recursive: true });
    } catch {
      // A run may have made its artifacts read-only. The caller tries the next log.
    }
    return true;
  }
}

/** Appends a file of any size to another file, adding a final line break if it is missing. */
function appendLines(path: string, file: string): void {
  const descriptor = openSync(file, "r");
  const chunk = Buffer.allocUnsafe(1024 ** 2);
  let isComplete = true;
  try {
    for (let size = readSync(descriptor, chunk); size > 0; size = readSync(descriptor, chunk)) {
      appendFileSync(path, chunk.subarray(0, size));
      isComplete = chunk[size - 1] === 0x0a;
    }
  } finally {
    closeSync(descriptor);
  }
  if (!isComplete) appendFileSync(path, "\n");
}

/**
 * Creates `STEM.log`, or `STEM-2.log` if that or its artifacts exist, and returns its path without
 * the extension. Neither is ever overwritten: the directory may have been in use before.
 */
function newLog(stem: string): string {
  for (let copy = 1; ; copy++) {
    const base = copy === 1 ? stem : `${stem}-${copy}`;
    if (isTaken(`${base}.log`) || isTaken(`${base}.artifacts`)) continue;
    try {
      writeFileSync(`${base}.log`, "", { flag: "wx" });
      return base;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

/** Writes a new log, and removes it if that fails, for example because the disk is full. */
function fillLog(path: string, text: string, bodyFile: string | undefined): void {
  try {
    writeFileSync(path, text);
    if (bodyFile !== undefined) appendLines(path, bodyFile);
  } catch (error) {
    rmSync(path, { force: true });
    throw error;
  }
}

/** The file name for `{junit}`. A printed command puts the file into the output directory. */
export const reportName = "junit-report.xml";
