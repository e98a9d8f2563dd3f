import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  rmSync,
} from "node:fs";
import { LimitedLog } from "./log-limit.ts";

/** Output up to this size is taken from its file as a whole. */
const wholeBytes = 1024 * 1024;
const restBytes = 64 * 1024;

/**
 * Takes the output of a run from its file, which is removed; of a long one, only the end.
 * `hasFailed` is false if it contains no stacks.
 */
export function takeOutput(file: string, hasFailed: boolean): Buffer {
  const descriptor = openSync(file, "r+");
  try {
    const { size } = fstatSync(descriptor);
    const length = size > wholeBytes ? restBytes : size;
    const bytes = Buffer.allocUnsafe(length);
    readSync(descriptor, bytes, 0, length, size - length);
    if (length === size) rmSync(file);
    else ftruncateSync(descriptor, size - length);
    return hasFailed ? withoutThreadStacks(bytes) : bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Joins the output that has stayed in its file with the `rest` that `takeOutput` returned. */
export function wholeOutput(file: string, rest: Buffer): string {
  if (!existsSync(file)) return rest.toString();
  const log = new LimitedLog(file, Number.POSITIVE_INFINITY);
  try {
    return log.text() + rest.toString();
  } finally {
    log.close();
  }
}

/**
 * Returns what is the same in the output of each run with a seed. Leaves out addresses, which may
 * depend on threads, the folders of sources, and the stacks of threads, which follow a fatal
 * error of the runtime. `isEnd`: whether the beginning has stayed in the file.
 */
export function repeatable(output: Uint8Array, hasFailed: boolean, isEnd = false): Uint8Array {
  // A server may panic after an injected I/O error without failing the test.
  if (!hasFailed && !Buffer.from(output).includes("--- CRASH: ")) return output;
  const text = Buffer.from(output).toString("latin1");
  const error = /^fatal error: .*$/m.exec(text);
  const upToError = error === null ? text : text.slice(0, error.index + error[0].length);
  const varying = /\b0x[\da-f]+\b|\t(?:[A-Z]:)?\/[^\t\n]*\/(?=[^/\n]+\.(?:go|s):\d)/g;
  const same = upToError.replace(varying, "");
  // Where the end of a long output begins depends on the lengths of the addresses in it.
  return Buffer.from(isEnd ? same.slice(-restBytes / 8) : same, "latin1");
}

/**
 * Leaves out what differs between stacks of the same run: the addresses of the stacks of threads,
 * which the system chooses at random, and old values of registers, which Go marks with `?`.
 */
function withoutThreadStacks(output: Buffer): Buffer {
  const text = output.toString("latin1");
  const same = text.replace(/\b0x[\da-f]+\?/g, "_").replace(/\b0x7[\da-f]{11}\b/g, "0x7f...");
  return Buffer.from(same, "latin1");
}
