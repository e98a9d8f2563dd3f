import { TestFailure } from "../../failure.ts";
import type { FaultPhase } from "../beyond/fault-phase.ts";
import { expect } from "../lab/expect.ts";

/** A leader must accept commands again within this time, whether a transfer succeeds or not. */
const acceptsWithinMs = 5000;

/** Leadership is transferred (§3.10 of the dissertation), also to servers that cannot take it. */
export async function transfers(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  const accepts = async () => (await lab.cluster.proposeToAll(() => phase.newCommand())).length > 0;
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
    expect(await lab.waitUntil(accepts, acceptsWithinMs), () => ({
      cause: "no leader accepts commands after a transfer began",
      expected: `a command accepted within ${acceptsWithinMs / 1000} s`,
      seen: "none",
      aspect: "progress",
    }));
    if (state === "down") await phase.boot(to);
    await phase.sleep(random.logUniform(1, 500));
  }
  await checkTransfer(phase);
}

function transfer({ lab }: FaultPhase, server: number, to: number): Promise<void> {
  const { cluster, simulation } = lab;
  simulation.trace.test(`S${server}.transferLeadership(${to})`, { kind: "transfer", server, to });
  return cluster.visit([server], () => cluster.raft(server)!.transferLeadership!(to));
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
