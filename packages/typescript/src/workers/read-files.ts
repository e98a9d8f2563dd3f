import { relative } from "node:path";
import type { RunResult } from "@raft-stress/runner/results";
import { readFilesRoot } from "@raft-stress/runner/results";
import { hexHash } from "@raft-stress/system/hash";
import { withSlashes } from "@raft-stress/system/paths";
import type { Engine } from "./engine.ts";

const hashes = new Map<string, readonly [name: string, hash: string]>();

/** A module may read a file only once, so each result lists all that its thread has read. */
export function readFilesOf({ readProjectFiles }: Engine): Pick<RunResult, "readFiles"> {
  if (readProjectFiles.size === 0) return {};
  for (const [path, content] of readProjectFiles)
    if (!hashes.has(path))
      hashes.set(path, [withSlashes(relative(readFilesRoot(), path)), hexHash(content, 12)]);
  return { readFiles: Object.fromEntries(hashes.values()) };
}
