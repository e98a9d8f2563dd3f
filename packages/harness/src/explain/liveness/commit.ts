import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { entriesText } from "../../invariants/violation.ts";
import { serverNames } from "../../sim/sim-event.ts";
import type { StateDetail, TraceEntry } from "../../sim/trace.ts";
import { lastChange, receipt } from "../activity.ts";
import { ignoredReply } from "../next-index.ts";
import { fieldOf, numberOf, type TracedCall } from "../packets.ts";
import { duration, entriesOnlyUpTo, stepAt } from "../texts.ts";
import { acknowledgementsOf, acknowledgingCalls } from "../violations/commits.ts";
import { restartedWith } from "../violations/restarts.ts";
import { type Exchange, exchangesOf, lastReplies, nextIndexOf } from "./exchanges.ts";
import { type Finding, type LeaderTerm, maxReplicationDelayMs, type Stall } from "./stall.ts";

/**
 * Explains why entries are not applied: a follower lacks them, or they are not committed, or not
 * delivered to the service.
 */
export function explainCommit(leadership: LeaderTerm, stall: Stall): Finding | undefined {
  const leader = leadership.server;
  const exchanges = exchangesOf(leadership, stall);
  const leaderState = stall.states[leader];
  const settled = stall.history
    .changesOf(leader)
    .findLast(({ entry }) => isSettled(entry, stall))?.after;
  if (leaderState === undefined) {
    const accepted = stall.history.entries.findLast(
      (entry) =>
        entry.detail?.kind === "command" &&
        entry.detail.server === leader &&
        entry.event >= leadership.since.event &&
        isSettled(entry, stall),
    )?.detail;
    return (
      explainByMessages(leadership, exchanges, stall) ??
      (accepted?.kind === "command"
        ? explainLaggingFollower(exchanges, accepted.index, stall)
        : undefined)
    );
  }
  if (settled === undefined) return undefined;
  return (
    explainLaggingFollower(exchanges, settled.lastIndex, stall) ??
    explainUncommittedEntry(leader, leaderState, settled, stall) ??
    explainLaggingCommitIndex(exchanges, settled, stall) ??
    explainUndeliveredEntry(stall)
  );
}

/**
 * Like `explainCommit`, for a Raft without inspect(). Infers the commit index from messages and
 * applied commands.
 */
function explainByMessages(
  { server: leader, term }: LeaderTerm,
  exchanges: readonly Exchange[],
  stall: Stall,
): Finding | undefined {
  const { history, delivered } = stall;
  const leaderCommitOf = (call: TracedCall) => history.indexIn(call, "leaderCommit") ?? 0;
  /** The last index up to which both logs match after a request is accepted. */
  const lastIndexOf = (call: TracedCall) => history.lastIndexOf(call) ?? 0;
  const accepted = exchanges.map(({ follower, appends }) => ({
    follower,
    appends: appends.filter((call) => isAccepted(call, stall)),
  }));
  const sent = exchanges.flatMap(({ appends }) => appends);
  const latest = sent.toSorted((a, b) => a.sent.event - b.sent.event).at(-1);
  if (latest === undefined) return undefined;
  const leaderCommit = history.indexIn(latest, "leaderCommit") ?? Infinity;
  const matched = accepted.map(({ appends }) => Math.max(0, ...appends.map(lastIndexOf)));
  const index =
    matched.toSorted((a, b) => b - a)[Math.floor(stall.members.all.length / 2) - 1] ?? 0;
  // A leader commits only entries of its own term by counting replicas (§5.4.2).
  const isOfCurrentTerm = sent.some(
    (call) =>
      history.indexIn(call, "prevLogIndex") === index &&
      numberOf(call.sent, "prevLogTerm") === term,
  );
  if (leaderCommit < index && isOfCurrentTerm) {
    const holders = accepted.filter((_, i) => matched[i]! >= index).map(({ follower }) => follower);
    const sentence =
      `S${leader}, the leader, still sends leaderCommit ${leaderCommit}, although ` +
      `${serverNames(holders)} acknowledged index ${index}`;
    const steps = [stepAt(latest.sent, `sends S${latest.to} AppendEntries`)];
    return { sentence, steps, stalled: { server: leader, part: "commitIndex" } };
  }
  if (delivered.every((last) => last === 0)) return undefined;
  const leaderCommits = sent.filter((call) => isSettled(call.sent, stall)).map(leaderCommitOf);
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
  // An installed snapshot replaces applied commands, so skip servers that received one.
  const lagging = known.find(
    ({ server, index }) =>
      delivered[server]! < index &&
      !stall.calls.some(({ to, kind }) => to === server && kind === rpcKinds.installSnapshot),
  );
  if (lagging === undefined) return undefined;
  const snapshot = explainUndeliveredSnapshot(lagging.server, delivered[lagging.server]!, stall);
  if (snapshot !== undefined) return snapshot;
  const isCrash = ({ detail }: TraceEntry) =>
    detail?.kind === "crash" && detail.servers.includes(lagging.server);
  const since = history.entries.some(isCrash) ? " since its restart" : "";
  const sentence =
    `S${lagging.server} has applied ${entriesOnlyUpTo(delivered[lagging.server]!)}${since}, ` +
    `although it ${lagging.source} ${lagging.index}`;
  return { sentence, stalled: { server: lagging.server, part: "lastApplied" } };
}

