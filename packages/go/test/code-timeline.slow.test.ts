import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CodeStep, wholeRun } from "@raft-stress/timeline";
import { expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { compileTests, GoRunner } from "../src/index.ts";
import { CodeTimeline } from "../src/recorder/code-timeline.ts";

const lock = { name: "sync.(*Mutex).Lock", file: "/go/src/sync/mutex.go", line: 46 };
const own = { name: "app.save", file: "/app/save.go", line: 7 };
const dependency = {
  name: "example.com/pool.Get",
  file: "/cache/pkg/mod/example.com/pool@v1.0.0/pool.go",
  line: 30,
};

it.each([
  { callers: [lock, own], where: "" },
  { callers: [lock, own, dependency], where: "" },
  { callers: [lock, dependency, own], where: ", in pool.Get (pool.go:30)" },
])("names a dependency only if a goroutine is delayed inside it: %#", ({ callers, where }) => {
  const actors = { actorOf: () => ({ server: -1 }), holderOf: () => -1, onNode() {} };
  const timeline = new CodeTimeline(wholeRun, actors);
  const origin = { position: 0, event: 1, atMs: 0, process: 0, goroutine: 1, server: null };
  timeline.take({ ...origin, kind: "+delay", delayNs: 5_000_000, callers });
  expect(timeline.result().entries.map(({ content }) => content)).toEqual([
    `raft-stress delays this goroutine by 5ms${where}`,
  ]);
});

// With so many statements, some of them share a slot in the runtime's table of counts.
const statements = 300;
const longLoop = `package loop
import "testing"
func TestLoop(t *testing.T) {
	sum := 0
	for i := 0; i < 200; i++ {
${"\t\tsum += i\n".repeat(statements)}	}
	t.Log(sum)
}`;

it.runIf(has("go"))("limits the steps of every statement in a loop", async () => {
  const directory = mkdtempSync(join(tmpdir(), "loop-"));
  writeFileSync(join(directory, "go.mod"), "module example.org/loop\n\ngo 1.20\n");
  writeFileSync(join(directory, "loop_test.go"), longLoop);
  const tests = await compileTests({ kinds: [], directory, tags: undefined });
  const runner = new GoRunner({ kinds: [], tests, directory, workers: 1, timeoutMs: 600_000 });
  onTestFinished(() => runner.close());
  const { timeline } = await runner.run({
    test: "TestLoop",
    seed: "0000000000000001",
    isHarsh: false,
    variation: { codeHooks: true },
    outputFile: join(directory, "output"),
    isRecorded: true,
    hasTimeline: true,
    scope: { ...wholeRun, code: wholeRun.windows },
  });
  const steps = timeline!.entries.filter((it) => (it.content as CodeStep).step === "statement");
  expect(Math.floor(steps.length / statements)).toBe(50);
});
