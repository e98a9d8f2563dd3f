// Tests that a command claims only what its finished runs show.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { has } from "../../../../scripts/programs.mjs";
import { count, emptyTally } from "../../../runner/src/results/tally.ts";
import { unmetRequirements } from "../../../runner/src/running/conclusion.ts";
import { finished, someTests } from "../../../runner/test/support/tests.ts";
import { newDirectory, project } from "../../../system/test/support/project.ts";
import { runLines, skipAhead, start, until, withDeadlineWhen } from "../support/command.ts";
import { execute } from "../support/in-process.ts";
import { nodeScript } from "../support/portable.ts";

it("a test that --for leaves no time for is named", async () => {
  const script = nodeScript(`
    fs.writeFileSync("skip", "");
    setInterval(() => fs.existsSync("skipped") && process.exit(), 20);`);
  const args = ["--exec", script, "A", "B", "C", "--for", "1h", "--summary", "-"];
  const { stdout, stderr, exitCode } = await start(args, { env: skipAhead });
  for (const text of [stdout, stderr])
    expect(text).toMatch(/No finished run when the command ended: B, C\b/);
  expect(exitCode).toBe(5);
});

it("a shard needs no run of a test that belongs to others", async () => {
  const cwd = newDirectory();
  const shard = await execute(["2A", "-n", "1", "--shard", "1/3", "-o", "first"], { cwd });
  expect(shard.stdout).not.toContain("No finished run");
  expect(shard.exitCode).toBe(0);
  const merged = await execute(["merge", "first"], { cwd });
  expect(merged.stdout).toMatch(/No finished run when the command ended: \w+2A, \w+2A\n/);
  expect(merged.exitCode).toBe(5);
});

it("a stopped run seems endless beside far shorter ones, until it is finished", () => {
  const after = (...runs: (readonly [iteration: number, realMs: number])[]) => {
    const tally = emptyTally(someTests.slice(0, 1));
    const test = someTests[0]!.name;
    tally.facts.add({
      kind: "unfinished",
      test,
      iteration: 0,
      progress: "after 60 s",
      cpuMs: 60_000,
    });
    for (const [iteration, realMs] of runs) {
      const run = finished({ iteration });
      count(tally, { ...run, result: { ...run.result, realMs, userMs: realMs } });
    }
    return unmetRequirements(tally, {});
  };
  expect(after([1, 3])).toMatchObject([
    { status: 5, text: expect.stringContaining("appears to hang") },
  ]);
  expect(after([1, 900])).toEqual([]);
  expect(after([1, 3], [2, 3], [3, 3], [4, 3], [5, 2000])).toEqual([]);
  expect(after([1, 3], [0, 3])).toEqual([]);
});

