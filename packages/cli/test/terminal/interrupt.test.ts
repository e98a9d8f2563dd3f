import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { bin, environment, fixtures, logsIn, newDirectory, start } from "../support/command.ts";
import { project } from "../support/project.ts";

const longRun = ["2A", "2B", "-n", "1000000", "-p", "2"];

/** Resolves after the first output of the command. */
async function hasBegun(child: ReturnType<typeof start>): Promise<void> {
  await once(child.stdout, "data");
}

/** Waits until the condition is true. It may throw, for example if a file does not exist yet. */
async function waitUntil(condition: () => boolean): Promise<void> {
  for (;;) {
    try {
      if (condition()) return;
    } catch {}
    await sleep(20);
  }
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

const inNativeCall = `import { pbkdf2Sync } from "node:crypto";
export const makeRaft = () => {
  setTimeout(() => pbkdf2Sync("a", "b", 1e9, 64, "sha512"), 20);
  return {
    start: () => ({ index: -1, term: 0, isLeader: false }),
    getState: () => ({ term: 0, isLeader: false }),
    snapshot() {},
    kill() {},
    handlers: {},
  };
};`;

describe("a command that is stopped", () => {
  it.each([
    ["SIGINT", 130],
    ["SIGTERM", 143],
    ["SIGHUP", 129],
  ] as const)(
    "by %s prints the table of the finished runs, exits with %i, and leaves no process",
    async (signal, status) => {
      const cwd = newDirectory();
      const child = start([...longRun, "--json", "runs.jsonl"], { cwd });
      await waitUntil(() => readFileSync(join(cwd, "runs.jsonl"), "utf8").includes('"run"'));
      child.kill(signal);
      const { exitCode, stdout } = await child;
      expect(exitCode).toBe(status);
      expect(stdout).toContain("└───");
      expect(stdout).toContain("(interrupted)");
      expect(Number(/(\d+) passed, 0 failed$/.exec(stdout)?.[1])).toBeGreaterThan(0);
      expect(isAlive(child.pid!)).toBe(false);
    },
  );

  it("leaves one complete log for each finished run", async () => {
    const cwd = newDirectory();
    const child = start(["TestBasicAgree2B", "-n", "100000", "-p", "4", "-a", "-o", "logs"], {
      cwd,
    });
    await waitUntil(() => logsIn(join(cwd, "logs")).length > 0);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    const logs = logsIn(join(cwd, "logs"));
    expect(logs).toHaveLength(Number(/(\d+) passed, 0 failed$/.exec(stdout)?.[1]));
    for (const log of logs)
      expect(readFileSync(join(cwd, "logs", log), "utf8")).toMatch(
        /^raft-stress log, format 1\n.*\n\n.*\n$/s,
      );
  });

  it("does not wait for an implementation that spins", async () => {
    const child = start([
      "TestBasicAgree2B",
      "-n",
      "100000",
      "-p",
      "4",
      "--raft",
      fixtures.spins,
      "-T",
      "1h",
    ]);
    await hasBegun(child);
    await sleep(1000);
    child.kill("SIGTERM");
    expect((await child).exitCode).toBe(143);
  });

  it("does not wait for an implementation in a native call", async () => {
    const cwd = project({ "raft.mjs": inNativeCall });
    const child = start(
      ["TestBasicAgree2B", "-n", "4", "-p", "2", "--raft", "raft.mjs", "-T", "1h"],
      { cwd },
    );
    await hasBegun(child);
    await sleep(500);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/\(interrupted\)[\s\S]*0 passed, 0 failed$/);
  });

  it.runIf(has("ps"))("leaves no process in a native call after two signals", async () => {
    const cwd = project({ "raft.mjs": inNativeCall });
    const child = start(
      ["TestBasicAgree2B", "-n", "4", "-p", "2", "--raft", "raft.mjs", "-T", "1h"],
      { cwd },
    );
    await hasBegun(child);
    await sleep(500);
    const children = spawnSync("pgrep", ["-P", `${child.pid}`], { encoding: "utf8" })
      .stdout.trim()
      .split("\n")
      .map(Number);
    expect(children.length).toBeGreaterThan(0);
    child.kill("SIGINT");
    await sleep(100);
    child.kill("SIGINT");
    expect((await child).exitCode).toBe(130);
    while (children.some(isAlive)) await sleep(50);
  });

  it("does not wait for the search for a shorter run", async () => {
    const slowRuns = inNativeCall.replace(
      /setTimeout.*/,
      'setInterval(() => pbkdf2Sync("a", "b", 1e4, 64, "sha512"), 100);',
    );
    const cwd = project({ "raft.mjs": slowRuns });
    const options = ["-n", "1", "--explain-budget", "1h", "--json", "runs.jsonl"];
    const child = start(["TestInitialElection2A", "--raft", "raft.mjs", ...options], { cwd });
    await waitUntil(() => readFileSync(join(cwd, "runs.jsonl"), "utf8").includes('"run"'));
    await sleep(500);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/expected one leader, got none\n[\s\S]*0 passed, 1 failed$/);
  });

  it("ends at once at the second signal", async () => {
    const child = start(longRun);
    await hasBegun(child);
    child.kill("SIGINT");
    await sleep(50);
    child.kill("SIGINT");
    expect((await child).exitCode).toBe(130);
  });

  it("prints its results if the signal arrives twice, as `timeout` sends it", async () => {
    const child = start(longRun);
    await hasBegun(child);
    child.kill("SIGTERM");
    child.kill("SIGTERM");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(143);
    expect(stdout).toContain("(interrupted)");
  });
});

describe("a reader that closes stdout", () => {
  const failing = ["2A", "-n", "100000", "--raft", fixtures.neverElects, "-o", "logs"];

  it.each([
    ["list"],
    ["--help"],
    ["2A", "-n", "200"],
    ["2A", "-n", "100000", "--json", "-"],
    failing,
  ])("ends the command without an error message: %s ...", async (...args) => {
    const child = start(args);
    await hasBegun(child);
    child.stdout.destroy();
    const { stderr, exitCode } = await child;
    expect(stderr).not.toMatch(/EPIPE|[Ee]rror|fault/);
    // 0 if everything had been written before the reader closed stdout.
    expect([0, 141]).toContain(exitCode);
  });

  it.runIf(has("coreutils"))("can be head", async () => {
    const { stdout, stderr } = await execa({
      shell: true,
      env: environment,
      cwd: newDirectory(),
    })`${process.execPath} ${bin} 2A -n 100 | head -1`;
    expect(stdout).toMatch(/^3 tests × 100 · .* · seed /);
    expect(stderr).toBe("");
  });
});
