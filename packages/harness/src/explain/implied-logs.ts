import { answers } from "../action.ts";
import { Acknowledgements } from "../invariants/facts/acknowledgements.ts";
import { rpcKinds } from "../invariants/facts/figure2.ts";
import type { TraceEntry } from "../sim/trace.ts";
import type { Suspect } from "./draft.ts";
import type { History } from "./history.ts";
import { isAhead, type Log, termIn } from "./log.ts";
import { fieldOf, isPacket, numberOf, type TracedCall, voteTermOf } from "./packets.ts";
import { logEnd, stepAt } from "./texts.ts";

interface Mistake extends Suspect {
  /** Whether it only shows that the log had become wrong before. */
  isSymptom?: boolean;
}

const empty: Log = { lastIndex: 0, lastTerm: 0 };

/** What the messages of one server imply by the rules of Figure 2. */
class Implied {
  /** Its log after each change. It may have further entries that it has not sent. */
  readonly logs: { readonly event: number; readonly log: Log }[] = [];
  log = empty;
  /** False if it may have changed or lost the last entry without a message, and rightly so. */
  isSure = true;
  /** How it showed that it had the last entry. */
  shown: "acknowledged" | "sent" = "acknowledged";
  /** What it did since then: a restart, and accepted requests that end earlier, by last index. */
  hasRestarted = false;
  readonly shorter = new Map<number, TracedCall>();
  /** Its votes for logs behind this one: they may be due to a loss that shows later. */
  votes: Mistake[] = [];
  /** By term: the last index that it received with that term, and that it accepted in the term. */
  readonly received: number[] = [];
  readonly matched: number[] = [];
  snapshotIndex = 0;
  applied = 0;
  /** By index: the event in which it accepted the command. */
  readonly acceptedIn: number[] = [];
  saveEvent = 0;
  /** The highest index that it may know to be committed. */
  committed = 0;
  /** The latest AppendEntries that it sent or received. */
  latest: TracedCall | undefined;
  /** Those of the last term that it has led. */
  acknowledged = new Acknowledgements(0, 0);

  get ledTerm(): number {
    return this.acknowledged.term;
  }
}

/**
 * Stands in for inspect(): follows the log of each server through the entries that it sends and
 * acknowledges, and finds the messages that contradict them.
 */
export class ImpliedLogs {
  readonly #mistakes: Mistake[] = [];
  readonly #history: History;
  readonly #servers: readonly Implied[];
  /** The highest index that start() has returned. */
  #accepted = 0;
  /** False after an entry without a command: env.apply() then has other indices than messages. */
  #hasOneNumbering = true;
  /** The event from which the trace of a Go test lacks messages, or has those of killed servers. */
  #completeUntil = Number.POSITIVE_INFINITY;

  constructor(history: History) {
    this.#history = history;
    this.#servers = Array.from({ length: history.servers }, () => new Implied());
    for (const entry of history.entries) this.#read(entry);
  }

  /** Oldest first. */
  get mistakes(): readonly Mistake[] {
    return this.#mistakes.filter(({ event }) => event < this.#completeUntil);
  }

  logAfter(server: number, event: number): Log {
    return this.#servers[server]?.logs.findLast((change) => change.event <= event)?.log ?? empty;
  }

  #read(entry: TraceEntry): void {
    const { detail } = entry;
    if (entry.topic === "MISS") this.#completeUntil = Math.min(this.#completeUntil, entry.event);
    if (detail?.kind === "command") {
      this.#accepted = Math.max(this.#accepted, detail.index);
      this.#servers[detail.server]!.acceptedIn[detail.index] = entry.event;
    }
    if (detail?.kind === "start")
      for (const server of detail.servers) this.#restarts({ ...entry, server });
    const own = this.#servers[entry.server];
    if (own === undefined) return;
    if (detail?.kind === "save") own.saveEvent = entry.event;
    if (detail?.kind === "deliver" && !detail.isSnapshot) this.#applies(own, entry, detail.index);
    if (detail?.kind === "apply" && !this.#hasOneNumbering)
      own.applied = Math.max(own.applied, own.committed);
    const call = isPacket(entry) ? this.#history.callOf(entry) : undefined;
    if (call?.kind === undefined) return;
    if (call.kind === rpcKinds.requestVote) {
      if (voteTermOf(call) === undefined) return;
      if (entry === call.sent) this.#requestsVote(own, call);
      if (entry === call.answer) this.#votes(own, call);
    } else if (entry === call.sent) this.#sends(own, call);
    else if (detail?.kind === "arrival") this.#receives(own, entry, call);
    else if (entry === call.answer) this.#answers(own, call);
    else if (entry === call.reply) this.#counts(own, call);
    if (own.log !== own.logs.at(-1)?.log) own.logs.push({ event: entry.event, log: own.log });
  }

