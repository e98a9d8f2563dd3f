import type { Evidence } from "../../failure.ts";
import type { Failure } from "../../run-types.ts";
import type { SymptomKind, SymptomValues } from "../../symptom.ts";
import type { Draft, Suspect } from "../draft.ts";
import type { Step } from "../explanation.ts";
import type { History } from "../history.ts";
import { occasionOf } from "../occasion.ts";
import { voteTermOf } from "../packets.ts";
import { openWrite } from "../writes.ts";
import { commitOf } from "./commits.ts";
import { missedCompaction } from "./compaction.ts";
import { deliveries } from "./deliveries.ts";
import { earlierVotes, electionOf, votesText } from "./elections.ts";
import { behindSnapshot, explainError, lastSave } from "./errors.ts";
import { lossAt, originText, wrongAcceptances, wrongRequests } from "./logs.ts";
import { staleRead } from "./reads.ts";
import { traffic } from "./traffic.ts";
import { restartLosses, voteChanges } from "./votes.ts";

/** What the explanations of one invariant use. */
interface Case {
  readonly history: History;
  readonly failure: Failure;
  /** The violation without the name of the invariant. */
  readonly sentence: string;
  readonly symptom: SymptomValues & { readonly kind?: SymptomKind };
  /** The server that the failure is about; -1 for none. */
  readonly server: number;
  /** Events of the test count for the server of the latest one that has a server. */
  readonly evidence: readonly (Evidence & { readonly server: number })[];
  /** The servers of the evidence, the latest event first. */
  readonly servers: readonly number[];
}

type Explain = (its: Case) => Partial<Omit<Draft, "steps">>;

const explainers: Readonly<Partial<Record<SymptomKind, Explain>>> = {
  electionSafety: election,
  electionQuorum: election,
  oneVote: (its) => ({
    suspects: its.servers.flatMap((server) => [
      ...restartLosses(its.history, server, its.failure.event),
      ...voteChanges(its.history, server, its.failure.event),
    ]),
    ...lateRequest(its),
  }),
  logMatching: logs,
  entryOrigin: logs,
  logTerms: logs,
  sentEntries: logs,
  acknowledgedEntries: changed,
  leaderAppendOnly: occasion,
  logTruncation: occasion,
  writeAhead: lateRequest,
  stableStorage: stating(lastSave),
  monotoneTerm: occasion,
  monotoneCommit: changed,
  snapshotConsistency: occasion,
  logMembers: occasion,
  commitRule: committed,
  commitBeforeApply: occasion,
  durableQuorum: committed,
  leaderCompleteness: committed,
  stateMachineSafety: committed,
  differentCommands: committed,
  eventStorm: busy,
  // A leader may send to a follower without end if it lacks entries that the follower needs.
  endlessEvents: stating(behindSnapshot),
  stateTooLarge: stating(missedCompaction),
  staleRead: (its) => ({
    violation: its.history.last("read")?.text ?? its.sentence,
    ...stating(staleRead)(its),
  }),
  applyOrder: deliveries,
  appliedOutOfOrder: deliveries,
};

const aboutDisks: readonly (SymptomKind | undefined)[] = [
  "writeAhead",
  "durableQuorum",
  "snapshotConsistency",
];

/** Explains a failure by facts about its server. */
function stating(factsOf: (history: History, server: number, event: number) => readonly string[]) {
  return ({ history, server, failure }: Case) => ({
    circumstances: factsOf(history, server, failure.event),
  });
}

function busy({ history, failure }: Case) {
  return { circumstances: traffic(history, failure) };
}

/**
 * Explains a violation by the events that contradict each other, and by the steps that may have
 * made the state wrong. Returns undefined for failures that are neither a violation nor a known
 * cause.
 */
