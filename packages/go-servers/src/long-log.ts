// Plans that make a server take large snapshots by itself. Times are in election timeouts.
import { parseSteps } from "@raft-stress/plans";
import { isolation, minorityKill, pause } from "./faults.ts";
import { readThrough } from "./lag-episodes.ts";
import { forceSnapshots } from "./snapshot-plans.ts";
import { clusterLanguage, isTrialPlan } from "./steps.ts";
import type { ClusterWriter } from "./writer.ts";

export const longLogTest = "TestClusterLongLog";

/** See defaultLongLog in runtime/cluster. Only plans that are listed without a trial run use it. */
const defaultWrites = 22_000;

/**
 * A follower misses most of a long log, and is asked for all keys once it has caught up. Only then
 * does it restart, because loading its disk could repair what it has installed wrongly.
 */
export function writeLongLog(w: ClusterWriter): void {
  const { longLogWrites = defaultWrites, servers, failsRestart } = w.system;
  // A smaller cluster commits nothing while a server lags.
  if (servers < 3) {
    w.add("fill", w.burstSize());
    growAndFill(w, longLogWrites);
    forceSnapshots(w);
  } else {
    const victim = w.follower();
    lagBehind(w, victim, longLogWrites);
    readThrough(w, victim);
  }
  if (failsRestart) return;
  if (w.chance(50)) w.add("restart", w.pick([...w.roles, "all"])).add("fill", w.burstSize());
  w.add("finalRestart");
}

function lagBehind(w: ClusterWriter, victim: string, writes: number): void {
  const mayKill = !w.system.failsRestart;
  const others = w.roles.filter((role) => role !== victim).join("");
  // After half of the writes, the victim has a snapshot of its own to replace.
  const share = w.chance(30) ? 0.5 : w.logUniform(0.02, 0.3);
  const earlyWrites = Math.round(share * writes);
  w.add("fill", earlyWrites);
  const endSteps = w.pick([isolation, pause, mayKill ? minorityKill : isolation]).inject(w, victim);
  w.outdateKeys();
  growAndFill(w, writes - earlyWrites);
  forceSnapshots(w, victim);
  // The leader must then send a snapshot that it has loaded from its disk.
  if (mayKill && w.chance(30)) w.add("kill", others).add("start", others).add("fill", 1);
  // Otherwise TCP would deliver the first of the missed entries.
  w.add("reset", victim, "all");
  if (mayKill && w.chance(25)) w.add("killAtWrite", victim, w.logUniformInt(2, 24));
  for (const [verb, ...values] of endSteps) w.add(verb, ...values);
  w.wait(1, 2).add("fill", w.burstSize()).add("catchUp", victim);
}

/** The state grows first, so that the snapshots of the following writes are large. */
function growAndFill(w: ClusterWriter, writes: number): void {
  w.add("grow", w.logUniformInt(20, 32)).add("fillUpTo", writes);
}

/** Generated plans other than the long log have a few hundred writes. */
const minLongPlanWrites = 2000;

/** Reports whether a plan, generated or not, has too many writes for the usual limits of a run. */
export function isLongPlan(plan: string | undefined): boolean {
  if (plan === undefined || isTrialPlan(plan)) return false;
  let writes = 0;
  for (const [verb, ...values] of parseSteps(clusterLanguage, plan)) {
    if (verb === "grow") return true;
    if (["fill", "fillUpTo", "write"].includes(verb)) writes += Number(values.at(-1));
  }
  return writes >= minLongPlanWrites;
}

/** Adds to the advice on how to make a leader send a snapshot. */
export function withLongLogAdvice(advice: string, test: string): string {
  return test === longLogTest
    ? `let LongLogWrites return more, or ${advice}`
    : `run ${longLogTest}, or ${advice}`;
}
