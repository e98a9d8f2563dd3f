import type { Evidence } from "../../failure/evidence.ts";
import type { Failure } from "../../failure/run-failure.ts";
import type { SymptomKind, SymptomValues } from "../../failure/symptom.ts";
import { activityIn } from "../activity.ts";
import type { Additions, Draft, Observation, Suspect } from "../draft.ts";
import type { TraceHistory } from "../history.ts";
import { incompleteWrite } from "../writes.ts";
import { explainCommitIndex } from "./commits.ts";
import { explainDeliveries } from "./deliveries.ts";
import { earlierVotes, electionOf, votesText } from "./elections.ts";
import { behindSnapshot, explainError, lastSave } from "./errors.ts";
import { interruptedWrite } from "./files.ts";
import { formerLogEnd, lateSave, slowHandler } from "./late.ts";
import { lossAt, originText, wrongAcceptances, wrongRequests } from "./logs.ts";
import { staleRead } from "./reads.ts";
import { restartedWith } from "./restarts.ts";
import { findSnapshotRollback, missedCompaction, wrongSnapshots } from "./snapshots.ts";
import { explainTraffic } from "./traffic.ts";
import { requestWithoutVote, restartLosses, voteChanges } from "./votes.ts";

/** The input of an explainer. */
interface ViolationContext {
  readonly history: TraceHistory;
  /** The same run continued past the failure; undefined if it was not repeated. */
  readonly continuation: TraceHistory | undefined;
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

const explainers: Readonly<Partial<Record<SymptomKind, Explain>>> = {
  electionSafety: explainElection,
  electionQuorum: explainElection,
  oneVote: (context) =>
    explainImplicitVote(context) ?? explainLostVotes(context) ?? explainRestarts(context),
  electionRestriction: fromFacts(formerLogEnd),
  logMatching: explainLogMismatch,
  entryOrigin: explainLogMismatch,
  logTerms: explainLogMismatch,
  sentEntries: explainLogMismatch,
  acknowledgedEntries: explainLogChange,
  leaderAppendOnly: explainByActivity,
  logTruncation: explainByActivity,
  writeAhead: (context) =>
    explainImplicitVote(context) ?? explainLostVotes(context) ?? explainUnsavedState(context),
  stableStorage: (context) =>
    explainImplicitVote(context) ?? explainLostVotes(context) ?? fromFacts(lastSave)(context),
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
  // A leader may send requests forever if it has discarded entries that the follower needs.
  endlessEvents: fromFacts(behindSnapshot),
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
 * Reports whether an explainer counts votes or acknowledgements, and some of those could not be
 * read.
 */
function lacksMessages(explain: Explain | undefined, { unclear }: TraceHistory): boolean {
  if (explain !== explainElection && explain !== explainWrongCommit) return false;
  const resultField = explain === explainElection ? "voteGranted" : "success";
  return unclear.some(({ detail }) => detail.readAs === "unreadable" || detail.fields[resultField]);
}

function explainExcessTraffic({ history, failure }: ViolationContext) {
  return explainTraffic(history, failure);
}

/**
 * Explains a violation using the contradicting events and the steps that may have corrupted the
 * state. Returns undefined for failures that are neither a violation nor a known cause.
 */
export function explainViolation(
  failure: Failure,
  history: TraceHistory,
  continuation?: TraceHistory,
): Draft | undefined {
  const { property, cause: title, reason, evidence = [], event, atMs, server } = failure;
  const symptom: ViolationContext["symptom"] = failure.symptom ?? {};
  const { kind } = symptom;
  const defaultExplainer =
    (kind && explainers[kind]) ??
    (failure.aspect === "economy"
      ? explainExcessTraffic
      : failure.stack === undefined
        ? undefined
        : explainThrownError);
  const explain = lacksMessages(defaultExplainer, history) ? explainByActivity : defaultExplainer;
  if (property === undefined && explain === undefined) return undefined;
  const [sentence = "", ...remarks] = failure.statements ?? [
    reason.replace(`${property ?? title}: `, ""),
  ];
  const latestFirst = evidence.toReversed().map((seen) => seen.server);
  const servers = [...new Set([...latestFirst, server])].filter((each) => each !== undefined);
  const subject = server ?? symptom.server ?? -1;
  const found: ReturnType<Explain> | undefined = explain?.({
    history,
    continuation,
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

function explainElection({
  history,
  failure,
  symptom,
  evidence,
}: ViolationContext): ReturnType<Explain> {
  const term = symptom.term!;
  const isQuorum = symptom.kind === "electionQuorum";
  const ofTerm = evidence
    .filter(({ server }) => !isQuorum || server === failure.server)
    .toReversed()
    .flatMap(({ server, event }) => electionOf(history, server, event, term) ?? [])
    .filter((each) => each.term === term)
    .filter(({ server }, i, all) => all.findIndex((each) => each.server === server) === i);
  const notLeading = evidence.flatMap(({ server, event }) => {
    // The remaining evidence is about the voters.
    if (isQuorum && server !== failure.server) return [];
    const state = history.stateAfter(server, event);
    if (state === undefined || ofTerm.some((each) => each.server === server)) return [];
    const { role, currentTerm } = state;
    if (role === "leader" && currentTerm === term) {
      const activity = activityIn(history, server, event);
      return activity === undefined ? [] : `S${server} ${activity.text}`;
    }
    return `inspect() says that S${server} was a ${role} in term ${currentTerm} then`;
  });
  // A server that is not a leader may still send a leader's messages.
  const last = evidence.at(-1)!;
  const isFollower = !isQuorum && history.stateAfter(last.server, last.event)?.role === "follower";

  return {
    ...(isFollower && {
      suspectValues: [{ server: last.server, value: "role", event: last.event } as const],
    }),
    suspects: ofTerm.flatMap(({ suspects }) => suspects),
    observations: [...ofTerm.flatMap(({ observations }) => observations), ...notLeading.slice(-1)],
    facts: [
      ...(isQuorum ? [] : ofTerm.map(votesText)),
      ...ofTerm.flatMap((each) => earlierVotes(history, each)),
    ],
  };
}

/** Explains a violation that counts a RequestVote as a vote that its sender did not record. */
function explainImplicitVote({
  history,
  failure,
  server,
  symptom: { term, votes },
}: ViolationContext): Additions | undefined {
  if (term === undefined || !votes?.includes(server)) return undefined;
  const remark = "a RequestVote counts as the vote of its sender for itself";
  if (history.changesOf(server).length === 0 && votes[1] === server)
    return { observations: [remark] };
  const request = requestWithoutVote(history, server, failure.event, term);
  return request && { observations: [remark, request] };
}

/** Explains a vote that was cleared in memory, which is not a storage problem. */
function explainLostVotes({
  history,
  failure,
  server,
  symptom: { term },
}: ViolationContext): ReturnType<Explain> | undefined {
  const changes = term === undefined ? [] : voteChanges(history, server, failure.event, term);
  return changes.length === 0 ? undefined : { suspects: changes, observations: changes.slice(-1) };
}

function explainRestarts({
  history,
  failure,
  server,
  symptom,
}: ViolationContext): ReturnType<Explain> {
  const losses = restartLosses(history, server, failure.event, symptom.term);
  return { suspects: losses, observations: losses.slice(0, 1) };
}

/** A violation before the first save of a run is reported at that save, after its last evidence. */
function explainUnsavedState({
  history,
  continuation,
  server,
  evidence,
}: ViolationContext): ReturnType<Explain> {
  // With persister.write(), the disk determines when the save completes.
  if (history.last("write", server) !== undefined) return { observations: [] };
  return {
    observations: continuation ? lateSave(continuation, server, evidence.at(-1)!.event) : [],
  };
}

function explainLogMismatch({
  history,
  failure: { event },
  symptom,
  evidence,
  servers,
}: ViolationContext) {
  const { index } = symptom;
  const requests = wrongRequests(history, event);
  // A request that is itself the violation cannot be omitted in an experiment.
  const violatingRequests = requests.filter((request) => request.event === event);
  const origins = evidence
    .toReversed()
    .flatMap(({ server, event }) =>
      index === undefined ? [] : (originText(history, server, index, event) ?? []),
    );
  const corruption = findLogCorruption(history, servers, event);
  const present = corruption.filter((step) => step.event === event);
  return {
    suspects: [...requests, ...corruption],
    observations: symptom.hasTwoCommands
      ? evidence.slice(-1).map(({ text }) => text)
      : [...violatingRequests, ...present, ...origins].slice(0, 1),
  };
}

function explainLogChange(context: ViolationContext): ReturnType<Explain> {
  const { history, server, servers } = context;
  const { event } = context.failure;
  const loss = lossAt(history, server, event);
  const acceptances = servers.flatMap((each) => wrongAcceptances(history, each, event));
  if (loss === undefined) return { suspects: acceptances, ...explainByActivity(context) };
  return { suspects: acceptances, observations: [loss] };
}

function explainThrownError({ history, failure }: ViolationContext): ReturnType<Explain> {
  return explainError(failure, history) ?? {};
}

/** Explains a state change that is itself the violation by describing what the server was doing. */
function explainByActivity({
  history,
  failure,
  symptom,
  server,
}: ViolationContext): ReturnType<Explain> {
  const activity = activityIn(history, server, failure.event);
  const isAboutIndices = symptom.kind === "monotoneCommit" || symptom.kind === "commitBeforeApply";
  const isWorthShowing =
    activity !== undefined && (activity.kind !== "apply" || symptom.kind === "monotoneCommit");
  return {
    observations: [
      ...(isWorthShowing ? [`this happened when S${server} ${activity.text}`] : []),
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
  const saved = history.stateAfter(server, history.last("save", server, event)?.event ?? 0);
  const isUnsaved = symptom.kind === "durableQuorum" && (saved?.lastIndex ?? 0) < index;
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
    suspectValues: commits[0]?.suspectValues ?? [],
    observations: election?.observations.length
      ? election.observations
      : [
          ...(commits[0]?.observations ?? []),
          ...(isUnsaved ? explainUnsavedState(context).observations! : []),
        ],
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
