import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { addedFiles } from "../build/added-files.ts";
import { type Changes, changedSources, testingChanges, variableChanges } from "../build/changes.ts";
import { buildArguments, type Flags } from "../build/flags.ts";
import { type GoSettings, NeedsRealTime, replaceableRoot } from "../build/go-tool.ts";
import { atomicTypes, orderChanges } from "../build/orders.ts";
import type { Target } from "../build/target.ts";

/** Changes of Go's library, by file. */
const changes: Changes = {
  // Output goes to the host immediately. Without this, a goroutine that prints waits for an event
  // while others run, so a line of debug output would change the run. The first byte is
  // `marks.output` of the host.
  "syscall/fs_js.go": [
    {
      from: "func Write(fd int, b []byte) (int, error) {\n",
      to: `$&	if fd == 1 || fd == 2 {
		print("\\x05" + string(b))
		return len(b), nil
	}
`,
    },
  ],
  "syscall/env_unix.go": variableChanges,
  "testing/testing.go": testingChanges,
};

/** Returns how to compile tests to WebAssembly, for JavaScript. */
export function wasmTarget(settings: GoSettings, given: Flags): Target {
  const { minorVersion } = settings;
  const goRoot = replaceableRoot(settings);
  const library = new Map([
    ...addedFiles("library", goRoot),
    ...changedSources(goRoot, minorVersion, orderChanges, changes),
    atomicTypes(goRoot),
  ]);
  // In misc before Go 1.24.
  const wasmExec = ["lib", "misc"]
    .map((folder) => join(goRoot, folder, "wasm", "wasm_exec.js"))
    .find((path) => existsSync(path));
  // Before Go 1.24, the toolchains that Go downloads lack it.
  if (wasmExec === undefined)
    throw new NeedsRealTime(
      `${settings.goRoot} has no wasm_exec.js; install Go 1.24 or newer, or a complete older one`,
    );
  return {
    engine: "wasm",
    wasmExec: readFileSync(wasmExec, "utf8"),
    settings,
    environment: { GOOS: "js", GOARCH: "wasm", GOROOT: goRoot, GOTOOLCHAIN: "local" },
    flags: buildArguments(new Map(given).set("race", "false"), settings.flags),
    library: async () => new Map(library),
    identity: [...library],
  };
}
