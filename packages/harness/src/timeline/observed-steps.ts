// Finds the code behind a real server's answer, new state or exit, which are seen only afterwards.
import { type Call, statementsOf, stepOf } from "./calls.ts";
import type { Timeline, TimelineEntry } from "./timeline.ts";

/** What a server did longer ago has probably not led to the observation. */
const justBeforeMs = 20;

/** Returns undefined unless the event is such an observation, and its code is recorded. */
export function stepOfObservation(timeline: Timeline, event: number): number | undefined {
  const { entries } = timeline;
  const end = entries.findIndex((it) => it.event === event);
  const seen = entries[end];
  if (seen === undefined || !["RETN", "STAT", "KILL"].includes(seen.topic)) return undefined;
  const owners = statementsOf(timeline);
  const steps = [...entries.keys()].filter(
    (position) =>
      position < end && owners.has(position) && entries[position]!.server === seen.server,
  );
  const isRecent = (step: number) => seen.atMs - entries[step]!.atMs <= justBeforeMs;
  return stepsOfHandler(timeline, steps, end).at(-1) ?? steps.findLast(isRecent);
}

/** The handler is the goroutine that first had the value of a write, or the key of a read. */
function stepsOfHandler(timeline: Timeline, steps: readonly number[], reply: number) {
  const { entries } = timeline;
  const word = lastArgumentOf(entries[reply]!);
  if (typeof word !== "string") return [];
  const { server } = entries[reply]!;
  const isRequest = (it: TimelineEntry) =>
    it.topic === "CALL" && it.server === server && lastArgumentOf(it) === word;
  const request = entries.slice(0, reply).findLastIndex(isRequest);
  if (request < 0) return [];
  const first = entries
    .slice(request, reply)
    .find((it) => it.server === server && hasWord(stepOf(it), word));
  if (first === undefined) return [];
  const own = steps.filter(
    (step) => step > request && entries[step]!.goroutine === first.goroutine,
  );
  return longestCallWith(timeline, own, word) ?? own;
}

/** A goroutine that serves a connection also decodes, encodes and waits for the next request. */
function longestCallWith(timeline: Timeline, steps: readonly number[], word: string) {
  const owners = statementsOf(timeline);
  const byCall = new Map<Call, number[]>();
  for (const step of steps) {
    const call = outermostWith(owners.get(step)!.call, word);
    if (call === undefined) continue;
    if (!byCall.has(call)) byCall.set(call, []);
    byCall.get(call)!.push(step);
  }
  return [...byCall.values()].sort((a, b) => b.length - a.length)[0];
}

function outermostWith(call: Call, word: string): Call | undefined {
  const outer = call.caller && outermostWith(call.caller, word);
  return outer ?? (hasWord(call.args, word) ? call : undefined);
}

function hasWord(value: object | undefined, word: string): boolean {
  const text = JSON.stringify(value ?? "");
  return text.split(/\W+/).includes(word);
}

function lastArgumentOf({ content }: TimelineEntry) {
  const isCall = typeof content !== "string" && content.kind === "clientCall";
  return isCall ? content.args.at(-1) : undefined;
}
