// General-purpose episodes of plans for real servers. Times are in election timeouts.
import type { ClusterAction } from "./actions.ts";
import { writes } from "./actions.ts";
import type { Fault } from "./faults.ts";
import { msRange } from "./values.ts";
import type { ClusterWriter } from "./writer.ts";

/** The faults, actions and loads that one plan chooses from. */
export interface Swarm {
  /** The primary faults are those that the test targets. Secondary faults may accompany them. */
  readonly primary: readonly Fault[];
  readonly secondary: readonly Fault[];
  readonly actions: readonly ClusterAction[];
  /** The membership changes, which are also among the actions. */
  readonly changes: readonly ClusterAction[];
  /** The gaps between the calls of a client, in milliseconds; 0 for no calls. */
  readonly gapsMs: readonly number[];
  /** How often the leader is the victim. */
  readonly leaderPercent: number;
  /** Whether partitions end with a reset. Otherwise TCP delivers everything that they held back. */
  readonly losesData: boolean;
  /** Whether an episode leaves its last faults active, with their ends in `pendingEndSteps`. */
  readonly leavesFaults?: boolean;
}

/** Writes a part of a plan. For faults that remain active, it adds to `pendingEndSteps`. */
export type Episode = (w: ClusterWriter, swarm: Swarm) => void;

/** Ends the active faults and lets the cluster recover, unless `leavesFaults` is set. */
export function recover(w: ClusterWriter, swarm: Swarm): void {
  if (swarm.leavesFaults) return;
  w.endFaults();
  w.wait(0.5, 2);
}

/** Injects a few faults at one server, runs actions while they last, and ends them in any order. */
export function underFaults(w: ClusterWriter, swarm: Swarm): void {
  // A cluster that tolerates one fault must also tolerate losing its leader meanwhile.
  const victim = w.chance(w.pendingEndSteps.length > 0 ? 90 : swarm.leaderPercent)
    ? "L"
    : w.follower();
  w.setLoad(w.pick(swarm.gapsMs));
  if (w.chance(50)) writes(w, "L");
  w.wait(0.1, 1);
  const extraFaults = Array.from({ length: w.below(3) }, () =>
    w.pick([...swarm.primary, ...swarm.secondary]),
  );
  const endSteps = w
    .shuffled([w.pick(swarm.primary), ...extraFaults])
    .filter((fault, at, all) => all.indexOf(fault) === at)
    .flatMap((fault) => {
      const steps = fault.inject(w, victim);
      if (w.chance(50)) w.wait(0.02, 0.5);
      return steps;
    });
  // The leader may be unable to commit these writes, so the logs diverge as in Figure 7.
  const diverges = w.chance(50);
  if (diverges) w.add("write", "L", w.burstSize());
  // Many bugs need a fault just after an election, which a fixed wait would rarely hit.
  if (victim === "L" && w.chance(80)) w.add("successor");
  else w.wait(0.05, 3);
  if (diverges && w.chance(60)) w.add("write", w.followers, w.burstSize()).wait(0.2, 1);
  if (w.chance(30)) w.setLoad(w.pick(swarm.gapsMs));
  for (let count = w.below(4); count > 0; count--) {
    const action = w.pick(swarm.actions);
    // An operator who sees no result tries again.
    for (let tries = w.pick([1, 1, 2, 3]); tries > 0; tries--) {
      action(w, victim);
      w.wait(0.1, 3);
    }
  }
  w.pendingEndSteps.push(...endSteps);
  if (swarm.leavesFaults || (victim !== "L" && w.chance(60))) return;
  const isPartitioned = w.pendingEndSteps.some(([verb]) => verb === "heal" || verb === "mend");
  if (isPartitioned && swarm.losesData) w.add("reset", victim, "all");
  w.endFaults(() => {
    if (w.chance(70)) w.wait(0.02, 2);
    // A server that has just come back does not know yet what it has missed.
    if (w.chance(30)) w.add("write", victim, 1);
    else if (w.chance(20)) w.add("read", victim);
  });
}

