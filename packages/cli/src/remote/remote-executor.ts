import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "@raft-stress/harness";
import type { Queue } from "bullmq";
import type { RunOrder } from "../jobs/order.ts";
import type { RunResult } from "../results/run-result.ts";
import type {
  Batch,
  BatchEnd,
  BatchSize,
  CurrentRun,
  Executor,
  OnResults,
} from "../runner/executor.ts";
import type { OpenRequest } from "../suites/request.ts";
import type { Broker } from "./broker.ts";
import { Outages } from "./outages.ts";
import {
  commandExpiresInS,
  commandKey,
  commandsKey,
  dataExpiresInS,
  type RemoteCommand,
  type Unit,
  type UnitEnd,
  type WorkerStatus,
  workersKey,
} from "./protocol.ts";
import { WorkerRegistry } from "./worker-registry.ts";

/** The interval between polls for results, in real milliseconds. */
const pollIntervalMs = 100;
const pollsPerRenewal = 10;

/**
 * The number of units kept in the queue while there is no worker, so that a new worker can start
 * immediately.
 */
const minUnits = 2;

/** Receives results. The built-in tests and those of --go and --exec have different receivers. */
export interface Receiver {
  readonly batchSize: BatchSize;
  /** How many times a single run is sent. An attempt fails when the run has lost two workers. */
  readonly tries: number;
  /** Unpacks a worker's results and passes them to `onResults`. */
  receive(packed: string, onResults: OnResults): void;
  /** Returns the result for a run whose attempts have all failed. */
  lost(job: Job): RunResult;
}

interface RemoteOptions {
  readonly receiver: Receiver;
  readonly order: Pick<RunOrder, "throughRound">;
  /** The --for duration, in real milliseconds. */
  readonly forMs: number | undefined;
  readonly broker: Broker;
  /** Executes the runs that explain failures, whose results are needed at once. */
  readonly local: Executor;
  readonly command: Omit<RemoteCommand, "id" | "from">;
  notify(line: string): void;
  readonly warn: OpenRequest["warn"];
}

interface PendingUnit {
  readonly unit: Unit;
  settle(end: UnitEnd | "lost"): void;
  fail(error: Error): void;
}

/**
 * Sends runs to workers through Redis. Each unit of runs has exactly one result, even if workers,
 * Redis or connections fail: a unit that Redis has lost is sent again, and a second result of a
 * unit is ignored.
 */
export class RemoteExecutor implements Executor {
  readonly batchSize: BatchSize;
  readonly #options: RemoteOptions;
  readonly #command: RemoteCommand;
  readonly #queue: Queue<Unit, UnitEnd>;
  readonly #pending = new Map<string, PendingUnit>();
  readonly #workers = new WorkerRegistry();
  readonly #outages = new Outages();
  readonly #warnings = new Set<string>();
  readonly #polling: Promise<void>;
  readonly #endMs: number;
  readonly #endTimer: NodeJS.Timeout;
  #onMoreCapacity = () => {};
  #lastId = 0;
  #isClosing = false;

  /** The queue is named after the command. */
  constructor(queue: Queue<Unit, UnitEnd>, options: RemoteOptions) {
    this.#options = options;
    this.batchSize = options.receiver.batchSize;
    this.#endMs = performance.now() + (options.forMs ?? Number.POSITIVE_INFINITY);
    this.#command = { ...options.command, id: queue.name, from: `${hostname()}:${process.pid}` };
    this.#queue = queue.on("error", () => {});
    this.#polling = this.#poll();
    this.#endTimer = setInterval(() => this.#checkOutages(), 1000);
  }

