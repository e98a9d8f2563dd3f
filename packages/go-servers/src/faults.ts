// How generated plans inject each fault of real servers. Times are in election timeouts.
import type { faultSteps } from "./fault-steps.ts";
import type { ClusterWriter, EndStep } from "./writer.ts";

type Verb = keyof typeof faultSteps;

export interface Fault {
  /** The steps that must take effect for the fault to have been tested. */
  readonly verbs: readonly Verb[];
  /** Writes the steps that inject it at a victim, and returns the steps that end it. */
  inject(w: ClusterWriter, victim: string): readonly EndStep[];
}

const heal: readonly EndStep[] = [["heal"]];

export const isolation: Fault = {
  verbs: ["isolate"],
  inject(w, victim) {
    w.add("isolate", victim);
    if (w.chance(70)) return heal;
    return [
      ["mend", "all", victim],
      ["mend", victim, "all"],
    ];
  },
};

/** A partition into two sides, which may share one bridge server. */
export const split: Fault = {
  verbs: ["split"],
  inject(w, victim) {
    const [bridge = "", ...others] = w.shuffled(w.roles.filter((role) => role !== victim));
    const side = victim + others.splice(0, w.below(others.length || 1)).join("");
    const otherSide = bridge + others.join("");
    // Added servers are on the side that the step does not list.
    if (w.addedServers.length > 0) w.add("split", w.chance(50) ? side : otherSide);
    else w.add("split", w.chance(50) && bridge ? `${side}${bridge}/${otherSide}` : side);
    return heal;
  },
};

export const oneWayCut: Fault = {
  verbs: ["cut"],
  inject(w, victim) {
    const links = linksOf(w, victim);
    w.add("cut", ...links);
    return [["mend", ...links]];
  },
};

export const slowLink: Fault = {
  verbs: ["slow"],
  inject(w, victim) {
    w.add("slow", ...linksOf(w, victim), w.ms(0.05, 2));
    return heal;
  },
};

/** Limits bandwidth, so that a snapshot transfer takes long enough to be interrupted. */
export const throttledLink: Fault = {
  verbs: ["throttle"],
  inject(w, victim) {
    const to = victim === "L" ? w.othersOf("L") : victim;
    w.add("throttle", "all", to, w.logUniformInt(2, 2000));
    return heal;
  },
};

export const reset: Fault = {
  verbs: ["reset"],
  inject(w, victim) {
    w.add("reset", victim, w.othersOf(victim));
    return [];
  },
};

export const lostMessages = messageFault("drop", (w) =>
  w.chance(60) ? 100 : w.logUniformInt(10, 90),
);
export const duplicatedMessages = messageFault("duplicate", messageDelayMs);
export const reorderedMessages = messageFault("reorder", messageDelayMs);
export const delayedMessages = messageFault("delay", messageDelayMs);

export const pause = reversibleFault("pause", "resume");
export const kill = stopFault("kill");
export const minorityKill = reversibleFault("kill", "start");
export const killAtWrite = crashPointFault("killAtWrite", 16);
export const killAtSync = crashPointFault("killAtSync", 8);
export const powerOff = stopFault("powerOff");
export const powerOffAt = crashPointFault("powerOffAt", 24);
export const gracefulStop = stopFault("stop");

/** SIGTERM arrives while the server is starting, or recovering its state. */
export const stopDuringStart: Fault = {
  verbs: ["stop"],
  inject(w, victim) {
    const set = victimAndMaybeOthers(w, victim);
    w.add(w.pick(["kill", "stop"]), set);
    for (let count = w.logUniformInt(1, 4); count > 0; count--)
      w.add("start", set).add("wait", w.logUniformInt(1, w.system.electionMs)).add("stop", set);
    return [["start", set]];
  },
};

export const stalledDisk = reversibleFault("stallDisk", "resumeDisk");
export const fullDisk = reversibleFault("fillDisk", "freeDisk");

/**
 * Fails writes or syncs. Data that then exists only in memory or in the page cache is missed only
 * after a restart, so one often follows.
 */
