// Says what a question is waiting for, once it has taken a while.

const firstLineMs = 2000;
const intervalMs = 10_000;

export class Progress {
  /** Such as "replaying the run". */
  activity = "preparing a replay";
  readonly #notify: (line: string) => void;
  readonly #startMs = performance.now();
  #timer: NodeJS.Timeout;

  constructor(notify: (line: string) => void) {
    this.#notify = notify;
    this.#timer = setTimeout(() => this.#print(), firstLineMs);
  }

  #print(): void {
    const seconds = Math.round((performance.now() - this.#startMs) / 1000);
    this.#notify(`${this.activity} (${seconds} s so far) ...`);
    this.#timer = setTimeout(() => this.#print(), intervalMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
