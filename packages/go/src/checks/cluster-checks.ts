import {
  type CheckedRun,
  Checks,
  type Digest,
  evidence,
  extentInGo,
  type GoInput,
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

const keysByName = new Map(invariantKeys.map((key) => [invariants[key].name, key]));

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
  /** For each server whose method Kill was called since its last start, the event of that. */
  readonly #killEvents: (number | undefined)[] = [];
  /** The inputs that have turned out to be missing. */
  readonly #missing: GoInput[] = [];
  /** The number of terms that were compared with one from before a crash. */
  #termsAfterCrashes = 0;
  readonly servers: number;

  constructor(servers: number, report: ViolationReport) {
    this.servers = servers;
    this.#report = report;
    this.#checks = new Checks(this, servers, true);
    this.#messages = new MessageMonitor(this.#checks, noDisks);
    this.#commits = new LeaderCommits(servers, (violation) => this.fail(violation));
  }

  /** Called by all checks for each violation. */
  fail(thrown: unknown): void {
    if (!(thrown instanceof InvariantViolation)) throw thrown;
    const { property, evidence } = thrown.details;
    if (extentInGo(keysByName.get(property)!, this.#missing) === "none") return;
    // Neither the paper nor the course says what a server does after Kill.
    const isAfterKill = evidence.some(
      ({ server = -1, event }) => event > (this.#killEvents[server] ?? Infinity),
    );
    if (!isAfterKill) this.#report(thrown);
  }

  /** From now on, the checks that need one of these inputs are left out. */
  lacks(inputs: readonly GoInput[]): void {
    for (const input of inputs) if (!this.#missing.includes(input)) this.#missing.push(input);
    if (inputs.includes("allRequests"))
      this.#checks.hasOtherRequests = this.#checks.hasOtherEntries = true;
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    const own: Readonly<Record<string, number>> = {
      durableQuorum: this.#commits.quorumsChecked,
      commitRule: this.#commits.termsChecked,
      stableStorage: this.#termsAfterCrashes,
    };
    const counts = this.#checks.checkCounts();
    return invariantKeys.map((key, i) =>
      extentInGo(key, this.#missing) === "none" ? 0 : (own[key] ?? counts[i]!),
    );
  }

  booted(server: number): void {
    this.#checks.records[server]!.begin();
    this.#starts[server] = this.#now();
    this.#killEvents[server] = undefined;
  }

  /** The test calls Kill, perhaps while the server is still in the network. */
  toldToStop(server: number): void {
    this.#killEvents[server] ??= this.events;
  }

  crashed(server: number): void {
    this.#checks.records[server]!.end();
    this.#crashes[server] = this.#now();
  }

  #now(): Moment {
    return { event: this.events, atUs: this.nowUs };
  }

  saved(server: number): void {
    this.#checks.records[server]!.saves++;
    this.#checks.saved();
  }

  hasSaved(server: number): boolean {
    return this.#checks.records[server]!.saves > 0;
  }

  /** Returns undefined if the request does not fit the earlier ones in its numbers of entries. */
  sent(route: Route, request: Request): SentCall | undefined {
    const { from, kind } = route;
    this.#sentTerm(from, request.term, sentTexts[kind]);
    // A request that was not seen may have replaced the entry that the server has acknowledged.
    if (this.#checks.hasOtherRequests) this.#checks.records[from]!.durable.at = undefined;
    const paper = this.#messages.requestSent(from, kind, fieldsOf(kind, request));
    if (paper === undefined) return undefined;
    const call = { ...route, paper, request };
    if (kind !== rpcKinds.requestVote) this.#commits.sent(call, this.events, this.nowUs);
    return call;
  }

  arrived(call: SentCall): void {
    const record = this.#checks.records[call.to]!;
    if (!record.isRunning) return;
    call.boots = record.boots;
    this.#messages.requestArrived(call.to, call.paper);
  }

  /** Reports whether the instance that received a request has not been killed since. */
  isHandledByRunning({ to, boots }: SentCall): boolean {
    const record = this.#checks.records[to]!;
    return record.isRunning && record.boots === boots;
  }

  answered(call: SentCall, { term, isGranted, matchIndex }: Reply): void {
    // A handler may still run after its server has crashed. The network drops its reply.
    if (!this.isHandledByRunning(call)) return;
    if (isGranted) {
      const accepted = `accepted a request of term ${call.request.term}`;
      if (term !== undefined) this.#sentTerm(call.to, term, "sent a reply of");
      else this.#compareWithLastLife(call.to, call.request.term, accepted);
    }
    const fields = { term, voteGranted: isGranted, success: isGranted, matchIndex };
    this.#messages.replySent(call.to, call.paper, fields);
    // InstallSnapshot has no Success in the paper, and labs that add one may not set it.
    if (call.kind === rpcKinds.installSnapshot || (call.kind !== rpcKinds.requestVote && isGranted))
      this.#commits.acknowledged(call);
  }

  /** Called when GetState begins. The term may increase before it returns. */
  getStateCalled(call: number, server: number): void {
    this.#termAtCall.set(call, this.#checks.records[server]?.knownTerm ?? 0);
  }

  getStateReturned(call: number, server: number, term: number, leads: boolean): void {
    const former = this.#termAtCall.get(call) ?? 0;
    this.#termAtCall.delete(call);
    if (!this.#compareWithLastLife(server, term, `is in term ${term}`)) return;
    // Before its first message, nothing is known of its term. In some labs it begins at -1.
    if (former > 0) this.#checks.monotoneTerm.compare(server, former, term, "GetState");
    if (leads) this.#checks.leads(server, term, "returned isLeader from GetState()");
  }

  /** The server sent a message of its current term. */
  #sentTerm(server: number, term: number, text: string): void {
    this.#compareWithLastLife(server, term, `is in term ${term}`);
    if (term <= (this.#latest[server]?.term ?? 0)) return;
    const { boots } = this.#checks.records[server]!;
    this.#latest[server] = { ...this.#now(), term, text: `${text} term ${term}`, boots };
  }

  /**
   * Returns false, after a report, if a term is lower than that of a message from before the last
   * crash. `shown`: how the server shows the term.
   */
  #compareWithLastLife(server: number, term: number, shown: string): boolean {
    const sent = this.#latest[server];
    if (sent === undefined || sent.boots === this.#checks.records[server]!.boots) return true;
    this.#termsAfterCrashes++;
    if (term >= sent.term) return true;
    const { name, source } = invariants.stableStorage;
    const events = [
      evidence(sent, server, `S${server} ${sent.text}`),
      evidence(this.#crashes[server]!, server, `S${server} crashed`),
      evidence(this.#starts[server]!, server, `S${server} restarted`),
      evidence(this.#now(), server, `S${server} ${shown}`),
    ];
    const sentence = `S${server} ${shown} after a restart; before its crash it had ${sent.text}`;
    const symptom = { kind: "stableStorage" } as const;
    this.fail(new InvariantViolation(name, source, sentence, server, events, symptom));
    return false;
  }

  applied(server: number, index: number, command: string | Digest): void {
    this.#checks.stateMachineSafety.applies(server, index, command);
    this.#checks.commitBeforeApply.applied(server, index, command);
  }
}
