// Tests time limits and interrupts. They must leave no process behind and no incomplete log.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { environment, newDirectory, runLines, signalAfterRun, start } from "../support/command.ts";

/** Returns a number of seconds that no other test sleeps, to find the processes of a test. */
const oddSeconds = (tag: number) => `${4000 + tag}.${process.pid}`;

/** Returns the number of processes that sleep for `oddSeconds(tag)`. */
async function sleepers(tag: number): Promise<number> {
  const { execa } = await import("execa");
  const { stdout } = await execa("ps", ["-A", "-o", "args="], { env: environment });
  return stdout.split("\n").filter((line) => line.includes(`sleep ${oddSeconds(tag)}`)).length;
}

async function until(holds: () => Promise<boolean>): Promise<void> {
  for (let tries = 0; tries < 200; tries++) {
    if (await holds()) return;
    await sleep(50);
  }
  throw new Error("the condition was not met within 10 s");
}

const hasSetsid = process.platform === "linux";

describe("-T", () => {
  it("sends the signal that prints a test's stacks, waits, then kills the group", async () => {
    const cwd = newDirectory();
    const polite = `trap "echo the stacks; exit 9" QUIT; echo begun; while :; do sleep 0.05; done`;
    const { stdout } = await start(
      [
        "--exec",
        `sh -c '${polite}'`,
        "T",
        "-n",
        "1",
        "-T",
        "500ms",
        "--grace",
        "5s",
        "--json",
        "-",
        "-o",
        "logs",
      ],
      { cwd },
    );
    expect(runLines(stdout)).toMatchObject([
      {
        outcome: "timeout",
        kind: "timeout",
        reason: "still running after 500ms (--timeout); ended by SIGQUIT",
      },
    ]);
    expect(readFileSync(join(cwd, "logs", "T_0.log"), "utf8")).toMatch(
      new RegExp(
        /\n\nbegun\nraft-stress: still running after 0\.5 s: sent SIGQUIT\n/.source +
          /(?:Quit.*\n)?the stacks\n$/.source,
      ),
    );
  });

  it("sends the signal of --timeout-signal, and kills processes that ignore it", async () => {
    const cwd = newDirectory();
    const stubborn =
      `trap "" HUP INT QUIT TERM USR1; sh -c "sleep ${oddSeconds(1)}" & sleep ` +
      `${oddSeconds(1)}; sleep ${oddSeconds(1)}`;
    const args = [
      "T",
      "-n",
      "2",
      "-p",
      "2",
      "-T",
      "300ms",
      "--timeout-signal",
      "usr1",
      "--grace",
      "300ms",
      "-o",
      "logs",
    ];
    const { stdout, stderr } = await start(["--exec", `sh -c '${stubborn}'`, ...args], { cwd });
    expect(stdout).toContain("\nstill running after 300ms (--timeout)\n");
    expect(stdout).toContain("; SIGUSR1 did not end it within 300ms, it was killed");
    expect(readFileSync(join(cwd, "logs", "T_0.log"), "utf8")).toContain(
      "sent SIGUSR1\nraft-stress: still running 0.3 s after SIGUSR1: killed with all its " +
        "processes\n",
    );
    expect(await sleepers(1)).toBe(0);
    expect(stderr).toBe("");
  });

  it.runIf(hasSetsid)("kills processes that have started their own session", async () => {
    const { stdout } = await start([
      "--exec",
      `sh -c 'setsid sleep ${oddSeconds(2)} & sleep ${oddSeconds(2)}'`,
      "-n",
      "1",
      "-T",
      "400ms",
      "--grace",
      "200ms",
    ]);
    expect(stdout).toMatch(/0 passed, 1 failed$/);
    expect(await sleepers(2)).toBe(0);
  });
});