export function explainViolation(failure: Failure, history: History): Draft | undefined {
  const { property, cause: title, reason, evidence = [], event, atMs, server } = failure;
  const symptom: Case["symptom"] = failure.symptom ?? {};
  const { kind } = symptom;
  const explain =
    (kind && explainers[kind]) ??
    (failure.aspect === "economy" ? busy : failure.stack === undefined ? undefined : thrown);
  if (property === undefined && explain === undefined) return undefined;
  const sentence = reason.replace(`${property ?? title}: `, "");
  const latestFirst = evidence.toReversed().map((seen) => seen.server);
  const servers = [...new Set([...latestFirst, server])].filter((each) => each !== undefined);
  const subject = server ?? symptom.server ?? -1;
  const found: ReturnType<Explain> | undefined = explain?.({
    history,
    failure,
    sentence,
    symptom,
    server: subject,
    evidence: evidence.map((seen) => ({ ...seen, server: seen.server ?? servers[0] ?? -1 })),
    servers,
  });
  const steps: readonly Step[] = evidence.map(({ disk: _, ...seen }) => seen);
  const isAboutLogs = explain === committed || explain === thrown || kind === "logMatching";
  // An earlier mistake of the same kind is a hint for this, but not its cause.
  const isOwn = kind === "commitBeforeApply";
  const implied = (history.implied?.mistakes ?? []).filter(({ isSymptom, server }) =>
    kind === "stableStorage" ? !isSymptom && server === subject : isAboutLogs || isOwn,
  );
  const causes = implied.filter(({ isSymptom }) => !isSymptom);
  const own = {
    event,
    atMs,
    text: found?.violation ?? sentence,
    ...(server !== undefined && { server }),
  };
  return {
    violation: sentence,
    effect: "this does not happen",
    facts: [],
    ...found,
    suspects: [...(found?.suspects ?? []), ...(isOwn ? [] : causes)],
    circumstances: [
      ...(found?.circumstances ?? []),
      ...(aboutDisks.includes(kind)
        ? openWrite(history, subject, event).map(({ text }) => text)
        : []),
      ...(causes.length > 0 ? causes : implied).slice(0, 1).map(({ text }) => text),
    ],
    steps: steps.length === 0 ? [own] : steps,
  };
}

function election({ history, failure, symptom, evidence }: Case): ReturnType<Explain> {
  const term = symptom.term!;
  const isQuorum = symptom.kind === "electionQuorum";
  const ofTerm = evidence
    .filter(({ server }) => !isQuorum || server === failure.server)
    .toReversed()
    .flatMap(({ server, event }) => electionOf(history, server, event, term) ?? [])
    .filter((each) => each.term === term)
    .filter(({ server }, i, all) => all.findIndex((each) => each.server === server) === i);
  const notLeading = evidence.flatMap(({ server, event }) => {
    // The others are voters.
    if (isQuorum && server !== failure.server) return [];
    const state = history.stateAfter(server, event);
    if (state === undefined || ofTerm.some((each) => each.server === server)) return [];
    const { role, currentTerm } = state;
    if (role === "leader" && currentTerm === term) {
      const what = occasionOf(history, server, event);
      return what === undefined ? [] : `S${server} ${what.text}`;
    }
    return `inspect() says that S${server} was a ${role} in term ${currentTerm} then`;
  });
  // A server that is no leader may still send the messages of one.
  const last = evidence.at(-1)!;
  const isFollower = !isQuorum && history.stateAfter(last.server, last.event)?.role === "follower";
  const [latest] = ofTerm;
  return {
    ...(isFollower && {
      violation: `${last.text} as a follower, although S${evidence[0]!.server} led that term`,
    }),
    suspects: ofTerm.flatMap(({ suspects }) => suspects),
    circumstances: [
      ...ofTerm.flatMap(({ circumstance }) => circumstance ?? []),
      ...(notLeading.length === 0 || isFollower ? [] : [notLeading.at(-1)!]),
    ],
    facts: [
      ...(isQuorum ? [] : ofTerm.map(votesText)),
      ...ofTerm.flatMap((each) => earlierVotes(history, each)),
    ],
    effect:
      isQuorum && latest !== undefined
        ? `S${latest.server} does not lead term ${term}`
        : `term ${term} does not have two leaders`,
  };
}

