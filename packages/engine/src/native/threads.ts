import { availableParallelism } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Piscina } from "piscina";

/**
 * The number of runs that share one worker thread. The thread only reads their reports; most of the
 * work happens in the runs' own processes.
 */
const runsPerThread = 4;

/** How long `release` waits for the runs, and then for the launchers, in real time. */
const shutdownTimeoutMs = 1000;

/**
 * Thread pools, keyed by their module and the number of parallel runs. They are shared because one
 * command may test a hundred packages.
 */
const pools = new Map<string, { readonly threads: Piscina; users: number }>();

export interface SharedThreads {
  readonly threads: Piscina;
  /**
   * Call this once, with a promise for the end of each cancelled run. For the last user it resolves
   * when the threads have exited, and thus closed their file descriptors.
   */
  release(runEnds: readonly Promise<unknown>[]): Promise<void>;
}

/** Returns the threads that start runs and read their reports. */
export function sharedThreads(filename: string, workers: number): SharedThreads {
  const key = `${workers} ${filename}`;
  const pool = pools.get(key) ?? { threads: startThreads(filename, workers), users: 0 };
  pools.set(key, pool);
  pool.users++;
  return {
    threads: pool.threads,
    async release(runEnds) {
      await awaitBriefly(runEnds);
      pool.users--;
      if (pool.users > 0) return;
      pools.delete(key);
      // Each task goes to the thread with the fewest tasks, so every thread gets one.
      await awaitBriefly(pool.threads.threads.map(() => pool.threads.run(null, { name: "end" })));
      // This rejects the remaining tasks. The kernel kills a launcher when its thread exits.
      await pool.threads.destroy();
    },
  };
}

/** The wait is limited, because a task may stay queued forever if a thread failed to start. */
async function awaitBriefly(tasks: readonly Promise<unknown>[]): Promise<void> {
  const timeout = new AbortController();
  await Promise.race([
    Promise.allSettled(tasks),
    sleep(shutdownTimeoutMs, null, { signal: timeout.signal }).catch(() => {}),
  ]);
  timeout.abort();
}

function startThreads(filename: string, workers: number): Piscina {
  const count = Math.min(Math.ceil(workers / runsPerThread), availableParallelism());
  const threads = new Piscina({
    filename,
    minThreads: 1,
    maxThreads: count,
    concurrentTasksPerWorker: Math.max(runsPerThread, Math.ceil(workers / count)),
    idleTimeout: 60_000,
    // The checks allocate many short-lived objects.
    resourceLimits: { maxYoungGenerationSizeMb: 64 },
  });
  // A thread that cannot start rejects its tasks, if it has any.
  threads.on("error", () => {});
  return threads;
}
