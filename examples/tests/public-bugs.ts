// Regression tests for bugs that public TypeScript Rafts have fixed. Each fails on the commit
// before the fix and passes after it; bench/public-code.md has the commits.
import assert from "node:assert/strict";
import { test } from "raft-stress/test";

test("match indexes are sorted as numbers", async (cluster) => {
  await cluster.elect(0);
  await cluster.sleep(10);
  while (cluster.state(0)!.log!.lastIndex < 9) await cluster.commit(cluster.now());
  await cluster.sleep(10);
  cluster.partition([2]);
  await cluster.propose(0, "tenth");
  await cluster.until(() => cluster.state(1)!.log!.lastIndex === 10);
  cluster.drop((m) => m.type === "AppendEntries" && m.to === 1);
  await cluster.propose(0, "eleventh");
  await cluster.sleep(150);
  // Sorted as text, the median of 11, 10 and 9 is 11.
  assert.equal(cluster.applied(0).at(-1), "tenth");
});

test("a leader steps down at a reply of a later term", async (cluster) => {
  await cluster.elect(0);
  await cluster.sleep(10);
  const late = cluster.hold((m) => m.type === "AppendEntries" && m.from === 0 && m.to === 1);
  await cluster.until(() => late.matched.length > 0);
  // Only the replies of S1 can tell S0 of the next term.
  cluster.partition([0, 1], [1, 2]);
  await cluster.campaign(2);
  await cluster.until(() => cluster.state(1)!.term > cluster.state(0)!.term);
  await late.release();
  await cluster.sleep(5);
  assert.equal(cluster.state(0)!.isLeader, false);
});

test("a single server elects itself", { servers: 1 }, async (cluster) => {
  await cluster.leader();
});

test("a follower installs a snapshot", { needs: ["snapshots"] }, async (cluster) => {
  await cluster.elect(0);
  await cluster.crash(2);
  for (const command of ["a", "b", "c"]) await cluster.commit(command);
  await cluster.snapshot(0);
  const snapshot = cluster.hold((m) => m.type === "InstallSnapshot");
  await cluster.restart(2);
  await cluster.until(() => snapshot.matched.length > 0);
  await snapshot.release();
  await cluster.sleep(10);
  assert.equal(cluster.state(2)!.log!.commitIndex, cluster.state(0)!.log!.commitIndex);
});

test("a server restarts from its snapshot", { needs: ["snapshots"] }, async (cluster) => {
  await cluster.commit("a");
  await cluster.snapshot(1);
  await cluster.restart(1);
  assert.deepEqual(cluster.applied(1), ["a"]);
});

const growing = { servers: 4, voters: [0, 1, 2], needs: ["membership"] } as const;

test("a new voter gets the log", growing, async (cluster) => {
  await cluster.elect(0);
  await cluster.commit("a");
  await cluster.changeMembers([0, 1, 2, 3]);
  await cluster.commit("b", { on: [0, 1, 2, 3] });
});

test("a candidate appends what it acknowledges", async (cluster) => {
  cluster.partition([2]);
  await cluster.campaign(2);
  await cluster.elect(0);
  await cluster.sleep(10);
  cluster.heal();
  await cluster.propose(0, "a");
  await cluster.until(() => cluster.state(2)!.log!.lastIndex > 0);
});
