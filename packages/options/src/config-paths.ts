// A configuration file in a parent directory names its paths as seen from there.
import { isAbsolute, join, relative, resolve } from "node:path";
import { isDirectory } from "@raft-stress/system/files";
import { withSlashes } from "@raft-stress/system/paths";
import type { OptionSource } from "./complete.ts";
import { builtIn, type OptionName, optionTable } from "./table.ts";

/** The values that stand in place of a path. */
const keywords: Partial<Record<OptionName, string>> = {
  raft: builtIn,
  kv: builtIn,
  accepted: "none",
  json: "-",
  junit: "-",
  summary: "-",
};

/** Makes the paths of a source, which start at `directory`, start at `cwd`. */
export function withPathsFrom(source: OptionSource, directory: string, cwd: string): OptionSource {
  const moved = (name: OptionName, raw: unknown): unknown => {
    const { argument, isList, bare } = optionTable[name];
    if (argument !== "FILE" && argument !== "DIR") return raw;
    if (Array.isArray(raw)) return raw.map((each) => moved(name, each));
    const path = raw === true ? bare : raw;
    if (typeof path !== "string" || path === "" || path === keywords[name]) return raw;
    if (isList && path.includes(",")) return moved(name, path.split(","));
    if (isAbsolute(path) || (name === "go" && isImportPath(path, directory))) return raw;
    const way = withSlashes(relative(cwd, join(directory, path))) || ".";
    return name === "go" && way.endsWith("...") && !way.startsWith("../") ? `./${way}` : way;
  };
  const entries = Object.entries(source.values) as [OptionName, unknown][];
  const values = Object.fromEntries(entries.map(([name, raw]) => [name, moved(name, raw)]));
  return { ...source, values, directory };
}

function isImportPath(word: string, directory: string): boolean {
  return !word.startsWith(".") && !isDirectory(resolve(directory, word.replace(/\.\.\.$/, "")));
}
