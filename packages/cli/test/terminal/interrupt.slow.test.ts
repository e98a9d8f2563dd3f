import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import {
  bin,
  countRuns,
  environment,
  fixtures,
  logsIn,
  printed,
  secondSignal,
  start,
  until,
} from "../support/command.ts";
import { fileOf } from "../support/rafts.ts";
import { countsRefusals } from "../support/small-rafts.ts";

const longRun = ["2A", "2B", "-n", "1000000", "-p", "2"];

/** Resolves after the first output of the command. */
async function hasBegun(child: ReturnType<typeof start>): Promise<void> {
  await once(child.stdout, "data");
}

/** Resolves when a command with `--json -` has reported a run. */
function hasFinishedRun(child: ReturnType<typeof start>): Promise<void> {
  return new Promise((resolve) =>
    child.stdout.on("data", (data) => countRuns(String(data)) > 0 && resolve()),
  );
}

/** Waits until the condition is true. It may throw, for example if a file does not exist yet. */
function waitUntil(condition: () => boolean): Promise<void> {
  return until(() => {
    try {
      return condition();
    } catch {
      return false;
    }
  });
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}

const hostFiles = `--require ${JSON.stringify(fileOf("packages/cli/test/support/host-files.cjs"))}`;
const nativeCalls = 'for (;;) pbkdf2Sync("a", "b", 2e9, 64, "sha512")';

/** A Raft whose servers create the file `reached`, and then execute `code`. */
const raftThat = (code: string) => `import { pbkdf2Sync } from "node:crypto";
export const makeRaft = () => {
  setTimeout(() => {
    hostFiles.create("reached");
    ${code};
  }, 20);
  return {
    start: () => ({ index: -1, term: 0, isLeader: false }),
    getState: () => ({ term: 0, isLeader: false }),
    snapshot() {},
    kill() {},
    handlers: {},
  };
};`;

