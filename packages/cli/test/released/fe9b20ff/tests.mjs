import assert from "node:assert/strict";
import { test } from "raft-stress/test";

test("lost", async (cluster) => {
  await cluster.elect(0);
  cluster.delay((message) => message.to === 2, 20);
  cluster.partition([0]);
  await cluster.propose(0, "lost");
  await cluster.commit("a");
  assert.ok(cluster.applied(1).includes("lost"), "S1 lacks entry 1");
});
