import type { RaftEnv } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import { SimCluster } from "../../src/cluster/cluster.ts";
import { runVirtual } from "../../src/sim/run-loop.ts";
import { newSimulation } from "../support/world.ts";

const messages = [
  { type: "vote_response", term: 1, granted: false },
  { type: "snapshot", term: 1, snapshotIndex: 9, snapshotTerm: 1 },
  { type: "heartbeat", term: 1, leaderId: 0 },
];

/** S0 sends the messages to S1, 10 ms apart. Returns what S1 handled, and the number of RPCs. */
async function exchange(addFault: (cluster: SimCluster) => void) {
  const simulation = newSimulation();
  const envs: RaftEnv[] = [];
  const handled: string[] = [];
  const makeRaft = (env: RaftEnv) => {
    envs.push(env);
    return {
      start: () => ({ index: -1, term: 0, isLeader: false }),
      getState: () => ({ term: 0, isLeader: false }),
      snapshot() {},
      kill() {},
      handlers: {
        Message: ({ type }: { type: string }, from?: number) => handled.push(`${from} ${type}`),
      },
    };
  };
  const cluster = new SimCluster(simulation, makeRaft, { servers: 2, snapshots: false });
  const script = async () => {
    for (const server of [0, 1]) await cluster.start(server);
    for (const server of [0, 1]) cluster.connect(server);
    addFault(cluster);
    for (const message of messages) {
      await cluster.visit([0], () => envs[0]!.send!(1, message));
      await simulation.sleep(10);
    }
    await simulation.sleep(1000);
    simulation.stop();
  };
  void script();
  await runVirtual(simulation);
  expect(simulation.error).toBeUndefined();
  return { handled, rpcs: cluster.network.totalCalls };
}

it("delays one-way replies as replies, and does not count them", async () => {
  const result = await exchange(({ network }) =>
    network.oldMessages.setLateness({
      duplicates: 0,
      lateRequests: 0,
      lateReplies: 1000,
      minMs: 100,
      maxMs: 200,
    }),
  );
  expect(result).toEqual({ handled: ["0 snapshot", "0 heartbeat", "0 vote_response"], rpcs: 2 });
});

it.each([
  [{ at: "reply" }, ["0 vote_response"]],
  [{ at: "request", method: "InstallSnapshot" }, ["0 vote_response", "0 snapshot"]],
] as const)("crashes a server after the one-way message that means %o", async (point, expected) => {
  const { handled } = await exchange((cluster) =>
    cluster.armCrash(1, { ...point, nth: 1, moment: "after" }),
  );
  expect(handled).toEqual(expected);
});
