// Finds the sources of JavaScript that a compiler has written, to tell if the build is out of date.
import { existsSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isLibrary, shownPath } from "@raft-stress/results";
import { fileList } from "@raft-stress/runner/results";
import { attempt } from "@raft-stress/system/attempt";
import { isCompiledFrom } from "./build-records.ts";
import { isSameCode } from "./same-code.ts";
import { projectsWriting, TrialCompiler } from "./tsc-projects.ts";

interface Original {
  readonly path: string;
  /** Its text at the time of the build, if the source map has it. */
  readonly builtText?: string | null | undefined;
}

interface SourceMap {
  readonly sourceRoot?: string;
  readonly sources: readonly string[];
  readonly sourcesContent?: readonly (string | null)[];
}

/** Returns the existing sources of a file; none if it was not built. `bundled` run with it. */
export function originalsOf(file: string, bundled: readonly string[] = []): readonly Original[] {
  if (!/\.[cm]?js$/.test(file)) return [];
  const originals = mappedOriginals(file) ?? usualOriginals(file, bundled);
  return originals.filter(({ path }) => path !== file && !isLibrary(path) && existsSync(path));
}

function mappedOriginals(file: string): readonly Original[] | undefined {
  try {
    const comments = [...readFileSync(file, "utf8").matchAll(/^\/\/# sourceMappingURL=(.+)$/gm)];
    const url = comments.at(-1)?.[1]?.trim();
    if (url === undefined) return undefined;
    const [, inline] = /^data:.*?;base64,(.*)/.exec(url) ?? [];
    const mapFile = inline === undefined ? pathOf(url, dirname(file)) : file;
    const text = inline === undefined ? readFileSync(mapFile) : Buffer.from(inline, "base64");
    const { sourceRoot, sources, sourcesContent } = JSON.parse(text.toString()) as SourceMap;
    const root = pathOf(sourceRoot || ".", dirname(mapFile));
    return sources.map((name, i) => ({ path: pathOf(name, root), builtText: sourcesContent?.[i] }));
  } catch {
    // The map is missing or invalid, which does not keep the code from running.
    return undefined;
  }
}

function pathOf(url: string, directory: string): string {
  if (url.startsWith("file:")) return fileURLToPath(url);
  return resolve(directory, url.replace(/(%[0-9A-F]{2})+/g, decodeURIComponent));
}

/**
 * Without a map, a bundle names its sources in comments. Otherwise the source is the TypeScript
 * file of that name beside it, or in a directory of sources, without directories such as `esm`.
 */
function usualOriginals(file: string, bundled: readonly string[]): readonly Original[] {
  const [, root = dirname(file), below = basename(file)] =
    /^(.*)[\\/](?:dist|build|out|lib)[\\/](.*)/.exec(file) ?? [];
  const text = attempt(() => readFileSync(file, "utf8")) ?? "";
  const comments = text.match(/(?<=^\/\/(?:#region)? )\S+\.[cm]?tsx?$/gm) ?? [];
  const named = comments.map((name) => resolve(root, name)).filter((path) => existsSync(path));
  if (named.length > 0) return named.map((path) => ({ path }));
  const configured = projectsWriting(file).flatMap(({ outDir, sourceDirectories }) =>
    sourceDirectories.map((directory) => join(directory, relative(outDir, file))),
  );
  const parts = below.split(/[\\/]/);
  const usual = parts.flatMap((_, i) =>
    ["src", "lib", "source", "."].map((it) => join(root, it, ...parts.slice(i))),
  );
  // An adapter may have the name of the file that it imports.
  const path = [file, ...configured, ...usual]
    .flatMap((each) => [each.replace(/js$/, "ts"), each.replace(/[cm]?js$/, "ts")])
    .find((each) => existsSync(each) && !bundled.includes(each));
  return path === undefined ? [] : [{ path }];
}

/** A checkout or a copy writes both files at about the same time, in any order. */
const sameTimeMs = 100;

async function hasChanged(
  { path, builtText }: Original,
  file: string,
  compiler: TrialCompiler,
): Promise<boolean> {
  const plain = (text: string) => text.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
  if (!statSync(path).isFile()) return false;
  if (typeof builtText === "string") return plain(readFileSync(path, "utf8")) !== plain(builtText);
  const isRecorded = await isCompiledFrom(file, path);
  if (isRecorded !== undefined) return !isRecorded;
  if (statSync(path).mtimeMs <= statSync(file).mtimeMs + sameTimeMs) return false;
  const built = readFileSync(file, "utf8");
  if (await isSameCode(readFileSync(path, "utf8"), built)) return false;
  for (const output of await compiler.outputsFor(file))
    if (await isSameCode(output, built)) return false;
  return true;
}

/** Returns a sentence if the sources of any of these files have changed since they were built. */
export async function whyBuildIsOld(files: readonly string[]): Promise<string | undefined> {
  const outdated: { readonly file: string; readonly source: string }[] = [];
  const compiler = new TrialCompiler();
  for (const file of files)
    for (const original of originalsOf(file, files))
      if (await hasChanged(original, file, compiler))
        outdated.push({ file, source: original.path });
  if (outdated.length === 0) return undefined;
  const list = (paths: readonly string[]) =>
    fileList([...new Set(paths)].map((it) => shownPath(it)));
  const sources = new Set(outdated.map(({ source }) => source));
  return (
    `${list([...sources])} ${sources.size === 1 ? "is" : "are"} newer than ` +
    `${list(outdated.map(({ file }) => file))}: rebuild it, or test the source`
  );
}
