import {
  type CheckedRun,
  Checks,
  type Digest,
  ImpliedCall,
  InvariantViolation,
  MessageMonitor,
  rpcKinds,
} from "@raft-stress/checks/invariants";
import type { CallEvent, ObservedReply, RaftEvent } from "@raft-stress/go/raft";
import {
  fieldsOf,
  kindOf,
  numbersOf,
  type SentCall,
  type ViolationReport,
} from "@raft-stress/go/raft";
import { extentInGo, type GoInput, invariantKeys, invariants } from "@raft-stress/results";
import { ApplyOrderCheck } from "./apply-order.ts";
import { ImpliedChecks } from "./implied-checks.ts";
import { RefusalCounter } from "./storms.ts";

/** Persisted state is not readable in Go runs. */
const noDisks = { voted() {}, acknowledged() {} };

/** Checks the harness's invariants on servers whose messages are visible, but not their state. */
export class RaftGroupChecks implements CheckedRun {
  events = 0;
  nowUs = 0;
  readonly stopped = false;
  readonly trace = { state() {} };
  readonly #report: ViolationReport;
  readonly #checks: Checks;
  readonly #messages: MessageMonitor;
  readonly #implied: ImpliedChecks;
  readonly #refusals = new RefusalCounter((violation) => this.fail(violation));
  readonly applyOrder = new ApplyOrderCheck((violation) => this.fail(violation));
  /** For each pending GetState call, the server's latest known term when the call started. */
  readonly #termAtCall = new Map<number, number>();
  /** For each server, the event at which Kill was called since its last start, if any. */
  readonly #killEvents: (number | undefined)[] = [];
  /** The inputs that have turned out to be missing. */
  readonly #missing: GoInput[] = [];
  /** The names of the invariants that are skipped, or that lack inputs. */
  readonly #off = new Set<string>();
  readonly servers: number;
  /** The calls that are being checked, by number. The caller deletes them when they complete. */
  readonly calls = new Map<number, SentCall>();

  constructor(servers: number, report: ViolationReport) {
    this.servers = servers;
    this.#report = report;
    this.#checks = new Checks(this, servers, true);
    this.markMissing([]);
    this.#messages = new MessageMonitor(this.#checks, noDisks);
    this.#implied = new ImpliedChecks(servers, this.#off, (violation) => this.fail(violation));
  }