  get capacity(): number {
    return Math.max(minUnits, 2 * this.#workers.parallelRuns);
  }

  onMoreCapacity(listener: () => void): void {
    this.#onMoreCapacity = listener;
  }

  async run(batch: Batch, onResults: OnResults): Promise<BatchEnd> {
    const end = this.#runUnit(batch, [...batch.jobs.keys()], onResults);
    return Promise.race([end, this.#options.broker.refused]);
  }

  /** Executes the runs at the given positions in a batch. */
  async #runUnit(
    batch: Batch,
    positions: readonly number[],
    onResults: OnResults,
    tries = 1,
  ): Promise<BatchEnd> {
    const { receiver, order } = this.#options;
    const { jobs, failuresLeft } = batch;
    const end = await this.#send({
      jobs: positions.map((position) => jobs[position]!),
      ...(failuresLeft && { failuresLeft }),
      throughRound: order.throughRound,
    });
    this.#checkDeadline();
    if (end === "lost" && performance.now() >= this.#endMs) return { type: "done" };
    if (end === "lost") {
      if (positions.length === 1) {
        if (tries < receiver.tries) return this.#runUnit(batch, positions, onResults, tries + 1);
        onResults([[positions[0]!, receiver.lost(jobs[positions[0]!]!)]]);
        return { type: "done" };
      }
      // Bisect the unit to find the run that kills its worker. The other runs still get their
      // results.
      const middle = Math.ceil(positions.length / 2);
      const [one, other] = await Promise.all([
        this.#runUnit(batch, positions.slice(0, middle), onResults),
        this.#runUnit(batch, positions.slice(middle), onResults),
      ]);
      return one.type === "done" ? other : one;
    }
    if (end.type === "notLoaded") {
      this.#drop(end.worker ?? "without a name", end.why);
      return this.#runUnit(batch, positions, onResults, tries);
    }
    if (end.type === "fault") return end;
    this.#outages.onResults();
    receiver.receive(end.results, (results) =>
      onResults(results.map(([index, result]) => [positions[index]!, result])),
    );
    return { type: "done" };
  }

  #drop(worker: string, why: string): void {
    this.#workers.drop(worker);
    this.#outages.brokenWorker = `worker ${worker} was dropped: ${why}`;
    this.#options.warn(this.#outages.brokenWorker);
  }

  #send(unit: Unit): Promise<UnitEnd | "lost"> {
    return new Promise((settle, fail) => {
      const id = `unit-${++this.#lastId}`;
      this.#pending.set(id, { unit, settle, fail });
      const { name, data, opts } = jobOf(id, unit);
      // If this fails, the next renewal adds the unit again.
      this.#queue
        .add(name, data, opts)
        .then(() => this.#renewExpiry())
        .catch(() => {});
    });
  }

  async #poll(): Promise<void> {
    for (let polls = 0; !this.#isClosing; polls++) {
      try {
        await this.#collect();
        if (polls % pollsPerRenewal === 0) await this.#renew();
      } catch (error) {
        if (/\bOOM\b/.test((error as Error).message)) this.#outages.isRedisFull = true;
        // After a restart, Redis refuses commands for a while.
        if (!this.#isClosing) this.#warn(`raft-stress: Redis: ${(error as Error).message}`);
      }
      await sleep(pollIntervalMs);
    }
  }

