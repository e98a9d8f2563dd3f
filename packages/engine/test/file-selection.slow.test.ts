import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { RunCopies } from "../src/files/run-copies.ts";
import { nativeFiles } from "../src/native/run-directory.ts";
import { moduleWith, read, restored, select, startRun, write } from "./support/copies.ts";

const namesIn = async (files: ReturnType<typeof select>, path = ".") =>
  fs.readdirSync(join(await restored(files), path)).sort();
const atMost = (entries: number) => ({ bytes: 2 ** 20, entries });

describe("the selection of files", () => {
  it("leaves out the directories of tools, unless the tests may use them", async () => {
    const root = moduleWith("node_modules/a", "out/runs.json", "testdata/out/runs.json");
    expect(await namesIn(select(root))).toEqual(["go.mod", "testdata"]);
    expect(await namesIn(select(root), "testdata/out")).toEqual(["runs.json"]);
    const source = 'exec.Command("npm")';
    expect(await namesIn(select(root, { source }))).toContain("node_modules");
  });

  it("keeps a directory that has other files beside runs.json, or only logs", async () => {
    const root = moduleWith("a/runs.json", "a/input", "b/raft.log");
    expect(await namesIn(select(root))).toEqual(["a", "b", "go.mod"]);
  });

  it.each(["HEAD", "index"])("has Git's %s as it was at the start, and no lock", async (name) => {
    const root = moduleWith(".git/HEAD", ".git/index", ".git/index.lock");
    const files = select(root);
    expect(await namesIn(files, ".git")).toEqual(["HEAD", "index"]);
    for (const top of [root, await restored(files)]) write(join(top, ".git", name), "later");
    expect(read(await restored(files), `.git/${name}`)).toBe(`.git/${name}`);
  });

  it("keeps all files of a repository that is a fixture", async () => {
    const files = select(moduleWith("testdata/.git/HEAD", "testdata/.git/logs/HEAD"));
    expect(await namesIn(files, "testdata/.git")).toEqual(["HEAD", "logs"]);
  });

  it("leaves out the largest parts that no test mentions, and says so", async () => {
    const root = moduleWith("log/1", "log/2", "log/3", "data/1", "data/2", "data/3", "data/4");
    const source = 'import "log"\nvar a = "./data/1"';
    const files = select(root, { source, limits: { whole: atMost(3) } });
    expect(await namesIn(files)).toEqual(["data", "go.mod"]);
    const warning = expect.stringContaining("without 'log', because the limit");
    expect(files.module.warnings).toEqual([warning]);
  });

  it("names the disk if the fixtures do not fit there", () => {
    const root = moduleWith("testdata/1");
    expect(() => select(root, { limits: { roomBytes: 100 } })).toThrow(/'testdata'.*set TMPDIR/);
  });

  it("warns only the runs that leave their module about a large neighbour", async () => {
    const root = moduleWith("../.git/HEAD", "../web/1", "../web/2", "../web/3");
    const limits = { whole: atMost(3), needed: atMost(3) };
    const { copy } = await startRun(select(root, { source: '"web"', limits }));
    expect(copy.warnings).toEqual([]);
    await copy.addProject();
    expect(copy.warnings).toEqual([expect.stringContaining(`without '${join("..", "web")}'`)]);
  });

  it("is the same for the packages of a module", () => {
    const root = moduleWith("a/1", "b/c/1");
    const versionOf = (name: string) => select(join(root, name)).project.content.version;
    expect(versionOf("a")).toBe(versionOf("b/c"));
  });

  it("has the modules of go.work and replace, but not their neighbours", async () => {
    const others = ["used", "re placed", "old", "unrelated"].map((name) => `../${name}/go.mod`);
    const root = moduleWith(".git/HEAD", ...others);
    const workspace = join(root, "../go.work");
    write(workspace, "use (\r\n\t./module\r\n\t./used // ./old\r\n)");
    write(join(root, "../used/go.mod"), 'replace a => "../re placed"');
    const names = await namesIn(select(root, { settings: { workspace } }), "..");
    expect(names).toEqual(["go.work", "module", "re placed", "used"]);
  });

  it("has what a relative path names if there is no repository", async () => {
    const root = moduleWith("../fixtures/1", "../unrelated/1");
    const source = 'filepath.Join("..", "fixtures")';
    expect(await namesIn(select(root, { source }), "..")).toEqual(["fixtures", "module"]);
  });

  it.runIf(has("symlinks"))("links to a module cache below its top", async () => {
    const root = moduleWith("../kit/go.mod", "../go/mod/a");
    write(join(root, "go.mod"), "replace kit => ../kit");
    const settings = { moduleCache: join(root, "../go/mod") };
    expect(await namesIn(select(root, { settings }), "../go/mod")).toEqual(["a"]);
  });

  it("ignores the repository around an installed example", () => {
    const example = join(moduleWith(".git/HEAD", "node_modules/a/go.mod"), "node_modules/a");
    expect(select(example).layout.source).toBe(example);
  });

  it("ignores a repository of dotfiles", () => {
    const root = moduleWith("../.git/HEAD");
    onTestFinished(() => void vi.unstubAllEnvs());
    for (const name of ["HOME", "USERPROFILE"]) vi.stubEnv(name, dirname(root));
    expect(select(root).layout.source).toBe(root);
  });
});

