import {
  closeSync,
  existsSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { hexHash } from "@raft-stress/system/hash";
import { LimitedLog } from "@raft-stress/system/log-limit";

/** Output up to this size is read from its file completely. */
const maxInMemoryBytes = 1024 * 1024;
const tailBytes = 64 * 1024;

/**
 * Moves the output of a run from its file into memory, and removes the file. If the output is long,
 * only its tail is moved and the rest stays in the file. `hasFailed` is false if the output
 * contains no stacks.
 */
export function takeOutput(file: string, hasFailed: boolean): Buffer {
  const descriptor = openSync(file, "r+");
  try {
    const { size } = fstatSync(descriptor);
    const length = size > maxInMemoryBytes ? tailBytes : size;
    const bytes = Buffer.allocUnsafe(length);
    readSync(descriptor, bytes, 0, length, size - length);
    if (length === size) rmSync(file);
    else ftruncateSync(descriptor, size - length);
    return hasFailed ? withoutThreadStacks(bytes) : bytes;
  } finally {
    closeSync(descriptor);
  }
}

/** Joins the output that remains in its file with the `rest` that `takeOutput` returned. */
export function wholeOutput(file: string, rest: Buffer): string {
  if (!existsSync(file)) return rest.toString();
  const log = new LimitedLog(file, Number.POSITIVE_INFINITY);
  try {
    return log.text() + rest.toString();
  } finally {
    log.close();
  }
}

export function hashOfOutput(output: Uint8Array, hasFailed: boolean, isTail: boolean): string {
  const part = deterministicPart(output, hasFailed, isTail);
  return hexHash(part, 16);
}

/**
 * Returns the part of the output that is the same in every run with a seed. Omits addresses, which
 * may depend on threads, the directories of sources, and the thread stacks that follow a fatal
 * runtime error. `isTail` is whether the beginning remains in the file.
 */
function deterministicPart(output: Uint8Array, hasFailed: boolean, isTail: boolean): Uint8Array {
  const text = Buffer.from(output).toString("latin1");
  // A passing process has stacks to mask too, if a server was allowed to panic or to exit.
  if (!hasFailed && !/--- (?:CRASH|FATAL): /.test(text)) return output;
  const error = /^fatal error: .*$/m.exec(text);
  const upToError = error === null ? text : text.slice(0, error.index + error[0].length);
  const varying = /\b0x[\da-f]+\b|\t(?:[A-Z]:)?\/[^\t\n]*\/(?=[^/\n]+\.(?:go|s):\d)/g;
  const masked = upToError.replace(varying, "");
  // Use only the end of a tail, because where it begins depends on the lengths of its addresses.
  return Buffer.from(isTail ? masked.slice(-tailBytes / 8) : masked, "latin1");
}

/**
 * Masks what differs between stacks of the same run: the addresses of thread stacks, which the
 * system randomises, and stale register values, which Go marks with `?`.
 */
function withoutThreadStacks(output: Buffer): Buffer {
  const text = output.toString("latin1");
  const masked = text.replace(/\b0x[\da-f]+\?/g, "_").replace(/\b0x7[\da-f]{11}\b/g, "0x7f...");
  return Buffer.from(masked, "latin1");
}

/** The directory of the user's sources, and the one that stands for it in a run. */
export type SourcePaths = readonly [real: string, own: string];

/**
 * Rewrites paths in the run's directory to the user's real files, which still exist after the run.
 */
export function withRealPaths(output: Buffer, [source, own]: SourcePaths): Buffer {
  if (!output.includes(own)) return output;
  const real = Buffer.from(source).toString("latin1");
  return Buffer.from(
    output.toString("latin1").replaceAll(own, () => real),
    "latin1",
  );
}

/** Larger output files are not rewritten, because they could exceed the maximum string length. */
const maxRewrittenBytes = 256 * 1024 * 1024;

/** Applies `withRealPaths` to the beginning of a long output, which remains in its file. */
export function writeRealPaths(file: string, sources: SourcePaths): void {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
  if (size === 0 || size > maxRewrittenBytes) return;
  const output = readFileSync(file);
  const real = withRealPaths(output, sources);
  if (real !== output) writeFileSync(file, real);
}
