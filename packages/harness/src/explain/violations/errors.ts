import type { Failure } from "../../failure/run-failure.ts";
import { formatSeconds } from "../../failure/wording.ts";
import { entriesText } from "../../invariants/violation.ts";
import { lastChange, receipt, whenText } from "../activity.ts";
import type { Analysis, Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { methodOf, numberOf, type PacketEntry } from "../packets.ts";
import { stepAt } from "../texts.ts";
import { restartedWith } from "./restarts.ts";

/** Explains an error thrown by a server, using its state and the message it was handling. */
export function explainError(
  { server, event }: Failure,
  history: TraceHistory,
): Analysis | undefined {
  if (server === undefined) return undefined;
  const lastStartOrState = history.entries.findLast(
    ({ detail, event: entryEvent }) =>
      entryEvent <= event &&
      ((detail?.kind === "start" && detail.servers.includes(server)) ||
        (detail?.kind === "state" && entryEvent < event)),
  );
  if (lastStartOrState?.detail?.kind === "start" && history.changesOf(server).length > 0)
    return { suspects: [], observations: lastSave(history, server, event) };
  const state = history.stateAfter(server, event);
  const outsideLog = (["commitIndex", "lastApplied"] as const).find(
    (part) => state && (state[part] > state.lastIndex || state[part] < state.firstIndex - 1),
  );
  const lastReply = history.last("reply", server, event) as PacketEntry | undefined;
  return {
    suspects: oldReplies(history, server, event),
    observations: [
      ...(outsideLog ? lastChange(history, server, outsideLog, event) : []),
      ...restartedWith(history, server, event),
    ],
    // A leader's nextIndex and matchIndex come from replies.
    decisions: receipt(
      history,
      history.packetOf({ server, event }) ?? (state?.role === "leader" ? lastReply : undefined),
    ),
  };
}

/**
 * Finds replies to requests of earlier terms, which may have corrupted the leader's state. Latest
 * first.
 */
function oldReplies(history: TraceHistory, server: number, event: number): readonly Suspect[] {
  return history.calls
    .flatMap(({ from, sent, reply }) => {
      if (from !== server || reply === undefined || reply.event > event) return [];
      const state = history.stateBefore(server, reply.event);
      const term = numberOf(sent, "term");
      if (state === undefined || term === undefined || term >= state.currentTerm) return [];
      if (state.role !== "leader" && reply.event < event) return [];
      const message = `S${reply.detail.peer}'s reply to ${methodOf(reply)} of term ${term}`;
      return [stepAt(reply, `received ${message} as a ${state.role} in term ${state.currentTerm}`)];
    })
    .toSorted((a, b) => b.event - a.event)
    .slice(0, 3);
}

/** Describes what a server saved last before an event. */
export function lastSave(history: TraceHistory, server: number, event: number): readonly string[] {
  const save = history.last("save", server, event - 1);
  // With file storage, the in-memory state at the time of a write may differ from what was written.
  if (save === undefined || save.detail.fileOperation !== undefined) return [];
  const entryEvent = `at ${formatSeconds(save.atMs)}${whenText(history, server, save.event)}`;
  const state = history.stateAfter(server, save.event);
  if (state === undefined) return [`S${server} had last saved its state ${entryEvent}`];
  const { firstIndex, lastIndex } = state;
  const snapshot = firstIndex > 1 ? `a snapshot up to index ${firstIndex - 1} and ` : "";
  const entries = lastIndex < firstIndex ? "no entries" : entriesText(firstIndex, lastIndex);
  return [`S${server} had ${snapshot}${entries} when it last saved its state, ${entryEvent}`];
}
