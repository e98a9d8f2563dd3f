import type { ShownEvent } from "../../failure/explanation.ts";
import { termIn } from "../../invariants/facts/log.ts";
import type { TraceHistory } from "../history.ts";
import { ignoredReply } from "../next-index.ts";
import { fieldOf, numberOf, type PacketEntry, type TracedCall } from "../packets.ts";
import { duration, logEnd, stepAt, times } from "../texts.ts";
import { type Exchange, exchangesOf, lastReplies, nextIndexOf } from "./exchanges.ts";
import type { Finding, LeaderTerm, Stall } from "./stall.ts";

/** Explains why the log of a follower does not catch up with that of the leader. */
export function explainReplication(leadership: LeaderTerm, stall: Stall): Finding | undefined {
  const exchanges = exchangesOf(leadership, stall);
  for (const explain of [
    explainRepeatedSnapshot,
    explainMissingSnapshot,
    explainRejections,
    explainLowAcknowledgements,
    explainOnlyHeartbeats,
    explainNoRequests,
  ]) {
    for (const exchange of exchanges) {
      const found = explain(exchange, stall, leadership);
      if (found !== undefined)
        return {
          stalled: nextIndexOf(exchange),
          decisions: lastReplies(exchange, stall),
          ...found,
        };
    }
  }
  return undefined;
}

/**
 * Fewer repetitions than this are normal, for example while a leader searches for the matching
 * index.
 */
const minRepetitions = 5;
/** A leader that is lowering prevLogIndex gets this long to find the matching index. */
const maxBacktrackMs = 1000;

function explainRejections(exchange: Exchange, { history }: Stall): Finding | undefined {
  const { leader, follower, appends, refusals } = exchange;
  const last = refusals.at(-1);
  const answered = appends.filter(({ answer }) => answer !== undefined);
  if (last === undefined || refusals.length < minRepetitions || answered.at(-1) !== last)
    return undefined;
  const indices = refusals.flatMap(({ sent }) => numberOf(sent, "prevLogIndex") ?? []);
  const final = indices.at(-1);
  // The messages do not use the field names of Figure 2.
  if (final === undefined) return undefined;
  const elapsedMs = last.answer!.atMs - refusals[0]!.answer!.atMs;
  if (final < indices[0]! && elapsedMs < maxBacktrackMs) return undefined;
  // A request counts as a retry only if it was sent after the refusal arrived.
  const firstRefusal = refusals.find(
    ({ sent, reply }) => reply && numberOf(sent, "prevLogIndex") === final,
  );
  const isStuck = firstRefusal !== undefined && firstRefusal.reply!.event < last.sent.event;
  return {
    sentence:
      `S${follower} rejects AppendEntries from S${leader}, the leader: ` +
      `${times(refusals.length)} in ${duration(elapsedMs)}`,
    facts: [
      describePrevLogIndices(indices, leader, isStuck),
      ...[whyRefused(last, history) ?? []].flat(),
      ...ignoredReply(history, last),
      ...messagesOf(last),
    ],
    steps: refusalSteps(refusals, follower),
  };
}

/** Compares the last refused request with both logs. */
function whyRefused(call: TracedCall, history: TraceHistory): string | undefined {
  const { from, to, sent, answer } = call;
  const followerState = history.stateBefore(to, answer!.event);
  const leader = history.stateAfter(from, sent.event);
  const index = history.indexIn(call, "prevLogIndex");
  const term = numberOf(sent, "prevLogTerm");
  if (index === undefined) return undefined;
  if ((numberOf(answer, "term") ?? 0) > (numberOf(sent, "term") ?? 0)) return undefined;
  if (followerState === undefined) {
    const anomaly = history.implied?.anomalies.find(({ server }) => server === to);
    const log = history.logAfter(to, answer!.event);
    if (anomaly !== undefined) return anomaly.text;
    return log && index > log.lastIndex
      ? `as far as the messages show, the log of S${to} ${logEnd(log.lastIndex, log.lastTerm)}`
      : undefined;
  }
  const sentTerm = leader === undefined ? term : termIn(leader, index);
  if (term !== sentTerm && sentTerm !== undefined && term !== undefined && term > 0)
    return index === 0
      ? `S${from} sends prevLogTerm ${term}, although no entry precedes index 1`
      : `S${from} sends prevLogTerm ${term}, but its own entry there is of term ${sentTerm}`;
  if (index > followerState.lastIndex)
    return `the log of S${to} ${logEnd(followerState.lastIndex, followerState.lastTerm)}`;
  const followerTerm = termIn(followerState, index);
  if (index === followerState.firstIndex - 1 && followerTerm !== term)
    return `S${to} has a snapshot up to that index, with term ${followerTerm} instead of ${term}`;
  if (index < followerState.firstIndex)
    return `S${to} has a snapshot up to index ${followerState.firstIndex - 1}`;
  return followerTerm === term
    ? `the log of S${to} has the same entry at index ${index}, of term ${term}`
    : `entry ${index} of S${to} is of term ${followerTerm}, and that of S${from} of term ${term}`;
}

