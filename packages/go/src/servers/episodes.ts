// The parts of a plan for real servers. Times are in election timeouts.
import type { Inject } from "./faults.ts";
import { ms } from "./values.ts";
import type { ClusterWriter } from "./writer.ts";

/** What an operator or a client does during a fault, and just after it. */
export type Action = (w: ClusterWriter, victim: string) => void;

const anyOf = (w: ClusterWriter, victim: string) => (w.chance(50) ? victim : w.pick(w.roles));

export const transfer: Action = (w, victim) =>
  w.add("transfer", "L", victim === "L" ? w.follower() : victim);
export const writes: Action = (w, victim) =>
  w.add(
    "write",
    w.chance(50) ? victim : w.othersOf(victim) || victim,
    w.chance(70) ? w.burst() : w.about(1, 8),
  );
export const read: Action = (w, victim) => w.add("read", anyOf(w, victim));
export const named: Action = (w, victim) =>
  w.add("do", w.pick(w.system.actions), w.pick([victim, w.othersOf(victim), "all"]));
export const changeMembers: Action = (w, victim) => {
  if (w.has("AddMember") && (w.chance(50) || !w.has("RemoveMember"))) w.add("add");
  else w.add("remove", anyOf(w, victim));
};

/** What one plan consists of. */
export interface Swarm {
  readonly own: readonly Inject[];
  readonly mixed: readonly Inject[];
  readonly actions: readonly Action[];
  /** The gaps between the calls of a client, in milliseconds; 0 for no calls. */
  readonly gapsMs: readonly number[];
  /** How often the leader is the victim. */
  readonly leaderPerCent: number;
}

/**
 * A few faults of one server, actions while they last, and their ends in any order. Returns false
 * if the faults are left to the next episode.
 */
export function underFaults(w: ClusterWriter, swarm: Swarm): boolean {
  // A cluster that bears one fault must also bear the loss of its leader then.
  const victim = w.chance(w.pendingEnds.length > 0 ? 90 : swarm.leaderPerCent) ? "L" : w.follower();
  w.setLoad(w.pick(swarm.gapsMs));
  if (w.chance(50)) writes(w, "L");
  w.wait(0.1, 1);
  const more = Array.from({ length: w.below(3) }, () => w.pick([...swarm.own, ...swarm.mixed]));
  const ends = w
    .shuffled([w.pick(swarm.own), ...more])
    .filter((fault, at, all) => all.indexOf(fault) === at)
    .flatMap((fault) => {
      const own = fault(w, victim);
      if (w.chance(50)) w.wait(0.02, 0.5);
      return own;
    });
  // What the leader takes now, it may be unable to commit, as in Figure 7 of the paper.
  const diverges = w.chance(50);
  if (diverges) w.add("write", "L", w.burst());
  // Much goes wrong just after an election, and a fixed time would seldom meet that.
  if (victim === "L" && w.chance(80)) w.add("successor");
  else w.wait(0.05, 3);
  if (diverges && w.chance(60)) w.add("write", w.roles.slice(1).join(""), w.burst()).wait(0.2, 1);
  if (w.chance(30)) w.setLoad(w.pick(swarm.gapsMs));
  for (let count = w.below(4); count > 0; count--) {
    const action = w.pick(swarm.actions);
    // An operator who sees no result tries again.
    for (let tries = w.pick([1, 1, 2, 3]); tries > 0; tries--) {
      action(w, victim);
      w.wait(0.1, 3);
    }
  }
  w.pendingEnds.push(...ends);
  if (victim !== "L" && w.chance(60)) return false;
  for (const [verb, ...values] of w.shuffled(w.pendingEnds.splice(0))) {
    w.add(verb, ...values);
    if (w.chance(70)) w.wait(0.02, 2);
    // A server that has just come back does not know yet what it has missed.
    if (w.chance(30)) w.add("write", victim, 1);
    else if (w.chance(20)) w.add("read", victim);
  }
  return true;
}

/**
 * A leader returns that has not noticed its successor, and clients call it at once (section 8 of
 * the paper). What it hears first decides, so these times are in trips of a packet.
 */
