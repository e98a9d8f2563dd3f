import { answers } from "../action.ts";
import { rpcKinds } from "../invariants/facts/figure2.ts";
import type { ImpliedCall } from "../invariants/facts/implied-call.ts";
import type { ImpliedServer } from "../invariants/facts/implied-cluster.ts";
import { emptyLog, isAhead, type Log, termIn } from "../invariants/facts/log.ts";
import type { TraceEntry } from "../sim/trace.ts";
import type { Suspect } from "./draft.ts";
import type { History } from "./history.ts";
import { ImpliedTrace, receptionOf } from "./implied-trace.ts";
import { fieldOf, numberOf, type TracedCall } from "./packets.ts";
import { logEnd, stepAt } from "./texts.ts";

interface Mistake extends Suspect {
  /** Whether it only shows that the log had become wrong before. */
  isSymptom?: boolean;
}

type Call = readonly [TracedCall, ImpliedCall];

/** What a hint needs to know of a server besides the state that its messages imply. */
class Watched {
  readonly implied: ImpliedServer;
  /** Its log after each change. */
  readonly logs: { readonly event: number; readonly log: Log }[] = [];
  /** False if it may have changed or lost the last entry without a message, and rightly so. */
  isSure = true;
  /** How it showed that it had the last entry. */
  shown: "acknowledged" | "sent" = "acknowledged";
  /** What it did since then: a restart, and accepted requests that end earlier, by last index. */
  hasRestarted = false;
  readonly shorter = new Map<number, Call>();
  /** Its votes for logs behind this one: they may be due to a loss that shows later. */
  votes: Mistake[] = [];
  applied = 0;
  /** By index: the event in which it accepted the command. */
  readonly acceptedIn: number[] = [];
  saveEvent = 0;
  /** The highest index that it has wrongly taken for committed. One hint is enough for that. */
  blamed = 0;
  /** The latest AppendEntries that it sent or received. */
  latest: Call | undefined;

  constructor(implied: ImpliedServer) {
    this.implied = implied;
  }

  get committed(): number {
    return Math.max(this.implied.knownCommitted, this.blamed);
  }
}

/** Finds the messages and applied commands that contradict what earlier messages imply. */
export class ImpliedLogs {
  readonly #mistakes: Mistake[] = [];
  readonly #trace: ImpliedTrace;
  readonly #servers: readonly Watched[];
  /** The highest index that start() has returned. */
  #accepted = 0;
  /** False after an entry without a command: env.apply() then has other indices than messages. */
  #hasOneNumbering = true;
  /** The event from which the trace of a Go test lacks messages, or has those of killed servers. */
  #completeUntil = Number.POSITIVE_INFINITY;

  constructor({ entries, servers }: Pick<History, "entries" | "servers">) {
    this.#trace = new ImpliedTrace(entries, servers);
    this.#servers = this.#trace.cluster.servers.map((implied) => new Watched(implied));
    for (const entry of entries) {
      const call = this.#trace.callOf(entry);
      if (call) this.#readPacket(entry, call);
      else this.#readOther(entry);
    }
  }

  /** Oldest first. */
  get mistakes(): readonly Mistake[] {
    return this.#mistakes.filter(({ event }) => event < this.#completeUntil);
  }

  logAfter(server: number, event: number): Log {
    return this.#servers[server]?.logs.findLast((change) => change.event <= event)?.log ?? emptyLog;
  }