describe.runIf(has("git"))("with Git", () => {
  const settings = ["user.name=A", "user.email=a@example.org", "protocol.file.allow=always"];
  const flags = settings.flatMap((each) => ["-c", each]);
  const git = (cwd: string, ...args: string[]) =>
    execFileSync("git", [...flags, ...args], { cwd, encoding: "utf8", stdio: "pipe" }).trim();

  function repositoryWith(...names: string[]): string {
    const root = moduleWith(...names);
    git(root, "init");
    git(root, "add", ".");
    git(root, "commit", "-m", "first");
    git(root, "tag", "-a", "-m", "v1", "v1");
    return root;
  }

  const ctimesBelow = (top: string) =>
    fs
      .readdirSync(top, { recursive: true, encoding: "utf8" })
      .map((name) => `${name} ${fs.lstatSync(join(top, name)).ctimeMs}`);

  const checkouts: Record<string, (root: string) => string> = {
    "a checkout that has a linked worktree"(root) {
      git(root, "worktree", "add", "../topic");
      git(root, "config", "core.worktree", root);
      return root;
    },
    "a linked worktree"(root) {
      git(root, "worktree", "add", "../topic");
      return join(root, "../topic");
    },
    "a worktree of a bare repository"(root) {
      git(root, "clone", "--bare", ".", "../bare");
      git(join(root, "../bare"), "worktree", "add", "../topic");
      return join(root, "../topic");
    },
    "a submodule"(root) {
      git(root, "submodule", "add", repositoryWith("notes"), "inner");
      return join(root, "inner");
    },
  };

  it.each(Object.keys(checkouts))("a run commits only to its copy of %s", async (kind) => {
    const root = repositoryWith("notes");
    const checkout = checkouts[kind]!(root);
    write(join(checkout, "notes"), "staged");
    git(checkout, "add", "notes");
    const questions = [["status", "-sb"], ["describe"], ["log", "--all"], ["show", ":notes"]];
    const answersIn = (cwd: string) => questions.map((args) => git(cwd, ...args));
    const expected = answersIn(checkout);
    const before = ctimesBelow(dirname(root));

    const files = select(checkout);
    const work = await restored(files);
    expect(answersIn(work)).toEqual(expected);
    const superproject = git(work, "rev-parse", "--show-superproject-working-tree");
    expect(superproject !== "").toBe(kind === "a submodule");
    write(join(work, "notes"), "notes");
    git(work, "commit", "--allow-empty", "-am", "second");
    git(work, "tag", "-d", "v1");
    git(work, "rm", "go.mod");
    git(work, "worktree", "repair");
    git(work, "gc", "--prune=now");
    expect(answersIn(await restored(files))).toEqual(expected);
    expect(ctimesBelow(dirname(root))).toEqual(before);
  });

  it.runIf(has("git", "unix-files"))("the copy of a clean checkout is clean", async () => {
    const root = repositoryWith("LICENSE", "app/go.mod");
    fs.symlinkSync("../LICENSE", join(root, "app/LICENSE"));
    for (const name of ["LICENSE", "app/LICENSE"]) fs.lutimesSync(join(root, name), 0, 1000.25);
    git(root, "add", ".");
    git(root, "commit", "-m", "link");
    const copies = new RunCopies(select(join(root, "app")), nativeFiles);
    onTestFinished(() => copies.close());
    const { path } = (await copies.acquire({ isObserved: true }))!;
    expect(git(join(path, "work"), "diff-index", "HEAD")).toBe("");
  });

  it("borrows the objects of a large repository", async () => {
    const root = repositoryWith("notes");
    const before = ctimesBelow(root);
    const work = await restored(select(root, { limits: { objects: atMost(1) } }));
    expect(fs.readdirSync(join(work, ".git/objects"))).toEqual(["info"]);
    write(join(work, "new"), "new");
    git(work, "add", "new");
    git(work, "commit", "-m", "second");
    expect(git(work, "show", "v1:notes")).toBe("notes");
    expect(ctimesBelow(root)).toEqual(before);
  });

  it("leaves out a large ignored directory at any depth, even if it is mentioned", async () => {
    const root = repositoryWith("testdata/golden");
    write(join(root, ".gitignore"), "cache\n.env");
    write(join(root, ".env"), "small");
    for (let i = 0; i < 9; i++) write(join(root, `testdata/cache/${i}`), "");
    const files = select(root, { limits: { whole: atMost(8), needed: atMost(8) } });
    expect(await namesIn(files, "testdata")).toEqual(["golden"]);
    expect(read(await restored(files), ".env")).toBe("small");
    expect(files.module.warnings).toEqual([expect.stringContaining(join("testdata", "cache"))]);
  });

  it("reports a discarded change only for other content in a tracked file", async () => {
    const root = repositoryWith("golden");
    write(join(root, "untracked"), "");
    const { copy, work } = await startRun(select(root));
    const after = async (change: () => void) => {
      await copy.restore();
      change();
      return copy.discardedChange();
    };
    for (const name of ["untracked", "new", "golden"])
      expect(await after(() => write(join(work, name), "golden"))).toBeUndefined();
    expect(await after(() => write(join(work, "golden"), "GOLDEN"))).toBe(join(root, "golden"));
    expect(await after(() => fs.rmSync(join(work, "golden")))).toBe(join(root, "golden"));
  });
});
