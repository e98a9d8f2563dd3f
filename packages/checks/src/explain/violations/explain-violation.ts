import { invariantOf, type SymptomKind, type ThrownFailure } from "@raft-stress/results";
import { type Analysis, type EventFinding, eventsAt, lastChange } from "../finding.ts";
import type { TraceHistory } from "../history.ts";
import { impliedLogs } from "../implied-logs.ts";
import { replyBefore } from "../replication-calls.ts";
import { explainCommitIndex } from "./commits.ts";
import { explainDeliveries } from "./deliveries.ts";
import { electionOf } from "./elections.ts";
import { explainError } from "./errors.ts";
import { lossAt, slowHandler, wrongAcceptances, wrongRequest } from "./logs.ts";
import { explainStaleRead } from "./reads.ts";
import {
  incompleteWrite,
  interruptedWrite,
  lastSave,
  lostWrite,
  restartedWith,
  restartLosses,
  snapshotLoad,
} from "./restarts.ts";
import { lastCompaction, snapshotRollback, unappliedSnapshot, wrongSnapshot } from "./snapshots.ts";
import { explainTraffic } from "./traffic.ts";
import { explainVote } from "./votes.ts";

/** `server` is the one that the failure is about, or -1, and `event` is the failing one. */
type Explain = (
  history: TraceHistory,
  server: number,
  event: number,
  failure: ThrownFailure,
) => Analysis;

/** Returns the events of the failed check that belong to a server, the latest first. */
function evidenceOf(failure: ThrownFailure) {
  return (invariantOf(failure)?.evidence ?? [])
    .toReversed()
    .flatMap(({ server, event }) => (server === undefined ? [] : { server, event }));
}

function serversOf(failure: ThrownFailure): readonly number[] {
  const involved = [...evidenceOf(failure), failure.context];
  return [...new Set(involved.flatMap(({ server }) => server ?? []))];
}

/** Selects the events that may have made the logs of the failure's servers wrong. */
function logCorruption(history: TraceHistory, failure: ThrownFailure): readonly EventFinding[] {
  return [
    ...history.calls.flatMap((call) => wrongRequest(history, call)),
    ...serversOf(failure).flatMap((server) => [
      ...wrongAcceptances(history, server, failure.context.event),
      ...restartLosses(history, server, failure.context.event),
    ]),
  ];
}

const byElections: Explain = (history, _, __, failure) => {
  const { kind, term } = failure.symptom!;
  const isQuorum = kind === "electionQuorum";
  const leaders = evidenceOf(failure)
    .filter(({ server }) => !isQuorum || server === failure.context.server)
    .filter(({ server }, i, all) => all.findIndex((each) => each.server === server) === i);
  const elections = leaders.map(({ server, event }) => electionOf(history, server, event, term));
  // A server that has stepped down may still send a leader's messages.
  const stepDowns = leaders
    .filter(({ server, event }) => history.stateAfter(server, event)?.role === "follower")
    .flatMap(({ server, event }) => lastChange(history, server, "role", event));
  return {
    suspects: elections.flatMap(({ suspects = [] }) => suspects),
    // The sentence of Election Quorum has the votes already.
    facts: [...stepDowns, ...elections.flatMap(({ facts = [] }) => facts)].filter(
      ({ kind }) => !isQuorum || kind !== "votes",
    ),
  };
};

const byVotes: Explain = (history, server, event, { symptom }) => {
  const { kind, term } = symptom!;
  const suspects = kind === "oneVote" ? restartLosses(history, server, event, term) : [];
  const facts =
    kind === "stableStorage"
      ? [...lostWrite(history, server, event), ...lastSave(history, server, event)]
      : suspects.slice(0, 1);
  return explainVote(history, server, symptom!) ?? { suspects, facts };
};

const byRequests: Explain = (history, _, event, failure) => {
  const suspects = logCorruption(history, failure);
  // The nextIndex of a wrong request comes from an earlier reply.
  const isSent = failure.symptom!.kind === "sentEntries";
  const requests = history.calls.filter(({ sent }) => isSent && sent.event === event);
  return {
    suspects,
    facts: suspects.filter(({ entry }) => entry.event === event).slice(0, 1),
    decisions: eventsAt(
      requests.map((call) => replyBefore(history, call)?.reply),
      "reply",
    ),
  };
};

/** Explains a change of state that is itself the violation by what the server was doing. */
const byActivity: Explain = (_, server, event) => ({
  facts: [{ kind: "activity", server, event }],
});

const byLogChange: Explain = (history, server, event, failure) => {
  const facts = lossAt(history, server, event);
  const suspects = serversOf(failure).flatMap((each) => wrongAcceptances(history, each, event));
  const change = facts[0] ?? { kind: "activity", server, event };
  return { suspects, facts: [change, ...restartedWith(history, server, event)] };
};

