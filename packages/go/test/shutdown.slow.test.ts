// Tests what happens to the threads of both engines when runs are cancelled.

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Worker } from "node:worker_threads";
import { describe, expect, it, onTestFinished } from "vitest";
import { has } from "../../../scripts/programs.mjs";
import { waitLimitMs } from "../../../scripts/time-limits.mjs";
import { compileTests, GoRunner } from "../dist/index.js";

const directory = fileURLToPath(new URL("./fixtures/outcomes", import.meta.url));

/** Returns a runner that has finished one run, so that its first thread is ready. */
async function openRunner(engine: "wasm" | undefined) {
  const scratch = mkdtempSync(join(tmpdir(), "go-shutdown-"));
  const tests = await compileTests({ kinds: [], directory, tags: undefined, engine });
  const threads: Worker[] = [];
  const addThread = (thread: Worker) => threads.push(thread);
  process.on("worker", addThread);
  const runner = new GoRunner({ kinds: [], tests, directory, workers: 7, timeoutMs: 600_000 });
  onTestFinished(async () => {
    process.off("worker", addThread);
    await runner.close();
    rmSync(scratch, { recursive: true, force: true });
  });
  const jobNamed = (name: string) => ({
    test: "TestSleepsAnHour",
    seed: "5e1f09a7c3d2b481",
    isHarsh: false,
    outputFile: join(scratch, name),
  });
  expect((await runner.run(jobNamed("first"))).exitCode).toBe(0);
  return { runner, threads, jobNamed };
}

/** Unlike a timer, this keeps the messages of other threads from being handled. */
function block(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

describe.runIf(has("go"))("a Go runner", () => {
  // The command may need the threads' file descriptors to write its results.
  it.each([
    { name: "the default engine", engine: undefined },
    { name: "WebAssembly", engine: "wasm" as const },
  ])("has no thread left when it is closed during runs, on $name", async ({ engine }) => {
    const { runner, threads, jobNamed } = await openRunner(engine);
    const runs = Promise.all(["a", "b", "c"].map((name) => runner.run(jobNamed(name))));
    await setImmediate();
    await runner.close();
    const exitedId = -1;
    expect(new Set(threads.map(({ threadId }) => threadId))).toEqual(new Set([exitedId]));
    await runs;
  });

  it("goes on after a run on WebAssembly is cancelled just as it ends", async () => {
    const { runner, jobNamed } = await openRunner("wasm");
    const cancel = new AbortController();
    const job = { ...jobNamed("cancelled"), signal: cancel.signal };
    const cancelled = runner.run(job);
    // A closed port only delivers a message in the turn in which it delivered the previous one.
    await new Promise((resolve) => process.nextTick(resolve));
    // The thread removes the output file shortly before it sends the result.
    for (let waitedMs = 0; existsSync(job.outputFile) && waitedMs < waitLimitMs; waitedMs += 10)
      block(10);
    block(200);
    cancel.abort();
    const [next] = await Promise.all([runner.run(jobNamed("next")), cancelled]);
    expect(next.exitCode).toBe(0);
  });
});
