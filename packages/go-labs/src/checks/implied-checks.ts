import {
  evidence,
  type ImpliedCall,
  ImpliedCluster,
  InvariantViolation,
  type Moment,
  type RpcKind,
  rpcKinds,
} from "@raft-stress/checks/invariants";
import type { ViolationReport } from "@raft-stress/go/raft";
import { invariants } from "@raft-stress/results";

/** The latest snapshot that a server has received from a leader. */
interface InstalledSnapshot {
  readonly end: ImpliedCall["end"];
  readonly answeredAt: Moment;
  isDelivered: boolean;
  /**
   * When, and in which term, the server accepted an AppendEntries that follows the snapshot's last
   * entry.
   */
  accepted?: Moment & { readonly term: number };
}

const sentTexts: Readonly<Record<RpcKind, string>> = {
  [rpcKinds.requestVote]: "requested votes in",
  [rpcKinds.appendEntries]: "sent AppendEntries of",
  [rpcKinds.installSnapshot]: "sent InstallSnapshot of",
};

/**
 * Checks Durable Quorum, Commit Rule, the term in Stable Storage, and Log Terms after a snapshot.
 * The harness reads inspect() for these invariants; here the state is inferred from messages.
 */
export class ImpliedChecks {
  /** How often each invariant was checked. */
  readonly counts = { durableQuorum: 0, commitRule: 0, stableStorage: 0 };
  readonly #cluster: ImpliedCluster;
  readonly #off: ReadonlySet<string>;
  readonly #report: ViolationReport;
  /** For each server, its last crash and its last start. */
  readonly #crashes: Moment[] = [];
  readonly #starts: Moment[] = [];
  readonly #installed: (InstalledSnapshot | undefined)[] = [];
  /** For each server, the leaders' requests that it has received but not answered. */
  readonly #unanswered: Set<ImpliedCall>[];
  /** For each server, the last index that another one could have told it to be committed. */
  readonly #toldCommitted: number[] = [];

  /** `off` has the names of the invariants that are not checked. It may grow. */
  constructor(servers: number, off: ReadonlySet<string>, report: ViolationReport) {
    this.#off = off;
    this.#cluster = new ImpliedCluster(servers);
    this.#report = report;
    this.#unanswered = Array.from({ length: servers }, () => new Set());
  }

  booted(server: number, now: Moment): void {
    this.#cluster.servers[server]!.restarted();
    this.#starts[server] = now;
  }

  crashed(server: number, now: Moment): void {
    this.#crashes[server] = now;
    if (!this.#installed[server]?.accepted) this.#installed[server] = undefined;
  }

  deliveredSnapshot(server: number): void {
    const installed = this.#installed[server];
    if (installed !== undefined) installed.isDelivered = true;
  }

  sent(call: ImpliedCall): void {
    const cluster = this.#cluster;
    const { announced } = cluster;
    cluster.sent(call);
    if (call.kind === rpcKinds.requestVote) this.#compareWithSnapshot(call);
    const isNew = call.kind === rpcKinds.appendEntries && cluster.announced > announced;
    if (isNew && cluster.servers.length > 1) this.#committed(call, cluster.announced);
  }

  arrived(call: ImpliedCall): void {
    if (call.kind === rpcKinds.requestVote) this.#mayTellCommit(call.from, call.to);
    else this.#unanswered[call.to]!.add(call);
  }

  /** Assumes that a message passes on its sender's commitIndex, as even votes do in some Rafts. */
  #mayTellCommit(from: number, to: number): void {
    const told = this.#toldCommitted;
    told[to] = Math.max(told[to] ?? 0, told[from] ?? 0, this.#cluster.servers[from]!.committable);
  }

  /**
   * A reply may report all that the follower has stored. That includes the entries of handlers that
   * have not returned yet, or never will because of a crash.
   */
  #mayAcknowledgeOthers(call: ImpliedCall): void {
    const unanswered = this.#unanswered[call.to]!;
    unanswered.delete(call);
    for (const other of unanswered) {
      if (other.term === call.term) this.#cluster.acknowledged(other);
      if (other.term <= call.term) unanswered.delete(other);
    }
  }

