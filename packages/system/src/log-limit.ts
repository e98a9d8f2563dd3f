import {
  closeSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  statSync,
  truncateSync,
  writeSync,
} from "node:fs";

/** By how much the file may exceed its limit during the run. */
const reserveBytes = 64 * 1024 * 1024;
/** The minimum tail that is kept during the run, because the verdict is read from it. */
const runningTailBytes = 1024 * 1024;

/** Parsing more would take seconds, and V8 strings are limited to 512 MB. */
export const maxParsedBytes = 64 * 1024 * 1024;

const markOf = (cut: number) => `\nraft-stress: ${cut} bytes are left out here (--log-limit)\n`;
const anyMark = /^\nraft-stress: (\d+) bytes are left out here \(--log-limit\)\n/;

/** Shortens a file that is open for appending. Windows cannot do that through the descriptor. */
export function truncateAppended(descriptor: number, path: string, size: number): void {
  try {
    ftruncateSync(descriptor, size);
  } catch {
    truncateSync(path, size);
  }
}

/**
 * The file with a run's output. The run's processes write stdout and stderr directly to one file
 * descriptor, so that the lines keep their order. If the file gets too long, its middle is removed.
 */
export class LimitedLog {
  readonly path: string;
  /** The file descriptor to which the run's processes append. */
  readonly descriptor: number;
  /** The number of bytes that were removed, as of the last removal. */
  cutBytes = 0;
  readonly #limit: number;

  constructor(path: string, limitBytes: number) {
    this.path = path;
    this.descriptor = openSync(path, "a+");
    this.#limit = limitBytes;
  }

  get size(): number {
    return fstatSync(this.descriptor).size;
  }

  /** Reports whether `keepBelowLimit` would remove something. */
  isTooLong(isRunning: boolean): boolean {
    return this.size > this.#limit + (isRunning ? reserveBytes : 0);
  }

  /**
   * Removes the middle of the file if it exceeds the limit. During the run, the file may grow by
   * `reserveBytes` more first, because output that is written during a truncation is lost.
   */
  keepBelowLimit(isRunning = false): void {
    if (!this.isTooLong(isRunning)) return;
    const headBytes = Math.floor(this.#limit / 2);
    const tailBytes = Math.max(Math.floor(this.#limit / 4), isRunning ? runningTailBytes : 0);
    const [earlierMark = "", earlierCut = 0] = anyMark.exec(`${this.read(headBytes, 100)}`) ?? [];
    const parts: Buffer[] = [];
    let { size } = this;
    // Also read output that is appended meanwhile, but give up if the run never stops printing.
    for (let from = size - tailBytes; from < size && parts.length < 10; size = this.size) {
      parts.push(this.read(from, size - from));
      from = size;
    }
    const tail = Buffer.concat(parts);
    this.cutBytes = Number(earlierCut) + size - headBytes - earlierMark.length - tail.length;
    truncateAppended(this.descriptor, this.path, headBytes);
    this.append(Buffer.concat([Buffer.from(markOf(this.cutBytes)), tail]));
  }

  /** Returns the output as text. The middle of a very long one is left out. */
  text(): string {
    const { size } = this;
    if (size <= maxParsedBytes) return this.read(0, size).toString();
    const half = maxParsedBytes / 2;
    return `${this.read(0, half)}\n${this.read(size - half, half)}`;
  }

  close(): void {
    closeSync(this.descriptor);
  }

  append(bytes: Buffer): void {
    try {
      writeSync(this.descriptor, bytes);
    } catch {
      // A full disk is reported at the end of the run.
    }
  }

  protected read(start: number, length: number): Buffer {
    const bytes = Buffer.alloc(length);
    let done = 0;
    while (done < length) {
      const got = readSync(this.descriptor, bytes, done, length - done, start + done);
      if (got === 0) break;
      done += got;
    }
    return bytes.subarray(0, done);
  }
}

/** A run on the virtual clock that prints more than this is ended. */
const maxPrintedBytes = 1024 ** 3;

/**
 * Keeps the output of a run on the virtual clock below its limit, and reports whether the run
 * prints endlessly. `whilePaused` must call its argument while the run writes nothing.
 */
export function limitOutput(
  path: string,
  limitBytes: number,
  whilePaused = (cut: () => void) => cut(),
): boolean {
  // Timers call this, where an error would end the thread. `stat` needs no free file descriptor.
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size <= limitBytes) return false;
  const log = new LimitedLog(path, limitBytes);
  try {
    if (log.isTooLong(true)) whilePaused(() => log.keepBelowLimit(true));
    return log.cutBytes + log.size > Math.max(maxPrintedBytes, limitBytes);
  } finally {
    log.close();
  }
}