/** One server has a fault, and the others must keep accepting writes. */
export function faultyMinority(w: ClusterWriter, swarm: Swarm): void {
  w.setLoad(w.pick(swarm.gapsMs));
  const endSteps = w
    .pick(swarm.primary)
    .inject(w, w.chance(swarm.leaderPercent) ? "L" : w.follower());
  w.wait(0.1, 2).setLoad(0);
  w.add("progress");
  // Some outages begin only when a transport times out. Reconnect backoff grows with the length of
  // a fault, so the fault stays well below the time that the server then has to recover.
  if (w.chance(25))
    w.add("wait", Math.min(Math.round(w.system.recoveryMs / 2), msRange[1])).add("progress");
  for (const [verb, ...values] of endSteps) w.add(verb, ...values);
  w.wait(2, 6);
}

/**
 * Kills a minority just as the faults of another episode end, before it can pass on state that only
 * it has. The remaining servers must then accept writes.
 */
export function thenMinorityDown(episode: Episode): Episode {
  return (w, swarm) => {
    episode(w, { ...swarm, leavesFaults: w.chance(70) });
    w.endFaults();
    const down = w.shuffled(w.roles).slice(0, (w.roles.length - 1) >> 1);
    w.add("kill", down.join("")).setLoad(0);
    w.add("progress").add("start", "all").wait(1, 3);
  };
}

/** Each server in turn is stopped and restarted under load, as in a deployment. */
export function rolling(verb: "restart" | "upgrade"): Episode {
  return (w, swarm) => {
    w.setLoad(w.ms(0.2, 1));
    for (const server of w.shuffled(w.roles)) {
      for (let count = w.below(3); count > 0; count--) {
        w.pick(swarm.actions)(w, server);
        w.wait(0.02, 1);
      }
      // A server that has been down for a while may need a snapshot, even from another version.
      if (w.chance(25)) {
        w.add("stop", server).wait(1, 3);
        writes(w, server === "L" ? w.follower() : "L");
        w.wait(0.5, 2);
      }
      // Some of these are in progress when the signal arrives.
      w.add("write", "all", w.logUniformInt(4, 24)).wait(0.005, 0.1);
      w.add(verb, server).wait(0.1, 2);
    }
    if (verb !== "upgrade") return;
    // The new version must also be able to read the files that it has migrated.
    w.add("leader").add("overwrite", "L");
    w.pick(swarm.actions)(w, "L");
    w.wait(0.2, 1)
      .add(w.pick(["restart", "kill"]), "all")
      .add("start", "all")
      .wait(1, 3);
  };
}

/** A server's files are damaged, and leader changes then give it the chance to spread its data. */
export function damagedDisk(w: ClusterWriter, swarm: Swarm): void {
  w.endFaults();
  w.setLoad(w.pick(swarm.gapsMs));
  w.add("write", "L", w.burstSize()).wait(0.5, 2);
  w.growState();
  if (w.chance(50))
    for (const action of w.subset(w.system.actions)) w.add("do", action, "all").wait(0.2, 1);
  // Roles change, but the driver lets only one minority be damaged in the whole run.
  const victim = w.pick(w.damageableServers);
  w.pendingEndSteps.push(...w.pick(swarm.primary).inject(w, victim));
  w.endFaults();
  w.wait(0.1, 3).add("leader");
  underFaults(w, { ...swarm, primary: swarm.secondary });
}

/** A server is asked to stop during other work, and must exit. */
export function shutDown(w: ClusterWriter, swarm: Swarm): void {
  const victim = w.chance(50) ? "L" : w.follower();
  w.setLoad(w.pick(swarm.gapsMs));
  for (let count = w.below(3); count > 0; count--) {
    w.pick(swarm.actions)(w, w.follower());
    w.wait(0.5, 2);
  }
  w.pick(swarm.actions)(w, victim);
  w.wait(0.005, 0.1).setLoad(0);
  w.add("shutDown", victim).add("start", victim).wait(1, 3);
}
