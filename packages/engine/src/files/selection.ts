// A run sees a copy of the user's project: the repository, and the other local modules, each in its
// place. Most tests use only their own module, which may be a small part of that. So a copy starts
// with the module, and gets the rest and the Git directories just before a run could notice.
import { basename, dirname } from "node:path";
import { statOf } from "@raft-stress/system/files";
import type { FileNeeds } from "../build/target.ts";
import {
  type DirectoryEntry,
  directoryEntry,
  linkEntry,
  type TreeEntry,
  withEntry,
} from "./entries.ts";
import { GitDirectories } from "./git-directory.ts";
import { gitDirectories, isBeyondModule, pathInRun, type RunLayout } from "./layout.ts";
import { chooseParts, type Parts } from "./parts.ts";
import { contains } from "./paths.ts";
import { ScanScope } from "./scan.ts";
import { type CopyLimits, limitsAfter, totalSize, withinRoom } from "./size.ts";

export interface SelectedFiles {
  /** A run's directory with nothing but the user's files. */
  readonly content: DirectoryEntry;
  /** Sentences about the files that runs do not get. */
  readonly warnings: readonly string[];
  /** The real paths of what is too large for the copy. */
  readonly leftOut: readonly string[];
}

/** The files for the runs of one package. */
export class FileSelection {
  readonly layout: RunLayout;
  readonly module: SelectedFiles;
  /** Whether a link leads out of the module, so that a path does not show where a run goes. */
  readonly hasLinkBeyondModule: boolean;
  readonly #scope: ScanScope;
  readonly #limits: CopyLimits;
  readonly #moduleParts: Parts["kept"];
  readonly #linkTargets: readonly string[];
  #project: SelectedFiles | undefined;

  /** Throws TooLargeToCopy. */
  constructor(needs: FileNeeds, layout: RunLayout, limits: CopyLimits) {
    const scope = new ScanScope(needs, layout);
    const area = { scope, trees: [scope.root], isModule: true, linkTargets: [] };
    const { kept, warnings, leftOut } = chooseParts(area, limits);
    this.layout = layout;
    this.#scope = scope;
    this.#limits = limitsAfter(totalSize(kept), limits);
    this.#moduleParts = kept;
    this.#linkTargets = kept.flatMap((part) => part.linkTargets);
    this.module = { content: contentOf(kept, scope), warnings, leftOut };
    this.hasLinkBeyondModule = this.#linkTargets.some((target) =>
      isBeyondModule(layout, pathInRun(layout, target)),
    );
  }

  /** Its content includes that of `module`, but its other fields do not. */
  get project(): SelectedFiles {
    this.#project ??= this.#selectProject();
    return this.#project;
  }

  #selectProject(): SelectedFiles {
    const scope = this.#scope;
    const { project, toolDirectories, hasGitLibrary } = scope.needs;
    const area = { scope, trees: project.trees, isModule: false, linkTargets: this.#linkTargets };
    const { kept, warnings, leftOut } = chooseParts(area, this.#limits);
    const parts = [...this.#moduleParts, ...kept];
    // runtime.Caller maps all paths below the top into the copy, also those of dependencies.
    const links = toolDirectories
      .filter((path) => contains(project.top, path))
      .filter((path) => !project.trees.some((tree) => contains(tree, path) || contains(path, tree)))
      .map((path) => ({ path, entry: linkEntry(path) }));
    let content = contentOf([...parts, ...links], scope);

    const limits = limitsAfter(totalSize(kept), this.#limits);
    const objectLimit = hasGitLibrary ? limits.needed : limits.objects;
    const git = new GitDirectories(withinRoom(objectLimit, limits));
    const repositories = parts.flatMap((part) => part.repositories);
    // The package's own come first, because the others may not fit.
    const own = repositories.filter(({ workTree }) => scope.levels.has(workTree));
    for (const repository of new Set([...own, ...repositories]))
      content = withEntry(content, repository.place, git.entryOf(repository));
    return { content, warnings, leftOut };
  }
}

interface PlacedEntry {
  readonly path: string;
  readonly entry: TreeEntry | undefined;
}

/** Joins parts with the directories that lead to them and to the package. */
function contentOf(parts: readonly PlacedEntry[], { layout, directory }: ScanScope) {
  const entries = new Map<string, TreeEntry>();
  for (const { path, entry } of parts) if (entry !== undefined) entries.set(path, entry);
  const childPaths = new Map<string, Set<string>>();
  for (const start of [directory, ...entries.keys()]) {
    for (let path = start; path !== layout.source; path = dirname(path)) {
      const siblings = childPaths.get(dirname(path)) ?? new Set();
      childPaths.set(dirname(path), siblings.add(path));
    }
  }
  const directoryAt = (path: string): DirectoryEntry => {
    const children = new Map<string, TreeEntry>();
    // With the order of a scan, the packages of a module get the same version and share copies.
    for (const child of [...(childPaths.get(path) ?? [])].sort())
      children.set(basename(child), entries.get(child) ?? directoryAt(child));
    const stats = statOf(path);
    // Tests can create files even if the checkout is read-only. Windows has no execute bit.
    return directoryEntry(children, stats && { mode: stats.mode | 0o600, mtimeMs: stats.mtimeMs });
  };
  return directoryEntry(
    new Map([
      [layout.top, directoryAt(layout.source)],
      [gitDirectories, directoryEntry()],
    ]),
  );
}