/** Explains a leader that keeps sending a snapshot that the follower has already installed. */
function explainRepeatedSnapshot(
  { leader, follower, followerState, snapshots }: Exchange,
  { history, startMs }: Stall,
): Finding | undefined {
  const answered = snapshots.filter(
    ({ sent, reply }) => reply !== undefined && sent.atMs >= startMs,
  );
  const last = answered.at(-1);
  const index = last && history.indexIn(last, "lastIncludedIndex");
  const same = answered.filter((call) => history.indexIn(call, "lastIncludedIndex") === index);
  if (last === undefined || index === undefined || same.length < minRepetitions) return undefined;
  if (followerState ? followerState.firstIndex <= index : fieldOf(last.sent, "done") === false)
    return undefined;
  return {
    sentence: `S${leader}, the leader, sends S${follower} the same snapshot after each answer`,
    facts: [
      `S${leader} sent it ${times(same.length)} in ` +
        `${duration(last.sent.atMs - same[0]!.sent.atMs)}, up to index ${index}`,
      ...(followerState ? [`S${follower} has installed it`] : []),
    ],
    steps: snapshotSteps(last),
  };
}

/** Explains a follower that accepts entries, but keeps replying with a lower matchIndex. */
function explainLowAcknowledgements(
  { leader, follower, appends }: Exchange,
  { history }: Stall,
): Finding | undefined {
  const accepted = appends.filter(({ answer }) => fieldOf(answer, "success") === true);
  const latest = accepted.slice(-minRepetitions);
  const last = latest.at(-1);
  const matchIndex = numberOf(last?.answer, "matchIndex");
  if (last === undefined || matchIndex === undefined || latest.length < minRepetitions)
    return undefined;
  const index = matchIndex + history.indexShift;
  const isStuck = latest.every(
    (call) =>
      numberOf(call.answer, "matchIndex") === matchIndex && history.lastIndexOf(call)! > index,
  );
  if (!isStuck) return undefined;
  return {
    sentence:
      `S${follower} accepts the AppendEntries of S${leader}, the leader, up to index ` +
      `${history.lastIndexOf(last)}, but acknowledges only index ${index} in its replies`,
    facts: messagesOf(last),
    steps: [
      stepAt(last.sent, `sends S${follower} AppendEntries`),
      stepAt(last.answer!, `acknowledges only index ${index}`),
    ],
  };
}

/**
 * Explains a follower that needs entries that the leader has discarded, but installs no snapshot
 * (§7).
 */
function explainMissingSnapshot(exchange: Exchange, stall: Stall): Finding | undefined {
  const { leader, follower, leaderState, followerState, appends, refusals, snapshots } = exchange;
  const last = appends.at(-1);
  if (leaderState === undefined || followerState === undefined || last === undefined)
    return undefined;
  if (followerState.lastIndex >= leaderState.firstIndex - 1) return undefined;
  const latest = snapshots.at(-1);
  const sinceMs = latest?.sent.atMs ?? stall.startMs;
  const isWaiting = last.sent.atMs - sinceMs >= 1000;
  if (!isWaiting && snapshots.length < minRepetitions) return undefined;
  const sent = isWaiting
    ? `has sent it none for ${duration(stall.endMs - sinceMs)}`
    : `has sent it ${snapshots.length} in ${duration(sinceMs - snapshots[0]!.sent.atMs)}`;
  return {
    sentence: `S${follower} needs a snapshot, and S${leader}, the leader, ${sent}`,
    facts: [
      `the log of S${follower} ${logEnd(followerState.lastIndex, followerState.lastTerm)}, ` +
        `and that of S${leader} begins at index ${leaderState.firstIndex}`,
    ],
    steps: [
      ...snapshotSteps(latest),
      ...(refusals.length > 0
        ? refusalSteps(refusals.slice(-1), follower)
        : [stepAt(last.sent, `sends S${follower} another AppendEntries`)]),
    ],
  };
}

function snapshotSteps(call: TracedCall | undefined): ShownEvent[] {
  if (call === undefined) return [];
  const { to, sent, answer, lost } = call;
  const index = numberOf(sent, "lastIncludedIndex");
  return [
    stepAt(sent, `sends S${to} InstallSnapshot up to index ${index}`),
    ...(answer === undefined ? [] : [stepAt(answer, "answers InstallSnapshot")]),
    ...(lost === undefined ? [] : [stepAt(lost, "receives no reply")]),
  ];
}

