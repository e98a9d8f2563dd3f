// Lets a run have the machine to itself, where parallel runs must not change its result.
import type { BatchEnd } from "./executor.ts";

/** The turns of all packages that run beside each other. */
const sharing = new Set<Turn>();
/** The turn that has the machine to itself, followed by those that wait for that. */
const queue: Turn[] = [];

/** The time for which one job uses the machine. It begins beside the other turns. */
export class Turn {
  /** Whether another turn has been in progress during this one. */
  hasOverlapped = sharing.size > 0;
  readonly ended: Promise<void>;
  #onEnd = () => {};
  #onAlone = () => {};

  constructor() {
    this.ended = new Promise((resolve) => {
      this.#onEnd = resolve;
    });
    for (const other of sharing) other.hasOverlapped = true;
    sharing.add(this);
  }

  /** Whether `becomeAlone` would first have to wait for another turn that runs alone. */
  get isBehindAnother(): boolean {
    return queue.length > 0 && queue[0] !== this;
  }

  /** Waits until no other run is in progress. None starts until this turn has ended. */
  async becomeAlone(): Promise<void> {
    if (!sharing.delete(this)) return;
    await new Promise<void>((resolve) => {
      this.#onAlone = resolve;
      queue.push(this);
      Turn.#advance();
    });
    this.hasOverlapped = false;
  }

  end(): void {
    if (!sharing.delete(this)) queue.shift();
    this.#onEnd();
    Turn.#advance();
  }

  static #advance(): void {
    if (sharing.size === 0 && queue.length > 0) queue[0]!.#onAlone();
  }
}

/**
 * Executes a job, unless another one has or awaits the machine to itself. A job that had to wait
 * ends without a result, and the runner starts it again unless the command is over by then.
 */
export async function inTurn(run: (turn: Turn) => Promise<BatchEnd>): Promise<BatchEnd> {
  if (queue.length > 0) {
    await queue.at(-1)!.ended;
    return { type: "done" };
  }
  const turn = new Turn();
  try {
    return await run(turn);
  } finally {
    turn.end();
  }
}

/** A run in real time needs its ports, its files and a processor, so only -p lets it overlap. */
export function inRealTimeTurn(run: () => Promise<BatchEnd>): Promise<BatchEnd> {
  return inTurn((turn) => turn.becomeAlone().then(run));
}
