// The main module of the process that runs a user's Raft in worker threads. If it crashes, for
// example because one allocation exceeds V8's limits, the command starts another.
import { registerSourceMap } from "@raft-stress/results";
import type { Batch } from "@raft-stress/runner";
import { Pool } from "./pool.ts";
import { bundlesOf, type FromChild, type PoolSetup, type ToChild } from "./task.ts";

/** Interval at which the current runs are reported to the command, in real milliseconds. */
const reportEveryMs = 500;

/** How long to wait for the last messages to be sent, in real milliseconds. */
const sendTimeoutMs = 50;

let pool: Pool;

// A terminal sends Ctrl-C to all its processes. The command decides when this one ends.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => {});
process.on("message", (message: ToChild) => {
  if (message.type === "setup") setUp(message);
  else void run(message.id, message.batch);
});
process.on("disconnect", killProcess);
process.on("uncaughtException", ({ stack, message }) =>
  send({ type: "fault", stack: stack ?? message }),
);

function setUp(poolSetup: PoolSetup): void {
  // Source maps are needed to translate the stack traces of hung threads.
  for (const bundle of bundlesOf(poolSetup.setup)) registerSourceMap(bundle.scriptName, bundle.map);
  pool = new Pool(poolSetup, () => {
    send({ type: "ending" });
    setTimeout(killProcess, sendTimeoutMs);
  });
  setInterval(() => send({ type: "currentRuns", runs: pool.currentRuns() }), reportEveryMs);
}

async function run(id: number, batch: Batch): Promise<void> {
  const end = await pool.run(batch, (results) => send({ type: "results", id, results }));
  send({ type: "end", id, end });
}

function send(message: FromChild): void {
  // The parent process may have exited.
  if (process.connected) process.send!(message);
}

/** Uses SIGKILL, because process.exit() would wait for threads that never exit. */
function killProcess(): void {
  process.kill(process.pid, "SIGKILL");
}
