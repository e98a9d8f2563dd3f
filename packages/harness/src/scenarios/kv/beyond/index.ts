import type { KvTest } from "../kv-test.ts";
import { randomCrashPoint, randomLateness } from "./random-faults.ts";
import { type FaultContext, type ServiceTest, serviceTest } from "./service-test.ts";

/**
 * Requests of clients arrive late or twice, some long after their operation has returned. Each
 * write must take effect once.
 */
async function lateRequests({ phase, random, mayReplay }: FaultContext): Promise<void> {
  const { lab } = phase;
  const { network } = lab.cluster;
  network.oldMessages.setLateness(randomLateness(random));
  if (mayReplay) phase.recordRequests(/^KV\./);
  while (phase.isActive) {
    await phase.sleep(random.logUniform(5, 300));
    if (mayReplay) network.oldMessages.replay(random.between(1, 5), random.pick(lab.allServers()));
    if (random.chance(10)) await phase.restart(await phase.pickTarget(), random.logUniform(1, 300));
  }
}

/**
 * Clients crash during an operation and restart with a new clerk. The service must not mistake the
 * new clerk's first requests for those of the old one.
 */
async function clientCrashes({ phase, random, restartClient }: FaultContext): Promise<void> {
  const { network } = phase.lab.cluster;
  if (random.chance(50)) network.reliable = false;
  if (random.chance(50)) network.oldMessages.setLateness(randomLateness(random));
  while (phase.isActive) {
    await restartClient(random);
    if (random.chance(20)) await phase.restart(await phase.pickTarget(), random.logUniform(1, 300));
  }
}

/**
 * Leaders are disconnected from the other servers but not from their clients, or paused. They must
 * not answer a get with an old value.
 */
async function staleReads({ phase, random }: FaultContext): Promise<void> {
  const { lab } = phase;
  while (phase.isActive) {
    const leader = await phase.awaitLeader(2000);
    await phase.sleep(random.logUniform(5, 200));
    if (leader === undefined) continue;
    if (random.chance(30)) {
      lab.step(`S${leader.server}, the leader of term ${leader.term}, is paused`);
      await phase.pauseFor(leader.server, random.logUniform(200, 1500));
    } else {
      lab.step(`S${leader.server}, the leader of term ${leader.term}, is disconnected`);
      lab.disconnect(leader.server);
      await phase.awaitLeader(1500, lab.others(leader.server), leader.term);
      await phase.sleep(random.logUniform(20, 600));
      lab.connect(leader.server);
    }
  }
}

/**
 * Servers take snapshots every few operations, while some crash, are disconnected or apply entries
 * slowly. Snapshots must contain the values and the deduplication table.
 */
async function snapshotsMeanwhile({ phase, random }: FaultContext): Promise<void> {
  const { lab } = phase;
  if (random.chance(40)) lab.cluster.network.reliable = false;
  while (phase.isActive) {
    const server = await phase.pickTarget();
    const downMs = random.logUniform(1, 1000);
    const fault = random.pick(["crash", "crash point", "disconnect", "slow service"]);
    if (fault === "crash") await phase.restart(server, downMs);
    if (fault === "crash point") phase.crashAt(server, randomCrashPoint(random), downMs);
    if (fault === "slow service") lab.cluster.setApplyTime(server, random.logUniform(0.005, 10));
    if (fault === "disconnect") await phase.disconnectFor(server, downMs);
    await phase.sleep(random.logUniform(10, 400));
  }
}

/**
 * A random mix of the scenarios above. Each occurs in half of the runs, because a mix of all would
 * mask bugs caused by the interaction of two.
 */
async function randomMix(context: FaultContext): Promise<void> {
  const { phase, random } = context;
  const { network } = phase.lab.cluster;
  network.cutsInFlight = random.chance(50);
  network.longReordering = random.chance(25);
  const scenarios = [lateRequests, clientCrashes, staleReads, snapshotsMeanwhile];
  const chosen = scenarios.filter(() => random.chance(50));
  for (const faults of chosen)
    phase.background(faults.name, (taskRandom) => faults({ ...context, random: taskRandom }));
  if (chosen.length === 0) await phase.sleep(random.between(500, 2000));
}

/** Keyed by name: `StaleReads` for TestStaleReads3X. */
const tests: Readonly<Record<string, ServiceTest>> = {
  LateRequests: {
    title: "requests of clients that arrive late or twice",
    maxRaftState: -1,
    requires: ["oldMessages"],
    reaches: ["oldRequests", "restarts"],
    faults: lateRequests,
  },
  ClientCrashes: {
    title: "clients that crash and restart",
    maxRaftState: -1,
    requires: ["clientCrashes"],
    reaches: ["restarts", "oldRequests"],
    faults: clientCrashes,
  },
  StaleReads: {
    title: "leaders that are disconnected while clients read",
    maxRaftState: -1,
    requires: ["leaderChanges"],
    reaches: ["leaderChanges", "commitsUnderFaults", "pausedServers"],
    faults: staleReads,
  },
  SnapshotsMeanwhile: {
    title: "snapshots while servers crash and fall behind",
    maxRaftState: 400,
    requires: ["snapshotsSaved", "snapshotsRestored"],
    reaches: ["snapshotsInstalled", "restarts", "crashesAfterSave", "slowApplies"],
    faults: snapshotsMeanwhile,
  },
  ServiceWeather: {
    title: "a random mix of faults",
    maxRaftState: 400,
    requires: ["faults"],
    reaches: ["snapshotsInstalled", "leaderChanges", "oldRequests", "restarts"],
    faults: randomMix,
  },
  VersionedWeather: {
    title: "a random mix of faults, on the service with versions",
    maxRaftState: 400,
    requires: ["faults"],
    reaches: ["snapshotsInstalled", "leaderChanges", "oldRequests", "restarts"],
    versioned: true,
    faults: randomMix,
  },
};

/** The key/value tests that are not part of the course. */
export const beyondServiceTests: readonly KvTest[] = Object.entries(tests).map(([name, test]) =>
  serviceTest(name, test),
);
