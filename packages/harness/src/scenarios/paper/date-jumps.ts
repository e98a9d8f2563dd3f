import { TestFailure } from "../../sim/errors.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { checkAgreement, livenessBoundMs } from "../beyond/liveness.ts";

const hourMs = 3_600_000;

/**
 * The leader is disconnected. At the same time the time of day jumps by up to an hour, forwards or
 * backwards. The others must elect another leader: elections must not depend on the date.
 */
export async function dateJumps(phase: FaultPhase): Promise<void> {
  const { random, lab } = phase;
  for (const direction of random.shuffled(["forwards", "backwards"])) {
    await checkAgreement(phase, lab.allServers());
    const leader = await lab.checkOneLeader();
    lab.step(`S${leader}, the leader, is disconnected, and the date jumps ${direction}`);
    lab.disconnect(leader);
    for (const server of lab.allServers()) {
      const jumpMs = Math.round(random.logUniform(livenessBoundMs + 10_000, hourMs));
      lab.cluster.setDateOffset(server, direction === "forwards" ? jumpMs : -jumpMs);
    }
    try {
      await checkAgreement(phase, lab.others(leader));
    } catch (error) {
      if (!(error instanceof TestFailure)) throw error;
      const cause =
        "no progress after the date jumped (timers need performance.now(), not Date.now())";
      throw new TestFailure(`${cause}: ${error.message}`, { ...error.details, cause });
    }
    lab.connect(leader);
  }
}
