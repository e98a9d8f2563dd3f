import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { execaSync } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { binomialTail } from "../../../../runner/src/results/significance.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { bisectRule, runsAtGood } from "../../../src/bisect/bisect-rule.ts";
import { fixtures, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

describe("the runs of a step", () => {
  it.each([20, 200, 20_000])("allow for a rare failure that GOOD has not shown in %i", (total) => {
    const bad = { failed: 20, total };
    const { runs, failures } = bisectRule({ failed: 0, total: runsAtGood(bad) }, bad)!;
    const markedBad = (rate: number) => binomialTail({ failed: failures, total: runs }, rate);
    expect(markedBad(0.9 * (20 / total))).toBeGreaterThan(0.99);
    expect(markedBad(0.05 * (20 / total))).toBeLessThan(0.01);
    expect(runs).toBeLessThan(total);
  });

  it("distinguish two failure rates with 99% confidence", () => {
    const good = { failed: 10, total: 1000 };
    const bad = { failed: 100, total: 1000 };
    const { runs, failures } = bisectRule(good, bad)!;
    expect(binomialTail({ failed: failures, total: runs }, 0.01)).toBeLessThan(0.01);
    expect(binomialTail({ failed: failures, total: runs }, 0.1)).toBeGreaterThan(0.99);
    expect(bisectRule(good, { failed: 12, total: 1000 })).toBeUndefined();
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
      git(cwd, "commit", "--quiet", "-m", `commit ${commit}`);
    }
    writeFileSync(join(cwd, "notes"), "not committed\n");
    return cwd;
  }

  const settings = ["user.name=A", "user.email=a@example.org", "protocol.file.allow=always"];
  const git = (cwd: string, ...words: readonly string[]) =>
    execaSync("git", [...settings.flatMap((setting) => ["-c", setting]), ...words], { cwd }).stdout;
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

  it.runIf(has("coreutils")).each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
  ] as const)("removes its work tree after %s", async (signal, status) => {
    const cwd = repository();
    const running = start(["bisect", "HEAD~4", "HEAD", "--", "sleep", "60"], { cwd });
    await expect.poll(() => workTrees(cwd)).toHaveLength(2);
    running.kill(signal);
    expect((await running).exitCode).toBe(status);
    expect(workTrees(cwd)).toHaveLength(1);
  });

  /** Writes a file and commits it. */
  function commit(cwd: string, subject: string, file: string, text: string): void {
    writeFileSync(join(cwd, file), text);
    git(cwd, "add", ".");
    git(cwd, "commit", "--quiet", "--allow-empty", "-m", subject);
  }

  /** A repository with commits c1, c2, ..., in which `sh t.sh` ends with these statuses. */
  function scripts(statuses: readonly number[], ...options: readonly string[]): string {
    const cwd = newDirectory();
    git(cwd, "init", "--quiet", ...options);
    for (const [i, status] of statuses.entries())
      commit(cwd, `c${i + 1}`, "t.sh", `exit ${status}\n`);
    return cwd;
  }

  const bisect = (cwd: string, good: string, env = {}, script = "t.sh") =>
    start(["bisect", good, "HEAD", "--", "sh", script], { cwd, env });
  const firstBad = (stdout: string) => /^First bad commit: \w+ (.*)/m.exec(stdout)?.[1];

  it("says how GOOD fails, if it fails as often as BAD", async () => {
    const cwd = scripts([]);
    for (const subject of ["c1", "c2"]) commit(cwd, subject, "t.sh", "echo error: lost; exit 1\n");
    const { stderr, exitCode } = await bisect(cwd, "HEAD~1");
    expect(stderr).toMatch(/At HEAD~1, it failed with: .*lost/);
    expect(exitCode).toBe(2);
  });

  it("does not blame a commit that fails in another way, and shows the failure", async () => {
    const cwd = scripts([0, 0]);
    commit(cwd, "typo", "t.sh", "echo error: unexpected token; exit 1\n");
    commit(cwd, "repaired", "t.sh", "exit 0\n");
    commit(cwd, "regression", "t.sh", "echo error: item lost; exit 1\n");
    const { stdout } = await bisect(cwd, "HEAD~4");
    expect(stdout).toMatch(/ skip {2}\w+ typo \(.*not as BAD does: .*unexpected token/);
    expect(stdout).toMatch(/First bad commit: \w+ regression\n.*\n {2}with: .*item lost/);
  });

  it.runIf(has("linux"))("tests the commit's own workspace packages and paths", async () => {
    const cwd = realpathSync(scripts([]));
    for (const path of ["lib", "node_modules/@own", "node_modules/.bin", "node_modules/other"])
      mkdirSync(join(cwd, path), { recursive: true });
    symlinkSync("../../lib", join(cwd, "node_modules/@own/lib"));
    symlinkSync("../@own/lib/t.sh", join(cwd, "node_modules/.bin/tool"));
    writeFileSync(join(cwd, "node_modules/other/t.sh"), "");
    writeFileSync(join(cwd, ".gitignore"), "node_modules");
    for (const [i, status] of [0, 0, 1, 1].entries())
      commit(cwd, `c${i + 1}`, "lib/t.sh", `exit ${status}\n`);
    const paths = ["node_modules/other/t.sh", "node_modules/.bin/tool", `${cwd}/lib/t.sh`];
    const script = [...paths, "$LIB_PATH/t.sh"].map((path) => `sh ${path}`).join(" && ");
    const args = ["bisect", "HEAD~3", "HEAD", "--", "sh", "-c", script];
    const { stdout } = await execute(args, { cwd, env: { LIB_PATH: join(cwd, "lib") } });
    expect(firstBad(stdout)).toBe("c3");
    expect(readFileSync(join(cwd, "node_modules/.bin/tool"), "utf8")).toBe("exit 1\n");
  });

  it("has no answer if the commit does not fail again", async () => {
    const cwd = scripts([]);
    // GOOD is measured after BAD, and before the confirmation.
    commit(cwd, "c1", "t.sh", ': >"$MARK"\n');
    commit(cwd, "c2", "t.sh", '[ -e "$MARK" ]\n');
    const { stdout, exitCode } = await bisect(cwd, "HEAD~", { MARK: join(newDirectory(), "mark") });
    expect([exitCode, stdout]).toEqual([5, expect.stringContaining("Not confirmed")]);
  });

  it("keeps the user's changes with an alias's variables, SHA-256 and a failing hook", async () => {
    const cwd = scripts([0, 0, 1], "--object-format=sha256");
    writeFileSync(join(cwd, ".git/hooks/post-checkout"), "#!/bin/sh\nexit 2\n", { mode: 0o755 });
    commit(cwd, "c4", "t.sh", "git reset --hard --quiet; exit 1\n");
    appendFileSync(join(cwd, "t.sh"), "# staged\n");
    git(cwd, "add", ".");
    appendFileSync(join(cwd, "t.sh"), "# not staged\n");
    const state = () => git(cwd, "status", "--branch", "--porcelain=2") + git(cwd, "diff");
    const before = state();
    const env = {
      GIT_DIR: join(cwd, ".git"),
      GIT_WORK_TREE: cwd,
      GIT_INDEX_FILE: join(cwd, ".git/index"),
    };
    expect(firstBad((await bisect(cwd, "HEAD~3", env)).stdout)).toBe("c3");
    expect(state()).toBe(before);
    expect(workTrees(cwd)).toHaveLength(1);
  });

  it.runIf(has("coreutils"))("tests each commit with its own version of a submodule", async () => {
    const cwd = scripts([]);
    git(cwd, "submodule", "--quiet", "add", scripts([0, 0, 1, 1]), "lib");
    const versions = git(join(cwd, "lib"), "rev-list", "--reverse", "HEAD").split("\n");
    for (const [i, version] of versions.entries()) {
      git(join(cwd, "lib"), "checkout", "--quiet", version);
      commit(cwd, `with c${i + 1}`, "notes", "");
    }
    expect(firstBad((await bisect(cwd, "HEAD~3", {}, "lib/t.sh")).stdout)).toBe("with c3");
    expect(git(cwd, "status", "--short")).toBe("");
  });

  it("refuses a GOOD on another branch that has corrected the failure", async () => {
    const cwd = scripts([1, 0]);
    git(cwd, "tag", "corrected");
    git(cwd, "checkout", "--quiet", "HEAD~");
    commit(cwd, "other", "notes", "");
    const { stderr, exitCode } = await bisect(cwd, "corrected");
    expect(stderr).toContain("their common ancestor is not good");
    expect(exitCode).toBe(2);
  });

  it("names a missing commit in an empty repository and in a shallow clone", async () => {
    const missing = "raft-stress: bisect: there is no commit 'HEAD~1'";
    expect(await bisect(scripts([]), "HEAD~1")).toMatchObject({ stderr: missing, exitCode: 2 });
    const cwd = newDirectory();
    git(cwd, "clone", "--quiet", "--depth=1", `file://${scripts([0, 1])}`, ".");
    expect((await bisect(cwd, "HEAD~1")).stderr).toBe(
      `${missing}: this clone is shallow, so run \`git fetch --unshallow\``,
    );
  });

  it("takes a skipped test for neither good nor bad", async () => {
    const cwd = scripts([]);
    for (const [i, result] of ["", "<skipped/>", '<failure message="lost"/>'].entries()) {
      const script = `if [ $1 = A ]; then result='<skipped/>'; else result='${result}'; fi
        echo "<testsuite><testcase name='t'>$result</testcase></testsuite>" >"$2"`;
      commit(cwd, `c${i + 1}`, "t.sh", script);
    }
    const args = ["bisect", "HEAD~2", "HEAD", "--exec", "sh t.sh {test} {junit}", "A", "B"];
    const { stdout, exitCode } = await execute(args, { cwd });
    expect(stdout).toMatch(/^HEAD: B fails in 20 of 20 runs/);
    expect(stdout).toMatch(/\n {2}skip {2}\w+ c2 \(no run passed or failed/);
    expect(stdout.split("is one of:")[1]?.match(/ c\d$/gm)?.toSorted()).toEqual([" c2", " c3"]);
    expect(exitCode).toBe(5);
  });
});
