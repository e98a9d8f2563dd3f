import { sets } from "../../failure/action.ts";
import { formatSeconds } from "../../failure/wording.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { activityIn } from "../activity.ts";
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
  const answers = stall.calls.flatMap(({ from, to, reply }) =>
    from === server && reply && reply.event <= event && atMs - reply.atMs < 200 ? [to] : [],
  );
  const responders = [...new Set(answers)].toSorted((a, b) => a - b);
  const count = stall.members.count([server, ...responders]);
  const activity = activityIn(history, server, event);
  return {
    sentence:
      `S${server}, the leader of term ${term}, stepped down at ` +
      `${formatSeconds(atMs)}, and stayed in that term`,
    facts: [
      ...(activity === undefined ? [] : [`this happened when S${server} ${activity.text}`]),
      ...(responders.length === 0
        ? []
        : [
            `${serverNames(responders)} had answered it in the last 200 ms; ` +
              `including itself, that is ${count}`,
          ]),
      ...(stepDowns.length < 2
        ? []
        : [`leaders stepped down in their own term ${stepDowns.length} times`]),
    ],
    steps: [stepAt(last.entry, `stepped down in term ${term}`, sets("role"))],
  };
}
