import type { Simulation } from "../../sim/simulation.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { checkAgreement, heal, livenessBoundMs, livenessLimit } from "../beyond/liveness.ts";
import { expect, expectProgress } from "../lab/expect.ts";

/**
 * Starts a read on each server. The read index must be at least that of every command applied
 * earlier.
 */
function readOnAll({ lab }: FaultPhase, returned: number[] = []) {
  const { cluster, simulation } = lab;
  return cluster.visit(cluster.servers, (server) => {
    const before = { applied: cluster.logs.maxIndex, event: simulation.events };
    void Promise.resolve(cluster.raft(server)!.readIndex!()).then((index) => {
      if (index === undefined) return;
      returned.push(index);
      lab.count("reads");
      checkReadIndex(simulation, server, index, before);
    });
  });
}

/** Fails if a read misses a command that was applied before the read began. */
export function checkReadIndex(
  simulation: Simulation,
  server: number,
  index: number,
  { applied, event }: { readonly applied: number; readonly event: number },
): void {
  expect(index >= applied, () => {
    const read = `S${server} returned ${index} from readIndex()`;
    const text = `${read}, although command ${applied} had been applied before the call`;
    simulation.trace.test(text, { kind: "read", began: event, index });
    return {
      cause: "a read misses a command that was applied before it",
      expected: `readIndex() of S${server} to return at least ${applied}`,
      seen: `${index}`,
      server,
      aspect: "safety",
      symptom: { kind: "staleRead" },
    };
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

/** Reads (§8) on leaders that are new, deposed, paused or partitioned, some with a slow clock. */
export async function reads(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  const { cluster } = lab;
  cluster.network.reliable = random.chance(30);
  phase.startClient(random.logUniform(5, 60), 2000);
  startReads(phase);
  for await (const { server } of phase.leaders()) {
    if (random.chance(50)) cluster.setClockRate(server, random.pick([0.001, 0.1, 0.5, 0.9, 1.1]));
    if (random.chance(30)) await phase.pauseFor(server, random.logUniform(300, 3000));
    else if (random.chance(20)) await phase.restart(server, random.logUniform(1, 500));
    else {
      // Replies from before the partition then arrive after a read has begun, and prove nothing.
      cluster.network.longReordering = random.chance(50);
      await phase.sleep(150);
      cluster.network.longReordering = false;
      await phase.isolate([server], random.logUniform(500, 2500));
    }
    await phase.sleep(random.logUniform(20, 500));
    cluster.setClockRate(server, 1);
  }
  await phase.join();
  await heal(phase, lab.allServers());
  await checkAgreement(phase, lab.allServers());
  lab.step("without faults, a read must return an index that is applied without further commands");
  let returned: number[] = [];
  const succeeds = async () => {
    // A read must not depend on a later one, so only those of this round count.
    returned = [];
    await readOnAll(phase, returned);
    return lab.waitUntil(() => Math.min(...returned) <= cluster.logs.maxIndex, 4000);
  };
  const hasRead = await lab.waitUntil(succeeds, livenessBoundMs);
  const expected = `readIndex() to return ${cluster.logs.maxIndex}, the last index in env.apply()`;
  const seen = returned.join(" and ") || "no index from any server within 4 s of a call";
  expectProgress(
    hasRead,
    "noRead",
    `no read succeeded without faults ${livenessLimit}`,
    expected,
    seen,
  );
}
