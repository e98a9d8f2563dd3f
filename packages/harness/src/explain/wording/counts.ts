// Words counts and absences. Each is computed here from its interval, whatever a rule expected.
import { pluralise } from "../../failure/wording.ts";
import { rpcKinds } from "../../invariants/facts/figure2.ts";
import { serverNames } from "../../sim/sim-event.ts";
import {
  campaignsIn,
  leadershipsIn,
  simultaneousMs,
  splitVotesIn,
  timingIn,
} from "../campaigns.ts";
import type { Count } from "../finding.ts";
import { type Interval, type Query, receiversOf } from "../interval.ts";
import { methodOf, numberOf, type TracedCall } from "../packets.ts";
import { positionText } from "../../timeline/names.ts";
import { duration } from "./phrases.ts";

const times = (count: number) => (count === 1 ? "once" : `${count} times`);

/** The interval must last until the failure. */
const during = ({ durationMs }: Interval, count: number) =>
  `${count === 0 ? "for" : "in the last"} ${duration(durationMs)}`;

/** `subject` names the server of the count. Returns undefined if there is nothing to say. */
export function countText(it: Count, interval: Interval, subject: string): string | undefined {
  const { history, entries } = interval;
  /** A server counts its replies before it appends a configuration entry in the same event. */
  const share = (server: number, others: readonly number[]) =>
    history.votersOf(server, (entries.at(-1)?.event ?? Infinity) - 1).count([server, ...others]);
  const withItself = (server: number, others: readonly number[]) =>
    others[0] === undefined ? "" : `: with itself, ${share(server, others)}`;
  switch (it.kind) {
    case "packets":
      return `${subject} has ${packetsText(it, interval)}`;
    case "rejections": {
      const { length } = interval.find({ ...it, action: "refused", rpc: "AppendEntries" });
      const count = `${times(length)} ${during(interval, length)}`;
      return `${subject} rejects AppendEntries from S${it.peer}, the leader: ${count}`;
    }
    case "retries":
      return retriesText(it.server, it.peer, interval);
    case "answers": {
      const { sent, from } = history.callOf(it.arrival)!;
      if (interval.calls("answer", it.server).some((call) => call.sent === sent)) return undefined;
      return `${subject} has not answered ${methodOf(sent)} of S${from} ${during(interval, 0)}`;
    }
    case "responders": {
      const others = interval.responders(it.server);
      const to = `to its AppendEntries since #${entries[0]!.event}${withItself(it.server, others)}`;
      return `${subject} has replies from ${serverNames(others)} ${to}`;
    }
    case "acknowledgements": {
      const others = receiversOf(interval.acknowledgements(it.server, it.term, it.index));
      const from = `from ${serverNames(others)} by #${entries.at(-1)!.event}`;
      const what = `acknowledgements of index ${it.index} in term ${it.term}`;
      return `${subject} had ${what} ${from}${withItself(it.server, others)}`;
    }
    case "votes": {
      const others = receiversOf(interval.votes(it.server, it.term));
      const from = `from ${serverNames(others)} by #${entries.at(-1)!.event}`;
      return `${subject} had votes for term ${it.term} ${from}${withItself(it.server, others)}`;
    }
    case "copies": {
      const arrived = interval.calls("arrival", it.server);
      const { length } = arrived.filter((call) => history.termSent(call, it.index) === it.term);
      const entry = `entry ${it.index} of term ${it.term}`;
      return `${subject} had received ${length || "no"} AppendEntries with ${entry}`;
    }
    case "elections":
      return `${subject} has ${electionsText(it.server, interval)}`;
    case "commands": {
      const { length } = interval.entriesOf("command", it.server);
      return `${subject} has accepted ${length || "no"} commands ${during(interval, length)}`;
    }
    case "saves": {
      const { length } = interval.entriesOf("save", it.server);
      return `${subject} had saved ${length ? times(length) : "nothing"} since #${entries[0]!.event}`;
    }
    case "applied": {
      const last = interval.entriesOf("apply", it.server).findLast((each) => !each.detail.isKilled);
      const what = last ? `entries only up to ${positionText(last.detail)}` : "no entries";
      return `${subject} has applied ${what} since it last started`;
    }
    case "splitVotes": {
      const { split, terms } = splitVotesIn(interval);
      const count = `${split} of ${terms} terms ${during(interval, terms)}`;
      return `servers started elections within ${simultaneousMs} ms of each other in ${count}`;
    }
    case "timing":
      return timingText(interval);
    case "leaders": {
      const { size } = new Set(leadershipsIn(entries).map(({ term }) => term));
      return `leaders of ${pluralise(size, "term")} have acted ${during(interval, size)}`;
    }
  }
}

