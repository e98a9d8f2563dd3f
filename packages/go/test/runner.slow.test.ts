// Runs Go tests on the virtual clock, with the real Go tool: one for each way in which a run ends.

import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { wholeRun } from "@raft-stress/timeline";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { compileTests, type GoRun, GoRunner } from "../dist/index.js";

const directory = fileURLToPath(new URL("./fixtures/outcomes", import.meta.url));
const seed = "5e1f09a7c3d2b481";

describe.runIf(has("go"))("a Go test on the virtual clock", () => {
  const scratch = mkdtempSync(join(tmpdir(), "go-runner-"));
  let runner: GoRunner;
  let count = 0;
  const run = (test: string, runSeed = seed, variation = {}): Promise<GoRun> =>
    runner.run({
      test,
      seed: runSeed,
      isHarsh: false,
      variation,
      outputFile: join(scratch, String(count++)),
    });

  beforeAll(async () => {
    const tests = await compileTests({ kinds: [], directory, tags: undefined });
    expect(tests.whyNotNative).toBeUndefined();
    runner = new GoRunner({ kinds: [], tests, directory, workers: 2, timeoutMs: 600_000 });
  });
  afterAll(async () => {
    await runner?.close();
    rmSync(scratch, { recursive: true, force: true });
  });

  it("lists the tests", async () => {
    expect(await runner.list()).toContain("TestSleepsAnHour");
  });

  it("does not wait for time to pass", async () => {
    const { exitCode, virtualMs, cpuMs, systemMs } = await run("TestSleepsAnHour");
    expect(exitCode).toBe(0);
    expect(virtualMs).toBeGreaterThan(360_000);
    expect(cpuMs).toBeLessThan(60_000);
    expect(systemMs).toBeLessThanOrEqual(cpuMs);
  });

  it.each([
    ["TestFails", 1, /three is not four/],
    ["TestPanics", 2, /^panic: no way out/m],
    ["TestDeadlock", 2, /^panic: test timed out after 10m0s[\s\S]*\[sync\.Mutex\.Lock/m],
    [
      "TestHangsBesideATicker",
      2,
      /^panic: test timed out after 10m0s[\s\S]*TestHangsBesideATicker/m,
    ],
    ["TestStackOverflow", 2, /^fatal error: stack overflow[\s\S]*outcomes\.recurse/m],
    ["TestTakesAllMemory", 2, /^fatal error: out of memory[\s\S]*TestTakesAllMemory/m],
    ["TestUsesMuchMemory", 2, /^SIGQUIT: quit[\s\S]*TestUsesMuchMemory/m],
    ["TestReservesMuchMemory", 0, /^PASS/m],
    ["TestBusyWait", 0, /^PASS/m],
    ["TestConnects", 0, /^PASS/m],
    ["TestRefusedConnections", 0, /^PASS/m],
    ["TestComputesUntilATimerEnds", 0, /^PASS/m],
    ["TestPartsRunSideBySide", 0, /^PASS/m],
    ["TestPrintingChangesNothing", 0, /^PASS/m],
  ])("%s ends with exit status %i", async (test, status, output) => {
    const result = await run(test);
    expect(result.output.toString()).toMatch(output);
    expect(result.exitCode).toBe(status);
  });

  // The usual seed has stalls, which would add to the durations of file operations.
  const withoutDelays = { schedules: "plain" };

  it("lets syncs take virtual time", async () => {
    const { output, exitCode } = await run("TestSyncsTakeVirtualTime", seed, withoutDelays);
    expect(output.toString()).toMatch(/^PASS/m);
    expect(exitCode).toBe(0);
  });

  // The ends of seeds that have each order with each kind of delay.
  const seeds = Array.from({ length: 32 }, (_, end) => end.toString(16).padStart(16, "5eed0"));

  it("lets a goroutine be overtaken at each operation that synchronizes", async () => {
    const tests = (await runner.list()).filter((name) => name.startsWith("TestOrder"));
    expect(tests).toHaveLength(9);
    for (const test of tests) {
      let failed: string | undefined;
      for (const each of seeds)
        failed ??= (await run(test, each)).exitCode === 1 ? each : undefined;
      expect(failed, test).toBeDefined();
      expect((await run(test, failed)).output.toString(), test).toContain("overtaken");
      expect((await run(test, seeds[0])).exitCode, `${test} in turn`).toBe(0);
    }
  });

  it("makes the same run while it lists the switches", async () => {
    for (const test of (await runner.list()).filter((name) => name.startsWith("TestOrder")))
      for (const each of seeds.filter((_, i) => i % 3 === 1)) {
        const listed = await run(test, each, { probe: { isListed: true } });
        expect(listed.traceHash, `${test} ${each}`).toBe((await run(test, each)).traceHash);
      }
  });

  it("delays no goroutine of the garbage collector", async () => {
    for (const schedules of ["stalls", "starts"])
      for (const each of seeds.slice(0, 8)) {
        const { output } = await run("TestReservesMuchMemory", each, { schedules });
        expect(output.toString()).toMatch(/^PASS/m);
      }
  });

  it("lets none be overtaken while it prints", async () => {
    const runs = await Promise.all(seeds.map((each) => run("TestPrintsInOneStep", each)));
    expect(runs.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  });

  it("starts each run with the same files, and returns the files that it leaves", async () => {
    for (let i = 0; i < 2; i++) {
      const { output, written } = await run("TestFiles", seed, withoutDelays);
      const call = /^raft-stress: TestFiles calls t.Fail .*\n.*\n.*\n/;
      expect(output.toString().replace(call, "")).toBe("--- FAIL: TestFiles (0.00s)\nFAIL\n");
      expect(
        [...written!].map(([path, { content }]) => [path, Buffer.from(content).toString()]),
      ).toEqual([["left-by-a-run", "kept beside the log"]]);
    }
  });

  it("gives a panic the same trace hash in another folder", async () => {
    const moved = { directory: join(scratch, "another folder"), tags: undefined };
    cpSync(directory, moved.directory, { recursive: true });
    const tests = await compileTests({ ...moved, kinds: [] });
    const other = new GoRunner({ kinds: [], ...moved, tests, workers: 1, timeoutMs: 600_000 });
    const job = { test: "TestPanics", seed, isHarsh: false, outputFile: join(scratch, "moved") };
    const { traceHash } = await other.run(job).finally(() => other.close());
    expect(traceHash).toMatch(/^[\da-f]{16}$/);
    expect(traceHash).toBe((await run("TestPanics")).traceHash);
  });

  it("repeats a run from its seed on any thread, and varies it with another seed", async () => {
    const runs = await Promise.all(
      [seed, seed, seed, "0000000000000001"].map((s) => run("TestPrintsRandomBytes", s)),
    );
    const [first, second, third, other] = runs.map(
      ({ output, traceHash }) => `${traceHash} ${output}`,
    );
    expect([second, third]).toEqual([first, first]);
    expect(other).not.toBe(first);
  });

  it("repeats a run whose goroutines are locked to threads", async () => {
    const runs = await Promise.all(Array.from({ length: 12 }, () => run("TestLockedThreads")));
    expect(new Set(runs.map(({ traceHash }) => traceHash)).size).toBe(1);
    expect(runs[0]!.exitCode).toBe(0);
  });
});

it.runIf(has("go"))(
  "runs tests as WebAssembly where native programs have no virtual clock",
  async () => {
    const scratch = mkdtempSync(join(tmpdir(), "go-wasm-"));
    writeFileSync(join(scratch, "go.mod"), "module example.org/small\n\ngo 1.20\n");
    writeFileSync(join(scratch, "small_test.go"), small);
    const request = { directory: scratch, tags: undefined };
    const tests = await compileTests({ kinds: [], ...request, engine: "wasm" });
    const runner = new GoRunner({ kinds: [], ...request, tests, workers: 1, timeoutMs: 600_000 });
    try {
      expect(await runner.list()).toEqual(["TestSleeps"]);
      const job = { test: "TestSleeps", seed, isHarsh: false, outputFile: join(scratch, "output") };
      const [first, again] = [await runner.run(job), await runner.run(job)];
      expect(first.output.toString()).toMatch(/a minute has passed/);
      expect(
        [...first.written!.values()].map((file) => Buffer.from(file.content).toString()),
      ).toEqual(["left"]);
      expect(first.traceHash).toBe(again.traceHash);
      // This scope makes the host throw in the middle of the run, which is no crash of the test.
      const scope = { ...wholeRun, code: [null as never] };
      const recorded = runner.run({ ...job, isRecorded: true, hasTimeline: true, scope });
      const error = await recorded.catch((thrown) => thrown);
      expect(error.stack).toContain("HostCalls.handle");
    } finally {
      await runner.close();
      rmSync(scratch, { recursive: true, force: true });
    }
  },
);

const small = `package small

import (
	"os"
	"testing"
	"time"
)

func TestSleeps(t *testing.T) {
	time.Sleep(time.Minute)
	if err := os.WriteFile("file", []byte("left"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Fatal("a minute has passed")
}
`;
