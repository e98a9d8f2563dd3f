import { closeSync, openSync } from "node:fs";
import { availableParallelism, cpus, devNull, loadavg } from "node:os";
import { readOrEmpty } from "@raft-stress/system/files";

/**
 * Returns the machine's load. On Linux this is the current number of other runnable threads. On
 * other systems it is the load average of the last minute, which reacts slowly to a burst of runs.
 */
function machineLoad(): number {
  const runnable = /^\S+ \S+ \S+ (\d+)/.exec(readOrEmpty("/proc/loadavg"))?.[1];
  // Some Linux sandboxes do not have /proc/loadavg either.
  return runnable === undefined ? loadavg()[0]! : Math.max(0, Number(runnable) - 1);
}

/** Time constant of the moving average, in real milliseconds. Single samples vary a lot. */
const timeConstantMs = 1000;
/** The minimum time between two samples, in real milliseconds. */
const sampleEveryMs = 20;

/** Measures the machine's load as a moving average over about a second. */
export class LoadMonitor {
  #sample: () => number;
  #smoothed: number;
  #sampledMs: number;

  constructor(sample = machineLoad, nowMs = performance.now()) {
    this.#sample = sample;
    this.#smoothed = sample();
    this.#sampledMs = nowMs;
  }

  /** Returns the average load, with a new sample if the last one is old enough. */
  now(nowMs = performance.now()): number {
    if (nowMs - this.#sampledMs < sampleEveryMs) return this.#smoothed;
    const weight = 1 - Math.exp(-(nowMs - this.#sampledMs) / timeConstantMs);
    this.#sampledMs = nowMs;
    this.#smoothed += weight * (this.#sample() - this.#smoothed);
    return this.#smoothed;
  }
}

export const processors = availableParallelism();

/** Returns a function that estimates the share of its time that a busy thread has a processor. */
export function processorShare(): () => number {
  let load: LoadMonitor | undefined;
  let allProcessors = 0;
  return () => {
    load ??= new LoadMonitor();
    // The load is that of the whole machine, also in a container.
    allProcessors ||= cpus().length || processors;
    return Math.min(1, allProcessors / Math.max(1, load.now()));
  };
}

/** Reports whether threads have to wait for a CPU at this load. */
export function isOverloaded(load: number): boolean {
  return load > processors + tolerance;
}

/** Allows for the noise of single samples. */
const tolerance = 0.5;

/**
 * Throws the system's error if fewer than `needed` file descriptors are available. A thread or
 * process that lacks them does not report it, and may never start.
 */
export function checkDescriptors(needed: number): void {
  const opened: number[] = [];
  try {
    while (opened.length < needed) opened.push(openSync(devNull, "r"));
  } finally {
    for (const each of opened) closeSync(each);
  }
}
