import type { FaultPhase } from "../beyond/fault-phase.ts";
import { expectProgress } from "../lab/expect.ts";

/** Transfers leadership (§3.10 of the dissertation), including to servers that cannot take over. */
export async function transfers(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  const { cluster } = lab;
  const accepts = async () => (await cluster.proposeToAll(() => phase.newCommand())).length > 0;
  const transfer = (from: number, to: number, state: string) => {
    lab.step(`transfer leadership from S${from} to S${to}, which is ${state}`);
    return cluster.visit([from], () => cluster.raft(from)!.transferLeadership!(to));
  };
  phase.startClient(random.logUniform(5, 100), 2000);
  for await (const { server } of phase.leaders()) {
    const to = random.pick(lab.others(server));
    const state = random.pick(["up to date", "up to date", "behind", "paused", "down"]);
    if (state === "behind") await phase.disconnectFor(to, random.logUniform(100, 1500));
    if (state === "paused") phase.background("a pause", () => phase.pauseFor(to, 1500));
    if (state === "down") await phase.crash(to);
    await transfer(server, to, state);
    const cause = "no leader accepts commands after a transfer began";
    expectProgress(
      await lab.waitUntil(accepts, 5000),
      "noCommandAccepted",
      cause,
      "a command accepted within 5 s",
    );
    await phase.boot(to);
    await phase.sleep(random.logUniform(1, 500));
  }
  // Without faults, at least one of three transfers must succeed, even to a server that lacks an
  // entry.
  await lab.sleep(2000);
  const isBehind = random.chance(50);
  // A leader that waits for a lost call could not bring the server up to date in time.
  cluster.network.longDelays = false;
  for (let attempt = 0; attempt < 3; attempt++) {
    const leader = await lab.checkOneLeader();
    const to = random.pick(lab.others(leader));
    if (isBehind) lab.disconnect(to);
    await accepts();
    await lab.sleep(30);
    lab.connect(to);
    await transfer(leader, to, isBehind ? "behind by an entry" : "up to date");
    await lab.sleep(1000);
    if (!cluster.isLeader(to)) continue;
    lab.count("transfers");
    return;
  }
  const cause = "leadership was not transferred in three attempts without faults";
  expectProgress(
    false,
    "noTransfer",
    cause,
    "the named server to lead within 1 s",
    "another leader each time",
  );
}