  #checkOutages(): void {
    if (this.#pending.size === 0) return;
    const { hasLiveWorker } = this.#workers;
    this.#outages.tick(hasLiveWorker);
    const error = this.#outages.reasonToStop();
    // After the --for deadline, pending units stop waiting for a new worker or for Redis to
    // recover.
    if (error === undefined && (hasLiveWorker || performance.now() < this.#endMs)) return;
    for (const { settle, fail } of this.#pending.values()) {
      if (error === undefined) settle("lost");
      else fail(error);
    }
    this.#pending.clear();
  }

  #checkDeadline(): void {
    if (performance.now() < this.#endMs) return;
    const reason = this.#outages.whyIncomplete(this.#options.forMs!);
    if (reason !== undefined) this.#options.warn(reason, "omission");
  }

  #warn(line: string): void {
    if (!this.#warnings.has(line)) this.#options.notify(line);
    this.#warnings.add(line);
  }

  async #collect(): Promise<void> {
    const { completed, failed } = this.#queue.keys;
    if ((await this.#options.broker.redis.exists(completed!, failed!)) === 0) return;
    for (const { id, returnvalue } of await this.#queue.getCompleted(0, 20)) {
      await this.#settle(id!, returnvalue);
    }
    // A worker reports errors as results. A unit fails only if its workers are lost.
    for (const { id } of await this.#queue.getFailed(0, 20)) await this.#settle(id!, "lost");
  }

  async #settle(id: string, end: UnitEnd | "lost"): Promise<void> {
    this.#pending.get(id)?.settle(end);
    this.#pending.delete(id);
    // When Redis is out of memory, it rejects the Lua script of `Queue.remove` but accepts these
    // commands. BullMQ also copies each result to its event stream, which is never read.
    const { completed, failed, events } = this.#queue.keys;
    await this.#options.broker.redis
      .pipeline()
      .zrem(completed!, id)
      .zrem(failed!, id)
      .del(this.#queue.toKey(id), events!)
      .exec();
  }

  /**
   * Renews the command's key, resends any units that Redis has lost, and updates the worker
   * registry.
   */
  async #renew(): Promise<void> {
    const { redis } = this.#options.broker;
    const { id } = this.#command;
    if ((await redis.expire(commandKey(id), commandExpiresInS)) === 0) {
      await redis.set(commandKey(id), JSON.stringify(this.#command), "EX", commandExpiresInS);
      await redis.sadd(commandsKey, id);
    }
    const counts = await this.#queue.getJobCounts();
    const known = Object.values(counts).reduce((sum, count) => sum + count, 0);
    // BullMQ deduplicates jobs by id, so units that it still has are not added twice.
    if (known < this.#pending.size)
      await this.#queue.addBulk([...this.#pending].map(([id, { unit }]) => jobOf(id, unit)));
    await this.#renewExpiry();
    this.#updateWorkers(await redis.hgetall(workersKey(id)));
    // Workers cannot report that Redis is full, so repeat this write to detect it.
    await redis.sadd(commandsKey, id);
    this.#outages.isRedisFull = false;
  }

  /** Renews the expiry of this command's keys. */
  async #renewExpiry(): Promise<void> {
    const units = [...this.#pending.keys()].map((id) => this.#queue.toKey(id));
    // Skip this key: its expiry sets the interval between BullMQ's checks for lost workers.
    const { "stalled-check": _, ...queueKeys } = this.#queue.keys;
    const keys = [commandsKey, ...Object.values(queueKeys), ...units];
    const commands = keys.map((key) => ["expire", key, dataExpiresInS]);
    await this.#options.broker.redis.pipeline(commands).exec();
  }

  #updateWorkers(statuses: Readonly<Record<string, string>>): void {
    const { capacity } = this;
    for (const [name, text] of Object.entries(statuses)) {
      const status = JSON.parse(text) as WorkerStatus;
      if (status.refused === undefined) {
        this.#workers.update(name, status);
        continue;
      }
      const builds = `it is ${status.refused}, and this command is ${this.#command.build}`;
      if (status.isBroken)
        this.#options.warn(`worker ${name} was dropped: ${status.why}`, "lostWorkers");
      else this.#warn(`raft-stress: worker ${name} is refused: ${status.why ?? builds}`);
      this.#workers.remove(name);
    }
    for (const name of this.#workers.takeLost()) {
      this.#options.warn(`worker ${name} is lost; its runs wait for another worker`, "lostWorkers");
      this.#options.broker.redis.hdel(workersKey(this.#command.id), name).catch(() => {});
    }
    if (this.capacity > capacity) this.#onMoreCapacity();
  }

  /** Returns a line for each worker, for the progress display. */
  workerLines(): readonly string[] {
    return this.#workers.lines();
  }

  currentRuns(): readonly CurrentRun[] {
    return [...this.#options.local.currentRuns(), ...this.#workers.currentRuns()];
  }

  async close(): Promise<void> {
    if (this.#isClosing) return;
    this.#isClosing = true;
    clearInterval(this.#endTimer);
    const { broker, local } = this.#options;
    const { id } = this.#command;
    // Deleting the command's key makes workers stop immediately. If Redis is unreachable, the key
    // expires instead.
    const removed = (async () => {
      await this.#polling;
      await broker.redis.del(commandKey(id), workersKey(id));
      await broker.redis.srem(commandsKey, id);
      await this.#queue.obliterate({ force: true });
    })();
    await Promise.race([removed.catch(() => {}), sleep(1000, undefined, { ref: false })]);
    await broker.close();
    await local.close();
  }
}

function jobOf(jobId: string, data: Unit) {
  return { name: "runs", data, opts: { jobId } };
}
