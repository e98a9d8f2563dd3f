// The faults of real servers. Each writes its steps for a victim, and returns those that end it.
import type { ClusterWriter, End } from "./writer.ts";

export type Fault = (w: ClusterWriter, victim: string) => readonly End[];

export const isolation: Fault = (w, victim) => {
  w.add("isolate", victim);
  if (w.chance(70)) return [["heal"]];
  return [
    ["mend", "all", victim],
    ["mend", victim, "all"],
  ];
};

/** Two sides, or two sides with a server in both. */
export const split: Fault = (w, victim) => {
  const [bridge = "", ...others] = w.shuffled(w.roles.filter((role) => role !== victim));
  const side = victim + others.splice(0, w.below(others.length || 1)).join("");
  w.add("split", w.chance(50) && bridge ? `${side}${bridge}/${bridge}${others.join("")}` : side);
  return [["heal"]];
};

function linksOf(w: ClusterWriter, victim: string): readonly [string, string] {
  return w.chance(50) ? [victim, w.othersOf(victim)] : [w.othersOf(victim), victim];
}

export const oneWayCut: Fault = (w, victim) => {
  const links = linksOf(w, victim);
  w.add("cut", ...links);
  return [["mend", ...links]];
};

export const slowLink: Fault = (w, victim) => {
  w.add("slow", ...linksOf(w, victim), w.ms(0.05, 2));
  return [["heal"]];
};

export const reset: Fault = (w, victim) => {
  w.add("reset", victim, w.othersOf(victim));
  return [];
};

export const pause: Fault = (w, victim) => {
  w.add("pause", victim);
  return [["resume", victim]];
};

/** What a majority has not saved shows only if that majority goes down. */
function withOthers(w: ClusterWriter, victim: string): string {
  return w.chance(60) ? victim : victim + w.othersOf(victim);
}

function stop(verb: "kill" | "powerOff"): Fault {
  return (w, victim) => {
    const set = withOthers(w, victim);
    w.add(verb, set);
    return w.chance(50) ? [["start", set]] : [...set].map((each) => ["start", each]);
  };
}

function crashAt(verb: "killAtWrite" | "killAtSync" | "powerOffAt", most: number): Fault {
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

export const kill = stop("kill");
export const powerOff = stop("powerOff");
export const killAtWrite = crashAt("killAtWrite", 16);
export const killAtSync = crashAt("killAtSync", 8);
export const powerOffAt = crashAt("powerOffAt", 24);

export const stalledDisk: Fault = (w, victim) => {
  w.add("stallDisk", victim);
  return [["resumeDisk", victim]];
};
