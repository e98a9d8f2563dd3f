import { randomUUID } from "node:crypto";
import { isExternal, type Options } from "../options/table.ts";
import { connectOrStart, hidePassword } from "../remote/broker.ts";
import { ownBuild } from "../remote/protocol.ts";
import { RemoteExecutor } from "../remote/remote-executor.ts";
import type { Executor } from "../runner/executor.ts";
import { goalOf } from "../runner/goal.ts";
import { runTests } from "../session/run-tests.ts";
import { coverageError, openBuiltIn } from "../suites/built-in/built-in-suite.ts";
import type { Session } from "../suites/request.ts";
import { UserError } from "../terminal/exit-codes.ts";
import type { WorkerSetup } from "../workers/task.ts";

/**
 * Runs `raft-stress serve TEST...`: like `raft-stress TEST...`, but workers on other machines make
 * the runs. Returns the exit status. Throws UserError.
 */
export async function run(patterns: readonly string[], options: Options): Promise<number> {
  hidePassword(options.redis);
  if (isExternal(options))
    throw new UserError(
      "serve: --go and --exec run only on this machine: use --shard to divide their runs",
    );
  if (options.clock === "real")
    throw new UserError(
      "serve needs the virtual clock: with --clock real, use a larger -p on one machine",
    );
  if (options.coverage) throw coverageError();
  const request = { patterns, options, directory: process.cwd() };
  return runTests(request, async (opened) => {
    const suite = await openBuiltIn(opened);
    let remote: RemoteExecutor | undefined;
    return {
      ...suite,
      async start(session) {
        const backend = await suite.start(session);
        const executor = await startRemote(session, suite.setup!, backend.executor);
        remote = executor;
        return { ...backend, executor, workerLines: () => executor.workerLines() };
      },
      async close() {
        await remote?.close();
        await suite.close();
      },
    };
  });
}

/** Sends the runs of a session to the workers. `local` makes the runs that explain failures. */
async function startRemote(
  { options, output, tests, seed }: Session,
  setup: WorkerSetup,
  local: Executor,
): Promise<RemoteExecutor> {
  const { notify } = output;
  const broker = await connectOrStart(options.redis, notify);
  const url = broker.isOwn ? "" : ` --redis ${broker.url}`;
  notify(`raft-stress: start workers with: raft-stress worker${url} -p N`);
  const { timeoutMs, maxFailures } = goalOf(options);
  const { Queue } = await import("bullmq");
  return new RemoteExecutor(new Queue(randomUUID(), { connection: broker.redis }), {
    broker,
    local,
    notify,
    command: { build: ownBuild(), setup, tests, seed, timeoutMs, maxFailures },
  });
}