  /** Called by all checks for each violation. */
  fail(thrown: unknown): void {
    if (!(thrown instanceof InvariantViolation)) throw thrown;
    const { property, evidence } = thrown.details;
    if (this.#off.has(property)) return;
    // Ignore violations after Kill: neither the paper nor the course says what a server does then.
    const isAfterKill = evidence.some(
      ({ server = -1, event }) => event > (this.#killEvents[server] ?? Infinity),
    );
    if (!isAfterKill) this.#report(thrown);
  }

  /** See `ElectionQuorum.isDeposed`. */
  useRoles(isDeposed: (server: number, term: number) => boolean): void {
    this.#checks.electionQuorum.isDeposed = isDeposed;
  }

  /** These checks build no violations, because one that lacks inputs may fail at every event. */
  turnOff(names: readonly string[]): void {
    for (const name of names) this.#off.add(name);
    // The harness's limits for No Event Storm do not suit Go. storms.ts has its own.
    this.#checks.skippedInvariants = [invariants.eventStorm.name, ...this.#off];
  }

  /** Disables the checks that need any of these inputs. */
  markMissing(inputs: readonly GoInput[]): void {
    for (const input of inputs) if (!this.#missing.includes(input)) this.#missing.push(input);
    const lost = invariantKeys.filter((key) => extentInGo(key, this.#missing) === "none");
    this.turnOff(lost.map((key) => invariants[key].name));
    if (!inputs.includes("allRequests")) return;
    this.#checks.hasOtherRequests = true;
    this.#checks.hasOtherEntries = true;
    this.applyOrder.hasOtherRequests = true;
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    const impliedCounts: Readonly<Record<string, number>> = {
      ...this.#implied.counts,
      applyOrder: this.applyOrder.checked,
    };
    const counts = this.#checks.checkCounts();
    return invariantKeys.map((key, i) =>
      extentInGo(key, this.#missing) === "none" ? 0 : (impliedCounts[key] ?? counts[i]!),
    );
  }

  take(event: RaftEvent): void {
    if (event.type === "requestSent") this.#requestSent(event);
    else if ("call" in event) {
      const call = this.calls.get(event.call)!;
      if (event.type === "requestArrived") this.#requestArrived(call);
      else if (event.type === "replySent") this.#replySent(call, event.message);
      else if (event.type === "replyArrived") this.#replyArrived(call);
    } else if (event.type === "started") this.#started(event.server);
    else if (event.type === "crashed") this.#crashed(event.server);
    else if (event.type === "saved") this.#saved(event.server);
  }

  #started(server: number): void {
    this.#checks.records[server]!.begin();
    this.#implied.booted(server, this.#now());
    this.applyOrder.started(server);
    this.#killEvents[server] = undefined;
  }

  /** The test calls Kill, perhaps while the server is still in the network. */
  killCalled(server: number): void {
    this.#killEvents[server] ??= this.events;
  }

  #crashed(server: number): void {
    this.#checks.records[server]!.end();
    this.#implied.crashed(server, this.#now());
  }

  #now() {
    return { event: this.events, atUs: this.nowUs };
  }

  #saved(server: number): void {
    this.#checks.records[server]!.markPersisted();
    this.#checks.saved();
  }

  hasSaved(server: number): boolean {
    return this.#checks.records[server]!.saves > 0;
  }

  /** Does not track the call if its entry numbering is inconsistent with earlier requests. */
  #requestSent({ server: from, to, call, message }: CallEvent & { type: "requestSent" }): void {
    // Pre-votes are not checked, because their term is that of an election that may not take place.
    if (message.isOther) return;
    const kind = kindOf(message);
    const request = numbersOf(message);
    const route = { from, to, kind };
    if (kind === rpcKinds.installSnapshot) this.applyOrder.hasSentSnapshot = true;
    this.#implied.checkTermKept(from, request.term, this.#now());
    // Forget the acknowledged entry, because an unobserved request may have replaced it.
    if (this.#checks.hasOtherRequests)
      this.#checks.records[from]!.durable.acknowledgedAt = undefined;
    const paper = this.#messages.requestSent(from, kind, fieldsOf(message));
    const indexShift = paper === undefined ? 0 : paper.index - request.index;
    const implied = new ImpliedCall(route, request, indexShift, this.#now());
    this.#implied.sent(implied);
    if (paper !== undefined) this.calls.set(call, { from, to, kind, paper, request, implied });
  }

  #requestArrived(call: SentCall): void {
    const record = this.#checks.records[call.to]!;
    if (!record.isRunning) return;
    call.boots = record.boots;
    this.#messages.requestArrived(call.to, call.paper);
    this.#implied.arrived(call.implied);
  }

  /** Reports whether the instance that received a request has not been killed since. */
  isHandledByRunning({ to, boots }: SentCall): boolean {
    const record = this.#checks.records[to]!;
    return record.isRunning && record.boots === boots;
  }

  #replySent(call: SentCall, reply: ObservedReply): void {
    const { term } = reply;
    const isGranted = reply.voteGranted ?? reply.success;
    // A handler may still run after its server has crashed. The network drops its reply.
    if (!this.isHandledByRunning(call)) return;
    call.isGranted = isGranted;
    if (isGranted) {
      const accepted =
        term === undefined ? `accepted a request of term ${call.request.term}` : undefined;
      this.#implied.checkTermKept(call.to, term ?? call.request.term, this.#now(), accepted);
    }
    this.#messages.replySent(call.to, call.paper, reply);
    this.#implied.answered(call.implied, term, isGranted === true, this.#now());
  }

  /** Called when the caller has received the reply. */
  #replyArrived(call: SentCall): void {
    this.#messages.replyArrived(call.paper);
    if (call.kind === rpcKinds.appendEntries && call.isGranted !== undefined)
      this.#refusals.returned(call, call.isGranted, this.#now());
  }

  /** Called when a service receives a command or a snapshot. */
  delivered(server: number, index: number, isSnapshot: boolean): void {
    if (isSnapshot) this.#implied.deliveredSnapshot(server);
    // The order is not checked after Kill, because a Raft may then drop messages.
    if (this.#killEvents[server] === undefined)
      this.applyOrder.delivered({
        event: this.events,
        atUs: this.nowUs,
        server,
        index,
        isSnapshot,
      });
  }

  /** Called when GetState begins. The term may increase before it returns. */
  getStateCalled(call: number, server: number): void {
    this.#termAtCall.set(call, this.#checks.records[server]?.knownTerm ?? 0);
  }

  getStateReturned(call: number, server: number, term: number, isLeader: boolean): void {
    const previousTerm = this.#termAtCall.get(call) ?? 0;
    this.#termAtCall.delete(call);
    if (!this.#implied.checkTermKept(server, term, this.#now())) return;
    // The term is unknown before the server's first message. In some labs it begins at -1.
    if (previousTerm > 0) this.#checks.monotoneTerm.compare(server, previousTerm, term, "GetState");
    if (isLeader) this.#checks.leads(server, term, "returned isLeader from GetState()");
  }

  applied(server: number, index: number, command: string | Digest): void {
    this.#checks.stateMachineSafety.applies(server, { index }, command);
    if (!this.#off.has(invariants.commitBeforeApply.name))
      this.#checks.commitBeforeApply.applied(server, index, command);
  }
}
