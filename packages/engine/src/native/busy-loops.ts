// Names the loop that makes a run slow, while that run is still going on.
import { BroadcastChannel } from "node:worker_threads";
import type { HotLoop } from "../run/runner.ts";

interface Times {
  readonly cpuMs: number;
  readonly virtualMs: number;
}

/** A loop with its rounds in one part of a run, and the length of that part. */
export type BusyLoop = HotLoop & Times;

/** A run is judged in parts of this much CPU time, because a loop may begin to spin late. */
const partCpuMs = 4000;
/** A loop with fewer rounds per CPU millisecond is not the bottleneck, even with -r. */
const minRoundsPerMs = 100;

/** Finds the loops that make one run slower than real time. */
export class BusyLoopFinder {
  #start: Times | undefined;
  readonly #rounds = new Map<string, number>();

  /** Takes a sample, with the times of the run so far. Returns a loop at most once in a part. */
  take(sample: HotLoop, now: Times): BusyLoop | undefined {
    this.#start ??= now;
    this.#rounds.set(sample.line, (this.#rounds.get(sample.line) ?? 0) + sample.rounds);
    const cpuMs = now.cpuMs - this.#start.cpuMs;
    if (cpuMs < partCpuMs) return undefined;
    const virtualMs = now.virtualMs - this.#start.virtualMs;
    const hottest = hottestOf(this.#rounds)!;
    this.#start = now;
    this.#rounds.clear();
    const isBusy = cpuMs > virtualMs && hottest.rounds >= minRoundsPerMs * cpuMs;
    return isBusy ? { ...hottest, cpuMs, virtualMs } : undefined;
  }
}

export function hottestOf(roundsByLine: ReadonlyMap<string, number>): HotLoop | undefined {
  const loops = Array.from(roundsByLine, ([line, rounds]) => ({ line, rounds }));
  return loops.sort((a, b) => b.rounds - a.rounds)[0];
}

/** Packages share the worker threads, so each test binary has a channel of its own. */
const channelOf = (binary: string) => new BroadcastChannel(`busy loops in ${binary}`);

/** Called in a worker thread, with the path of the test binary. */
export function announceBusyLoop(binary: string, loop: BusyLoop): void {
  const channel = channelOf(binary);
  channel.postMessage(loop);
  channel.close();
}

/** Calls `onLoop` once for each line, until the returned function is called. */
export function watchBusyLoops(binary: string, onLoop: (loop: BusyLoop) => void): () => void {
  const named = new Set<string>();
  const channel = channelOf(binary);
  channel.onmessage = (message) => {
    const loop = (message as { data: BusyLoop }).data;
    if (!named.has(loop.line)) onLoop(loop);
    named.add(loop.line);
  };
  channel.unref();
  return () => channel.close();
}
