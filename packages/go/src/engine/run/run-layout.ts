import {
  chmodSync,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import type { GoPackage } from "../build/packages.ts";
import type { TestBinary } from "../build/target.ts";

/**
 * The layout of a run's directory: `tmp`, and `work` with links to the files of the user's module.
 * Tests thus find their files, while new files stay in the run's directory. See socket_files.go for
 * `sockets`.
 */
export interface RunLayout {
  /** The real path of the user's directory that the run mirrors with links. */
  readonly source: string;
  /**
   * The paths of `source`, the module and the working directory, relative to the run's directory.
   */
  readonly top: string;
  readonly root: string;
  readonly directory: string;
  readonly subdirectories: readonly string[];
  readonly links: readonly (readonly [path: string, target: string])[];
}

/**
 * Returns the directory that a run must mirror. This is the module root, unless a path in the
 * sources, such as "../../fixtures", may lead out of the module. Then it is the repository root, or
 * the topmost directory in which such a path exists.
 */
export function topDirectory(
  root: string,
  directory: string,
  packages: readonly GoPackage[],
): string {
  if (basename(root) === "src") return root;
  const upwardPaths = packages
    .filter(({ isOwn }) => isOwn)
    .flatMap((each) =>
      [...each.sources.values()]
        .flatMap((text) => [...text.matchAll(upwardPath)])
        .flatMap(([, dots, name]) =>
          // The path may be relative to the working directory, or to the source file.
          [directory, each.directory].map((from) => ({
            base: join(from, dots!.replaceAll(/", *"/g, "/")),
            name: name!,
          })),
        ),
    )
    .filter(({ base }) => resolve(base).length < root.length);
  if (upwardPaths.length === 0) return root;
  const ancestors: string[] = [];
  for (let ancestor = root; ancestor !== dirname(ancestor); ancestor = dirname(ancestor))
    ancestors.push(ancestor);
  const repository = ancestors.find((ancestor) => existsSync(join(ancestor, ".git")));
  const isNamed = (ancestor: string) =>
    upwardPaths.some(
      (path) =>
        resolve(path.base) === ancestor && path.name && existsSync(join(ancestor, path.name)),
    );
  return ancestors.findLast((ancestor) => ancestor === repository || isNamed(ancestor)) ?? root;
}

/** Matches the start of `"../../name` and of `"..", "..", "name`. */
const upwardPath = /"\/?((?:\.\.(?:\/|", *"|(?=")))+)([^/"]*)/g;

function namesBetween(outer: string, inner: string): readonly string[] {
  return relative(outer, inner)
    .split(sep)
    .filter((name) => name !== "");
}

/**
 * Returns `path` and the directories below it, unless there is a file among them. Such a tree is
 * typically scratch space that `go test` left behind. Unlike copy-on-write.ts, this also isolates
 * what C code and other programs write there.
 */
function emptyTree(base: string, path: string): string[] | undefined {
  const tree = [path];
  try {
    for (const directory of tree)
      for (const entry of readdirSync(join(base, directory), { withFileTypes: true })) {
        if (!entry.isDirectory()) return undefined;
        tree.push(`${directory}/${entry.name}`);
      }
  } catch {
    // It is linked, and a test that reads it gets the real error.
    return undefined;
  }
  return tree;
}

/** Before its target, this makes a link look like that to the program; see files_linux.go. */
export const linkMark = sep === "/" ? "/." : "";

/** Returns the layout of a run's directory for a package. */
export function runLayoutOf(
  { root, top: source }: Pick<TestBinary, "root" | "top">,
  directory: string,
): RunLayout {
  // The labs locate their programs by looking for `src` in the path of the working directory.
  const top = basename(source) === "src" ? "src" : "work";
  const subdirectories = ["tmp", "sockets", top];
  const links: [path: string, target: string][] = [];
  let from = source;
  let to = top;
  for (const next of [...namesBetween(source, directory), undefined]) {
    for (const entry of readdirSync(from, { withFileTypes: true })) {
      const { name } = entry;
      const mark = entry.isSymbolicLink() ? "" : linkMark;
      const empty = next === undefined && entry.isDirectory() && emptyTree(from, name);
      if (empty) subdirectories.push(...empty.map((path) => `${to}/${path}`));
      else if (name !== next) links.push([`${to}/${name}`, mark + join(from, name)]);
    }
    if (next === undefined) break;
    from = join(from, next);
    to = `${to}/${next}`;
    subdirectories.push(to);
  }
  const module = [top, ...namesBetween(source, root)].join("/");
  return { source: realpathSync(source), top, root: module, directory: to, subdirectories, links };
}

export function createLayout(path: string, { subdirectories, links }: RunLayout): void {
  mkdirSync(path);
  for (const subdirectory of subdirectories) mkdirSync(`${path}/${subdirectory}`);
  for (const [link, target] of links) createLink(target, join(path, link));
}

/** On Windows this copies a file, as not all users may create links to files. */
export function createLink(target: string, path: string): void {
  if (process.platform !== "win32") symlinkSync(target, path);
  else if (statSync(target).isDirectory()) symlinkSync(target, path, "junction");
  else copyFileSync(target, path);
}

/** Removes the directory of a run, even if the test has removed permissions. */
export function removeRunDirectory(path: string): void {
  const remove = () => rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  try {
    remove();
  } catch {
    restorePermissions(path);
    remove();
  }
}

/** With one more name, a path of this length is still short enough for every system. */
const maxDirectoryLength = 700;

/** Also moves deep directories to `top`, because their paths may be too long to use. */
function restorePermissions(given: string, top = given): void {
  chmodSync(given, 0o700);
  const isDeep = given !== top && given.length > maxDirectoryLength;
  const directory = isDeep ? join(mkdtempSync(join(top, "deep-")), "moved") : given;
  if (isDeep) renameSync(given, directory);
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (entry.isDirectory()) restorePermissions(join(directory, entry.name), top);
    else if (entry.isFile() && lstatSync(join(directory, entry.name)).nlink === 1)
      chmodSync(join(directory, entry.name), 0o600);
  }
}

/** Larger files are not kept. */
const maxKeptBytes = 16 * 1024 * 1024;

/**
 * Returns the files that a program wrote and did not remove, by their paths relative to its working
 * directory. The paths of files outside it begin with `tmp` or the top directory.
 */
export function filesLeftIn(path: string, layout: RunLayout): ReadonlyMap<string, Uint8Array> {
  restorePermissions(path);
  const left = new Map<string, Uint8Array>();
  const prefix = `${layout.directory}/`;
  const known = new Set(layout.links.map(([link]) => link));
  const search = (directory: string) => {
    for (const entry of readdirSync(`${path}/${directory}`, { withFileTypes: true })) {
      const name = `${directory}/${entry.name}`;
      if (entry.isDirectory()) search(name);
      if (!entry.isFile() || known.has(name)) continue;
      if (lstatSync(`${path}/${name}`).size <= maxKeptBytes)
        left.set(
          name.startsWith(prefix) ? name.slice(prefix.length) : name,
          readFileSync(`${path}/${name}`),
        );
    }
  };
  for (const directory of ["tmp", layout.top]) search(directory);
  return left;
}
