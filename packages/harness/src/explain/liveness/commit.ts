import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { entriesText } from "../../invariants/violation.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { StateDetail, TraceEntry } from "../../sim/trace.ts";
import { endOf, isAcknowledged, nextIndexOrigin } from "../next-index.ts";
import { fieldOf, numberOf, type TracedCall } from "../packets.ts";
import { duration, entriesOnlyUpTo, stepAt } from "../texts.ts";
import { acknowledgedFacts } from "../violations/commits.ts";
import { restartedWith } from "../violations/restarts.ts";
import { doubtsAbout, type Exchange, exchangesOf, nextIndexOf, stateFacts } from "./exchanges.ts";
import { type Finding, type Leadership, type Standstill, usualDelayMs } from "./standstill.ts";

/**
 * Explains why entries are not applied: a follower lacks them, or they are not committed, or not
 * delivered to the service.
 */
export function explainCommit(leadership: Leadership, standstill: Standstill): Finding | undefined {
  const leader = leadership.server;
  const exchanges = exchangesOf(leadership, standstill);
  const own = standstill.states[leader];
  const settled = standstill.history
    .changesOf(leader)
    .findLast(({ entry }) => isSettled(entry, standstill))?.after;
  if (own === undefined) {
    const accepted = standstill.history.entries.findLast(
      (entry) =>
        entry.detail?.kind === "command" &&
        entry.detail.server === leader &&
        entry.event >= leadership.since.event &&
        isSettled(entry, standstill),
    )?.detail;
    return (
      explainByMessages(leadership, exchanges, standstill) ??
      (accepted?.kind === "command" ? isBehind(exchanges, accepted.index, standstill) : undefined)
    );
  }
  if (settled === undefined) return undefined;
  const found =
    isBehind(exchanges, settled.lastIndex, standstill) ??
    doesNotCommit(leader, own, settled, standstill) ??
    commitsLess(exchanges, leader, settled) ??
    doesNotDeliver(standstill);
  if (found === undefined) return undefined;
  return { ...found, facts: [...(found.facts ?? []), ...stateFacts(standstill)] };
}

/** The same without inspect(): derives what is committed from messages and deliveries. */
function explainByMessages(
  { server: leader, term }: Leadership,
  exchanges: readonly Exchange[],
  standstill: Standstill,
): Finding | undefined {
  const { history, delivered } = standstill;
  const leaderCommitOf = (call: TracedCall) => history.indexIn(call, "leaderCommit") ?? 0;
  /** The last index up to which both logs match after a request is accepted. */
  const lastIndexOf = (call: TracedCall) => history.lastIndexOf(call) ?? 0;
  const accepted = exchanges.map(({ follower, appends }) => ({
    follower,
    appends: appends.filter((call) => isAccepted(call, standstill)),
  }));
  const sent = exchanges.flatMap(({ appends }) => appends);
  const latest = sent.toSorted((a, b) => a.sent.event - b.sent.event).at(-1);
  if (latest === undefined) return undefined;
  const leaderCommit = history.indexIn(latest, "leaderCommit") ?? Infinity;
  const matched = accepted.map(({ appends }) => Math.max(0, ...appends.map(lastIndexOf)));
  const index =
    matched.toSorted((a, b) => b - a)[Math.floor(standstill.members.all.length / 2) - 1] ?? 0;
  // A leader commits only entries of its own term by counting replicas (§5.4.2).
  const isOwn = sent.some(
    (call) =>
      history.indexIn(call, "prevLogIndex") === index &&
      numberOf(call.sent, "prevLogTerm") === term,
  );
  if (leaderCommit < index && isOwn) {
    const holders = accepted.filter((_, i) => matched[i]! >= index).map(({ follower }) => follower);
    const sentence =
      `S${leader}, the leader, does not commit index ${index}, although ` +
      `${serverNames(holders)} acknowledged it`;
    const facts = [`S${leader} still sends leaderCommit ${leaderCommit}`];
    const steps = [stepAt(latest.sent, `sends S${latest.to} AppendEntries`)];
    return { sentence, facts, steps, stalled: { server: leader, part: "commitIndex" } };
  }
  if (delivered.every((last) => last === 0)) return undefined;
  const leaderCommits = sent.filter((call) => isSettled(call.sent, standstill)).map(leaderCommitOf);
  const known = [
    { server: leader, index: Math.max(0, ...leaderCommits), source: "sends leaderCommit" },
    ...accepted.map(({ follower, appends }) => ({
      server: follower,
      index: Math.max(
        0,
        ...appends.map((call) => Math.min(leaderCommitOf(call), lastIndexOf(call))),
      ),
      source: `accepted AppendEntries of S${leader} that commit index`,
    })),
  ];
  // A snapshot replaces deliveries, so servers that received one are skipped.
  const late = known.find(
    ({ server, index }) =>
      delivered[server]! < index &&
      !standstill.calls.some(({ to, kind }) => to === server && kind === rpcKinds.installSnapshot),
  );
  if (late === undefined) return undefined;
  const snapshot = snapshotAnsweredBy(late.server, delivered[late.server]!, standstill);
  if (snapshot !== undefined) return snapshot;
  const isCrash = ({ detail }: TraceEntry) =>
    detail?.kind === "crash" && detail.servers.includes(late.server);
  const since = history.entries.some(isCrash) ? " since its restart" : "";
  const sentence =
    `S${late.server} has applied ${entriesOnlyUpTo(delivered[late.server]!)}${since}, ` +
    `although it ${late.source} ${late.index}`;
  return { sentence, stalled: { server: late.server, part: "lastApplied" } };
}

