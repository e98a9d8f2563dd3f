import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, sep } from "node:path";
import { writeAtomically } from "@raft-stress/system/atomic-write";
import { attempt } from "@raft-stress/system/attempt";
import { sharedWorkDirectory } from "./cache.ts";

/** Sources by path that replace or add files for the Go tool. The user's files do not change. */
export type Overlay = Map<string, string>;

/** For each path of an overlay, the file that holds its source. A deleted path has "". */
export type OverlayFiles = ReadonlyMap<string, string>;

/**
 * Writes the sources and the JSON file for `go build -overlay`. Returns the path of that file. It
 * also lists `kept`, unless the overlay replaces the same path.
 */
export function writeOverlay(
  overlay: Overlay,
  directory: string,
  kept: OverlayFiles = new Map(),
): string {
  mkdirSync(directory, { recursive: true });
  const files = placeSources(overlay, directory, writeFileSync);
  const list = join(directory, "overlay.json");
  writeFileSync(list, JSON.stringify({ Replace: Object.fromEntries([...kept, ...files]) }));
  return list;
}

/**
 * Keeps the sources of an overlay in the cache, and repairs any that are missing or damaged. This
 * is for the 200 files of the standard library, which are faster to compare than to write.
 */
export async function keepOverlay(overlay: Overlay): Promise<OverlayFiles> {
  const hash = createHash("sha256");
  for (const [path, text] of overlay) hash.update(`${path}\0${text.length}\0`).update(text);
  const directory = await sharedWorkDirectory(hash.digest("hex").slice(0, 32));
  return placeSources(overlay, directory, (file, text) => {
    if (attempt(() => readFileSync(file, "utf8")) !== text) writeAtomically(file, text);
  });
}

function placeSources(
  overlay: Overlay,
  directory: string,
  write: (file: string, text: string) => void,
): OverlayFiles {
  const files = new Map<string, string>();
  for (const [path, text] of overlay) {
    const file = `${directory}${sep}${files.size}-${basename(path)}`;
    write(file, text);
    files.set(path, text && file);
  }
  return files;
}
