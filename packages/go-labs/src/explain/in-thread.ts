import { fileURLToPath } from "node:url";
import { Piscina } from "piscina";
import { explainFailure } from "./explain-failure.ts";

/** A run below both limits is explained within about half a second, without a thread. */
const [maxInlineBytes, maxInlineEntries] = [3 * 1024 ** 2, 10_000];
const filename = fileURLToPath(new URL("../explain-worker.cjs", import.meta.url));
const resourceLimits = { maxYoungGenerationSizeMb: 32 };
/** An idle thread would hold on to the memory of its records. */
const onDemand = { minThreads: 0, maxThreads: 1, idleTimeout: 200 };
let thread: Piscina | undefined;

/**
 * Explains a long run in a worker thread, because that takes seconds and the main thread must stay
 * responsive to Ctrl-C. Rejects when the signal is aborted.
 */
export async function explainInThread(
  signal: AbortSignal,
  ...task: Parameters<typeof explainFailure>
) {
  const [, { recordBytes = [], entries = [] }] = task;
  if (recordBytes.length < maxInlineBytes && entries.length < maxInlineEntries)
    return explainFailure(...task);
  thread ??= new Piscina({ filename, resourceLimits, ...onDemand });
  return (await thread.run(task, { signal })) as ReturnType<typeof explainFailure>;
}