/** The server answered InstallSnapshot, but delivered neither the snapshot nor later entries. */
function snapshotAnsweredBy(
  server: number,
  delivered: number,
  { history }: Standstill,
): Finding | undefined {
  const call = history.calls.findLast(
    ({ to, kind, answer }) =>
      to === server && kind === rpcKinds.installSnapshot && answer !== undefined,
  );
  const index = call && history.indexIn(call, "lastIncludedIndex");
  if (
    index === undefined ||
    index <= delivered ||
    call!.answer!.event < history.bootOf(server, Infinity)
  )
    return undefined;
  return {
    sentence:
      `S${server} answered InstallSnapshot of S${call!.from}, up to index ${index}, but has ` +
      "delivered neither this snapshot nor later entries to its service",
    steps: [stepAt(call!.answer!, "answered InstallSnapshot")],
    stalled: { server, part: "lastApplied" },
  };
}

function isAccepted(call: TracedCall, standstill: Standstill): boolean {
  return fieldOf(call.answer, "success") === true && isSettled(call.reply, standstill);
}

/** Reports whether an entry is old enough for the servers to have acted on it. */
function isSettled(entry: TraceEntry | undefined, { endMs }: Standstill): boolean {
  return entry !== undefined && entry.atMs <= endMs - usualDelayMs;
}

function isBehind(
  exchanges: readonly Exchange[],
  lastIndex: number,
  standstill: Standstill,
): Finding | undefined {
  const lastIndexOf = ({ follower }: Exchange) =>
    standstill.history.logAfter(follower, Infinity)?.lastIndex ?? lastIndex;
  const last = exchanges.toSorted((a, b) => lastIndexOf(a) - lastIndexOf(b))[0];
  if (last === undefined || lastIndexOf(last) >= lastIndex) return undefined;
  const { leader, follower, other, appends } = last;
  const missing = entriesText(lastIndexOf(last) + 1, lastIndex);
  const entries = appends.reduce((sum, { sent }) => sum + (numberOf(sent, "entries") ?? 0), 0);
  const latest = appends.at(-1);
  return {
    sentence:
      `S${follower} ${other ? "lacks" : "has not acknowledged"} ${missing}, which ` +
      `S${leader}, the leader, has had for at least ${duration(usualDelayMs)}`,
    facts: [
      `in the last ${duration(standstill.endMs - standstill.startMs)}, S${leader} sent ` +
        `S${follower} ${entries} entries in ${appends.length} AppendEntries`,
      ...(latest === undefined ? [] : nextIndexOrigin(standstill.history, latest)),
    ],
    stalled: nextIndexOf(last),
    doubts: doubtsAbout(last),
  };
}

function doesNotCommit(
  leader: number,
  own: StateDetail,
  settled: StateDetail,
  standstill: Standstill,
): Finding | undefined {
  // A leader commits only entries of its own term by counting replicas (§5.4.2).
  if (own.commitIndex >= settled.lastIndex || own.lastTerm !== own.currentTerm) return undefined;
  const holders = standstill.available.filter(
    (server) => (standstill.states[server]?.lastIndex ?? 0) >= own.lastIndex,
  );
  if (!standstill.members.isQuorum(holders)) return undefined;
  const { history } = standstill;
  const call = history.calls.findLast(
    (each) =>
      each.from === leader &&
      isAcknowledged(each, Infinity) &&
      endOf(history, each) >= own.lastIndex,
  );
  const due = call && { server: leader, event: call.reply!.event, isDue: true };
  return {
    ...(due && {
      doubts: [
        { ...due, value: "matchIndex", peer: call.to, isChecked: true, isCounted: true },
        { ...due, value: "commitIndex" },
      ],
    }),
    sentence:
      `S${leader}, the leader, has committed ${entriesOnlyUpTo(own.commitIndex)}, although a ` +
      `majority has index ${own.lastIndex}`,
    facts: acknowledgedFacts(standstill.history, leader, own.lastIndex, Infinity).slice(0, 1),
  };
}

function commitsLess(
  exchanges: readonly Exchange[],
  leader: number,
  own: StateDetail,
): Finding | undefined {
  const behind = exchanges.find(({ other }) => other && other.commitIndex < own.commitIndex);
  const last = behind?.appends.findLast(({ arrival }) => arrival !== undefined);
  if (behind === undefined || last === undefined) return undefined;
  const leaderCommit = numberOf(last.sent, "leaderCommit");
  const entries = numberOf(last.sent, "entries") === 0 ? " and no entries" : "";
  const what = `the last AppendEntries that reached S${behind.follower}`;
  return {
    sentence:
      `S${behind.follower} has committed ${entriesOnlyUpTo(behind.other!.commitIndex)}, although ` +
      `S${leader}, the leader, has committed index ${own.commitIndex}`,
    facts: leaderCommit === undefined ? [] : [`${what} had leaderCommit ${leaderCommit}${entries}`],
    doubts: [
      { server: behind.follower, value: "commitIndex", event: last.arrival!.event, isDue: true },
    ],
  };
}

function doesNotDeliver(standstill: Standstill): Finding | undefined {
  for (const server of standstill.available) {
    const state = standstill.states[server];
    if (state === undefined) continue;
    const { compacted, committed } = state.commands ?? {
      compacted: state.firstIndex - 1,
      committed: state.commitIndex,
    };
    const delivered = Math.max(standstill.delivered[server]!, compacted);
    if (delivered < committed)
      return {
        sentence:
          `S${server} has committed index ${committed} but has delivered ` +
          `${entriesOnlyUpTo(delivered)} to its service`,
        facts: restartedWith(standstill.history, server, Infinity),
        doubts: [{ server, value: "lastApplied", event: Infinity }],
      };
  }
  return undefined;
}
