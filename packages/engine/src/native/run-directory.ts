// What the native engine expects of the directory of a run.
import { linkEntry, type TreeEntry } from "../files/entries.ts";
import { type RunLayout, sourcePrefix } from "../files/layout.ts";
import type { EngineFiles } from "../run/base-runner.ts";
import { virtualRunDirectory } from "./descriptors.ts";

/**
 * The fraction of a second by which files_linux.go recognises the time of a copy. The seconds are
 * those of the original, because programs such as make and Git compare them.
 */
const copyMark = 0.484375;

export const nativeFiles: EngineFiles = {
  name: "native",
  visiblePath: virtualRunDirectory,
  timeOf: (originalMs) => Math.max(0, Math.floor(originalMs / 1000)) + copyMark,
  keepsOrder: true,
  ownEntries,
};

/**
 * The links that begin with a colon lead nowhere: they hold text for sources_linux.go and
 * uses_linux.go. The first also tells files_linux.go when the directory was created.
 */
function ownEntries(layout: RunLayout, binary: string): ReadonlyMap<string, TreeEntry> {
  return new Map([
    ["real-sources", linkEntry(`:${sourcePrefix(layout)}/`)],
    ["own-sources", linkEntry(`:${virtualRunDirectory}/${layout.top}/`)],
    ["own-module", linkEntry(`:${virtualRunDirectory}/${layout.root}`)],
    ["go.test", linkEntry(binary)],
  ]);
}