  #readOther(entry: TraceEntry): void {
    const { detail } = entry;
    this.#trace.read(entry);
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
  }

  #readPacket(entry: TraceEntry, call: Call): void {
    const [{ kind, sent, answer }, request] = call;
    const own = this.#servers[entry.server]!;
    const { implied } = own;
    const [before, couldHold] = [implied.log, implied.mayHold(request.previous)];
    this.#trace.read(entry);
    if (kind === rpcKinds.requestVote) {
      if (entry === sent) this.#requestsVote(own, call, before);
      if (entry === answer) this.#votes(own, call);
    } else if (entry === sent) this.#sends(own, call);
    else if (entry.detail?.kind === "arrival") this.#receives(own, entry, call, couldHold);
    else if (entry === answer) this.#answers(own, call);
    if (implied.log !== before) own.logs.push({ event: entry.event, log: implied.log });
  }

  #restarts(entry: TraceEntry): void {
    const own = this.#servers[entry.server]!;
    const { lastIndex } = own.implied.log;
    own.hasRestarted = true;
    if (own.shown !== "sent" || !own.isSure) return;
    // A leader may send entries before it saves them, but then it must not count its own copy.
    const holders = own.implied.leadership.holdersOf(lastIndex).length;
    own.isSure = own.committed >= lastIndex && 2 * holders <= this.#servers.length;
    if (!own.isSure || !this.#hasOneNumbering || own.saveEvent >= (own.acceptedIn[lastIndex] ?? 0))
      return;
    own.isSure = false;
    const text = `crashed without having saved entry ${lastIndex}, which it had committed`;
    this.#mistakes.push(stepAt(entry, text));
  }

  /** `log`: what the server had shown before. */
  #requestsVote(own: Watched, [call, request]: Call, log: Log): void {
    const { term, end } = request;
    const claim = `requested votes in term ${term} with a log that ${endText(end)}`;
    if (end.lastTerm > 0 && end.lastTerm >= term)
      this.#mistakes.push({ ...stepAt(call.sent, `${claim}, its new term`), request: call });
    if (own.implied.logShownBy !== request || !(isAhead(log, end) || isAhead(end, log))) return;
    if (isAhead(log, end)) this.#lost(own, log, call.sent, claim, own.shorter.get(end.lastIndex));
    own.shown = "sent";
    own.isSure = false;
  }

  #votes(own: Watched, [{ from, to, arrival, answer }, { term, end }]: Call): void {
    // A slow handler may reply after the log has changed.
    const log = this.logAfter(to, arrival!.event - 1);
    if (fieldOf(answer, "voteGranted") !== true || !own.isSure || !isAhead(log, end)) return;
    const voted = `voted in term ${term} for S${from}, whose log ${endText(end)}`;
    const text = `${voted}, although ${hadText(own, log)}`;
    // Either it has lost entries or it compares logs wrongly, so the text must allow for both.
    const cut = [...own.shorter.values()].findLast(([, each]) => !isAhead(each.end, end));
    const vote = stepAt(answer!, cut ? cutText(cut, text) : text);
    this.#mistakes.push(vote);
    own.votes.push(vote);
  }

  /** `shown` proves that the last entry of `log` is gone. `cut`: what may have cut it. */
  #lost(own: Watched, log: Log, at: TraceEntry, shown: string, cut: Call | undefined): void {
    if (!own.isSure) return;
    own.isSure = false;
    for (const vote of own.votes) vote.isSymptom = true;
    const text = `${shown}, although ${hadText(own, log)}`;
    this.#mistakes.push(
      cut ? stepAt(cut[0].arrival!, cutText(cut, text)) : { ...stepAt(at, text), isSymptom: true },
    );
  }

  #sends(own: Watched, [call, request]: Call): void {
    if (call.kind !== rpcKinds.appendEntries || request.term < own.implied.leadership.term) return;
    own.latest = [call, request];
    if (request.end.lastIndex > this.#accepted) this.#hasOneNumbering = false;
    if (own.implied.logShownBy === request) confirm(own, "sent");
    const index = this.#trace.cluster.commitIn(request) ?? 0;
    if (index <= own.committed) return;
    const text = `sent leaderCommit ${request.commit}${this.#uncommitted(own, index)}`;
    this.#mistakes.push({ ...stepAt(call.sent, text), request: call });
    own.blamed = index;
  }

  /** `couldHold`: whether the server can have had the entry before those of the request. */
  #receives(own: Watched, arrival: TraceEntry, call: Call, couldHold: boolean): void {
    const [, request] = call;
    const { kind, end } = request;
    if (kind === rpcKinds.appendEntries) own.latest = call;
    const reception = receptionOf(arrival, ...call);
    // The request may have replaced entries.
    if (reception === "unknown")
      own.isSure &&= termIn(own.implied.log, end.lastIndex) === end.lastTerm;
    if (reception !== "stores") return;
    if (kind === rpcKinds.appendEntries && !couldHold) {
      const text = `accepted ${requestText(request)}, although it had never received that entry`;
      this.#mistakes.push(stepAt(arrival, text, answers));
      own.isSure = false;
    } else if (own.implied.logShownBy === request) confirm(own, "acknowledged");
    else if (end.lastTerm > 0 && end.lastIndex < own.implied.log.lastIndex)
      own.shorter.set(end.lastIndex, call);
  }

  /** A slow handler may look at the log at any time between the arrival and the answer. */
  #answers(own: Watched, [{ to, arrival, answer }, request]: Call): void {
    const isStale = (numberOf(answer, "term") ?? 0) > request.term;
    if (arrival === undefined || isStale || fieldOf(answer, "success") !== false) return;
    const { lastIndex: index, lastTerm } = request.previous;
    const { log, snapshotIndex } = own.implied;
    // It may refuse a request that begins within its snapshot.
    if (index <= Math.max(own.applied, snapshotIndex)) return;
    const logs = [this.logAfter(to, arrival.event - 1), log];
    if (logs.some((each) => termIn(each, index) !== lastTerm)) return;
    const cut = [...own.shorter].findLast(([last]) => last < index)?.[1];
    this.#lost(own, log, arrival, `refused ${requestText(request)}`, cut);
  }

  #applies(own: Watched, entry: TraceEntry, index: number): void {
    own.applied = Math.max(own.applied, index);
    if (index <= own.committed || !this.#hasOneNumbering || own.latest === undefined) return;
    this.#mistakes.push(stepAt(entry, `applied index ${index}${this.#uncommitted(own, index)}`));
    own.blamed = index;
  }

  /** States why a server could not know that an index was committed. */
  #uncommitted(own: Watched, index: number): string {
    const [{ from, answer }, { commit, end }] = own.latest!;
    if (this.#servers[from] !== own) {
      const request = `S${from}'s last AppendEntries`;
      return fieldOf(answer, "success") === false
        ? `, although it had refused ${request}`
        : `, although ${request} had leaderCommit ${commit} and ended at index ${end.lastIndex}`;
    }
    const { leadership, log } = own.implied;
    const leader = ` as leader of term ${leadership.term}`;
    const term = termIn(log, index) ?? leadership.term;
    const count = `${1 + leadership.holdersOf(index).length} of ${this.#servers.length}`;
    return term < leadership.term
      ? `${leader}: an entry of term ${term}, before a majority had acknowledged one of its own`
      : `${leader}, although only ${count} servers, including itself, had acknowledged it`;
  }
}

/** The server has shown the last entry of its log anew. */
function confirm(own: Watched, shown: Watched["shown"]): void {
  Object.assign(own, { shown, isSure: true, hasRestarted: false, votes: [] });
  own.shorter.clear();
}

const endText = ({ lastIndex, lastTerm }: Log) => logEnd(lastIndex, lastTerm);

function hadText({ shown, hasRestarted }: Watched, { lastIndex, lastTerm }: Log): string {
  const when = hasRestarted ? " before its restart" : "";
  return `it had ${shown} entry ${lastIndex} of term ${lastTerm}${when}`;
}

const cutText = ([{ from, method }, { end }]: Call, later: string) =>
  `accepted S${from}'s ${method} up to index ${end.lastIndex} and then ${later}`;

const requestText = ({ from, previous: { lastIndex, lastTerm } }: ImpliedCall) =>
  `S${from}'s AppendEntries with prevLogIndex ${lastIndex} and prevLogTerm ${lastTerm}`;
