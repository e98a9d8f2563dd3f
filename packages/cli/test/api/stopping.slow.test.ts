// `stress()` leaves no process behind, however it ends.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { project } from "../../../system/test/support/project.ts";
import { environment, until } from "../support/command.ts";
import { stress, stressFile } from "../support/stress.ts";

/** Starts a child, writes the ids of itself, its parent and its child, and waits for ever. */
const waits = `
  const { renameSync, writeFileSync } = require("node:fs");
  const { spawn } = require("node:child_process");
  const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1e3)"]);
  writeFileSync(__dirname + "/new", JSON.stringify([process.ppid, process.pid, child.pid]));
  renameSync(__dirname + "/new", __dirname + "/pids");`;

async function pidsIn(directory: string): Promise<number[]> {
  await until(() => existsSync(join(directory, "pids")));
  return JSON.parse(readFileSync(join(directory, "pids"), "utf8"));
}

/** In a container without an init process, an orphan that has ended stays a zombie. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== "linux" || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
  } catch {
    return false;
  }
}

it("an abort ends the command and its runs before the promise rejects", async () => {
  const cwd = project({ "waits.cjs": waits });
  const controller = new AbortController();
  const running = stress({ cwd, exec: "node waits.cjs", signal: controller.signal });
  const pids = await pidsIn(cwd);
  expect(pids.filter(isRunning)).toHaveLength(3);
  controller.abort(new Error("enough"));
  await expect(running).rejects.toThrow("enough");
  expect(pids.filter(isRunning)).toEqual([]);
});

it("an abort before the command has started rejects, too", async () => {
  await expect(stress({ signal: AbortSignal.abort("early") })).rejects.toBe("early");
  const controller = new AbortController();
  const running = stress({ loop: true, signal: controller.signal });
  controller.abort();
  await expect(running).rejects.toMatchObject({ name: "AbortError" });
});

it("the command and its runs end when the test runner is killed", async () => {
  const cwd = project({ "waits.cjs": waits });
  const program = `require(${JSON.stringify(stressFile)}).stress({ exec: "node waits.cjs" })`;
  const runner = execa(process.execPath, ["-e", program], { cwd, env: environment, reject: false });
  const pids = await pidsIn(cwd);
  expect(pids.filter(isRunning)).toHaveLength(3);
  runner.kill("SIGKILL");
  await until(() => !pids.some(isRunning));
});
