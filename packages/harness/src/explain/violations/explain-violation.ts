import type { Evidence } from "../../failure/evidence.ts";
import type { Failure } from "../../failure/run-failure.ts";
import type { SymptomKind, SymptomValues } from "../../failure/symptom.ts";
import { activityIn, lastChange } from "../activity.ts";
import type { Additions, Draft, Observation, Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { incompleteWrite } from "../writes.ts";
import { explainCommitIndex } from "./commits.ts";
import { explainDeliveries } from "./deliveries.ts";
import { earlierVotes, electionOf, votesText } from "./elections.ts";
import { explainError, lastSave } from "./errors.ts";
import { interruptedWrite } from "./files.ts";
import { lossAt, wrongAcceptances, wrongRequests } from "./logs.ts";
import { staleRead } from "./reads.ts";
import { restartedWith } from "./restarts.ts";
import { slowHandler } from "./slow-handlers.ts";
import { findSnapshotRollback, missedCompaction, wrongSnapshots } from "./snapshots.ts";
import { explainTraffic } from "./traffic.ts";
import { requestWithoutVote, restartLosses, voteChanges } from "./votes.ts";

/** The input of an explainer. */
interface ViolationContext {
  readonly history: TraceHistory;
  readonly failure: Failure;
  readonly symptom: SymptomValues & { readonly kind?: SymptomKind };
  /** The server that the failure is about; -1 for none. */
  readonly server: number;
  /**
   * Test events have no server, so they are attributed to the server of the latest event that has
   * one.
   */
  readonly evidence: readonly (Evidence & { readonly server: number })[];
  /** The servers mentioned in the evidence, most recent event first. */
  readonly servers: readonly number[];
}

type Explain = (context: ViolationContext) => Additions;

const explainExcessTraffic: Explain = ({ history, failure }) => explainTraffic(history, failure);
const explainThrownError: Explain = ({ history, failure }) => explainError(failure, history) ?? {};

const explainers: Readonly<Partial<Record<SymptomKind, Explain>>> = {
  electionSafety: explainElection,
  electionQuorum: explainElection,
  oneVote: (context) => explainVote(context) ?? explainRestarts(context),
  logMatching: explainLogMismatch,
  entryOrigin: explainLogMismatch,
  logTerms: explainLogMismatch,
  sentEntries: explainLogMismatch,
  acknowledgedEntries: explainLogChange,
  leaderAppendOnly: explainByActivity,
  logTruncation: explainByActivity,
  writeAhead: (context) => explainVote(context) ?? {},
  stableStorage: (context) => explainVote(context) ?? fromFacts(lastSave)(context),
  monotoneTerm: explainByActivity,
  monotoneCommit: explainLogChange,
  snapshotConsistency: explainByActivity,
  logMembers: explainByActivity,
  commitRule: explainWrongCommit,
  commitBeforeApply: explainByActivity,
  durableQuorum: explainWrongCommit,
  leaderCompleteness: explainWrongCommit,
  stateMachineSafety: explainWrongCommit,
  differentCommands: explainWrongCommit,
  eventStorm: explainExcessTraffic,
  endlessEvents: explainByActivity,
  stateTooLarge: fromFacts(missedCompaction),
  staleRead: fromFacts(staleRead),
  applyOrder: explainDeliveries,
  appliedOutOfOrder: explainDeliveries,
};

const diskSymptoms: readonly (SymptomKind | undefined)[] = [
  "writeAhead",
  "durableQuorum",
  "snapshotConsistency",
];

/** Creates an explainer that lists facts about the failing server. */
function fromFacts(
  factsOf: (history: TraceHistory, server: number, event: number) => readonly Observation[],
) {
  return ({ history, server, failure }: ViolationContext) => ({
    observations: factsOf(history, server, failure.event),
  });
}

/**
 * Explains a violation using the contradicting events and the steps that may have corrupted the
 * state. Returns undefined for failures that are neither a violation nor a known cause.
 */
export function explainViolation(failure: Failure, history: TraceHistory): Draft | undefined {
  const { property, cause: title, reason, evidence = [], event, atMs, server } = failure;
  const symptom: ViolationContext["symptom"] = failure.symptom ?? {};
  const { kind } = symptom;
  const explain =
    (kind && explainers[kind]) ??
    (failure.aspect === "economy"
      ? explainExcessTraffic
      : failure.stack === undefined
        ? undefined
        : explainThrownError);
  if (property === undefined && explain === undefined) return undefined;
  const [sentence = "", ...remarks] = failure.statements ?? [
    reason.replace(`${property ?? title}: `, ""),
  ];
  const latestFirst = evidence.toReversed().map((seen) => seen.server);
  const servers = [...new Set([...latestFirst, server])].filter((each) => each !== undefined);
  const subject = server ?? symptom.server ?? -1;
  const found: Additions | undefined = explain?.({
    history,
    failure,
    symptom,
    server: subject,
    evidence: evidence.map((seen) => ({ ...seen, server: seen.server ?? servers[0] ?? -1 })),
    servers,
  });
  // These errors corrupt a server so badly that almost any invariant may be the first to fail.
  const earlier =
    failure.aspect === "economy"
      ? []
      : [
          ...[findSnapshotRollback(history, subject, event) ?? []].flat(),
          ...wrongSnapshots(history, subject, event).slice(0, 1),
        ];
  const isAboutLogs =
    explain === explainWrongCommit || explain === explainThrownError || kind === "logMatching";
  // For this invariant, an earlier anomaly of the same kind is a hint, but not the cause.
  const isCommitBeforeApply = kind === "commitBeforeApply";
  const implied = (history.implied?.anomalies ?? []).filter(({ isSymptom, server }) =>
    kind === "stableStorage"
      ? !isSymptom && server === subject
      : isAboutLogs || isCommitBeforeApply,
  );
  const causes = implied.filter(({ isSymptom }) => !isSymptom);
  const failureEvent = {
    event,
    atMs,
    text: sentence,
    ...(server !== undefined && { server }),
  };
  return {
    violation: sentence,
    remarks,
    facts: [],
    steps: evidence.length === 0 ? [failureEvent] : evidence,
    ...found,
    suspects: [...earlier, ...(found?.suspects ?? []), ...(isCommitBeforeApply ? [] : causes)],
    observations: [
      ...earlier,
      ...interruptedWrite(history, subject, event),
      ...slowHandler(history, subject, event),
      ...(found?.observations ?? []),
      ...(diskSymptoms.includes(kind)
        ? incompleteWrite(history, subject, event).map(({ text }) => text)
        : []),
      ...(causes.length > 0 ? causes : implied).slice(0, 1).map(({ text }) => text),
    ],
  };
}

function explainElection({ history, failure, symptom, evidence }: ViolationContext): Additions {
  const term = symptom.term!;
  const isQuorum = symptom.kind === "electionQuorum";
  const ofTerm = evidence
    .filter(({ server }) => !isQuorum || server === failure.server)
    .toReversed()
    .flatMap(({ server, event }) => electionOf(history, server, event, term) ?? [])
    .filter((each) => each.term === term)
    .filter(({ server }, i, all) => all.findIndex((each) => each.server === server) === i);
  // A server that is not a leader may still send a leader's messages.
  const { server, event } = evidence.at(-1)!;
  const isFollower = !isQuorum && history.stateAfter(server, event)?.role === "follower";
  return {
    suspects: ofTerm.flatMap(({ suspects }) => suspects),
    observations: [
      ...ofTerm.flatMap(({ observations }) => observations),
      ...(isFollower ? lastChange(history, server, "role", event) : []),
    ],
    facts: [
      ...(isQuorum ? [] : ofTerm.map(votesText)),
      ...ofTerm.flatMap((each) => earlierVotes(history, each)),
    ],
  };
}

/**
 * Explains a RequestVote that counts as a vote which its sender did not record, or a vote that was
 * cleared in memory. Neither is a storage problem.
 */
function explainVote({
  history,
  failure,
  server,
  symptom,
}: ViolationContext): Additions | undefined {
  const { term, votes = [] } = symptom;
  if (term === undefined) return undefined;
  const remark = "a RequestVote counts as the vote of its sender for itself";
  if (history.changesOf(server).length === 0 && votes[1] === server)
    return { observations: [remark] };
  const request = requestWithoutVote(history, server, failure.event, term);
  if (request !== undefined && votes.includes(server)) return { observations: [remark, request] };
  const changes = voteChanges(history, server, failure.event, term);
  return changes.length === 0 ? undefined : { suspects: changes, observations: changes.slice(-1) };
}

function explainRestarts({ history, failure, server, symptom }: ViolationContext): Additions {
  const losses = restartLosses(history, server, failure.event, symptom.term);
  return { suspects: losses, observations: losses.slice(0, 1) };
}

function explainLogMismatch({ history, failure: { event }, servers }: ViolationContext) {
  const suspects = [
    ...wrongRequests(history, event),
    ...findLogCorruption(history, servers, event),
  ];
  return { suspects, observations: suspects.filter((step) => step.event === event).slice(0, 1) };
}

function explainLogChange(context: ViolationContext): Additions {
  const { history, server, servers } = context;
  const { event } = context.failure;
  const loss = lossAt(history, server, event);
  const acceptances = servers.flatMap((each) => wrongAcceptances(history, each, event));
  if (loss === undefined) return { suspects: acceptances, ...explainByActivity(context) };
  return { suspects: acceptances, observations: [loss] };
}

/** Explains a state change that is itself the violation by describing what the server was doing. */
function explainByActivity({ history, failure, symptom, server }: ViolationContext): Additions {
  const activity = activityIn(history, server, failure.event);
  const isAboutIndices = symptom.kind === "monotoneCommit" || symptom.kind === "commitBeforeApply";
  return {
    observations: [
      ...(activity ? [`this happened when S${server} ${activity}`] : []),
      ...(isAboutIndices ? restartedWith(history, server, failure.event) : []),
    ],
  };
}

function explainWrongCommit(context: ViolationContext) {
  const { history, failure, symptom, evidence, servers, server } = context;
  const { event } = failure;
  const { index } = symptom;
  if (index === undefined) return {};
  const commits = evidence
    .toReversed()
    .flatMap(({ server, event }) => explainCommitIndex(history, server, index, event) ?? []);
  // A leader may lack a committed entry because it was elected without a majority.
  const election =
    symptom.kind === "leaderCompleteness" ? electionOf(history, server, event) : undefined;
  return {
    suspects: [
      ...(election?.suspects ?? []),
      ...commits.flatMap(({ suspects }) => suspects),
      ...wrongRequests(history, event),
      ...findLogCorruption(history, servers, event),
    ],
    decisions: commits[0]?.decisions ?? [],
    observations: [...(election?.observations ?? []), ...(commits[0]?.observations ?? [])],
  };
}

/** Finds events that may have made the logs of servers wrong. */
function findLogCorruption(
  history: TraceHistory,
  servers: readonly number[],
  event: number,
): readonly Suspect[] {
  return servers.flatMap((server) => [
    ...wrongAcceptances(history, server, event),
    ...restartLosses(history, server, event),
  ]);
}
