import type { FaultPhase } from "./fault-phase.ts";

/**
 * One server crashes or is disconnected while the others agree on up to 1500 commands in up to
 * eight terms. After it returns, another server is often disconnected, so that the majority needs
 * the returning one, which must catch up soon.
 */
export async function longOutage(phase: FaultPhase): Promise<void> {
  const { random, lab } = phase;
  const first = await phase.awaitLeader(3000);
  const target =
    first !== undefined && random.chance(50) ? first.server : random.pick(lab.allServers());
  const crashes = random.chance(50);
  lab.step(`S${target} ${crashes ? "crashes" : "is disconnected"} for a long time`);
  if (crashes) await phase.crash(target);
  else lab.disconnect(target);
  // A disconnected leader still accepts commands, but it must not commit them.
  if (!crashes) await phase.propose(target, Math.floor(random.logUniform(1, 200)));
  const others = lab.others(target);
  const commands = random.logUniform(100, 1500);
  const terms = random.between(1, 8);
  let term = first?.term ?? 0;
  for (let i = 0; i < terms && phase.isActive; i++) {
    const leader = await phase.awaitLeader(3000, others, term);
    if (leader === undefined) break;
    term = leader.term;
    await phase.propose(leader.server, Math.ceil(commands / terms));
    await phase.sleep(random.logUniform(20, 300));
    // Restarts the leader to get a new term. A cluster of three needs it again for a majority.
    if (i < terms - 1) await phase.restart(leader.server, random.logUniform(1, 1500));
  }
  lab.step(`S${target} returns`);
  await phase.boot(target);
  lab.connect(target);
  if (random.chance(50)) return;
  const other = random.pick(others);
  lab.step(`S${other} is disconnected: the majority needs S${target}`);
  await phase.disconnectFor(other, random.logUniform(200, 3000));
}

/** Command sizes above the limits that a Raft may have for one request, up to 1 MB. */
const largeBytes = [9000, 70_000, 300_000, 1_000_000];

/**
 * Commands of up to 1 MB follow small ones. A server misses some of them. A Raft may limit the size
 * of a request, but must then send a larger entry alone.
 */
export async function largeCommands(phase: FaultPhase): Promise<void> {
  const { lab, random } = phase;
  const sizes = random.shuffled(largeBytes);
  const propose = async (size: number, servers: number) => {
    await lab.one(phase.newCommand(), servers, { retry: true });
    lab.step(`a command of ${size} bytes`);
    await lab.one(lab.randomText(size), servers, { retry: true });
    lab.count("largeCommands");
  };
  for (const size of sizes.slice(0, 2)) await propose(size, lab.servers);
  const follower = random.pick(lab.others(await lab.checkOneLeader()));
  lab.disconnect(follower);
  for (const size of sizes.slice(2)) await propose(size, lab.servers - 1);
  lab.step(`S${follower} returns`);
  lab.connect(follower);
  await lab.one(phase.newCommand(), lab.servers, { retry: true });
}
