import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from "node:fs";
import { passTailBytes } from "@raft-stress/go/diagnose";
import { decode } from "../../terminal/text-file.ts";

/** How much longer than its limit the file may be during the run. */
const reserveBytes = 64 * 1024 * 1024;

/** Parsing more would take seconds, and V8 has no strings of more than 512 MB. */
const mostParsedBytes = 64 * 1024 * 1024;

/**
 * The file with a run's output. The run's processes write stdout and stderr directly to one file
 * descriptor, so that the lines keep their order. If the file gets too long, its middle is removed.
 */
export class RunLog {
  readonly path: string;
  /** The file descriptor to which the run's processes append. */
  readonly descriptor: number;
  #limit: number;
  #headBytes: number;
  #tailBytes: number;
  /** The number of bytes that were removed. */
  #cut = 0;
  /** The length of the line that replaces them. */
  #markBytes = 0;

  constructor(path: string, limitBytes: number) {
    this.path = path;
    this.descriptor = openSync(path, "a+");
    this.#limit = limitBytes;
    this.#headBytes = Math.floor(limitBytes / 2);
    this.#tailBytes = Math.floor(limitBytes / 4);
  }

  /** Appends a message of raft-stress as a separate line. */
  note(line: string): void {
    const size = fstatSync(this.descriptor).size;
    const atLineStart = size === 0 || this.#read(size - 1, 1)[0] === 0x0a;
    this.#append(Buffer.from(`${atLineStart ? "" : "\n"}raft-stress: ${line}\n`));
  }

  /**
   * Removes the middle of the file if it exceeds the limit. During the run the file may be longer:
   * what is written at the very moment of the removal is lost.
   */
  keepBelowLimit(isRunning = false): void {
    let { size } = fstatSync(this.descriptor);
    if (size <= this.#limit + (isRunning ? reserveBytes : 0)) return;
    let tail: Buffer;
    let readSize: number;
    // Repeat until nothing is written during the read.
    do {
      readSize = size;
      tail = this.#read(size - this.#tailBytes, this.#tailBytes);
      size = fstatSync(this.descriptor).size;
    } while (size !== readSize);
    this.#cut += size - this.#headBytes - this.#markBytes - tail.length;
    const mark = Buffer.from(`\nraft-stress: ${this.#cut} bytes are left out here (--log-limit)\n`);
    this.#markBytes = mark.length;
    ftruncateSync(this.descriptor, this.#headBytes);
    this.#append(Buffer.concat([mark, tail]));
  }

  /** Returns the last bytes as text. */
  tail(bytes = passTailBytes): string {
    const { size } = fstatSync(this.descriptor);
    const length = Math.min(size, bytes);
    const read = this.#read(size - length, length);
    // PowerShell writes UTF-16 with a byte order mark. Other programs may add UTF-8 to that.
    const isUtf16 = read[0]! >= 0xfe && read.subarray(-2).includes(0);
    return isUtf16 ? decode(read) : read.toString("utf8");
  }

  /** Returns the output as text. The middle of a very long one is left out. */
  whole(): string {
    const { size } = fstatSync(this.descriptor);
    if (size <= mostParsedBytes) return this.tail(size);
    const half = mostParsedBytes / 2;
    return `${this.#read(0, half).toString("utf8")}\n${this.tail(half)}`;
  }

  close(): void {
    closeSync(this.descriptor);
  }

  #append(bytes: Buffer): void {
    try {
      writeSync(this.descriptor, bytes);
    } catch {
      // A full disk is reported at the end of the run.
    }
  }

  #read(start: number, length: number): Buffer {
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
