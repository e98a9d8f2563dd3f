// Finds the code behind an answer or a new state of a real server, which are seen only afterwards.
import { statementsOf, stepOf } from "./calls.ts";
import type { Timeline, TimelineEntry } from "./timeline.ts";

/** What a server did longer ago has probably not led to the observation. */
const justBeforeMs = 20;

/** Returns undefined unless the event is such an observation, and its code is recorded. */
export function stepOfObservation(timeline: Timeline, event: number): number | undefined {
  const { entries } = timeline;
  const start = entries.findIndex((it) => it.event === event);
  const seen = entries[start];
  if (seen === undefined || !["RETN", "STAT"].includes(seen.topic)) return undefined;
  const handler = handlerOf(entries.slice(0, start), seen);
  const isCandidate = ({ server, goroutine, atMs }: TimelineEntry) => {
    if (server !== seen.server) return false;
    return handler === undefined ? seen.atMs - atMs <= justBeforeMs : goroutine === handler;
  };
  const owners = statementsOf(timeline);
  const last = entries.findLastIndex((it, i) => i < start && owners.has(i) && isCandidate(it));
  return last < 0 ? undefined : last;
}

/** Returns the goroutine that first had the value of a client's write, or the key of its read. */
function handlerOf(earlier: readonly TimelineEntry[], result: TimelineEntry): number | undefined {
  const word = lastArgumentOf(result);
  if (typeof word !== "string") return undefined;
  const own = earlier.filter(({ server }) => server === result.server);
  const call = own.findLastIndex((it) => it.topic === "CALL" && lastArgumentOf(it) === word);
  if (call < 0) return undefined;
  const wordsOf = (entry: TimelineEntry) => JSON.stringify(stepOf(entry) ?? "").split(/\W+/);
  return own.slice(call).find((entry) => wordsOf(entry).includes(word))?.goroutine;
}

function lastArgumentOf({ content }: TimelineEntry) {
  const isCall = typeof content !== "string" && content.kind === "clientCall";
  return isCall ? content.args.at(-1) : undefined;
}
