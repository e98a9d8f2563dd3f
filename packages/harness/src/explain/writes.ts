import type { History } from "./history.ts";
import { seconds } from "./texts.ts";

/** States what had become of the calls of persister.write() since the last one that resolved. */
export function openWrites(history: History, server: number, event: number): readonly string[] {
  const boot = history.bootOf(server, event);
  // Writes are settled in the order of the calls.
  const openMs: number[] = [];
  let rejectedMs: number | undefined;
  for (const { detail, server: by, event: at, atMs } of history.entries) {
    if (at < boot || at > event || by !== server || detail?.kind !== "write") continue;
    if (detail.state === "called") openMs.push(atMs);
    else if (openMs.shift() !== undefined)
      rejectedMs = detail.state === "rejected" ? atMs : undefined;
  }
  const [call, lastMs] = [`S${server}'s call of persister.write()`, openMs.at(-1)];
  const next = lastMs === undefined ? "it has not written since" : "its next one had not resolved";
  if (rejectedMs !== undefined)
    return [`${call} was rejected at ${seconds(rejectedMs)}, and ${next}`];
  return lastMs === undefined ? [] : [`${call} at ${seconds(lastMs)} had not resolved`];
}