export function staleLeader(w: ClusterWriter, swarm: Swarm): boolean {
  const tripMs = w.ms(0.05, 0.2);
  const trips = (least: number, most: number) =>
    w.add("wait", w.about(least * tripMs, most * tripMs));
  w.setLoad(w.chance(50) ? 0 : w.pick(swarm.gapsMs));
  w.add("latency", tripMs).wait(0.3, 1).add("pause", "L");
  trips(1, 3);
  if (w.chance(75)) w.add("isolate", "L");
  w.add("successor");
  if (w.chance(30)) {
    writes(w, "L");
    w.wait(0.1, 2);
  }
  w.add("heal");
  trips(1, 10);
  w.add("resume", "L");
  trips(0.3, 2);
  w.add("write", "L", 1).add("read", "L").wait(1, 3);
  return true;
}

/**
 * Each leader is partitioned off as soon as it has won, and its predecessor returns, as in Figure 8
 * of the paper. Voters restart in between, so rivals ask them again within one term.
 */
export function leaderChurn(w: ClusterWriter, swarm: Swarm): boolean {
  const tripMs = w.ms(0.02, 0.15);
  w.add("latency", tripMs);
  for (let reign = 0; reign < 4; reign++) {
    if (swarm.actions.includes(changeMembers) && w.chance(40))
      for (let count = w.about(1, 3); count > 0; count--) changeMembers(w, w.follower());
    if (w.chance(40)) w.add("write", "L", w.about(1, 8)).add("wait", w.about(tripMs, 8 * tripMs));
    const side = w.roles.length > 3 && w.chance(60) ? `L${w.follower()}` : "L";
    w.add("heal").add("split", side).add("write", "L", w.about(1, 8));
    const voters = w.othersOf("L");
    if (w.chance(40)) w.add("kill", voters).add("start", voters);
    else if (w.chance(50)) w.add("killAtSync", voters, w.about(2, 6));
    w.add("successor").add("leader");
  }
  w.add("write", "L", 2).wait(0.3, 1).add("heal").wait(0.5, 2);
  return true;
}

/**
 * The leader acknowledges a write, but cannot tell its followers that it is committed. The next
 * leader gets reads before it has committed an entry of its own term (section 8 of the paper).
 */
export function readAtNewLeader(w: ClusterWriter): boolean {
  const tripMs = Math.max(w.ms(0.05, 0.2), 2);
  const followers = w.roles.slice(1).join("");
  w.add("latency", tripMs).wait(0.5, 1).add("write", "L", w.about(1, 3));
  w.add("wait", w.about(tripMs, 2 * tripMs))
    .add("cut", "L", followers)
    .add("successor");
  for (let reads = 0; reads < 3; reads++) w.add("read", followers).add("wait", w.about(1, tripMs));
  w.wait(0.3, 1).add("heal").wait(0.5, 2);
  return true;
}

/** A follower falls behind the leader's snapshot, and crashes while it installs that snapshot. */
export function crashInSnapshot(w: ClusterWriter, swarm: Swarm): boolean {
  const victim = w.follower();
  w.setLoad(0);
  w.add("isolate", victim);
  for (let round = w.about(1, 3); round > 0; round--)
    w.add("write", "L", w.about(24, 96)).wait(0.5, 1);
  for (const action of w.system.actions) w.add("do", action, "L").wait(0.2, 0.5);
  // Otherwise TCP would deliver the missed entries, and no snapshot would be needed.
  w.add("reset", victim, "all");
  w.setLoad(w.pick(swarm.gapsMs));
  if (w.chance(50)) w.add("killAtWrite", victim, w.about(2, 24));
  else w.add("killAtSync", victim, w.about(1, 8));
  w.add("heal").wait(3, 6);
  return true;
}

/** One server has a fault, and the others must keep accepting writes. */
export function faultyMinority(w: ClusterWriter, swarm: Swarm): boolean {
  w.setLoad(w.pick(swarm.gapsMs));
  const ends = w.pick(swarm.own)(w, w.chance(swarm.leaderPerCent) ? "L" : w.follower());
  w.wait(0.1, 2).setLoad(0);
  w.add("progress");
  // Some outages begin only when a transport times out. Reconnect backoff grows with the length of
  // a fault, so the fault stays well below the time that the server then has to recover.
  if (w.chance(25))
    w.add("wait", Math.min(Math.round(w.system.recoveryMs / 2), ms[1])).add("progress");
  for (const [verb, ...values] of ends) w.add(verb, ...values);
  w.wait(2, 6);
  return true;
}
