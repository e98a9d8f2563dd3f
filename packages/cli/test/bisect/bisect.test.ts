import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execaSync } from "execa";
import { describe, expect, it, vi } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { commitPlan } from "../../src/bisect/commit-plan.ts";
import { chanceOfFailures } from "../../src/results/significance.ts";
import { fixtures, newDirectory, start } from "../support/command.ts";

describe("the runs of a step", () => {
  it("are those that show the failure rate of BAD, if GOOD never fails", () => {
    expect(commitPlan({ failed: 0, total: 100 }, { failed: 1000, total: 1_000_000 })).toEqual({
      runs: 4898,
      failures: 1,
    });
  });

  it("distinguish two failure rates with 99% confidence", () => {
    const good = { failed: 10, total: 1000 };
    const bad = { failed: 100, total: 1000 };
    const { runs, failures } = commitPlan(good, bad)!;
    expect(chanceOfFailures({ failed: failures, total: runs }, 0.01)).toBeLessThan(0.01);
    expect(chanceOfFailures({ failed: failures, total: runs }, 0.1)).toBeGreaterThan(0.99);
    expect(commitPlan(good, { failed: 12, total: 1000 })).toBeUndefined();
  });
});

describe.runIf(has("git"))("bisect", () => {
  const raft = 'export { makeRaft } from "@raft-stress/raft";\n';

  /** A repository with a Raft that fails since the fourth of five commits. */
  function repository(): string {
    const cwd = newDirectory();
    git(cwd, "init", "--quiet");
    for (const commit of [1, 2, 3, 4, 5]) {
      if (commit === 4) copyFileSync(fixtures.neverElects, join(cwd, "raft.mjs"));
      else if (commit < 4) writeFileSync(join(cwd, "raft.mjs"), raft);
      writeFileSync(join(cwd, "notes"), `${commit}\n`);
      git(cwd, "add", ".");
      const author = ["-c", "user.name=A", "-c", "user.email=a@example.org"];
      git(cwd, ...author, "commit", "--quiet", "-m", `commit ${commit}`);
    }
    writeFileSync(join(cwd, "notes"), "not committed\n");
    return cwd;
  }

  const git = (cwd: string, ...words: readonly string[]) => execaSync("git", words, { cwd }).stdout;
  const workTrees = (cwd: string) => git(cwd, "worktree", "list").split("\n");

  it("finds the commit that raised a failure rate without changing the user's files", async () => {
    const cwd = repository();
    const args = ["HEAD~4", "HEAD", "TestInitialElection2A", "--raft", "raft.mjs", "--seed", "1"];
    const { stdout, stderr, exitCode } = await start(["bisect", ...args], { cwd });
    expect(stderr).toBe("");
    expect(stdout).toMatch(/^HEAD: TestInitialElection2A fails in 20 of 20 runs/);
    expect(stdout).toMatch(/\nFirst bad commit: [0-9a-f]{7,} commit 4\n/);
    expect(exitCode).toBe(0);
    expect(workTrees(cwd)).toHaveLength(1);
    expect(readFileSync(join(cwd, "notes"), "utf8")).toBe("not committed\n");
    expect(git(cwd, "status", "--short")).toBe(" M notes");
  });

  it("removes its work tree when it is interrupted", async () => {
    const cwd = repository();
    const running = start(["bisect", "HEAD~4", "HEAD", "--", "sleep", "60"], { cwd });
    await vi.waitFor(() => expect(workTrees(cwd)).toHaveLength(2), { timeout: 30_000 });
    running.kill("SIGINT");
    expect((await running).exitCode).toBe(130);
    expect(workTrees(cwd)).toHaveLength(1);
  });
});