export function ioError(restarts: readonly ("kill" | "reboot" | "powerOff")[]): Fault {
  return {
    verbs: ["failWrites", "failSyncs"],
    inject(w, victim) {
      const set = w.pick([victim, w.othersOf(victim) || victim, "all"]);
      // A later write may repair the damage, so the failed one is often the last.
      const isLast = w.chance(40);
      if (isLast) w.setLoad(0);
      const count = w.logUniformInt(1, isLast ? 2 : 4);
      w.wait(0.1, 0.5).add(w.pick(["failWrites", "failSyncs"]), set, count);
      w.add("write", "L", isLast ? 1 : w.logUniformInt(1, 8));
      if (!isLast && w.chance(50)) return [];
      w.wait(0.05, 0.5).setLoad(0);
      w.wait(0.1, 1).add(w.pick(restarts), set);
      return [["start", set]];
    },
  };
}

export const truncatedFile = diskDamageFault("truncateFile", 1);
export const flippedBits = diskDamageFault("flipBit", 4);
export const wipedDisk = diskDamageFault("wipeDisk", 1);

export const clockJump: Fault = {
  verbs: ["clockAhead", "clockBehind"],
  inject(w, victim) {
    const dayMs = 86_400_000;
    const set = w.chance(60) ? victim : w.othersOf(victim) || victim;
    const offsetMs = w.chance(60) ? w.ms(1, 30) : w.logUniformInt(w.system.electionMs, dayMs);
    w.add(w.pick(["clockAhead", "clockBehind"]), set, offsetMs);
    // A store that orders writes by their timestamps may now keep the older value.
    if (w.chance(60)) w.add("overwrite", "L").wait(0.1, 0.5);
    return [["resetClock", set]];
  },
};

function linksOf(w: ClusterWriter, victim: string): readonly [string, string] {
  return w.chance(50) ? [victim, w.othersOf(victim)] : [w.othersOf(victim), victim];
}

/** Returns a delay that either reorders nearby messages or delivers one in a later term. */
function messageDelayMs(w: ClusterWriter): number {
  return w.chance(35) ? w.ms(0.05, 2) : w.ms(3, 10);
}

const leaderMessageTypes = ["AppendEntries", "AppendEntries", "Heartbeat"];
const otherMessageTypes = ["RequestVote", "RequestVoteReply", "PreVoteReply", "other"];

function messageFault(verb: Verb, amount: (w: ClusterWriter) => number): Fault {
  return {
    verbs: [verb],
    inject(w, victim) {
      const followers = victim === "L" ? w.pick([w.follower(), "all"]) : victim;
      const choices: readonly (readonly string[])[] = [
        ["all", "all", "all"],
        ["all", "all", victim],
        ["all", victim, "all"],
        [w.pick(leaderMessageTypes), "all", followers],
        [`${w.pick(leaderMessageTypes)}Reply`, followers, "all"],
        [w.pick(otherMessageTypes), "all", "all"],
      ];
      w.add(verb, ...w.pick(choices), amount(w));
      return heal;
    },
  };
}

function reversibleFault(begin: Verb, end: string): Fault {
  return {
    verbs: [begin],
    inject(w, victim) {
      w.add(begin, victim);
      return [[end, victim]];
    },
  };
}

/** Often adds other servers, because unpersisted data is lost only if a majority goes down. */
function victimAndMaybeOthers(w: ClusterWriter, victim: string): string {
  return w.chance(60) ? victim : victim + w.othersOf(victim);
}

function stopFault(verb: Verb): Fault {
  return {
    verbs: [verb],
    inject(w, victim) {
      const set = victimAndMaybeOthers(w, victim);
      w.add(verb, set);
      return w.chance(50) ? [["start", set]] : [...set].map((each) => ["start", each]);
    },
  };
}

function crashPointFault(verb: Verb, maxCalls: number): Fault {
  return {
    verbs: [verb],
    inject(w, victim) {
      // The others may crash while they take part in the victim's election.
      const set = w.chance(50) ? victimAndMaybeOthers(w, victim) : w.othersOf(victim) || victim;
      w.add(verb, set, w.logUniformInt(1, maxCalls));
      return [];
    },
  };
}

function diskDamageFault(verb: Verb, maxTimes: number): Fault {
  return {
    verbs: [verb],
    inject(w, victim) {
      for (let count = w.logUniformInt(1, maxTimes); count > 0; count--) w.add(verb, victim);
      return [["start", victim]];
    },
  };
}
