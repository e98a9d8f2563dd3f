import { formatSeconds } from "../../failure/wording.ts";
import { duration } from "../texts.ts";
import { type Finding, type LeaderTerm, leadsStep, type Stall } from "./stall.ts";

/** The tests propose several commands to each leader within this time. */
const maxCommandGapMs = 3000;

/** Explains a leader that was removed, or that accepts no commands or no membership change. */
export function explainRefusedProposals(leader: LeaderTerm, stall: Stall): Finding | undefined {
  const sentence = refusedChange(leader, stall) ?? refusedCommands(leader, stall);
  if (sentence === undefined) return undefined;
  return {
    sentence,
    idle: leader.server,
    steps: [leadsStep(leader)],
  };
}

function refusedChange({ server, term }: LeaderTerm, stall: Stall): string | undefined {
  const { kind, members, states } = stall;
  const leads = `S${server} leads term ${term}`;
  if (!members.all.includes(server)) return `${leads}, although it is not among ${members.text}`;
  if (kind !== "noMemberChange") return undefined;
  return states[server]?.lastTerm === term
    ? `${leads}, but does not complete a membership change: it still uses ${members.text}`
    : `${leads} without an entry of that term: it must commit one before a membership change`;
}

function refusedCommands({ server, term, since }: LeaderTerm, { history, endMs, kind }: Stall) {
  // Some tests propose nothing, and the traces of Go tests contain no commands.
  if (kind !== "noCommandAccepted" && history.last("command") === undefined) return undefined;
  const sinceMs = Math.max(history.last("command", server)?.atMs ?? 0, since.atMs);
  if (endMs - sinceMs < maxCommandGapMs) return undefined;
  return (
    `S${server} leads term ${term}, but has accepted no command for ` +
    `${duration(endMs - sinceMs)}, since ${formatSeconds(sinceMs)}`
  );
}
