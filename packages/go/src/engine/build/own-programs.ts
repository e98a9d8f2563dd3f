// Builds the Go programs of this package, for what needs Go's parser or its regular expressions.
import { readdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedFile, keepInCache } from "./cache.ts";
import { CannotCompile, type GoSettings, go } from "./go-tool.ts";

function folderOf(name: string): string {
  return fileURLToPath(new URL(`../../../${name}`, import.meta.url));
}

/** Returns the sources of the program in this folder of the package. */
export function programSources(name: string): readonly string[] {
  const files = readdirSync(folderOf(name)).sort();
  return files.map((file) => readFileSync(join(folderOf(name), file), "utf8"));
}

/**
 * Returns the path of the program in this folder of the package. The Go that compiles the tests
 * compiles it, so it knows their syntax. Throws CannotCompile.
 */
export async function ownProgram(
  name: string,
  { goRoot, version }: GoSettings,
  onCompile?: () => void,
): Promise<string> {
  const suffix = process.platform === "win32" ? ".exe" : "";
  const file = cachedFile([version, programSources(name)]) + suffix;
  await keepInCache(file, async (folder) => {
    onCompile?.();
    await compile(folderOf(name), goRoot, join(folder, name));
    renameSync(join(folder, name), file);
  });
  return file;
}

/** Compiles for this machine, whatever the user's settings are. */
async function compile(folder: string, goRoot: string, output: string): Promise<void> {
  const settings = {
    GOROOT: goRoot,
    GOTOOLCHAIN: "local",
    GO111MODULE: "on",
    GOWORK: "off",
    // An empty value would not override one of `go env -w`.
    GOFLAGS: "-buildvcs=false",
  };
  const host = await go(folder, ["env", "GOHOSTOS", "GOHOSTARCH"], settings);
  const [GOOS = "", GOARCH = ""] = host.stdout.split("\n");
  const environment = { ...settings, GOOS, GOARCH };
  // If Go's library must be compiled for this, that takes 30% less time without optimisation.
  const { stdout: isCold } = await go(folder, ["list", "-f", "{{.Stale}}", "runtime"], environment);
  const quick = isCold === "true" ? ["-gcflags=all=-N -l -dwarf=false"] : [];
  const args = ["build", ...quick, "-ldflags=-w", "-o", output, "."];
  const { exitCode, all } = await go(folder, args, environment);
  if (exitCode === 0) return;
  const reason = all.replace(/^#.*\n/gm, "");
  throw new CannotCompile(`Go cannot build raft-stress's own program in ${folder}: ${reason}`);
}
