// Explains a leader that serves no client, although nothing shows that its Raft has stalled.
import type { ShownEvent } from "@raft-stress/results";
import { noAnswer } from "../checkers.ts";
import type { EventSequence } from "../event-sequence.ts";
import { shownLine } from "../log-lines.ts";
import type { ClientCall, ClusterRecord } from "../record.ts";
import type { ServerStall } from "./states.ts";

/** `elected` is the event in which the server became the leader, or was first seen to be. */
export function failingLeader(
  elected: ShownEvent,
  record: ClusterRecord,
  sequence: EventSequence,
): ServerStall | undefined {
  const { server } = elected;
  const noun = record.end!.kind === "read" ? "read" : "write";
  const calls = [...record.calls.values()]
    .filter((it) => it.server === server && it.callMs >= elected.atMs && it.end !== undefined)
    .filter(({ value }) => (value === undefined) === (noun === "read"));
  const served = calls.findLast(({ end }) => end!.outcome === "done");
  const failed = calls.filter(({ callMs }) => callMs > (served?.end?.atMs ?? -Infinity));
  if (!failed.some(({ callMs }) => callMs >= record.checkStartMs)) return undefined;

  const stepOf = ({ end }: ClientCall, text: string): ShownEvent => ({
    event: sequence.eventOf(end!)!,
    atMs: end!.atMs,
    server: server!,
    text: `S${server} ${text}`,
  });
  const answer = failed[0]!.end!.text;
  const failure = stepOf(
    failed[0]!,
    answer === noAnswer
      ? `did not answer a ${noun} in time`
      : `failed a ${noun}: "${shownLine(answer)}"`,
  );
  const before = served ? stepOf(served, `served its last ${noun}`) : elected;
  return {
    sentence: `S${server} leads, but ${outcomeText(failed, noun)}`,
    server,
    steps: [before, failure],
    // A library's election runs none of the user's code, which only reacts to it.
    lostAt: served || elected.place === undefined ? failure : elected,
    linesAround: served ? { event: before.event, atMs: failure.atMs } : elected,
    isLostAtLine: served === undefined,
    hasCode: true,
    isResponsive: failed.every(({ end }) => end!.outcome === "refused"),
  };
}

function outcomeText(calls: readonly ClientCall[], noun: string): string {
  if (calls.every(({ end }) => end!.outcome === "refused")) return `refuses ${noun}s`;
  if (calls.every(({ end }) => end!.text === noAnswer)) return `answers no ${noun} in time`;
  return `its ${noun}s fail`;
}
