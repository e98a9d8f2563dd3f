// Tests time limits and interrupts. They must leave no process behind and no incomplete log.

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import {
  environment,
  printed,
  runLines,
  secondSignal,
  signalAfterRun,
  start,
  until,
  waitForRun,
} from "../../support/command.ts";

/** Returns a number of seconds that no other test sleeps, to find the processes of a test. */
const oddSeconds = (tag: number) => `${4000 + tag}.${process.pid}`;

/** Returns the command lines that contain `sleep` for `oddSeconds(tag)`, also those of shells. */
async function processesOf(tag: number): Promise<readonly string[]> {
  const { execa } = await import("execa");
  const { stdout } = await execa("ps", ["-A", "-o", "args="], { env: environment });
  return stdout.split("\n").filter((line) => line.includes(`sleep ${oddSeconds(tag)}`));
}

/** A killed process needs a processor to end. One that was left behind sleeps for an hour. */
const allEnded = (tag: number) => until(async () => (await processesOf(tag)).length === 0);

/** Returns a script that ends when its `sleep` runs in another session. */
const sleepInSession = (tag: number) =>
  `setsid sleep ${oddSeconds(tag)} & until grep -q ^sleep /proc/$!/cmdline; do sleep 0.02; done`;

describe.runIf(has("coreutils", "ps"))("-T", () => {
  it("sends the signal that prints a test's stacks, waits, then kills the group", async () => {
    const cwd = newDirectory();
    const polite =
      'trap "echo the stacks; exit 9" QUIT; echo begun; : > ready; while :; do sleep 0.05; done';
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
        "30s",
        "--json",
        "-",
        "-o",
        "logs",
      ],
      { cwd, env: waitForRun },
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
      `trap "" HUP INT QUIT TERM USR1; : > ready; sh -c "sleep ${oddSeconds(1)}" & sleep ` +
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
    const { stdout, stderr } = await start(["--exec", `sh -c '${stubborn}'`, ...args], {
      cwd,
      env: waitForRun,
    });
    expect(stdout).toContain("\nstill running after 300ms (--timeout); ");
    expect(stdout).toContain("; SIGUSR1 did not end it within 300ms, it was killed");
    expect(readFileSync(join(cwd, "logs", "T_0.log"), "utf8")).toContain(
      "sent SIGUSR1\nraft-stress: still running 0.3 s after SIGUSR1: killed with all its " +
        "processes\n",
    );
    await allEnded(1);
    expect(stderr).toBe("");
  });

  it.runIf(has("linux"))("kills processes that have started their own session", async () => {
    const script = `sh -c '${sleepInSession(2)}; : > ready; sleep ${oddSeconds(2)}'`;
    const args = ["--exec", script, "-n", "1", "-T", "400ms", "--grace", "200ms"];
    const { stdout } = await start(args, { env: waitForRun });
    expect(stdout).toMatch(/0 passed, 1 failed$/);
    await allEnded(2);
  });
});

it.runIf(has("coreutils", "ps"))(
  "--keep-hung lets a run continue for a debugger, and prints its process id",
  async () => {
    const child = start(["--exec", "sleep 1000", "T", "-n", "1", "-T", "300ms", "--keep-hung"]);
    const [, pid, log] = await printed(child, /pid (\d+), log so far: (.+)\n/);
    await until(() => readFileSync(log!, "utf8").includes("left alone"));
    process.kill(Number(pid));
    const { stdout, exitCode } = await child;
    expect(exitCode).toBe(1);
    expect(stdout).toContain("it was left alone (--keep-hung)");
  },
);

describe.runIf(has("coreutils", "ps"))("a run that ends", () => {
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
    expect(stderr).toMatch(
      /^raft-stress: 3 runs have left processes .* killed \(.* --seed \w{16} -n 1\)$/,
    );
    await allEnded(3);
  });

  it.runIf(has("linux"))("leaves no process in another session behind", async () => {
    const { stderr } = await start(["--exec", `sh -c '${sleepInSession(4)}'`, "-n", "2"]);
    expect(stderr).toMatch(
      /^raft-stress: 2 runs have left processes .* killed \(.* --seed \w{16} -n 1\)$/,
    );
    await allEnded(4);
  });
});

describe.runIf(has("coreutils", "ps"))(
  "a command that is interrupted while external tests run",
  () => {
    /**
     * Returns a command whose first run fails at once. The other runs have a child that ignores
     * signals, on Linux in a separate session.
     */
    const script = (tag: number) => {
      const child =
        `${has("linux") ? "setsid " : ""}sh -c "trap \\"\\" HUP INT QUIT TERM; sleep ` +
        `${oddSeconds(tag)}; sleep ${oddSeconds(tag)}"`;
      return (
        `sh -c 'test {iter} -eq 0 && exit 1; trap "" HUP INT QUIT TERM; ${child} & sleep ` +
        `${oddSeconds(tag)}; sleep ${oddSeconds(tag)}'`
      );
    };

    /** Waits for four runs and their children. The last starts after the first run was counted. */
    const allSleep = (tag: number) =>
      until(
        async () => (await processesOf(tag)).filter((line) => /^sleep/.test(line)).length === 8,
      );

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
        await allSleep(tag);
        child.kill(signal);
        const { exitCode, stdout, stderr } = await child;
        expect(exitCode).toBe(status);
        for (const line of stderr.split("\n").filter((text) => text !== ""))
          expect(line).toMatch(/^interrupted after \d+\.\d s: T, iteration \d+, seed /);
        expect(stdout).toContain("(interrupted)");
        expect(stdout).toMatch(/\n0 passed, 1 failed$/);
        await allEnded(tag);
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
      expect(stdout).toMatch(/\n1 passed, 0 failed, but no pass: status 143$/);
    });

    it("a second time ends at once, and leaves no process behind", async () => {
      const child = start(["--exec", script(8), "T", "-n", "50", "-p", "4"], { env: secondSignal });
      await allSleep(8);
      child.kill("SIGINT");
      expect((await child).exitCode).toBe(130);
      await allEnded(8);
    });
  },
);
