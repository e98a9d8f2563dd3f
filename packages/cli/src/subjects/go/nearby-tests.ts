// Finds the Go tests that a command without --go may have meant. This only reads sources, so that
// the built-in tests need no Go.
import { dirname, join, resolve } from "node:path";
import { moduleFile } from "@raft-stress/engine/arguments";
import { labDirectories } from "../../options/go-paths.ts";
import { runCommand } from "../../options/invocation.ts";
import type { SessionRequest } from "../../running/request.ts";
import { UserError } from "../../terminal/exit-codes.ts";
import { packageArguments, packagesIn } from "./go-packages.ts";
import { selectByFlags, selectGoTests, testsIn } from "./go-select.ts";

/** A package, and the words that select some of its tests. */
interface Match {
  readonly directory: string;
  readonly words: readonly string[];
}

/**
 * Returns the command with --go, and without the words that match no Go test. Returns undefined if
 * there are no Go tests.
 */
export async function nearbyCommand(request: SessionRequest): Promise<string | undefined> {
  const { patterns, options, directory: cwd } = request;
  const module = moduleFile(cwd);
  const root = module === undefined || packagesIn(cwd).length > 0 ? cwd : dirname(module);
  const all = packagesIn(root).filter((directory) => testsIn(directory).length > 0);
  if (all.length === 0) return undefined;
  const named = patterns.filter((word) => all.includes(resolve(cwd, word)));
  const candidates = named.length > 0 ? named.map((word) => resolve(cwd, word)) : all;
  const others = patterns.filter((word) => !named.includes(word));
  const matches = await Promise.all(candidates.map((directory) => matchIn(directory, others)));
  const words = others.filter((word) => matches.some((match) => match.words.includes(word)));
  const directories = chooseDirectories(matches, words, root);
  const [go, ...further] = packageArguments(directories, cwd, named.length > 0 ? undefined : root);
  return runCommand([...further, ...words], { ...options, go });
}

/** Prefers the root's own package or a lab's Raft, if it has tests for all the words. */
function chooseDirectories(matches: readonly Match[], words: readonly string[], root: string) {
  const complete = matches.filter((match) => match.words.length === words.length);
  const preferred = [".", ...labDirectories]
    .map((path) => join(root, path))
    .find((path) => complete.some(({ directory }) => directory === path));
  if (preferred !== undefined) return [preferred];
  const needed = matches.filter((match) => words.length === 0 || match.words.length > 0);
  return needed.map(({ directory }) => directory);
}

async function matchIn(directory: string, words: readonly string[]): Promise<Match> {
  const selection = await selectByFlags(undefined, [{ directory, prefix: "" }]);
  const names = new Map([["", testsIn(directory)]]);
  const selectsTests = (word: string) => {
    try {
      return selectGoTests([word], selection, names).tests.length > 0;
    } catch (error) {
      if (error instanceof UserError) return false;
      throw error;
    }
  };
  return { directory, words: words.filter(selectsTests) };
}