/**
 * Explains a server that answered InstallSnapshot, but delivered neither the snapshot nor later
 * entries.
 */
function explainUndeliveredSnapshot(
  server: number,
  delivered: number,
  { history }: Stall,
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

function isAccepted(call: TracedCall, stall: Stall): boolean {
  return fieldOf(call.answer, "success") === true && isSettled(call.reply, stall);
}

/** Reports whether an entry is old enough for the servers to have acted on it. */
function isSettled(entry: TraceEntry | undefined, { endMs }: Stall): boolean {
  return entry !== undefined && entry.atMs <= endMs - maxReplicationDelayMs;
}

function explainLaggingFollower(
  exchanges: readonly Exchange[],
  lastIndex: number,
  stall: Stall,
): Finding | undefined {
  const lastIndexOf = ({ follower }: Exchange) =>
    stall.history.logAfter(follower, Infinity)?.lastIndex ?? lastIndex;
  const last = exchanges.toSorted((a, b) => lastIndexOf(a) - lastIndexOf(b))[0];
  if (last === undefined || lastIndexOf(last) >= lastIndex) return undefined;
  const { leader, follower, followerState, appends } = last;
  const missing = entriesText(lastIndexOf(last) + 1, lastIndex);
  const entries = appends.reduce((sum, { sent }) => sum + (numberOf(sent, "entries") ?? 0), 0);
  const latest = appends.at(-1);
  return {
    sentence:
      `S${follower} ${followerState ? "lacks" : "has not acknowledged"} ${missing}, which ` +
      `S${leader}, the leader, has had for at least ${duration(maxReplicationDelayMs)}`,
    facts: [
      `in the last ${duration(stall.endMs - stall.startMs)}, S${leader} sent ` +
        `S${follower} ${entries} entries in ${appends.length} AppendEntries`,
      ...(latest === undefined ? [] : ignoredReply(stall.history, latest)),
    ],
    stalled: nextIndexOf(last),
    decisions: lastReplies(last, stall),
  };
}

function explainUncommittedEntry(
  leader: number,
  leaderState: StateDetail,
  settled: StateDetail,
  stall: Stall,
): Finding | undefined {
  // A leader commits only entries of its own term by counting replicas (§5.4.2).
  if (
    leaderState.commitIndex >= settled.lastIndex ||
    leaderState.lastTerm !== leaderState.currentTerm
  )
    return undefined;
  const holders = stall.available.filter(
    (server) => (stall.states[server]?.lastIndex ?? 0) >= leaderState.lastIndex,
  );
  if (!stall.members.isQuorum(holders)) return undefined;
  const { history } = stall;
  const [first] = acknowledgingCalls(history, leader, leaderState.lastIndex, Infinity) ?? [];
  const last = history.calls.findLast(({ from, reply }) => from === leader && reply);
  return {
    decisions: [...receipt(history, first?.reply), ...receipt(history, last?.reply)],
    sentence:
      `S${leader}, the leader, has committed ` +
      `${entriesOnlyUpTo(leaderState.commitIndex)}, although a ` +
      `majority has index ${leaderState.lastIndex}`,
    facts: acknowledgementsOf(history, leader, leaderState.lastIndex, Infinity).facts,
  };
}

function explainLaggingCommitIndex(
  exchanges: readonly Exchange[],
  leaderState: StateDetail,
  { history }: Stall,
): Finding | undefined {
  const behind = exchanges.find(
    ({ followerState }) => followerState && followerState.commitIndex < leaderState.commitIndex,
  );
  const last = behind?.appends.findLast(({ arrival }) => arrival !== undefined);
  if (behind === undefined || last === undefined) return undefined;
  const leaderCommit = numberOf(last.sent, "leaderCommit");
  const entries = numberOf(last.sent, "entries") === 0 ? " and no entries" : "";
  const lastRequest = `the last AppendEntries that reached S${behind.follower}`;
  return {
    sentence:
      `S${behind.follower} has committed ` +
      `${entriesOnlyUpTo(behind.followerState!.commitIndex)}, although ` +
      `S${behind.leader}, the leader, has committed index ${leaderState.commitIndex}`,
    facts:
      leaderCommit === undefined
        ? []
        : [`${lastRequest} had leaderCommit ${leaderCommit}${entries}`],
    decisions: receipt(history, last.arrival),
  };
}

function explainUndeliveredEntry(stall: Stall): Finding | undefined {
  for (const server of stall.available) {
    const state = stall.states[server];
    if (state === undefined) continue;
    const { compacted, committed } = state.commands ?? {
      compacted: state.firstIndex - 1,
      committed: state.commitIndex,
    };
    const delivered = Math.max(stall.delivered[server]!, compacted);
    if (delivered < committed)
      return {
        sentence:
          `S${server} has committed index ${committed} but has delivered ` +
          `${entriesOnlyUpTo(delivered)} to its service`,
        facts: restartedWith(stall.history, server, Infinity),
        decisions: (["commitIndex", "lastApplied"] as const).flatMap((part) =>
          lastChange(stall.history, server, part, Infinity),
        ),
      };
  }
  return undefined;
}
