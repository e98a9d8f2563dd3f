// Episodes that test leader changes. Times are in election timeouts.
import { writes } from "./actions.ts";
import { recover, type Swarm } from "./episodes.ts";
import { clockJump, type Fault } from "./faults.ts";
import type { ClusterWriter } from "./writer.ts";

/**
 * Clients call a leader that has not noticed its successor (section 8 of the paper). The outcome
 * depends on which message it receives first, so some times are multiples of the network latency.
 */
export function staleLeader(w: ClusterWriter, swarm: Swarm, whileAway?: Fault): void {
  const tripMs = w.ms(0.05, 0.2);
  const waitTrips = (min: number, max: number) =>
    w.add("wait", w.logUniformInt(min * tripMs, max * tripMs));
  w.setLoad(w.chance(50) ? 0 : w.pick(swarm.gapsMs));
  w.add("latency", tripMs).wait(0.3, 1);
  const staysPartitioned = w.chance(40);
  // The old leader then receives only delayed messages, which must not confirm its leadership.
  if (staysPartitioned && w.system.hasHooks && w.chance(75)) {
    w.add(w.pick(["reorder", "reorder", "delay", "duplicate"]), "all", "all", "L", w.ms(6, 12));
    w.setLoad(w.ms(0.1, 0.5));
    w.wait(1.5, 4);
  }
  if (!staysPartitioned || w.chance(50)) w.add("pause", "L");
  waitTrips(1, 3);
  if (staysPartitioned || w.chance(75)) w.add("isolate", "L");
  w.pendingEndSteps.push(...(whileAway?.inject(w, "L") ?? []));
  w.add("successor");
  if (staysPartitioned) {
    w.add("write", w.followers, 1);
    waitTrips(3, 6);
    w.add("resume", "L");
    for (let reads = 0; reads < 4; reads++) w.add("read", "L").wait(0.3, 1.5);
    w.add("heal").wait(0.5, 2);
    return;
  }
  if (w.chance(30)) {
    writes(w, "L");
    w.wait(0.1, 2);
  }
  w.add("heal");
  waitTrips(1, 10);
  w.add("resume", "L");
  waitTrips(0.3, 2);
  w.add("write", "L", 1).add("read", "L").wait(1, 3);
}

/**
 * Each leader is partitioned off as soon as it has won, and its predecessor rejoins, as in Figure 8
 * of the paper. Voters restart in between, so other candidates can ask for their vote again in the
 * same term.
 */
export function leaderChurn(w: ClusterWriter, swarm: Swarm): void {
  const tripMs = w.ms(0.02, 0.15);
  w.add("latency", tripMs);
  for (let round = 0; round < 4; round++) {
    if (swarm.changes.length > 0 && w.chance(40))
      for (let count = w.logUniformInt(1, 3); count > 0; count--)
        w.pick(swarm.changes)(w, w.follower());
    if (w.chance(40))
      w.add("write", "L", w.logUniformInt(1, 8)).add("wait", w.logUniformInt(tripMs, 8 * tripMs));
    const side = w.roles.length > 3 && w.chance(60) ? `L${w.follower()}` : "L";
    if (swarm.losesData && round > 0 && w.chance(50)) w.add("reset", "all", "all");
    if (round > 0) w.add("heal");
    w.add("split", side).add("write", "L", w.logUniformInt(1, 8));
    const voters = w.othersOf("L");
    if (w.chance(40)) w.add("kill", voters).add("start", voters);
    else if (w.chance(50)) w.add("killAtSync", voters, w.logUniformInt(2, 6));
    w.add("successor").add("leader");
  }
  w.add("write", "L", 2).wait(0.3, 1).pendingEndSteps.push(["heal"]);
  recover(w, swarm);
}

/**
 * The leader acknowledges a write, but cannot tell its followers that it is committed. The next
 * leader gets reads before it has committed an entry of its own term (section 8 of the paper).
 */
export function readAtNewLeader(w: ClusterWriter): void {
  const tripMs = Math.max(w.ms(0.05, 0.2), 2);
  w.add("latency", tripMs).wait(0.5, 1);
  // With a follower that lags, the new leader needs longer to commit.
  if (w.chance(60)) w.add("cut", "L", w.follower());
  w.add("write", "L", w.logUniformInt(1, 3)).add("wait", w.logUniformInt(tripMs, 2 * tripMs));
  w.add("cut", "L", w.followers).add("successor");
  for (let reads = 0; reads < 3; reads++)
    w.add("read", w.followers).add("wait", w.logUniformInt(1, tripMs));
  w.wait(0.3, 1).add("heal").wait(0.5, 2);
}

/**
 * The leader is partitioned off, and the others fail to elect one. Their terms grow while their
 * logs do not, so the highest term and the longest log end up on different servers.
 */
export function failedElections(w: ClusterWriter, swarm: Swarm): void {
  w.add("isolate", "L").add("write", "L", w.logUniformInt(1, 8));
  if (w.system.hasHooks && w.chance(60))
    w.add("drop", w.pick(["RequestVote", "RequestVoteReply"]), "all", "all", 100);
  else w.add("slow", "all", "all", w.ms(0.7, 2));
  w.wait(4, 12).pendingEndSteps.push(["heal"]);
  if (swarm.losesData) w.add("reset", "all", "all");
  recover(w, swarm);
}

/** The leader's clock jumps while it is away, so that its lease may seem not to have expired. */
export function staleLease(w: ClusterWriter, swarm: Swarm): void {
  w.endFaults();
  // Many leases are renewed only by requests.
  w.setLoad(w.ms(0.05, 0.3));
  w.wait(0.5, 1);
  staleLeader(w, { ...swarm, gapsMs: [w.ms(0.05, 0.3)] }, clockJump);
  w.endFaults();
}
