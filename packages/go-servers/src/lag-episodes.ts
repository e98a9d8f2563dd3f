// The episodes in which a follower falls behind and returns. Times are in election timeouts.
import { type Episode, recover, type Swarm } from "./episodes.ts";
import { type Fault, isolation, minorityKill, pause } from "./faults.ts";
import { forceSnapshots } from "./snapshot-plans.ts";
import type { ClusterWriter } from "./writer.ts";

/** A follower falls behind the leader's snapshot, and crashes while it installs that snapshot. */
export function crashInSnapshot(w: ClusterWriter, swarm: Swarm): void {
  const victim = fallBehindSnapshot(w);
  w.setLoad(w.pick(swarm.gapsMs));
  if (w.chance(50)) w.add("killAtWrite", victim, w.logUniformInt(2, 24));
  else w.add("killAtSync", victim, w.logUniformInt(1, 8));
  w.add("heal").wait(3, 6);
}

/**
 * The same with a library, which shows when the installation begins. A second installation would
 * replace whatever the first has left behind, so another leader mostly takes over.
 */
export function crashInRestore(outage: "kill" | "powerOff"): Episode {
  return (w) => {
    w.endFaults();
    const victim = fallBehindSnapshot(w);
    w.add("heal");
    // Storing the snapshot takes about a dozen calls, and most restores take fewer.
    if (w.chance(35)) w.add(`${outage}InInstall`, victim, 1 + w.below(24));
    else w.add(`${outage}InRestore`, victim, w.logUniformInt(1, w.pick([1, 4, 16])));
    if (w.chance(85)) w.add("isolate", "L").add("start", victim).add("successor").wait(2, 3);
    w.add("start", victim).add("heal").wait(2, 3);
    readThrough(w, victim);
  };
}

/**
 * A follower applies entries minutes after they were written, and every server replays its log that
 * late. Running servers cost CPU time meanwhile, so most outages are of the whole cluster.
 */
export function longOutage(w: ClusterWriter, swarm: Swarm): void {
  // A smaller cluster commits nothing while a server lags.
  const victim = w.roles.length >= 3 ? w.follower() : undefined;
  w.setLoad(w.pick(swarm.gapsMs));
  w.add("write", "L", w.burstSize()).wait(0.5, 1).setLoad(0);
  if (victim)
    w.add(w.pick(["kill", "isolate"]), victim)
      .add("write", "L", w.burstSize())
      .wait(1, 2);
  // This stops the workloads too.
  w.add("quiet");
  if (victim && w.chance(20)) {
    w.add("outage", w.logUniformInt(65, 130)).add("heal").wait(0.5, 2).add("kill", victim);
  } else w.add("blackout", w.logUniformInt(960, 1900)).add("heal");
  w.add("start", "all").add("fill", w.burstSize()).wait(2, 3);
  if (victim) readThrough(w, victim);
}

/** Tries to make a server the leader first, because a follower may refuse or forward reads. */
export function readThrough(w: ClusterWriter, victim: string): void {
  const others = w.roles.filter((role) => role !== victim);
  if (w.has("Transfer")) w.add("transfer", others.join(""), victim).wait(2, 3);
  else {
    // Of three servers, the one that misses a write cannot win the election.
    const [absent, bystander] = others as [string, string];
    w.add("isolate", bystander).add("fill", 2).add("reset", bystander, "all");
    w.add("heal").add("isolate", absent).add("successor");
  }
  w.add("fill", 1).add("readAll", victim).add("heal");
}

/** Isolates a follower until it needs a snapshot, and returns its role. */
function fallBehindSnapshot(w: ClusterWriter): string {
  const victim = w.follower();
  w.setLoad(0);
  w.add("isolate", victim).outdateKeys();
  for (let round = w.logUniformInt(1, 3); round > 0; round--)
    w.add("write", "L", w.logUniformInt(24, 96)).wait(0.5, 1);
  w.growState();
  for (const action of w.system.actions) w.add("do", action, "L").wait(0.2, 0.5);
  forceSnapshots(w, victim);
  // Otherwise TCP would deliver the missed entries, and no snapshot would be needed.
  w.add("reset", victim, "all");
  return victim;
}

/**
 * A follower misses writes, snapshots and membership changes. Other faults begin just before it
 * returns, or while it catches up.
 */
export function catchUp(w: ClusterWriter, swarm: Swarm): void {
  const victim = w.pick(w.roles.slice(1));
  const endLag = beginLag(w, victim);
  if (swarm.changes.length > 0)
    for (let count = w.logUniformInt(1, 3); count > 0; count--) {
      w.pick(swarm.changes)(w, victim);
      w.wait(0.5, 2);
    }
  if (swarm.changes.length === 0 || w.chance(50)) {
    w.outdateKeys();
    for (let count = w.logUniformInt(1, 3); count > 0; count--)
      w.add("write", "L", w.logUniformInt(24, 96)).wait(0.5, 1);
    w.growState();
    for (const action of w.subset(w.system.actions)) w.add("do", action, "L").wait(0.2, 0.5);
    forceSnapshots(w, victim);
    if (w.chance(70)) w.add("reset", victim, "all");
  }
  w.setLoad(w.pick(swarm.gapsMs));
  const faults = w
    .shuffled([...new Set([...swarm.primary, ...swarm.secondary])])
    .slice(0, w.logUniformInt(1, 3));
  const inject = (fault: Fault) =>
    w.pendingEndSteps.push(...fault.inject(w, w.chance(60) ? victim : "L"));
  for (const fault of faults.splice(0, w.below(faults.length + 1))) inject(fault);
  endLag();
  for (const fault of faults) {
    w.wait(0.05, 2);
    inject(fault);
  }
  w.add("write", "L", w.logUniformInt(1, 8)).wait(2, 8);
  recover(w, swarm);
}

/** Makes a follower fall behind. Returns a function that ends the fault. */
function beginLag(w: ClusterWriter, victim: string): () => void {
  const endSteps = w.pick([pause, pause, isolation, minorityKill]).inject(w, victim);
  return () => {
    // `heal` would also end the faults that have begun meanwhile.
    if (endSteps.some(([verb]) => verb === "heal"))
      w.add("mend", "all", victim).add("mend", victim, "all");
    else for (const [verb, ...values] of endSteps) w.add(verb, ...values);
  };
}

/**
 * A follower misses several membership changes, and returns into a partition with a majority of the
 * old members. That side must not elect a leader, or there are two as in Figure 10 of the paper.
 */
export function staleConfiguration(w: ClusterWriter, swarm: Swarm): void {
  const side = w.shuffled(w.roles.slice(1)).slice(0, (w.roles.length >> 1) + 1);
  const [victim, change] = [side[0]!, w.pick(swarm.changes)];
  const endLag = beginLag(w, victim);
  for (let count = w.pick([2, 2, 3]); count > 0; count--) {
    (w.chance(70) ? change : w.pick(swarm.changes))(w, victim);
    w.wait(0.7, 2);
  }
  // It may then have persisted only a part of what it has missed.
  if (w.chance(70)) w.add("killAtSync", victim, w.logUniformInt(1, 2));
  endLag();
  if (w.chance(50)) w.wait(0.02, 0.5);
  w.add("split", side.join("")).pendingEndSteps.push(["heal"]);
  w.add("write", "L", w.logUniformInt(1, 8)).wait(4, 8);
  recover(w, swarm);
}