/** Starts the command, and waits until a server has reached code that never ends. */
async function stuckIn(code: string, { NODE_OPTIONS = "" } = {}) {
  const cwd = project({ "raft.mjs": raftThat(code) });
  const args = ["TestBasicAgree2B", "-n", "4", "-p", "2", "--raft", "raft.mjs", "-T", "9h"];
  const child = start(args, { cwd, env: { NODE_OPTIONS: `${hostFiles} ${NODE_OPTIONS}` } });
  await until(() => existsSync(join(cwd, "reached")));
  return { child };
}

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
      expect(stdout).toMatch(
        new RegExp(`\\n[1-9]\\d* passed, 0 failed, but no pass: status ${status}$`),
      );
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
    expect(logs).toHaveLength(
      Number(/(\d+) passed, 0 failed, but no pass: status 130$/.exec(stdout)?.[1]),
    );
    for (const log of logs)
      expect(readFileSync(join(cwd, "logs", log), "utf8")).toMatch(
        /^raft-stress log, format 1\n.*\n\n.*\n$/s,
      );
  });

  it("does not wait for an implementation that spins", async () => {
    const { child } = await stuckIn("for (;;)");
    child.kill("SIGTERM");
    expect((await child).exitCode).toBe(143);
  });

  it("does not wait for an implementation in a native call", async () => {
    const { child } = await stuckIn(nativeCalls);
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/\(interrupted\)[\s\S]*0 passed, 0 failed, but no pass: status 130$/);
  });

  it.runIf(has("ps"))("leaves no process in a native call after two signals", async () => {
    const { child } = await stuckIn(nativeCalls, secondSignal);
    const { stdout } = spawnSync("pgrep", ["-P", `${child.pid}`], { encoding: "utf8" });
    const children = (stdout.match(/\d+/g) ?? []).map(Number);
    expect(children).not.toEqual([]);
    child.kill("SIGINT");
    expect((await child).exitCode).toBe(130);
    await until(() => !children.some(isAlive));
  });

  it("does not wait for the search for a shorter run", async () => {
    // Once the failure is reported, each further run is part of the search, and never ends.
    const cwd = project({
      "raft.mjs": raftThat(`
        if (hostFiles.read("runs.jsonl").includes('"run"')) {
          hostFiles.create("searching");
          for (;;);
        }`),
    });
    const options = ["-n", "1", "-T", "9h", "--explain-budget", "9h", "--json", "runs.jsonl"];
    const child = start(["TestInitialElection2A", "--raft", "raft.mjs", ...options], {
      cwd,
      env: { NODE_OPTIONS: hostFiles },
    });
    await until(() => existsSync(join(cwd, "searching")));
    child.kill("SIGINT");
    const { exitCode, stdout } = await child;
    expect(exitCode).toBe(130);
    expect(stdout).toMatch(/expected one leader, got none\n[\s\S]*0 passed, 1 failed$/);
  });

  it("ends at once at the second signal", async () => {
    const child = start([...longRun, "--json", "-"], { env: secondSignal });
    await hasFinishedRun(child);
    child.kill("SIGINT");
    const { exitCode, stderr } = await child;
    expect(exitCode).toBe(130);
    expect(stderr).not.toContain("(interrupted)");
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

describe("a loop with failures", () => {
  const buggy = ["--raft", countsRefusals, "TestInitialElection2A"];

  it.each([
    { signal: "SIGINT", status: 130, hasSource: true },
    { signal: "SIGTERM", status: 143, hasSource: false },
  ] as const)("has source lines after $signal: $hasSource", async (expected) => {
    const child = start([...buggy, "-l", "--json", "-"]);
    await printed(child, /Cause: Election Quorum/);
    child.kill(expected.signal);
    const { exitCode, stdout, stderr } = await child;
    expect(exitCode).toBe(expected.status);
    expect(stderr.includes("counts-refusals.mjs:14")).toBe(expected.hasSource);
    expect(JSON.parse(stdout.split("\n").at(-1)!)).toMatchObject({ interrupted: true });
  });

  it("prints its results at a second signal, although the explanation hangs", async () => {
    const cwd = project({
      "raft.mjs": raftThat(`
        if (hostFiles.read("state") === "hang") {
          hostFiles.create("hangs");
          for (;;);
        }`),
      state: "",
    });
    const args = ["TestInitialElection2A", "--raft", "raft.mjs", "-l", "-T", "9h", "--json", "-"];
    const child = start(args, { cwd, env: { NODE_OPTIONS: hostFiles } });
    await printed(child, /Cause:/);
    writeFileSync(join(cwd, "state"), "hang");
    await until(() => existsSync(join(cwd, "hangs")));
    rmSync(join(cwd, "hangs"));
    child.kill("SIGINT");
    // The only thread is in an endless run, so the explanation begins only if that was ended.
    await until(() => existsSync(join(cwd, "hangs")));
    child.kill("SIGINT");
    const { exitCode, stderr } = await child;
    expect(exitCode).toBe(130);
    expect(stderr).not.toContain("stopped explaining");
    expect(stderr).toMatch(/\n0 passed, \d+ failed$/);
  });

  it("still writes its page if Ctrl-C has also ended the reader of its output", async () => {
    const cwd = newDirectory();
    const child = start([...buggy, "-l", "--json", "-", "--report", "-o", "logs"], { cwd });
    await printed(child, /Cause:/);
    child.kill("SIGINT");
    await printed(child, /press Ctrl-C again/);
    child.stdout.destroy();
    child.stderr.destroy();
    expect((await child).exitCode).toBe(130);
    expect(existsSync(join(cwd, "logs", "report.html"))).toBe(true);
  });
});

describe("a reader that closes stdout", () => {
  const failing = ["2A", "-n", "100000", "--raft", fixtures.neverElects, "-o", "logs"];

  it.each([
    ["list"],
    ["--help"],
    ["2A", "-n", "5"],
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
    })`${process.execPath} ${bin} 2A -n 5 | head -1`;
    expect(stdout).toMatch(/^3 tests × 5 · .* · seed /);
    expect(stderr).toBe("");
  });
});
