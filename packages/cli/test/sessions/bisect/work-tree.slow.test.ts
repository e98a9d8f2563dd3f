// Nothing that happens in the work tree of `bisect` reaches the user's files.
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { execaSync } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { defaultOptions } from "../../../../options/src/scopes.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { Repository } from "../../../src/bisect/repository.ts";
import { WorkTree } from "../../../src/bisect/work-tree.ts";

const author = ["-c", "user.name=A", "-c", "user.email=a@example.org"];
const git = (cwd: string, ...words: string[]) => execaSync("git", [...author, ...words], { cwd });

function write(path: string, text = "mine"): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

function newCheckout(): string {
  const cwd = realpathSync(newDirectory());
  git(cwd, "init");
  write(join(cwd, ".gitignore"), "node_modules");
  return cwd;
}

function commit(cwd: string): string {
  git(cwd, "add", ".");
  git(cwd, "commit", "-m", "change");
  return git(cwd, "rev-parse", "HEAD").stdout;
}

async function treeAt(cwd: string, hash: string): Promise<WorkTree> {
  const tree = new WorkTree(await Repository.open(cwd), cwd);
  await tree.redirect({ patterns: [], options: defaultOptions });
  await tree.checkOut(hash);
  return tree;
}

describe.runIf(has("git", "symlinks"))("the work tree", () => {
  it.each(["directory", "link"])("has its own packages if node_modules is a %s", async (kind) => {
    const cwd = newCheckout();
    const installed = join(cwd, "node_modules");
    if (kind === "link") symlinkSync(newDirectory(), installed);
    for (const name of [".cache/state", "a/index.js", ".pnpm/b/index.js"])
      write(join(installed, name));
    symlinkSync(join(".pnpm", "b"), join(installed, "b"));
    const names = [".cache/state", "a/index.js", "b/index.js"];
    const tree = await treeAt(cwd, commit(cwd));
    for (const name of names) {
      const copy = join(tree.directory, "node_modules", name);
      expect(readFileSync(copy, "utf8")).toBe("mine");
      writeFileSync(copy, "built for an old commit");
    }
    await tree.remove();
    for (const name of names) expect(readFileSync(join(installed, name), "utf8")).toBe("mine");
  });

  it("has copies of the tags for --commit", async () => {
    const cwd = newCheckout();
    const hash = commit(cwd);
    git(cwd, "tag", "-a", "-m", "release", "v1");
    const tree = new WorkTree(await Repository.open(cwd), cwd);
    await tree.writeUnregistered(hash);
    expect(git(tree.root, "describe").stdout).toBe("v1");
    git(tree.root, "tag", "-d", "v1");
    await tree.remove();
    expect(git(cwd, "describe").stdout).toBe("v1");
  });

  it.each([
    { used: "./old", names: ["go.work"] },
    { used: "./new", names: [] },
  ])("has $names for --commit if an untracked go.work uses $used", async ({ used, names }) => {
    const cwd = newCheckout();
    write(join(cwd, "old/go.mod"));
    const hash = commit(cwd);
    write(join(cwd, "new/go.mod"));
    write(join(cwd, "go.work"), `use ${used}`);
    const tree = new WorkTree(await Repository.open(cwd), cwd);
    await tree.redirectVariables();
    await tree.writeUnregistered(hash);
    expect(readdirSync(tree.root).filter((name) => name === "go.work")).toEqual(names);
    await tree.remove();
  });

  it("neither writes nor removes through a link of an old commit", async () => {
    const cwd = newCheckout();
    const outside = newDirectory();
    write(join(outside, "notes"));
    symlinkSync(outside, join(cwd, "lib"));
    const old = commit(cwd);
    rmSync(join(cwd, "lib"));
    for (const name of ["package.json", "node_modules/a/index.js"]) write(join(cwd, "lib", name));
    commit(cwd);
    await (await treeAt(cwd, old)).remove();
    expect(readdirSync(outside)).toEqual(["notes"]);
  });

  it("keeps uncommitted changes if core.worktree names the checkout", async () => {
    const cwd = newCheckout();
    git(cwd, "config", "core.worktree", cwd);
    write(join(cwd, "notes"), "committed");
    const hash = commit(cwd);
    write(join(cwd, "notes"));
    await (await treeAt(cwd, hash)).remove();
    expect(readFileSync(join(cwd, "notes"), "utf8")).toBe("mine");
  });
});
