import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { addedFiles } from "../build/added-files.ts";
import { changedSources, commonChanges } from "../build/changes.ts";
import { buildArguments, type Flags, withoutUnsuitable } from "../build/flags.ts";
import { type GoSettings, NotSupported, replaceableRoot } from "../build/go-tool.ts";
import { loggingChanges } from "../build/logging.ts";
import { orderChanges } from "../build/orders.ts";
import { programSources } from "../build/own-programs.ts";
import type { BuildTarget } from "../build/target.ts";
import { wasmChanges } from "./library.ts";

/** Returns how to compile tests to WebAssembly, for JavaScript. Throws NotSupported. */
export function wasmTarget(settings: GoSettings, given: Flags): BuildTarget {
  const goRoot = replaceableRoot(settings);
  const changes = [orderChanges, commonChanges, loggingChanges, wasmChanges];
  const added = addedFiles("library", goRoot);
  const platform = { system: "js", architecture: "wasm" };
  // The file is in misc/ before Go 1.24.
  const wasmExec = ["lib", "misc"]
    .map((directory) => join(goRoot, directory, "wasm", "wasm_exec.js"))
    .find((path) => existsSync(path));
  // Before Go 1.24, the toolchains that Go downloads lack it.
  if (wasmExec === undefined)
    throw new NotSupported(
      `${settings.goRoot} has no wasm_exec.js`,
      true,
      "install Go 1.24 or newer, or a complete older one",
    );
  return {
    engine: "wasm",
    wasmExec: readFileSync(wasmExec, "utf8"),
    settings,
    environment: {
      ...settings.variables,
      GOOS: "js",
      GOARCH: "wasm",
      GOROOT: goRoot,
      GOTOOLCHAIN: "local",
    },
    flags: buildArguments(
      withoutUnsuitable(given, settings.flags).set("race", "false"),
      settings.flags,
    ),
    library: async () =>
      new Map([...added, ...(await changedSources(settings, platform, ...changes))]),
    identity: [changes, programSources("patcher"), ...added],
  };
}
