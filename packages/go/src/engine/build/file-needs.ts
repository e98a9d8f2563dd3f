import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { moduleFile } from "../arguments.ts";
import type { GoPackage } from "./packages.ts";
import type { FileNeeds } from "./target.ts";

/** Reads from the sources of a package's tests which of the user's files they may use. */
export function fileNeedsOf(directory: string, packages: readonly GoPackage[]): FileNeeds {
  const root = dirname(moduleFile(directory) ?? directory);
  const ownSources = packages
    .filter(({ isOwn }) => isOwn)
    .flatMap(({ sources }) => [...sources.values()]);
  const startsPrograms = ownSources.some((text) => /\bexec\.Command/.test(text));
  const names = new Set(ownSources.flatMap(namesInStrings));
  // Scripts and libraries use these on behalf of the tests.
  const hasGitLibrary = packages.some(({ name }) => name === "git");
  const mayRun = (program: RegExp) =>
    startsPrograms && [...names].some((name) => program.test(name));
  if (hasGitLibrary || mayRun(/\bgit\b|^make$|\.sh$/)) names.add(".git");
  if (mayRun(/^np[mx]\b|\.[cm]?js$/)) names.add("node_modules");
  return {
    root,
    top: topDirectory(root, directory, packages),
    mentionedNames: [...names],
    startsPrograms,
    hasCgo: packages.some(({ hasCgo }) => hasCgo),
  };
}

/** Returns the parts of each string that could be a path. */
function namesInStrings(source: string): readonly string[] {
  const withoutImports = source.replaceAll(/^import\s*(?:\([^)]*\)|.*)/gm, "");
  const strings = withoutImports.match(/"[^"\n]{1,200}"|`[^`\n]{1,200}`/g) ?? [];
  return strings.flatMap((text) => text.slice(1, -1).split("/"));
}

/** Returns a directory and those above it, except for the root of the file system. */
export function ancestorsOf(directory: string): readonly string[] {
  const parent = dirname(directory);
  return parent === directory ? [] : [directory, ...ancestorsOf(parent)];
}

export function repositoryOf(directory: string): string | undefined {
  return ancestorsOf(directory).find((ancestor) => existsSync(join(ancestor, ".git")));
}

/**
 * Returns the top directory of the copy. This is the module root, unless a path in the
 * sources, such as "../../fixtures", may lead out of the module. Then it is the repository root, or
 * the topmost directory in which such a path exists.
 */
function topDirectory(root: string, directory: string, packages: readonly GoPackage[]): string {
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
  const ancestors = ancestorsOf(root);
  const repository = repositoryOf(root);
  const isNamed = (ancestor: string) =>
    upwardPaths.some(
      (path) =>
        resolve(path.base) === ancestor && path.name && existsSync(join(ancestor, path.name)),
    );
  return ancestors.findLast((ancestor) => ancestor === repository || isNamed(ancestor)) ?? root;
}

/** Matches the start of `"../../name` and of `"..", "..", "name`. */
const upwardPath = /"\/?((?:\.\.(?:\/|", *"|(?=")))+)([^/"]*)/g;
