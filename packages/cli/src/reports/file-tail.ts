import { closeSync, openSync, readSync, statSync } from "node:fs";

/** Returns the last `maxBytes` of a regular file, and the position at which they start. */
export function tailOf(path: string, maxBytes: number): { bytes: Buffer; start: number } {
  const size = Number(statSync(path, { bigint: true }).size);
  const start = Math.max(0, size - maxBytes);
  const bytes = Buffer.alloc(size - start);
  const descriptor = openSync(path, "r");
  try {
    readSync(descriptor, bytes, { position: start });
  } finally {
    closeSync(descriptor);
  }
  return { bytes, start };
}
