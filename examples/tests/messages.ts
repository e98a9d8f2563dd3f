// An interleaving from a bug report: a vote arrives after its election is over. The Raft of
// ../lab-style-buggy counts it in the next election.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";

test("a vote of an earlier term is not counted", async (cluster) => {
  const votes = cluster.hold((m) => m.type === "RequestVoteReply" && m.to === 0);
  await cluster.campaign(0);
  await cluster.until(() => votes.matched.length > 0);

  cluster.drop((m) => m.type === "RequestVote");
  await cluster.campaign(0);
  await votes.release();
  await cluster.sleep(10);

  assert.equal(cluster.state(0)?.isLeader, false);
});
