// Logging must not change a Go run.
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines, scaled } from "../../../../../scripts/test-parameters.mjs";
import { newDirectory } from "../../../../system/test/support/project.ts";
import { logsIn, runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";
import { fileOf } from "../../support/rafts.ts";

const wrappers = `package raft
import ("fmt"; "log"; "strings"; "sync"; "time")
var logMutex sync.Mutex
var logLines int
func DPrintf(format string, values ...any) {
	logMutex.Lock()
	defer logMutex.Unlock()
	logLines++
	log.Printf(time.Now().Format("15:04:05.000 ")+format, values...)
}
func describe(count int) string {
	var text strings.Builder
	for i := 0; i < count; i++ { fmt.Fprint(&text, i) }
	return text.String()
}`;

const statements = [
  'log.Printf("added %v", map[int]string{rf.me: "a", -1: "b"})',
  'fmt.Println("added", clock.Now().UnixNano())',
  'slog.Info("added", "server", rf.me)',
  'DPrintf("added %s", describe(20))',
  'defer DPrintf("added")',
  '{ began := clock.Now(); println("added", clock.Since(began)) }',
  '{ began := clock.Now(); defer func() { log.Print("added", clock.Since(began)) }() }',
  // Leaves enough garbage for collections.
  'if rf.me == 0 { log.Print("added", len(make([]byte, 50_000+rf.me))) }',
];

const labs = newDirectory();

/** Returns a copy of the example with logging at the start of random blocks of Raft's methods. */
function labWithLogging(seed: number, added: readonly string[] = statements): string {
  const lab = join(labs, `${seed}-${added.length}`);
  if (existsSync(lab)) return lab;
  cpSync(fileOf("examples/go-lab"), lab, { recursive: true });
  const choices = fc.sample(fc.noBias(fc.nat(4 * statements.length)), { seed, numRuns: 999 });
  const imports = '; import (fmt2 "fmt"; log2 "log"; "log/slog"; clock "time")';
  const uses = "var _ = []any{fmt2.Print, log2.Print, slog.Info, clock.Now}";
  for (const name of ["raft.go", "election.go", "replication.go"]) {
    const file = join(lab, "raft", name);
    const text = readFileSync(file, "utf8").replaceAll(
      /^func \(rf \*Raft\)[^\n]*\{$.*?^\}/gms,
      (method) =>
        method.replaceAll(
          /^\s*(?:func|if|for) .*\{$/gm,
          (head) => `${head}\n${added[choices.pop()!]?.replace(/\b(?:log|fmt)\b/, "$&2") ?? ""}`,
        ),
    );
    writeFileSync(file, text.replace(/^package raft$/m, `$&${imports}`) + uses);
  }
  writeFileSync(join(lab, "raft", "debug.go"), wrappers);
  return lab;
}

async function runs(directory: string, args: readonly string[]) {
  const cwd = newDirectory();
  const all = [
    "--go",
    directory,
    ...args,
    "--seed",
    "1",
    "-p",
    "1",
    "--json",
    "-",
    "-a",
    "-o",
    ".",
  ];
  const { stdout, stderr } = await execute(all, { cwd });
  const lines = runLines(stdout);
  expect(lines.length, stderr).toBeGreaterThan(0);
  for (const { traceHash } of lines) expect(traceHash, stderr).toMatch(/^[\da-f]{16}$/);
  const output = readFileSync(join(cwd, logsIn(cwd)[0]!), "utf8");
  return {
    results: lines.map(({ test, outcome, traceHash }) => ({ test, outcome, traceHash })),
    output,
  };
}

const fixture = fileOf("packages/go/test/fixtures/logging");
const outcomes = async (...args: string[]) =>
  (await runs(fixture, args)).results.map(({ outcome }) => outcome);

/** Defines the tests that apply with and without the race detector. */
function testPackage(mode: readonly string[], count: number): void {
  it("leaves a package's runs alone when -v turns it on", async () => {
    const args = ["TestWorkers", "-n", `${count}`, ...mode];
    const logged = await runs(fixture, [...args, "-v"]);
    expect(logged.output).toContain("worker");
    expect(logged.results).toEqual((await runs(fixture, args)).results);
    expect(logged.results[0]!.outcome).toBe("pass");
  });

  it("does not hide a deadlock in a String method", async () => {
    expect(await outcomes("TestReadLockTwice", "-n", "100", "-x", ...mode)).toContain("stuck");
  });

  it("fails a test whose goroutine uses it after its end, as go test -count does", async () => {
    const args = ["--go", fixture, "TestLate*", "-n", "10", "-p", "1", "--json", "-", ...mode];
    const { stdout } = await execute(args);
    expect(stdout).toContain("Log in goroutine after TestLateLog has completed");
    expect(stdout).toContain("Log in goroutine after TestLateLogAfterSleep has completed");
    expect(stdout).toContain("in goroutine after TestLateError has completed");
  });
}

describe.runIf(has("go", "linux")).each(engines)("logging on %s", (engine) => {
  const mode = ["--engine", engine];
  const seeds = Array.from({ length: scaled(1) }, (_, i) => i + 1);

  it.each(seeds)("leaves a lab's runs alone, seed %i", async (seed) => {
    const short = ["TestReElection2A", "TestPersist12C", "TestBackup2B"];
    const args = [...short, "TestFigure8Unreliable2C", "TestRandomWeather2X", "-n", "1", ...mode];
    const logged = await runs(join(labWithLogging(seed), "raft"), args);
    expect(logged.output).toContain("added");
    expect(logged.results).toEqual((await runs(fileOf("examples/go-lab/raft"), args)).results);
  });

  it("leaves the runs of a lab with processes alone", async () => {
    const args = ["TestRestarts3C", "-n", "1", ...mode];
    const logged = await runs(join(labWithLogging(1), "processes"), args);
    expect(logged.output).toContain("added");
    // It has the same imports, whose initialisation is part of a server's run.
    const plain = await runs(join(labWithLogging(1, []), "processes"), args);
    expect(logged.results).toEqual(plain.results);
  });

  testPackage(mode, scaled(8));

  it("lets time pass in a loop that only prints", async () => {
    expect(await outcomes("TestOnlyPrints", "-n", "1", ...mode)).toEqual(["pass"]);
  });
});

describe.runIf(has("go", "linux"))("the clock", () => {
  it("can be read with system calls", async () => {
    expect(await outcomes("TestClockSystemCalls", "-n", "1")).toEqual(["pass"]);
  });
});

describe.runIf(has("go", "cc", "linux"))("logging with -r", () => {
  testPackage(["-r"], scaled(2));

  it("neither hides nor invents a data race", async () => {
    const always = ["TestRaceAroundLogging", "TestRaceInArgument"];
    expect(await outcomes(...always, "-n", "2", "-r")).toEqual(Array(4).fill("fail"));
    // go test -race finds this one in only 80 to 90% of its runs.
    expect(await outcomes("TestRaceWithEndOfTest", "-n", "10", "-x", "-r")).toContain("fail");
    expect(await outcomes("TestLogAfterSubtest", "-n", "40", "-r")).not.toContain("fail");
  });
});
