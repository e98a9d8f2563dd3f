import { termIn } from "../../invariants/facts/log.ts";
import { type Analysis, eventAt, stateOf } from "../finding.ts";
import type { TraceHistory } from "../history.ts";
import { Interval } from "../interval.ts";

/**
 * Selects what §8 requires of a server that returns a read index: it leads, it has committed an
 * entry of its own term, and it has heard from a majority after the call.
 */
export function explainStaleRead(history: TraceHistory, server: number, event: number): Analysis {
  const began = history.last("read")?.detail.began ?? event;
  const state = history.stateAfter(server, event);
  if (state === undefined && history.implied === undefined) return {};
  const isNew = state?.commitIndex && termIn(state, state.commitIndex) !== state.currentTerm;
  const clock = history.last("clock", server, event);
  return {
    facts: [
      { kind: "responders", server, interval: Interval.of(history, began, event, "success") },
      stateOf(server, "end", "role", "commitIndex", ...(isNew ? [state.commitIndex] : [])),
      ...(clock && clock.detail.rate < 1 ? [eventAt({ ...clock, server })] : []),
    ],
  };
}
