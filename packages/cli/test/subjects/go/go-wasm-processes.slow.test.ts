// Tests that start processes, on WebAssembly. go-processes.slow.test.ts has the native engine's.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { faultyLab } from "../../../../go/test/support/faulty-lab.ts";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { asOnMac, runLines, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const fixture = fileOf("packages/go/test/fixtures/portable");

async function run(args: readonly string[], engine = ["--engine", "wasm"]) {
  const cwd = newDirectory();
  const result = await execute(["--go", fixture, ...engine, ...args, "--json", "-"], { cwd });
  return { ...result, cwd, runs: runLines(result.stdout) };
}

const withoutLines = (text = "") => text.replace(/:\d+/g, "");

describe.runIf(has("go"))("processes on WebAssembly", () => {
  it("behave as expected, and repeat from their seed", async () => {
    const tests = ["TestOk", "TestClockAdvances", "TestAllocationTakesTime", "TestBusyServers"];
    const { runs } = await run([...tests, "-n", `${scaled(1)}`, "--check-determinism"]);
    expect(runs.filter(({ outcome, traceHash }) => outcome !== "pass" || !traceHash)).toEqual([]);
    expect(runs).toHaveLength(scaled(1) * 8);
  });

  it.runIf(has("linux"))("are tested for what a real machine does", async () => {
    const { runs } = await run(["TestOk", "-n", "1"], ["--clock", "real"]);
    expect(runs.map(({ outcome }) => outcome)).toEqual(Array(5).fill("pass"));
  });

  it("are named with their line when they crash or are stuck", async () => {
    const server = "in serverd (process 1)";
    const expected = {
      TestPanic: `panic: assignment to entry in nil map in main.main (main.go), ${server}`,
      TestFatal: `unexpected index 10 in main.main (main.go), ${server}`,
      TestUnlock: `fatal error: sync: unlock of unlocked mutex in main.main (main.go), ${server}`,
      TestDeadlock:
        "deadlock: main.(*server).handle (main.go) waits (chan send) with the lock that it took " +
        `at main.go, ${server}`,
      TestLoop: `busy loop in main.main (main.go), ${server}`,
    };
    const { runs, cwd } = await run([...Object.keys(expected), "-n", "1", "-T", "5s"]);
    const reasons = runs.map(({ test, reason }) => [test, withoutLines(reason)]);
    expect(Object.fromEntries(reasons)).toEqual(expected);
    const { log } = runs.find(({ test }) => test === "TestLoop")!;
    expect(readFileSync(join(cwd, log!), "utf8")).toContain("\n--- STACKS: process 1: bin/serverd");
  });

  it.runIf(has("linux"))("use real time for more memory or a deeper stack", async () => {
    const { runs, stderr } = await run(["TestMemory", "TestRecurse", "-n", "1"]);
    expect(stderr).toContain("the test needs more than 1 GB of memory: TestMemory");
    expect(stderr).toContain("the test needs a deeper stack than WebAssembly has: TestRecurse");
    // This recursion has no end.
    expect(runs.map(({ outcome }) => outcome === "pass")).toEqual([true, false]);
  });

  it.runIf(has("linux"))("use real time for anything else, and say why", async () => {
    const { runs, stderr } = await run(["TestReal", "TestFailsBeforeRealTime", "-n", "1"]);
    const reasons = withoutLines(stderr).matchAll(
      /the test (.*) \(portable_test.go in portable\)/g,
    );
    expect([...reasons].map(([, reason]) => reason).sort()).toEqual([
      "may start programs, and sets a deadline on a socket",
      "may start programs, and uses a tcp socket",
      "runs sh",
      "sends a signal, other than SIGKILL to a program that it has started",
      "starts its own binary",
      "uses a pipe",
    ]);
    expect(runs.filter(({ outcome }) => outcome !== "pass")).toMatchObject([
      { test: "TestFailsBeforeRealTime" },
    ]);
    expect(runs).toHaveLength(7);
  });

  it("name the line that needs real time before the first test", async () => {
    const env = { PIPE_AT_START: "1" };
    const { stderr } = await execute(["--go", fixture, "--engine", "wasm"], { env });
    expect(withoutLines(stderr)).toContain("package uses a pipe (portable_test.go in portable)");
  });
});

describe.runIf(has("linux", "go"))("a lab with processes, on a Mac", () => {
  const runLab = (BUG: string, args: readonly string[], cwd = newDirectory()) =>
    start(args, { cwd, env: { ...asOnMac, BUG } });
  const lab = () => ["--go", join(faultyLab(), "processes"), "-p", "2"];

  it("is simulated by default", async () => {
    const args = [...lab(), "3A", "-n", "1", "--check-determinism"];
    const { stdout, stderr } = await runLab("none", args);
    expect(stdout).toMatch(/; \d+ invariants checked\n(?:.*\n)*1 passed, 0 failed/);
    expect(stderr).toContain("the tests run as WebAssembly");
  });

  it("shows a planted bug in the report, in logs and in a replay", async () => {
    const cwd = newDirectory();
    const args = [...lab(), "3A", "-n", "100", "--seed", "1", "--bail", "-o", "out"];
    const { stdout } = await runLab("two-votes", args, cwd);
    expect(stdout).toMatch(
      /\nOne Vote per Term is violated.*granted its vote.*\s+\S*election\.go:\d+\n/s,
    );
    const log = /^ {2}log: +(\S+)/m.exec(stdout)![1]!;
    const writes = await runLab("two-votes", ["logs", log, "--field", "votedFor"], cwd);
    expect(writes.stdout).toMatch(/S\d.* rf\.votedFor = \d.*election\.go:\d+/);
    const replayed = await runLab("two-votes", ["replay", log], cwd);
    expect(replayed.stdout).toContain("The same run as in the log");
  });
});
