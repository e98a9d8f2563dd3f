import { randomUUID } from "node:crypto";
import { openSuite, subjectFor, subjectTypeOf } from "@raft-stress/options";
import {
  type Broker,
  connectOrStart,
  hidePassword,
  ownBuild,
  type Receiver,
  type RemoteCommand,
  RemoteExecutor,
  ResultReceiver,
  redisTimeMs,
  silenceMs,
  simulationsOf,
  toServedSubject,
  unpack,
  withTimeout,
  workerArguments,
} from "@raft-stress/remote";
import type {
  Backend,
  BatchResults,
  Checkout,
  OpenRequest,
  Session,
  Suite,
} from "@raft-stress/runner";
import { goalOf } from "@raft-stress/runner";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { shellWord } from "@raft-stress/system/shell";
import { coverageError, openBuiltIn } from "@raft-stress/typescript";
import { runRequest } from "../reporter/wiring.ts";

/**
 * Runs `raft-stress serve TEST...`: like `raft-stress TEST...`, but workers on other machines
 * execute the runs. Returns the exit status. Throws UserError.
 */
export async function run(patterns: readonly string[], chosen: ChosenOptions): Promise<number> {
  const { options } = chosen;
  hidePassword(options.redis);
  const request = { ...chosen, patterns, directory: chosen.directory ?? process.cwd() };
  const { checkout } = await subjectFor(options);
  if (checkout) return runRequest(request, (opened) => serveCheckout(opened, checkout));
  if (options.clock === "real")
    throw new UserError(
      "serve needs the virtual clock: with --clock real, use a larger -p on one machine",
    );
  if (options.coverage) throw coverageError();
  return runRequest(request, serveBuiltIn);
}

/**
 * What is sent to workers, how their results are received, and the arguments they must be given.
 */
interface Work extends Pick<RemoteCommand, "setup" | "subject"> {
  readonly receiver: Receiver;
  readonly workerArgs: string;
}

async function serveBuiltIn(opened: OpenRequest): Promise<Suite> {
  const suite = await openBuiltIn(opened);
  const receiver: Receiver = {
    // Each unit takes over ten seconds, so that the overhead of sending it is negligible.
    batchSize: { targetMs: 15_000, maxRuns: 5000 },
    receive: (packed, onResults) => onResults(unpack<BatchResults>(packed)),
  };
  return withWorkers(suite, async () => ({ setup: suite.setup!, receiver, workerArgs: "" }));
}

async function serveCheckout(opened: OpenRequest, checkout: Checkout): Promise<Suite> {
  const { request } = opened;
  const suite = await openSuite(opened);
  return withWorkers(suite, async (session, backend, logs) => {
    const subject = await checkout.describe(request);
    if (subjectTypeOf(request.options).readsAnyFile && subject.tracked === undefined)
      opened.output.notify(
        "raft-stress: Git tracks no files here, so only the scripts whose paths appear in the " +
          "command are compared with the workers' copies",
      );
    return {
      subject: toServedSubject(subject, request.options, simulationsOf(backend, session.tests)),
      receiver: new ResultReceiver(session, subject, suite.codeBlocks ?? [], logs),
      workerArgs: workerArguments(request),
    };
  });
}

/**
 * Returns a suite whose runs are executed by workers. Its local backend still explains failures.
 */
function withWorkers(
  suite: Suite,
  describe: (session: Session, backend: Backend, logs: string) => Promise<Work>,
): Suite {
  let remote: RemoteExecutor | undefined;
  return {
    ...suite,
    async start(session, order, logs) {
      const { options, output, tests, seed } = session;
      const { notify } = output;
      const backend = await suite.start(session, order, logs);
      const { receiver, workerArgs, ...work } = await describe(session, backend, logs);
      const broker = await connectOrStart(options.redis, notify);
      const url = broker.isLocal ? "" : ` --redis ${shellWord(broker.url)}`;
      notify(`raft-stress: start workers with: raft-stress worker${workerArgs}${url} -p N`);
      const { Queue } = await import("bullmq");
      const { timeoutMs, maxFailures } = goalOf(options, subjectTypeOf(options));
      const { for: forMs, maxLogs } = options;
      const endMs = forMs && forMs + (await startTimeMs(broker));
      const build = ownBuild(subjectTypeOf(options));
      const command = { ...work, build, tests, seed, timeoutMs, maxFailures, maxLogs, endMs };
      const parts = { broker, local: backend.executor, notify, command, receiver, order, forMs };
      const queue = new Queue(randomUUID(), { connection: broker.redis });
      const executor = new RemoteExecutor(queue, { ...parts, warn: session.warn });
      remote = executor;
      return { ...backend, executor, workerLines: () => executor.workerLines() };
    },
    async close() {
      await remote?.close();
      await suite.close();
    },
  };
}

/** Returns the time on the clock of Redis. Throws UserError. */
async function startTimeMs({ redis, refused, url, close }: Broker): Promise<number> {
  const nowMs = await Promise.race([withTimeout(silenceMs, redisTimeMs(redis)), refused]);
  if (nowMs !== undefined) return nowMs;
  await close();
  throw new UserError(`--redis: ${url} has stopped answering`, exitCodes.notLoaded);
}
