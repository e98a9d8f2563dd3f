// Tests --go with tests that start processes.
import {
  cpSync,
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { runnableTests } from "@raft-stress/engine/arguments";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { runLines, start, until } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { openedPackage } from "../../support/opened-package.ts";

const fixture = fileURLToPath(new URL("../../../../go/test/fixtures/processes", import.meta.url));

const run = (args: readonly string[], options = {}) =>
  execute(["--go", fixture, "-p", "2", ...args], options);

/** Returns the processes that work below a folder. */
function processesIn(folder: string): readonly string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder);
    } catch {
      return false;
    }
  });
}

describe.runIf(has("linux", "go"))("processes", () => {
  it("behave as on a real machine, and repeat from their seed", async () => {
    const virtual = await run([
      "TestOk",
      "-n",
      `${scaled(2)}`,
      "--check-determinism",
      "--json",
      "-",
    ]);
    const runs = runLines(virtual.stdout);
    expect(runs.filter(({ outcome, traceHash }) => outcome !== "pass" || !traceHash)).toEqual([]);
    const real = await run(["TestOk", "-n", "1", "--clock", "real", "--json", "-"]);
    expect(runLines(real.stdout).map(({ outcome }) => outcome)).toEqual(Array(9).fill("pass"));
    expect(runs).toHaveLength(scaled(2) * 9);
    expect(existsSync(join(fixture, "bin"))).toBe(false);
  });

  describe("suffer the faults of their machines' network and disk", () => {
    const directory = join(fixture, "../crashes");
    const crashes = openedPackage(() => directory);
    const runOnce = (test: string) => crashes.run("", { test, timeoutMs: 7_200_000 });
    /** It starts hundreds of processes. The other tests of disks show that power losses repeat. */
    const longest = "TestPowerLossLeavesWhatADiskMay";

    it(longest, async () => {
      const { outcome, text } = await runOnce(longest);
      expect(outcome, text).toBe("pass");
    });

    const others = runnableTests(directory).filter((test) => test !== longest);

    it.each(others)("%s, which repeats", async (test) => {
      const { outcome, text, run } = await runOnce(test);
      expect(outcome, text).toBe("pass");
      const { traceHash, outputHash } = run;
      expect(traceHash).toBeDefined();
      expect((await runOnce(test)).run).toMatchObject({ traceHash, outputHash });
    });
  });

  it("use real time beside a foreign program, and say why", async () => {
    const { stderr, exitCode } = await run(["TestRealForeign", "-n", "1"]);
    expect(stderr.replace(/:\d+/g, "")).toContain(
      "in real time, because the test starts servers and runs sh, which is outside the " +
        "module (roles_test.go in example.org/processes): TestRealForeign",
    );
    expect(exitCode).toBe(0);
  });

  it("are named with their place when they crash or are stuck", async () => {
    const names = ["TestPanic", "TestFatal", "TestDeadlock", "TestLoop", "TestHang"];
    const cwd = newDirectory();
    const { stdout } = await run([...names, "-n", "1", "-T", "5s", "--json", "-"], { cwd });
    const runs = runLines(stdout);
    const general = (text = "") => text.replace(/(?::|func)\d+/g, "");
    const [own, first] = ["processes.init. (roles_test.go)", "in go.test (process 1)"];
    expect(Object.fromEntries(runs.map(({ test, reason }) => [test, general(reason)]))).toEqual({
      TestDeadlock:
        "deadlock: processes.(*server).handle (roles_test.go) waits (chan send) with the lock " +
        `that it took at roles_test.go, ${first}`,
      TestFatal: `unexpected index 10 in ${own}, ${first}`,
      TestHang: expect.stringMatching(/^still running after 5s .* in processes\.TestHang /),
      TestLoop: `busy loop in ${own}, ${first}`,
      TestPanic: `panic: assignment to entry in nil map in ${own}, ${first}`,
    });
    const log = readFileSync(join(cwd, runs.find(({ test }) => test === "TestHang")!.log!), "utf8");
    expect(log).toMatch(/\nready\n[\s\S]*\n--- STACKS: process 1: .*\n\ngoroutine 1 \[sleep/);
  });

  it("share the memory of a run, and need real time if that is not enough", async () => {
    const { stderr } = await run(["TestMemory", "-n", "1", "-T", "5s"]);
    expect(stderr).toContain("in real time, because the test needs more than 2 GB of memory");
  });

  it.runIf(has("cc"))("report their data races", async () => {
    const { stdout } = await run(["TestRace", "TestOrderedByEcho", "-r", "-n", "1"]);
    expect(stdout).toMatch(/TestOrderedByEcho +│ +0 │ +1 │/);
    expect(stdout).toMatch(
      /\ndata race in .*\(roles_test\.go:\d+\) and\s.*\(roles_test\.go:\d+\)/s,
    );
  });

  it.each(["SIGKILL", "SIGINT"] as const)("end with the command at %s", async (signal) => {
    const TMPDIR = newDirectory();
    const MARK = join(TMPDIR, "mark");
    const command = start(["--go", fixture, "TestSpin", "-n", "1", "-p", "2"], {
      env: { TMPDIR, MARK },
    });
    await until(() => existsSync(MARK) && processesIn(TMPDIR).length === 5);
    command.kill(signal);
    await command;
    await until(() => processesIn(TMPDIR).length === 0);
  });

  it.each(["virtual", "real"])("are never old binaries, with --clock %s", async (clock) => {
    const cwd = newDirectory();
    cpSync(fixture, cwd, { recursive: true });
    const source = join(cwd, "cmd/namedd/main.go");
    const today = readFileSync(source, "utf8");
    writeFileSync(source, today.replace("today", "yesterday"));
    await execa("go", ["build", "-o", "bin/namedd", "./cmd/namedd"], { cwd });
    writeFileSync(source, today);
    const args = ["--go", ".", "TestOkMissingBinary", "-n", "1", "--clock", clock];
    const { stderr, exitCode } = await start(args, { cwd });
    expect(exitCode).toBe(0);
    expect(stderr).toMatch(/the tests used \S*namedd as built from the current sources/);
    expect((await execa(join(cwd, "bin/namedd"))).stdout).toBe("yesterday");
  });

  it("of a lab are checked for the invariants of Raft", async () => {
    const lab = join(faultyLab(), "processes");
    const runLab = (BUG: string, ...args: string[]) =>
      execute(["--go", lab, "-p", "2", ...args], { env: { BUG } });
    const correct = await runLab("none", "-n", "1", "--check-determinism");
    expect(correct.stdout).toMatch(/; 15 invariants checked\n(.*\n)*3 passed, 0 failed$/);
    const { stdout } = await runLab("two-votes", "3A", "-n", "100", "-x");
    expect(stdout).toMatch(
      /\nOne Vote per Term is violated.*granted its vote.*\s+\S*election\.go:\d+\n/s,
    );
  });
});
