import fs from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { directoryEntry } from "../src/files/entries.ts";
import { type FileUse, FileUses } from "../src/files/file-uses.ts";
import { RunCopies } from "../src/files/run-copies.ts";
import { moduleWith, read, restored, select, startRun, write } from "./support/copies.ts";

/** Returns a function that prepares the copy for another run, and returns the module's path. */
function copier(first: ReturnType<typeof select>) {
  return (files = first) => restored(files);
}

async function unsortedNames(directory: string) {
  const names = [];
  for await (const { name } of fs.opendirSync(directory)) names.push(name);
  return names;
}

describe("a working copy", () => {
  it("replaces what has changed, even with the same size and mtime, and nothing else", async () => {
    const root = moduleWith("a/1", "b/1", "c/1", "kept");
    // A whole second can be set again exactly.
    fs.utimesSync(join(root, "c/1"), 0, 1000);
    const restore = copier(select(root));
    const work = await restore();
    const kept = fs.statSync(join(work, "kept"));
    fs.writeFileSync(join(work, "c/1"), "new");
    fs.utimesSync(join(work, "c/1"), 0, 1000);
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
    const root = moduleWith("data", "../common/data", "../.git/HEAD");
    const links = { a: `${root}/data`, b: "../module/data", c: "../common/data", d: "../missing" };
    for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, join(root, name));
    const { work } = await startRun(select(root));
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
    const before = await unsortedNames(work);
    fs.rmSync(join(work, "a"));
    await restore();
    expect(await unsortedNames(work)).toEqual(before);
  });

  it.runIf(has("linux"))("has the same order on tmpfs if it gets the project later", async () => {
    const files = select(moduleWith("file", "../.git/HEAD", "../a", "../z"));
    vi.stubEnv("TMPDIR", "/dev/shm");
    const late = await startRun(files).finally(() => vi.unstubAllEnvs());
    await late.copy.addProject();
    const early = await startRun(files);
    const order = await unsortedNames(join(early.work, ".."));
    expect(await unsortedNames(join(late.work, ".."))).toEqual(order);
  });

  it("keeps the changes of a run when it gets the project, but not for the next run", async () => {
    const { copy, work } = await startRun(select(moduleWith("../.git/HEAD", "../schema")));
    expect(fs.readdirSync(join(work, ".."))).toEqual(["module"]);
    write(join(work, "new"), "new");
    await copy.addProject();
    expect([read(work, "new"), read(work, "../schema")]).toEqual(["new", "../schema"]);
    await copy.restore();
    expect(fs.readdirSync(work)).toEqual(["go.mod"]);
  });

  it("gets new files, and does without those that the user has just removed", async () => {
    const root = moduleWith("a/1");
    await restored(select(root));
    for (const name of ["a/new", "a/gone", "b/gone"]) write(join(root, name), "");
    const files = select(root);
    for (const name of ["a/gone", "b/gone"]) fs.rmSync(join(root, name));
    expect(fs.readdirSync(join(await restored(files), "a"))).toEqual(["1", "new"]);
  });

  it.runIf(has("unix-files"))("has the times and modes of the originals in each run", async () => {
    const root = moduleWith("a/1");
    for (const name of ["a", "a/1"]) {
      fs.utimesSync(join(root, name), 0, 1000);
      fs.chmodSync(join(root, name), 0o500);
    }
    const files = select(root);
    const work = await restored(files);
    fs.chmodSync(join(work, "a/1"), 0o600);
    await restored(files);
    for (const name of ["a", "a/1"]) {
      const { mtimeMs, mode } = fs.statSync(join(work, name));
      expect([mtimeMs, mode & 0o777]).toEqual([1_000_000, 0o500]);
    }
  });

  it.runIf(has("unix-files")).each([0o500, 0])(
    "loses new files below the mode %i",
    async (mode) => {
      const files = select(moduleWith("a/1"));
      const work = await restored(files);
      for (const name of ["a/new", "a/b/new"]) write(join(work, name), "");
      for (const name of ["a/b", "a"]) fs.chmodSync(join(work, name), mode);
      expect(fs.readdirSync(join(await restored(files), "a"))).toEqual(["1"]);
    },
  );

  it.runIf(has("unix-files"))("gets edits that keep the size and the mtime", async () => {
    const root = moduleWith("a/1", "b/1");
    for (const { text, mode } of [
      { text: "old", mode: 0o755 },
      { text: "new", mode: 0o700 },
    ]) {
      write(join(root, "a/1"), text);
      fs.utimesSync(join(root, "a/1"), 0, 1000);
      fs.chmodSync(join(root, "b"), mode);
      fs.symlinkSync(text, join(root, "link"));
      const work = await restored(select(root));
      expect([read(work, "a/1"), fs.readlinkSync(join(work, "link"))]).toEqual([text, text]);
      expect(fs.statSync(join(work, "b")).mode & 0o777).toBe(mode);
      fs.unlinkSync(join(root, "link"));
    }
  });

  it.runIf(has("unix-files"))("changes no mode through a link that a run has left", async () => {
    const precious = join(moduleWith("precious"), "precious");
    fs.chmodSync(precious, 0o444);
    const { copy, work } = await startRun(select(moduleWith()));
    fs.mkdirSync(join(work, "new"));
    fs.linkSync(precious, join(work, "new/hard"));
    fs.symlinkSync(precious, join(work, "new/soft"));
    expect([...copy.filesLeft().keys()]).toEqual(["new/hard"]);
    expect(fs.statSync(precious).mode & 0o777).toBe(0o444);
  });

  it.runIf(has("unix-files"))("can follow a relative link out of the project", async () => {
    const root = moduleWith(".git/HEAD", "../module2/data");
    fs.symlinkSync("../module2/data", join(root, "link"));
    expect(read(await restored(select(root)), "link")).toBe("../module2/data");
  });

  it("gives the files that a run has created or changed", async () => {
    const { copy, work } = await startRun(select(moduleWith("a/kept", "a/changed")));
    for (const name of ["a/changed", "b/new"]) write(join(work, name), "");
    expect([...copy.filesLeft().keys()]).toEqual(["a/changed", "b/new"]);
  });

  it("does not bring back a removed submodule when it gets the project", async () => {
    const { copy, work } = await startRun(select(moduleWith("inner/.git/HEAD")));
    fs.renameSync(join(work, "inner"), join(work, "moved"));
    await copy.addProject();
    expect(fs.readdirSync(work)).toEqual(["go.mod", "moved"]);
    await copy.restore();
    expect(read(work, "inner/.git/HEAD")).toBe("inner/.git/HEAD");
  });

  it("stays until the last package of its project has ended", async () => {
    const files = select(moduleWith());
    const [first, last] = [0, 1].map(() => new RunCopies(files, { name: "test" }));
    const { path } = (await last!.acquire({ isObserved: true }))!;
    first!.close();
    expect(fs.existsSync(path)).toBe(true);
    last!.close();
    expect(await last!.acquire({ isObserved: true })).toBeUndefined();
    expect(fs.existsSync(path)).toBe(false);
  });

  it("is not used again after a run that may still be writing", async () => {
    const files = select(moduleWith());
    const { copy, work } = await startRun(files);
    copy.isAbandoned = true;
    copy.release();
    expect(await restored(files)).not.toBe(work);
    expect(fs.existsSync(work)).toBe(false);
  });
});

