// The one place that derives the state of servers from their messages, for Rafts without inspect().
// Its readers are the checks of Go labs, the explanations, and the diagrams of report.html.
import type { RaftView } from "@raft-stress/raft/api";
import type { Moment } from "../violation.ts";
import { type RpcKind, rpcKinds } from "./figure2.ts";
import type { ImpliedCall } from "./implied-call.ts";
import { Leadership } from "./leadership.ts";
import { emptyLog, type Log, logUpTo, termIn } from "./log.ts";

/** A message whose term the sender must have persisted: a request, or a reply that accepts one. */
interface SentTerm extends Moment {
  readonly term: number;
  /** Undefined for a reply. */
  readonly kind: RpcKind | undefined;
  readonly boots: number;
}

/** What the messages of one server imply. It outlives crashes. */
export class ImpliedServer {
  boots = 0;

  // These hold for any correct Raft, so that a check may rest on them.
  /** Its first message with its highest term. A restart must not lose that term. */
  highestSent: SentTerm | undefined;
  /** For the last term that it has led. */
  leadership = new Leadership(0, -Infinity);
  /** The last index that a majority has acknowledged to it, in any term. */
  replicated = 0;
  /** The last index that it can have committed as leader. An unknown term counts as its own. */
  committable = 0;

  // These hold if it follows Figure 2 to the letter, so they are only for hints and diagrams.
  /** The highest term in its messages since its start, or else before; undefined without any. */
  currentTerm: number | undefined;
  role: RaftView["role"] = "follower";
  votedFor: number | undefined;
  commitIndex: number | undefined;
  /** It may have further entries that it has not sent. */
  log = emptyLog;
  /** The last request that has shown the end of `log`. */
  logShownBy: ImpliedCall | undefined;
  /** The highest index that it may know to be committed. */
  knownCommitted = 0;
  /** The end of the latest snapshot that has arrived. */
  snapshotIndex = 0;
  /** By the term of entries: the last index that it may have with that term. */
  readonly #held: number[] = [];
  /** By the term of a leader: the last index that it may have accepted from that leader. */
  readonly #matched: number[] = [];
  /** `boots` at its last message. */
  #termBoots = 0;

  restarted(): void {
    this.boots++;
    this.role = "follower";
    this.commitIndex = undefined;
  }

