import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job } from "@raft-stress/results";
import type {
  Batch,
  BatchEnd,
  BatchSize,
  CurrentRun,
  Executor,
  OnResults,
  OpenRequest,
} from "@raft-stress/runner";
import type { RunOrder } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import type { Queue } from "bullmq";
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

/** How many times a single run is sent. An attempt fails when the run has lost two workers. */
const maxTries = 2;

/** After --for and the time limit of the last runs, how long their results may take to arrive. */
const lastResultsMs = 30_000;

/** Receives results. The built-in tests and those of --go and --exec have different receivers. */
export interface Receiver {
  readonly batchSize: BatchSize;
  /** Unpacks a worker's results and passes them to `onResults`. */
  receive(packed: string, onResults: OnResults): void;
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
  /** Whether the attempt to add it to the queue is over. */
  isSent?: boolean;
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
        if (tries < maxTries) return this.#runUnit(batch, positions, onResults, tries + 1);
        onResults([[positions[0]!, this.#giveUp(jobs[positions[0]!]!)]]);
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
    // The runner issues the runs without a result again.
    if (end.type === "returned") return { type: "done" };
    this.#outages.onResults();
    receiver.receive(end.results, (results) =>
      onResults(results.map(([index, result]) => [positions[index]!, result])),
    );
    return { type: "done" };
  }

  /**
   * Returns a result that is not counted, so that --resume repeats the run. It is no failure: a run
   * that kills its worker looks just like a series of outages.
   */
  #giveUp(job: Job): RunResult {
    const text =
      `run ${job.iteration} of ${job.test} (seed ${job.seed}) is skipped: its worker was lost ` +
      `${2 * maxTries} times during it`;
    this.#options.warn(text, "omission");
    return { job, outcome: "pass", isUnreadable: true, seconds: 0, realMs: 0 };
  }

  #drop(worker: string, why: string): void {
    this.#workers.drop(worker);
    this.#outages.brokenWorker = `worker ${worker} was dropped: ${why}`;
    this.#options.warn(this.#outages.brokenWorker);
  }

  #send(unit: Unit): Promise<UnitEnd | "lost"> {
    return new Promise((settle, fail) => void this.#enqueue({ unit, settle, fail }));
  }

  /** Each attempt has a new id, because BullMQ ignores a job if any trace of its id is left. */
  async #enqueue(pending: PendingUnit): Promise<void> {
    const jobId = `unit-${++this.#lastId}`;
    this.#pending.set(jobId, pending);
    pending.isSent = false;
    // If this fails, the next renewal adds the unit again.
    await this.#queue.add("runs", pending.unit, { jobId }).catch(() => {});
    pending.isSent = true;
    await this.#renewExpiry().catch(() => {});
  }

  /**
   * Sends the units again of which Redis has lost any part: it may have restarted, keys may have
   * expired, or a worker may have cleaned up because this command seemed to be gone.
   */
  async #resendMissing(): Promise<void> {
    const { redis } = this.#options.broker;
    const sent = [...this.#pending].filter(([, { isSent }]) => isSent);
    // One script reads all lists, so it cannot miss a unit that moves between them.
    const listed = new Set(
      await this.#queue.getRanges(["wait", "active", "completed", "failed"], 0, -1),
    );
    const hasData = await Promise.all(
      sent.map(([id]) => redis.hexists(this.#queue.toKey(id), "data")),
    );
    for (const [i, [id, pending]] of sent.entries()) {
      if ((listed.has(id) && hasData[i]) || !this.#pending.delete(id)) continue;
      void this.#enqueue(pending);
    }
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
    const { forMs, warn } = this.#options;
    this.#outages.tick(this.#workers.hasLiveWorker);
    const error = this.#outages.reasonToStop(forMs !== undefined);
    // After the --for deadline, only runs in progress are waited for. A failed one runs twice.
    const { hasReadyWorker } = this.#workers;
    const graceMs = hasReadyWorker ? 2 * this.#command.timeoutMs + lastResultsMs : 0;
    if (error === undefined && performance.now() < this.#endMs + graceMs) return;
    if (error === undefined && hasReadyWorker)
      warn("a worker did not finish after --for ended, so its runs are missing", "omission");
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
    const { redis } = this.#options.broker;
    if ((await redis.exists(completed!, failed!)) === 0) return;
    for (const id of await this.#queue.getRanges(["completed"], 0, 20, true)) {
      const job = await this.#queue.getJob(id);
      await this.#settle(id, job?.returnvalue ?? { type: "returned" });
    }
    // A worker reports errors as results. A unit fails only if its workers are lost.
    for (const id of await this.#queue.getRanges(["failed"], 0, 20)) await this.#settle(id, "lost");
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
    await this.#resendMissing();
    await this.#renewExpiry();
    this.#updateWorkers(await redis.hgetall(workersKey(id)));
    // Workers cannot report that Redis is full, so repeat this write to detect it.
    await redis.sadd(commandsKey, id);
    this.#outages.onWritten();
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

  /** Workers repeat the trial runs, but only those of this machine are counted. */
  readonly takeFailures: Required<Executor>["takeFailures"] = (onResult) =>
    this.#options.local.takeFailures?.(onResult);

  async abandonRuns(): Promise<void> {
    await this.#options.local.abandonRuns?.();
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
