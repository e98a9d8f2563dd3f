// The episodes in which a read fails while a server restores its state. Times are in election
// timeouts.
import type { Episode } from "./episodes.ts";
import { forceSnapshots } from "./snapshot-plans.ts";
import type { ClusterWriter } from "./writer.ts";

type Outage = "kill" | "powerOff";

export function failedRestore(outage: Outage): Episode {
  return (w) => {
    w.endFaults();
    w.setLoad(0);
    // A smaller cluster commits nothing while a server lags.
    if (w.system.servers >= 3 && w.chance(70)) failInstallation(w, outage);
    else failStart(w, outage);
  };
}

/** Most restores of a small state take fewer reads than this. */
const readNumber = (w: ClusterWriter) => 1 + w.below(w.pick([4, 16, 16]));

/** A server restarts with a snapshot, and with entries after it. */
function failStart(w: ClusterWriter, outage: Outage): void {
  const victim = w.pick(w.roles);
  w.add("write", "L", w.burstSize()).wait(0.5, 1);
  for (const action of w.subset(w.system.actions)) w.add("do", action, victim).wait(0.2, 0.5);
  forceSnapshots(w);
  w.add(outage, victim).add("failRead", victim, readNumber(w));
  w.add("start", victim).wait(3, 6);
}

/**
 * A follower fails to restore the leader's snapshot. A second attempt would replace whatever the
 * first has left behind. So the leader is mostly cut off then, and its successor sends entries.
 */
function failInstallation(w: ClusterWriter, outage: Outage): void {
  const victim = w.follower();
  w.add("isolate", victim).outdateKeys();
  w.add("write", "L", w.logUniformInt(16, 64)).wait(0.5, 1);
  for (const action of w.subset(w.system.actions)) w.add("do", action, "L").wait(0.2, 0.5);
  if (w.system.snapshots === "forced") w.add("snapshot", "L", w.logUniformInt(2, 4)).wait(1, 1.5);
  // Otherwise TCP would deliver the missed entries.
  w.add("reset", victim, "all").add("failRead", victim, readNumber(w));
  w.add("heal").add("awaitError", victim);
  if (w.chance(80)) w.add("isolate", "L").add("successor").wait(2, 4).add("heal");
  else w.add(outage, victim).add("start", victim);
  w.wait(2, 4);
}
