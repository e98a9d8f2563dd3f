import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { moduleFile } from "../arguments.ts";
import { type GoSettings, replaceableRoot } from "../build/go-tool.ts";
import type { GoPackage } from "../build/packages.ts";
import type { FileNeeds } from "../build/target.ts";
import { ancestorsOf, realPath } from "./paths.ts";
import { projectOf } from "./project.ts";

/** Finds out which of the user's files the tests of a package may use. */
export function fileNeedsOf(
  directory: string,
  packages: readonly GoPackage[],
  settings: GoSettings,
): FileNeeds {
  const root = dirname(moduleFile(directory) ?? directory);
  const own = packages.filter(({ isOwn }) => isOwn);
  const ownSources = own.flatMap(({ sources }) => [...sources.values()]);
  const startsPrograms = ownSources.some((text) => /\bexec\.Command/.test(text));
  const names = new Set(ownSources.flatMap(namesInStrings));
  const mayRunNode = startsPrograms && [...names].some((name) => /^np[mx]\b|\.[cm]?js$/.test(name));
  if (mayRunNode) names.add("node_modules");
  // In a GOPATH, the user's packages belong to no module.
  const others = own.flatMap((each) => [
    realPath(each.directory),
    ...pathsAbove(root, directory, each),
  ]);
  return {
    root,
    project: projectOf(realPath(root), settings.workspace, others),
    toolDirectories: [replaceableRoot(settings), settings.moduleCache],
    mentionedNames: [...names],
    startsPrograms,
    hasGitLibrary: packages.some(({ name }) => name === "git"),
    hasCgo: packages.some(({ hasCgo }) => hasCgo),
  };
}

/** Returns the parts of each string that could be a path. */
function namesInStrings(source: string): readonly string[] {
  const withoutImports = source.replaceAll(/^import\s*(?:\([^)]*\)|.*)/gm, "");
  const strings = withoutImports.match(/"[^"\n]{1,200}"|`[^`\n]{1,200}`/g) ?? [];
  return strings.flatMap((text) => text.slice(1, -1).split("/"));
}

/** Matches the start of `"../../name` and of `"..", "..", "name`. */
const upwardPath = /"\/?((?:\.\.(?:\/|", *"))+)([^/"\n]+)/g;

/**
 * Returns what strings such as "../../fixtures" name above the module. Without a repository, as in
 * an unpacked archive, nothing else shows that these belong to the project.
 */
function pathsAbove(root: string, workingDirectory: string, goPackage: GoPackage): string[] {
  const above = ancestorsOf(dirname(root));
  const matches = [...goPackage.sources.values()].flatMap((text) => [...text.matchAll(upwardPath)]);
  return matches
    .filter(([, , name]) => name !== "." && name !== "..")
    .flatMap(([, dots, name]) =>
      // The path may be relative to the working directory, or to the source file.
      [workingDirectory, goPackage.directory]
        .map((from) => resolve(from, dots!.replaceAll(/", *"/g, "/")))
        .filter((base) => above.includes(base))
        .map((base) => join(realPath(base), name!)),
    )
    .filter((path) => existsSync(path));
}
