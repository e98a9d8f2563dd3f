// Hashes the files of a subject, so that two checkouts can be compared regardless of their paths.

import { lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { entriesIn, statOf } from "@raft-stress/system/files";
import { withoutRepository } from "@raft-stress/system/git";
import { hexHash } from "@raft-stress/system/hash";
import { withSlashes } from "@raft-stress/system/paths";
import { execa } from "execa";
import { differingKeys, type Hashes } from "./tested-files.ts";

export function shortHash(content: string | Buffer): string {
  return hexHash(content, 12);
}

/**
 * The content of a link to a directory is its target path. Returns undefined for unreadable files.
 */
export function contentOf(path: string): Buffer | undefined {
  try {
    if (statSync(path).isFile()) return readFileSync(path);
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path, "buffer") : undefined;
  } catch {
    return undefined;
  }
}

/** Omits hidden directories and dependencies. */
export function ownEntriesOf(dir: string) {
  return entriesIn(dir).filter((entry) =>
    entry.isDirectory()
      ? !/^[._]|^(?:vendor|node_modules)$/.test(entry.name)
      : entry.name !== ".git",
  );
}

export function hashesOf(root: string, paths: readonly string[]): Hashes {
  const entries = [...new Set(paths)].flatMap((path) => {
    const content = contentOf(path);
    return content ? [[withSlashes(relative(root, path)), shortHash(content)]] : [];
  });
  return Object.fromEntries(entries);
}

/** Returns the current hashes of files below `root`. Reads only those changed since `sinceMs`. */
export function currentHashes(root: string, hashes: Hashes, sinceMs: number): Hashes {
  const entries = Object.entries(hashes).flatMap(([name, hash]) => {
    const path = resolve(root, name);
    if ((statOf(path)?.ctimeMs ?? Infinity) < sinceMs) return [[name, hash]];
    const content = contentOf(path);
    return content ? [[name, shortHash(content)]] : [];
  });
  return Object.fromEntries(entries);
}

/** Returns the files below `root` whose content has changed since `sinceMs`. */
export function changedSince(root: string, { files, tracked }: Sources, sinceMs: number) {
  const all = { ...files, ...tracked };
  return differingKeys(all, currentHashes(root, all, sinceMs));
}

/** `scopes` are Git pathspecs. Returns undefined outside a repository. */
export async function trackedFiles(root: string, ...scopes: string[]): Promise<Hashes | undefined> {
  const options = { cwd: root, env: await withoutRepository(), reject: false };
  const listing = ["ls-files", "-z", "--recurse-submodules", ...scopes];
  const { exitCode, stdout } = await execa("git", listing, options);
  if (exitCode !== 0 || stdout === "") return undefined;
  const paths = stdout.split("\0").map((name) => join(root, name));
  return hashesOf(root, paths);
}

const codeExtensions =
  /\.(?:sh|py|rb|pl|go|[cm]?[jt]s|[ch](?:c|pp)?|rs|java|kt|scala|cs|exs?|erl|zig)$/;

const buildFiles = /^(?:(?:GNU)?makefile|justfile|rakefile|.*\.mk)$/i;

/**
 * Reports whether a file is source code. Other files, such as binaries and output, may differ
 * between builds.
 */
export function isCode(path: string): boolean {
  return hasCodeName(path) || contentOf(path)?.toString("latin1", 0, 2) === "#!";
}

export function hasCodeName(path: string): boolean {
  return codeExtensions.test(path) || buildFiles.test(basename(path));
}

export interface Sources {
  /** File hashes, keyed by path relative to the checkout. */
  readonly files: Hashes;
  /**
   * The files that Git tracks (with --go, only those in the module); undefined outside a
   * repository.
   */
  readonly tracked?: Hashes | undefined;
  /** Short hashes of the variables that the sources mention; empty for those that are not set. */
  readonly variables: Hashes;
}
