// Keeps the recordings of slow runs on disk, from one question to the next.
import { createHash } from "node:crypto";
import {
  lutimesSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { gunzipSync, gzipSync } from "node:zlib";
import { builtFile } from "../bundles.ts";

const maxCacheBytes = 200 * 1024 ** 2;

const directory = () =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "raft-stress", "timelines");
/** The name of a recording or of its draft. */
const ownName = /^[\da-f]{12}\.gz(?:\.\d+)?$/;

/** A recording has relative paths, and only the build that wrote it knows its format. */
function fileOf(key: unknown): string {
  const build = statSync(builtFile("cli", "command.cjs")).mtimeMs;
  const hash = createHash("sha256").update(JSON.stringify([key, process.cwd(), build]));
  return join(directory(), `${hash.digest("hex").slice(0, 12)}.gz`);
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
  const draft = `${fileOf(key)}.${process.pid}`;
  mkdirSync(directory(), { recursive: true, mode: 0o700 });
  // A killed process may have had the same id.
  rmSync(draft, { force: true });
  try {
    writeFileSync(draft, gzipSync(serialize(value), { level: 1 }), { flag: "wx" });
    renameSync(draft, fileOf(key));
  } finally {
    rmSync(draft, { force: true });
  }
  const entries = readdirSync(directory(), { withFileTypes: true });
  const own = entries.filter((entry) => entry.isFile() && ownName.test(entry.name));
  const files = own.map(({ name }) => {
    const path = join(directory(), name);
    const { size = 0, mtimeMs = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return { path, size, mtimeMs };
  });
  let bytes = 0;
  for (const { path, size } of files.sort((a, b) => b.mtimeMs - a.mtimeMs)) {
    bytes += size;
    if (bytes > maxBytes) rmSync(path, { force: true });
  }
}
