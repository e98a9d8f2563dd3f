// Finds the project around a folder, so that fingerprints do not depend on the current one.
import { type Dirent, existsSync, readdirSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { sourceNamed } from "./anchor.ts";

/** The files that mark the root of a project. An image or an archive often lacks `.git`. */
const rootMarkers = [
  [".git"],
  ["go.work", "Cargo.lock", "pnpm-workspace.yaml"],
  ["go.mod", "Cargo.toml", "package.json", "pyproject.toml", "setup.py", "pytest.ini"],
];

/** Returns a folder and those above it, up to the root of its project. */
export function foldersUpToRoot(directory: string): readonly string[] {
  const folders = [resolve(directory)];
  while (dirname(folders.at(-1)!) !== folders.at(-1)) folders.push(dirname(folders.at(-1)!));
  for (const names of rootMarkers) {
    const at = folders.findIndex((folder) => names.some((name) => existsSync(join(folder, name))));
    if (at !== -1) return folders.slice(0, at + 1);
  }
  return folders.slice(0, 1);
}

const foreignFolder = /^(?:\..*|node_modules|(?:site|dist)-packages|vendor|target|__pycache__)$/;

/** A larger tree, such as a home directory, is not searched. */
const maxEntries = 200_000;

/** The user's own files, without dependencies and build output. */
export class Project {
  /** The folder in which the tests run. */
  readonly directory: string;
  readonly root: string;
  readonly #folders: readonly string[];
  readonly #found = new Map<string, string | undefined>();
  #files: readonly string[] | undefined;

  constructor(directory: string) {
    this.directory = directory;
    this.#folders = foldersUpToRoot(directory);
    this.root = this.#folders.at(-1)!;
  }

  get files(): readonly string[] {
    this.#files ??= filesBelow(this.root);
    return this.#files;
  }

  /** Returns the path of a file that a program has named; undefined if it is not the user's. */
  find(name: string): string | undefined {
    if (!this.#found.has(name)) this.#found.set(name, this.#search(name));
    return this.#found.get(name);
  }

  #search(name: string): string | undefined {
    const path = this.#folders.map((folder) => resolve(folder, name)).find(isFile);
    if (path === undefined)
      return isAbsolute(name) ? undefined : sourceNamed(name, this.#folders[0]!, this.files);
    const folders = relative(this.root, path).split(sep).slice(0, -1);
    return folders.some((folder) => foreignFolder.test(folder)) ? undefined : path;
  }

  /** Returns the path of such a file from the root, with slashes. */
  fromRoot(name: string): string | undefined {
    const path = this.find(name);
    return path && relative(this.root, path).replaceAll(sep, "/");
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function filesBelow(root: string): readonly string[] {
  const [folders, files] = [[root], [] as string[]];
  for (const folder of folders) {
    for (const entry of entriesOf(folder)) {
      if (entry.isFile()) files.push(join(folder, entry.name));
      else if (entry.isDirectory() && !foreignFolder.test(entry.name))
        folders.push(join(folder, entry.name));
    }
    if (folders.length + files.length > maxEntries) return [];
  }
  return files;
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
