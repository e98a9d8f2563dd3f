import { expect, it } from "vitest";
// The built module, because it starts a bundle that lies beside it.
import { Pool } from "../../../../../typescript/dist/workers/pool.js";

it("reports a failure before it starts the next run of the batch", async () => {
  // Every run fails, because it is stopped.
  const settings = {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
    stopAtEvent: 5,
  } as const;
  const pool = new Pool({ setup: { raft: undefined, settings }, workers: 1, timeoutMs: 3_600_000 });
  const test = "TestInitialElection2A";
  const jobs = [0, 1, 2].map((iteration) => ({ test, iteration, seed: "1" }));
  const reported: number[][] = [];
  const batch = { jobs, failuresLeft: { [test]: 2 }, reportsFailuresAtOnce: true };
  await pool.run(batch, (results) => reported.push(results.map(([position]) => position)));
  await pool.close();
  expect(reported).toEqual([[0], [1], []]);
});
