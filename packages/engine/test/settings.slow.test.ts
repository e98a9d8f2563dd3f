import { mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { buildArguments, flagsOf, parseGoFlags } from "../src/build/flags.ts";
import { goSettings } from "../src/build/go-tool.ts";
import { wasmTarget } from "../src/wasm/target.ts";

it("adds its flags to those of GOFLAGS, with one length for a debugger and without", () => {
  const defaults = parseGoFlags(`-tags=a,b '-ldflags=-X v=1' -coverprofile=out`);
  const argumentsFor = (debug: boolean) =>
    buildArguments(flagsOf({ tags: undefined, debug }), defaults, ["faketime"]).join(" ");
  expect(argumentsFor(false)).toBe(
    "-tags=faketime,a,b -buildvcs=false -cover=false -ldflags=-X v=1 -w=1",
  );
  expect(argumentsFor(true)).toBe(argumentsFor(false).replace("-w=1", "-w=0"));
});

describe.runIf(has("go"))("the settings of the go tool", () => {
  const folder = mkdtempSync(join(tmpdir(), "go-settings-"));
  writeFileSync(join(folder, "go.mod"), "module example.org/settings\n\ngo 1.20\n");

  it("change the key of the cache if they affect a build", async () => {
    const keyWith = async (variables = {}) => (await goSettings(folder, variables)).identity;
    const keys = [await keyWith()];
    expect(await keyWith({ OTHER: "1" })).toBe(keys[0]);
    for (const variables of [{ CGO_CFLAGS: "-DLIMIT=2" }, { CC: "cc -O1" }, { GOFLAGS: "-tags=a" }])
      keys.push(await keyWith(variables));
    for (const more of ["", "replace example.org/a => ./a\n"]) {
      writeFileSync(join(folder, "go.work"), `go 1.20\nuse .\n${more}`);
      keys.push(await keyWith());
    }
    expect(new Set(keys).size).toBe(keys.length);
  });

  it.runIf(has("symlinks"))(
    "lead WebAssembly through a link to a Go in the cache of modules",
    async () => {
      const settings = await goSettings(folder);
      // Go refuses overlays of files in that cache.
      const target = wasmTarget({ ...settings, moduleCache: dirname(settings.goRoot) }, new Map());
      const link = target.environment.GOROOT!;
      expect(link).not.toBe(settings.goRoot);
      expect(realpathSync(link)).toBe(realpathSync(settings.goRoot));
      const paths = [...(await target.library()).keys()];
      expect(paths.filter((path) => !path.startsWith(link))).toEqual([]);
    },
  );
});
