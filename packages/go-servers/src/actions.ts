// What clients and operators do during a fault, and just after it.
import type { ClusterWriter } from "./writer.ts";

export type ClusterAction = (w: ClusterWriter, victim: string) => void;

const victimOrAny = (w: ClusterWriter, victim: string) => (w.chance(50) ? victim : w.pick(w.roles));

export const transfer: ClusterAction = (w, victim) =>
  w.add("transfer", "L", victim === "L" ? w.follower() : victim);

export const writes: ClusterAction = (w, victim) =>
  w.add(
    "write",
    w.chance(50) ? victim : w.othersOf(victim) || victim,
    w.chance(70) ? w.burstSize() : w.logUniformInt(1, 8),
  );

export const read: ClusterAction = (w, victim) => w.add("read", victimOrAny(w, victim));

/** Runs one of the user's `Actions`. */
export const userAction: ClusterAction = (w, victim) =>
  w.add("do", w.pick(w.system.actions), w.pick([victim, w.othersOf(victim), "all"]));

/** The membership changes, keyed by the method of RaftStressCluster that each one needs. */
export const membershipChanges = {
  AddMember: (w) => w.addServer("add"),
  RemoveMember: (w, victim) => w.add("remove", victimOrAny(w, victim)),
  AddLearner: (w) => w.addServer("addLearner"),
  PromoteLearner: (w) => w.add("promote", "all"),
} satisfies Record<string, ClusterAction>;
