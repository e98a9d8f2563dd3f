// Tells the arguments that name Go packages from those that select tests.
import { existsSync, readdirSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { isDirectory } from "@raft-stress/system/files";
import { withParents } from "@raft-stress/system/paths";

/** Where the courses keep their Raft, seen from a lab's root or from its `src`. */
export const labDirectories = ["src/raft1", "src/raft", "raft1", "raft"];

export const hasSlash = (word: string) => word.includes("/") || word.includes(sep);

/** Reports whether an argument next to --go names further packages. */
export function isPackagePath(word: string, cwd: string): boolean {
  if (!hasSlash(word)) return false;
  if (isDirectory(resolve(cwd, word.replace(/\.\.\.$/, "")))) return true;
  // The name of a test may begin with the path of its package: `store/disk.TestSync`.
  return /^(?:\.\.?|[a-z][\w.-]*)\//.test(word) && !/\.(?:Test|Fuzz|Example|\*)/.test(word);
}

export function isInModuleOrWorkspace(directory: string): boolean {
  const isRoot = (path: string) => ["go.mod", "go.work"].some((it) => existsSync(join(path, it)));
  return withParents(directory).some(isRoot);
}

function isGoProject(directory: string): boolean {
  return (
    isInModuleOrWorkspace(directory) ||
    labDirectories.some((path) => existsSync(join(directory, path, "raft.go"))) ||
    readdirSync(directory).some((name) => name.endsWith("_test.go"))
  );
}

const isDots = (word: string) => word === "." || word === "..";

function impliesGo(word: string, cwd: string): boolean {
  // As regular expressions, these match every test.
  if (isDots(word)) return isGoProject(resolve(cwd, word));
  if (!isPackagePath(word, cwd)) return false;
  // No built-in test has a slash, so only a pattern with one of these operators can match one.
  const mayBePattern = /[|?*{]/.test(word);
  const isFileName = /\.[a-z]+$/.test(word);
  return isDirectory(resolve(cwd, word)) || !(mayBePattern || isFileName);
}

/** Reads `./a TestPut ./b` as `--go ./a TestPut ./b`. Returns undefined if there is no package. */
export function impliedGo(words: readonly string[], cwd: string) {
  const first = words.findIndex((word) => impliesGo(word, cwd));
  if (first === -1) return undefined;
  // Next to --go, only a word with a slash is a package.
  const others = words.toSpliced(first, 1).map((word) => (isDots(word) ? `${word}/` : word));
  return { go: words[first]!, others };
}
