import type { Evidence } from "../../failure.ts";
import type { Failure } from "../../run-types.ts";
import type { SymptomKind, SymptomValues } from "../../symptom.ts";
import type { Draft, Fact, Suspect } from "../draft.ts";
import type { History } from "../history.ts";
import { occasionOf } from "../occasion.ts";
import { openWrite } from "../writes.ts";
import { commitOf } from "./commits.ts";
import { deliveries } from "./deliveries.ts";
import { briefLeadership, earlierVotes, electionOf, votesText } from "./elections.ts";
import { behindSnapshot, explainError, lastSave } from "./errors.ts";
import { interruptedWrite } from "./files.ts";
import { formerLogEnd, lateSave, slowHandler } from "./late.ts";
import { lossAt, originText, wrongAcceptances, wrongRequests } from "./logs.ts";
import { staleRead } from "./reads.ts";
import { restartedWith } from "./restarts.ts";
import { missedCompaction, movedBack, wrongSnapshots } from "./snapshots.ts";
import { traffic } from "./traffic.ts";
import { requestWithoutVote, restartLosses, voteChanges } from "./votes.ts";

/** What the explanations of one invariant use. */
interface Case {
  readonly history: History;
  /** The same run if it goes on after the failure; undefined if it was not repeated. */
  readonly sequel: History | undefined;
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

type Explain = (its: Case) => Partial<Draft>;

const explainers: Readonly<Partial<Record<SymptomKind, Explain>>> = {
  electionSafety: election,
  electionQuorum: election,
  oneVote: (its) => ownRequest(its) ?? lostVotes(its) ?? restarts(its),
  electionRestriction: stating(formerLogEnd),
  logMatching: logs,
  entryOrigin: (its) =>
    briefLeadership(its.history, its.server, its.failure.event, its.symptom.term!) ?? logs(its),
  logTerms: logs,
  sentEntries: logs,
  acknowledgedEntries: changed,
  leaderAppendOnly: deleted,
  logTruncation: deleted,
  writeAhead: (its) => ownRequest(its) ?? lostVotes(its) ?? unsaved(its),
  stableStorage: (its) => ownRequest(its) ?? lostVotes(its) ?? stating(lastSave)(its),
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
function stating(factsOf: (history: History, server: number, event: number) => readonly Fact[]) {
  return ({ history, server, failure }: Case) => ({
    circumstances: factsOf(history, server, failure.event),
  });
}

/** Reports whether an explainer counts votes or acknowledgements, of which some are unknown. */
function isMisled(explain: Explain | undefined, { unclear }: History): boolean {
  if (explain !== election && explain !== committed) return false;
  const verdict = explain === election ? "voteGranted" : "success";
  return unclear.some(({ detail }) => detail.readAs === "unreadable" || detail.fields[verdict]);
}

function busy({ history, failure }: Case) {
  return traffic(history, failure);
}

/**
 * Explains a violation by the events that contradict each other, and by the steps that may have
 * made the state wrong. Returns undefined for failures that are neither a violation nor a known
 * cause.
 */
export function explainViolation(
  failure: Failure,
  history: History,
  sequel?: History,
): Draft | undefined {
  const { property, cause: title, reason, evidence = [], event, atMs, server } = failure;
  const symptom: Case["symptom"] = failure.symptom ?? {};
  const { kind } = symptom;
  const usual =
    (kind && explainers[kind]) ??
    (failure.aspect === "economy" ? busy : failure.stack === undefined ? undefined : thrown);
  const explain = isMisled(usual, history) ? occasion : usual;
  if (property === undefined && explain === undefined) return undefined;
  const [sentence = "", ...remarks] = failure.statements ?? [
    reason.replace(`${property ?? title}: `, ""),
  ];
  const latestFirst = evidence.toReversed().map((seen) => seen.server);
  const servers = [...new Set([...latestFirst, server])].filter((each) => each !== undefined);
  const subject = server ?? symptom.server ?? -1;
  const found: ReturnType<Explain> | undefined = explain?.({
    history,
    sequel,
    failure,
    sentence,
    symptom,
    server: subject,
    evidence: evidence.map((seen) => ({ ...seen, server: seen.server ?? servers[0] ?? -1 })),
    servers,
  });
  // These mistakes damage a server so that almost any invariant may be the first to fail.
  const earlier =
    failure.aspect === "economy"
      ? []
      : [
          ...[movedBack(history, subject, event) ?? []].flat(),
          ...wrongSnapshots(history, subject, event).slice(0, 1),
        ];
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
    remarks,
    facts: [],
    steps: evidence.length === 0 ? [own] : evidence,
    ...found,
    suspects: [...earlier, ...(found?.suspects ?? []), ...(isOwn ? [] : causes)],
    circumstances: [
      ...earlier,
      ...interruptedWrite(history, subject, event),
      ...slowHandler(history, subject, event),
      ...(found?.circumstances ?? []),
      ...(aboutDisks.includes(kind)
        ? openWrite(history, subject, event).map(({ text }) => text)
        : []),
      ...(causes.length > 0 ? causes : implied).slice(0, 1).map(({ text }) => text),
    ],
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

  return {
    ...(isFollower && {
      violation: `${last.text} as a follower, although S${evidence[0]!.server} led that term`,
      doubts: [{ server: last.server, value: "role", event: last.event } as const],
    }),
    suspects: ofTerm.flatMap(({ suspects }) => suspects),
    circumstances: [
      ...ofTerm.flatMap(({ circumstances }) => circumstances),
      ...(notLeading.length === 0 || isFollower ? [] : [notLeading.at(-1)!]),
    ],
    facts: [
      ...(isQuorum ? [] : ofTerm.map(votesText)),
      ...ofTerm.flatMap((each) => earlierVotes(history, each)),
    ],
  };
}

/** Corrects a violation that takes a RequestVote for a vote that its sender has never cast. */
function ownRequest({
  history,
  failure,
  server,
  symptom,
  evidence,
}: Case): ReturnType<Explain> | undefined {
  const { term, votes } = symptom;
  if (term === undefined || !votes?.includes(server)) return undefined;
  const remarks = ["a RequestVote counts as the vote of its sender for itself"];
  if (history.changesOf(server).length === 0 && votes[1] === server) {
    const voted = `S${server} voted for S${votes[0]} in term ${term}`;
    return { violation: `${voted}, and then sent RequestVote of the same term`, remarks };
  }
  const request = requestWithoutVote(history, server, failure.event, term);
  if (request === undefined) return undefined;
  const others = evidence.filter(({ event }) => event !== request.event);
  return { violation: request.text, remarks, steps: [request, ...others] };
}

/** A vote that was cleared in memory is not the fault of the storage. */
function lostVotes({
  history,
  failure,
  server,
  symptom: { term },
}: Case): ReturnType<Explain> | undefined {
  const changes = term === undefined ? [] : voteChanges(history, server, failure.event, term);
  return changes.length === 0 ? undefined : { suspects: changes, circumstances: changes.slice(-1) };
}

function restarts({ history, failure, server, symptom }: Case): ReturnType<Explain> {
  const losses = restartLosses(history, server, failure.event, symptom.term);
  return { suspects: losses, circumstances: losses.slice(0, 1) };
}

/** A violation before the first save of a run is reported at that save, after its last evidence. */
function unsaved({ history, sequel, server, evidence }: Case): ReturnType<Explain> {
  // With persister.write(), the time of the save is that of the disk.
  if (history.last("write", server) !== undefined) return { circumstances: [] };
  return { circumstances: sequel ? lateSave(sequel, server, evidence.at(-1)!.event) : [] };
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
  const damage = damages(history, servers, event);
  const present = damage.filter((step) => step.event === event);
  return {
    suspects: [...requests, ...damage],
    circumstances: symptom.hasTwoCommands
      ? evidence.slice(-1).map(({ text }) => text)
      : [...own, ...present, ...origins].slice(0, 1),
  };
}

function changed(its: Case): ReturnType<Explain> {
  const { history, server, servers } = its;
  const { event } = its.failure;
  const loss = lossAt(history, server, event);
  const acceptances = servers.flatMap((each) => wrongAcceptances(history, each, event));
  if (loss === undefined) return { suspects: acceptances, ...occasion(its) };
  return { suspects: acceptances, circumstances: [loss] };
}

/** Entries that only got other indices were not deleted. */
function deleted(its: Case): ReturnType<Explain> {
  const moved = movedBack(its.history, its.server, its.failure.event);
  return moved?.event === its.failure.event
    ? {
        violation: `the entries in the log of S${its.server} have moved to different indices`,
        steps: [],
      }
    : occasion(its);
}

function thrown({ history, failure }: Case): ReturnType<Explain> {
  return explainError(failure, history) ?? {};
}

/** The occasion of a change that is itself the violation. */
function occasion({ history, failure, symptom, server }: Case): ReturnType<Explain> {
  const what = occasionOf(history, server, failure.event);
  const isAboutIndices = symptom.kind === "monotoneCommit" || symptom.kind === "commitBeforeApply";
  const isTold = what !== undefined && (what.kind !== "apply" || symptom.kind === "monotoneCommit");
  return {
    circumstances: [
      ...(isTold ? [`this happened when S${server} ${what.text}`] : []),
      ...(isAboutIndices ? restartedWith(history, server, failure.event) : []),
    ],
  };
}

function committed(its: Case) {
  const { history, failure, symptom, evidence, servers, server } = its;
  const { event } = failure;
  const { index } = symptom;
  if (index === undefined) return {};
  const commits = evidence
    .toReversed()
    .flatMap(({ server, event }) => commitOf(history, server, index, event) ?? []);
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
      ...damages(history, servers, event),
    ],
    doubts: commits[0]?.doubts ?? [],
    circumstances: election?.circumstances.length
      ? election.circumstances
      : [...(commits[0]?.circumstances ?? []), ...(isUnsaved ? unsaved(its).circumstances! : [])],
  };
}

/** Finds events that may have made the logs of servers wrong. */
function damages(history: History, servers: readonly number[], event: number): readonly Suspect[] {
  return servers.flatMap((server) => [
    ...wrongAcceptances(history, server, event),
    ...restartLosses(history, server, event),
  ]);
}
