import { TestFailure } from "../../failure.ts";
import { partition } from "../../net/links.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { checkAgreement, livenessBoundMs, livenessLimit } from "../beyond/liveness.ts";
import { expect } from "../lab/expect.ts";

/** Linearizable reads (§8), and the transfer of leadership (§3.10 of the dissertation). */

/** Begins a read on each server. Its index must not be below that of any command applied before. */
function readOnAll({ lab }: FaultPhase, onIndex?: (index: number) => void): Promise<void> {
  const { cluster, simulation } = lab;
  return cluster.visit(lab.allServers(), (server) => {
    const applied = cluster.logs.maxIndex;
    const { events: began } = simulation;
    void Promise.resolve(cluster.raft(server)!.readIndex!()).then((index) => {
      if (index === undefined) return;
      onIndex?.(index);
      if (index >= applied) return;
      const text = `S${server} returned ${index} from readIndex(), called in event #${began}`;
      simulation.trace.test(text, { kind: "read", server, index, applied, began });
      throw TestFailure.of({
        cause: "a read misses a command that was applied before it",
        expected: `readIndex() of S${server} to return at least ${applied}`,
        seen: `${index}`,
        server,
        aspect: "safety",
      });
    });
  });
}

/** Reads on all servers until the end of the phase, if the Raft has readIndex(). */
export function startReads(phase: FaultPhase): void {
  if (phase.lab.cluster.raft(0)?.readIndex === undefined) return;
  phase.background("reads on all servers", async (random) => {
    while (phase.isActive) {
      await readOnAll(phase);
      await phase.sleep(random.logUniform(1, 100));
    }
  });
}

/** Reads on leaders that are new, deposed, paused or partitioned, some with a clock that stops. */
export async function reads(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  const { cluster } = lab;
  phase.startClient(random.logUniform(5, 60), 2000);
  startReads(phase);
  while (phase.isActive) {
    const leader = await phase.awaitLeader(3000);
    if (leader === undefined) continue;
    await phase.sleep(random.logUniform(1, 500));
    const { server } = leader;
    if (random.chance(50)) cluster.setClockRate(server, random.pick([0.001, 0.1, 0.5, 0.9, 1.1]));
    if (random.chance(30)) await phase.pauseFor(server, random.logUniform(300, 3000));
    else if (random.chance(20)) await phase.restart(server, random.logUniform(1, 500));
    else {
      // Replies from before the partition then arrive after a read has begun, and prove nothing.
      cluster.network.longReordering = random.chance(50);
      await phase.sleep(150);
      cluster.network.longReordering = false;
      phase.setLinks(partition(lab.servers, [server], lab.others(server)));
      await phase.awaitLeader(3000, lab.others(server), leader.term);
      await phase.sleep(random.logUniform(10, 1000));
      phase.setLinks(undefined);
    }
    cluster.setClockRate(server, 1);
  }
  await phase.join();
  await checkReadEnds(phase);
}

/** Without faults, a read must return an index that is applied without further commands. */
async function checkReadEnds(phase: FaultPhase): Promise<void> {
  const { lab } = phase;
  await checkAgreement(phase, lab.allServers());
  lab.step("a read must succeed without faults");
  let lowest = Infinity;
  const succeeds = async () => {
    // A read must not depend on a later one, so only those of this round count.
    let ofRound = Infinity;
    await readOnAll(phase, (index) => {
      ofRound = Math.min(ofRound, index);
    });
    const hasEnded = await lab.waitUntil(() => ofRound <= lab.cluster.logs.maxIndex, 4000);
    lowest = Math.min(lowest, ofRound);
    return hasEnded;
  };
  expect(await lab.waitUntil(succeeds, livenessBoundMs), () => ({
    cause: `no read succeeded without faults ${livenessLimit}`,
    expected: `readIndex() to return ${lab.cluster.logs.maxIndex}, the last index in env.apply()`,
    seen: lowest === Infinity ? "no index from any server within 4 s of a call" : `${lowest}`,
    aspect: "progress",
  }));
}

/** Leadership is transferred to servers that are up to date, behind, paused or down. */
export async function transfers(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  phase.startClient(random.logUniform(5, 100), 2000);
  while (phase.isActive) {
    const leader = await phase.awaitLeader(3000);
    if (leader === undefined) continue;
    const to = random.pick(lab.others(leader.server));
    const state = random.pick(["up to date", "up to date", "behind", "paused", "down"]);
    lab.step(`transfer leadership from S${leader.server} to S${to}, which is ${state}`);
    if (state === "behind") await phase.disconnectFor(to, random.logUniform(100, 1500));
    if (state === "paused") phase.background("a pause", () => phase.pauseFor(to, 1500));
    if (state === "down") await phase.crash(to);
    await transfer(phase, leader.server, to);
    await checkAccepts(phase);
    if (state === "down") await phase.boot(to);
    await phase.sleep(random.logUniform(1, 500));
  }
  await checkTransfer(phase);
}

function transfer({ lab }: FaultPhase, from: number, to: number): Promise<void> {
  const { cluster, simulation } = lab;
  const text = `S${from}.transferLeadership(${to})`;
  simulation.trace.test(text, { kind: "transfer", server: from, to });
  return cluster.visit([from], () => cluster.raft(from)!.transferLeadership!(to));
}

/** A leader must accept commands again soon, whether the transfer succeeds or not. */
async function checkAccepts(phase: FaultPhase): Promise<void> {
  const { lab } = phase;
  const accepts = async () => (await lab.cluster.proposeToAll(() => phase.newCommand())).length > 0;
  expect(await lab.waitUntil(accepts, livenessBoundMs / 4), () => ({
    cause: "no leader accepts commands after a transfer began",
    expected: `a command accepted within ${livenessBoundMs / 4000} s`,
    seen: "none",
    aspect: "progress",
  }));
}

/** Without faults, one of three transfers must succeed, also to a server that lacks an entry. */
async function checkTransfer(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  await lab.sleep(2000);
  const isBehind = random.chance(50);
  // A leader that waits for a lost call could not bring the server up to date in time.
  lab.cluster.network.longDelays = false;
  for (let attempt = 0; attempt < 3; attempt++) {
    const leader = await lab.checkOneLeader();
    const to = random.pick(lab.others(leader));
    lab.step(`transfer leadership from S${leader} to S${to} without faults`);
    if (isBehind) {
      lab.disconnect(to);
      await lab.cluster.proposeToAll(() => phase.newCommand());
      await lab.sleep(30);
      lab.connect(to);
    }
    await transfer(phase, leader, to);
    await lab.sleep(1000);
    if (lab.cluster.isLeader(to)) return;
  }
  throw TestFailure.of({
    cause: "leadership was not transferred in three attempts without faults",
    expected: "the named server to lead within 1 s",
    seen: "another leader each time",
    aspect: "progress",
  });
}
