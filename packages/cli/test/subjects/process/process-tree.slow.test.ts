// Tests what each system does in its own way for a run of --exec.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines, start, until, waitForRun } from "../../support/command.ts";

function directoryWith(script: string): string {
  const cwd = newDirectory();
  writeFileSync(join(cwd, "run.cjs"), script);
  return cwd;
}

/** Starts three generations of processes. The last one writes its id, and then the file `ready`. */
const family = `
  const fs = require("node:fs");
  const depth = Number(process.argv[2] ?? 0);
  // On Windows, Node ends its children with itself unless they are detached.
  const options = { env: {}, stdio: "inherit", detached: process.platform === "win32" };
  const { spawn } = require("node:child_process");
  if (depth < 2) spawn(process.execPath, [__filename, depth + 1], options);
  else for (const name of ["pid", "ready"]) fs.writeFileSync(name, String(process.pid));
  setInterval(() => {}, 1000);`;

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    // Without an init process, as in a container, an orphan stays a zombie.
    return !existsSync("/proc/self") || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

it("-T ends the whole process tree of a run", async () => {
  const cwd = directoryWith(family);
  const args = ["--exec", "node run.cjs", "-n", "1", "-T", "1ms", "--timeout-signal", "SIGTERM"];
  const { stdout } = await start([...args, "--json", "-"], { cwd, env: waitForRun });
  expect(runLines(stdout)).toMatchObject([{ outcome: "timeout" }]);
  const pid = Number(readFileSync(join(cwd, "pid"), "utf8"));
  await until(() => !isRunning(pid));
});

it("Ctrl-C ends the whole process tree of a run", async () => {
  const cwd = directoryWith(family);
  const command = start(["--exec", "node run.cjs", "-n", "1"], { cwd });
  await until(() => existsSync(join(cwd, "ready")));
  command.kill("SIGINT");
  expect((await command).exitCode).toBe(130);
  const pid = Number(readFileSync(join(cwd, "pid"), "utf8"));
  await until(() => !isRunning(pid));
});

it.runIf(has("unix-files"))("has room for a socket in a long TMPDIR", async () => {
  const cwd = directoryWith(`
    const path = require("node:os").tmpdir() + "/" + "s".repeat(54);
    process.exitCode = path.length > 103 ? 1 : 0;
    require("node:fs").writeFileSync("tmpdir", require("node:os").tmpdir());`);
  const TMPDIR = join(newDirectory(), "t".repeat(60));
  mkdirSync(TMPDIR);
  const { exitCode } = await start(["--exec", "node run.cjs", "-n", "1"], { cwd, env: { TMPDIR } });
  expect(exitCode).toBe(0);
  const link = readFileSync(join(cwd, "tmpdir"), "utf8").split("/")[2];
  expect([...readdirSync("/tmp"), ...readdirSync(TMPDIR)]).not.toContain(link);
});
