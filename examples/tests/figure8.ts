// Figure 8 of the Raft paper: an entry of an old term is not committed just because a majority has
// it. The paper's S1 to S5 are servers 0 to 4.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";

test("figure 8", { servers: 5 }, async (cluster) => {
  await cluster.elect(0);
  await cluster.commit("first");

  cluster.step("(a) S0 replicates an entry to S1 only");
  cluster.partition([0, 1]);
  await cluster.propose(0, "old");
  await cluster.sleep(200);

  cluster.step("(b) S4 is elected, and appends another entry that nobody receives");
  await cluster.crash(0);
  await cluster.elect(4);
  cluster.partition([4]);
  await cluster.propose(4, "rival");
  await cluster.sleep(200);

  cluster.step("(c) S0 is elected again, and replicates its old entry to a majority");
  await cluster.crash(4);
  cluster.partition([0, 1, 2]);
  await cluster.restart(0);
  await cluster.elect(0);
  await cluster.sleep(1000);
  const wasCommitted = cluster.applied(0).includes("old");

  cluster.step("(d) S4 overwrites it, unless (e) S0 has also replicated a no-op of its own term");
  await cluster.crash(0);
  cluster.heal();
  await cluster.restart(4);
  const hasWon = await cluster.tryElect(4);
  await cluster.restart(0);
  await cluster.commit("last");

  assert.equal(cluster.applied(0).includes("old"), !hasWon);
  assert.ok(!(wasCommitted && hasWon), "a committed entry was overwritten");
});
