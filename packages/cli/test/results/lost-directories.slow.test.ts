import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { bin, environment, start } from "../support/command.ts";

it("creates the directories of reports and of the history", async () => {
  const cwd = newDirectory();
  const files = { junit: "a/b/junit.xml", json: "c/json", summary: "d/md", history: "e/nights" };
  const args = Object.entries(files).flatMap(([option, file]) => [`--${option}`, file]);
  // A file from Windows has supplied the test's name.
  expect((await start(["\uFEFFTestBasicAgree2B\r", "-n1", ...args], { cwd })).exitCode).toBe(0);
  for (const file of Object.values(files))
    expect(readFileSync(join(cwd, file), "utf8")).toContain("TestBasicAgree2B");
});

describe.runIf(has("linux", "coreutils"))("a deleted directory", () => {
  /** Starts passing runs with logs, of which the third executes a command. */
  const inThirdRun = (command: string, cwd: string, ...args: string[]) =>
    start(["--exec", `[ {iter} != 2 ] || ${command}`, "--shell", "-a", "-p1", ...args], { cwd });

  it("ends the command with the results so far, if it is the current one", async () => {
    const cwd = join(newDirectory(), "job");
    mkdirSync(cwd);
    const { stdout, stderr, exitCode } = await inThirdRun("rm -r ../job", cwd, "-l", "-o", "a/b");
    expect(stderr).toContain("the current directory has been deleted; these are the results");
    expect(stdout).toMatch(/\n2 passed, 0 failed, but no pass: status 74$/);
    expect([exitCode, existsSync(cwd)]).toEqual([74, false]);
  });

  it("keeps the command from passing even if no file is lost", async () => {
    const cwd = newDirectory();
    const { stdout, exitCode } = await inThirdRun(`rmdir ${cwd}`, cwd, "-o", newDirectory());
    expect([exitCode, stdout]).toEqual([
      74,
      expect.stringMatching(/\n2 passed, 0 failed, but no pass: status 74$/),
    ]);
  });

  it("is no place to start a command", async () => {
    const script = 'mkdir job; cd job; rmdir ../job; exec "$@"';
    const args = ["-c", script, "sh", process.execPath, bin, "2A"];
    const options = { cwd: newDirectory(), env: environment, reject: false };
    expect(await execa("sh", args, options)).toMatchObject({
      stderr: "raft-stress: the current directory has been deleted",
      exitCode: 74,
    });
  });

  it("is no bug of raft-stress if a file has taken its place", async () => {
    const replace = "{ rm -r out; : >out; }";
    const { stderr, exitCode } = await inThirdRun(replace, newDirectory(), "-n3", "-o", "out");
    expect(stderr).toMatch(/not a directory; missing or incomplete: .*out\/runs\.json$/);
    expect(exitCode).toBe(74);
  });

  it("of results is created again, and its lost files are named", async () => {
    const cwd = newDirectory();
    const args = ["-n3", "--shard", "1/1", "-o", "out", "--junit", "out/junit.xml"];
    const { stderr, exitCode } = await inThirdRun("rm -r out", cwd, ...args);
    expect(stderr).toMatch(/deleted while the command ran; .*_0\.log, .*_1\.log, out\/junit\.xml/);
    expect(exitCode).toBe(74);
    expect((await start(["merge", "out"], { cwd })).stdout).toMatch(/\n3 passed, 0 failed$/);
  });
});
