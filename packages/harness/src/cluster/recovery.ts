import type { Raft } from "@raft-stress/raft/api";
import { BootTimers } from "../sim/boot-timers.ts";
import { currentHost } from "../sim/current-run.ts";
import { drainWithoutThrowing } from "../sim/drain.ts";
import type { Simulation } from "../sim/simulation.ts";
import { checkRaft, ShapeError } from "./shape.ts";

/** The limits of a boot. They end a wait for a message, during which a server's timers go on. */
const maxWaitSeconds = 60;
const maxTimers = 10_000;

/**
 * Calls `makeRaft` as the current server, lets it finish waiting for files and timers, and returns
 * its Raft. Throws the error of `makeRaft` or of its promise, or a ShapeError.
 */
export function recover(simulation: Simulation, makeRaft: () => unknown): Raft {
  const former = simulation.bootTimers;
  const timers = new BootTimers(simulation);
  simulation.bootTimers = timers;
  try {
    const created = makeRaft();
    if (created instanceof Promise) return checkRaft(resultOf(created, timers));
    if (currentHost()?.disk?.files !== undefined) drainWithoutThrowing();
    return checkRaft(created);
  } finally {
    simulation.bootTimers = former;
  }
}

function resultOf(created: Promise<unknown>, timers: BootTimers): unknown {
  let outcome: PromiseSettledResult<unknown> | undefined;
  void Promise.allSettled([created]).then(([settled]) => {
    outcome = settled;
  });
  drainWithoutThrowing();
  for (let fired = 0; outcome === undefined; fired++) {
    if (fired === maxTimers || !timers.fireNext(maxWaitSeconds * 1e6))
      throw new ShapeError(
        "MakeRaft returned a promise that is still pending: it may await simulated files, and " +
          `timers for ${maxWaitSeconds} s, but no message or real I/O; start such work without ` +
          "awaiting it",
      );
    drainWithoutThrowing();
  }
  timers.reschedule();
  if (outcome.status === "rejected") throw outcome.reason;
  return outcome.value;
}
