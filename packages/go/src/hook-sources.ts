// The Go program that inserts hooks, and the helpers that the hooks call.
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

export const hooksProgram = fileURLToPath(new URL("../hooks", import.meta.url));
/** The Go sources that all kinds of tests share. */
export const sharedRuntime = new URL("../runtime/", import.meta.url);

/**
 * Returns the files of a helper in `directory`, such as codec.go and codec_read.go, by name without
 * `.go`. If `isHidden`, the race detector ignores their functions.
 */
export function helperFiles(
  helper: string,
  isHidden = false,
  directory = sharedRuntime,
): readonly [string, string][] {
  return readdirSync(directory)
    .filter((name) => name.startsWith(helper))
    .toSorted()
    .map((name) => {
      const text = readFileSync(new URL(name, directory), "utf8");
      return [
        basename(name, ".go"),
        withRenamedImports(isHidden ? hiddenFromDetector(text) : text),
      ];
    });
}

/**
 * Renames the imports of a helper, because the user's package may declare its own `path` or `time`.
 */
function withRenamedImports(helper: string): string {
  const imports = /^(import |\t)("(?:\w+\/)*(\w+)")$/gm;
  const names = [...helper.matchAll(imports)].map(([, , , name]) => name);
  return helper
    .replace(imports, "$1raftStress_$3 $2")
    .replace(new RegExp(`(?<![\\w.])(?:${names.join("|")})\\.[A-Z]`, "g"), "raftStress_$&");
}

/** Makes the race detector ignore a helper's functions. */
function hiddenFromDetector(helper: string): string {
  const heads = /^(?:func raftStress\w+\(.*|\) .*|.*\bfunc\(\) )\{$/gm;
  const hide = "raftStressRace.RaftStressHide(); defer raftStressRace.RaftStressShow();";
  return helper
    .replace(/^package PACKAGE$/m, '$&\nimport raftStressRace "runtime"')
    .replace(heads, (head) => `${head} ${hide}`);
}