it("--keep-hung lets a run continue for a debugger, and prints its process id", async () => {
  const child = start(["--exec", "sleep 1000", "T", "-n", "1", "-T", "300ms", "--keep-hung"]);
  const pid = await new Promise<number>((resolve) => {
    child.stderr.on("data", (data) => {
      // After twice the limit, the timeout has been detected.
      for (const [, seconds, found] of String(data).matchAll(/after (\S+) s.*pid (\d+)/g))
        if (Number(seconds) >= 0.6) resolve(Number(found));
    });
  });
  process.kill(pid);
  const { stdout, exitCode } = await child;
  expect(exitCode).toBe(1);
  expect(stdout).toContain("it was left alone (--keep-hung)");
});

describe("a run that ends", () => {
  it("leaves no process in its group behind, which is reported", async () => {
    const { stderr, exitCode } = await start([
      "--exec",
      `sh -c 'trap "" TERM; sleep ${oddSeconds(3)} &'`,
      "-n",
      "3",
      "-p",
      "2",
    ]);
    expect(exitCode).toBe(0);
    expect(stderr).toBe("raft-stress: 3 runs have left processes behind, which were ended");
    expect(await sleepers(3)).toBe(0);
  });

  it.runIf(hasSetsid)("leaves no process in another session behind", async () => {
    const { stderr } = await start([
      "--exec",
      `sh -c 'setsid sleep ${oddSeconds(4)} & sleep 0.1'`,
      "-n",
      "2",
    ]);
    expect(stderr).toBe("raft-stress: 2 runs have left processes behind, which were ended");
    expect(await sleepers(4)).toBe(0);
  });
});

describe("a command that is interrupted while external tests run", () => {
  /**
   * Returns a command whose first run fails at once. The other runs have a child that ignores
   * signals, on Linux in a separate session.
   */
  const script = (tag: number) => {
    const child =
      `${hasSetsid ? "setsid " : ""}sh -c "trap \\"\\" HUP INT QUIT TERM; sleep ` +
      `${oddSeconds(tag)}; sleep ${oddSeconds(tag)}"`;
    return (
      `sh -c 'test {iter} -eq 0 && exit 1; trap "" HUP INT QUIT TERM; ${child} & sleep ` +
      `${oddSeconds(tag)}; sleep ${oddSeconds(tag)}'`
    );
  };

  it.each([
    ["SIGINT", 130, 5],
    ["SIGTERM", 143, 6],
    ["SIGHUP", 129, 7],
  ] as const)(
    "by %s prints the table, exits %i without waiting for --grace, and leaves no process behind",
    async (signal, status, tag) => {
      const cwd = newDirectory();
      const args = ["--exec", script(tag), "T", "-n", "50", "-p", "4", "-o", "logs"];
      const child = start([...args, "--grace", "10m"], { cwd });
      await until(async () => (await sleepers(tag)) >= 6);
      child.kill(signal);
      const { exitCode, stdout, stderr } = await child;
      expect(exitCode).toBe(status);
      for (const line of stderr.split("\n").filter((text) => text !== ""))
        expect(line).toMatch(/^interrupted after \d+\.\d s: T, iteration \d+, seed /);
      expect(stdout).toContain("(interrupted)");
      expect(stdout).toMatch(/\n0 passed, 1 failed$/);
      expect(await sleepers(tag)).toBe(0);
      expect(readdirSync(join(cwd, "logs")).toSorted()).toEqual(["T_0.log", "runs.json"]);
      expect(readFileSync(join(cwd, "logs", "T_0.log"), "utf8")).toMatch(
        /^raft-stress log, format 1\n.*\n\n/s,
      );
    },
  );

  it("does not count a run that the same signal has ended", async () => {
    const args = ["--exec", "sh -c 'test {iter} -eq 0 || kill $$'", "-n", "5"];
    const { stdout, exitCode } = await start(args, { env: signalAfterRun });
    expect(exitCode).toBe(143);
    expect(stdout).toMatch(/\n1 passed, 0 failed$/);
  });

  it("a second time ends at once, and leaves no process behind", async () => {
    const child = start(["--exec", script(8), "T", "-n", "50", "-p", "4"]);
    await until(async () => (await sleepers(8)) >= 6);
    child.kill("SIGINT");
    await sleep(50);
    child.kill("SIGINT");
    expect((await child).exitCode).toBe(130);
    expect(await sleepers(8)).toBe(0);
  });
});