describe("with known writes, a working copy", () => {
  it("still saves and empties its temporary directory", async () => {
    const own = new Map([["tmp", directoryEntry()]]);
    const copies = new RunCopies(select(moduleWith()), { name: "test" }, own);
    onTestFinished(() => copies.close());
    const copy = (await copies.acquire({ isObserved: true }))!;
    write(join(copy.path, "tmp/new"), "");
    copy.setWritten([]);
    expect([...copy.filesLeft().keys()]).toEqual(["tmp/new"]);
    await copy.restore();
    expect(fs.readdirSync(join(copy.path, "tmp"))).toEqual([]);
  });

  it("examines only those paths, and only once", async () => {
    const { copy, work } = await startRun(select(moduleWith("a/1", "a/2")));
    for (const name of ["a/1", "a/2"]) write(join(work, name), "changed");
    copy.setWritten(["work", "work/a/1"]);
    await copy.restore();
    expect([read(work, "a/1"), read(work, "a/2")]).toEqual(["a/1", "changed"]);
    await copy.restore();
    expect(read(work, "a/2")).toBe("a/2");
  });

  it.runIf(has("unix-files"))("is restored after any two changes", async () => {
    const root = moduleWith("a/1", "b/1");
    fs.symlinkSync("a", join(root, "link"));
    const files = select(root);
    const { copy, work } = await startRun(files);
    const at = (name: string) => `${work}/${name}`;
    const change = (use: FileUse, call: (a: string, b: string) => void, a: string, b = a) => ({
      text: `${use} ${a} ${b}`,
      apply(uses: FileUses) {
        for (const name of [a, b]) uses.add(use, at(name));
        try {
          call(at(a), at(b));
        } catch {
          // Calls of a run fail too, here because the first change has removed a path.
        }
      },
    });
    const append = (path: string) => fs.appendFileSync(path, "more");
    const written = ["a/1", "a/new", "link/1", "b/../a/1", "new", "new/1"];
    const changes = [
      ...written.map((name) => change("content", append, name)),
      change("name", (path) => fs.unlinkSync(path), "a/1"),
      change("name", (path) => fs.rmdirSync(path), "a"),
      change("name", (path) => fs.mkdirSync(path), "new"),
      change("move", fs.linkSync, "a/1", "new"),
      change("move", fs.renameSync, "a/1", "b/1"),
      change("move", fs.renameSync, "a", "new"),
      change("move", fs.renameSync, "b", "a"),
    ];
    const state = () => [
      fs.readdirSync(work, { recursive: true }),
      read(work, "a/1"),
      read(work, "b/1"),
    ];
    const before = state();
    for (const pair of changes.flatMap((first) => changes.map((second) => [first, second]))) {
      const uses = new FileUses(copy.path, files.layout);
      for (const each of pair) each.apply(uses);
      copy.setWritten(uses.written);
      await copy.restore();
      expect(state(), pair.map(({ text }) => text).join()).toEqual(before);
    }
  });
});
