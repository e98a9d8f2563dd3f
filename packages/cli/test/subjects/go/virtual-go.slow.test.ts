// Tests the --go option on the virtual clock. Output, logs and exit codes are those of real time.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { bin, environment, runLines, signalAfterRun, start } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { standalone } from "../../support/standalone.ts";

const hasGo = has("go");
const outcomes = fileURLToPath(new URL("../../../../go/test/fixtures/outcomes", import.meta.url));
const lastLine = (stdout: string) => stdout.split("\n").at(-1);

describe.skipIf(!hasGo)("--go on the virtual clock", () => {
  it("distinguishes the ways in which a run ends, keeps logs, replays from a log", async () => {
    const cwd = newDirectory();
    const names = [
      "TestSleepsAnHour",
      "TestFails",
      "TestSkips",
      "TestPanics",
      "TestDeadlock",
      "TestHangsBesideATicker",
      "TestWaitsForAClient",
      "TestFiles",
    ];
    const args = [
      "--go",
      outcomes,
      ...names,
      "-n",
      "1",
      "-p",
      "2",
      "--json",
      "-",
      "-o",
      "logs",
      "-q",
    ];
    const { stdout, exitCode } = await execute(args, { cwd });
    expect(exitCode).toBe(1);
    const runs = runLines(stdout) as unknown as readonly {
      readonly test: string;
      readonly outcome: string;
      readonly kind?: string;
      readonly cause?: string;
      readonly traceHash: string;
      readonly log: string;
    }[];
    expect(
      Object.fromEntries(
        runs.map(({ test, outcome, kind, cause }) => [test, [outcome, kind, cause]]),
      ),
    ).toEqual({
      TestSleepsAnHour: ["pass", undefined, undefined],
      TestFails: [
        "fail",
        "failed",
        expect.stringMatching(/^outcomes_test\.go:\d+: three is not four$/),
      ],
      TestSkips: ["skip", undefined, undefined],
      TestPanics: [
        "crash",
        "panic",
        expect.stringMatching(/^panic: no way out in outcomes\.TestPanics/),
      ],
      TestDeadlock: [
        "stuck",
        "deadlock",
        expect.stringMatching(
          /^deadlock: all goroutines .*, the test waits \(.*\) in outcomes\.TestDeadlock \(/,
        ),
      ],
      TestHangsBesideATicker: [
        "timeout",
        "timeout",
        expect.stringMatching(
          /^still running after 10m of .*, the test waits \(select.*\) in outcomes\.TestHangs/,
        ),
      ],
      TestWaitsForAClient: [
        "stuck",
        "deadlock",
        expect.stringMatching(/ in outcomes\.TestWaitsFor/),
      ],
      TestFiles: ["fail", "failed", expect.any(String)],
    });
    expect(runs.every(({ traceHash }) => /^[0-9a-f]{16}$/.test(traceHash))).toBe(true);
    const logOf = (test: string) => join(cwd, runs.find((run) => run.test === test)!.log);
    const log = readFileSync(logOf("TestDeadlock"), "utf8");
    expect(log).toMatch(/\nclock: virtual\n[\s\S]*\n\n[\s\S]*\ngoroutine \d+ \[sync\.Mutex\.Lock/);
    expect(existsSync(join(logOf("TestFiles").replace(/log$/, "artifacts"), "left-by-a-run"))).toBe(
      true,
    );
    const replayed = await execute(["replay", logOf("TestFails")], { cwd });
    expect(replayed.stdout).toMatch(
      /\nThe same run as in the log: trace hash [0-9a-f]{16}, \d+ events\n/,
    );
    expect(replayed.stdout).toMatch(/\n0 passed, 1 failed$/);
  });

  it.runIf(has("linux"))("passes what passes on a real machine", async () => {
    const args = [
      "--go",
      standalone("packages/go/test/fixtures/machine"),
      "-p",
      "2",
      "--json",
      "-",
    ];
    const options = { env: { MACHINE_MODE: "given", MACHINE_SIZE: "small" } };
    const real = await execute([...args, "-n", "1", "--clock", "real"], options);
    const count = scaled(2);
    const virtual = await execute([...args, "-n", `${count}`, "--check-determinism"], options);
    const runs = runLines(virtual.stdout);
    expect(runs.filter(({ outcome }) => outcome !== "pass")).toEqual([]);
    expect([real.exitCode, virtual.exitCode]).toEqual([0, 0]);
    expect(runs).toHaveLength(count * runLines(real.stdout).length);
    for (const { test, traceHash } of runs)
      expect(Boolean(traceHash), test).toBe(!test.startsWith("TestReal"));
    expect(virtual.stderr).toMatch(/compiling again for real time, because TestReal/);
    expect(virtual.stderr).toMatch(
      /a real socket \(network_test\.go:\d+ in \S+\): TestRealSocketAsFile/,
    );
  });

  it.runIf(has("linux"))("reports too few descriptors in a sentence", async () => {
    const args = ["--go", outcomes, "TestSleepsAnHour", "-n", "99", "-p", "99", "-q"];
    const limited = ["-c", 'ulimit -n 50; exec "$@"', "sh", process.execPath, bin, ...args];
    const options = { cwd: newDirectory(), env: environment, reject: false };
    const { stderr, exitCode } = await execa("sh", limited, options);
    expect(stderr).toMatch(/^raft-stress: a run could not be made: too many open files[^\n]*$/);
    expect([3, 74]).toContain(exitCode);
  });

  it("compiles again when an embedded file has changed", async () => {
    const cwd = project({
      "go.mod": "module example.org/embeds\n\ngo 1.20\n",
      "embeds_test.go": `package embeds

import (
	_ "embed"
	"testing"
)

//go:embed text
var text string

func TestPrints(t *testing.T) { t.Fatal(text) }
`,
    });
    for (const text of ["the old text", "the new text"]) {
      writeFileSync(join(cwd, "text"), text);
      const { stdout } = await execute(["--go", "TestPrints", "-n", "1"], {
        cwd,
      });
      expect(stdout).toContain(text);
    }
  });

  it("names the signal that ended a run, unless it also ended the command", async () => {
    const cwd = project({
      "go.mod": "module example.org/signals\n\ngo 1.20\n",
      "signals_test.go": `package signals

import (
	"os"
	"syscall"
	"testing"
)

func TestKilled(t *testing.T) {
	syscall.Kill(os.Getpid(), syscall.SIGKILL)
}

func TestTerminated(t *testing.T) {
	syscall.Kill(os.Getpid(), syscall.SIGTERM)
}
`,
    });
    const run = (name: string, env = {}) => start(["--go", ".", name, "-n", "2"], { cwd, env });
    expect((await run("TestKilled")).stdout).toMatch(
      /\nkilled by SIGKILL \[2 runs\]\n[\s\S]*, 2 failed$/,
    );
    const interrupted = await run("TestTerminated", signalAfterRun);
    expect(interrupted.exitCode).toBe(143);
    expect(lastLine(interrupted.stdout)).toBe("0 passed, 0 failed, but no pass: status 143");
  });

  it.each(["labrpc", "../labrpc"])("runs a lab without go.mod that imports %s", async (path) => {
    const cwd = project({
      "src/labrpc/labrpc.go": "package labrpc\n\nconst Servers = 3\n",
      "src/raft/raft_test.go": `package raft

import "testing"
import "${path}"

func TestServers(t *testing.T) { t.Fatal(labrpc.Servers, "servers") }
`,
    });
    const { stdout } = await execute(["--go", "src/raft", "-n", "1"], { cwd });
    expect(stdout).toContain("raft_test.go:6: 3 servers");
  });

  it("does not fail a test because the simulated machine is slow", async () => {
    const cwd = project({
      "go.mod": "module example.org/busy\n\ngo 1.20\n",
      "busy_test.go": `package busy

import (
	"testing"
	"time"
)

var kept []byte

// Allocates 100 MB, which takes half a second at the usual speed.
func work(t *testing.T, limit time.Duration, message string) {
	start := time.Now()
	for i := 0; i < 100_000; i++ {
		kept = make([]byte, 1000)
	}
	if time.Since(start) > limit {
		t.Fatal(message)
	}
}

func TestInTime(t *testing.T)  { work(t, 200*time.Millisecond, "timed out") }
func TestTooLate(t *testing.T) { work(t, 20*time.Millisecond, "timed out") }
// The words of its message do not matter.
func TestWrong(t *testing.T)   { work(t, 200*time.Millisecond, "wrong value") }
`,
    });
    const args = ["--go", ".", "-n", "1", "--json", "-"];
    const { stdout } = await execute(args, { cwd });
    expect(runLines(stdout).map(({ test, outcome }) => `${test} ${outcome}`)).toEqual([
      "TestInTime pass",
      "TestTooLate fail",
      "TestWrong pass",
    ]);
  });

  it("selects subtests by name, always prints findings of go vet, and ends loops", async () => {
    const cwd = project({
      "go.mod": "module example.org/parts\n\ngo 1.20\n",
      "parts_test.go": `package parts

import (
	"testing"
	"time"
)

func TestParts(t *testing.T) {
	t.Run("Good (+1)", func(t *testing.T) {})
	t.Run("Bad", func(t *testing.T) { t.Fatalf("%d", "no") })
}

func TestPolls(t *testing.T) {
	for {
		if time.Now().IsZero() {
			return
		}
	}
}
`,
    });
    const run = (name: string) => execute(["--go", ".", name, "-n", "1"], { cwd });
    const [good, bad] = [await run("TestParts/Good_(+1)"), await run("TestParts/Bad")];
    expect(lastLine(good.stdout)).toBe("1 passed, 0 failed, but no pass: status 74");
    expect(lastLine(bad.stdout)).toBe("0 passed, 1 failed");
    for (const { stderr } of [good, bad])
      expect(stderr).toMatch(/parts_test\.go:10:\d+: .* %d .*\n.* fails on the findings of go vet/);

    const polls = await execute(["--go", ".", "TestPolls", "-n", "1", "-T", "5s"], { cwd });
    expect(polls.stdout).toMatch(
      /\nstill running after 5s of virtual time .* in parts\.TestPolls\s/,
    );
  });
});
