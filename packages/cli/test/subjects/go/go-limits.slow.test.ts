// Tests Go tests that reach a limit, or leave odd things behind.

import { cpSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { compileTests, GoRunner } from "@raft-stress/go";
import { execa } from "execa";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { BaseRunner } from "../../../../engine/src/run/base-runner.ts";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { testKinds } from "../../../src/go-workers/test-kinds.ts";
import { bin, environment, logsIn, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

const source = `package limits

import (
	"fmt"
	"os"
	"sync"
	"testing"
)

func TestPrintsForEver(t *testing.T) {
	for {
		fmt.Printf("%60000s\\n", "waiting")
	}
}

func TestFailsEarly(t *testing.T) {
	t.Error("early")
	fmt.Printf("%900000s\\n%900000s\\n", "a", "b")
}

func TestSubtestFailsBeforeHang(t *testing.T) {
	t.Run("first", func(t *testing.T) { t.Error("wrong sum") })
	<-make(chan int)
}

func TestControlBytes(t *testing.T) {
	println("\\x01printed")
	os.Stderr.WriteString("\\x05written\\n")
	panic("\\x01panicked")
}

func TestNodes(t *testing.T) {
	for _, node := range []string{"a", "b"} {
		os.Mkdir(node, 0o755)
		os.WriteFile(node+"/wal", []byte(node), 0o644)
	}
	t.Fatal("secret of length", len(os.Getenv("PIN")))
}

var work [1]int

func TestPasses(t *testing.T) {}

func TestRace(t *testing.T) {
	var done sync.WaitGroup
	done.Add(1)
	go func() { work[0]++; done.Done() }()
	work[0]++
	done.Wait()
}
`;

/** WebAssembly cannot run a package with this file. */
const children = `package limits

import (
	"os"
	"os/exec"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	if os.Getenv("IS_CHILD") != "" {
		time.Sleep(time.Minute)
		return
	}
	os.Exit(m.Run())
}

func TestChildren(t *testing.T) {
	for i := 0; i < 100; i++ {
		child := exec.Command(os.Args[0])
		child.Env = append(os.Environ(), "IS_CHILD=1")
		child.StdoutPipe()
		if err := child.Start(); err != nil {
			t.Fatal(err)
		}
	}
}
`;

describe.runIf(has("linux", "go"))("--go", () => {
  const folder = project({ "go.mod": "module limits\n\ngo 1.20\n", "limits_test.go": source });

  async function run(args: readonly string[], env = {}) {
    const out = join(newDirectory(), "out");
    const all = ["--go", ".", "-n", "1", "-o", out, ...args];
    const result = await execute(all, { cwd: folder, env });
    return { ...result, out, logs: logsIn(out).map((name) => join(out, name)) };
  }

  it("ends a test that prints for ever, and keeps its log below the limit", async () => {
    const { stdout, logs, exitCode } = await run(["TestPrintsForEver", "--log-limit", "1MB"]);
    expect(stdout).toMatch(/printed more than 1 GB/);
    expect(statSync(logs[0]!).size).toBeLessThan(1.2e6);
    expect(exitCode).toBe(1);
  });

  it("names files by their real paths in a long output", async () => {
    const { stdout, logs } = await run(["TestFailsEarly"]);
    expect(stdout).toMatch(/^limits_test.go:\d+: early$/m);
    expect(stdout + readFileSync(logs[0]!, "utf8")).not.toContain("/proc/self");
  });

  it.each(["native", "wasm"])("keeps output that begins with any byte (%s)", async (engine) => {
    const { logs, stderr } = await run(["TestControlBytes", "--engine", engine]);
    const log = readFileSync(logs[0]!, "utf8");
    for (const text of ["\x01printed", "\x05written", "\x01panicked"]) expect(log).toContain(text);
    expect(stderr).not.toContain("fault");
  });

  it("keeps the folders of a run's files, and one fingerprint of a variable", async () => {
    const { logs } = await run(["TestNodes", "-n", "3"], { PIN: "738291" });
    const files = logs[0]!.replace(/\.log$/, ".artifacts");
    const wals = readdirSync(files, { recursive: true, encoding: "utf8" }).filter((path) =>
      path.endsWith("wal"),
    );
    expect(wals.map((path) => readFileSync(join(files, path), "utf8")).sort()).toEqual(["a", "b"]);
    const fingerprints = logs.map((log) => /PIN\W+\w+/.exec(readFileSync(log, "utf8"))![0]);
    expect([fingerprints.length, new Set(fingerprints).size]).toEqual([3, 1]);
  });

  it("repeats a log of WebAssembly in another folder", async () => {
    const { logs } = await run(["TestControlBytes", "--engine", "wasm"]);
    const cwd = newDirectory();
    cpSync(folder, cwd, { recursive: true });
    const log = readFileSync(logs[0]!, "utf8").replace(/^directory: .*/m, `directory: ${cwd}`);
    writeFileSync(join(cwd, "moved.log"), log);
    const { stdout } = await execute(["replay", "moved.log"], { cwd });
    expect(stdout).toMatch(/^The same run as in the log/m);
  });

  it.runIf(has("coreutils"))("does not blame a test for a limit of descriptors", async () => {
    const cwd = project({ "go.mod": "module limits\n\ngo 1.20\n", "limits_test.go": children });
    await execute(["list", "--go", "."], { cwd });
    const command = [process.execPath, bin, "--go", ".", "TestChildren", "-n", "1", "-p", "1"];
    const { stderr, exitCode } = await execa(
      "sh",
      ["-c", 'ulimit -n 64; exec "$@"', "-", ...command],
      {
        cwd,
        env: environment,
        reject: false,
      },
    );
    expect(stderr).toContain("ulimit -n");
    expect(exitCode).toBe(74);
  });

  describe.runIf(has("cc"))("with -r", () => {
    it("takes a run that uses up its CPU time for a hang, and keeps the detector", async () => {
      const request = { directory: folder, tags: undefined };
      const tests = await compileTests({ kinds: testKinds, ...request, race: true });
      const runner = new GoRunner({
        kinds: testKinds,
        ...request,
        tests,
        workers: 1,
        timeoutMs: 600_000,
      });
      const { run: runOnEngine } = BaseRunner.prototype;
      const engineRuns = vi.spyOn(BaseRunner.prototype, "run");
      onTestFinished(() => {
        engineRuns.mockRestore();
        return runner.close();
      });
      const outputFile = join(newDirectory(), "output");
      const job = { test: "TestPasses", seed: "0000000000000001", isHarsh: false, outputFile };
      /** Marks a run as stopped by the watchdog, and counts the runs for its verdict. */
      const runsForHang = async () => {
        engineRuns.mockClear().mockImplementationOnce(async function (this: BaseRunner, ...args) {
          return { ...(await runOnEngine.apply(this, args)), stopped: "busy", cpuMs: 1e6 };
        });
        const { stopped, ranWithoutRaceDetector } = await runner.run(job);
        expect([stopped, ranWithoutRaceDetector]).toEqual(["busy", undefined]);
        return engineRuns.mock.calls.length;
      };
      // It is compared with a run without the detector, unless the test has had a quick run.
      expect(await runsForHang()).toBe(2);
      await runner.run(job);
      expect(await runsForHang()).toBe(1);
    });

    it("causes no race when it shows the messages of a test that hangs", async () => {
      const { stdout } = await run(["TestSubtestFailsBeforeHang", "-r", "-n", "1"]);
      expect(stdout).toContain("wrong sum");
      expect(stdout).not.toContain("data race");
    });

    it("does not take a race for another run of its seed", async () => {
      const args = ["TestRace", "-r", "-n", "8", "--check-determinism", "--json", "-"];
      const outcomes = runLines((await run(args)).stdout).map(({ outcome }) => outcome);
      expect(outcomes).toEqual(Array(8).fill("fail"));
    });
  });
});
