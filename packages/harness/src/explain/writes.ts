import type { TraceEntry } from "../sim/trace.ts";
import type { History } from "./history.ts";
import { seconds } from "./texts.ts";

/**
 * States what had become of the calls of persister.write() since the last one that resolved. Empty
 * if there are none.
 */
export function openWrites(history: History, server: number, event: number): readonly string[] {
  const open: TraceEntry[] = [];
  const boot = history.bootOf(server, event);
  let rejected: TraceEntry | undefined;
  for (const entry of history.entries) {
    const { detail } = entry;
    if (entry.event < boot || entry.event > event) continue;
    if (entry.server !== server || detail?.kind !== "write") continue;
    if (detail.state === "called") open.push(entry);
    else {
      open.shift();
      rejected = detail.state === "rejected" ? entry : undefined;
    }
  }
  const last = open.at(-1);
  const call = (at: TraceEntry) => `S${server}'s call of persister.write() at ${seconds(at.atMs)}`;
  if (rejected === undefined) return last === undefined ? [] : [`${call(last)} had not resolved`];
  const next = last === undefined ? "it has not written since" : "its next one had not resolved";
  return [
    `S${server}'s call of persister.write() was rejected at ${seconds(rejected.atMs)}, and ${next}`,
  ];
}
