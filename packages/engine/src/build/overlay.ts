import { mkdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";

/** Sources by path that replace or add files for the Go tool. The user's files do not change. */
export type Overlay = Map<string, string>;

/** Writes the sources and the JSON file for `go build -overlay`. Returns the path of that file. */
export function writeOverlay(overlay: Overlay, directory: string): string {
  const replace: Record<string, string> = {};
  mkdirSync(directory, { recursive: true });
  for (const [path, text] of overlay) {
    const file = join(directory, `${Object.keys(replace).length}-${basename(path)}`);
    writeFileSync(file, text);
    replace[path] = text && file;
  }
  const list = join(directory, "overlay.json");
  writeFileSync(list, JSON.stringify({ Replace: replace }));
  return list;
}
