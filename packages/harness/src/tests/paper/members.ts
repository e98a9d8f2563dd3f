import { partition } from "../../net/links.ts";
import type { Servers } from "../../sim/sim-event.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { checkAgreement, checkLeaderStays, heal } from "../beyond/liveness.ts";
import { completeShapes } from "../beyond/partitions.ts";
import { change, tryChange } from "./operator.ts";
import { startReads } from "./reads.ts";

/** The cluster grows (§6) from one server to all and shrinks to one, which may be another one. */
export async function growAndShrink(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  lab.cluster.network.reliable = random.chance(50);
  phase.startClient(random.logUniform(10, 200));
  const others = random.shuffled(lab.others(0));
  for (let count = 1; count <= others.length; count++)
    await change(phase, [0, ...others.slice(0, count)]);
  const leaving = random.shuffled(lab.allServers());
  for (let count = 1; count < lab.servers; count++) await change(phase, leaving.slice(count));
  await finish(phase, leaving.slice(-1));
}

/** Each server is replaced by another one. */
export async function replaceServers(phase: FaultPhase): Promise<void> {
  const { random } = phase;
  phase.startClient(random.logUniform(10, 200));
  let voters: Servers = [0, 1, 2];
  for (const added of random.shuffled([3, 4, 5])) {
    const removed = random.pick(voters.filter((server) => server < 3));
    const next = [...voters.filter((server) => server !== removed), added];
    // As an operator does, to keep the majority while the new server catches up.
    if (random.chance(50)) await change(phase, voters, [added]);
    await change(phase, next);
    voters = next;
    if (random.chance(50)) await phase.restart(random.pick(voters), random.logUniform(1, 1000));
  }
  for (const removed of [0, 1, 2]) if (random.chance(50)) await phase.crash(removed);
  await finish(phase, voters);
}

/** The leader is removed, again and again, and mostly crashes or is partitioned meanwhile. */
export async function removeLeaders(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  phase.startClient(random.logUniform(5, 100));
  while (phase.isActive) {
    const leader = await phase.awaitLeader(3000);
    if (leader === undefined) continue;
    const voters = random.shuffled(lab.others(leader.server)).slice(0, random.between(1, 4));
    if (voters.length === 1 && random.chance(50)) await leaveAlone(phase, leader.server, voters);
    const changing = tryChange(phase, voters, [], 3000);
    await phase.sleep(random.logUniform(0.1, 100));
    if (random.chance(30)) await phase.restart(leader.server, random.logUniform(1, 500));
    else if (random.chance(40)) await isolate(phase, [leader.server, voters[0]!]);
    await changing;
    if (random.chance(70)) await tryChange(phase, lab.allServers(), [], 3000);
  }
  await finish(phase, random.shuffled(lab.allServers()).slice(0, 3));
}

/**
 * The leader of two voters appends its own removal, and restarts before the other has the entry.
 * Now only the removed server can be elected (§4.2.2 of the dissertation).
 */
async function leaveAlone(phase: FaultPhase, leader: number, other: Servers): Promise<void> {
  await tryChange(phase, [leader, ...other], [], 3000);
  await phase.sleep(300);
  phase.lab.disconnect(leader);
  await tryChange(phase, other, [], 0);
  await phase.restart(leader, 0);
}

/** Cuts a group off from all other servers for a while. */
async function isolate(phase: FaultPhase, group: Servers): Promise<void> {
  const { lab, random } = phase;
  const others = lab.allServers().filter((other) => !group.includes(other));
  phase.setLinks(partition(lab.servers, group, others));
  await phase.sleep(random.logUniform(50, 2500));
  phase.setLinks(undefined);
}

/** A minority of the voters is partitioned together with the learners. */
export async function learners(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  phase.startClient(random.logUniform(5, 100));
  startReads(phase);
  while (phase.isActive) {
    const order = random.shuffled(lab.allServers());
    const voters = order.slice(0, random.between(2, 3));
    await tryChange(phase, voters, order.slice(voters.length), 3000);
    const leader = await phase.awaitLeader(2000);
    const one = random.chance(50) ? leader?.server : undefined;
    await isolate(phase, [one ?? voters[0]!, ...order.slice(voters.length)]);
  }
  const order = random.shuffled(lab.allServers());
  await finish(phase, order.slice(0, 3), order.slice(3, 4));
}

/** Random changes while servers restart, leaders are lost and the network is partitioned. */
export async function underFaults(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  lab.cluster.snapshotInterval = random.between(3, 40);
  lab.cluster.network.reliable = random.chance(50);
  lab.cluster.network.cutsInFlight = random.chance(50);
  phase.startClient(random.logUniform(5, 100));
  phase.background("faults", async (own) => {
    while (phase.isActive) {
      const target = await phase.pickTarget(own);
      if (own.chance(40)) await phase.restart(target, own.logUniform(1, 1500));
      else {
        phase.setLinks(own.pick(completeShapes)(lab.allServers(), target, own));
        await phase.sleep(own.logUniform(20, 2000));
        phase.setLinks(undefined);
      }
      await phase.sleep(own.logUniform(20, 1500));
    }
  });
  while (phase.isActive) {
    const order = random.shuffled(lab.allServers());
    const count = random.between(1, lab.servers);
    const learners = order.slice(count, random.between(count, lab.servers));
    await tryChange(phase, order.slice(0, count), learners, 1500);
  }
  await phase.join();
  await finish(phase, random.shuffled(lab.allServers()).slice(0, 3));
}

/** Without faults, the members must change, agree, and keep their leader beside removed servers. */
async function finish(phase: FaultPhase, voters: Servers, learners: Servers = []): Promise<void> {
  await heal(phase, phase.lab.allServers());
  await change(phase, voters, learners);
  phase.lab.step("the new members must agree on a command, and keep their leader");
  await checkAgreement(phase, [...voters, ...learners]);
  await checkLeaderStays(phase, voters);
}
