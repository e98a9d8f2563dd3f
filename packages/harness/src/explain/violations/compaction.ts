import type { History } from "../history.ts";
import { seconds } from "../texts.ts";

/** Compares the log of a server whose persisted state is too large with its service's snapshots. */
export function missedCompaction(
  history: History,
  server: number,
  event: number,
): readonly string[] {
  const taken = history.last("snapshot", server, event);
  const state = history.stateAfter(server, event);
  if (taken === undefined || state === undefined) return [];
  const { index } = taken.detail;
  const begins = `its log begins at index ${state.firstIndex} and ends at index ${state.lastIndex}`;
  const took = `took a snapshot up to index ${index} at ${seconds(taken.atMs)}`;
  return [`The service of S${server} ${took}, and ${begins}`];
}
