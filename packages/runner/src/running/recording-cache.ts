// Keeps the recordings of slow runs on disk, from one question to the next.

import { lutimesSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { gunzipSync, gzipSync } from "node:zlib";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { trimCache, userCache } from "@raft-stress/system/cache";
import { hexHash } from "@raft-stress/system/hash";
import { builtFile } from "@raft-stress/system/installation";

const maxCacheBytes = 200 * 1024 ** 2;

/** A recording has relative paths, and only the build that wrote it knows its format. */
function fileOf(key: unknown): string {
  const build = statSync(builtFile("cli", "command.cjs")).mtimeMs;
  const hash = hexHash(JSON.stringify([key, process.cwd(), build]), 12);
  return join(userCache("timelines"), `${hash}.gz`);
}

export function readKept<Value>(key: unknown): Value | undefined {
  try {
    const bytes = gunzipSync(readFileSync(fileOf(key)), { chunkSize: 1 << 22 });
    lutimesSync(fileOf(key), new Date(), new Date());
    return deserialize(bytes);
  } catch {
    // It is missing or damaged, and a replay replaces it.
    return undefined;
  }
}

/** Also removes what was used longest ago. Throws the errors of the file system. */
export function writeKept(key: unknown, value: unknown, maxBytes = maxCacheBytes): void {
  const directory = userCache("timelines");
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeAtomically(fileOf(key), gzipSync(serialize(value), { level: 1 }));
  trimCache(directory, /^[\da-f]{12}\.gz$/, maxBytes);
}
