import { wholeRun } from "@raft-stress/timeline";
import { describe, expect, it } from "vitest";
import { lostProcess } from "../../../../../runner/src/running/lost-run.ts";
// The built module, because it starts a bundle that lies beside it.
import { recordInPool } from "../../../../../typescript/dist/workers/record-in-pool.js";

const settings = {
  clock: "virtual",
  traceLevel: "none",
  archive: false,
  checkDeterminism: false,
} as const;
const run = {
  setup: { raft: undefined, settings },
  job: { test: "TestInitialElection2A", iteration: 0, seed: "1" },
  scope: wholeRun,
};

describe("recording for report.html", () => {
  it("uses a process of its own if the pool loses the run", async () => {
    const pool = { capacity: 1, run: async () => lostProcess("was killed", "culprit") };
    const { timeline } = await recordInPool(pool, { ...run, signal: new AbortController().signal });
    expect(timeline?.entries.at(-1)?.content).toBe("the test passes");
  });

  it("does not wait for the pool once it is cancelled", async () => {
    const pool = { capacity: 1, run: () => new Promise<never>(() => {}) };
    const cancel = new AbortController();
    const recording = recordInPool(pool, { ...run, signal: cancel.signal });
    cancel.abort(new Error("no time left"));
    await expect(recording).rejects.toThrow("no time left");
  });
});
