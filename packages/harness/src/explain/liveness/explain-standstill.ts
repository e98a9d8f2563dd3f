import type { SymptomKind } from "../../symptom.ts";
import { withRival } from "../clues.ts";
import { stepsIn, textOf } from "../draft.ts";
import type { Explanation } from "../explanation.ts";
import type { History } from "../history.ts";
import { lastWrites } from "../last-writes.ts";
import { numberOf, type PacketEntry } from "../packets.ts";
import type { WriteLog } from "../variables.ts";
import { openWrite } from "../writes.ts";
import { explainAbdication } from "./abdication.ts";
import { explainCommit } from "./commit.ts";
import { explainDeposed, explainRemovedCandidate } from "./deposed.ts";
import { stateFacts } from "./exchanges.ts";
import { explainIgnoredTerms } from "./ignored-terms.ts";
import { explainLoneLeader } from "./lone-leader.ts";
import { explainNoLeader, lostElection } from "./no-leader.ts";
import { explainRefusedProposals } from "./refuses-commands.ts";
import { explainReplication } from "./replication.ts";
import { type Finding, type Leadership, readStandstill, type Standstill } from "./standstill.ts";
import { explainWaiting } from "./waiting.ts";

/**
 * Derives from a trace at level `trace` why the run made no progress. Returns undefined if the
 * trace does not show it, for example if the Raft uses other messages than those of Figure 2.
 */
export function explainStandstill(
  history: History,
  kind: SymptomKind | undefined,
  variables?: WriteLog,
): Explanation | undefined {
  const standstill = readStandstill(history, kind);
  const found = findingOf(standstill);
  if (found === undefined) return undefined;
  const { sentence, idle, stalled, doubts = [], steps = [] } = found;
  // The first fact says which value is wrong.
  const written = lastWrites(history, variables, doubts);
  const facts = withRival(found.facts ?? [], variables).toSpliced(1, 0, ...written);
  const told = stepsIn(facts);
  const others = steps.filter(({ event }) => !told.some((step) => step.event === event));
  const inOrder = [...others, ...told].toSorted((a, b) => a.event - b.event);
  const writes = standstill.running.flatMap((server) => openWrite(history, server, Infinity));
  const rejected = writes.filter(({ isRejected }) => isRejected);
  // The rejected write of the server that the sentence is about may be why it has stopped.
  const own = rejected.find(({ server }) => server === idle);
  return {
    sentence: own?.text ?? sentence,
    facts: [
      ...(own ? [sentence] : []),
      ...facts.map(textOf),
      ...rejected.filter((write) => write !== own).map(({ text }) => text),
    ],
    steps: inOrder.slice(0, maxSteps),
    ...(stalled && { stalled }),
  };
}

function findingOf(standstill: Standstill): Finding | undefined {
  const { kind } = standstill;
  // In these cases elections and logs were in order, and the test waited for something else.
  if (kind === "noRead") return undefined;
  const leader = lastLeader(standstill);
  const isAboutVotes = leader === undefined || kind === "noTransfer";
  const unclear = explainUnclear(standstill, isAboutVotes);
  if (unclear !== undefined) return explainWaiting(standstill) ?? unclear;
  if (kind === "noTransfer") return lostElection(standstill);
  if (kind === "noStepDown") return explainIgnoredTerms(standstill);
  const refused = leader && explainRefusedProposals(leader, standstill);
  if (refused && kind === "noCommandAccepted") return refused;
  return (
    explainWaiting(standstill) ??
    (unclearIn(standstill, false).length === 0 ? explainLoneLeader(standstill) : undefined) ??
    explainRemovedCandidate(standstill) ??
    (leader && explainReplication(leader, standstill)) ??
    explainAbdication(standstill) ??
    explainDeposed(standstill) ??
    explainIgnoredTerms(standstill) ??
    (leader ? (explainCommit(leader, standstill) ?? refused) : explainNoLeader(standstill))
  );
}

/** Returns the unreadable messages, and the unmatched replies to votes or to other requests. */
function unclearIn({ history, startMs }: Standstill, ofVotes: boolean): PacketEntry[] {
  return history.unclear.filter(
    ({ atMs, detail }) =>
      atMs >= startMs &&
      (detail.readAs === "unreadable" || "voteGranted" in detail.fields === ofVotes),
  );
}

/**
 * The other findings rest on messages that were not sent, so all messages of their kind must be
 * known: the votes if an election has failed, and otherwise the replies to the leader.
 */
function explainUnclear(standstill: Standstill, isAboutVotes: boolean): Finding | undefined {
  const unclear = unclearIn(standstill, isAboutVotes);
  if (unclear.length === 0) return undefined;
  const unreadable = unclear.find(({ detail }) => detail.readAs === "unreadable");
  const { server, event, text } = unreadable ?? unclear[0]!;
  return {
    sentence: unreadable
      ? "the cause is unknown, because some messages could not be read: add toRaftMessage()"
      : "the cause is unknown, because some replies fit several requests: give them a requestId",
    facts: [`for example #${event}: S${server} ${text}`, ...stateFacts(standstill)],
  };
}

const maxSteps = 12;

/** Leaders send heartbeats more often than this. */
const longestHeartbeatMs = 1000;

/**
 * Returns the running server that leads the highest term at the end. Without inspect(), a server
 * leads a term if its latest request is recent and of that term.
 */
function lastLeader(standstill: Standstill): Leadership | undefined {
  const { leaderships, running, calls, endMs } = standstill;
  const leads = ({ server, term }: Leadership): boolean => {
    const state = standstill.states[server];
    if (state !== undefined) return state.role === "leader" && state.currentTerm === term;
    const latest = calls.findLast(({ from, kind }) => from === server && kind !== undefined);
    return (
      latest !== undefined &&
      endMs - latest.sent.atMs < longestHeartbeatMs &&
      numberOf(latest.sent, "term") === term
    );
  };
  return leaderships
    .filter((leadership) => running.includes(leadership.server) && leads(leadership))
    .toSorted((a, b) => a.term - b.term)
    .at(-1);
}
