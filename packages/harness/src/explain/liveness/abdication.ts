import { sets } from "../../action.ts";
import { serverNames } from "../../sim/sim-event.ts";
import { occasionOf } from "../occasion.ts";
import { seconds, stepAt } from "../texts.ts";
import type { Finding, Standstill } from "./standstill.ts";

/**
 * Explains leaders that step down in their own term. Figure 2 has no such rule, and the rules of
 * later work, such as a lost majority or a removal, do not apply to an available leader again and
 * again.
 */
export function explainAbdication(standstill: Standstill): Finding | undefined {
  const { history, available, startMs } = standstill;
  const abdications = available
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
  const last = abdications.at(-1);
  if (last === undefined) return undefined;
  const { server, event, atMs } = last.entry;
  const term = last.after.currentTerm;
  // With one change only, another leader must not have followed.
  const hasSuccessor = standstill.leaderships.some((other) => other.term > term);
  if (abdications.length < 2 && hasSuccessor) return undefined;
  const answers = standstill.calls.flatMap(({ from, to, reply }) =>
    from === server && reply && reply.event <= event && atMs - reply.atMs < 200 ? [to] : [],
  );
  const heard = [...new Set(answers)].toSorted((a, b) => a - b);
  const count = standstill.members.count([server, ...heard]);
  const occasion = occasionOf(history, server, event);
  return {
    sentence:
      `S${server}, the leader of term ${term}, stepped down at ${seconds(atMs)}, although it ` +
      "knew of no later term",
    facts: [
      ...(occasion === undefined ? [] : [`this happened when S${server} ${occasion.text}`]),
      ...(heard.length === 0
        ? []
        : [
            `${serverNames(heard)} had answered it in the last 200 ms; including itself, that is ` +
              `${count}`,
          ]),
      ...(abdications.length < 2
        ? []
        : [`leaders stepped down in their own term ${abdications.length} times`]),
    ],
    steps: [stepAt(last.entry, `stepped down in term ${term}`, sets("role"))],
  };
}
