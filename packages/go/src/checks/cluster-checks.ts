import {
  type CheckedRun,
  Checks,
  evidence,
  InvariantViolation,
  invariantKeys,
  invariants,
  MessageMonitor,
  type RpcKind,
  rpcKinds,
} from "@raft-stress/harness/invariants";
import {
  fieldsOf,
  type Reply,
  type Request,
  type Route,
  type SentCall,
  type ViolationReport,
} from "./calls.ts";
import { LeaderCommits } from "./leader-commits.ts";

interface Moment {
  readonly event: number;
  readonly atUs: number;
}

interface TermMessage extends Moment {
  readonly term: number;
  /** What the server did, such as `requested votes in term 3`. */
  readonly text: string;
  /** The number of its starts. */
  readonly boots: number;
}

const sentTexts: Readonly<Record<RpcKind, string>> = {
  [rpcKinds.requestVote]: "requested votes in",
  [rpcKinds.appendEntries]: "sent AppendEntries of",
  [rpcKinds.installSnapshot]: "sent InstallSnapshot of",
};

/**
 * Invariants that are not checked. They assume atomic events, but the goroutines of a Go Raft
 * interleave, or the delays of the simulated network.
 */
const unchecked: ReadonlySet<string> = new Set(
  [
    invariants.eventStorm,
    invariants.startContract,
    invariants.proposedCommands,
    invariants.entryOrigin,
  ].map(({ name }) => name),
);

/** Invariants whose checks must know every request that a server has received. */
const needAllRequests: ReadonlySet<string> = new Set(
  [
    invariants.durableQuorum,
    invariants.commitRule,
    invariants.commitBeforeApply,
    invariants.writeAhead,
  ].map(({ name }) => name),
);

/** Persisted state is not readable in Go runs. */
const noDisks = { voted() {}, acknowledged() {} };

/** Checks the invariants of the harness on the servers of one Go cluster. */
export class ClusterChecks implements CheckedRun {
  events = 0;
  nowUs = 0;
  readonly stopped = false;
  readonly trace = { state() {} };
  readonly #report: ViolationReport;
  readonly #checks: Checks;
  readonly #messages: MessageMonitor;
  readonly #commits: LeaderCommits;
  /** For each server, the message with the highest term that it has sent. */
  readonly #latest: (TermMessage | undefined)[] = [];
  /** For each server, its last crash and its last start. */
  readonly #crashes: Moment[] = [];
  readonly #starts: Moment[] = [];
  /** For each pending call of GetState, the latest known term of the server before it. */
  readonly #termAtCall = new Map<number, number>();
  readonly servers: number;
  /**
   * Whether a request has arrived that a server sent after it was killed. The tester of 2025
   * connects killed servers again, and their goroutines may still run.
   */
  hasHeardKilled = false;

  constructor(servers: number, report: ViolationReport) {
    this.servers = servers;
    this.#report = report;
    this.#checks = new Checks(this, servers, true);
    this.#messages = new MessageMonitor(this.#checks, noDisks);
    this.#commits = new LeaderCommits(servers, (violation) => this.fail(violation));
  }

  /** Called by the checks for each violation. */
  fail(thrown: unknown): void {
    if (!(thrown instanceof InvariantViolation)) throw thrown;
    const { property } = thrown.details;
    if (unchecked.has(property) || (this.hasHeardKilled && needAllRequests.has(property))) return;
    this.#report(thrown);
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    const { quorumsChecked, termsChecked } = this.#commits;
    const own: Readonly<Record<string, number>> = {
      [invariants.durableQuorum.name]: quorumsChecked,
      [invariants.commitRule.name]: termsChecked,
    };
    const counts = this.#checks.checkCounts();
    return invariantKeys.map((key, i) => {
      const { name } = invariants[key];
      return unchecked.has(name) ? 0 : (own[name] ?? counts[i]!);
    });
  }

  booted(server: number): void {
    this.#checks.records[server]!.begin({} as never);
    this.#starts[server] = this.#now();
  }

  crashed(server: number): void {
    this.#checks.records[server]!.end();
    this.#crashes[server] = this.#now();
  }

