import { fileURLToPath } from "node:url";
import { Piscina } from "piscina";
import { explainFailure } from "./explain-failure.ts";

/** A run below both limits is explained within about half a second, without a thread. */
const [fewBytes, fewEntries] = [3 * 1024 ** 2, 10_000];
const filename = fileURLToPath(new URL("../../explain-worker.mjs", import.meta.url));
const resourceLimits = { maxYoungGenerationSizeMb: 128 };
const onDemand = { minThreads: 0, maxThreads: 1, idleTimeout: 60_000 };
let thread: Piscina | undefined;

/** A long run takes seconds, in which the main thread must hear Ctrl-C. Rejects at the signal. */
export async function explainAside(
  signal: AbortSignal,
  ...task: Parameters<typeof explainFailure>
) {
  const [, { notes = "", entries = [] }] = task;
  if (notes.length < fewBytes && entries.length < fewEntries) return explainFailure(...task);
  thread ??= new Piscina({ filename, resourceLimits, ...onDemand });
  return (await thread.run(task, { signal })) as ReturnType<typeof explainFailure>;
}
