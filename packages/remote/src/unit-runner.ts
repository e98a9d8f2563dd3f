import { Runner } from "@raft-stress/runner";
import type { OrderedRun, RunSource } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import { UserError } from "@raft-stress/system/exit-codes";
import { ChildPool } from "@raft-stress/typescript";
import type { UnitExecutor } from "./checkout.ts";
import { pack, type RemoteCommand, type Unit, type UnitEnd } from "./protocol.ts";

/** Returns a worker's executor for the built-in tests. `endMs` is the --for deadline. */
export function builtInUnits(
  command: RemoteCommand,
  { parallelRuns, print }: { readonly parallelRuns: number; print(text: string): void },
  endMs: number | undefined,
): UnitExecutor {
  const progress = { runs: 0 };
  const onRun = () => void progress.runs++;
  const all = Array.from({ length: parallelRuns }, () => new UnitRunner(command, onRun, print));
  const free = [...all];
  return {
    state: "ready",
    progress,
    run(unit) {
      const runner = free.pop()!;
      return runner.run(unit, endMs).finally(() => free.push(runner));
    },
    close: async () => void (await Promise.all(all.map((runner) => runner.close()))),
  };
}

/** A unit ends early when its logs have this length, so that they cannot fill Redis. */
const maxLogsLength = 8 * 1024 ** 2;

/** Executes units sequentially in a child process. */
export class UnitRunner {
  readonly #command: RemoteCommand;
  readonly #pool: ChildPool;
  readonly #onRun: () => void;
  #current: Runner | undefined;

  /** `onRun` is called after each run, `print` with the output of the process. */
  constructor(command: RemoteCommand, onRun: () => void, print: (text: string) => void) {
    const [setup, timeoutMs] = [command.setup!, command.timeoutMs];
    this.#command = command;
    this.#onRun = onRun;
    this.#pool = new ChildPool(setup.settings.clock, print);
    this.#pool.setUp({ setup, workers: 1, timeoutMs });
  }

  /** Never rejects. */
  async run({ jobs, failuresLeft }: Unit, endMs?: number): Promise<UnitEnd> {
    const { tests, seed, timeoutMs, maxFailures, maxLogs = Infinity } = this.#command;
    const results = new Map<string, RunResult>();
    const causes = new Map<string, number>();
    let logsLength = 0;
    const testOf = new Map(tests.map(({ name }, index) => [name, index]));
    this.#current = new Runner({
      executor: this.#pool,
      order: orderOf(
        jobs.map(({ test, iteration }) => ({ test: testOf.get(test)!, iteration })),
        () => logsLength >= maxLogsLength,
      ),
      tests,
      seed,
      options: { for: endMs === undefined ? undefined : endMs - Date.now() },
      maxFailures,
      failedBefore: tests.map(({ name }) =>
        maxFailures === undefined ? 0 : maxFailures - (failuresLeft?.[name] ?? maxFailures),
      ),
      timeoutMs,
      onRun: ({ result }) => {
        const { job } = result;
        const sent = withinMaxLogs(result, causes, maxLogs);
        results.set(`${job.test} ${job.iteration}`, sent);
        logsLength += sent.log?.length ?? 0;
        this.#onRun();
      },
    });
    try {
      await this.#current.run();
    } catch (error) {
      if (error instanceof UserError) return { type: "notLoaded", why: error.message };
      return { type: "fault", stack: (error as Error).stack ?? String(error) };
    }
    const finished = jobs.flatMap(({ test, iteration }, position) => {
      const result = results.get(`${test} ${iteration}`);
      return result === undefined ? [] : [[position, result] as const];
    });
    return { type: "results", results: pack(finished) };
  }

  async close(): Promise<void> {
    this.#current?.interrupt();
    await this.#pool.close();
  }
}

/** Removes a log that `serve` would not keep. `causes` counts the failures of the unit. */
function withinMaxLogs(result: RunResult, causes: Map<string, number>, maxLogs: number): RunResult {
  if (result.outcome === "pass") return result;
  const cause = `${result.job.test} ${result.failure?.cause}`;
  causes.set(cause, (causes.get(cause) ?? 0) + 1);
  if (causes.get(cause)! <= maxLogs) return result;
  const { log: _, ...rest } = result;
  return rest;
}

/** Returns a `RunSource` that issues these runs, until the unit is full. */
function orderOf(runs: readonly OrderedRun[], isFull: () => boolean): RunSource {
  const dropped = new Set<number>();
  let next = 0;
  return {
    get remaining() {
      return runs.length - next;
    },
    next: () => (isFull() ? undefined : runs[next++]),
    drop: (test) => void dropped.add(test),
    isDropped: (test) => dropped.has(test),
    startRound: () => false,
  };
}
