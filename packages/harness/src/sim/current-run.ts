import { AsyncLocalStorage } from "node:async_hooks";
import { ImplementationError } from "./errors.ts";
import type { Host } from "./sandbox.ts";
import type { Simulation } from "./simulation.ts";

/**
 * The run whose code is executing in this thread. Server code that calls Date, setTimeout or
 * Math.random gets the clock, timers and randomness of this run. One variable is enough: each event
 * has one owner, and ends with all its promises before the next event begins.
 */
let current: Simulation | undefined;

/** The run and the server whose code is executing. */
export interface Scope {
  readonly simulation: Simulation;
  /** A server's number, or TESTER. */
  readonly server: number;
}

/**
 * On the real clock, the runs of a thread take turns, and code also runs between events, when Node
 * completes its own I/O. The asynchronous context identifies the run and the server: callbacks and
 * promises inherit it from the event that created them.
 */
const scopes = new AsyncLocalStorage<Scope>();

export function withinScope(scope: Scope, call: () => void): void {
  scopes.run(scope, call);
}

/** Returns the current scope; undefined outside of runs on the real clock. */
export function realScope(): Scope | undefined {
  return scopes.getStore();
}

// Saved here because the code under test may replace it.
const { captureStackTrace } = Error;

export function enterRun(simulation: Simulation): void {
  current = simulation;
}

export function leaveRun(): void {
  current = undefined;
}

/**
 * Returns the run whose code is executing; undefined between runs, when code left over from a
 * virtual-clock run may still call this.
 */
export function currentSimulation(): Simulation | undefined {
  return current ?? realScope()?.simulation;
}

/** Returns the host of the server whose code is executing; undefined for the tester's code. */
export function currentHost(): Host | undefined {
  if (current !== undefined) return current.hosts[current.currentServer];
  const scope = realScope();
  return scope?.simulation.hosts[scope.server];
}

/**
 * Returns a function that returns the running server's own state, created by `make` at first use.
 * Each incarnation has its own, as each process would. Code outside of servers, such as the top
 * level of a module, shares one state.
 */
export function perServer<T>(make: () => T): () => T {
  const states = new WeakMap<Host, { readonly state: T }>();
  let outside: { readonly state: T } | undefined;
  return () => {
    const host = currentHost();
    let holder = host === undefined ? outside : states.get(host);
    if (holder !== undefined) return holder.state;
    holder = { state: make() };
    if (host === undefined) outside = holder;
    else states.set(host, holder);
    return holder.state;
  };
}

/**
 * Fails the run because its server did something forbidden, and throws to stop the offending code.
 * `action`: what it did, e.g. `called fs.readFileSync()`. `why`: the reason it is forbidden.
 * `caller`: the harness function that the server called; the stack begins at its caller.
 */
export function refuse(action: string, why: string, caller: (...args: never[]) => unknown): never {
  const error = new Error(`${action}: ${why}`);
  captureStackTrace(error, caller);
  const server = currentHost()?.incarnation.server;
  currentSimulation()?.fail(new ImplementationError(server, action, error, `${action}: ${why}`));
  throw error;
}
