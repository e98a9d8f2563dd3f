// Reads the .tsbuildinfo files in which an incremental `tsc` records what it has compiled.
import { readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { directoriesUpToRoot } from "@raft-stress/runner/results";
import { attempt } from "@raft-stress/system/attempt";
import { entriesIn } from "@raft-stress/system/files";
import { hexHash } from "@raft-stress/system/hash";
import { isBelow } from "@raft-stress/system/paths";

interface BuildRecord {
  readonly fileNames?: readonly string[];
  readonly fileInfos?: readonly (string | { readonly version?: string })[];
  readonly options?: { readonly outDir?: string; readonly emitDeclarationOnly?: boolean };
  /** These are set if the compiler has not written all files, as with --noEmit. */
  readonly changeFileSet?: unknown;
  readonly affectedFilesPendingEmit?: unknown;
}

/**
 * Reports whether `tsc` has written `file` from the present text of `source`, if it has a record.
 */
export async function isCompiledFrom(file: string, source: string): Promise<boolean | undefined> {
  const recorded = directoriesUpToRoot(dirname(file)).flatMap((directory) =>
    entriesIn(directory)
      .filter(({ name }) => name.endsWith(".tsbuildinfo"))
      .flatMap(({ name }) => attempt(() => hashIn(join(directory, name), file, source)) ?? []),
  );
  if (recorded.length === 0) return undefined;
  const text = readFileSync(source, "utf8").replace(/^\uFEFF/, "");
  // TypeScript 7 has replaced SHA-256.
  const hashes = [hexHash(text), await (await import("hash-wasm")).xxhash128(text)];
  return hashes.some((hash) => recorded.includes(hash));
}

function hashIn(path: string, file: string, source: string): string | undefined {
  const stored = JSON.parse(readFileSync(path, "utf8"));
  const record: BuildRecord = stored.program ?? stored;
  const { fileNames = [], fileInfos = [], options = {} } = record;
  const pathOf = (name: string) => resolve(dirname(path), name);
  const isOutput = isBelow(file, pathOf(options.outDir ?? dirname(source)));
  const isPending = record.changeFileSet ?? record.affectedFilesPendingEmit;
  if (!isOutput || options.emitDeclarationOnly || isPending) return undefined;
  const info = fileInfos[fileNames.findIndex((name) => pathOf(name) === source)];
  return typeof info === "string" ? info : info?.version;
}