  #now(): Moment {
    return { event: this.events, atUs: this.nowUs };
  }

  /** Called if the servers send requests that are unreadable. */
  hasOtherRequests(): void {
    this.#checks.hasOtherRequests = true;
  }

  saved(server: number): void {
    this.#checks.records[server]!.saves++;
    this.#checks.saved();
  }

  hasSaved(server: number): boolean {
    return this.#checks.records[server]!.saves > 0;
  }

  sent(route: Route, request: Request): SentCall | undefined {
    const { from, kind } = route;
    // Pre-votes have the term of an election that may not take place.
    if (!request.isOther && !this.#sentTerm(from, request.term, sentTexts[kind])) return undefined;
    const paper = this.#messages.requestSent(from, kind, fieldsOf(kind, request));
    if (paper === undefined) return undefined;
    const call = { ...route, paper, request };
    if (kind !== rpcKinds.requestVote && !this.#checks.hasOtherRequests)
      this.#commits.sent(call, this.events, this.nowUs);
    return call;
  }

  arrived(call: SentCall): void {
    const record = this.#checks.records[call.to]!;
    if (record.raft === undefined) return;
    call.boots = record.boots;
    this.#messages.requestArrived(call.to, call.paper);
  }

  /** Reports whether the instance that received a request has not been killed since. */
  isHandledByRunning({ to, boots }: SentCall): boolean {
    const record = this.#checks.records[to]!;
    return record.raft !== undefined && record.boots === boots;
  }

  answered(call: SentCall, { term, isGranted, matchIndex }: Reply): void {
    // A handler may still run after its server has crashed.
    if (this.#checks.records[call.to]!.boots !== call.boots) return;
    // The term of a refusal may be unset.
    const isCurrent = isGranted === true && term !== undefined;
    if (isCurrent && !this.#sentTerm(call.to, term, "answered a request of")) return;
    const fields = { term, voteGranted: isGranted, success: isGranted, matchIndex };
    this.#messages.replySent(call.to, call.paper, fields);
    if (call.kind === rpcKinds.requestVote) return;
    if (isGranted === undefined && call.kind === rpcKinds.appendEntries) this.hasOtherRequests();
    else if (isGranted !== false) this.#commits.acknowledged(call);
  }

  /** Called when GetState begins. The term may increase before it returns. */
  getStateCalled(call: number, server: number): void {
    this.#termAtCall.set(call, this.#checks.records[server]?.knownTerm ?? 0);
  }

  getStateReturned(call: number, server: number, term: number, leads: boolean): void {
    const former = this.#termAtCall.get(call) ?? 0;
    this.#termAtCall.delete(call);
    if (this.#hasLostTerm(server, term)) return;
    this.#checks.monotoneTerm.compare(server, former, term, "GetState");
    if (leads) this.#checks.leads(server, term, "returned isLeader from GetState()");
  }

  /** The server sent a message of its current term. Returns false if that term is a violation. */
  #sentTerm(server: number, term: number, text: string): boolean {
    if (this.#hasLostTerm(server, term)) return false;
    if (term > (this.#latest[server]?.term ?? 0)) {
      const { boots } = this.#checks.records[server]!;
      this.#latest[server] = { ...this.#now(), term, text: `${text} term ${term}`, boots };
    }
    return true;
  }

  /** Reports a term that is lower than that of a message from before the last crash. */
  #hasLostTerm(server: number, term: number): boolean {
    const sent = this.#latest[server];
    const { boots } = this.#checks.records[server]!;
    if (sent === undefined || sent.boots === boots || term >= sent.term) return false;
    const { name, source } = invariants.stableStorage;
    const restarted = `S${server} restarted in term ${term}`;
    const events = [
      evidence(sent, server, `S${server} ${sent.text}`),
      evidence(this.#crashes[server]!, server, `S${server} crashed`),
      evidence(this.#starts[server]!, server, restarted),
    ];
    const sentence = `${restarted}: before its crash it had ${sent.text}`;
    this.#report(
      new InvariantViolation(name, source, sentence, server, events, { kind: "stableStorage" }),
    );
    return true;
  }

  applied(server: number, index: number, command: string): void {
    const { stateMachineSafety, commitBeforeApply, hasOtherRequests } = this.#checks;
    stateMachineSafety.applies(server, index, command);
    if (!hasOtherRequests) commitBeforeApply.applied(server, index, command);
  }
}
