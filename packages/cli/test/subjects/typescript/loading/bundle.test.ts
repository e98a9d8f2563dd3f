import { readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { project } from "../../../../../system/test/support/project.ts";
import { bundleRaft } from "../../../../../typescript/src/loading/bundle.ts";
import { evaluationError } from "../../../../../typescript/src/loading/exported.ts";
import { raftFile } from "../../../../../typescript/src/loading/raft-file.ts";

describe("the file of --raft", () => {
  const cwd = project({
    "my-raft.ts": "",
    "notes.md": "",
    "raft.py": "",
    "one/index.ts": "",
    "two/package.json": '{ "main": "./lib" }',
    "two/lib/index.mjs": "",
    "three/package.json": '{ "main": "gone.js" }',
  });

  it.each([
    ["my-raft.ts", "my-raft.ts"],
    ["one", "one/index.ts"],
    ["two", "two/lib/index.mjs"],
  ])("%s is %s", (given, file) => {
    expect(raftFile(given, cwd)).toBe(join(cwd, file));
  });

  it.runIf(has("symlinks"))("is the target of a link", () => {
    symlinkSync(join(cwd, "one/index.ts"), join(cwd, "link.ts"));
    expect(raftFile("link.ts", cwd)).toBe(join(cwd, "one/index.ts"));
  });

  it.each([
    ["my-raft.js", "the file 'my-raft.js' does not exist; nearest: my-raft.ts"],
    ["nowhere/raft.ts", "the file 'nowhere/raft.ts' does not exist"],
    ["three", "'three' is a directory without an index file, and its package.json names no file"],
    ["raft.py", "'raft.py' is not TypeScript or JavaScript: expected a file with .ts, .mts,"],
  ])("%s is refused", (given, sentence) => {
    expect(() => raftFile(given, cwd)).toThrow(`--raft: ${sentence}`);
  });
});

describe("a Raft that cannot be bundled is reported with the position of the first error", () => {
  it.each<[what: string, files: Readonly<Record<string, string>>, sentence: string]>([
    [
      "a syntax error",
      { "raft.ts": "export const a = 1;\nexport const makeRaft = ;\n" },
      'raft.ts:2:25: Unexpected ";"',
    ],
    [
      "one in an imported file",
      { "raft.ts": 'import "./lib/b";', "lib/b.ts": "let 1;" },
      'b.ts:1:5: Expected ";" but found "1"',
    ],
    [
      "several",
      { "raft.ts": 'import "./a";\nimport "./b";\n' },
      'raft.ts:1:8: Could not resolve "./a" (and 1 more errors)',
    ],
    [
      "a missing package",
      { "raft.ts": 'import x from "no-such-package"; x();' },
      'raft.ts:1:15: Could not resolve "no-such-package"',
    ],
    [
      "a missing export",
      { "raft.ts": 'import { y } from "./b";\ny();', "b.ts": "export const x = 1;" },
      'raft.ts:1:10: No matching export in "b.ts" for import "y"',
    ],
    [
      "a top-level await",
      { "raft.ts": "export const makeRaft = () => {};\nawait null;\n" },
      "raft.ts:2:1: top-level await is not supported: a server boots within one event",
    ],
  ])("%s", async (_, files, sentence) => {
    const cwd = project(files);
    const bundling = bundleRaft(join(cwd, "raft.ts"), "raft.ts");
    await expect(bundling).rejects.toThrow("--raft: 'raft.ts' cannot be loaded: ");
    await expect(bundling).rejects.toThrow(sentence);
    expect(readdirSync(cwd)).toHaveLength(
      new Set(Object.keys(files).map((f) => f.split("/")[0])).size,
    );
  });

  it("but a Raft with a warning of esbuild is bundled", async () => {
    const cwd = project({ "raft.ts": "", "tsconfig.json": '{\n  "extends": "./base.json"\n}' });
    const { warnings } = await bundleRaft(join(cwd, "raft.ts"), "raft.ts");
    expect(warnings).toEqual([
      expect.stringMatching(/tsconfig\.json:2:14: Cannot find base config file "\.\/base\.json"$/),
    ]);
  });

  it("packages that load native addons are not bundled", async () => {
    const cwd = project({
      "raft.js": 'try { require("node-gyp-build")(__dirname); } catch {}',
      "node_modules/node-gyp-build/index.js": 'module.exports = () => require("os").arch();',
    });
    const { code } = await bundleRaft(join(cwd, "raft.js"), "raft.js");
    expect(code).not.toContain("arch()");
  });

  it("a package that a dependency requires but lacks is missed only when it is used", async () => {
    const cwd = project({
      "raft.js": 'require("logger").use("console");',
      "node_modules/logger/index.js": 'exports.use = (name) => require("./plugins/" + name);',
      "node_modules/logger/plugins/console.js": "",
      "node_modules/logger/plugins/chat.js": 'require("chat-client");',
    });
    const { code } = await bundleRaft(join(cwd, "raft.js"), "raft.js");
    const required: string[] = [];
    new Function("require", code)((name: string) => required.push(name));
    expect(code).toContain('require("chat-client")');
    expect(required).toEqual([]);
  });

  it("a package that needs its addon is reported with advice", () => {
    const missing = (name: string) => evaluationError(new Error(`Cannot find module '${name}'`));
    expect(missing("@mapbox/node-pre-gyp").message).toMatch(/needs a native addon.*tsconfig\.json/);
    expect(missing("lodash").message).toContain("Cannot find module 'lodash'");
  });
});
