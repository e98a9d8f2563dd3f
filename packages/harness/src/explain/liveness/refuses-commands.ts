import { membersText, votersOf } from "../../invariants/facts/members.ts";
import { duration, seconds, stepAt } from "../texts.ts";
import type { Finding, Leadership, Standstill } from "./standstill.ts";

/** Time in which the tests propose several commands to each leader. */
const usualPauseMs = 3000;

/**
 * Explains a lack of progress by a leader that was removed, or that accepts no commands or no
 * change of members.
 */
export function explainRefusedProposals(
  leadership: Leadership,
  standstill: Standstill,
): Finding | undefined {
  const { server, term, since } = leadership;
  const { history, endMs, members } = standstill;
  if (!votersOf(members).includes(server))
    return {
      sentence:
        `S${server} still leads term ${term}, although it is not among the voters ` +
        membersText(members),
      steps: [stepAt(since, `leads term ${term}`)],
    };
  const asked = history.entries.findLast(({ detail }) => detail?.kind === "members");
  if (
    asked?.detail?.kind === "members" &&
    membersText(asked.detail.wanted) !== membersText(members)
  )
    return refusesMembers(leadership, Math.max(asked.atMs, since.atMs), standstill);
  // The traces of Go tests contain neither states nor commands.
  const showsCommands = history.entries.some(
    ({ detail }) => detail?.kind === "command" || detail?.kind === "state",
  );
  if (!showsCommands) return undefined;
  const last = history.entries.findLast(
    ({ detail }) => detail?.kind === "command" && detail.server === server,
  );
  const sinceMs = Math.max(last?.atMs ?? 0, since.atMs);
  if (endMs - sinceMs < usualPauseMs) return undefined;
  const transfer = history.entries.findLast(
    ({ detail }) => detail?.kind === "transfer" && detail.server === server,
  );
  const earlier = transfer && transfer.event < since.event ? ", in an earlier term" : "";
  return {
    sentence:
      `S${server} leads term ${term}, but has accepted no command for ` +
      `${duration(endMs - sinceMs)}, since ${seconds(sinceMs)}` +
      (transfer
        ? `; it was asked to transfer leadership at ${seconds(transfer.atMs)}${earlier}`
        : ""),
    steps: [stepAt(since, `leads term ${term}`)],
  };
}

/** A change must wait until the leader has committed an entry of its own term. */
function refusesMembers(
  { server, term, since }: Leadership,
  sinceMs: number,
  { endMs, members, states }: Standstill,
): Finding {
  const hasOwnEntry = states[server]?.lastTerm === term;
  const time = duration(endMs - sinceMs);
  const change =
    members.voterSets.length > 1 ? "left the joint configuration" : "changed the members";
  return {
    sentence: hasOwnEntry
      ? `S${server} leads term ${term}, but has not ${change} ${membersText(members)} for ${time}`
      : `S${server} has led term ${term} for ${time} without an entry of that term in its log: ` +
        "before it has committed one, it may not change the members",
    steps: [stepAt(since, `leads term ${term}`)],
  };
}
