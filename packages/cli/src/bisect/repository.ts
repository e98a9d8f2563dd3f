import { dirname, join } from "node:path";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { withoutRepository } from "@raft-stress/system/git";
import { execa } from "execa";

/** The user's hooks are meant for their own checkout. Here they could fail or modify files. */
const withoutHooks = ["-c", "core.hooksPath=/dev/null"];

/** Runs Git in a directory. Never rejects. */
export function git(
  cwd: string,
  args: readonly string[],
  options: { readonly env?: Record<string, string>; readonly detached?: boolean } = {},
) {
  return execa("git", [...withoutHooks, ...args], { cwd, reject: false, ...options });
}

/** The user's Git repository. Only Git's machine-readable output is parsed. */
export class Repository {
  /** The top directory of the user's checkout. */
  readonly root: string;
  readonly gitDirectory: string;
  /** The command or option with which error messages begin. */
  readonly purpose: string;

  private constructor(root: string, gitDirectory: string, purpose: string) {
    this.purpose = purpose;
    this.root = root;
    this.gitDirectory = gitDirectory;
  }

  /**
   * Finds the repository that contains a directory. Also removes Git's repository variables from
   * the environment, so that neither Git nor a test modifies the repository by accident. Throws
   * UserError.
   */
  static async open(directory: string, purpose = "bisect"): Promise<Repository> {
    const found = await git(directory, ["rev-parse", "--show-toplevel", "--absolute-git-dir"]);
    if (found.code === "ENOENT")
      throw new UserError(
        `${purpose} needs Git: install it, or add it to PATH`,
        exitCodes.notLoaded,
      );
    if (found.failed)
      throw new UserError(`${purpose}: '${directory}' is not in a Git repository: ${found.stderr}`);
    for (const name of Object.keys(await withoutRepository())) delete process.env[name];
    const [root, gitDirectory] = found.stdout.split("\n");
    return new Repository(root!, gitDirectory!, purpose);
  }

  /** Runs Git on the repository. Ctrl-C does not interrupt it: its process is detached. */
  git(...args: readonly string[]) {
    return git(this.root, ["--git-dir", this.gitDirectory, ...args], { detached: true });
  }

  /** Returns the full hash of a commit. Throws UserError if it does not exist. */
  async commit(name: string): Promise<string> {
    const { stdout, failed } = await this.git("rev-parse", "--verify", `${name}^{commit}`);
    if (!failed) return stdout;
    throw new UserError(
      `${this.purpose}: there is no commit '${name}'${await this.#adviceIfShallow()}`,
    );
  }

  /** Returns the newest common ancestors of two commits. Throws UserError if there is none. */
  async mergeBases(one: string, other: string): Promise<readonly string[]> {
    const { stdout, failed } = await this.git("merge-base", "--all", one, other);
    if (!failed) return stdout.split("\n");
    const advice = (await this.#adviceIfShallow()) || ": GOOD must be in the history of BAD";
    throw new UserError(`bisect: GOOD and BAD have no common ancestor${advice}`);
  }

  async #adviceIfShallow(): Promise<string> {
    const { stdout } = await this.git("rev-parse", "--is-shallow-repository");
    return stdout === "true" ? ": this clone is shallow, so run `git fetch --unshallow`" : "";
  }

  /**
   * Returns the candidates for the first bad commit, including `bad`. The commits that split the
   * range most evenly come first.
   */
  async suspects(bad: string, good: readonly string[]): Promise<readonly string[]> {
    const listed = await this.git("rev-list", "--bisect-all", bad, "--not", ...good, "--");
    if (listed.failed) throw new UserError(`bisect: git: ${listed.stderr}`);
    return listed.stdout.match(/^[0-9a-f]+/gm) ?? [];
  }

  /** Returns the absolute paths of the tracked files, and of the directories that have any. */
  async trackedPaths(): Promise<ReadonlySet<string>> {
    const { stdout } = await this.git("ls-files", "-z", "--recurse-submodules");
    const paths = new Set<string>();
    for (const name of stdout.split("\0"))
      for (let path = name; !paths.has(join(this.root, path)); path = dirname(path))
        paths.add(join(this.root, path));
    return paths;
  }

  /** Returns the short hash and the subject of a commit: `3f2a1b0 Send heartbeats at once`. */
  async describe(commit: string): Promise<string> {
    const { stdout } = await this.git("rev-list", "-1", "--format=%h %s", commit, "--");
    // The first line is `commit HASH`.
    return stdout.slice(stdout.indexOf("\n") + 1);
  }
}
