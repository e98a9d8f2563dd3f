// Node keeps some callbacks in tables that live as long as the thread. A real server's entries end
// with its process. Here they would keep each finished run in memory, so they end with the run.
import { AsyncLocalStorage } from "node:async_hooks";
import { type Channel, channel } from "node:diagnostics_channel";
import { getEventListeners } from "node:events";
import { currentSimulation } from "../sim/current-run.ts";
import type { Replacement } from "./shared-objects.ts";

/** By run, because on the real clock several share a thread. */
const cleanups = new WeakMap<object, Set<() => void>>();

function atEndOfRun(cleanup: () => void): void {
  const run = currentSimulation();
  if (run !== undefined) cleanups.set(run, (cleanups.get(run) ?? new Set()).add(cleanup));
}

export function removeRegistrations(run: object): void {
  for (const cleanup of cleanups.get(run) ?? []) cleanup();
  cleanups.delete(run);
}

/** Returns replacements of the functions that register callbacks. */
export function registeringFunctions(): Replacement[] {
  return [combinedSignals(), ...channelMethods()];
}

/** Node keeps a combined signal while it has a listener, in some versions even after its abort. */
function combinedSignals(): Replacement {
  const realAny = AbortSignal.any.bind(AbortSignal);
  function any(sources: AbortSignal[]): AbortSignal {
    const signal = realAny(sources);
    atEndOfRun(() => {
      for (const listener of getEventListeners(signal, "abort") as (() => void)[])
        for (const capture of [false, true])
          signal.removeEventListener("abort", listener, { capture });
    });
    return signal;
  }
  return [AbortSignal, "any", any];
}

/** Every way to subscribe ends in the class of channels with subscribers, which is not exported. */
function channelMethods(): Replacement[] {
  const sample = channel(Symbol("sample"));
  sample.subscribe(() => {});
  const prototype = Object.getPrototypeOf(sample);
  const inverses = { subscribe: "unsubscribe", bindStore: "unbindStore" } as const;
  return Object.entries(inverses).map(([name, inverse]) => {
    const real = prototype[name];
    function register(this: Channel, registered: never, ...rest: unknown[]): void {
      real.call(this, registered, ...rest);
      atEndOfRun(() => this[inverse](registered));
    }
    return [prototype, name, register];
  });
}

/** Node keeps each storage until it is disabled, and every new promise reads all of them. */
export class StorageOfRun<T> extends AsyncLocalStorage<T> {
  readonly #disable = this.disable.bind(this);

  override run<R, A extends unknown[]>(store: T, callback: (...args: A) => R, ...args: A): R {
    atEndOfRun(this.#disable);
    return super.run(store, callback, ...args);
  }

  override enterWith(store: T): void {
    atEndOfRun(this.#disable);
    super.enterWith(store);
  }
}
