import type { RaftEnv } from "../api.ts";

type Applied = readonly [logIndex: number, command: unknown];

/** The harness reads this key, so that its reports can name the entry as the node does. */
const logIndexKey = Symbol.for("raft-stress.logIndex");

/**
 * The state machine of an adapted node: the list of its commands. The tests number commands without
 * gaps, whereas a log also has no-op entries, so this converts between the two.
 */
export class AppliedCommands {
  readonly #deliver: RaftEnv["apply"];
  readonly #applied: Applied[] = [];

  constructor(deliver: RaftEnv["apply"]) {
    this.#deliver = deliver;
  }

  get lastLogIndex(): number {
    return this.#applied.at(-1)?.[0] ?? 0;
  }

  /** Returns the number of applied commands up to and including a log index. */
  countUpTo(logIndex: number): number {
    let [low, high] = [0, this.#applied.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#applied[middle]![0] <= logIndex) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** An entry that is applied again is delivered again, so that the checks report it. */
  apply(logIndex: number, command: unknown): void {
    const index = this.countUpTo(logIndex - 1) + 1;
    if (logIndex > this.lastLogIndex) this.#applied.push([logIndex, command]);
    void this.#deliver({ type: "command", index, command, ...{ [logIndexKey]: logIndex } });
  }

  snapshot(): string {
    return JSON.stringify(this.#applied);
  }

  /**
   * Delivers the commands that the service lacks. An older snapshot takes the state machine back,
   * as it would a real one: the checks then report the next command, whose index is too low.
   */
  restore(snapshot: string): void {
    const commands = JSON.parse(snapshot) as readonly Applied[];
    this.#applied.length = Math.min(this.#applied.length, commands.length);
    for (const [logIndex, command] of commands.slice(this.#applied.length))
      this.apply(logIndex, command);
  }
}
