// Finds the Go packages that a command without --go means. This only reads sources.

import { basename, dirname } from "node:path";
import type { Candidate, CodeSearch, FoundCode } from "@raft-stress/runner";
import { UserError } from "@raft-stress/system/exit-codes";
import { packageArguments } from "./go-packages.ts";
import { selectByFlags, selectGoTests, testsIn } from "./go-select.ts";
import type { Plugins } from "./plugin.ts";

export async function nearbyPackages(plugins: Plugins, search: CodeSearch): Promise<FoundCode> {
  const { files, root, cwd, patterns } = search;
  const directories = [
    ...new Set(files.filter((file) => file.endsWith("_test.go")).map((file) => dirname(file))),
  ];
  const candidate = (packages: readonly string[], below?: string): Candidate => ({
    option: "go",
    paths: packageArguments(packages, cwd, below),
  });
  // Together, the packages of a lab do not even compile.
  const isLab = files.some((file) => basename(file) === "labrpc.go");
  const choices = (packages: readonly string[]) => [
    ...(packages.length > 1 && !isLab ? [candidate(packages, root)] : []),
    ...packages.map((each) => candidate([each])),
  ];
  const all = choices(directories);
  const selecting = new Map<string, readonly string[]>();
  for (const directory of directories) {
    const words = await wordsWithTests(plugins, directory, patterns);
    // As under `go test`, the package of the current directory comes before those below it.
    if (directory === root && words.length === patterns.length)
      return { all, fitting: [candidate([root])] };
    selecting.set(directory, words);
  }
  const complete = directories.filter((each) => selecting.get(each)!.length === patterns.length);
  if (complete.length > 0) return { all, fitting: choices(complete) };
  const needed = directories.filter((each) => selecting.get(each)!.length > 0);
  const isCovered = new Set([...selecting.values()].flat()).size === new Set(patterns).size;
  return { all, fitting: isCovered && needed.length > 0 ? [candidate(needed)] : [] };
}

async function wordsWithTests(plugins: Plugins, directory: string, words: readonly string[]) {
  if (words.length === 0) return words;
  const selection = await selectByFlags(plugins, undefined, [{ directory, prefix: "" }]);
  const names = new Map([["", testsIn(plugins, directory)]]);
  return words.filter((word) => {
    try {
      return selectGoTests([word], selection, names).tests.length > 0;
    } catch (error) {
      if (error instanceof UserError) return false;
      throw error;
    }
  });
}
