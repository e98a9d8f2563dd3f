import { labFaults } from "@raft-stress/plans";
import { cutOutbound } from "../../net/links.ts";
import type { FaultPhase, FaultScript } from "../beyond/fault-phase.ts";
import { checkAgreement, checkLeaderStays, heal } from "../beyond/liveness.ts";
import { injectRounds } from "../beyond/rounds.ts";
import { changeMembers, tryChangeMembers } from "./operator.ts";
import { startReads } from "./reads.ts";

/**
 * Runs a script while clients propose commands and read. After healing, one more membership change
 * must succeed.
 */
export async function run(phase: FaultPhase, script: FaultScript): Promise<void> {
  const { lab, random } = phase;
  phase.startClient(random.logUniform(5, 100));
  startReads(phase);
  await script(phase);
  await heal(phase, lab.allServers());
  const [learner, ...voters] = random.shuffled(lab.allServers()).slice(0, random.between(2, 4));
  await changeMembers(phase, voters, [learner!]);
  // The change is lost if it went to a leader that had not yet heard of its successor.
  await lab.sleep(1000);
  await changeMembers(phase, voters, [learner!]);
  lab.step("the new members must agree on a command, and keep their leader");
  await checkAgreement(phase, [...voters, learner!]);
  await checkLeaderStays(phase, voters);
}

export async function growAndShrink(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  lab.cluster.network.reliable = random.chance(50);
  const joining = [0, ...random.shuffled(lab.others(0))];
  for (let count = 2; count <= lab.servers; count++)
    await changeMembers(phase, joining.slice(0, count));
  const leaving = random.shuffled(joining);
  for (let count = 1; count < lab.servers; count++)
    await changeMembers(phase, leaving.slice(count));
}

export async function replaceServers(phase: FaultPhase): Promise<void> {
  const { random } = phase;
  const order = [...random.shuffled([0, 1, 2]), ...random.shuffled([3, 4, 5])];
  for (let i = 0; i < 3; i++) {
    // Add it as a learner first, as an operator would, to keep the majority while it catches up.
    if (random.chance(50)) await changeMembers(phase, order.slice(i, i + 3), [order[i + 3]!]);
    await changeMembers(phase, order.slice(i + 1, i + 4));
    if (random.chance(50)) await phase.restart(random.pick(order), random.logUniform(1, 1000));
  }
}

/** Repeatedly removes the leader, which often crashes or is partitioned during the change. */
export async function removeLeaders(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  for await (const { server } of phase.leaders()) {
    const voters = random.shuffled(lab.others(server)).slice(0, random.between(1, 4));
    if (voters.length === 1 && random.chance(80)) {
      // One of two voters is removed, and either the entry or the reply to it is lost
      // (dissertation, §4.2.2).
      await tryChangeMembers(phase, [server, ...voters], [], 3000);
      await phase.sleep(300);
      phase.setLinks(cutOutbound(lab.servers, random.pick([server, ...voters])));
      await tryChangeMembers(phase, voters, [], 100);
      await phase.isolate([server], 1500);
      await phase.restart(server, 0);
    }
    const changing = tryChangeMembers(phase, voters, [], 3000);
    await phase.sleep(random.logUniform(0.1, 100));
    if (random.chance(30)) await phase.restart(server, random.logUniform(1, 500));
    else if (random.chance(40)) await phase.isolate([server, voters[0]!]);
    await changing;
    if (random.chance(70)) await tryChangeMembers(phase, lab.allServers(), [], 3000);
  }
}

/** A minority of the voters is partitioned together with the learners. */
export async function learners(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  while (phase.isActive) {
    const order = random.shuffled(lab.allServers());
    const voters = order.splice(0, random.between(2, 3));
    await tryChangeMembers(phase, voters, order, 3000);
    const leader = await phase.awaitLeader(2000);
    await phase.isolate([random.pick([leader?.server, undefined]) ?? voters[0]!, ...order]);
  }
}

/** Makes random membership changes while injecting the faults of a part 2X test. */
export async function underFaults(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  lab.cluster.snapshotInterval = random.between(3, 40);
  const { completePartition, lostLeader, crashAtSave, heldMessages, unreliableNetwork } = labFaults;
  const faults = random.pick([
    [completePartition],
    [lostLeader],
    [crashAtSave],
    [heldMessages, unreliableNetwork, lostLeader],
  ]);
  lab.cluster.network.reliable = random.chance(50);
  phase.background("faults", () => injectRounds(phase, faults));
  while (phase.isActive) {
    const order = random.shuffled(lab.allServers());
    const voters = order.splice(0, random.between(1, lab.servers));
    await tryChangeMembers(phase, voters, order.slice(random.between(0, order.length)), 1500);
  }
  await phase.join();
}
