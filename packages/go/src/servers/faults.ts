// The faults of real servers. A new fault needs an entry here and one in runtime/cluster/faults.go.
import type { Meaning } from "../plans/language.ts";
import { ms, pair, some, someAndCount } from "./values.ts";
import type { ClusterWriter, End } from "./writer.ts";

/** Writes the steps that inject a fault at a victim, and returns the steps that end it. */
export type Inject = (w: ClusterWriter, victim: string) => readonly End[];

interface Fault {
  /** The steps that it adds to the language of plans. */
  readonly steps: Readonly<Record<string, Meaning>>;
  /** The tests that inject it, without the prefix TestCluster. */
  readonly tests: readonly string[];
  readonly inject: Inject;
}

const withOperator = ["Weather", "Transfers", "Members"];
/** Weather is not among these, because some systems do not promise to survive a power loss. */
const powerTests = ["PowerLoss", "TornWrites", "LooseFolders"];

export const faults = {
  isolation: {
    steps: { isolate: { values: some, words: (set) => `isolate ${set}` } },
    tests: ["Partitions", "LivenessPartitions", ...withOperator],
    inject(w, victim) {
      w.add("isolate", victim);
      if (w.chance(70)) return [["heal"]];
      return [
        ["mend", "all", victim],
        ["mend", victim, "all"],
      ];
    },
  },
  split: {
    steps: { split: { values: ["groups"], words: (groups) => `partition the network: ${groups}` } },
    tests: ["Partitions", ...withOperator],
    // Two sides, or two sides with a server in both.
    inject(w, victim) {
      const [bridge = "", ...others] = w.shuffled(w.roles.filter((role) => role !== victim));
      const side = victim + others.splice(0, w.below(others.length || 1)).join("");
      w.add(
        "split",
        w.chance(50) && bridge ? `${side}${bridge}/${bridge}${others.join("")}` : side,
      );
      return [["heal"]];
    },
  },
  oneWayCut: {
    steps: {
      cut: { values: pair, words: (from, to) => `drop all packets from ${from} to ${to}` },
      mend: { values: pair, words: (from, to) => `restore the link from ${from} to ${to}` },
    },
    tests: ["OneWayCuts", "LivenessOneWayCuts", ...withOperator],
    inject(w, victim) {
      const links = linksOf(w, victim);
      w.add("cut", ...links);
      return [["mend", ...links]];
    },
  },
  slowLink: {
    steps: {
      slow: {
        values: [...pair, ms],
        words: (from, to, time) => `packets take ${time} ms from ${from} to ${to}`,
      },
    },
    tests: ["SlowLinks", "Weather"],
    inject(w, victim) {
      w.add("slow", ...linksOf(w, victim), w.ms(0.05, 2));
      return [["heal"]];
    },
  },
  reset: {
    steps: {
      reset: { values: pair, words: (a, b) => `reset the connections between ${a} and ${b}` },
    },
    tests: ["Resets", "Weather"],
    inject(w, victim) {
      w.add("reset", victim, w.othersOf(victim));
      return [];
    },
  },
  pause: {
    steps: {
      pause: { values: some, words: (set) => `pause ${set}` },
      resume: { values: some, words: (set) => `resume ${set}` },
    },
    tests: ["Pauses", "LivenessPauses", ...withOperator],
    inject: lasting("pause", "resume"),
  },
  kill: {
    steps: { kill: { values: some, words: (set) => `kill ${set}` } },
    tests: ["Kills", ...withOperator],
    inject: stop("kill"),
  },
  killAtWrite: {
    steps: { killAtWrite: before("kill and restart", "write") },
    tests: ["KillsAtWrites", "Weather"],
    inject: crashAt("killAtWrite", 16),
  },
  killAtSync: {
    steps: { killAtSync: before("kill and restart", "sync") },
    tests: ["KillsAtWrites", "Weather"],
    inject: crashAt("killAtSync", 8),
  },
  stalledDisk: {
    steps: {
      stallDisk: { values: some, words: (set) => `stall the disk of ${set}: no sync returns` },
      resumeDisk: { values: some, words: (set) => `resume the disk of ${set}` },
    },
    tests: ["StalledDisks", "LivenessStalledDisks", "Weather"],
    inject: lasting("stallDisk", "resumeDisk"),
  },
  powerOff: {
    steps: { powerOff: { values: some, words: (set) => `cut the power of ${set}` } },
    tests: powerTests,
    inject: stop("powerOff"),
  },
  powerOffAt: {
    steps: { powerOffAt: before("power-cycle", "write or sync") },
    tests: powerTests,
    inject: crashAt("powerOffAt", 24),
  },
  minorityKill: { steps: {}, tests: ["LivenessKills"], inject: lasting("kill", "start") },
  ioError: {
    steps: { failWrites: failing("write"), failSyncs: failing("sync") },
    tests: ["IOErrors"],
    inject(w, victim) {
      const set = w.chance(50) ? victim : w.othersOf(victim) || victim;
      w.add(w.pick(["failWrites", "failSyncs"]), set, w.about(1, 4));
      w.add("write", "L", w.about(1, 8));
      return [];
    },
  },
  fullDisk: {
    steps: {
      fillDisk: {
        values: some,
        words: (set) => `fill the disk of ${set}: writes and syncs fail with ENOSPC`,
      },
      freeDisk: { values: some, words: (set) => `free up space on the disk of ${set}` },
    },
    tests: ["IOErrors"],
    inject: lasting("fillDisk", "freeDisk"),
  },
} satisfies Record<string, Fault>;

export function faultsOf(test: string): readonly Inject[] {
  return Object.values(faults)
    .filter(({ tests }) => tests.some((name) => `TestCluster${name}` === test))
    .map(({ inject }) => inject);
}

/** A step that acts just before the nth system call of some kind. */
function before(action: string, calls: string): Meaning {
  return {
    values: someAndCount,
    words: (set, count) =>
      count === "1"
        ? `${action} ${set} before its next ${calls}`
        : `${action} ${set} before ${calls} number ${count}, counted from now`,
  };
}

function failing(call: string): Meaning {
  return {
    values: someAndCount,
    shrinksCount: true,
    words: (set, count) =>
      `fail the next ${count === "1" ? call : `${count} ${call}s`} of ${set} with EIO`,
  };
}

function lasting(begin: string, end: string): Inject {
  return (w, victim) => {
    w.add(begin, victim);
    return [[end, victim]];
  };
}

function linksOf(w: ClusterWriter, victim: string): readonly [string, string] {
  return w.chance(50) ? [victim, w.othersOf(victim)] : [w.othersOf(victim), victim];
}

/** What a majority has not saved shows only if that majority goes down. */
function withOthers(w: ClusterWriter, victim: string): string {
  return w.chance(60) ? victim : victim + w.othersOf(victim);
}

function stop(verb: string): Inject {
  return (w, victim) => {
    const set = withOthers(w, victim);
    w.add(verb, set);
    return w.chance(50) ? [["start", set]] : [...set].map((each) => ["start", each]);
  };
}

function crashAt(verb: string, most: number): Inject {
  return (w, victim) => {
    // The victim may be the one whose election the others take part in.
    w.add(
      verb,
      w.chance(50) ? withOthers(w, victim) : w.othersOf(victim) || victim,
      w.about(1, most),
    );
    return [];
  };
}
