import { spawnSync } from "node:child_process";
import { execa } from "execa";

/**
 * Returns an environment override that unsets the variables that bind Git to one repository. Git
 * sets them for aliases and hooks, and they would make a command in another directory modify the
 * user's checkout.
 */
export async function withoutRepository(): Promise<Readonly<Record<string, undefined>>> {
  const { stdout = "" } = await execa("git", ["rev-parse", "--local-env-vars"], { reject: false });
  // The settings from `git -c` apply to any repository, so they are kept.
  const names = stdout.split("\n").filter((name) => /^GIT_(?!CONFIG_)/.test(name));
  return Object.fromEntries(names.map((name) => [name, undefined]));
}

const repositoryVariable = /^GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE|OBJECT_DIRECTORY)$/;
const answerLimitMs = 10_000;

/** Asks Git about a checkout without writing to it. Returns undefined if Git fails or is absent. */
export function askGit(cwd: string, ...args: readonly string[]): string | undefined {
  const variables = Object.entries(process.env).filter(([name]) => !repositoryVariable.test(name));
  const env = { ...Object.fromEntries(variables), GIT_OPTIONAL_LOCKS: "0", GIT_NO_LAZY_FETCH: "1" };
  const answer = spawnSync("git", args, { cwd, env, encoding: "utf8", timeout: answerLimitMs });
  return answer.status === 0 ? answer.stdout.trimEnd() : undefined;
}
