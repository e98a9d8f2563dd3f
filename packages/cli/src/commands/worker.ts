import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Options } from "@raft-stress/options";
import { subjectFor, subjectTypeOf } from "@raft-stress/options";
import {
  type Broker,
  builtInUnits,
  Checkout,
  commandKey,
  commandsKey,
  connect,
  dataExpiresInS,
  hidePassword,
  ownBuild,
  type RemoteCommand,
  redisTimeMs,
  type Unit,
  type UnitEnd,
  type UnitExecutor,
  type WorkerStatus,
  withTimeout,
  workersKey,
} from "@raft-stress/remote";
import type { SessionRequest } from "@raft-stress/runner";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { UserError } from "@raft-stress/system/exit-codes";
import { watchForInterrupts } from "@raft-stress/system/interrupt";
import { namesOf } from "@raft-stress/system/text";
import type { Worker } from "bullmq";
import type { Redis } from "ioredis";
import { createOutput, sanitise } from "../terminal/output.ts";

/** Executes runs for `raft-stress serve` until interrupted. Returns the exit status. */
export async function run(patterns: readonly string[], chosen: ChosenOptions): Promise<number> {
  const { options } = chosen;
  hidePassword(options.redis);
  const { notify, colour } = createOutput(options);
  const build = ownBuild(subjectTypeOf(options));
  const own = await workerRequest(patterns, chosen);
  const interruption = watchForInterrupts();
  const broker = await connect(options.redis, notify);
  notify(`raft-stress: worker: waiting for commands at ${broker.url}`);
  let isStopped = false;
  interruption.onSignal(() => {
    isStopped = true;
    notify("raft-stress: worker: stopping; other workers will repeat the unfinished runs");
  });
  let refusal: unknown;
  broker.refused.catch((error: unknown) => {
    isStopped = true;
    refusal = error;
  });
  const print = (text: string) => void process.stderr.write(sanitise(text, colour.notify));
  const refused = new Set<string>();
  const parts = { broker, build, own, parallelRuns: options.workers, notify, print, refused };
  while (!isStopped) {
    const command = await withReplyTimeout(findCommand(parts));
    if (command === undefined) await sleep(500);
    else await workFor(command, parts, () => isStopped);
  }
  await broker.close();
  if (refusal !== undefined) throw refusal;
  return interruption.exitCode!;
}

/** Returns the worker's command line. Throws UserError if it names nothing that can be run. */
async function workerRequest(
  patterns: readonly string[],
  { options, directory = process.cwd() }: ChosenOptions,
): Promise<SessionRequest> {
  const { checkout } = await subjectFor(options);
  if (checkout === undefined && patterns.length > 0)
    throw new UserError(
      "worker: TypeScript tests are selected by serve, not by the worker, got " +
        `'${patterns.join(" ")}'`,
    );
  const own = { ...options, redis: undefined, accepted: "none" };
  const request = { patterns, options: own, directory };
  await checkout?.patternsOf?.(request);
  return request;
}

/** A lost worker's units are reassigned to other workers after this many real milliseconds. */
const lockMs = 3000;
const checkLocksEveryMs = 1000;

const replyTimeoutMs = 1000;

/**
 * A unit that loses its worker more often than this fails, because it is probably what crashes
 * them.
 */
const maxStalls = 1;

interface WorkerParts {
  readonly broker: Broker;
  readonly build: string;
  readonly own: SessionRequest;
  /** The ids of the commands that this worker has refused. */
  readonly refused: Set<string>;
  readonly parallelRuns: number;
  notify(line: string): void;
  /** Prints the output of a user's Raft. */
  print(text: string): void;
}

const workerName = `${hostname()}:${process.pid}`;

/** Limits the time to wait for a reply, because the Redis that `serve` starts stops with it. */
function withReplyTimeout<T>(reply: Promise<T>): Promise<T | undefined> {
  return withTimeout(replyTimeoutMs, reply);
}

/**
 * Returns the first `serve` command whose build and kind of tests match this worker's. Refuses
 * mismatching commands.
 */
async function findCommand(parts: WorkerParts): Promise<RemoteCommand | undefined> {
  const { redis } = parts.broker;
  for (const id of await redis.smembers(commandsKey)) {
    if (parts.refused.has(id)) continue;
    const text = await redis.get(commandKey(id));
    if (text === null) {
      await redis.srem(commandsKey, id);
      continue;
    }
    const command = { ...(JSON.parse(text) as RemoteCommand), id };
    const why = kindMismatch(command, parts.own.options);
    if (why === undefined && command.build === parts.build) return command;
    await refuse(command, why, parts);
  }
  return undefined;
}

/**
 * Returns a message if the worker and the command run different kinds of tests. A worker started
 * with --go or --exec never executes the code sent by a command for built-in tests.
 */
function kindMismatch({ subject }: RemoteCommand, { go, exec }: Options): string | undefined {
  const own = go !== undefined ? "--go" : exec !== undefined ? "--exec" : undefined;
  const served = subject && (subject.traits["--go"] === undefined ? "--exec" : "--go");
  const [workerKind, serveKind] = [own, served].map((kind) => kind ?? "TypeScript tests");
  return own === served
    ? undefined
    : `the worker was started for ${workerKind}, but serve runs ${serveKind}`;
}

