import { existsSync, mkdirSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Scratch } from "../../running/run-directory.ts";
import { isBelow, withParents } from "../../terminal/checkout.ts";
import { exitCodes, UserError } from "../../terminal/exit-codes.ts";
import { isTaken } from "../../terminal/own-files.ts";
import type { ChildSessionRequest } from "../measure.ts";
import { copyPackages } from "./installed-packages.ts";
import { git, type Repository } from "./repository.ts";

/** A separate Git work tree, so that `bisect` does not change the user's files. */
export class WorkTree {
  readonly #repository: Repository;
  readonly #scratch = new Scratch();
  readonly #path: string;
  /** The command's current directory, relative to the root of the repository. */
  readonly #subdirectory: string;
  #isAdded = false;
  #tracked: ReadonlySet<string> = new Set();

  constructor(repository: Repository, cwd: string) {
    this.#repository = repository;
    // The tree gets the name of the user's checkout, because names of Go tests may begin with it.
    this.#path = join(realpathSync(this.#scratch.path), basename(repository.root) || "tree");
    this.#subdirectory = relative(repository.root, realpathSync(cwd));
  }

  /** The directory of this work tree that corresponds to the command's current directory. */
  get directory(): string {
    return join(this.#path, this.#subdirectory);
  }

  /**
   * Replaces absolute paths of the user's tracked files by those in this work tree: in a request,
   * and in variables such as PYTHONPATH. Otherwise every commit would test today's code.
   */
  async redirect({ patterns, options }: ChildSessionRequest): Promise<ChildSessionRequest> {
    const { root } = this.#repository;
    this.#tracked = await this.#repository.trackedPaths();
    const isTracked = (rest: string) =>
      this.#tracked.has(resolve(root + /^[^\s'":;]*/.exec(rest)![0].replace(/\.\.\.$/, "")));
    const inTree = (text: string) =>
      text.replaceAll(root, (_, at: number) =>
        isTracked(text.slice(at + root.length)) ? this.#path : root,
      );
    for (const [name, value] of Object.entries(process.env))
      if (name.endsWith("PATH")) process.env[name] = inTree(value!);
    const names = (["raft", "kv", "go", "exec", "before"] as const).filter((it) => options[it]);
    const changed = Object.fromEntries(names.map((name) => [name, inTree(options[name]!)]));
    return { patterns: patterns.map(inTree), options: { ...options, ...changed } };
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
    this.#providePackages();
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
      // Skip a submodule that the user has not initialised.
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

  /** Provides each `node_modules` of the user's work tree, because commits do not contain it. */
  #providePackages(): void {
    const { root } = this.#repository;
    const packages = [...this.#tracked].filter((path) => basename(path) === "package.json");
    const above = withParents(join(root, this.#subdirectory)).filter((it) => isBelow(it, root));
    for (const directory of [...above, ...packages.map(dirname)]) {
      const installed = join(directory, "node_modules");
      const copy = this.#own(installed);
      if (!existsSync(installed) || !this.#contains(dirname(copy))) continue;
      if (!isTaken(copy)) copyPackages(installed, copy, (target) => this.#retarget(target));
    }
  }

  /** Reports whether a directory is really in this work tree: a commit may have a link there. */
  #contains(directory: string): boolean {
    return existsSync(directory) && isBelow(realpathSync(directory), this.#path);
  }

  /** Makes the links to the packages of a workspace lead to the commit's own. */
  #retarget(target: string): string {
    const { root } = this.#repository;
    const isInstalled = isBelow(target, root) && relative(root, target).includes("node_modules");
    return isInstalled || this.#tracked.has(target) ? this.#own(target) : target;
  }

  /** Returns the path in this work tree that corresponds to one in the user's. */
  #own(path: string): string {
    return join(this.#path, relative(this.#repository.root, path));
  }

  async remove(): Promise<void> {
    this.#scratch.remove();
    await this.#repository.git("worktree", "remove", "--force", this.#path);
  }
}

function check({ failed, stderr }: Awaited<ReturnType<typeof git>>): void {
  if (failed) throw new UserError(`bisect: Git cannot check out: ${stderr}`, exitCodes.notLoaded);
}
