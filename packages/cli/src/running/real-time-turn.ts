import type { BatchEnd } from "./executor.ts";

/** The run in real time that is in progress, of any package. */
let current: Promise<unknown> | undefined;

/**
 * Executes a run in real time, unless another one is in progress. Such runs may use the same ports
 * and files, so only -p lets them overlap. A run that had to wait ends without a result, and the
 * runner starts it again unless the command is over by then.
 */
export async function inRealTimeTurn(run: () => Promise<BatchEnd>): Promise<BatchEnd> {
  if (current !== undefined) {
    await current;
    return { type: "done" };
  }
  const ended = run();
  current = ended.catch(() => {});
  try {
    return await ended;
  } finally {
    current = undefined;
  }
}
