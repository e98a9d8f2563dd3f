import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import type { GoPackage } from "../build/packages.ts";
import type { TestBinary } from "../build/target.ts";

/**
 * The folder of a run: `tmp`, and `work` with links to the files of the user's module. So tests
 * find their files, and new files stay in the run.
 */
export interface FolderLayout {
  /** The real path of the user's folder that the run has links to. */
  readonly source: string;
  /** What stands for that, for the module, and the working directory, in the folder of the run. */
  readonly top: string;
  readonly root: string;
  readonly directory: string;
  readonly folders: readonly string[];
  readonly links: readonly (readonly [path: string, target: string])[];
}

/**
 * Returns the folder that a run needs links to: that of the module, or a higher one if a path in
 * the sources, such as "../../fixtures", may lead out of the module. That is the folder of the
 * repository, or the highest one in which such a path names something.
 */
export function topFolder(root: string, directory: string, packages: readonly GoPackage[]): string {
  if (basename(root) === "src") return root;
  const ways = packages
    .filter(({ isOwn }) => isOwn)
    .flatMap((each) =>
      [...each.sources.values()]
        .flatMap((text) => [...text.matchAll(upwards)])
        .flatMap(([, dots, name]) =>
          // The path may begin at the working directory, or at the source.
          [directory, each.directory].map((from) => ({
            folder: join(from, dots!.replaceAll(/", *"/g, "/")),
            name: name!,
          })),
        ),
    )
    .filter(({ folder }) => resolve(folder).length < root.length);
  if (ways.length === 0) return root;
  const above: string[] = [];
  for (let folder = root; folder !== dirname(folder); folder = dirname(folder)) above.push(folder);
  const repository = above.find((folder) => existsSync(join(folder, ".git")));
  const isNamed = (folder: string) =>
    ways.some(
      (way) => resolve(way.folder) === folder && way.name && existsSync(join(folder, way.name)),
    );
  return above.findLast((folder) => folder === repository || isNamed(folder)) ?? root;
}

/** Matches the start of `"../../name` and of `"..", "..", "name`. */
const upwards = /"\/?((?:\.\.(?:\/|", *"|(?=")))+)([^/"]*)/g;

function namesBetween(outer: string, inner: string): readonly string[] {
  return relative(outer, inner)
    .split(sep)
    .filter((name) => name !== "");
}

/** Returns how to make the folder of a run for a package. */
export function layOutFolder(
  { root, top: source }: Pick<TestBinary, "root" | "top">,
  directory: string,
): FolderLayout {
  // The labs find their programs by the folder `src` in the path of the working directory.
  const top = basename(source) === "src" ? "src" : "work";
  const folders = ["tmp", top];
  const links: [path: string, target: string][] = [];
  let from = source;
  let to = top;
  for (const next of [...namesBetween(source, directory), undefined]) {
    for (const entry of readdirSync(from, { withFileTypes: true })) {
      const { name } = entry;
      // Programs do not see links with this mark; see files_linux.go.
      const mark = sep === "/" && !entry.isSymbolicLink() ? "/." : "";
      if (name !== next) links.push([`${to}/${name}`, mark + join(from, name)]);
    }
    if (next === undefined) break;
    from = join(from, next);
    to = `${to}/${next}`;
    folders.push(to);
  }
  const module = [top, ...namesBetween(source, root)].join("/");
  return { source: realpathSync(source), top, root: module, directory: to, folders, links };
}

export function makeFolder(path: string, { folders, links }: FolderLayout): void {
  mkdirSync(path);
  for (const folder of folders) mkdirSync(`${path}/${folder}`);
  for (const [link, target] of links) symlinkSync(target, `${path}/${link}`);
}

/** Removes the folder of a run, although the test may have taken permissions away. */
export function removeFolder(path: string): void {
  const remove = () => rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  try {
    remove();
  } catch {
    allowAll(path);
    remove();
  }
}

function allowAll(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) allowAll(join(folder, entry.name));
    else if (entry.isFile() && lstatSync(join(folder, entry.name)).nlink === 1)
      chmodSync(join(folder, entry.name), 0o600);
  }
}

/** Files that are larger are not kept. */
const keptBytes = 16 * 1024 * 1024;

/**
 * Returns the files that a program has written and not removed, by their paths from its working
 * directory. The others begin with `tmp` or the top folder.
 */
export function filesLeftIn(path: string, layout: FolderLayout): ReadonlyMap<string, Uint8Array> {
  allowAll(path);
  const left = new Map<string, Uint8Array>();
  const own = `${layout.directory}/`;
  const known = new Set(layout.links.map(([link]) => link));
  const search = (folder: string) => {
    for (const entry of readdirSync(`${path}/${folder}`, { withFileTypes: true })) {
      const name = `${folder}/${entry.name}`;
      if (entry.isDirectory()) search(name);
      if (!entry.isFile() || known.has(name)) continue;
      if (lstatSync(`${path}/${name}`).size <= keptBytes)
        left.set(
          name.startsWith(own) ? name.slice(own.length) : name,
          readFileSync(`${path}/${name}`),
        );
    }
  };
  for (const folder of ["tmp", layout.top]) search(folder);
  return left;
}
