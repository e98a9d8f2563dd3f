// Tests WebAssembly, the only virtual clock of macOS and Windows, and replays across engines.

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { compileTests, GoRunner } from "@raft-stress/go";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { scaled } from "../../../../../scripts/test-parameters.mjs";
import { runLimitMs } from "../../../../engine/src/run/runner.ts";
import { describeStopPosition } from "../../../../go/src/verdict/stopped.ts";
import { newDirectory, project } from "../../../../system/test/support/project.ts";
import { testKinds } from "../../../src/go-workers/test-kinds.ts";
import { logsIn, runLines, until } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

const path = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));
const outcomes = path("../../../../go/test/fixtures/outcomes");

const directory = project({
  "go.mod": "module busy\n\ngo 1.21\n",
  "busy_test.go": `package busy
    import "testing"
    var done bool
    func wait() { println("waits"); for !done {} }
    func TestBusy(t *testing.T) { go wait(); select {} }`,
  "clock_test.go": `package busy
    import ("sync"; "testing"; "time")
    func TestMorning(t *testing.T) { if time.Now().UTC().Hour() != 9 { t.Fail() } }
    func TestRelay(t *testing.T) {
      defer time.AfterFunc(time.Second, func() { t.Error("too slow") }).Stop()
      var group sync.WaitGroup
      for i := 0; i < 2; i++ {
        group.Add(1)
        go func() {
          defer group.Done()
          var own sync.Mutex
          for n := 0; n < 300000; n++ { own.Lock(); own.Unlock() }
        }()
      }
      group.Wait()
    }`,
});

describe.runIf(has("go"))("the engines of --go", () => {
  it("finds a deadlock as WebAssembly, and replays it on that engine", async () => {
    const cwd = newDirectory();
    const args = ["--go", outcomes, "--engine", "wasm", "TestDeadlock", "-n", "1", "-o", "logs"];
    const { stdout } = await execute([...args, "--stats"], { cwd });
    expect(stdout).toMatch(/\ndeadlock: .* in\s+outcomes\.TestDeadlock\s/);
    expect(stdout).toMatch(/replay: .* --engine wasm /);
    const log = join(cwd, "logs", logsIn(join(cwd, "logs"))[0]!);
    expect(readFileSync(log, "utf8")).toMatch(
      /\nengine: wasm\ngo: go1\.\S+ js\/wasm\nsimulation: [\da-f]{8}\n/,
    );
    expect((await execute(["replay", log], { cwd })).stdout).toContain(
      "The same run as in the log",
    );
  });

  it.each(["native", "wasm"])(
    "runs no other goroutine during a file operation: %s",
    async (engine) => {
      const args = ["--go", outcomes, "--engine", engine, "--schedules", "in-turn", "-n", "1"];
      const { stdout } = await execute([...args, "TestReadsInOneStep"], { cwd: newDirectory() });
      expect(stdout).toContain("1 passed, 0 failed");
    },
  );

  it("takes little virtual time for the scheduler's work on WebAssembly", async () => {
    const options = "--engine wasm --schedules plain --fast-machine -n 4 -p 1 --seed 1 --json -";
    const { stdout } = await execute(["--go", directory, "TestRelay", ...options.split(" ")]);
    expect(Math.max(...runLines(stdout).map(({ seconds }) => seconds))).toBeLessThan(0.02);
  });

  it("survives a stall before the standard library has started on WebAssembly", async () => {
    const stalls = ["--start-time", "9:05", "--schedules", "stalls", "-n", `${scaled(20)}`];
    const args = ["--go", directory, "TestMorning", "--engine", "wasm", "-p", "1", ...stalls];
    expect((await execute(args)).exitCode).toBe(0);
  });

  it.runIf(has("linux"))("takes the descriptor 400 for no shared file", async () => {
    const cwd = project({
      "go.mod": "module reopen\n\ngo 1.21\n",
      "reopen_test.go": `package reopen
        import ("os"; "testing")
        func TestReopen(t *testing.T) { t.Fatal(os.OpenFile("/proc/self/fd/400", os.O_RDWR, 0)) }`,
    });
    const args = ["--go", ".", "-n", "1", "--explain-budget", "0", "--no-report"];
    const { stdout } = await execute(args, { cwd });
    expect(stdout).toContain("0 passed, 1 failed");
    expect(stdout).not.toContain("A failed run wrote to");
  });

  it("lets time pass during file operations on WebAssembly", async () => {
    const args = ["--go", outcomes, "--engine", "wasm", "-n", "1", "TestWritesUntilATimerEnds"];
    expect((await execute(args, { cwd: newDirectory() })).stdout).toContain("1 passed, 0 failed");
  });

  it("says where a busy loop is when it stops a run on WebAssembly", async () => {
    const tests = await compileTests({
      kinds: testKinds,
      directory,
      tags: undefined,
      engine: "wasm",
    });
    const runner = new GoRunner({
      kinds: testKinds,
      tests,
      directory,
      tags: undefined,
      workers: 1,
      timeoutMs: 2 ** 31,
    });
    const stopped = async (stop: () => void) => {
      const outputFile = join(newDirectory(), "output");
      const seed = "5e1f09a7c3d2b481";
      const run = runner.run({ test: "TestBusy", seed, isHarsh: false, outputFile });
      await until(() => existsSync(outputFile) && readFileSync(outputFile).includes("waits"));
      stop();
      return run;
    };
    const timers = vi.spyOn(globalThis, "setTimeout");
    onTestFinished(() => timers.mockRestore());
    const overdue = await stopped(() =>
      timers.mock.calls.find(([, ms]) => ms === runLimitMs)![0](),
    );
    const late = await stopped(() => runner.stopLate());
    await runner.close();
    expect([overdue.stopped, late.stopped]).toEqual(["overdue", "late"]);
    for (const run of [overdue, late])
      expect(describeStopPosition("TestBusy", run)).toContain(
        "a goroutine runs in busy.wait (busy_test.go:4)",
      );
  });

  it("does not take another run for a fix", async () => {
    const cwd = newDirectory();
    const args = ["--go", directory, "--engine", "wasm", "TestMorning", "-n", "1", "-a"];
    const { stdout } = await execute([...args, "--start-time", "9:05", "--json", "-"], { cwd });
    const failed = readFileSync(join(cwd, runLines(stdout)[0]!.log!), "utf8")
      .replace("outcome: pass", "outcome: fail\ncause: no leader")
      .replace(/trace hash: .*/, "trace hash: 0123456789abcdef");
    const replay = async (text: string, ...more: string[]) => {
      const file = join(newDirectory(), "changed.log");
      writeFileSync(file, text);
      const replayed = await execute(["replay", file, ...more], { cwd });
      return /^.* in the log.*/m.exec(replayed.stdout)?.[0];
    };
    expect(await replay(failed)).toMatch(
      /^Not the same .* The failure in the log did not occur in this run/,
    );
    const older = failed
      .replace(/^go: \S+/m, "go: go1.19.1")
      .replace(/^simulation: .*/m, "simulation: 0");
    expect(await replay(older)).toMatch(
      /^Not the same .* go1\.19\.1 .*GOTOOLCHAIN=go1\.19\.1\); .* version 0 of .* does not show/,
    );
    const released = failed.replaceAll(/^(?:engine|go|simulation): .*\n/gm, "");
    expect(await replay(released)).toMatch(/^Not the same .* earlier release .* does not show/);
    const native = failed.replace("engine: wasm", "engine: native");
    expect(await replay(native, "--engine", "wasm")).toMatch(/native engine, this run with wasm/);
  });
});
