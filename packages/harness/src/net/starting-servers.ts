import type { Simulation } from "../sim/simulation.ts";

/** Servers that restart together are connected one by one, so their calls wait for all of them. */
const releaseDelayUs = 1000;
/** The calls of a server that stays disconnected must fail in the end. */
const maxHoldUs = 1_000_000;

/**
 * Holds the calls that a server makes between its boot and the moment at which the test connects
 * it. That gap is not a fault, so it must not lose them. Without such calls, no event is added.
 */
export class StartingServers {
  readonly #simulation: Simulation;
  /** For each starting server, the functions that transmit its calls. */
  readonly #held = new Map<number, (() => void)[]>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  add(server: number): void {
    this.#held.set(server, []);
  }

  has(server: number): boolean {
    return this.#held.has(server);
  }

  hold(server: number, transmit: () => void): void {
    const held = this.#held.get(server)!;
    held.push(transmit);
    if (held.length > 1) return;
    const expire = () => {
      if (this.#held.get(server) === held) this.release(server);
    };
    this.#simulation.wakeTester(`checks whether S${server} is connected`, expire, maxHoldUs);
  }

  release(server: number): void {
    for (const transmit of this.#held.get(server) ?? [])
      this.#simulation.wakeTester(`releases a message of S${server}`, transmit, releaseDelayUs);
    this.#held.delete(server);
  }
}
