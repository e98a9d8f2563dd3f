// What reports make of the runtime's own goroutines, timers and panics.
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { start } from "../../support/command.ts";
import { project } from "../../support/project.ts";

const cwd = project({
  "go.mod": "module example.org/m\ngo 1.22\n",
  "m_test.go": `package m
import ("runtime"; "strings"; "testing"; "time")
func init() { runtime.SetFinalizer(new([64]byte), func(*[64]byte) {}) }
func TestNoLeak(t *testing.T) {
	time.Sleep(time.Second)
	stacks := make([]byte, 1<<16)
	if text := string(stacks[:runtime.Stack(stacks, true)]); strings.Contains(text, "finalizer") {
		t.Fatal(text)
	}
}
func TestSlowTicker(t *testing.T) {
	go func() { for range time.Tick(7 * time.Second) {} }()
	<-make(chan int)
}
func TestRepanic(t *testing.T) {
	defer func() { panic(recover()) }()
	panic("first")
}`,
});

describe.runIf(has("linux", "go")).each(["native", "wasm"])("on %s", { tags: "ci" }, (engine) => {
  const run = async (...args: string[]) =>
    (await start(["--go", ".", "--engine", engine, "-p", "1", ...args], { cwd })).stdout;

  it("late starts do not make the finalizer look like a leaked goroutine", async () => {
    expect(await run("TestNoLeak", "-n", "20", "--schedules", "starts")).toContain("20 passed");
  });

  it("a hang beside a slow ticker is not called a deadlock", async () => {
    const text = await run("TestSlowTicker", "-n", "1", "-T", "1m");
    expect(text).toContain("still running after 1m");
    expect(text).not.toContain("blocked forever");
  });

  it("a repeated panic is located where it began", async () => {
    expect(await run("TestRepanic", "-n", "1")).toMatch(/at: +m_test.go:17 /);
  });
});
