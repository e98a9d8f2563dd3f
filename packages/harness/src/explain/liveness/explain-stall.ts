import type { SymptomKind } from "../../failure/symptom.ts";
import type { TraceHistory } from "../history.ts";
import { recordedInterval } from "../interval.ts";
import { numberOf, type PacketEntry } from "../packets.ts";
import { incompleteWrite } from "../writes.ts";
import { explainCommit } from "./commit.ts";
import { explainDeposed, explainRemovedCandidate } from "./deposed.ts";
import { explainIgnoredTerms, explainOldLeader } from "./ignored-terms.ts";
import { explainLoneLeader } from "./lone-leader.ts";
import { explainLostElection, explainNoLeader } from "./no-leader.ts";
import { explainRefusedProposals } from "./refuses-commands.ts";
import { explainReplication } from "./replication.ts";
import { type Finding, type LeaderTerm, readStall, type Stall } from "./stall.ts";
import { explainStepDown } from "./step-down.ts";
import { explainWaiting } from "./waiting.ts";

/**
 * Derives from a trace at level `trace` why the run made no progress. Returns undefined if the
 * trace does not show it, for example if the Raft uses other messages than those of Figure 2.
 */
export function explainStall(
  history: TraceHistory,
  kind: SymptomKind | undefined,
): Finding | undefined {
  // The rules count what the servers have done since they started.
  const senders = new Set(
    history.calls.flatMap((call) => (call.kind === undefined ? [] : call.from)),
  );
  const from = Math.min(...Array.from(senders, (server) => history.bootOf(server, Infinity)));
  if (recordedInterval(history, { from, to: Infinity }) === undefined) return undefined;
  const stall = readStall(history, kind);
  const found = findingOf(stall);
  const rejected = stall.running
    .flatMap((server) => incompleteWrite(history, server, Infinity))
    .flatMap(({ isRejected, text }) => (isRejected ? text : []));
  return found && { ...found, facts: [...rejected, ...(found.facts ?? [])] };
}

function findingOf(stall: Stall): Finding | undefined {
  const { kind } = stall;
  // In these cases elections and replication worked, and the test was waiting for something else.
  if (kind === "noRead") return undefined;
  // So soon after a fault, a correct Raft may not have recovered either.
  const isTooSoon = stall.endMs - stall.startMs < maxHeartbeatMs;
  if (isTooSoon && (kind === undefined || kind === "eventStorm")) return undefined;
  const leader = lastLeader(stall);
  const isAboutVotes = leader === undefined || kind === "noTransfer";
  const unclear = explainUnclear(stall, isAboutVotes);
  if (unclear !== undefined) return explainWaiting(stall) ?? unclear;
  if (kind === "noTransfer") return explainLostElection(stall);
  if (kind === "noStepDown")
    return explainIgnoredTerms(stall) ?? (leader && explainOldLeader(leader, stall));
  const refused = leader && explainRefusedProposals(leader, stall);
  if (refused && kind === "noCommandAccepted") return explainWaiting(stall) ?? refused;
  return (
    explainWaiting(stall) ??
    (unclearMessages(stall, false).length === 0 ? explainLoneLeader(stall) : undefined) ??
    explainRemovedCandidate(stall) ??
    (leader && explainReplication(leader, stall)) ??
    explainStepDown(stall) ??
    explainDeposed(stall) ??
    explainIgnoredTerms(stall) ??
    (leader ? (explainCommit(leader, stall) ?? refused) : explainNoLeader(stall))
  );
}

/**
 * Returns the unreadable messages and the unmatched replies, either to votes (`ofVotes`) or to
 * other requests.
 */
function unclearMessages({ history, startMs }: Stall, ofVotes: boolean): PacketEntry[] {
  return history.unclear.filter(
    ({ atMs, detail }) =>
      atMs >= startMs &&
      (detail.readAs === "unreadable" || "voteGranted" in detail.fields === ofVotes),
  );
}

/**
 * Reports that the cause is unknown if some relevant messages could not be interpreted. The other
 * explanations reason about messages that were not sent, so they need every vote if an election
 * failed, and otherwise every reply to the leader.
 */
function explainUnclear(stall: Stall, isAboutVotes: boolean): Finding | undefined {
  const unclear = unclearMessages(stall, isAboutVotes);
  if (unclear.length === 0) return undefined;
  const unreadable = unclear.find(({ detail }) => detail.readAs === "unreadable");
  const { server, event, text } = unreadable ?? unclear[0]!;
  return {
    sentence: unreadable
      ? "the cause is unknown, because some messages could not be read: add toRaftMessage()"
      : "the cause is unknown, because some replies fit several requests: give them a requestId",
    facts: [`for example #${event}: S${server} ${text}`],
  };
}

/** Leaders send heartbeats more often than this. */
const maxHeartbeatMs = 1000;

/**
 * Returns the running server that leads the highest term at the end. Without inspect(), a server
 * leads a term if its latest request is recent and of that term.
 */
function lastLeader(stall: Stall): LeaderTerm | undefined {
  const { leaderships, running, calls, endMs } = stall;
  const leads = ({ server, term }: LeaderTerm): boolean => {
    const state = stall.states[server];
    if (state !== undefined) return state.role === "leader" && state.currentTerm === term;
    const latest = calls.findLast(({ from, kind }) => from === server && kind !== undefined);
    return (
      latest !== undefined &&
      endMs - latest.sent.atMs < maxHeartbeatMs &&
      numberOf(latest.sent, "term") === term
    );
  };
  return leaderships
    .filter((leadership) => running.includes(leadership.server) && leads(leadership))
    .toSorted((a, b) => a.term - b.term)
    .at(-1);
}
