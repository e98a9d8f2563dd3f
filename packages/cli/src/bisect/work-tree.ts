import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { localModules } from "@raft-stress/engine/files/project";
import { Scratch } from "@raft-stress/runner";
import { nearestExisting } from "@raft-stress/system/directory";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isTaken } from "@raft-stress/system/own-files";
import { isBelow, withParents } from "@raft-stress/system/paths";
import { copyPackages } from "./installed-packages.ts";
import type { ChildSessionRequest } from "./measure.ts";
import { git, type Repository } from "./repository.ts";

const sha1Length = 40;
const packedRefFormat = "--format=%(objectname) %(refname)";

/** A separate Git work tree, so that `bisect` and --commit do not change the user's files. */
export class WorkTree {
  readonly #repository: Repository;
  readonly #scratch = new Scratch();
  readonly root: string;
  /** The command's current directory, relative to the root of the repository. */
  readonly #subdirectory: string;
  #isAdded = false;
  #tracked: ReadonlySet<string> = new Set();

  constructor(repository: Repository, cwd: string) {
    this.#repository = repository;
    // The tree gets the name of the user's checkout, because names of Go tests may begin with it.
    this.root = join(realpathSync(this.#scratch.path), basename(repository.root) || "tree");
    this.#subdirectory = relative(repository.root, realpathSync(cwd));
  }

  /** The directory of this work tree that corresponds to the command's current directory. */
  get directory(): string {
    return join(this.root, this.#subdirectory);
  }

  /**
   * Replaces absolute paths of the user's tracked files by those in this work tree: in a request,
   * and in variables such as PYTHONPATH. Otherwise every commit would test today's code.
   */
  async redirect({ patterns, options }: ChildSessionRequest): Promise<ChildSessionRequest> {
    await this.redirectVariables();
    const inTree = (text: string) => this.redirected(text);
    const names = (["raft", "kv", "go", "exec", "before"] as const).filter((it) => options[it]);
    const changed = Object.fromEntries(names.map((name) => [name, inTree(options[name]!)]));
    return { patterns: patterns.map(inTree), options: { ...options, ...changed } };
  }

  /** This must come before `redirected` and before any commit is written. */
  async redirectVariables(): Promise<void> {
    this.#tracked = await this.#repository.trackedPaths();
    for (const [name, value] of Object.entries(process.env))
      if (name.endsWith("PATH")) process.env[name] = this.redirected(value!);
  }

  redirected(text: string): string {
    const { root } = this.#repository;
    const isTracked = (rest: string) =>
      this.#tracked.has(resolve(root + /^[^\s'":;]*/.exec(rest)![0].replace(/\.\.\.$/, "")));
    return text.replaceAll(root, (_, at: number) =>
      isTracked(text.slice(at + root.length)) ? this.root : root,
    );
  }

  /**
   * Like `checkOut`, but for one commit only, and without an entry in the user's `.git`. The tree
   * becomes a repository with copies of the user's tags and branches, which borrows the objects.
   */
  async writeUnregistered(commit: string): Promise<string | undefined> {
    const format = commit.length > sha1Length ? ["--object-format=sha256"] : [];
    this.#check(await git(this.#scratch.path, ["init", "--template=", ...format, this.root]));
    const own = join(this.root, ".git");
    const { stdout } = await this.#repository.git("rev-parse", "--git-common-dir");
    const common = resolve(this.#repository.root, stdout);
    writeFileSync(join(own, "objects", "info", "alternates"), `${join(common, "objects")}\n`);
    const shallow = join(common, "shallow");
    if (existsSync(shallow)) copyFileSync(shallow, join(own, "shallow"));
    writeFileSync(join(own, "HEAD"), `${commit}\n`);
    const kinds = ["refs/heads", "refs/remotes", "refs/tags"];
    const refs = await this.#repository.git("for-each-ref", packedRefFormat, ...kinds);
    this.#check(refs);
    if (refs.stdout !== "") writeFileSync(join(own, "packed-refs"), `${refs.stdout}\n`);
    const { gitDirectory } = this.#repository;
    this.#check(await writeFiles(gitDirectory, commit, this.root, join(own, "index")));
    // The user may be in a directory that no commit has, such as that of the logs.
    if (!this.#contains(nearestExisting(this.directory)))
      return "the current directory is a link in that commit: go to the root of the checkout";
    mkdirSync(this.directory, { recursive: true });
    this.#providePackages();
    const why = await this.#writeSubmodules("", commit);
    this.#provideWorkspaces();
    return why;
  }

  /**
   * Checks out a commit, discarding any changes made by tests. Returns why the commit cannot be
   * tested, or undefined if it can. Throws UserError.
   */
  async checkOut(commit: string): Promise<string | undefined> {
    const add = ["worktree", "add", "--no-checkout", "--detach", this.root, commit];
    if (!this.#isAdded) this.#check(await this.#repository.git(...add));
    this.#isAdded = true;
    const checkOut = ["checkout", "--quiet", "--force", "--no-recurse-submodules", commit, "--"];
    this.#check(await git(this.root, checkOut));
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
    const { stdout } = await (directory ? git(join(root, directory), list) : git(this.root, list));
    for (const [, hash, name] of stdout.matchAll(/(?:^|\0)160000 commit (\w+)\t([^\0]+)/g)) {
      const path = join(directory, name!);
      const [original, copy] = [join(root, path), join(this.root, path)];
      // Skip a submodule that the user has not initialised.
      if (existsSync(original) && !existsSync(join(original, ".git"))) continue;
      mkdirSync(copy, { recursive: true });
      const index = join(this.#scratch.path, `${encodeURIComponent(path)}.index`);
      const written = await writeFiles(join(original, ".git"), hash!, copy, index);
      if (written.failed)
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

  /** Many projects ignore go.work. Without it, Go would test the published sibling modules. */
  #provideWorkspaces(): void {
    const modules = [...this.#tracked].filter((path) => basename(path) === "go.mod");
    for (const directory of new Set(modules.flatMap((path) => withParents(dirname(path))))) {
      const file = join(directory, "go.work");
      if (!existsSync(file) || this.#tracked.has(file)) continue;
      const needed = localModules(directory, file).map((module) => this.#own(module));
      const fitsCommit = needed.every((module) => this.#contains(module));
      if (fitsCommit && !isTaken(this.#own(file)))
        writeFileSync(this.#own(file), this.redirected(readFileSync(file, "utf8")));
    }
  }

  /** Reports whether a directory is really in this work tree: a commit may have a link there. */
  #contains(directory: string): boolean {
    return existsSync(directory) && isBelow(realpathSync(directory), this.root);
  }

  /** Makes the links to the packages of a workspace lead to the commit's own. */
  #retarget(target: string): string {
    const { root } = this.#repository;
    const isInstalled = isBelow(target, root) && relative(root, target).includes("node_modules");
    return isInstalled || this.#tracked.has(target) ? this.#own(target) : target;
  }

  /** Returns the path in this work tree that corresponds to one in the user's. */
  #own(path: string): string {
    return join(this.root, relative(this.#repository.root, path));
  }

  async remove(): Promise<void> {
    this.#scratch.remove();
    if (this.#isAdded) await this.#repository.git("worktree", "remove", "--force", this.root);
  }

  #check({ failed, stderr }: Awaited<ReturnType<typeof git>>): void {
    if (!failed) return;
    const { purpose } = this.#repository;
    throw new UserError(`${purpose}: Git cannot check out: ${stderr}`, exitCodes.notLoaded);
  }
}

/** Writes a commit's files with the repository's filters, but with an index of its own. */
function writeFiles(gitDirectory: string, commit: string, directory: string, index: string) {
  // These would leave out files, or write to the repository.
  const features = ["sparseCheckout", "splitIndex", "fsmonitor"];
  const turnedOff = features.flatMap((name) => ["-c", `core.${name}=`]);
  const paths = ["--git-dir", gitDirectory, "--work-tree", directory];
  const read = ["read-tree", "--reset", "-u", "--no-recurse-submodules", commit];
  return git(directory, [...turnedOff, ...paths, ...read], { env: { GIT_INDEX_FILE: index } });
}