describe.runIf(has("go"))("a Go test", () => {
  const cwd = project({
    "go.mod": "module example.org/work\n\ngo 1.19\n",
    "work_test.go": `package work
      import ("math/rand"; "os"; "testing"; "time")
      func TestPasses(t *testing.T) {}
      func TestSkips(t *testing.T) { t.Skip() }
      func TestEndless(t *testing.T) { mark(); for { time.Sleep(time.Microsecond) } }
      func TestBusy(t *testing.T) {
        start := time.Now()
        for i := 0; i < 100000; i++ { time.Now() }
        if took := time.Since(start); took > 100*time.Millisecond { t.Fatal("too slow", took) }
      }
      func TestGoesOn(t *testing.T) { t.Error("wrong"); TestEndless(t) }
      func isUnlucky(odds int) bool {
        for i := 0; i < 100000; i++ { time.Now() }
        return rand.New(rand.NewSource(time.Now().UnixNano())).Intn(odds) == 0
      }
      func TestInput(t *testing.T) { if isUnlucky(2) { t.Fatal("wrong") } }
      func TestLoops(t *testing.T) { if isUnlucky(5) { for { time.Now() } } }
      func TestAllocs(t *testing.T) {
        c := make(chan int, 1)
        if n := testing.AllocsPerRun(1, func() { c <- 1; <-c }); n > 0 { t.Fatal(n) }
      }
      func TestInPart(t *testing.T) {
        t.Run("flaky", func(t *testing.T) { t.Skip() })
        t.Run("sound", func(t *testing.T) {})
      }
      func TestLatePanic(t *testing.T) {
        c := make(chan int, 1)
        start := time.Now()
        for i := 0; i < 100000; i++ { time.Now() }
        if time.Since(start) > 100*time.Millisecond { close(c) }
        c <- 1
      }
      func isFast() bool {
        start := time.Now()
        for i := 0; i < 100000; i++ { time.Now() }
        return time.Since(start) < 100*time.Millisecond
      }
      func TestStuckIfFast(t *testing.T) { if isFast() { TestEndless(t) }; t.Fatal("wrong") }
      func TestRareIfFast(t *testing.T) {
        if !isFast() { t.Fatal("too slow") }
        if os.Getenv("RAFT_STRESS_SEED") != "0000000000000001" { t.Fatal("another bug") }
      }
      func TestWrongIfFast(t *testing.T) {
        if !isFast() { t.Fatal("too slow") }
        if os.Getenv("RAFT_STRESS_SEED") == "0000000000000001" { t.Fatal("a rare bug") }
      }
      func mark() { go os.WriteFile(os.Getenv("MARK"), nil, 0o666) }`,
  });
  const run = (...args: string[]) => execute(["--go", ".", ...args], { cwd });
  /** Ends --for when TestEndless is in its loop. */
  const runUntilEndless = (...args: string[]) => {
    const MARK = join(newDirectory(), "mark");
    return withDeadlineWhen(() => existsSync(MARK), ["--go", ".", ...args], { cwd, env: { MARK } });
  };

  it("that counts allocations does not see those of delays", async () => {
    const { stdout } = await run("TestAllocs", "-n", "40", "--schedules", "stalls,points");
    expect(stdout).toContain("40 passed, 0 failed");
  });

  it("that has failed when --for stops it is counted", async () => {
    const { stdout, exitCode } = await runUntilEndless("TestGoesOn", "--explain-budget", "0");
    expect(stdout).toContain("work_test.go:11: the test fails here, and goes on until --for ends");
    expect(exitCode).toBe(1);
  });

  it("that is being tried on other machines when --for ends is counted", async () => {
    const { stdout, exitCode } = await runUntilEndless("TestStuckIfFast", "-n", "1");
    expect(stdout).toMatch(/Not examined, because the command ended.*0 passed, 1 failed/s);
    expect(exitCode).toBe(1);
  });

  it.runIf(has("linux", "go"))(
    "that is being tried on other machines at Ctrl-C is counted",
    async () => {
      const logs = newDirectory();
      const MARK = join(newDirectory(), "mark");
      const args = ["--go", ".", "TestStuckIfFast", "-n", "1", "-o", logs];
      const command = start(args, { cwd, env: { MARK } });
      await until(() => existsSync(MARK));
      command.kill("SIGINT");
      const { stdout } = await command;
      expect(stdout).toMatch(/Not examined, because the command ended.*0 passed, 1 failed/s);
      expect(readFileSync(join(logs, "TestStuckIfFast_0.log"), "utf8")).toContain("wrong");
    },
  );

  it("that fails otherwise in a trial run on the faster machine is counted", async () => {
    const { stdout, stderr } = await run("TestRareIfFast", "-n", "1", "--seed", "1", "--json", "-");
    const runs = runLines(stdout);
    expect(runs).toMatchObject([{ outcome: "fail", iteration: -1 }, { outcome: "pass" }]);
    const replayed = await execute(["replay", runs[0]!.log!], { cwd });
    expect(replayed.stdout).toMatch(/The same run as in the log.*another bug.*0 passed, 1 failed/s);
    expect(replayed.stdout).toContain("--fast-machine");
    expect(stderr + replayed.stdout).not.toContain("no longer reproduces");
  });

  it("that fails otherwise when it is repeated on the faster machine can be queried", async () => {
    const { stdout } = await run("TestWrongIfFast", "-n", "1", "--json", "-");
    const [failed] = runLines(stdout);
    expect(failed).toMatchObject({ outcome: "fail", cause: expect.stringContaining("a rare bug") });
    const answer = await execute(["logs", failed!.log!, "--code", "end"], { cwd });
    expect(answer.stdout, answer.stderr).toMatch(/FAIL .*a rare bug/);
  });

  it("whose input comes from the clock gets no second chance on the faster machine", async () => {
    const args = ["-n", "30", "-T", "1s", "--seed", "1", "--json", "-"];
    const runs = runLines((await run("TestInput", "TestLoops", ...args)).stdout);
    expect(runs.filter((each) => "onFastMachine" in each)).toEqual([]);
    const failed = runs.filter(({ outcome }) => outcome !== "pass").map(({ test }) => test);
    expect(new Set(failed).size).toBe(2);
  });

  it("without a finished run is named with how far it got", async () => {
    const { stdout, exitCode } = await runUntilEndless("TestPasses", "TestEndless", "-p", "1");
    expect(stdout).toMatch(
      /\nTestEndless has no finished run: --for stopped it after [\d.]+ s, at [\d.]+ s of virtual/,
    );
    expect(stdout).toContain("work_test.go:5");
    expect(exitCode).toBe(5);
  });

  it("that skips itself does not fail --until, and shows nothing", async () => {
    const both = await run("TestPasses", "TestSkip*", "--until", "50%@90%");
    expect(both.stdout).toContain(
      "Shown: the failure rate of every test that ran is below 50% (90% confidence) on simulated " +
        "schedules\nSkipped in every run: TestSkips\n",
    );
    expect(both.exitCode).toBe(0);
    const alone = await run("TestSkips", "--require", "50%@90%");
    expect(alone.stdout).toContain("; all tests were skipped\n");
    expect(alone.exitCode).toBe(5);
  });

  it("is named if a subtest skips itself", async () => {
    const reports = ["--summary", "-", "--junit", "in-part.xml"];
    const { stdout, stderr, exitCode } = await run("TestInPart", "-n", "2", ...reports);
    for (const text of [stdout, stderr])
      expect(text).toMatch(/(?:^|`)Passed with skipped subtests: TestInPart`?$/m);
    expect(readFileSync(join(cwd, "in-part.xml"), "utf8")).toContain(
      "Passed with skipped subtests",
    );
    expect(exitCode).toBe(0);
  });

  it("that panics only on a slow machine fails", async () => {
    const { stdout, exitCode } = await run("TestLatePanic", "-n", "1", "--schedules", "in-turn");
    expect(stdout).toContain("send on closed channel");
    expect(exitCode).toBe(1);
  });

  it("that passes only on the faster machine is counted, also after --resume", async () => {
    const { stdout, stderr } = await run("TestBusy", "-n", "1", "-o", "busy", "--json", "-");
    expect(stderr).toMatch(/faster machine, TestBusy failed with: .*too slow/);
    expect(runLines(stdout)).toMatchObject([{ outcome: "pass", onFastMachine: true }]);
    expect((await run("TestBusy", "-n", "2", "--resume", "busy")).stdout).toContain(
      "2 runs failed while the processor was busy, and passed only when repeated on " +
        "a faster simulated machine: " +
        "TestBusy 2/2\n",
    );
  });
});
