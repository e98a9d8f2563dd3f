import { readFileSync } from "node:fs";
import { join } from "node:path";
import { changedSources, notSupported } from "../build/changes.ts";
import { type GoSettings, go, replaceableRoot } from "../build/go-tool.ts";
import { cachedAnswer } from "../build/library-answers.ts";
import { networkChanges } from "../build/network.ts";
import type { Overlay } from "../build/overlay.ts";

/** Replaces the kernel sockets of package net with in-memory ones. Throws NotSupported. */
export async function networkInMemory(
  settings: GoSettings,
  environment: Readonly<Record<string, string>>,
): Promise<Overlay> {
  const directory = join(replaceableRoot(settings), "src", "net");
  const changed = await changedSources(
    settings,
    { system: "js", architecture: "wasm" },
    networkChanges,
  );
  const args = ["list", "-f", '{{join .GoFiles " "}} {{join .CgoFiles " "}}', "net"];
  // Replace the user's flags, some of which js does not support. An empty value would not override
  // `go env -w`.
  const listEnvironments = [
    { GOOS: "linux", CGO_ENABLED: "1" },
    { GOOS: "linux", CGO_ENABLED: "0" },
    { GOOS: "js", GOARCH: "wasm" },
  ].map((platform) => ({ ...environment, ...platform, GOFLAGS: "-tags=faketime" }));
  const filesFor = async (variables: Readonly<Record<string, string>>) => {
    const { exitCode, stdout, all } = await go(directory, args, variables);
    if (exitCode !== 0) throw notSupported(settings, `'go list net' fails: ${all}`);
    return stdout.trim().split(" ");
  };
  const question = { input: [args, listEnvironments], directories: [directory] };
  const [withCgo = [], withoutCgo = [], js = []] = await cachedAnswer(settings, question, () =>
    Promise.all(listEnvironments.map(filesFor)),
  );
  const overlay: Overlay = new Map();
  const isCommon = (file: string) => withCgo.includes(file) && withoutCgo.includes(file);
  for (const file of new Set([...withCgo, ...withoutCgo]))
    if (!js.includes(file) || !isCommon(file)) overlay.set(join(directory, file), "package net\n");
  for (const file of js) {
    const path = join(directory, file);
    if (isCommon(file) && changed.has(path)) overlay.set(path, changed.get(path)!);
    if (isCommon(file)) continue;
    const source = changed.get(path) ?? readFileSync(path, "utf8");
    const forLinux = `zz_${file.replace(/(?:_js)?\.go$/, "_memory.go")}`;
    overlay.set(join(directory, forLinux), source.replace(/^\/\/go:build .*$/m, ""));
  }
  return overlay;
}