  #restarts(entry: TraceEntry): void {
    const own = this.#servers[entry.server]!;
    const { lastIndex } = own.log;
    own.hasRestarted = true;
    if (own.shown !== "sent" || !own.isSure) return;
    // A leader may send entries before it saves them, but then it must not count its own copy.
    const holders = own.acknowledged.holdersOf(lastIndex).length;
    own.isSure = own.committed >= lastIndex && 2 * holders <= this.#history.servers;
    if (!own.isSure || !this.#hasOneNumbering || own.saveEvent >= (own.acceptedIn[lastIndex] ?? 0))
      return;
    own.isSure = false;
    const text = `crashed without having saved entry ${lastIndex}, which it had committed`;
    this.#mistakes.push(stepAt(entry, text));
  }

  #requestsVote(own: Implied, call: TracedCall): void {
    const end = this.#endIn(call, "lastLogIndex", "lastLogTerm");
    const claim = `requested votes in term ${voteTermOf(call)} with a log that ${endText(end)}`;
    if (end.lastTerm > 0 && end.lastTerm >= voteTermOf(call)!) {
      this.#mistakes.push({ ...stepAt(call.sent, `${claim}, its new term`), request: call });
      return;
    }
    // A request may leave the server after the election is over.
    if (Math.max(own.ledTerm, own.matched.length - 1) >= voteTermOf(call)!) return;
    if (isAhead(own.log, end)) this.#lost(own, call.sent, claim, own.shorter.get(end.lastIndex));
    if (own.log.lastIndex === end.lastIndex && own.log.lastTerm === end.lastTerm) return;
    // Entries after the known ones are its own, of the last term that it led.
    this.#setLog(
      own,
      own.log,
      end,
      end.lastTerm === own.ledTerm ? own.log.lastIndex + 1 : Infinity,
    );
    own.shown = "sent";
    own.isSure = false;
  }

  #votes(own: Implied, call: TracedCall): void {
    const end = this.#endIn(call, "lastLogIndex", "lastLogTerm");
    // A slow handler may reply after the log has changed.
    const log = this.logAfter(call.to, call.arrival!.event - 1);
    if (fieldOf(call.answer, "voteGranted") !== true || !own.isSure || !isAhead(log, end)) return;
    const voted = `voted in term ${voteTermOf(call)} for S${call.from}, whose log ${endText(end)}`;
    const text = `${voted}, although ${hadText(own, log)}`;
    // Either it has lost entries or it compares logs wrongly, so the text must allow for both.
    const cut = [...own.shorter.values()].findLast((each) => !isAhead(this.#endOf(each), end));
    const vote = stepAt(call.answer!, cut ? this.#cutText(cut, text) : text);
    this.#mistakes.push(vote);
    own.votes.push(vote);
  }

  /** `shown`: what proves that the last entry is gone. `cut`: the request that may have cut it. */
  #lost(own: Implied, at: TraceEntry, shown: string, cut: TracedCall | undefined): void {
    if (!own.isSure) return;
    own.isSure = false;
    for (const vote of own.votes) vote.isSymptom = true;
    const text = `${shown}, although ${hadText(own, own.log)}`;
    this.#mistakes.push(
      cut
        ? stepAt(cut.arrival!, this.#cutText(cut, text))
        : { ...stepAt(at, text), isSymptom: true },
    );
  }

  #cutText(cut: TracedCall, later: string): string {
    const request = `S${cut.from}'s ${cut.method} up to index ${this.#endOf(cut).lastIndex}`;
    return `accepted ${request} and then ${later}`;
  }

  #sends(own: Implied, call: TracedCall): void {
    if (call.kind !== rpcKinds.appendEntries) return;
    const term = numberOf(call.sent, "term") ?? 0;
    // Some leaders repeat an unanswered request of an earlier term until it gets through.
    if (term < own.ledTerm) return;
    if (own.ledTerm !== term) own.acknowledged = new Acknowledgements(this.#history.servers, term);
    own.latest = call;
    const end = this.#endOf(call);
    if (end.lastIndex > this.#accepted) this.#hasOneNumbering = false;
    own.received[term] = Infinity;
    if (end.lastTerm === term) this.#extend(own, call, "sent");
    const leaderCommit = this.#history.indexIn(call, "leaderCommit") ?? 0;
    // If the first entry has index 0, leaderCommit may be the number of committed entries.
    if (leaderCommit - this.#history.indexShift <= own.committed) return;
    const sent = numberOf(call.sent, "leaderCommit");
    const text = `sent leaderCommit ${sent}${this.#uncommitted(own, leaderCommit)}`;
    this.#mistakes.push({ ...stepAt(call.sent, text), request: call });
    own.committed = leaderCommit;
  }

  #receives(own: Implied, arrival: TraceEntry, call: TracedCall): void {
    const { sent } = call;
    // Only the answer to the first arrival is known.
    const answer = arrival === call.arrival ? call.answer : undefined;
    const term = numberOf(sent, "term") ?? 0;
    const end = this.#endOf(call);
    const isSnapshot = call.kind === rpcKinds.installSnapshot;
    const { lastIndex: index, lastTerm: previous } = this.#endIn(
      call,
      "prevLogIndex",
      "prevLogTerm",
    );
    const isReceived =
      previous <= 0 || index <= Math.max(own.snapshotIndex, own.received[previous] ?? 0);
    if (isSnapshot) own.snapshotIndex = Math.max(own.snapshotIndex, end.lastIndex);
    else own.latest = call;
    if ((numberOf(answer, "term") ?? term) > term) return;
    if (fieldOf(answer, "success") === false) return;
    for (let at = index + 1; at <= end.lastIndex && !isSnapshot; at++) {
      const entryTerm = this.#history.termSent(call, at) ?? 0;
      own.received[entryTerm] = Math.max(own.received[entryTerm] ?? 0, at);
    }
    const matchIndex = (numberOf(answer, "matchIndex") ?? Infinity) + this.#history.indexShift;
    // The request may have replaced entries.
    if (answer === undefined || matchIndex < end.lastIndex)
      own.isSure &&= termIn(own.log, end.lastIndex) === end.lastTerm;
    else if (!isReceived) {
      const text = `accepted ${this.#requestText(call)}, although it had never received that entry`;
      this.#mistakes.push(stepAt(arrival, text, answers));
    } else if (fieldOf(sent, "done") !== false) this.#extend(own, call, "acknowledged");
    own.matched[term] = Math.max(own.matched[term] ?? 0, end.lastIndex);
    const leaderCommit = this.#history.indexIn(call, "leaderCommit") ?? Infinity;
    own.committed = Math.max(own.committed, Math.min(leaderCommit, own.matched[term]));
  }

  /** A slow handler may look at the log at any time between the arrival and the answer. */
  #answers(own: Implied, call: TracedCall): void {
    const { to, sent, arrival, answer } = call;
    const isStale = (numberOf(answer, "term") ?? 0) > (numberOf(sent, "term") ?? 0);
    if (arrival === undefined || isStale || fieldOf(answer, "success") !== false) return;
    const { lastIndex: index, lastTerm } = this.#endIn(call, "prevLogIndex", "prevLogTerm");
    // It may refuse a request that begins within its snapshot.
    if (index <= Math.max(own.applied, own.snapshotIndex)) return;
    const logs = [this.logAfter(to, arrival.event - 1), own.log];
    if (logs.some((log) => termIn(log, index) !== lastTerm)) return;
    const cut = [...own.shorter].findLast(([last]) => last < index)?.[1];
    this.#lost(own, arrival, `refused ${this.#requestText(call)}`, cut);
  }

  #requestText(call: TracedCall): string {
    const { lastIndex, lastTerm } = this.#endIn(call, "prevLogIndex", "prevLogTerm");
    const fields = `prevLogIndex ${lastIndex} and prevLogTerm ${lastTerm}`;
    return `S${call.from}'s AppendEntries with ${fields}`;
  }

  /** The log has the entries of the request. */
  #extend(own: Implied, call: TracedCall, shown: Implied["shown"]): void {
    const end = this.#endOf(call);
    const { log } = own;
    const known = termIn(log, end.lastIndex);
    if (end.lastTerm <= 0) return;
    if (end.lastIndex < log.lastIndex && (known ?? end.lastTerm) === end.lastTerm) {
      if (shown === "acknowledged") own.shorter.set(end.lastIndex, call);
      return;
    }
    if (shown === "sent") this.#setLog(own, log, end, log.lastIndex + 1);
    // The receiver has the log of the sender up to there (§5.3).
    else this.#setLog(own, this.logAfter(call.from, call.sent.event), end, Infinity);
    Object.assign(own, { shown, isSure: true, hasRestarted: false, votes: [] });
    own.shorter.clear();
  }

  /** The log is that of `source` up to `end`. `first`: where the last term begins, if it is new. */
  #setLog(own: Implied, { terms: runs = [] }: Log, end: Log, first: number): void {
    const terms = runs.filter(
      (_, i) => runs[i & ~1]! <= end.lastIndex && runs[i | 1]! <= end.lastTerm,
    );
    if (terms.at(-1) !== end.lastTerm) terms.push(Math.min(first, end.lastIndex), end.lastTerm);
    own.log = { ...end, terms };
  }

  /** A leader may commit an entry of its own term that a majority has acknowledged (§5.4.2). */
  #counts(own: Implied, call: TracedCall): void {
    const { to, sent, reply } = call;
    if (numberOf(sent, "term") !== own.ledTerm || fieldOf(reply, "success") === false) return;
    own.acknowledged.add(to, this.#endOf(call).lastIndex);
    const index = own.acknowledged.onMajority;
    const term = termIn(own.log, index);
    if ((term ?? own.ledTerm) === own.ledTerm) own.committed = Math.max(own.committed, index);
  }

  #applies(own: Implied, entry: TraceEntry, index: number): void {
    own.applied = Math.max(own.applied, index);
    if (index <= own.committed || !this.#hasOneNumbering || own.latest === undefined) return;
    this.#mistakes.push(stepAt(entry, `applied index ${index}${this.#uncommitted(own, index)}`));
    own.committed = index;
  }

  /** States why a server could not know that an index was committed. */
  #uncommitted(own: Implied, index: number): string {
    const call = own.latest!;
    if (this.#servers[call.from] !== own) {
      const request = `S${call.from}'s last AppendEntries`;
      if (fieldOf(call.answer, "success") === false) return `, although it had refused ${request}`;
      return (
        `, although ${request} had leaderCommit ${numberOf(call.sent, "leaderCommit")} and ended ` +
        `at index ${this.#endOf(call).lastIndex}`
      );
    }
    const leader = ` as leader of term ${own.ledTerm}`;
    const term = termIn(own.log, index) ?? own.ledTerm;
    const count = 1 + own.acknowledged.holdersOf(index).length;
    const { servers } = this.#history;
    return term < own.ledTerm
      ? `${leader}: an entry of term ${term}, before a majority had acknowledged one of its own`
      : `${leader}, although with itself only ${count} of ${servers} servers had acknowledged it`;
  }

  /** The last entry of an AppendEntries or InstallSnapshot. */
  #endOf(call: TracedCall): Log {
    if (call.kind === rpcKinds.installSnapshot)
      return this.#endIn(call, "lastIncludedIndex", "lastIncludedTerm");
    const lastTerm = call.sent.detail.entryTerms?.at(-1) ?? numberOf(call.sent, "prevLogTerm") ?? 0;
    return { lastIndex: this.#history.lastIndexOf(call) ?? 0, lastTerm };
  }

  #endIn(call: TracedCall, index: string, term: string): Log {
    const lastIndex = Math.max(0, this.#history.indexIn(call, index) ?? 0);
    return { lastIndex, lastTerm: lastIndex === 0 ? 0 : (numberOf(call.sent, term) ?? 0) };
  }
}

function endText({ lastIndex, lastTerm }: Log): string {
  return logEnd(lastIndex, lastTerm);
}

function hadText({ shown, hasRestarted }: Implied, { lastIndex, lastTerm }: Log): string {
  const when = hasRestarted ? " before its restart" : "";
  return `it had ${shown} entry ${lastIndex} of term ${lastTerm}${when}`;
}
