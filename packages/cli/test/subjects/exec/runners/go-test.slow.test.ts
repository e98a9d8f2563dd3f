import { execa } from "execa";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../../scripts/programs.mjs";
import { judgeEnded } from "../../../../../exec/test/judged.ts";
import { caseName } from "../../../../../runner/src/results/cases.ts";
import { Project } from "../../../../../runner/src/results/fingerprint/project.ts";
import { project } from "../../../../../system/test/support/project.ts";
import { execute } from "../../../support/in-process.ts";

const cwd = project({
  "go.mod": "module m\n\ngo 1.22\n",
  "b/b_test.go": 'package b\nimport "testing"\nfunc TestSlow(t *testing.T) {}\n',
  "a/a_test.go": `package a
import ("fmt"; "log"; "os"; "testing"; "time")
var mode = os.Getenv("MODE")
func TestSlow(t *testing.T) { time.Sleep(50 * time.Millisecond); fmt.Println("noise") }
func TestLater(t *testing.T) { t.Skip() }
func TestFirst(t *testing.T) { t.Parallel(); if meet(first, table) { t.Error("lost") } }
func TestTable(t *testing.T) {
  t.Parallel()
  t.Run("x", func(t *testing.T) { t.Parallel(); if meet(table, first) { t.Fatal("stale") } })
}
func TestEnd(t *testing.T) {
  switch mode {
  case "fatal": log.Fatal("apply error")
  case "panic": panic("no log")
  case "hang": time.Sleep(time.Hour)
  case "race": n, done := 0, make(chan bool); go func() { n++; close(done) }(); n++; <-done
  }
}
// Both tests run before either prints, so that their output is always mixed.
var first, table = make(chan bool), make(chan bool)
func meet(own, other chan bool) bool {
  if mode == "error" { close(own); <-other }
  return mode == "error"
}`,
});

/** Returns the causes of a real `go test`, by their row. */
async function causesOf(MODE: string, flags: string) {
  const command = `go test -count=1 ${flags} ./...`;
  const options = { cwd, env: { MODE }, reject: false, all: true, stripFinalNewline: false };
  const { all, exitCode } = await execa("sh", ["-c", `${command} 2>&1`], options);
  const { reported, failure } = judgeEnded({ output: all!, exitCode, command }, new Project(cwd));
  return Object.fromEntries([
    ...(reported!.explainsFailure ? [] : [["command", failure!.cause]]),
    ...reported!.cases.flatMap((it) => (it.failure ? [[caseName(it), it.failure.cause]] : [])),
  ]);
}

describe.runIf(has("go", "cc", "sh", "coreutils"))("go test", () => {
  it.each(["", "-v", "-json"])("gives each test its own error with '%s'", async (flags) => {
    expect(await causesOf("error", `-parallel 2 ${flags}`)).toEqual({
      "m/a::TestFirst": "a_test.go:6: lost",
      "m/a::TestTable": "a_test.go:9: stale",
    });
  });

  it.each([
    ["fatal", "-v", "m/a::TestEnd", /^apply error$/],
    ["fatal", "", "command", /^apply error$/],
    ["panic", "", "m/a::TestEnd", /^panic: no log in a.TestEnd/],
    ["hang", "-v -timeout 1s -run End", "m/a::TestEnd", /^still running after 1s.*a_test.go:15/],
  ])("attributes a %s with '%s' to %s", async (mode, flags, row, cause) => {
    expect(await causesOf(mode, flags)).toEqual({ [row]: expect.stringMatching(cause) });
  });

  it("has a row and a time for each test, and the race detector with -r", async () => {
    const command = ["--exec", "env MODE=race go test ./...", "-n", "1", "-r", "--no-report"];
    const { stdout, exitCode } = await execute(command, { cwd });
    expect(stdout).toMatch(/m.a::TestSlow +│ +0 │ +1 │ (?!0\.00)/);
    expect(stdout).toMatch(/m.b::TestSlow +│ +0 │ +1 │/);
    expect(stdout).toMatch(/m.a::TestEnd +│ +1 │ +1 │[\s\S]*^data race in a.TestEnd/m);
    expect([exitCode, stdout.match(/--go DIR/g)]).toEqual([1, ["--go DIR"]]);
  });
});

it("refuses -r for a command to which it cannot add the race detector", async () => {
  const { stderr, exitCode } = await execute(["--exec", "node --version", "-r"], { cwd });
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining("starts no test runner")]);
});
