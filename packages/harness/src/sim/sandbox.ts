import type { RandomStream } from "@raft-stress/results";
import { ImplementationError } from "./errors.ts";
import type { HostDisk } from "./host-disk.ts";
import type { HostNetwork } from "./host-network.ts";
import type { Incarnation } from "./sim-event.ts";

/** Sandbox hooks that are called around server code. Undefined if there is no sandbox. */
export interface Sandbox {
  /** Called before the code of a server runs. */
  enterServer: ((host: Host | undefined) => void) | undefined;
  /** Emits an error on the running server's `process`. Returns whether a listener handled it. */
  handlesError: ((thrown: unknown, origin: ErrorOrigin, promise: unknown) => boolean) | undefined;
  /**
   * Called at the end of a run. Returns whether servers may have shared state, in which case the
   * run must be discarded.
   */
  endRun: ((simulation: object) => boolean) | undefined;
}

export type ErrorOrigin = "uncaughtException" | "unhandledRejection";

/** The sandbox of this thread. */
export const sandbox: Sandbox = {
  enterServer: undefined,
  handlesError: undefined,
  endRun: undefined,
};

/**
 * Returns the error that ends the run after a server's asynchronous code threw, or undefined if a
 * listener on the server's `process` handled it. `label` names the code, e.g. `a timer`. `promise`
 * is the rejected promise, if there is one.
 */
export function uncaughtError(
  server: number,
  label: string,
  thrown: unknown,
  origin: ErrorOrigin,
  promise?: unknown,
): Error | undefined {
  const error = ImplementationError.of(server, label, thrown);
  // Errors of the harness that passed through the server's code must not reach its listeners.
  if (error === thrown) return error;
  try {
    return sandbox.handlesError?.(thrown, origin, promise) ? undefined : error;
  } catch (listenerError) {
    return ImplementationError.of(server, "a listener of process", listenerError);
  }
}

/**
 * The simulated machine of one incarnation of a server. The stand-ins for Node's timers, randomness
 * and `process` use it, for code that calls those instead of its RaftEnv.
 */
export class Host {
  readonly incarnation: Incarnation;
  /** Undefined for a client. */
  readonly disk: HostDisk | undefined;
  /** Undefined for a client and for a test. */
  network: HostNetwork | undefined = undefined;
  readonly #makeRandom: () => RandomStream;
  #random: RandomStream | undefined;

  /** `makeRandom` is called at the first use of `random`, which many implementations never use. */
  constructor(incarnation: Incarnation, makeRandom: () => RandomStream, disk?: HostDisk) {
    this.disk = disk;
    this.incarnation = incarnation;
    this.#makeRandom = makeRandom;
  }

  get random(): RandomStream {
    this.#random ??= this.#makeRandom();
    return this.#random;
  }
}