/**
 * Reports, locally and to `serve`, that this worker refuses a command. `why` is undefined if the
 * builds differ.
 */
async function refuse(
  command: RemoteCommand,
  why: string | undefined,
  parts: WorkerParts,
  isBroken = false,
) {
  const { broker, build, parallelRuns, notify, refused } = parts;
  const { id, from } = command;
  refused.add(id);
  notify(
    why === undefined
      ? `raft-stress: worker: ${from} uses ${command.build}, but this worker is ${build}, so ` +
          "it executes no runs for that command"
      : `raft-stress: worker: executing no runs for ${from}: ${why}`,
  );
  const status = { parallelRuns, runs: 0, refused: build, why, isBroken, heartbeat: 0 };
  await writeStatus(broker.redis, id, status);
}

/** Executes runs for a command until it or this worker ends. */
async function workFor(command: RemoteCommand, parts: WorkerParts, isStopped: () => boolean) {
  const { broker, notify } = parts;
  const { redis } = broker;
  const { id, from, tests } = command;
  const units = await openUnits(command, parts);
  if (units === undefined) return;
  let worker: Worker<Unit, UnitEnd> | undefined;
  let whyBroken: string | undefined;
  let isLeaving = false;
  const run = async (unit: Unit): Promise<UnitEnd> => {
    // The data of a unit can expire while it is still in the queue.
    if (unit.jobs === undefined) return { type: "returned" };
    // After an outage, BullMQ may still deliver a unit that it had asked for before.
    const end = isLeaving ? undefined : await units.run(unit);
    // Return the unit, because a shutdown also signals the runs, and so may have made them fail.
    if (end === undefined || isLeaving || isStopped()) {
      await worker!.pause(true);
      return { type: "returned" };
    }
    if (end.type === "notLoaded") whyBroken ??= end.why;
    if (whyBroken === undefined) return end;
    // Discard the parallel runs too, because the same cause, such as a full disk, may fail them.
    await worker!.pause(true);
    return { type: "notLoaded", why: whyBroken, worker: workerName };
  };
  // Allow a few misses, because a restarted Redis lacks the command's key until it is renewed.
  let missedChecks = 0;
  for (let heartbeat = 1; missedChecks < 3 && !isStopped() && !whyBroken; heartbeat++) {
    if (units.state !== "opening" && units.state !== "ready") break;
    if (units.state === "ready" && worker === undefined) {
      notify(`raft-stress: worker: executing runs for ${from} (${namesOf(tests)})`);
      worker = await startQueueWorker(id, run, parts);
    }
    missedChecks =
      (await withReplyTimeout(redis.exists(commandKey(id)))) === 1 ? 0 : missedChecks + 1;
    const status = { ...units.progress, parallelRuns: worker ? parts.parallelRuns : 0, heartbeat };
    if (missedChecks === 0) await withReplyTimeout(writeStatus(redis, id, status));
    await sleep(worker ? 1000 : 200);
  }
  isLeaving = true;
  const { state } = units;
  await units.close();
  if (typeof state === "object") await withReplyTimeout(refuse(command, state.refused, parts));
  if (whyBroken !== undefined) await withReplyTimeout(refuse(command, whyBroken, parts, true));
  if (worker === undefined) return;
  if (state === "lost") notify("raft-stress: worker: its test process exited");
  await withReplyTimeout(worker.close(true));
  // Clean up any keys that this worker wrote after the command had deleted its data. If the
  // command is only cut off, it sends its units again.
  if ((await withReplyTimeout(redis.exists(commandKey(id)))) === 0)
    await withReplyTimeout(redis.del(...Object.values(worker.keys)));
  broker.closeCopies();
  notify(`raft-stress: worker: executed ${units.progress.runs} runs for ${from}`);
}

/** Returns undefined if Redis does not answer. */
async function openUnits(
  command: RemoteCommand,
  parts: WorkerParts,
): Promise<UnitExecutor | undefined> {
  const { subject, tests } = command;
  let { endMs } = command;
  if (endMs !== undefined) {
    const nowMs = await withReplyTimeout(redisTimeMs(parts.broker.redis));
    if (nowMs === undefined) return undefined;
    endMs += Date.now() - nowMs;
  }
  return subjectTypeOf(parts.own.options).usesProcesses
    ? new Checkout({ own: parts.own, subject: subject!, tests, endMs })
    : builtInUnits(command, parts, endMs);
}

async function startQueueWorker(
  id: string,
  run: UnitExecutor["run"],
  { broker, parallelRuns }: WorkerParts,
) {
  const { Worker } = await import("bullmq");
  const worker = new Worker<Unit, UnitEnd>(id, ({ data }) => run(data), {
    connection: broker.redis,
    concurrency: parallelRuns,
    lockDuration: lockMs,
    stalledInterval: checkLocksEveryMs,
    maxStalledCount: maxStalls,
  });
  // BullMQ emits an error after reassigning a unit. It can be ignored, because the other worker's
  // result is used.
  return worker.on("error", () => {});
}

async function writeStatus(redis: Redis, id: string, status: WorkerStatus): Promise<void> {
  await redis.hset(workersKey(id), workerName, JSON.stringify(status));
  await redis.expire(workersKey(id), dataExpiresInS);
}
