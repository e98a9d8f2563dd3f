import nodeTimers from "node:timers";
import { TESTER } from "@raft-stress/timeline";
import { bindAsyncContext } from "../sim/async-context.ts";
import { callbackEvent } from "../sim/callback.ts";
import { currentHost, currentSimulation, perServer } from "../sim/current-run.ts";
import { eventKinds, type SimEvent } from "../sim/sim-event.ts";
import { testTimers } from "./test-timers.ts";
import { delayMsFrom } from "./timer-delay.ts";

/** Node 20 has the symbol, but its types do not. */
const dispose: unique symbol = (Symbol.dispose ?? Symbol("Symbol.dispose")) as never;

type Callback = (...args: unknown[]) => unknown;

/** Throws Node's own error for an invalid callback. */
function checkCallback(callback: unknown): asserts callback is Callback {
  if (typeof callback !== "function") nodeTimers.setTimeout(callback as () => void);
}

/**
 * A server's timer or immediate. It uses a single event, which is rescheduled for intervals. It
 * never fires after the server crashes.
 */
abstract class ScheduledCallback {
  readonly #event: SimEvent | undefined;
  /** The run that created it. Code of another run may clear it. */
  readonly #simulation = currentSimulation();
  readonly #delayUs: number;
  #closed = false;
  #isRefed = true;

  /** A timer that is set between runs never fires. */
  constructor(label: string, delayUs: number, fire: () => void, repeats = false) {
    this.#delayUs = delayUs;
    const incarnation = currentHost()?.incarnation;
    if (incarnation === undefined || !(incarnation.alive || this.#simulation?.bootTimers)) return;
    this.#event = callbackEvent(eventKinds.serverTimer, incarnation, label, bindAsyncContext(fire));
    if (incarnation.server === TESTER) this.#register(this.#event, repeats);
    this.schedule();
  }

  #register(event: SimEvent, repeats: boolean): void {
    testTimers.set(event, { origin: new Error(), isBackground: () => repeats || !this.#isRefed });
  }

  protected get isPending(): boolean {
    return this.#event !== undefined && this.#event.heapIndex >= 0;
  }

  /** Starts the delay, or restarts it. */
  protected schedule(): void {
    const event = this.#event;
    const simulation = this.#simulation;
    if (this.#closed || event === undefined || simulation === undefined) return;
    simulation.bootTimers?.add(event, this.#delayUs);
    if (!event.incarnation?.alive) return;
    simulation.queue.cancel(event);
    simulation.scheduleFromRealNow(event, simulation.clockOf(event.owner).toRunUs(this.#delayUs));
  }

  [dispose](): void {
    this.#closed = true;
    if (this.#event === undefined) return;
    this.#simulation?.queue.cancel(this.#event);
    this.#simulation?.bootTimers?.delete(this.#event);
  }

  /** On a server, `ref` and `unref` only change `hasRef`: a run ends with its test. */
  ref(): this {
    this.#isRefed = true;
    return this;
  }

  unref(): this {
    this.#isRefed = false;
    return this;
  }

  hasRef(): boolean {
    return this.#isRefed;
  }
}

/** Timers that were converted to numbers, for `clearTimeout(+timer)`. */
const numbered = perServer((): Timeout[] => []);

/** The result of setTimeout and setInterval. */
class Timeout extends ScheduledCallback {
  constructor(label: string, callback: Callback, delay: unknown, args: unknown[], repeat: boolean) {
    const fire = () => {
      try {
        callback.apply(this, args);
      } finally {
        // An interval outlives an error that an `uncaughtException` listener handles.
        if (repeat && !this.isPending) this.schedule();
      }
    };
    super(label, delayMsFrom(delay) * 1000, fire, repeat);
  }

  #number = 0;

  refresh(): this {
    this.schedule();
    return this;
  }

  close(): this {
    this[dispose]();
    return this;
  }

  [Symbol.toPrimitive](): number {
    this.#number ||= numbered().push(this);
    return this.#number;
  }
}

class Immediate extends ScheduledCallback {
  constructor(callback: Callback, args: unknown[]) {
    super("a setImmediate callback", 0, () => callback.apply(this, args));
  }

  override hasRef(): boolean {
    return this.isPending && super.hasRef();
  }
}

export function setTimeout(callback: unknown, delay?: unknown, ...args: unknown[]): Timeout {
  checkCallback(callback);
  return new Timeout("a setTimeout callback", callback, delay, args, false);
}

export function setInterval(callback: unknown, delay?: unknown, ...args: unknown[]): Timeout {
  checkCallback(callback);
  return new Timeout("a setInterval callback", callback, delay, args, true);
}

export function setImmediate(callback: unknown, ...args: unknown[]): Immediate {
  checkCallback(callback);
  return new Immediate(callback, args);
}

/** Clears timeouts and intervals. As in Node, ignores other values. */
export function clearTimeout(timer?: unknown): void {
  if (timer instanceof Timeout) timer.close();
  else if (typeof timer === "number" || (typeof timer === "string" && /^[1-9]\d*$/.test(timer)))
    numbered()[Number(timer) - 1]?.close();
}

export function clearInterval(timer?: unknown): void {
  clearTimeout(timer);
}

export function clearImmediate(immediate?: unknown): void {
  if (immediate instanceof Immediate) immediate[dispose]();
}
