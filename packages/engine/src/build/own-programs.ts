// Builds helper programs, which do work that needs Go's parser or regular expressions. A program is
// given by its directory, which is absolute or relative to this package.
import { readdirSync, readFileSync, renameSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { cachedFile, keepInCache } from "./cache.ts";
import { CannotCompile, type GoSettings, go } from "./go-tool.ts";

function sourceDirectory(name: string): string {
  return resolve(fileURLToPath(new URL("../..", import.meta.url)), name);
}

/** Returns the sources of a program, without its tests. */
export function programSources(name: string): readonly string[] {
  const files = readdirSync(sourceDirectory(name))
    .filter((file) => /^go\.mod$|(?<!_test)\.go$/.test(file))
    .sort();
  return files.map((file) => readFileSync(join(sourceDirectory(name), file), "utf8"));
}

/**
 * Returns the path of a compiled program. It is compiled by the same Go as the tests, so it
 * understands their syntax. Throws CannotCompile.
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
    const output = join(directory, basename(name));
    await compile(sourceDirectory(name), goRoot, output);
    renameSync(output, file);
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
