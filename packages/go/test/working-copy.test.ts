import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { fileNeedsOf } from "../src/engine/build/file-needs.ts";
import { CopyPool } from "../src/engine/files/copy-pool.ts";
import { directoryEntry } from "../src/engine/files/entries.ts";
import { runLayoutOf } from "../src/engine/files/layout.ts";
import { copyLimitsFor, selectFiles } from "../src/engine/files/selection.ts";

/** Returns the directory of a module within a repository. Each file contains its own name. */
function moduleWith(...names: string[]): string {
  const root = join(fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "copies-"))), "module");
  for (const name of ["go.mod", "../.git/HEAD", ...names]) {
    fs.mkdirSync(dirname(join(root, name)), { recursive: true });
    fs.writeFileSync(join(root, name), name);
  }
  return root;
}

function select(directory: string, source = "", limits = {}) {
  const sources = new Map([["a_test.go", source]]);
  const own = { name: "a", importPath: "a", directory, isOwn: true, sources, otherHashes: [] };
  const needs = fileNeedsOf(directory, [own]);
  return selectFiles(needs, runLayoutOf(needs, directory), { ...copyLimitsFor(1), ...limits });
}

/** Returns a function that prepares the copy for another run, and returns its path. */
function copier(first: ReturnType<typeof select>) {
  const pool = CopyPool.open(first.layout.source, { name: "test", keepsOrder: true });
  onTestFinished(() => pool.close());
  return async (files = first) => {
    const copy = (await pool.acquire(directoryEntry(files.entries)))!;
    pool.release(copy);
    return join(copy.path, "work");
  };
}

const read = (...path: string[]) => fs.readFileSync(join(...path), "utf8");

describe("the selection of files", () => {
  const namesIn = async (files: ReturnType<typeof select>) =>
    fs.readdirSync(await copier(files)()).sort();

  it("leaves out the directories of tools, unless the tests may use them", async () => {
    const root = moduleWith(".git/HEAD", "node_modules/a", "out/runs.json", "testdata/.git/HEAD");
    expect(await namesIn(select(root))).toEqual(["go.mod", "testdata"]);
    expect(read(await copier(select(root))(), "testdata/.git/HEAD")).toBe("testdata/.git/HEAD");
    expect(await namesIn(select(root, 'exec.Command("git")'))).toContain(".git");
  });

  it("leaves out the largest parts that no test mentions, and says so", async () => {
    const root = moduleWith("log/1", "log/2", "log/3", "data/1", "data/2", "data/3", "data/4");
    const whole = { bytes: 2 ** 20, entries: 3 };
    const files = select(root, 'import "log"\nvar a = "./data/1"', { whole });
    expect(await namesIn(files)).toEqual(["data", "go.mod"]);
    expect(files.warnings).toEqual([expect.stringContaining("without 'log', because the limit")]);
  });

  it("names the disk if the fixtures do not fit there", () => {
    const root = moduleWith("testdata/1");
    expect(() => select(root, "", { roomBytes: 100 })).toThrow(/'testdata'.*set TMPDIR/);
  });

  it("is the same for the packages of a module", () => {
    const root = moduleWith("a/1", "b/c/1");
    const versionOf = (name: string) => select(join(root, name)).entries.get("work")!.version;
    expect(versionOf("a")).toBe(versionOf("b/c"));
  });
});

describe("a working copy", () => {
  it("replaces what has changed, even with the same size and mtime, and nothing else", async () => {
    const restore = copier(select(moduleWith("a/1", "b/1", "c/1", "kept")));
    const work = await restore();
    const kept = fs.statSync(join(work, "kept"));
    const { mtimeMs } = fs.statSync(join(work, "c/1"));
    fs.writeFileSync(join(work, "c/1"), "new");
    fs.utimesSync(join(work, "c/1"), 0, mtimeMs / 1000);
    fs.rmSync(join(work, "b"), { recursive: true });
    fs.renameSync(join(work, "a"), join(work, "b"));
    expect(await restore()).toBe(work);
    for (const name of ["a/1", "b/1", "c/1"]) expect(read(work, name)).toBe(name);
    expect(fs.statSync(join(work, "kept")).birthtimeMs).toBe(kept.birthtimeMs);
  });

  it("gets the user's edits with the next selection, as in --watch", async () => {
    const root = moduleWith("a/1", "a/2");
    const restore = copier(select(root));
    await restore();
    fs.writeFileSync(join(root, "a/1"), "edited");
    fs.rmSync(join(root, "a/2"));
    const work = await restore(select(root));
    expect([read(work, "a/1"), fs.existsSync(join(work, "a/2"))]).toEqual(["edited", false]);
  });

  it.runIf(has("unix-files"))("has no link into the checkout", async () => {
    const root = moduleWith("data", "../common/data");
    const links = { a: `${root}/data`, b: "../module/data", c: "../common/data", d: "../missing" };
    for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, join(root, name));
    const work = await copier(select(root))();
    expect(["a", "b", "c"].map((name) => read(work, name))).toEqual(["data", "data", links.c]);
    for (const name of Object.keys(links)) fs.writeFileSync(join(work, name), "changed");
    expect([read(root, "data"), read(root, links.c)]).toEqual(["data", links.c]);
    expect(fs.existsSync(join(root, links.d))).toBe(false);
  });

  it.runIf(has("unix-files"))("follows no link that a run has left", async () => {
    const other = moduleWith("precious");
    const restore = copier(select(moduleWith("directory/1", "file", "hard")));
    const work = await restore();
    for (const name of fs.readdirSync(work)) fs.rmSync(join(work, name), { recursive: true });
    for (const name of ["directory", "new"]) fs.symlinkSync(other, join(work, name));
    fs.symlinkSync(join(other, "precious"), join(work, "file"));
    fs.linkSync(join(other, "precious"), join(work, "hard"));
    await restore();
    expect(fs.readdirSync(other)).toEqual(["go.mod", "precious"]);
    expect([read(other, "precious"), read(work, "file")]).toEqual(["precious", "file"]);
  });

  it.runIf(has("linux"))("loses a new file whose name is not UTF-8", async () => {
    const restore = copier(select(moduleWith()));
    fs.writeFileSync(Buffer.concat([Buffer.from(`${await restore()}/`), Buffer.of(0xff)]), "");
    expect(fs.readdirSync(await restore())).toEqual(["go.mod"]);
  });

  it.runIf(has("linux"))("keeps the order of a directory on tmpfs", async () => {
    const restore = copier(select(moduleWith("a", "b/1", "c")));
    vi.stubEnv("TMPDIR", "/dev/shm");
    const work = await restore().finally(() => vi.unstubAllEnvs());
    const order = async () => {
      const names = [];
      for await (const { name } of fs.opendirSync(work)) names.push(name);
      return names;
    };
    const before = await order();
    fs.rmSync(join(work, "a"));
    await restore();
    expect(await order()).toEqual(before);
  });
});
