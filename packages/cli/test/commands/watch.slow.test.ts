import { copyFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it, vi } from "vitest";
import { waitLimitMs } from "../../../../scripts/time-limits.mjs";
import { newDirectory } from "../../../system/test/support/project.ts";
import { signalAtPrompt, start } from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";

/** Replaces the file in one step, so that the command cannot find it empty. */
async function replace(file: string, text: string) {
  writeFileSync(`${file}.new`, text);
  // Windows refuses to rename over a file at the moment when the command polls it.
  await vi.waitFor(() => renameSync(`${file}.new`, file), { timeout: waitLimitMs });
}

it("--watch runs the tests again after each change, also if one does not compile", async () => {
  const cwd = newDirectory();
  const file = join(cwd, "raft.cjs");
  copyFileSync(fileOf("examples/callbacks/raft.cjs"), file);
  const correct = readFileSync(file, "utf8");
  const tests = ["TestInitialElection2A", "TestReElection2A"];
  const command = start(["--raft", "raft.cjs", ...tests, "-n", "1", "--watch"], { cwd });
  let stderr = "";
  let rounds = 0;
  const changes = [`${correct}\n(`, correct];
  command.stderr!.on("data", (chunk: Buffer) => {
    stderr += chunk.toString();
    const seen = stderr.split("raft-stress: watching").length - 1;
    if (seen === rounds) return;
    rounds = seen;
    const next = changes.shift();
    if (next === undefined) command.kill("SIGINT");
    else void replace(file, next);
  });
  const { stdout, exitCode } = await command;
  expect(exitCode).toBe(130);
  expect(stdout.match(/^2 passed, 0 failed$/gm)).toHaveLength(2);
  expect(stderr).toContain("--raft: 'raft.cjs' cannot be loaded: raft.cjs:");
});

it("--watch keeps the logs of all failures in one directory", async () => {
  const cwd = newDirectory();
  const raft = readFileSync(fileOf("examples/callbacks/raft.cjs"), "utf8");
  const broken = (text: string) =>
    raft.replace(/^( *)getState\(\) \{/m, `$& throw new Error("${text}");`);
  writeFileSync(join(cwd, "raft.cjs"), broken("first"));
  const args = ["--raft", "raft.cjs", "TestInitialElection2A", "-n", "1", "--watch"];
  const command = start([...args, "--explain-budget", "0"], { cwd });
  let rounds = 0;
  command.stderr!.on("data", (chunk: Buffer) => {
    if (!chunk.includes("raft-stress: watching")) return;
    if (++rounds === 1) void replace(join(cwd, "raft.cjs"), broken("second"));
    else command.kill("SIGINT");
  });
  const { stdout } = await command;
  const logs = new Set(stdout.match(/(?<=log: +)\S+/g));
  expect([logs.size, new Set([...logs].map(dirname)).size]).toEqual([2, 1]);
});

it("--watch handles Ctrl-C as soon as it says that it waits", async () => {
  const args = ["--raft", fileOf("examples/callbacks/raft.cjs"), "TestInitialElection2A"];
  const { exitCode } = await start([...args, "-n", "1", "--watch"], { env: signalAtPrompt });
  expect(exitCode).toBe(130);
});
