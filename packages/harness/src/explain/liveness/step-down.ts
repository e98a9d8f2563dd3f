import { sets } from "../../failure/action.ts";
import { formatSeconds } from "../../failure/wording.ts";
import { whenText } from "../activity.ts";
import { stepAt } from "../texts.ts";
import type { Finding, Stall } from "./stall.ts";

/**
 * Explains leaders that step down within their own term. Figure 2 has no such rule, and extensions
 * such as CheckQuorum or the removal of a leader would not repeatedly apply to an available leader.
 */
export function explainStepDown(stall: Stall): Finding | undefined {
  const { history, available, startMs } = stall;
  const stepDowns = available
    .flatMap((server) => history.changesOf(server))
    .filter(
      ({ before, after, hasRestarted, entry }) =>
        entry.atMs >= startMs &&
        !hasRestarted &&
        before.role === "leader" &&
        after.role !== "leader" &&
        after.currentTerm === before.currentTerm,
    )
    .toSorted((a, b) => a.entry.event - b.entry.event);
  const last = stepDowns.at(-1);
  if (last === undefined) return undefined;
  const { server, event, atMs } = last.entry;
  const term = last.after.currentTerm;
  // A single step-down explains the stall only if no other leader was elected afterwards.
  const hasSuccessor = stall.leaderships.some((other) => other.term > term);
  if (stepDowns.length < 2 && hasSuccessor) return undefined;
  return {
    sentence:
      `S${server}, the leader of term ${term}, stepped down at ` +
      `${formatSeconds(atMs)}, and stayed in that term`,
    facts: stepDowns.length < 2 ? [] : [`leaders did so ${stepDowns.length} times`],
    steps: [stepAt(last.entry, `stepped down${whenText(history, server, event)}`, sets("role"))],
  };
}
