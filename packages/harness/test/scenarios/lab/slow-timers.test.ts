import { makeRaft } from "@raft-stress/raft";
import type { MakeRaft } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import { runIteration } from "../../../src/run.ts";

/** Returns the notes on a Raft that ignores all replies, and whose clock is slower by a factor. */
async function notesOn(factor: number) {
  const slowRaft: MakeRaft = (env) => {
    const clock: typeof env.clock = {
      now: () => env.clock.now() / factor,
      setTimeout: (run, ms) => env.clock.setTimeout(run, ms * factor),
      clearTimeout: (id) => env.clock.clearTimeout(id),
      sleep: (ms) => env.clock.sleep(ms * factor),
    };
    const peers = env.peers.map((peer) => ({
      ...peer,
      request: (method: string, args: unknown) => peer.request(method, args, () => {}),
    }));
    return makeRaft({ ...env, clock, peers });
  };
  const job = { test: "TestInitialElection2A", iteration: 0, seed: "1" };
  const settings = {
    clock: "virtual",
    traceLevel: "none",
    archive: false,
    checkDeterminism: false,
  } as const;
  return (await runIteration(job, slowRaft, settings)).failure!.notes;
}

it("a failure mentions the timers only if they take seconds", async () => {
  expect(await notesOn(1)).toBeUndefined();
  expect(await notesOn(8)).toEqual([
    expect.stringMatching(/first \d\.\d s: check the Raft's timers/),
  ]);
  expect(await notesOn(100)).toEqual([expect.stringMatching(/first \d\d\.\d s/)]);
});
