import { expect } from "./expect.ts";
import { electionTimeoutMs, type Lab } from "./lab.ts";
import { type LabTest, raftTest } from "./lab-test.ts";

/** Part A: leader election. */

/**
 * Starts three servers and injects no fault. They must elect one leader, all in the same term. A
 * new term two seconds later is a warning, not a failure.
 */
async function initialElection(lab: Lab): Promise<void> {
  lab.step("wait for the first leader");
  await lab.checkOneLeader();

  // A heartbeat brings the new term to followers that did not take part in the election.
  await lab.sleep(50);
  const term = await lab.checkTerms();
  expect(term >= 1, () => ({
    cause: "the first term is too low",
    expected: "a term of at least 1",
    seen: `${term}`,
  }));

  lab.step("no faults: the leader must stay");
  await lab.sleep(2 * electionTimeoutMs);
  const laterTerm = await lab.checkTerms();
  if (laterTerm !== term) {
    lab.simulation.trace.labLines.push(
      `warning: the term changed from ${term} to ${laterTerm} although there was no fault`,
    );
  }
  await lab.checkOneLeader();
}

/**
 * Disconnects and reconnects leaders of a cluster of three. A connected majority must elect a
 * leader; a single connected server must not become leader.
 */
async function reElection(lab: Lab): Promise<void> {
  const first = await lab.checkOneLeader();

  lab.step("the leader is disconnected: the others must elect a new one");
  lab.disconnect(first);
  await lab.checkOneLeader();

  lab.step("the old leader is reconnected: there must be one leader");
  lab.connect(first);
  const second = await lab.checkOneLeader();

  lab.step("two of three servers are disconnected: there must be no leader");
  lab.disconnect(second, second + 1);
  await lab.sleep(2 * electionTimeoutMs);
  await lab.checkNoLeader();

  lab.step("one of them is reconnected: the majority must elect a leader");
  lab.connect(second + 1);
  await lab.checkOneLeader();

  lab.step("all servers are connected: there must be one leader");
  lab.connect(second);
  await lab.checkOneLeader();
}

/** Disconnects up to three of seven servers, nine times. The others must always have a leader. */
async function manyElections(lab: Lab): Promise<void> {
  await lab.checkOneLeader();
  for (let round = 1; round < 10; round++) {
    lab.step(`round ${round}: up to three servers are disconnected, the others must have a leader`);
    const disconnected = [
      lab.random.below(lab.servers),
      lab.random.below(lab.servers),
      lab.random.below(lab.servers),
    ];
    lab.disconnect(...disconnected);
    await lab.checkOneLeader();
    lab.connect(...disconnected);
  }
  lab.step("all servers are connected: there must be one leader");
  await lab.checkOneLeader();
}

export const electionTests: readonly LabTest[] = [
  raftTest("2A", "InitialElection", 3, "initial election", initialElection),
  raftTest("2A", "ReElection", 3, "election after network failure", reElection),
  raftTest("2A", "ManyElections", 7, "multiple elections", manyElections),
];
