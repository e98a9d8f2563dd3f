// Tests of the node in ../existing. Run them with --raft examples/existing/raft.ts.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";
import type { RaftNode } from "../existing/node.ts";

test<RaftNode>("a deposed leader rejects its proposals", async (cluster) => {
  await cluster.elect(0);
  cluster.partition([0]);
  const rejected = cluster.background(() =>
    assert.rejects(
      cluster.call(0, (node) => node.propose("x"), { proposes: ["x"] }),
      /leadership was lost/,
    ),
  );
  await cluster.commit("y");
  cluster.heal();
  await rejected;
});

test<RaftNode>("followers keep up under faults", { servers: 5 }, async (cluster) => {
  const commitIndexes = () => cluster.running().map((server) => cluster.node(server).commitIndex);
  cluster.always("committed entries are in the log", () =>
    cluster
      .running()
      .every((server) => cluster.node(server).commitIndex <= cluster.state(server)!.log!.lastIndex),
  );
  cluster.sometimes("a follower is 5 entries behind", () => {
    return Math.max(...commitIndexes()) - Math.min(...commitIndexes()) >= 5;
  });

  await cluster.randomFaults(async (signal) => {
    for (let command = 0; !signal.aborted; command++) {
      await cluster.tryPropose(cluster.random.pick(cluster.servers), command);
      await cluster.sleep(cluster.random.int(10, 100));
    }
  });

  await cluster.commit("last");
  await cluster.until(() => new Set(commitIndexes()).size === 1);
});
