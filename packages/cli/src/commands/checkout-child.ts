// The main module of the process in which a worker runs --go or --exec for one `serve` command. It
// is a separate process because explaining a failure can block for seconds, during which the worker
// must keep renewing its locks in Redis.

import { dirname } from "node:path";
import { subjectFor } from "@raft-stress/options";
import type { FromCheckout, ToCheckout } from "@raft-stress/remote";
import { CheckoutRuns } from "@raft-stress/remote";
import { UserError } from "@raft-stress/system/exit-codes";
import { frontendFor } from "../reporter/frontend.ts";

/** The interval at which the current runs are reported, in real milliseconds. */
const reportEveryMs = 1000;

const runs = new CheckoutRuns();
let isEnding = false;

process.on("message", (message: ToCheckout) => void answer(message).then(send));
for (const event of ["disconnect", "SIGINT", "SIGTERM", "SIGHUP"]) process.on(event, end);

async function answer(message: ToCheckout): Promise<FromCheckout> {
  if (message.type === "unit") {
    const end = await runs.run(message.unit);
    return { type: "end", id: message.id, end };
  }
  const { options } = message.own;
  // Outside the checkout, source locations are absolute. `serve` makes them relative again.
  if ((await subjectFor(options)).checkout?.hasLocations) process.chdir(dirname(process.argv[1]!));
  try {
    await runs.open(message, frontendFor(options));
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    return { type: "refused", why: error.message };
  }
  setInterval(() => send({ type: "progress", ...runs.progress() }), reportEveryMs);
  return { type: "ready" };
}

/** Sends nothing during shutdown, because the runs that it stops must not be reported as failed. */
function send(message: FromCheckout): void {
  if (!isEnding) process.send!(message, undefined, undefined, () => {});
}

async function end(): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  // Signal the whole process group, to stop a running compiler too.
  if (process.platform !== "win32") process.kill(-process.pid, "SIGTERM");
  await runs.close().finally(() => process.exit());
}