  answered(call: ImpliedCall, term: number | undefined, accepts: boolean, now: Moment): void {
    this.#cluster.answered(call, term, accepts, now);
    this.#mayTellCommit(call.to, call.from);
    if (call.kind !== rpcKinds.requestVote) this.#mayAcknowledgeOthers(call);
    // An acknowledgement is counted when it is sent, not when it arrives, which can only make the
    // check more lenient. InstallSnapshot has no Success field in the paper, and labs that add one
    // may not set it.
    if (call.kind === rpcKinds.installSnapshot || (call.kind === rpcKinds.appendEntries && accepts))
      this.#cluster.acknowledged(call);
    const { to, end, previous, kind } = call;
    const installed = this.#installed[to];
    if (kind === rpcKinds.installSnapshot && end.lastIndex > (installed?.end.lastIndex ?? 0))
      this.#installed[to] = { end, answeredAt: now, isDelivered: false };
    else if (kind === rpcKinds.appendEntries && accepts && installed !== undefined) {
      const { lastIndex, lastTerm } = installed.end;
      if (previous.lastIndex === lastIndex && previous.lastTerm === lastTerm)
        installed.accepted ??= { ...now, term: call.term };
    }
  }

  /**
   * A server that keeps conflicting entries after a snapshot (Figure 13, step 6) reveals them in
   * its next election. Some labs install a snapshot long after replying, so it counts only once the
   * service has received it and the server has confirmed that its log has the snapshot's last
   * entry.
   */
  #compareWithSnapshot({ from, term, end, sentAt }: ImpliedCall): void {
    const { end: last, answeredAt, isDelivered, accepted } = this.#installed[from] ?? {};
    if (!last || !isDelivered || !accepted || term <= accepted.term) return;
    if (end.lastIndex <= last.lastIndex || end.lastTerm <= 0 || end.lastTerm >= last.lastTerm)
      return;
    const { name, source } = invariants.logTerms;
    const request = `requested votes with entry ${end.lastIndex} of term ${end.lastTerm}`;
    const snapshot = `a snapshot up to entry ${last.lastIndex} of term ${last.lastTerm}`;
    const events = [
      evidence(answeredAt!, from, `S${from} got ${snapshot}`),
      evidence(sentAt, from, `S${from} requested votes with lastLogTerm ${end.lastTerm}`),
    ];
    const sentence = `S${from} ${request} as its last one, although it had installed ${snapshot}`;
    const symptom = { kind: "logTerms", rule: "decreasingTerms", index: end.lastIndex } as const;
    this.#report(new InvariantViolation(name, source, sentence, from, events, symptom));
  }

  /** Checks a commit when a leader is the first to announce it. */
  #committed({ from, term, commit, sentAt }: ImpliedCall, index: number): void {
    const { leadership, replicated, committable } = this.#cluster.servers[from]!;
    this.counts.durableQuorum++;
    if (leadership.termSent(index) !== undefined) this.counts.commitRule++;
    if (index <= Math.max(committable, this.#toldCommitted[from] ?? 0)) return;
    const lacksQuorum = index > replicated;
    const symptom = lacksQuorum
      ? ({ kind: "durableQuorum", rule: "tooFewCopies", index } as const)
      : ({ kind: "commitRule", index } as const);
    const { name, source } = invariants[symptom.kind];
    if (this.#off.has(name)) return;
    const holders = [from, ...leadership.holdersOf(index)].map((server) => `S${server}`);
    const problem = lacksQuorum
      ? `, which only ${holders.join(", ")} had acknowledged`
      : ` of term ${leadership.termSent(index)} without an entry of its own term`;
    const sentence = `S${from}, leader of term ${term}, committed entry ${index}${problem}`;
    const event = evidence(sentAt, from, `S${from} sent leaderCommit ${commit}`);
    this.#report(new InvariantViolation(name, source, sentence, from, [event], symptom));
  }

  /**
   * Reports a violation and returns false if `term` is lower than that of a message sent before the
   * last crash. `how` describes how the server revealed the term.
   */
  checkTermKept(server: number, term: number, now: Moment, how?: string): boolean {
    const { highestSent, boots } = this.#cluster.servers[server]!;
    if (highestSent === undefined || highestSent.boots === boots) return true;
    this.counts.stableStorage++;
    if (term >= highestSent.term) return true;
    const { name, source } = invariants.stableStorage;
    const shown = how ?? `is in term ${term}`;
    const { kind, term: before } = highestSent;
    const sent = `${kind ? sentTexts[kind] : "sent a reply of"} term ${before}`;
    const events = [
      evidence(highestSent, server, `S${server} ${sent}`),
      evidence(this.#crashes[server]!, server, `S${server} crashed`),
      evidence(this.#starts[server]!, server, `S${server} restarted`),
      evidence(now, server, `S${server} ${shown}`),
    ];
    const sentence = `S${server} ${shown} after a restart; before its crash it had ${sent}`;
    const symptom = { kind: "stableStorage", rule: "lostTerm" } as const;
    this.#report(new InvariantViolation(name, source, sentence, server, events, symptom));
    return false;
  }
}
