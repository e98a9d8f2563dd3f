import { type FaultPhase, highestTerm, leaderOf } from "../beyond/fault-phase.ts";
import { checkAgreement, heal, livenessBoundMs, livenessLimit } from "../beyond/liveness.ts";
import { expectProgress } from "../lab/expect.ts";
import { checkReadIndex } from "./reads.ts";

const rounds = 4;

interface ReadCounts {
  started: number;
  ended: number;
}

/**
 * Without faults, a leader must answer or refuse each of several reads that overlap. A read may
 * stay pending if its leader is deposed, so a round with an election proves nothing.
 */
export async function checkConcurrentReads(phase: FaultPhase): Promise<void> {
  const { lab } = phase;
  lab.step("without faults, concurrent reads on a stable leader must all end");
  await heal(phase, lab.allServers());
  for (let round = 0; round < rounds; round++) {
    await checkAgreement(phase, lab.allServers());
    await checkRound(phase);
  }
}

async function checkRound(phase: FaultPhase): Promise<void> {
  const leader = leaderOf(await phase.states());
  if (leader === undefined) return;
  const { server, term } = leader;
  const reads = await startOverlappingReads(phase, server);
  const haveEnded = await phase.lab.waitUntil(() => reads.ended === reads.started, livenessBoundMs);
  const states = await phase.states();
  const isStable = states[server]?.isLeader === true && highestTerm(states) === term;
  if (!isStable) return;
  expectProgress(
    haveEnded,
    "noRead",
    `a read on a stable leader did not end ${livenessLimit}`,
    `S${server}, leader of term ${term}, to answer or refuse ${reads.started} calls of readIndex()`,
    `${reads.started - reads.ended} still pending`,
  );
}

/**
 * Starts reads in the same event, within one round trip and within one heartbeat interval, and some
 * behind a command, because Rafts batch them in all these ways.
 */
async function startOverlappingReads(phase: FaultPhase, server: number): Promise<ReadCounts> {
  const { lab, random } = phase;
  const reads = { started: 0, ended: 0 };
  for (let groups = random.between(2, 4); groups > 0; groups--) {
    const hasCommand = random.chance(25);
    if (hasCommand) await lab.propose(server, phase.newCommand());
    const size = random.between(1, 4);
    await lab.cluster.visit([server], () => {
      for (let i = 0; i < size; i++) startRead(phase, server, reads);
    });
    await lab.sleep(random.pick([0.1, 0.3, 1, 20]));
  }
  return reads;
}

function startRead({ lab }: FaultPhase, server: number, reads: ReadCounts): void {
  const { cluster, simulation } = lab;
  const before = { applied: cluster.logs.maxIndex, event: simulation.events };
  const end = (index?: number) => {
    reads.ended++;
    if (index !== undefined) checkReadIndex(simulation, server, index, before);
  };
  reads.started++;
  void Promise.resolve(cluster.raft(server)!.readIndex!()).then(end, () => end());
}
