import { membersText, votersOf } from "../../invariants/facts/members.ts";
import { duration, seconds, stepAt } from "../texts.ts";
import type { Finding, Leadership, Standstill } from "./standstill.ts";

/** Time in which the tests propose several commands to each leader. */
const usualPauseMs = 3000;

/** Explains a leader that was removed, or that accepts no commands or no change of members. */
export function explainRefusedProposals(leader: Leadership, end: Standstill): Finding | undefined {
  const sentence = refusedChange(leader, end) ?? refusedCommands(leader, end);
  if (sentence === undefined) return undefined;
  return { sentence, steps: [stepAt(leader.since, `leads term ${leader.term}`)] };
}

function refusedChange({ server, term, since }: Leadership, end: Standstill): string | undefined {
  const { history, endMs, members, states } = end;
  const used = membersText(members);
  if (!votersOf(members).includes(server))
    return `S${server} still leads term ${term}, although it is not among the voters ${used}`;
  const asked = history.last("members");
  if (asked === undefined || membersText(asked.detail.wanted) === used) return undefined;
  const time = duration(endMs - Math.max(asked.atMs, since.atMs));
  const change =
    members.voterSets.length > 1 ? "left the joint configuration" : "changed the members";
  return states[server]?.lastTerm === term
    ? `S${server} leads term ${term}, but has not ${change} ${used} for ${time}`
    : `S${server} has led term ${term} for ${time} without an entry of that term in its log: ` +
        "before it has committed one, it may not change the members";
}

function refusedCommands({ server, term, since }: Leadership, { history, endMs }: Standstill) {
  // The traces of Go tests contain neither states nor commands.
  if ((history.last("command") ?? history.last("state")) === undefined) return undefined;
  const sinceMs = Math.max(history.last("command", server)?.atMs ?? 0, since.atMs);
  if (endMs - sinceMs < usualPauseMs) return undefined;
  const transfer = history.last("transfer", server);
  const earlier = transfer && transfer.event < since.event ? ", in an earlier term" : "";
  return (
    `S${server} leads term ${term}, but has accepted no command for ` +
    `${duration(endMs - sinceMs)}, since ${seconds(sinceMs)}` +
    (transfer ? `; it was asked to transfer leadership at ${seconds(transfer.atMs)}${earlier}` : "")
  );
}