  /** Reports whether it has led this term or a later one, or has followed such a leader. */
  knowsLeaderOf(term: number): boolean {
    return Math.max(this.leadership.term, this.#matched.length - 1) >= term;
  }

  /** Reports whether it can have got an entry in some way. */
  mayHold({ lastIndex, lastTerm }: Log): boolean {
    return lastTerm <= 0 || lastIndex <= Math.max(this.snapshotIndex, this.#held[lastTerm] ?? 0);
  }

  /** It has sent a message. Returns false if that has an old term: a goroutine may send it late. */
  showsTerm(term: number): boolean {
    if (term < (this.currentTerm ?? 0) && this.#termBoots === this.boots) return false;
    if (term !== this.currentTerm) {
      this.role = "follower";
      this.votedFor = undefined;
    }
    this.currentTerm = term;
    this.#termBoots = this.boots;
    return true;
  }

  sentTerm(term: number, kind: RpcKind | undefined, at: Moment): void {
    if (term > (this.highestSent?.term ?? 0))
      this.highestSent = { ...at, term, kind, boots: this.boots };
  }

  leads(leadership: Leadership): void {
    this.leadership = leadership;
    this.#held[leadership.term] = Infinity;
  }

  /** A request of a leader has arrived, and is not known to be refused. */
  mayAccept({ term, previous, terms, end, commit = Infinity, indexShift }: ImpliedCall): void {
    for (let i = 0; i < terms.length; i++)
      this.#held[terms[i]!] = Math.max(this.#held[terms[i]!] ?? 0, previous.lastIndex + 1 + i);
    this.#matched[term] = Math.max(this.#matched[term] ?? 0, end.lastIndex);
    const committed = Math.min(commit + indexShift, this.#matched[term]);
    this.knownCommitted = Math.max(this.knownCommitted, committed);
  }

  /** It has the entries of a request, which may end before its log does. */
  holds(call: ImpliedCall, source: Log, firstOfTerm: number): void {
    const { lastIndex, lastTerm } = call.end;
    const isKnown = (termIn(this.log, lastIndex) ?? lastTerm) === lastTerm;
    if (lastTerm <= 0 || (lastIndex < this.log.lastIndex && isKnown)) return;
    this.log = logUpTo(source, call.end, firstOfTerm);
    this.logShownBy = call;
  }

  commits(index: number | undefined): void {
    if (index !== undefined && index >= (this.commitIndex ?? 0)) this.commitIndex = index;
  }
}

/** Follows the servers of a cluster through the three RPCs. Pre-votes must be left out. */
export class ImpliedCluster {
  readonly servers: readonly ImpliedServer[];
  /** The last index that any leader has announced as committed. Checks may rest on it. */
  announced = 0;
  /** The first AppendEntries: its leaderCommit is how this Raft says that nothing is committed. */
  #first: ImpliedCall | undefined;

  constructor(servers: number) {
    this.servers = Array.from({ length: servers }, () => new ImpliedServer());
  }

  /** Returns the last index that a request which has been `sent` announces as committed. */
  commitIn({ commit, indexShift }: ImpliedCall): number | undefined {
    if (commit === undefined) return undefined;
    const { commit: none = 0, end } = this.#first ?? {};
    // A Raft that begins with 1 counts its dummy entry. One that begins with -1 sends an index.
    if (none === 1 && end?.lastIndex === 0) return commit - 1;
    return none < 0 ? commit + indexShift : commit;
  }

  sent(call: ImpliedCall): void {
    const own = this.servers[call.from]!;
    own.sentTerm(call.term, call.kind, call.sentAt);
    const isCurrent = own.showsTerm(call.term);
    if (call.kind === rpcKinds.requestVote) this.#votesRequested(own, call);
    else this.#entriesSent(own, call);
    call.senderLog = own.log;
    if (!isCurrent) return;
    if (call.kind === rpcKinds.requestVote) own.votedFor = call.from;
    else own.commits(this.commitIn(call));
    own.role = call.kind === rpcKinds.requestVote && own.role !== "leader" ? "candidate" : "leader";
  }

  #votesRequested(own: ImpliedServer, call: ImpliedCall): void {
    const { log, leadership } = own;
    const { term, end } = call;
    // No log has an entry of the new term, and a request may leave after the election is over.
    if ((end.lastTerm > 0 && end.lastTerm >= term) || own.knowsLeaderOf(term)) return;
    // Entries after the known ones are its own, of the last term that it led.
    own.log = logUpTo(log, end, end.lastTerm === leadership.term ? log.lastIndex + 1 : Infinity);
    own.logShownBy = call;
  }

  #entriesSent(own: ImpliedServer, call: ImpliedCall): void {
    const { term, previous, terms, end } = call;
    if (term > own.leadership.term) own.leads(new Leadership(this.servers.length, term));
    if (call.kind === rpcKinds.installSnapshot) {
      // The receiver can become leader before any leaderCommit contains the end of the snapshot.
      this.announced = Math.max(this.announced, end.lastIndex);
      return;
    }
    // Some leaders repeat an unanswered request of an earlier term until it gets through.
    if (term < own.leadership.term) return;
    own.leadership.sent(previous.lastIndex, terms);
    if (end.lastTerm === term) own.holds(call, own.log, own.log.lastIndex + 1);
    this.#first ??= call;
    this.announced = Math.max(this.announced, this.commitIn(call) ?? 0);
    if (previous.lastIndex !== 1 || previous.lastTerm > 0) return;
    // Some logs begin with an entry without a term at index 1, which counts as committed.
    own.committable = Math.max(own.committable, 1);
    own.knownCommitted = Math.max(own.knownCommitted, 1);
  }

  /** A request of a leader arrives. `isRefused` is false if the reply is not known. */
  arrived(call: ImpliedCall, isRefused: boolean): void {
    const own = this.servers[call.to]!;
    if (call.kind === rpcKinds.installSnapshot)
      own.snapshotIndex = Math.max(own.snapshotIndex, call.end.lastIndex);
    if (!isRefused) own.mayAccept(call);
  }

  /** The receiver sends a reply. `term` is undefined if the reply has none. */
  answered(call: ImpliedCall, term: number | undefined, accepts: boolean, at: Moment): void {
    const own = this.servers[call.to]!;
    if (accepts && term !== undefined) own.sentTerm(term, undefined, at);
    const shown = term ?? (accepts ? call.term : undefined);
    if (shown === undefined || !own.showsTerm(shown) || shown !== call.term) return;
    // A candidate yields to the leader of its term, even if their logs differ (§5.2).
    if (call.kind !== rpcKinds.requestVote) own.role = "follower";
    else if (accepts) own.votedFor = call.from;
  }

  /** The receiver has stored all of a leader's request: it has that log up to there (§5.3). */
  stored(call: ImpliedCall): void {
    const own = this.servers[call.to]!;
    own.holds(call, call.senderLog ?? emptyLog, Infinity);
    const commit = this.commitIn(call);
    if (commit !== undefined) own.commits(Math.min(commit, call.end.lastIndex));
  }

  /** A leader may commit an entry of its own term that a majority has acknowledged (§5.4.2). */
  acknowledged({ from, to, term, end }: ImpliedCall): void {
    const own = this.servers[from]!;
    const { leadership } = own;
    if (term !== leadership.term) return;
    leadership.acknowledged(to, end.lastIndex);
    const index = leadership.onMajority;
    own.replicated = Math.max(own.replicated, index);
    // An older entry is safe, too, if it is on all servers.
    const isOwn = (leadership.termSent(index) ?? term) === term;
    own.committable = Math.max(own.committable, isOwn ? index : leadership.onAll);
    if ((termIn(own.log, index) ?? term) === term)
      own.knownCommitted = Math.max(own.knownCommitted, index);
  }
}
