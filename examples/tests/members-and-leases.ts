// Two known bugs in the extensions of Raft.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";

const four = { servers: 5, voters: [0, 1, 2, 3], needs: ["membership"] } as const;

// The bug of 2015 in single-server changes: a leader must first commit an entry of its own term.
// Otherwise two changes of different terms can have majorities that do not overlap.
test("two leaders each change one server", four, async (cluster) => {
  await cluster.elect(0);
  await cluster.commit("first");
  cluster.partition([0, 4]);
  assert.ok(await cluster.tryChangeMembers(0, [0, 1, 2, 3, 4]));
  await cluster.elect(1);
  cluster.partition([1, 2], [3]);
  await cluster.tryChangeMembers(1, [1, 2, 3]);
  await cluster.propose(1, "needs three of the old four");
  await cluster.sleep(300);
  await cluster.restart(0);
  cluster.partition([1, 2]);
  await cluster.sleep(5000);
  cluster.heal();
  await cluster.commit("last");
});

// A lease assumes that clocks drift little. If yours does, use the slowest rate that it allows.
test("a leader with a slow clock serves no stale read", { needs: ["reads"] }, async (cluster) => {
  await cluster.elect(0);
  await cluster.commit("old");
  cluster.setClockRate(0, 0.01);
  cluster.partition([0]);
  await cluster.commit("new");
  assert.equal(await cluster.read(0, { timeoutMs: 1000 }), undefined);
});