const byCommits: Explain = (history, server, event, failure) => {
  const { kind, index } = failure.symptom!;
  if (index === undefined) return {};
  const commits = evidenceOf(failure).flatMap(
    (it) => explainCommitIndex(history, it.server, index, it.event) ?? [],
  );
  // A leader may lack a committed entry because it was elected without a majority.
  const election = kind === "leaderCompleteness" ? electionOf(history, server, event) : {};
  const suspects = [election, ...commits].flatMap(({ suspects = [] }) => suspects);
  return {
    suspects: [...suspects, ...logCorruption(history, failure)],
    facts: [...(election.facts ?? []), ...(commits[0]?.facts ?? [])],
    decisions: commits[0]?.decisions ?? [],
  };
};

const byApplies: Explain = (history, server, event, failure) => {
  const found = byCommits(history, server, event, failure);
  const installs = unappliedSnapshot(history, serversOf(failure)[0] ?? server, event);
  return { ...found, decisions: [...(found.decisions ?? []), ...installs] };
};

const byTraffic: Explain = (history, _, __, failure) => explainTraffic(history, failure);

const byDeliveries: Explain = (history, server, event, failure) =>
  explainDeliveries(history, serversOf(failure)[0] ?? server, event);

const explainers: Readonly<Partial<Record<SymptomKind, Explain>>> = {
  electionSafety: byElections,
  electionQuorum: byElections,
  oneVote: byVotes,
  writeAhead: byVotes,
  stableStorage: byVotes,
  logMatching: byRequests,
  entryOrigin: byRequests,
  logTerms: byRequests,
  sentEntries: byRequests,
  acknowledgedEntries: byLogChange,
  monotoneCommit: byLogChange,
  leaderAppendOnly: byActivity,
  logTruncation: byActivity,
  monotoneTerm: byActivity,
  snapshotConsistency: (history, server, event) => ({
    facts: [{ kind: "activity", server, event }, ...snapshotLoad(history, server, event)],
  }),
  logMembers: byActivity,
  commitBeforeApply: (history, server, event) => ({ facts: restartedWith(history, server, event) }),
  endlessEvents: byActivity,
  commitRule: byCommits,
  durableQuorum: byCommits,
  leaderCompleteness: byCommits,
  stateMachineSafety: byApplies,
  differentCommands: byApplies,
  eventStorm: byTraffic,
  stateTooLarge: (history, server, event) => ({ facts: lastCompaction(history, server, event) }),
  staleRead: explainStaleRead,
  applyOrder: byDeliveries,
  appliedOutOfOrder: byDeliveries,
};

const diskSymptoms: readonly unknown[] = ["writeAhead", "durableQuorum", "snapshotConsistency"];

/**
 * Selects the steps that may have led to a violation. Returns undefined for a failure that is no
 * violation and has no rule.
 */
export function explainViolation(
  failure: ThrownFailure,
  history: TraceHistory,
): Required<Analysis> | undefined {
  const { symptom, aspect, context } = failure;
  const kind = symptom?.kind;
  const hasStack = failure.kind === "error" && failure.stack !== undefined;
  const fallback = aspect === "economy" ? byTraffic : hasStack ? explainError : undefined;
  const explain = (kind && explainers[kind]) ?? fallback;
  if (failure.kind !== "invariant" && explain === undefined) return undefined;
  const server = context.server ?? symptom?.server ?? -1;
  const at = [history, server, context.event] as const;
  const { suspects = [], facts = [], decisions = [] } = explain?.(...at, failure) ?? {};
  // These errors corrupt a server so badly that almost any invariant may be the first to fail.
  const earlier = aspect === "economy" ? [] : [...snapshotRollback(...at), ...wrongSnapshot(...at)];
  const isAboutLogs =
    [byCommits, byApplies, explainError].some((it) => it === explain) || kind === "logMatching";
  // For this invariant, an earlier anomaly of the same kind is a hint, but not the cause.
  const isHint = kind === "commitBeforeApply";
  const implied = (impliedLogs(history)?.anomalies ?? []).filter(({ isSymptom, entry }) =>
    kind === "stableStorage" ? !isSymptom && entry.server === server : isAboutLogs || isHint,
  );
  const causes = implied.filter(({ isSymptom }) => !isSymptom);
  return {
    decisions,
    suspects: [...earlier, ...suspects, ...(isHint ? [] : causes)],
    facts: [
      ...earlier,
      ...interruptedWrite(...at),
      ...slowHandler(...at),
      ...facts,
      ...(diskSymptoms.includes(kind) ? incompleteWrite(...at) : []),
      ...(causes.length > 0 ? causes : implied).slice(0, 1),
    ],
  };
}
