import { fileURLToPath } from "node:url";
import { Piscina } from "piscina";
import { explainFailure } from "./explain-failure.ts";

/** A run below both limits is explained in about the time that a thread needs to start. */
const [fewBytes, fewEntries] = [1024 ** 2, 3000];
const filename = fileURLToPath(new URL("../../explain-worker.mjs", import.meta.url));
let thread: Piscina | undefined;

/** A long run takes seconds, in which the main thread must hear Ctrl-C. Rejects at the signal. */
export async function explainAside(
  signal: AbortSignal,
  ...task: Parameters<typeof explainFailure>
) {
  const [, { notes = "", entries = [] }] = task;
  if (notes.length < fewBytes && entries.length < fewEntries) return explainFailure(...task);
  thread ??= new Piscina({ filename, minThreads: 0, maxThreads: 1, idleTimeout: 60_000 });
  return (await thread.run(task, { signal })) as ReturnType<typeof explainFailure>;
}