function packetsText(query: Query, interval: Interval): string {
  const { action, rpc = "requests", peer, term } = query;
  const calls = interval.find(query);
  const what = `${calls.length || "no"} ${rpc}${term === undefined ? "" : ` of term ${term}`}`;
  const other = peer === undefined ? "" : ` ${action === "sent" ? "to" : "from"} S${peer}`;
  const text = `${action} ${what}${other} ${during(interval, calls.length)}`;
  const total = calls.reduce((sum, { sent }) => sum + (numberOf(sent, "entries") ?? Number.NaN), 0);
  if (action !== "sent" || calls[0]?.kind !== rpcKinds.appendEntries || Number.isNaN(total))
    return text;
  return `${text}, ${total === 0 ? "all without entries" : `with ${total} entries in all`}`;
}

/** Words how prevLogIndex changed over the requests that a follower refused. */
function retriesText(server: number, peer: number, interval: Interval): string | undefined {
  const indexOf = ({ sent }: TracedCall) => numberOf(sent, "prevLogIndex")!;
  const refused = interval.find({ server, peer, action: "refused", rpc: "AppendEntries" });
  const indices = refused.map(indexOf);
  const last = indices.at(-1);
  if (last === undefined) return undefined;
  const same = refused.slice(indices.findLastIndex((index) => index !== last) + 1);
  // A request is a retry only if it was sent after a refusal had arrived.
  const toldMs = same.find(({ reply }) => reply)?.reply?.atMs ?? Infinity;
  const query = { server: peer, peer: server, action: "sent", rpc: "AppendEntries" } as const;
  const retries = interval.after(toldMs).find(query).map(indexOf);
  const isStuck = last > 0 && retries.length >= 3 && retries.every((index) => index >= last);
  const values = new Set(indices).size;
  if (!isStuck && values > 1)
    return `they had ${values} values of prevLogIndex, first ${indices[0]} and last ${last}`;
  const text = `${values > 1 ? `the last ${same.length}` : "each"} of them had prevLogIndex ${last}`;
  return isStuck ? `${text}: S${peer} does not retry at a lower index` : text;
}

function electionsText(server: number, interval: Interval): string {
  const terms = campaignsIn(interval).flatMap((it) => (it.server === server ? it.term : []));
  const period = during(interval, terms.length);
  if (terms.length === 1) return `requested votes only in term ${terms[0]} ${period}`;
  if (terms.length > 1) return `requested votes in ${terms.length} terms ${period}`;
  const states = interval.entriesOf("state", server);
  const isSilent = states.some(({ detail }) => detail.role !== "follower");
  return `${isSilent ? "requested no votes" : "started no election"} ${period}`;
}

/** Raft needs an election timeout well above the times of a reply and of a heartbeat (§5.6). */
function timingText(interval: Interval): string | undefined {
  const { electionMs, replyMs, heartbeatMs } = timingIn(interval);
  const slower = [
    ...(replyMs > electionMs / 2 ? [`a reply took about ${duration(replyMs)}`] : []),
    ...(heartbeatMs > electionMs ? [`heartbeats were about ${duration(heartbeatMs)} apart`] : []),
  ];
  const elections = `servers often started their next election within ${duration(electionMs)}`;
  return slower[0] && `${during(interval, 1)}, ${elections}, but ${slower.join(" and ")}`;
}
