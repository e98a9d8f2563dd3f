// Builds this package's helper programs, which do work that needs Go's parser or regular
// expressions.
import { readdirSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedFile, keepInCache } from "./cache.ts";
import { CannotCompile, type GoSettings, go } from "./go-tool.ts";

function sourceDirectory(name: string): string {
  return fileURLToPath(new URL(`../../../${name}`, import.meta.url));
}

/** Returns the sources of the program in this directory of the package, without its tests. */
export function programSources(name: string): readonly string[] {
  const files = readdirSync(sourceDirectory(name))
    .filter((file) => /^go\.mod$|(?<!_test)\.go$/.test(file))
    .sort();
  return files.map((file) => readFileSync(join(sourceDirectory(name), file), "utf8"));
}

/**
 * Returns the path of the compiled program in this directory of the package. It is compiled by the
 * same Go as the tests, so it understands their syntax. Throws CannotCompile.
 */
export async function ownProgram(
  name: string,
  { goRoot, version }: GoSettings,
  onCompile?: () => void,
): Promise<string> {
  const suffix = process.platform === "win32" ? ".exe" : "";
  const file = cachedFile([version, programSources(name)]) + suffix;
  await keepInCache(file, async (directory) => {
    onCompile?.();
    await compile(sourceDirectory(name), goRoot, join(directory, name));
    renameSync(join(directory, name), file);
  });
  return file;
}

/** Compiles for this machine, whatever the user's settings are. */
async function compile(directory: string, goRoot: string, output: string): Promise<void> {
  const settings = {
    GOROOT: goRoot,
    GOTOOLCHAIN: "local",
    GO111MODULE: "on",
    GOWORK: "off",
    // An empty value would not override one that was set with `go env -w`.
    GOFLAGS: "-buildvcs=false",
  };
  const host = await go(directory, ["env", "GOHOSTOS", "GOHOSTARCH"], settings);
  const [GOOS = "", GOARCH = ""] = host.stdout.split("\n");
  const environment = { ...settings, GOOS, GOARCH };
  // If the standard library has to be compiled too, that takes 30% less time without optimisation.
  const { stdout: isCold } = await go(
    directory,
    ["list", "-f", "{{.Stale}}", "runtime"],
    environment,
  );
  const quick = isCold === "true" ? ["-gcflags=all=-N -l -dwarf=false"] : [];
  const args = ["build", ...quick, "-ldflags=-w", "-o", output, "."];
  const { exitCode, all } = await go(directory, args, environment);
  if (exitCode === 0) return;
  const reason = all.replace(/^#.*\n/gm, "");
  throw new CannotCompile(`Go cannot build raft-stress's own program in ${directory}: ${reason}`);
}
