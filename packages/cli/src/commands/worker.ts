import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { Redis } from "ioredis";
import type { Options } from "../options/table.ts";
import { type Broker, connect, hidePassword, withTimeout } from "../remote/broker.ts";
import {
  commandKey,
  commandsKey,
  dataExpiresInS,
  ownBuild,
  type RemoteCommand,
  type Unit,
  type UnitEnd,
  type WorkerStatus,
  workersKey,
} from "../remote/protocol.ts";
import { UnitRunner } from "../remote/unit-runner.ts";
import { watchForInterrupts } from "../terminal/interrupt.ts";
import { createOutput, harmless } from "../terminal/output.ts";
import { namesOf } from "../terminal/text.ts";

/** Makes runs for `raft-stress serve` until it is interrupted. Returns the exit status. */
export async function run(_: readonly string[], options: Options): Promise<number> {
  hidePassword(options.redis);
  const { notify, colour } = createOutput(options);
  const build = ownBuild();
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
  const print = (text: string) => void process.stderr.write(harmless(text, colour.notify));
  const parts = { broker, build, parallelRuns: options.workers, notify, print };
  const refused = new Set<string>();
  while (!isStopped) {
    const command = await withReplyTimeout(findCommand(parts, refused));
    if (command === undefined) await sleep(500);
    else await workFor(command, parts, () => isStopped);
  }
  await broker.close();
  if (refusal !== undefined) throw refusal;
  return interruption.exitCode!;
}

/** Real milliseconds after which the units of a lost worker are given to others. */
const lockMs = 3000;
const checkLocksEveryMs = 1000;

const replyTimeoutMs = 1000;

/** A unit fails if its worker is lost more often than this. It probably ends its workers. */
const maxStalls = 1;

interface WorkerParts {
  readonly broker: Broker;
  readonly build: string;
  readonly parallelRuns: number;
  notify(line: string): void;
  /** Prints the output of a user's Raft. */
  print(text: string): void;
}

const ownName = `${hostname()}:${process.pid}`;

/** Limits the time to wait for a reply, because the Redis that `serve` starts stops with it. */
function withReplyTimeout<T>(reply: Promise<T>): Promise<T | undefined> {
  return withTimeout(replyTimeoutMs, reply);
}

/** Returns the first command of the same build. Other commands are refused. */
async function findCommand(
  { broker: { redis }, build, parallelRuns, notify }: WorkerParts,
  refused: Set<string>,
): Promise<RemoteCommand | undefined> {
  for (const id of await redis.smembers(commandsKey)) {
    if (refused.has(id)) continue;
    const text = await redis.get(commandKey(id));
    if (text === null) {
      await redis.srem(commandsKey, id);
      continue;
    }
    const command = JSON.parse(text) as RemoteCommand;
    if (command.build === build) return command;
    refused.add(id);
    const status: WorkerStatus = { parallelRuns, runs: 0, refused: build, heartbeat: 0 };
    await writeStatus(redis, id, status);
    notify(
      `raft-stress: worker: the command of ${command.from} is ${command.build}, and this worker ` +
        `is ${build}: it executes no runs for that command`,
    );
  }
  return undefined;
}

/** Executes runs for a command until it or this worker ends. */
async function workFor(
  command: RemoteCommand,
  { broker, parallelRuns, notify, print }: WorkerParts,
  isStopped: () => boolean,
): Promise<void> {
  const { id, from, tests } = command;
  notify(`raft-stress: worker: executing runs for ${from} (${namesOf(tests)})`);
  let runs = 0;
  const free = Array.from(
    { length: parallelRuns },
    () => new UnitRunner(command, () => void runs++, print),
  );
  const all = [...free];
  const { Worker } = await import("bullmq");
  const worker = new Worker<Unit, UnitEnd>(
    id,
    async ({ data }) => {
      const runner = free.pop()!;
      try {
        return await runner.run(data);
      } finally {
        free.push(runner);
      }
    },
    {
      connection: broker.redis,
      concurrency: parallelRuns,
      lockDuration: lockMs,
      stalledInterval: checkLocksEveryMs,
      maxStalledCount: maxStalls,
    },
  );
  // BullMQ reports an error if it has given a unit to another worker, whose result is then used.
  worker.on("error", () => {});
  // After a restart, Redis lacks the command's key until the command renews it.
  const { redis } = broker;
  let absent = 0;
  for (let heartbeat = 1; absent < 3 && !isStopped(); heartbeat++) {
    absent = (await withReplyTimeout(redis.exists(commandKey(id)))) === 1 ? 0 : absent + 1;
    if (absent === 0)
      await withReplyTimeout(writeStatus(redis, id, { parallelRuns, runs, heartbeat }));
    await sleep(1000);
  }
  await Promise.all(all.map((runner) => runner.close()));
  await withReplyTimeout(worker.close(true));
  // This worker may have written after the command had removed its data.
  if ((await withReplyTimeout(redis.exists(commandKey(id)))) === 0)
    await withReplyTimeout(redis.del(...Object.values(worker.keys)));
  broker.closeCopies();
  notify(`raft-stress: worker: executed ${runs} runs for ${from}`);
}

async function writeStatus(redis: Redis, id: string, status: WorkerStatus): Promise<void> {
  await redis.hset(workersKey(id), ownName, JSON.stringify(status));
  await redis.expire(workersKey(id), dataExpiresInS);
}
