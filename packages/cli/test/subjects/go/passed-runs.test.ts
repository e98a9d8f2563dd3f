import { expect, it } from "vitest";
import { PassedRuns } from "../../../src/subjects/go/passed-runs.ts";

it("repeats a run that passes once, to learn its usual waits", async () => {
  const passed = new PassedRuns();
  const limits: number[] = [];
  const stacks = () =>
    passed.stacksOf("TestA", async (_, timeoutMs) => {
      limits.push(timeoutMs);
      return "panic: test timed out after 9s\n\ngoroutine 1 [select]:\n";
    });
  expect(await stacks()).toBeUndefined();
  passed.add({ test: "TestA", iteration: 0, seed: "1" }, { virtualMs: 10_000, cpuMs: 1 });
  await stacks();
  expect(await stacks()).toContain("goroutine 1");
  expect(limits).toEqual([9000]);
});
