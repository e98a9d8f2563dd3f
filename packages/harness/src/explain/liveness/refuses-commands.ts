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
    steps: [leadsStep(leader)],
  };
}

function refusedChange({ server, term }: LeaderTerm, stall: Stall): string | undefined {
  const { kind, members, states } = stall;
  const leads = `S${server} leads term ${term}`;
  if (!members.all.includes(server)) return `${leads}, although it is not among ${members.text}`;
  if (kind !== "noMemberChange") return undefined;
  const hasNoEntry = (states[server]?.lastTerm ?? term) !== term;
  return hasNoEntry
    ? `${leads}, and its log has no entry of that term`
    : `${leads}, and the latest configuration still has ${members.text}`;
}

function refusedCommands({ server, term, since }: LeaderTerm, { history, endMs, kind }: Stall) {
  // The trace has no refused proposals, so only this failure shows that there were any.
  if (kind !== "noCommandAccepted") return undefined;
  const sinceMs = Math.max(history.last("command", server)?.atMs ?? 0, since.atMs);
  if (endMs - sinceMs < maxCommandGapMs) return undefined;
  return (
    `S${server} leads term ${term}, but has accepted no command for ` +
    `${duration(endMs - sinceMs)}, since ${formatSeconds(sinceMs)}`
  );
}
