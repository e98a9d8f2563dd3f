// Follows the roles, terms, logs and commit indices of a library's servers.

import type { RaftEvent } from "@raft-stress/go/raft";
import type { StatePart } from "@raft-stress/results";
import type { FinalRaftState, RaftStates, StateChange } from "../progress/states.ts";
import type { ReportedEvent } from "./translation.ts";

export function statesOf(byNumber: ReadonlyMap<number, ReportedEvent>): RaftStates {
  const latest = new Map<number, FinalRaftState>();
  const changes: StateChange[] = [];
  for (const [number, { event, report }] of byNumber) {
    const before = latest.get(event.server);
    const after = stateAfter(event, before);
    if (after === undefined || after === before) continue;
    latest.set(event.server, after);
    const { server, role, term } = after;
    const isStart = event.type === "started";
    const parts = isStart ? [] : changedParts(event, before!, after);
    changes.push({ event: number, atMs: report.atMs, server, role, term, parts, isStart });
  }
  return { changes, final: [...latest.values()], hasMessages: true };
}

function stateAfter(event: RaftEvent, state: FinalRaftState | undefined) {
  if (event.type === "started") {
    const { term, snapshot, entries } = event.state!;
    const log = { commitIndex: snapshot.index, lastIndex: snapshot.index + entries.length };
    return { server: event.server, role: "follower" as const, term, ...log };
  }
  if (state === undefined) return undefined;
  switch (event.type) {
    case "role":
      return { ...state, role: event.role, term: event.term };
    case "committed":
      return { ...state, commitIndex: event.index };
    case "log":
      return { ...state, lastIndex: event.from + event.entries.length - 1 };
    case "snapshot":
      // A snapshot from the leader replaces the log, and its entries are committed.
      if (event.index <= state.commitIndex) return state;
      return {
        ...state,
        commitIndex: event.index,
        lastIndex: Math.max(event.index, state.lastIndex!),
      };
    default:
      return state;
  }
}

function changedParts({ type }: RaftEvent, before: FinalRaftState, after: FinalRaftState) {
  const parts: StatePart[] = [];
  if (before.role !== after.role) parts.push("role");
  if (before.term !== after.term) parts.push("currentTerm");
  if (type === "log" || before.lastIndex !== after.lastIndex) parts.push("log");
  if (before.commitIndex !== after.commitIndex) parts.push("commitIndex");
  return parts;
}
