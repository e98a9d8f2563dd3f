import { existsSync, mkdirSync, realpathSync, symlinkSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { Scratch } from "../../running/run-directory.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { git, type Repository } from "./repository.ts";

/** A separate Git work tree, so that `bisect` does not change the user's files. */
export class WorkTree {
  readonly #repository: Repository;
  readonly #scratch = new Scratch();
  readonly #path: string;
  /** The command's current directory, relative to the root of the repository. */
  readonly #subdirectory: string;
  #isAdded = false;

  constructor(repository: Repository, cwd: string) {
    this.#repository = repository;
    // The names of Go tests may begin with that of the repository's directory.
    this.#path = join(realpathSync(this.#scratch.path), basename(repository.root) || "tree");
    this.#subdirectory = relative(repository.root, realpathSync(cwd));
  }

  /** The directory of this work tree that corresponds to the command's current directory. */
  get directory(): string {
    return join(this.#path, this.#subdirectory);
  }

  /**
   * Checks out a commit, discarding any changes made by tests. Returns why the commit cannot be
   * tested, or undefined if it can. Throws UserError.
   */
  async checkOut(commit: string): Promise<string | undefined> {
    const add = ["worktree", "add", "--no-checkout", "--detach", this.#path, commit];
    if (!this.#isAdded) check(await this.#repository.git(...add));
    this.#isAdded = true;
    const checkOut = ["checkout", "--quiet", "--force", "--no-recurse-submodules", commit, "--"];
    check(await git(this.#path, checkOut));
    this.#linkPackages();
    if (!existsSync(this.directory)) return "the current directory does not exist there";
    return this.#writeSubmodules("", commit);
  }

  /**
   * Checks out the submodules of the repository in `directory` from the user's copies. `git
   * submodule update` would use the network and change the user's configuration.
   */
  async #writeSubmodules(directory: string, commit: string): Promise<string | undefined> {
    const { root } = this.#repository;
    const list = ["ls-tree", "-r", "-z", "--full-tree", commit];
    const { stdout } = await (directory ? git(join(root, directory), list) : git(this.#path, list));
    for (const [, hash, name] of stdout.matchAll(/(?:^|\0)160000 commit (\w+)\t([^\0]+)/g)) {
      const path = join(directory, name!);
      const [original, copy] = [join(root, path), join(this.#path, path)];
      // The user has not initialised this submodule either.
      if (existsSync(original) && !existsSync(join(original, ".git"))) continue;
      mkdirSync(copy, { recursive: true });
      const env = { GIT_INDEX_FILE: join(this.#scratch.path, `${encodeURIComponent(path)}.index`) };
      const read = ["read-tree", "--reset", "-u", "--no-recurse-submodules", hash!];
      const pathArgs = ["--git-dir", join(original, ".git"), "--work-tree", copy];
      if ((await git(copy, [...pathArgs, ...read], { env })).failed)
        return `your copy of the submodule '${path}' lacks commit ${hash}: fetch it`;
      const why = await this.#writeSubmodules(path, hash!);
      if (why !== undefined) return why;
    }
    return undefined;
  }

  /** Symlinks `node_modules` from the user's work tree, because commits do not contain it. */
  #linkPackages(): void {
    for (let directory = this.#subdirectory; ; directory = dirname(directory)) {
      const installed = join(this.#repository.root, directory, "node_modules");
      const link = join(this.#path, directory, "node_modules");
      // On Windows, only administrators can create links other than junctions.
      if (existsSync(installed) && existsSync(dirname(link)) && !existsSync(link))
        symlinkSync(installed, link, "junction");
      if (directory === dirname(directory)) return;
    }
  }

  async remove(): Promise<void> {
    this.#scratch.remove();
    await this.#repository.git("worktree", "remove", "--force", this.#path);
  }
}

function check({ failed, stderr }: Awaited<ReturnType<typeof git>>): void {
  if (failed) throw new UserError(`bisect: Git cannot check out: ${stderr}`, exitCodes.notLoaded);
}
