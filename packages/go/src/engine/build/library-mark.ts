// Remembers that Go's cache has the changed library, so that a command can say at once if it is
// about to compile that. The go tool could only tell after the patcher has been built.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cachedFile } from "./cache.ts";
import { go } from "./go-tool.ts";
import type { Target } from "./target.ts";

/** The mark contains the path of the compiled runtime, which `go clean -cache` removes. */
function markOf({ engine, settings, flags, identity }: Target): string {
  const kind = [engine, settings.version, flags.includes("-race"), process.env.GOCACHE];
  return `${cachedFile([kind, identity])}.library`;
}

export function hasLibrary(target: Target): boolean {
  const mark = markOf(target);
  return existsSync(mark) && existsSync(readFileSync(mark, "utf8"));
}

/** Is called after a build with the overlay in this file. */
export async function markLibrary(target: Target, directory: string, overlayFile: string) {
  const flags = ["-export", "-json=false", "-overlay", overlayFile, ...target.flags];
  const args = ["list", ...flags, "-f", "{{.Export}}", "runtime"];
  writeFileSync(markOf(target), (await go(directory, args, target.environment)).stdout);
}
