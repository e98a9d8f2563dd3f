import type { Failure } from "../../failure/run-failure.ts";
import { formatSeconds } from "../../failure/wording.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { entriesText } from "../../invariants/violation.ts";
import type { StateDetail } from "../../sim/trace.ts";
import { activityIn, contentsText, packetText, whenText } from "../activity.ts";
import type { Analysis, Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { indicesBeyondLog } from "../next-index.ts";
import { methodOf, numberOf } from "../packets.ts";
import { stepAt } from "../texts.ts";
import { acknowledgements } from "./commits.ts";
import { mismatchOf } from "./logs.ts";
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
  const before = history.stateBefore(server, event);
  const packet = history.packetOf({ server, event });
  const call = packet && history.callOf(packet);
  const isAppend = packet?.detail.kind === "arrival" && call?.kind === rpcKinds.appendEntries;
  const log = before ?? state;
  const mismatch = isAppend && log ? mismatchOf(history, call, log) : undefined;
  const suspects = [
    ...(mismatch === undefined
      ? []
      : [stepAt(packet!, `received S${call!.from}'s AppendEntries ${mismatch}`)]),
    ...oldReplies(history, server, event),
  ];
  const contradiction = state && (loweredText(before, state) ?? contradictionIn(state));
  const parts = (["commitIndex", "lastApplied"] as const).filter((part) =>
    state
      ? isOutsideLog(state[part], state) ||
        (part === "commitIndex" && state[part] < (before?.[part] ?? 0))
      : false,
  );
  const values = [...parts.slice(0, 1), "matchIndex", "nextIndex"] as const;
  return {
    suspects,
    suspectValues: values.map((value) => ({ server, value, event, onlyIfWrong: true })),
    observations: [
      ...(contradiction === undefined ? [] : [`S${server} ${contradiction}`]),
      ...(packet !== undefined && call?.kind === rpcKinds.appendEntries
        ? [`S${server} was handling ${packetText(history, packet)}${contentsText(history, call)}`]
        : []),
      ...restartedWith(history, server, event),
      ...indicesBeyondLog(history, server, event),
      ...behindSnapshot(history, server, event),
      ...(contradiction === undefined ? lastCompaction(history, server, event) : []),
    ],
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

/** Finds a follower that needs entries that its leader has discarded after a snapshot (§7). */
export function behindSnapshot(
  history: TraceHistory,
  server: number,
  event: number,
): readonly string[] {
  const { role, firstIndex = 1 } = history.stateAfter(server, event) ?? {};
  if (role !== "leader" || firstIndex === 1) return [];
  const acknowledged = acknowledgements(history, server, event);
  const behind = Array.from({ length: history.servers }, (_, follower) => {
    const known = acknowledged.get(follower);
    const index = known ?? history.stateAfter(follower, event)?.lastIndex ?? Infinity;
    const has = known === undefined ? "had entries only up to" : "had acknowledged only";
    return index < firstIndex - 1 ? [`S${follower} ${has} index ${index}`] : [];
  }).flat();
  const began = `the log of S${server} began at index ${firstIndex}, after a snapshot`;
  return behind.slice(0, 1).map((text) => `${began}, but ${text}`);
}

/** Describes the server's last log compaction, which may have discarded the wrong entries. */
function lastCompaction(history: TraceHistory, server: number, event: number): readonly string[] {
  const change = history
    .changesOf(server)
    .findLast(
      ({ entry, before, after }) => entry.event <= event && after.firstIndex > before.firstIndex,
    );
  const activity = change && activityIn(history, server, change.entry.event);
  if (change === undefined || activity === undefined) return [];
  const { firstIndex } = change.after;
  return [`the log of S${server} has begun at index ${firstIndex} since it ${activity.text}`];
}

function loweredText(before: StateDetail | undefined, after: StateDetail): string | undefined {
  return before !== undefined && after.commitIndex < before.commitIndex
    ? `had lowered its commitIndex from ${before.commitIndex} to ${after.commitIndex}`
    : undefined;
}

const isOutsideLog = (index: number, { firstIndex, lastIndex }: StateDetail) =>
  index > lastIndex || index < firstIndex - 1;

/** Describes state fields that are inconsistent with each other. */
function contradictionIn(state: StateDetail): string | undefined {
  const { commitIndex, lastApplied, firstIndex, lastIndex } = state;
  const log = lastIndex === 0 ? "its log was empty" : `its log ended at index ${lastIndex}`;
  if (commitIndex > lastIndex) return `had commitIndex ${commitIndex}, but ${log}`;
  const began = `its log began at index ${firstIndex}, after a snapshot`;
  if (lastApplied < firstIndex - 1) return `had lastApplied ${lastApplied}, but ${began}`;
  if (commitIndex < firstIndex - 1) return `had commitIndex ${commitIndex}, but ${began}`;
  if (lastApplied > lastIndex) return `had lastApplied ${lastApplied}, but ${log}`;
  return undefined;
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
