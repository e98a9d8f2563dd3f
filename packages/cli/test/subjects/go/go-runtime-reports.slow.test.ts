// What reports make of the runtime's own goroutines, timers and panics.
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { runLines } from "../../support/command.ts";
import { execute } from "../../support/in-process.ts";

const acceptedAsDeadlock = {
  module: "example.org/m",
  package: ".",
  test: "TestSlowContext",
  cause:
    "deadlock: all goroutines are blocked forever, the test waits (chan receive) in " +
    "m.TestSlowContext (waits_test.go)",
  id: { check: "deadlock/all-blocked", component: "m.TestSlowContext", location: "waits_test.go" },
  idVersion: 2,
  code: "<-ctx.Done()",
  anchor: "b0e505.ec28b2",
  maxRate: "100%",
  reason: "known",
};
const cwd = project({
  "earlier.json": JSON.stringify({ version: 1, failures: [acceptedAsDeadlock] }),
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
  "leaks_test.go": `package m
import ("runtime"; "runtime/pprof"; "strings"; "testing"; "time")
func check(t *testing.T, count func() int, work func()) {
	before := count()
	go work()
	for range 3 {
		time.Sleep(time.Millisecond)
		if count() <= before { return }
	}
	t.Fatal("a goroutine has leaked")
}
func TestCountsOnce(t *testing.T) {
	before := runtime.NumGoroutine()
	go brief()
	time.Sleep(time.Millisecond)
	if runtime.NumGoroutine() > before { t.Fatal("counted too early") }
}
func inStacks() int {
	stacks := make([]byte, 1<<16)
	return strings.Count(string(stacks[:runtime.Stack(stacks, true)]), "created by example.org")
}
func inProfile() int {
	var text strings.Builder
	pprof.Lookup("goroutine").WriteTo(&text, 1)
	return strings.Count(text.String(), "@")
}
func brief() { shared.use(func() {}) }
func TestEndsInStacks(t *testing.T) { check(t, inStacks, brief) }
func TestEndsInProfile(t *testing.T) { check(t, inProfile, brief) }
func TestEndsInCount(t *testing.T) { check(t, runtime.NumGoroutine, brief) }
func TestNeverEnds(t *testing.T) {
	check(t, inStacks, func() { for range time.Tick(time.Millisecond) { brief() } })
}`,
  "waits_test.go": `package m
import ("context"; "sync"; "testing"; "time")
type store struct{ mu sync.Mutex }
var shared store
//go:noinline
func (s *store) use(work func()) { s.mu.Lock(); work(); s.mu.Unlock() }
func behind(work func()) { go shared.use(work); time.Sleep(time.Second); shared.use(func() {}) }
func tick() { for range time.Tick(7 * time.Second) {} }
func TestSlowPoll(t *testing.T) { for range time.Tick(2 * time.Second) {} }
func TestSlowContext(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	<-ctx.Done()
}
func TestSlowHolder(t *testing.T) { behind(func() { <-time.After(time.Hour) }) }
func TestStuckBesideIdleTimers(t *testing.T) {
	time.AfterFunc(time.Hour, func() {}).Stop()
	defer time.NewTicker(700 * time.Millisecond).Stop()
	<-make(chan int)
}
func TestStuckLate(t *testing.T) { time.Sleep(119500 * time.Millisecond); <-make(chan int) }
func TestStuckHolder(t *testing.T) { behind(func() { <-make(chan int) }) }
func TestStuckOnOwnLock(t *testing.T) { go tick(); shared.use(func() { shared.use(nil) }) }`,
});

describe.runIf(has("linux", "go")).each(engines)("on %s", (engine) => {
  const run = async (...args: string[]) =>
    (await execute(["--go", ".", "--engine", engine, "-p", "1", ...args], { cwd })).stdout;

  it("late starts do not make the finalizer look like a leaked goroutine", async () => {
    expect(await run("TestNoLeak", "-n", "20", "--schedules", "starts")).toContain("20 passed");
  });

  it("a leak checker finds real leaks, but no goroutine that is only stalled", async () => {
    const stalls = ["-n", "10", "--seed", "1", "--schedules", "stalls", "--max-stall", "1s"];
    expect(await run("TestEndsIn", ...stalls)).toContain("30 passed, 0 failed");
    expect(await run("TestNeverEnds", ...stalls)).toContain("0 passed, 10 failed");
    expect(await run("TestCountsOnce", ...stalls)).toContain("counted too early");
  });

  it("a hang beside a slow ticker is not called a deadlock", async () => {
    const text = await run("TestSlowTicker", "-n", "1", "-T", "1m");
    expect(text).toContain("still running after 1m");
    expect(text).not.toContain("blocked forever");
  });

  it("a run is deadlocked only if more time cannot help it", async () => {
    const runs = runLines(await run("TestSlow", "TestStuck", "-n", "1", "-T", "2m", "--json", "-"));
    expect(Object.fromEntries(runs.map((each) => [each.test, each]))).toMatchObject({
      TestSlowTicker: { id: { check: "timeout/virtual" } },
      TestSlowPoll: { id: { check: "timeout/virtual" } },
      TestSlowContext: { id: { check: "timeout/virtual" } },
      TestSlowHolder: { id: { check: "timeout/lock-held" } },
      TestStuckBesideIdleTimers: { id: { check: "deadlock/all-blocked" } },
      TestStuckLate: { id: { check: "deadlock/all-blocked" } },
      TestStuckHolder: { id: { check: "deadlock/holder-blocked" } },
      TestStuckOnOwnLock: { id: { check: "deadlock/own-lock" } },
    });
  });

  it("a timeout that 1.8.0 took for a deadlock stays accepted", async () => {
    const args = ["TestSlowContext", "-n", "2", "--accepted", "earlier.json"];
    const { exitCode, stdout } = await execute(["--go", ".", "--engine", engine, ...args], { cwd });
    expect(exitCode, stdout).toBe(0);
  });

  it("a repeated panic is located where it began", async () => {
    expect(await run("TestRepanic", "-n", "1")).toMatch(/at: +m_test.go:17 /);
  });
});
