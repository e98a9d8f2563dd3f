import { dirname, resolve } from "node:path";
import type { SessionRequest, WatchedFiles } from "@raft-stress/runner";
import { UserError } from "@raft-stress/system/exit-codes";
import { originalsOf } from "./built-files.ts";
import { type ImportedFiles, importedFiles } from "./bundle.ts";
import { type CodeOption, raftFile } from "./raft-file.ts";

/**
 * Returns all files that the tested code imports, including those of linked packages, and the
 * sources of those that were built.
 */
export async function watchedFiles({ options, directory }: SessionRequest): Promise<WatchedFiles> {
  const named = (option: CodeOption, given: string | readonly string[] | undefined) =>
    [given ?? []].flat().map((each) => importsOf(each, option, directory));
  const found = await Promise.all([
    ...named("--raft", options.raft),
    ...named("--kv", options.kv),
    ...named("--tests", options.tests),
  ]);
  const files = found.flatMap((each) => each.files);
  const originals = files.flatMap((file) => originalsOf(file, files)).map(({ path }) => path);
  // If the code does not compile, the fix may be a file that does not exist yet.
  const incomplete = found.flatMap((each) => (each.isComplete ? [] : each.files));
  return {
    sources: [...new Set([...files, ...originals])],
    directories: [...new Set(incomplete.map((file) => dirname(file)))],
    depth: 1,
  };
}

async function importsOf(
  given: string,
  option: CodeOption,
  directory: string,
): Promise<ImportedFiles> {
  try {
    return await importedFiles(raftFile(given, directory, option)!, option);
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { files: [resolve(directory, given)], isComplete: false };
  }
}
