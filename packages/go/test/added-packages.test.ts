import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { withFixedDirectories } from "../../engine/src/build/added-packages.ts";
import type { GoPackage } from "../../engine/src/build/packages.ts";
import type { BuildTarget } from "../../engine/src/build/target.ts";

/** Moves the package `raftStressPlan` of a new module. */
function move({ settings = {}, flags = [] as string[], subdirectory = "other" } = {}) {
  const directory = mkdtempSync(join(tmpdir(), "module-"));
  writeFileSync(join(directory, "go.mod"), "module kv\n\ngo 1.21 // old\n");
  mkdirSync(join(directory, subdirectory));
  const overlay = new Map([
    [join(directory, "raftStressPlan", "plan.go"), "added"],
    [join(directory, "raft.go"), "hooked"],
  ]);
  const target = { flags, settings: { flags: new Map(), overlay: new Map(), ...settings } };
  const own = { isOwn: true, module: { path: "kv", version: "", directory } };
  const moved = withFixedDirectories(overlay, target as unknown as BuildTarget, [own as GoPackage]);
  return { directory, moved };
}

it("makes an added package a module with the same import path and language version", () => {
  const { directory, moved } = move();
  const fixed = resolve("/raft-stress-added/kv/raftStressPlan");
  expect(Object.fromEntries(moved!)).toEqual({
    [join(fixed, "plan.go")]: "added",
    [join(fixed, "go.mod")]: expect.stringMatching(/^module kv\/raftStressPlan\s+go 1\.21\n$/),
    [join(directory, "raft.go")]: "hooked",
    [join(directory, "go.mod")]: expect.stringContaining(`=> ${JSON.stringify(fixed)}`),
  });
});

it.each([
  ["a workspace", { settings: { workspace: "go.work" } }],
  ["-mod in GOFLAGS", { settings: { flags: new Map([["mod", "mod"]]) } }],
  ["-modfile", { flags: ["-modfile=old.mod"] }],
  ["a vendor directory", { subdirectory: "vendor" }],
  ["a real directory of that name", { subdirectory: "raftStressPlan" }],
])("leaves it in place with %s", (_, module) => {
  expect(move(module).moved).toBeUndefined();
});
