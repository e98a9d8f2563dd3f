import { makeRaft as builtIn } from "@raft-stress/raft";
import type { MakeRaft, RaftEnv } from "@raft-stress/raft/api";
import { expect, it } from "vitest";
import { SimCluster } from "../../src/cluster/cluster.ts";
import { withAmbient } from "../support/ambient.ts";
import { silent } from "../support/fixed-leader.ts";
import { newSimulation, runScript } from "../support/world.ts";

/** Boots S0 with an async function, and then runs the script. */
function afterBoot<T>(
  makeRaft: (env: RaftEnv) => Promise<unknown>,
  script: (cluster: SimCluster) => Promise<T>,
): Promise<T> {
  return withAmbient(() => {
    const simulation = newSimulation();
    const options = { servers: 3, snapshots: false };
    const cluster = new SimCluster(simulation, makeRaft as unknown as MakeRaft, options);
    return runScript(simulation, () => cluster.start(0).then(() => script(cluster)));
  });
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

it("fires the timers of a boot in order and once, on the server's own clock", async () => {
  const fired: string[] = [];
  const times = await afterBoot(
    async (env) => {
      const note = (name: string) => () => fired.push(`${name} at ${performance.now()}`);
      setTimeout(note("after the boot"), 300);
      setInterval(note("interval"), 160);
      env.clock.clearTimeout(env.clock.setTimeout(note("cleared"), 10));
      clearTimeout(setTimeout(note("cleared"), 10));
      await env.clock.sleep(100).then(note("sleep"));
      await sleep(100);
      return silent(env);
    },
    async ({ simulation }) => {
      const bootedAtMs = simulation.nowMs;
      await simulation.sleep(130);
      return { bootedAtMs };
    },
  );
  expect(times).toEqual({ bootedAtMs: 0 });
  expect(fired).toEqual([
    "sleep at 100",
    "interval at 160",
    "after the boot at 300",
    "interval at 320",
  ]);
});

it("ends a boot that polls forever", async () => {
  const poll = async () => {
    for (;;) await new Promise((resolve) => setImmediate(resolve));
  };
  await expect(afterBoot(poll, async () => {})).rejects.toThrow("still pending");
});

it("reads the disk of a server that waits before it starts", async () => {
  const disk = await afterBoot((env) => sleep(5000).then(() => builtIn(env)), readInEvent);
  expect(disk).toMatchObject({ currentTerm: 0, isComplete: true });
});

it("does not take an election during the boot for the contents of the disk", async () => {
  const disk = await afterBoot(async (env) => {
    const raft = builtIn(env);
    await sleep(5000);
    return raft;
  }, readInEvent);
  expect(disk).toBeUndefined();
});

function readInEvent(cluster: SimCluster) {
  return cluster.callServer(0, "the test", () => cluster.readDisk(0), undefined);
}