/**
 * A RequestVote counts as the vote of its sender for itself. But the sender may be a follower that
 * sent it late, with the term that it had then.
 */
function lateRequest({ history, failure, server, symptom: { votes } }: Case): ReturnType<Explain> {
  const { event } = failure;
  const state = history.stateAfter(server, event);
  const sent = history.calls.find(
    (call) => call.from === server && call.sent.event === event && voteTermOf(call) !== undefined,
  );
  if (sent === undefined || votes === undefined) return {};
  if (state === undefined && votes.length > 1) {
    const voted = `S${server} voted for S${votes[0]} in term ${voteTermOf(sent)}`;
    return { violation: `${voted}, and then sent RequestVote of the same term` };
  }
  if (state?.role !== "follower") return {};
  const { currentTerm, votedFor } = state;
  const vote = votedFor === undefined ? "no vote" : `a vote for S${votedFor}`;
  return {
    violation:
      `S${server} sent RequestVote of term ${voteTermOf(sent)} to S${sent.to}, but was a ` +
      `follower in term ${currentTerm} with ${vote}`,
    suspects: [],
  };
}

function logs({ history, failure: { event }, symptom, evidence, servers }: Case) {
  const { index } = symptom;
  const requests = wrongRequests(history, event);
  // A request that is itself the violation cannot be left out.
  const own = requests.filter((request) => request.event === event);
  const origins = evidence
    .toReversed()
    .flatMap(({ server, event }) =>
      index === undefined ? [] : (originText(history, server, index, event) ?? []),
    );
  return {
    suspects: [...requests, ...damages(history, servers, event)],
    circumstances: symptom.hasTwoCommands
      ? evidence.slice(-1).map(({ text }) => text)
      : [...own.map(({ text }) => text), ...origins].slice(0, 1),
  };
}

function changed(its: Case): ReturnType<Explain> {
  const { history, server, servers } = its;
  const { event } = its.failure;
  const loss = lossAt(history, server, event);
  const acceptances = servers.flatMap((each) => wrongAcceptances(history, each, event));
  if (loss === undefined) return { suspects: acceptances, ...occasion(its) };
  return { suspects: acceptances, circumstances: [loss.text] };
}

function thrown({ history, failure }: Case): ReturnType<Explain> {
  return { effect: "it does not throw", ...explainError(failure, history) };
}

/** The occasion of a change that is itself the violation. */
function occasion({ history, failure, symptom, server }: Case): ReturnType<Explain> {
  const what = occasionOf(history, server, failure.event);
  if (what?.kind === "apply" && symptom.kind !== "monotoneCommit") return {};
  return {
    circumstances: what === undefined ? [] : [`This happened when S${server} ${what.text}`],
  };
}

function committed({ history, failure, symptom, evidence, servers, server }: Case) {
  const { event } = failure;
  const { index } = symptom;
  if (index === undefined) return {};
  const commits = evidence
    .toReversed()
    .flatMap(({ server, event }) => commitOf(history, server, index, event) ?? []);
  // A leader may lack a committed entry because it was elected without a majority.
  const election =
    symptom.kind === "leaderCompleteness" ? electionOf(history, server, event) : undefined;
  return {
    suspects: [
      ...(election?.suspects ?? []),
      ...commits.flatMap(({ suspects }) => suspects),
      ...wrongRequests(history, event),
      ...damages(history, servers, event),
    ],
    circumstances: election?.circumstance
      ? [election.circumstance]
      : (commits[0]?.circumstances ?? []),
  };
}

/** Finds events that may have made the logs of servers wrong. */
function damages(history: History, servers: readonly number[], event: number): readonly Suspect[] {
  return servers.flatMap((server) => [
    ...wrongAcceptances(history, server, event),
    ...restartLosses(history, server, event),
  ]);
}
