import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunComparison } from "@raft-stress/results";
import { describe, expect, it } from "vitest";
import { has } from "../../../../../scripts/programs.mjs";
import { engines } from "../../../../../scripts/test-parameters.mjs";
import { project } from "../../../../system/test/support/project.ts";
import { execute } from "../../support/in-process.ts";
import { summaryOf } from "../../support/json-lines.ts";

async function explain(cwd: string, ...args: string[]) {
  const files = ["-o", "logs", "--json", "json", "--summary", "summary.md"];
  const { stdout } = await execute([...args, ...files, "--explain-budget", "1h"], { cwd });
  const { causes } = summaryOf(readFileSync(join(cwd, "json"), "utf8"));
  const question = /next: .*? (logs logs.*)/.exec(stdout)?.[1]?.replaceAll(/["']/g, "").split(" ");
  const next = async () => (await execute(question!, { cwd })).stdout;
  return { ...causes[0], causes, stdout, next };
}

/** Expects a complete comparison, whose branches all failing runs take and no passing one. */
function expectBranches({ failing, passing, branches, error }: RunComparison, places: string[]) {
  expect(error).toBeUndefined();
  expect(failing).toBeGreaterThanOrEqual(20);
  expect(passing).toBeGreaterThanOrEqual(100);
  expect(branches).toMatchObject(places.map((place) => ({ place, failing, passing: 0 })));
}

const queue = `package a

import ("math/rand"; "time")

type Queue struct { in, out, stop chan int; limit int }

func (q *Queue) Run() {
	tick := time.Tick(5 * time.Second)
	for {
		select {
		case <-tick:
		case <-q.stop:
			return
		case size := <-q.in:
			q.offer(size)
		}
	}
}

func (q *Queue) offer(size int) {
	if size > q.limit { return }
	q.out <- size
}

func (q *Queue) Resize() { q.limit = 1 + rand.Intn(4) }
`;

const queueTests = `package a

import ("math/rand"; "testing"; "time")

func open() *Queue {
	q := &Queue{make(chan int), make(chan int, 1), make(chan int), 9}
	go q.Run()
	q.in <- 1
	<-q.out
	return q
}

func TestHang(t *testing.T) {
	q := open()
	defer close(q.stop)
	q.Resize()
	for i := 0; i < 4000; i++ { time.Sleep(time.Microsecond) }
	q.in <- 2
	<-q.out
}

func TestNoBranch(t *testing.T) {
	q := open()
	defer time.Sleep(time.Millisecond)
	defer close(q.stop)
	if rand.Intn(4) == 0 { t.Fatal("unlucky") }
}

func TestInChild(t *testing.T) {
	done := make(chan bool)
	go func() {
		defer close(done)
		q := open()
		time.Sleep(time.Duration(rand.Intn(4)/3) * time.Hour)
		close(q.stop)
		time.Sleep(time.Millisecond)
	}()
	select {
	case <-done:
	case <-time.After(time.Second): t.Fatal("too slow")
	}
}

func same(t *testing.T, got, want int) {
	if got != want {
		t.Fatal("differs")
	}
}

func TestHelper(t *testing.T) {
	done := make(chan bool)
	go func() { defer close(done); same(t, rand.Intn(4)/3, 0) }()
	<-done
	same(t, 1, 1)
}

func TestAlways(t *testing.T) { open(); t.Fatal("always") }
`;

describe.runIf(has("go")).each(engines)("a Go test on the %s engine", (engine) => {
  const cwd = project({ "go.mod": "module a\ngo 1.23\n", "a.go": queue, "a_test.go": queueTests });
  const explainTest = (...args: string[]) =>
    explain(cwd, "--go", ".", ...args, "-n", "20", "-T", "30s", "--engine", engine);

  it("gets the branch that drops a message, in all reports and in a replay", async () => {
    const { stdout, comparison, next, log } = await explainTest("TestHang", "--report");
    expectBranches(comparison, ["a.go:21"]);
    const lines = /lead 1: a.go:21 {2}size > q.limit is true\n.* 0 of \d+ passing runs/;
    expect(stdout).toMatch(lines);
    expect(readFileSync(join(cwd, "summary.md"), "utf8")).toMatch(lines);
    expect(await next()).toMatch(/yes: 2 > 1.*last set: .*limit in #\d+ at a.go:25/s);
    expect((await execute(["replay", log], { cwd })).stdout).toMatch(lines);
  });

  it("gets no assertion or clean-up, also in a goroutine or a helper", async () => {
    const { causes } = await explainTest("TestNoBranch", "TestInChild", "TestHelper");
    expect(causes).toHaveLength(3);
    for (const { comparison } of causes) {
      expectBranches(comparison, []);
      expect(comparison.forced).toBe(0);
    }
  });

  it("gets nothing if it always fails", async () => {
    expect((await explainTest("TestAlways")).comparison).toBeUndefined();
    expect(readdirSync(join(cwd, "logs")).join()).not.toMatch(/TestAlways\w+\.branches/);
  });
});

it("a TypeScript Raft gets the branch that leads to a later exception", async () => {
  const cwd = project({
    "raft.ts": `const idle = { start() {}, snapshot() {}, kill() {}, handlers: {} };
      export function makeRaft({ me }) {
        const state = { timers: [] };
        setTimeout(() => {
          if (Math.random() < 0.1) state.timers = undefined;
        }, 50);
        setTimeout(() => state.timers.push(1), 900);
        return { ...idle, getState: () => ({ term: 1, isLeader: me === 0 }) };
      }`,
  });
  const args = ["--raft", "raft.ts", "TestInitialElection2A", "--report"];
  const { comparison, next } = await explain(cwd, ...args);
  expectBranches(comparison, ["raft.ts:5"]);
  expect(await next()).toMatch(/Math.random\(\) < 0.1.* yes: 0.0\d+ < 0.1/);
});

it("a user's test gets its own choice, but not its assertion", async () => {
  const cwd = project({
    "tests.ts": `import { test } from "raft-stress/test";
      test("Coin", async (cluster) => {
        let isLost = false;
        if (Math.random() < 0.3) isLost = true;
        await cluster.leader();
        if (isLost) throw new Error("lost");
      });`,
  });
  const { comparison } = await explain(cwd, "--tests", "tests.ts", "-n", "20");
  expectBranches(comparison, ["tests.ts:4"]);
});
