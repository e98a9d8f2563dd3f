// Tests commands on a machine that lacks something, or on which others use the same files.

import { existsSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import {
  bin,
  environment,
  fixtures,
  smallProc,
  start,
  stopOnce,
  until,
  waitForRun,
} from "../../support/command.ts";

const lastLine = (stdout: string) => stdout.split("\n").at(-1);

/** Returns the content of a file; empty if it does not exist. */
function contentOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return "";
  }
}

/**
 * Returns a script that lets a command with `waitForRun` go on when the run's shell has ended, and
 * `last` has been executed.
 */
const afterEnd = (last: string) =>
  `setsid sh -c "while grep -q ') [^Z]' /proc/$$/stat; do sleep 0.02; done; ${last}; : > ready" &`;

it.runIf(has("coreutils"))(
  "commands that end at once leave time for the progress and for Ctrl-C",
  async () => {
    const run = start(["--exec", "true", "-n", "1000000", "-p", "8", "--progress", "line"]);
    run.stderr.once("data", () => run.kill("SIGINT"));
    const { stderr, exitCode } = await run;
    expect(stderr).toMatch(/^\d:\d\d:\d\d \d+ of 1000000 runs/);
    expect(exitCode).toBe(130);
  },
);

it.runIf(has("coreutils"))(
  "a directory belongs to one command at a time, until that ends or is killed",
  async () => {
    const cwd = newDirectory();
    const common = ["-n", "1", "-o", "night", "--json", "night/runs.jsonl"];
    const first = start(["--exec", "sleep 60", ...common], { cwd });
    await until(() => contentOf(join(cwd, "night", "runs.jsonl")) !== "");
    const args = ["--exec", "true", ...common];
    const second = await start(args, { cwd });
    expect(contentOf(join(cwd, "night", "runs.jsonl"))).toContain("sleep 60");
    expect(second.stderr).toContain(
      `'night' is in use by another raft-stress (process ${first.pid}): wait for it to finish`,
    );
    expect(second.exitCode).toBe(2);
    first.kill("SIGKILL");
    await first;
    expect(lastLine((await start([...args, "--resume", "night"], { cwd })).stdout)).toBe(
      "1 passed, 0 failed",
    );
  },
);

it.runIf(has("coreutils")).each([
  [60, ["--exec", "sleep 60", "-n", "99", "-p", "99"], "a run could not be made: ", 3],
  [26, ["2A", "-p", "2"], "", 74],
])("%i open files are too few, which a sentence says", async (limit, args, what, status) => {
  const { stdout, stderr, exitCode } = await execa(
    "sh",
    ["-c", `ulimit -n ${limit}; exec "$@"`, "sh", process.execPath, bin, ...args, "-q"],
    { cwd: newDirectory(), env: environment, reject: false },
  );
  expect(stdout).toBe("");
  expect(stderr).toBe(`raft-stress: ${what}too many open files: raise \`ulimit -n\` or lower -p`);
  expect(exitCode).toBe(status);
});

it.runIf(has("linux"))("a report on a full disk fails the command", async () => {
  const { stdout, exitCode } = await start(["TestCount2B", "-n", "1", "--json", "/dev/full"], {
    // It is for `serve`, and may be set for all commands.
    env: { RAFT_STRESS_REDIS: "redis://localhost" },
  });
  expect(lastLine(stdout)).toBe("1 passed, 0 failed, but no pass: status 74");
  expect(exitCode).toBe(74);
});

it("a log that is too long is reported in a sentence", async () => {
  const cwd = newDirectory();
  writeFileSync(join(cwd, "long.log"), "raft-stress log, format 1\n");
  truncateSync(join(cwd, "long.log"), 600 * 1024 ** 2);
  const { stderr } = await start(["logs", "long.log"], { cwd });
  expect(stderr).toMatch(/^raft-stress: 'long\.log' cannot be read: it is larger than 512 MB.*$/);
});

it.runIf(has("linux"))("a stopped process of a Raft is replaced", async () => {
  const cwd = newDirectory();
  const args = ["TestInitialElection2A", "-n", "150", "--raft", fixtures.prints];
  const { stdout } = await start(args, { cwd, env: stopOnce });
  expect(existsSync(join(cwd, "stopped"))).toBe(true);
  expect(lastLine(stdout)).toBe("150 passed, 0 failed");
});

it.runIf(has("linux", "coreutils"))(
  "a run that ends while the command is stopped passes",
  async () => {
    const stop = `sleep 0.05; kill -STOP $PPID; ${afterEnd("sleep 0.3; kill -CONT $PPID")}`;
    const args = ["--exec", stop, "--shell", "-n", "1", "-T", "200ms"];
    const { stdout } = await start(args, { env: waitForRun });
    expect(lastLine(stdout)).toBe("1 passed, 0 failed");
  },
);

it.runIf(has("linux", "coreutils"))(
  "a run that obeys --timeout-signal while the command stands still is not called killed",
  async () => {
    const script =
      `end() { sleep 0.05; ${afterEnd("sleep 0.2")} exit; }; trap end USR2; : > ready; ` +
      "while :; do sleep 0.05; done";
    const limits = ["-T", "100ms", "--timeout-signal", "usr2", "--grace", "100ms"];
    const args = ["--exec", script, "--shell", "-n", "1", ...limits];
    const { stdout } = await start(args, { env: waitForRun });
    expect(stdout).toContain("still running after 100ms (--timeout); ended by SIGUSR2");
  },
);

it("needs no file of /proc about the whole machine", async () => {
  const { stdout } = await start(["--exec", "sh -c :", "-n", "2"], { env: smallProc });
  expect(stdout).toMatch(/\n2 passed, 0 failed$/);
});
