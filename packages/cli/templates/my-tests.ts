// Your own tests. Run them with `raft-stress --tests THIS_FILE`, and add `--raft FILE` for your
// Raft. The guide is raft-stress help writing-tests. Time is virtual, so waiting costs nothing.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";

// A scenario: each step is given, and the seed varies the timing.
test("an isolated leader loses its entry", { servers: 3 }, async (cluster) => {
  await cluster.elect(0);
  await cluster.commit("a");

  cluster.partition([0], [1, 2]);
  await cluster.propose(0, "lost");
  await cluster.commit("b");

  cluster.heal();
  await cluster.commit("c");
  // If the leader changes meanwhile, commit() proposes its command again.
  assert.deepEqual([...new Set(cluster.applied(0))], ["a", "b", "c"]);
});

// A workload: the seed chooses the faults.
test("acknowledged commands survive", { servers: [3, 5] }, async (cluster) => {
  const acknowledged: number[] = [];
  cluster.sometimes("a server is down", () => cluster.running().length < cluster.servers.length);

  await cluster.randomFaults(async (signal) => {
    for (let command = 0; !signal.aborted; command++) {
      await cluster.commit(command);
      acknowledged.push(command);
      await cluster.sleep(cluster.random.int(10, 200));
    }
  });

  await cluster.commit("last");
  for (const server of cluster.servers) {
    const lost = acknowledged.filter((command) => !cluster.applied(server).includes(command));
    assert.deepEqual(lost, []);
  }
});
