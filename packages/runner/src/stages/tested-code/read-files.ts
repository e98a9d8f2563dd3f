// Keeps track of the project's files that simulated servers have read, tracked or not.
import { resolve } from "node:path";
import type { Facts } from "@raft-stress/results/facts";
import { contentOf, shortHash } from "../../results/sources.ts";
import { type Hashes, readFilesRoot } from "../../results/tested-files.ts";
import type { Session } from "../../running/request.ts";

/** Their paths, from all sessions of this process. */
export const readPaths = new Set<string>();

function hasChanged({ file, hash }: { readonly file: string; readonly hash: string }): boolean {
  const content = contentOf(resolve(readFilesRoot(), file));
  return content === undefined || shortHash(content) !== hash;
}

/** Returns the files whose content is no longer what runs have read. */
export function changedReadFiles(facts: Facts): readonly string[] {
  return facts.of("read").flatMap((fact) => (hasChanged(fact) ? fact.file : []));
}

/** Notes the files of a run. A worker may have another version, and so may a later thread. */
export function addReadFiles({ facts, warn }: Session, files: Hashes): void {
  for (const [file, hash] of Object.entries(files)) {
    if (!facts.add({ kind: "read", file, hash })) continue;
    readPaths.add(resolve(readFilesRoot(), file));
    if (!facts.of("read").some((fact) => fact.file === file && hasChanged(fact))) continue;
    facts.add({ kind: "edited", file });
    warn(`some runs have read another version of ${file} than this checkout has`);
  }
}
