import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { type FileUse, FileUses } from "../src/files/file-uses.ts";
import { moduleWith } from "./support/copies.ts";

function newRun() {
  const run = moduleWith("work/app/data/file", "../shared/file");
  const shared = join(run, "../shared");
  symlinkSync("data", join(run, "work/app/link"));
  symlinkSync("/proc/self/fd/4000/work", join(run, "work/app/own"));
  symlinkSync(shared, join(run, "work/app/out"));
  const layout = { source: "", top: "work", root: "work/app", directory: "work/app" };
  return { app: `${run}/work/app`, shared, uses: new FileUses(run, layout) };
}

describe.runIf(has("unix-files"))("the uses of files", () => {
  it.each<[FileUse, string, string[] | undefined, boolean]>([
    ["read", "data/../data/file", [], false],
    ["read", ".gitignore", [], false],
    ["read", "../../tmp", [], false],
    ["read", "..", [], true],
    ["read", "../apple", [], true],
    ["read", "data/.git", [], true],
    ["read", "../../.gitdirs/a", [], true],
    ["content", "data", ["work/app/data"], false],
    ["content", "data/file/invalid", ["work/app/data/file/invalid"], false],
    ["name", "../new", ["work/new"], true],
    ["move", "data/file", ["work/app/data/file"], false],
    ["move", "new", ["work/app/new"], false],
    ["move", "data", undefined, false],
    ["content", "link/file", undefined, true],
    ["content", "own/file", undefined, true],
    ["name", "out", undefined, true],
    ["unknown", "data", undefined, true],
  ])("%s of %s writes %j, and leaves the module: %s", (use, path, written, hasLeftModule) => {
    const { app, uses } = newRun();
    uses.add(use, `${app}/${path}`);
    expect(uses.written).toEqual(written);
    expect([uses.hasLeftModule, uses.sharedFile]).toEqual([hasLeftModule, undefined]);
  });

  it("become unknown if there are very many", () => {
    const { app, uses } = newRun();
    for (let i = 0; i < 502; i++) uses.add("name", `${app}/${i}`);
    expect(uses.written).toBeUndefined();
  });

  it("name the first file in which runs can collide", () => {
    const { app, shared, uses } = newRun();
    uses.add("name", `${shared}/directory`);
    for (const path of ["/dev/null", `${shared}/log123456789`, `${shared}/missing/file`])
      uses.add("content", path);
    expect(uses.written).toEqual([]);
    for (const name of ["file", "later"]) uses.add("content", `${app}/out/${name}`);
    expect(uses.sharedFile).toBe(`${shared}/file`);
  });
});
