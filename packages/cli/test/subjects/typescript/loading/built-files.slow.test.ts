import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { build } from "esbuild";
import { execaNode } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { defaultOptions } from "../../../../../options/src/scopes.ts";
import { newDirectory } from "../../../../../system/test/support/project.ts";
import { whyBuildIsOld } from "../../../../../typescript/src/loading/built-files.ts";
import { watchedFiles } from "../../../../../typescript/src/loading/watched-files.ts";
import { start } from "../../../support/command.ts";
import { fileOf } from "../../../support/rafts.ts";

function projectWith(files: Readonly<Record<string, string>>): string {
  const root = realpathSync(newDirectory());
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

const source = 'export { makeRaft } from "raft-stress/raft";\n';
const later = () => new Date(Date.now() + 60_000);

function edit(path: string) {
  writeFileSync(path, `${source}export const isFixed = true;\n`);
  utimesSync(path, later(), later());
}

async function built(options: Parameters<typeof build>[0]) {
  const root = projectWith({ "src/raft.ts": source });
  const [original, file] = [join(root, "src/raft.ts"), join(root, "dist/raft.js")];
  await build({ entryPoints: [original], outfile: file, ...options });
  return { root, original, file };
}

it.each([
  ["a source map", { sourcemap: true, sourcesContent: false }],
  ["an inline map", { sourcemap: "inline", sourcesContent: false }],
  ["no map", {}],
] as const)("notices a source that is newer than its build with %s", async (_, options) => {
  const { original, file } = await built(options);
  expect(await whyBuildIsOld([file])).toBeUndefined();
  utimesSync(original, later(), later());
  expect(await whyBuildIsOld([file])).toBeUndefined();
  edit(original);
  expect(await whyBuildIsOld([file])).toMatch(/src.raft\.ts is newer than .*dist.raft\.js/);
});

it.each([
  ["dist/src/raft.js", "", "src/raft.ts"],
  ["dist/esm/raft.mjs", "", "src/raft.ts"],
  ["build/cjs/core/raft.cjs", "", "src/core/raft.cts"],
  ["out/raft.js", "", "raft.ts"],
  ["dist/raft.js", "", "lib/raft.ts"],
  ["dist/index.js", "// src/raft.ts\n", "src/raft.ts"],
])("finds the source of %s without a map", async (name, comment, original) => {
  const root = projectWith({ [original]: source, [name]: comment + source });
  expect(await whyBuildIsOld([join(root, name)])).toBeUndefined();
  edit(join(root, original));
  expect(await whyBuildIsOld([join(root, name)])).toBeDefined();
});

it.each([
  [{ compilerOptions: { outDir: "js", rootDir: "code" } }],
  [{ compilerOptions: { outDir: "js" }, include: ["code/**/*.ts"] }],
  [{ compilerOptions: { outDir: "js" } }],
])("finds the source with the tsconfig.json %j", async (config) => {
  const files = { "code/raft.ts": source, "js/raft.js": source, "package.json": "{}" };
  const root = projectWith({ ...files, "tsconfig.json": `// JSONC\n${JSON.stringify(config)}` });
  expect(await whyBuildIsOld([join(root, "js/raft.js")])).toBeUndefined();
  edit(join(root, "code/raft.ts"));
  expect(await whyBuildIsOld([join(root, "js/raft.js")])).toBeDefined();
});

it("does not take an adapter for the source of the file that it imports", async () => {
  const root = projectWith({ "raft.ts": source, "dist/raft.js": source });
  edit(join(root, "raft.ts"));
  expect(await whyBuildIsOld([join(root, "raft.ts"), join(root, "dist/raft.js")])).toBeUndefined();
});

describe("a CommonJS build whose source is newer", () => {
  const code = `import fs from "node:fs";
    import { a as b } from "./a.js";
    export * from "./all.js";
    export const limit = 5;
    export let count = 0;
    export default class Log {
      last = limit;
      constructor(private path: string) {}
      has(index: number) { return fs.existsSync(this.path) && index < b(count, import("./c.js")); }
    }`;

  /** Returns a function that replaces the source, and reports whether the build is refused. */
  async function compiled(text: string, target: string) {
    const compilerOptions = { module: "commonjs", rootDir: "lib", outDir: "dist", noCheck: true };
    const config = JSON.stringify({ compilerOptions: { ...compilerOptions, target, types: [] } });
    const cwd = projectWith({ "lib/log.ts": text, "tsconfig.json": config, "package.json": "{}" });
    await execaNode(fileOf("node_modules/typescript/bin/tsc"), { cwd });
    const isRefused = async (edited: string) => {
      writeFileSync(join(cwd, "lib/log.ts"), edited);
      utimesSync(join(cwd, "lib/log.ts"), later(), later());
      return (await whyBuildIsOld([join(cwd, "dist/log.js")])) !== undefined;
    };
    return { cwd, isRefused };
  }

  it("is refused only if the code differs", async () => {
    const { isRefused } = await compiled(code, "es2022");
    expect(await isRefused(`// a comment\n${code}`)).toBe(false);
    for (const [from, to] of [
      ["index <", "index <="],
      ["= 5", "= 6"],
      ["a as b", "other as b"],
      ["./a.js", "./b.js"],
      ["./all.js", "./b.js"],
      ["./c.js", "./b.js"],
      ["export const", "const"],
    ] as const)
      expect(await isRefused(code.replace(from, to)), to).toBe(true);
  });

  it.runIf(has("symlinks"))("is compared with a new build of the project's tsc", async () => {
    const lowered = "export enum Role { A = 1 }\nexport const f = async (x?: Role[]) => x?.[0];";
    const { cwd, isRefused } = await compiled(lowered, "es2016");
    mkdirSync(join(cwd, "node_modules"));
    symlinkSync(fileOf("node_modules/typescript"), join(cwd, "node_modules/typescript"));
    expect(await isRefused(lowered)).toBe(false);
    expect(await isRefused(lowered.replace("A = 1", "A = 2"))).toBe(true);
    expect(readdirSync(join(cwd, "dist"))).toEqual(["log.js"]);
    expect(readFileSync(join(cwd, "dist/log.js"), "utf8")).toContain('["A"] = 1');
  });
});

it("believes the record of an incremental tsc, unless that has only checked", async () => {
  const compilerOptions = { module: "commonjs", rootDir: "src", outDir: "dist", incremental: true };
  const config = JSON.stringify({
    compilerOptions: { ...compilerOptions, noCheck: true, types: [] },
  });
  const cwd = projectWith({ "src/raft.ts": source, "tsconfig.json": config, "package.json": "{}" });
  const [original, files] = [join(cwd, "src/raft.ts"), [join(cwd, "dist/raft.js")]];
  const tsc = (...args: string[]) =>
    execaNode(fileOf("node_modules/typescript/bin/tsc"), args, { cwd });
  await tsc();
  utimesSync(original, later(), later());
  expect(await whyBuildIsOld(files)).toBeUndefined();
  edit(original);
  expect(await whyBuildIsOld(files)).toBeDefined();
  await tsc("--noEmit");
  expect(await whyBuildIsOld(files)).toBeDefined();
  await tsc();
  expect(await whyBuildIsOld(files)).toBeUndefined();
});

it("compares the text instead of the times if the map has it", async () => {
  const { original, file } = await built({ sourcemap: true });
  utimesSync(original, later(), later());
  expect(await whyBuildIsOld([file])).toBeUndefined();
  writeFileSync(original, `// fixed\n${source}`);
  utimesSync(original, 0, 0);
  expect(await whyBuildIsOld([file])).toBeDefined();
});

it("refuses an old build that the Raft imports", async () => {
  const { root, original } = await built({ sourcemap: true });
  writeFileSync(join(root, "adapter.ts"), 'export * from "./dist/raft.js";');
  writeFileSync(original, `// fixed\n${source}`);
  const args = ["--raft", "adapter.ts", "TestInitialElection2A", "-n", "1", "--summary", "-"];
  const { stdout, exitCode } = await start(args, { cwd: root });
  expect(exitCode).toBe(3);
  expect(stdout).toMatch(/ended early.*src.raft\.ts is newer than dist.raft\.js/s);
});

async function watchedIn(root: string, raft: string) {
  const options = { ...defaultOptions, raft };
  const { sources, directories } = await watchedFiles({ options, patterns: [], directory: root });
  const names = (paths: readonly string[]) =>
    paths.map((path) => relative(root, path).replaceAll("\\", "/")).toSorted();
  return { sources: names(sources), directories: names(directories) };
}

it("watches a build and its source", async () => {
  const { root } = await built({ sourcemap: true });
  const watched = { sources: ["dist/raft.js", "src/raft.ts"], directories: [] };
  expect(await watchedIn(root, "dist/raft.js")).toEqual(watched);
});

it("watches linked packages but no installed ones, also if they do not compile", async () => {
  const root = projectWith({
    "app/raft.ts": 'export * from "core"; import "installed";',
    "app/node_modules/installed/index.js": "",
    "core/index.ts": 'export * from "./log.ts";',
    "core/log.ts": "export const size = 1;",
  });
  symlinkSync(join(root, "core"), join(root, "app/node_modules/core"), "junction");
  const sources = ["app/raft.ts", "core/index.ts", "core/log.ts"];
  expect(await watchedIn(root, "app/raft.ts")).toEqual({ sources, directories: [] });
  writeFileSync(join(root, "core/log.ts"), "const unfinished = ;");
  expect(await watchedIn(root, "app/raft.ts")).toEqual({ sources, directories: ["app", "core"] });
});
