import type { Clock, TimerId } from "@raft-stress/raft/api";
import { bindAsyncContext } from "./async-context.ts";
import { callbackEvent } from "./callback.ts";
import { eventKinds, type Incarnation, SimEvent } from "./sim-event.ts";
import type { Simulation } from "./simulation.ts";

/** Returns the clock of one incarnation of a server. Its timers do not fire after a crash. */
export function serverClock(simulation: Simulation, incarnation: Incarnation): Clock {
  const clock = simulation.clockOf(incarnation.server);
  const set = (run: () => void, delayMs: number): TimerId => {
    if (typeof run !== "function")
      throw new TypeError(`setTimeout(run, delayMs) needs a function, got ${typeof run}`);
    const event = callbackEvent(
      eventKinds.serverTimer,
      incarnation,
      "a timer",
      bindAsyncContext(run),
    );
    if (incarnation.alive) simulation.schedule(event, clock.toRunUs(delayToUs(delayMs)));
    simulation.bootTimers?.add(event, delayToUs(delayMs));
    return event;
  };
  return {
    now() {
      simulation.refreshNow();
      return clock.readUs(simulation.nowUs) / 1000;
    },
    setTimeout: set,
    clearTimeout(id) {
      if (!(id instanceof SimEvent)) return;
      simulation.queue.cancel(id);
      simulation.bootTimers?.delete(id);
    },
    sleep: (delayMs) => new Promise((resolve) => void set(resolve, delayMs)),
  };
}

function delayToUs(delayMs: number): number {
  if (delayMs >= 0 && delayMs < 1e12) return Math.round(delayMs * 1000);
  throw new RangeError(`a delay must be a number of milliseconds of at least 0, got ${delayMs}`);
}
