import { expect } from "../lab/expect.ts";
import { electionTimeoutMs, type Lab } from "../lab/lab.ts";
import type { FaultPhase } from "./fault-phase.ts";
import { livenessBoundMs, livenessLimit } from "./liveness.ts";

/** What a cluster must do while no command is proposed. */

const rounds = 3;

/**
 * A follower misses commands and returns. No further command is proposed. The heartbeats of the
 * leader must be enough to bring the follower up to date (§5.3).
 */
export async function catchingUp(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  await lab.one(phase.newCommand(), lab.servers, { retry: true });
  for (let round = 0; round < rounds; round++) {
    const follower = random.pick(lab.others(await lab.checkOneLeader()));
    const crashes = random.chance(50);
    lab.step(`S${follower} ${crashes ? "crashes" : "is disconnected"} and misses commands`);
    if (crashes) await phase.crash(follower);
    else lab.disconnect(follower);
    let index = 0;
    for (let commands = random.logUniform(1, 30); commands > 0; commands--)
      index = await lab.one(phase.newCommand(), lab.servers - 1, { retry: true });
    if (random.chance(50)) await lab.sleep(electionTimeoutMs);
    lab.step(`S${follower} returns, and no command is proposed`);
    await phase.boot(follower);
    lab.connect(follower);
    await checkCaughtUp(lab, follower, index);
  }
}

async function checkCaughtUp(lab: Lab, follower: number, index: number): Promise<void> {
  const { logs } = lab.cluster;
  const hasApplied = () => logs.has(follower, index);
  expect(await lab.waitUntil(hasApplied, livenessBoundMs), () => ({
    cause: "a follower did not catch up while no command was proposed",
    expected: `${logs.nameOf(index)} applied by S${follower} ${livenessLimit} after its return`,
    seen: logs.nameOf(lab.cluster.lastApplied(follower)),
    server: follower,
    aspect: "progress",
  }));
}

const idleMs = 2 * electionTimeoutMs;

/**
 * The max ratio of a later leader's RPC count to the first leader's. It allows for variation in
 * heartbeats.
 */
const maxGrowth = 1.5;

/**
 * Leaders are replaced until a server leads for the third time. While the cluster is idle, it must
 * not send more heartbeats than the first leader. If it does, the timers of its earlier terms are
 * probably still running.
 */
export async function heartbeats(phase: FaultPhase): Promise<void> {
  const { lab } = phase;
  const terms = lab.allServers().map(() => 0);
  let first: number | undefined;
  for (;;) {
    await lab.one(phase.newCommand(), lab.servers, { retry: true });
    const leader = await lab.checkOneLeader();
    const count = ++terms[leader]!;
    if (first === undefined || count === 3) {
      lab.step(`S${leader} leads an idle cluster`);
      const rpcs = await countRpcs(lab);
      first ??= rpcs;
      if (count === 3) {
        checkHeartbeats(lab, leader, rpcs, first);
        return;
      }
    }
    lab.step(`S${leader}, the leader, is disconnected until another one is elected`);
    lab.disconnect(leader);
    await lab.checkOneLeader();
    lab.connect(leader);
  }
}

async function countRpcs(lab: Lab): Promise<number> {
  const { network } = lab.cluster;
  const before = network.totalCalls;
  await lab.sleep(idleMs);
  return network.totalCalls - before;
}

function checkHeartbeats(lab: Lab, leader: number, rpcs: number, first: number): void {
  const perSecond = (count: number) => {
    const rate = (count * 1000) / idleMs / (lab.servers - 1);
    return `${rate.toFixed(1)} heartbeats a second to each peer`;
  };
  expect(rpcs <= maxGrowth * first, () => ({
    cause:
      "a leader that is elected again sends more heartbeats (timers of its earlier terms may " +
      "still be running)",
    symptom: { kind: "tooManyIdleRpcs" },
    expected: perSecond(first),
    seen: `${perSecond(rpcs)} when S${leader} leads for the third time`,
    server: leader,
    aspect: "economy",
  }));
}
