import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, extname, join, resolve } from "node:path";
import { nearestNames } from "@raft-stress/runner/jobs";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isFile } from "@raft-stress/system/files";
import { checkCodeEncoding, readText } from "@raft-stress/system/text-file";

/** The options that name a file with code. */
export type CodeOption = "--raft" | "--kv" | "--tests";

const extensions = [".ts", ".mts", ".cts", ".tsx", ".js", ".mjs", ".cjs", ".jsx"];

/**
 * Returns the path of the implementation that the user gave with `option`; undefined for the
 * built-in one. Throws UserError if there is no such file.
 */
export function raftFile(
  given: string | undefined,
  directory: string,
  option: CodeOption = "--raft",
): string | undefined {
  if (given === undefined) return undefined;
  const notFound = (sentence: string) =>
    new UserError(`${option}: ${sentence}`, exitCodes.notLoaded);
  const path = resolve(directory, given);
  if (!existsSync(path))
    throw notFound(`the file '${given}' does not exist${suggestSimilarFiles(given, path)}`);
  const file = statSync(path).isDirectory() ? fileOfDirectory(path) : path;
  if (file === undefined)
    throw notFound(
      `'${given}' is a directory without an index file, and its package.json names no file; ` +
        `give the file of the ${option === "--tests" ? "tests" : "implementation"}`,
    );
  if (!extensions.includes(extname(file).toLowerCase()))
    throw notFound(
      `'${given}' is not TypeScript or JavaScript: expected a file with ${extensions.join(", ")}`,
    );
  checkCodeEncoding(file, option);
  // Imports are relative to the target of a link.
  return realpathSync(file);
}

/** Returns the `main` file of the directory's package.json, else its index file, as Node does. */
function fileOfDirectory(directory: string): string | undefined {
  const manifest = join(directory, "package.json");
  const { main = "index" } = existsSync(manifest)
    ? (JSON.parse(readText(manifest)) as { readonly main?: string })
    : {};
  const path = join(directory, main);
  const candidates = ["", ...extensions, ...extensions.map((extension) => `/index${extension}`)];
  return candidates.map((suffix) => `${path}${suffix}`).find(isFile);
}

/** Suggests files with similar names, as a clause to append to a sentence. */
function suggestSimilarFiles(given: string, path: string): string {
  const directory = dirname(path);
  if (!existsSync(directory)) return "";
  const names = readdirSync(directory).filter((name) =>
    extensions.includes(extname(name).toLowerCase()),
  );
  const wanted = basename(path);
  const shown = nearestNames(wanted, names, wanted.length / 2).map((name) =>
    join(dirname(given), name),
  );
  if (shown.length === 0) return "";
  return `; nearest: ${shown.join(", ")}`;
}
