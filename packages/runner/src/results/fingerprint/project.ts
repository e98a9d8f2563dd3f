// Finds the project that contains a directory, so that fingerprints do not depend on the current
// directory.
import { existsSync } from "node:fs";
import { isAbsolute, join, relative, resolve, sep } from "node:path";
import { entriesIn, isFile } from "@raft-stress/system/files";
import { withParents, withSlashes } from "@raft-stress/system/paths";
import { findSource } from "./anchor.ts";

/** The files that mark the root of a project. An image or an archive often lacks `.git`. */
const rootMarkers = [
  [".git"],
  ["go.work", "Cargo.lock", "pnpm-workspace.yaml"],
  ["go.mod", "Cargo.toml", "package.json", "pyproject.toml", "setup.py", "pytest.ini"],
];

/** Returns a directory and its parents, up to the project root. */
export function directoriesUpToRoot(directory: string): readonly string[] {
  const directories = withParents(directory);
  for (const names of rootMarkers) {
    const rootIndex = directories.findIndex((dir) =>
      names.some((name) => existsSync(join(dir, name))),
    );
    if (rootIndex !== -1) return directories.slice(0, rootIndex + 1);
  }
  return directories.slice(0, 1);
}

const excludedDirectory =
  /^(?:\..*|node_modules|(?:site|dist)-packages|vendor|target|__pycache__)$/;

/** Directory trees with more entries than this, such as a home directory, are not searched. */
const maxEntries = 200_000;

/** The user's own files, without dependencies and build output. */
export class Project {
  /** The directory in which the tests run. */
  readonly directory: string;
  readonly root: string;
  readonly #directories: readonly string[];
  readonly #found = new Map<string, string | undefined>();
  #files: readonly string[] | undefined;

  constructor(directory: string) {
    this.directory = directory;
    this.#directories = directoriesUpToRoot(directory);
    this.root = this.#directories.at(-1)!;
  }

  get files(): readonly string[] {
    this.#files ??= filesBelow(this.root);
    return this.#files;
  }

  /**
   * Resolves a file name from a program's output to a path; undefined if it is not one of the
   * user's files.
   */
  find(name: string): string | undefined {
    if (!this.#found.has(name)) this.#found.set(name, this.#search(name));
    return this.#found.get(name);
  }

  #search(name: string): string | undefined {
    const path = this.#directories.map((dir) => resolve(dir, name)).find(isFile);
    if (path === undefined)
      return isAbsolute(name) ? undefined : findSource(name, this.#directories[0]!, this.files);
    const directories = relative(this.root, path).split(sep).slice(0, -1);
    return directories.some((dir) => excludedDirectory.test(dir)) ? undefined : path;
  }

  /** Like `find`, but returns the path relative to the root, with forward slashes. */
  relativePath(name: string): string | undefined {
    const path = this.find(name);
    return path && withSlashes(relative(this.root, path));
  }
}

function filesBelow(root: string): readonly string[] {
  const [directories, files] = [[root], [] as string[]];
  for (const directory of directories) {
    for (const entry of entriesIn(directory)) {
      if (entry.isFile()) files.push(join(directory, entry.name));
      else if (entry.isDirectory() && !excludedDirectory.test(entry.name))
        directories.push(join(directory, entry.name));
    }
    if (directories.length + files.length > maxEntries) return [];
  }
  return files;
}