/** Describes how prevLogIndex changed over the refused requests, especially the last ones. */
function describePrevLogIndices(
  indices: readonly number[],
  leader: number,
  isStuck: boolean,
): string {
  const [first, last] = [indices[0]!, indices.at(-1)!];
  const same = indices.length - 1 - indices.findLastIndex((index) => index !== last);
  if (same === indices.length)
    return last === 0 || !isStuck
      ? `each of them had prevLogIndex ${last}`
      : `each of them had prevLogIndex ${last}: S${leader} does not retry at a lower index`;
  const values = indices.filter((index, i) => index !== indices[i - 1]);
  const steps = values.slice(1).map((index, i) => values[i]! - index);
  if (steps.every((step) => step === 1) && steps.length >= minRepetitions)
    return `S${leader} lowers prevLogIndex by only 1 after each refusal, from ${first} to ${last}`;
  if (same >= minRepetitions && isStuck)
    return `the last ${same} had prevLogIndex ${last}: S${leader} does not retry at a lower index`;
  const recent = [...new Set(indices.slice(-10))].toSorted((a, b) => a - b);
  // With reordered requests, the index goes up and down even though the leader makes progress.
  const isFalling = indices.slice(0, indices.length / 2).every((index) => index > recent.at(-1)!);
  if (isFalling || steps.every((step) => step > 0))
    return `S${leader} lowered prevLogIndex from ${first} to ${last}`;
  return `the last ones had prevLogIndex ${recent.slice(0, 4).join(", ")} again and again`;
}

/** Returns the text of a packet without its direction: `AppendEntries(57) {...}`. */
function messageOf({ text, detail }: PacketEntry): string {
  return text.slice(text.indexOf(`${detail.method}(`));
}

function messagesOf({ from, to, sent, answer }: TracedCall): string[] {
  return [`S${from} sent ${messageOf(sent)}`, `S${to} answered ${messageOf(answer!)}`];
}

function refusalSteps(refusals: readonly TracedCall[], follower: number): ShownEvent[] {
  return [...new Set([refusals[0]!, ...refusals.slice(-2)])].flatMap((call) => {
    const index = numberOf(call.sent, "prevLogIndex");
    return [
      stepAt(call.sent, `sends S${follower} AppendEntries with prevLogIndex ${index}`),
      stepAt(call.answer!, "refuses the request"),
    ];
  });
}

function explainOnlyHeartbeats(exchange: Exchange, { history }: Stall): Finding | undefined {
  const { leader, follower, appends, snapshots } = exchange;
  const [leaderLog, followerLog] = [leader, follower].map((server) =>
    history.logAfter(server, Infinity),
  );
  if (
    leaderLog === undefined ||
    followerLog === undefined ||
    followerLog.lastIndex >= leaderLog.lastIndex
  )
    return undefined;
  const recent = appends.filter(({ sent }) => sent.atMs > appends.at(-1)!.sent.atMs - 2000);
  if (recent.length < minRepetitions || recent.some(({ sent }) => numberOf(sent, "entries") !== 0))
    return undefined;
  const last = recent.at(-1)!;
  const logs =
    exchange.leaderState === undefined
      ? `S${follower} has acknowledged only index ${followerLog.lastIndex}, ` +
        `and S${leader} has index ${leaderLog.lastIndex}`
      : `the log of S${follower} ${logEnd(followerLog.lastIndex, followerLog.lastTerm)} ` +
        `and that of S${leader} ${logEnd(leaderLog.lastIndex, leaderLog.lastTerm)}`;
  return {
    sentence:
      `S${leader}, the leader, sends S${follower} only heartbeats, although S${follower} ` +
      (exchange.leaderState ? "lacks entries" : "has not acknowledged all entries"),
    facts: [logs, ...ignoredReply(history, last)],
    steps: [
      ...snapshotSteps(snapshots.at(-1)),
      stepAt(last.sent, `sends S${follower} another AppendEntries without entries`),
    ],
  };
}

function explainNoRequests(
  { leader, follower, appends }: Exchange,
  { startMs, endMs, members }: Stall,
  { since }: LeaderTerm,
): Finding | undefined {
  const lastMs = appends.at(-1)?.sent.atMs ?? Math.max(startMs, since.atMs);
  if (endMs - lastMs < 1000) return undefined;
  const learner = members.learners.includes(follower) ? ", a learner," : "";
  return {
    sentence:
      `S${leader}, the leader, has sent S${follower}${learner} no AppendEntries for ` +
      `${duration(endMs - lastMs)}`,
    steps: appends
      .slice(-1)
      .map(({ sent }) => stepAt(sent, `sends S${follower} its last AppendEntries`)),
  };
}
