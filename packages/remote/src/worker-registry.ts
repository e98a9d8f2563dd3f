import type { CurrentRun } from "@raft-stress/runner";
import type { WorkerStatus } from "./protocol.ts";

/** Real milliseconds without a heartbeat after which a worker is lost. */
const workerTimeoutMs = 5000;

interface KnownWorker {
  status: WorkerStatus;
  lastSeenMs: number;
  /**
   * The time and the finished-run count at the worker's first heartbeat, for computing its
   * throughput.
   */
  readonly first: { readonly atMs: number; readonly runs: number };
}

/** The workers of a `serve` command, tracked by their heartbeats. */
export class WorkerRegistry {
  readonly #workers = new Map<string, KnownWorker>();
  readonly #dropped = new Set<string>();

  get parallelRuns(): number {
    return [...this.#workers.values()].reduce((sum, { status }) => sum + status.parallelRuns, 0);
  }

  /** Also false while Redis is unreachable, because no heartbeats arrive. */
  get hasLiveWorker(): boolean {
    return [...this.#workers.values()].some(isAlive);
  }

  /** Whether a live worker has finished preparing. */
  get hasReadyWorker(): boolean {
    return [...this.#workers.values()].some(
      (each) => isAlive(each) && each.status.parallelRuns > 0,
    );
  }

  update(name: string, status: WorkerStatus): void {
    if (this.#dropped.has(name)) return;
    const atMs = performance.now();
    const known = this.#workers.get(name);
    if (known === undefined)
      this.#workers.set(name, { status, lastSeenMs: atMs, first: { atMs, runs: status.runs } });
    else if (known.status.heartbeat !== status.heartbeat)
      Object.assign(known, { status, lastSeenMs: atMs });
  }

  /** Ignores a worker until it has confirmed that it stopped, see `remove`. */
  drop(name: string): void {
    this.#workers.delete(name);
    this.#dropped.add(name);
  }

  /** Forgets a worker so that its name can be reused, as a restarted container often does. */
  remove(name: string): void {
    this.#workers.delete(name);
    this.#dropped.delete(name);
  }

  /** Removes the workers whose heartbeats have stopped, and returns their names. */
  takeLost(): readonly string[] {
    const lost = [...this.#workers].filter(([, worker]) => !isAlive(worker)).map(([name]) => name);
    for (const name of lost) this.remove(name);
    return lost;
  }

  /** Returns a line for each worker, for the progress display. */
  lines(): readonly string[] {
    const nowMs = performance.now();
    if (this.#workers.size === 0) return ["no worker yet"];
    return [...this.#workers].map(([name, { status, first }]) => {
      if (status.parallelRuns === 0) return `worker ${name}: preparing`;
      const seconds = (nowMs - first.atMs) / 1000;
      const rate =
        seconds < 1 ? "" : `, ${Math.round((status.runs - first.runs) / seconds)} a second`;
      return `worker ${name}: ${status.runs} runs${rate}`;
    });
  }

  currentRuns(): readonly CurrentRun[] {
    return [...this.#workers].flatMap(([name, { status }]) =>
      (status.currentRuns ?? []).map((run) => {
        const where = `on worker ${name}${run.where === undefined ? "" : `, ${run.where}`}`;
        return { ...run, where };
      }),
    );
  }
}

function isAlive({ lastSeenMs }: KnownWorker): boolean {
  return performance.now() - lastSeenMs < workerTimeoutMs;
}
