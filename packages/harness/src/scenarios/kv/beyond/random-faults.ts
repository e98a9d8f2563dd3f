import type { RandomStream } from "@raft-stress/results";
import type { CrashMoment, CrashPoint } from "../../../cluster/crash-points.ts";
import type { Lateness } from "../../../net/old-messages.ts";

const moments: readonly CrashMoment[] = ["before", "after", "event end"];

/**
 * Draws a crash point, usually before or after a save, when the server may have sent a message
 * about state that is not persisted. It is at most 12 saves or messages away, so that a run reaches
 * many crash points.
 */
export function randomCrashPoint(random: RandomStream): CrashPoint {
  const at = random.pick(["save", "save", "save", "request", "reply"] as const);
  return {
    at,
    nth: random.chance(50) ? 1 : random.between(1, 12),
    moment: random.pick(moments),
  };
}

/** How many messages are late, and the range of their delays: up to 5 s. */
export function randomLateness(random: RandomStream): Lateness {
  const minMs = random.logUniform(1, 50);
  const perMille = (max: number) => (random.chance(60) ? random.between(20, max) : 0);
  return {
    duplicates: perMille(400),
    lateRequests: perMille(150),
    lateReplies: perMille(600),
    minMs,
    maxMs: minMs * random.logUniform(5, 100),
  };
}
