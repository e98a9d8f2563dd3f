import { lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, relative, sep } from "node:path";

/**
 * The folder of a run: `tmp`, and `work` with links to the files of the user's module. So tests
 * find their files, and new files stay in the run.
 */
export interface FolderPlan {
  /** The working directory, below the folder of the run. */
  readonly directory: string;
  readonly folders: readonly string[];
  readonly links: readonly (readonly [path: string, target: string])[];
}

/** Returns how to make the folder of a run for a package in the module at `root`. */
export function planFolder(root: string, directory: string): FolderPlan {
  const folders = ["tmp", "work"];
  const links: [path: string, target: string][] = [];
  const names = relative(root, directory)
    .split(sep)
    .filter((name) => name !== "");
  let from = root;
  let to = "work";
  for (const next of [...names, undefined]) {
    for (const entry of readdirSync(from, { withFileTypes: true })) {
      const { name } = entry;
      // Programs do not see links with this mark; see runtime/native/files.go.
      const mark = sep === "/" && !entry.isSymbolicLink() ? "/." : "";
      if (name !== next) links.push([`${to}/${name}`, mark + join(from, name)]);
    }
    if (next === undefined) break;
    from = join(from, next);
    to = `${to}/${next}`;
    folders.push(to);
  }
  return { directory: to, folders, links };
}

export function makeFolder(path: string, { folders, links }: FolderPlan): void {
  mkdirSync(path);
  for (const folder of folders) mkdirSync(`${path}/${folder}`);
  for (const [link, target] of links) symlinkSync(target, `${path}/${link}`);
}

/** Files that are larger are not kept. */
const keptBytes = 16 * 1024 * 1024;

/** Returns the files that a program has written and not removed. */
export function filesLeftIn(path: string, plan: FolderPlan): ReadonlyMap<string, Uint8Array> {
  const left = new Map<string, Uint8Array>();
  const known = new Set(plan.links.map(([link]) => link));
  const search = (folder: string) => {
    for (const entry of readdirSync(`${path}/${folder}`, { withFileTypes: true })) {
      const name = `${folder}/${entry.name}`;
      if (entry.isDirectory()) search(name);
      if (!entry.isFile() || known.has(name)) continue;
      if (lstatSync(`${path}/${name}`).size <= keptBytes)
        left.set(name, readFileSync(`${path}/${name}`));
    }
  };
  for (const folder of ["tmp", "work"]) search(folder);
  return left;
}
