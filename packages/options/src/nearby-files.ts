// Lists the sources in which a command without a subject looks for the user's code.

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { labDirectories } from "@raft-stress/go/paths";
import { directoriesUpToRoot } from "@raft-stress/runner/results";
import { isSharedDirectory } from "@raft-stress/runner/settings";
import { entriesIn, readOrEmpty } from "@raft-stress/system/files";
import { isBelow, withParents } from "@raft-stress/system/paths";

const ignoredDirectory =
  /^(?:[._].*|node_modules|vendor|testdata|target|dist|venv|(?:site|dist)-packages)$/;
const sourceFile = /\.(?:[cm]?[jt]sx?|go|rs|py|java|kt|scala|cs|c|cc|cpp|rb|exs?|erl|zig|swift)$/;
const maxDirectories = 5000;

function isCloneOfRaftStress(directory: string): boolean {
  return (
    existsSync(join(directory, "pnpm-workspace.yaml")) &&
    /"name":\s*"raft-stress"/.test(readOrEmpty(join(directory, "package.json")))
  );
}

/** Reports whether the subdirectories of a directory are no parts of one project of the user's. */
function holdsUnrelatedCode(directory: string): boolean {
  const isGeneral = [homedir(), dirname(directory)].includes(directory);
  return isGeneral || isSharedDirectory(directory) || isCloneOfRaftStress(directory);
}

/** Returns the sources in and below a directory, the nearest first, without other checkouts. */
function sourcesBelow(root: string): readonly string[] {
  const labs = labDirectories.map((path) => join(root, path));
  const [directories, files] = [new Set([root]), [] as string[]];
  if (!isCloneOfRaftStress(root)) for (const lab of labs.filter(isLab)) directories.add(lab);
  for (const directory of directories) {
    const goesDeeper = directories.size < maxDirectories && !holdsUnrelatedCode(directory);
    for (const entry of entriesIn(directory)) {
      const path = join(directory, entry.name);
      if (!entry.isDirectory()) {
        if (sourceFile.test(entry.name)) files.push(path);
      } else if (
        goesDeeper &&
        !ignoredDirectory.test(entry.name) &&
        !existsSync(join(path, ".git"))
      )
        directories.add(path);
    }
  }
  return files;
}

const isLab = (directory: string) => existsSync(join(directory, "raft.go"));

/** Yields the sources below the current directory, and then below each parent in its project. */
export function* nearbySources(cwd: string): Generator<{ root: string; files: readonly string[] }> {
  const clone = withParents(cwd).find(isCloneOfRaftStress);
  if (clone !== undefined && isBelow(cwd, join(clone, "packages"))) return;
  for (const root of directoriesUpToRoot(cwd)) {
    if (root !== cwd && root !== clone && holdsUnrelatedCode(root)) return;
    yield { root, files: sourcesBelow(root) };
  }
}
