// Keeps the timelines of slow runs on disk, so that only the first question replays such a run.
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
import { splitPlace, type Timeline } from "@raft-stress/harness/timeline";
import { hashesOf, shortHash } from "../subjects/process/sources.ts";

const maxCacheBytes = 200 * 1024 ** 2;

interface Cached {
  readonly timeline: Timeline;
  readonly inputs: string;
}

const directory = () =>
  join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "raft-stress", "timelines");
const fileOf = (key: unknown) => join(directory(), `${shortHash(JSON.stringify(key))}.gz`);
/** The name of a timeline or of its draft. */
const ownName = /^[\da-f]{12}\.gz(?:\.\d+)?$/;

/** Hashes what is known only after the run, and so cannot be a part of its key. */
function inputsOf({ stacks }: Timeline): string {
  const files = stacks.flat().map((place) => splitPlace(place).file);
  return shortHash(JSON.stringify(hashesOf(".", files)));
}

export function readCached(key: unknown): Timeline | undefined {
  try {
    const bytes = gunzipSync(readFileSync(fileOf(key)), { chunkSize: 1 << 22 });
    const { timeline, inputs }: Cached = deserialize(bytes);
    lutimesSync(fileOf(key), new Date(), new Date());
    return inputs === inputsOf(timeline) ? timeline : undefined;
  } catch {
    // It is missing or damaged, and a replay replaces it.
    return undefined;
  }
}

/** Also removes the timelines that were used longest ago. Throws the errors of the file system. */
export function writeCached(key: unknown, timeline: Timeline, maxBytes = maxCacheBytes): void {
  const cached: Cached = { timeline, inputs: inputsOf(timeline) };
  const draft = `${fileOf(key)}.${process.pid}`;
  mkdirSync(directory(), { recursive: true, mode: 0o700 });
  // A killed process may have had the same id.
  rmSync(draft, { force: true });
  try {
    writeFileSync(draft, gzipSync(serialize(cached), { level: 1 }), { flag: "wx" });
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
