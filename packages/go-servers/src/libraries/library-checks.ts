import {
  type CheckedRun,
  type Checks,
  checkMembers,
  InvariantViolation,
  MessageMonitor,
  type Moment,
  type PaperCall,
  readRequest,
  rpcKinds,
  type ServerRecord,
  StateMonitor,
} from "@raft-stress/checks/invariants";
import type {
  CallEvent,
  ObservedEntry,
  ObservedReply,
  PersistedState,
  RaftEvent,
} from "@raft-stress/go/raft";
import {
  ComparableChecks,
  fieldsOf,
  kindOf,
  ServerView,
  type ViolationReport,
} from "@raft-stress/go/raft";
import { type InvariantKey, invariantKeys, invariantsWith } from "@raft-stress/results";
import { inputsOf, type LibraryTraits } from "../library-invariants.ts";
import { DurabilityObligations } from "./obligations.ts";

interface Call {
  readonly paper: PaperCall;
  /** Whether its sender had already stepped down. */
  readonly isFromDeposed: boolean;
  accepted?: { readonly by: ServerRecord; readonly boots: number; readonly at: Moment };
}

/**
 * Passes the events of servers whose whole state is visible to the harness's monitors. The monitors
 * expect a server to handle one message at a time, whereas a library has several goroutines. So
 * this class decides at which events a server's state is consistent enough for each check.
 */
export class LibraryChecks implements CheckedRun {
  events = 0;
  nowUs = 0;
  readonly stopped = false;
  trace: CheckedRun["trace"] = { state() {} };
  readonly #traits: LibraryTraits;
  readonly #checked: readonly InvariantKey[];
  readonly #checkedAfterFailedWrite: readonly InvariantKey[];
  readonly #report: ViolationReport;
  readonly #checks: Checks;
  readonly #messages: MessageMonitor;
  readonly #states: StateMonitor;
  readonly #obligations: readonly DurabilityObligations[];
  readonly #views: ServerView[] = [];
  readonly #calls = new Map<number, Call>();
  /** `VOTER TERM CANDIDATE` for each vote that was requested, or found at a first start. */
  readonly #possibleVotes = new Set<string>();
  /** By server, the event at which its files were first damaged. */
  readonly #damagedAt = new Map<number, number>();
  #current: RaftEvent | undefined;

  constructor(servers: number, traits: LibraryTraits, report: ViolationReport) {
    this.#traits = traits;
    this.#checked = invariantsWith(inputsOf(traits));
    this.#checkedAfterFailedWrite = invariantsWith(inputsOf(traits), ["knownLog"]);
    this.#report = report;
    const checks = new ComparableChecks(this, servers, false);
    checks.observeLibrary();
    this.#checks = checks;
    this.#messages = new MessageMonitor(checks, {
      voted: (server, term, candidate) => this.#checkSavedVote(server, term, candidate),
      // A view's log is the persisted log, so the Acknowledged Entries invariant covers this.
      acknowledged() {},
    });
    this.#states = new StateMonitor(checks, false, () => false);
    this.#obligations = checks.records.map((record) => new DurabilityObligations(checks, record));
  }

  /** Called by all checks for each violation. */
  fail(thrown: unknown): void {
    if (!(thrown instanceof InvariantViolation)) throw thrown;
    const key = thrown.details.symptom!.kind as InvariantKey;
    const { type, server } = this.#current!;
    // A damaged server's state is arbitrary. If it spreads bad data, the checks catch it on its
    // peers.
    const isAboutDamaged = thrown.details.evidence.some(
      (step) => step.event > (this.#damagedAt.get(step.server ?? -1) ?? Infinity),
    );
    if (!this.#checked.includes(key) || this.#damagedAt.has(server) || isAboutDamaged) return;
    if (this.#views[server]!.hasStorageFailed && !this.#checkedAfterFailedWrite.includes(key))
      return;
    // A heartbeat may raise the term while another goroutine stores entries that it has accepted.
    if (key === "staleRequests" && type !== "replySent") return;
    this.#report(thrown);
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    const counts = this.#checks.checkCounts();
    return invariantKeys.map((key, i) => (this.#checked.includes(key) ? counts[i]! : 0));
  }

  take(event: RaftEvent): void {
    this.#current = event;
    const record = this.#checks.records[event.server]!;
    const view = this.#views[event.server]!;
    switch (event.type) {
      case "started":
        this.#started(record, event.state!);
        break;
      case "crashed":
        record.end();
        break;
      case "saved":
        view.saved = event.state!;
        break;
      case "storageFailed":
        view.hasStorageFailed = true;
        break;
      case "damaged":
        if (!this.#damagedAt.has(event.server)) this.#damagedAt.set(event.server, this.events);
        break;
      case "role":
        this.#roleChanged(record, event.role, event.term);
        break;
      case "committed":
        this.#committed(record, event.index);
        break;
      case "log":
        view.replace(event.from, event.entries);
        this.#logChanged(record, event.from, event.entries);
        // A membership entry is checked later, when the event with the new members arrives.
        if (view.role === "leader" && event.entries.every(({ hash }) => hash !== undefined))
          this.#checkMembers(record);
        break;
      case "snapshot":
        view.compact(event);
        this.#logChanged(record, view.firstIndex, []);
        break;
      case "members":
        view.members = event.members;
        if (view.role === "leader" || this.#traits.membersChangeWhen === "applied")
          this.#checkMembers(record);
        break;
      default:
        if ("call" in event) this.#handleCallEvent(record, event);
    }
  }

  #checkState(record: ServerRecord): void {
    this.#states.check(record, this.#views[record.server]!);
    record.finishObservedEvent();
  }

  #started(record: ServerRecord, state: PersistedState): void {
    const { committed, electionSafety, stableStorage, now } = this.#checks;
    const { server } = record;
    const { term, votedFor, snapshot, entries } = state;
    const view = new ServerView(state);
    this.#views[server] = view;
    this.#obligations[server]!.restarting(view);
    record.beginObserved();
    // A cluster may be bootstrapped from a snapshot, whose entries were never seen to be committed.
    if (electionSafety.leaders === 0)
      while (committed.lastIndex < snapshot.index)
        committed.append(snapshot.term, { ...now, server, commitTerm: 0 });
    this.#logChanged(record, view.firstIndex, entries);
    if (votedFor === undefined || votedFor === server) return;
    const vote = `${server} ${term} ${votedFor}`;
    if (record.boots === 1) this.#possibleVotes.add(vote);
    if (!this.#possibleVotes.has(vote)) stableStorage.voteInvented(server, term, votedFor);
  }

  #roleChanged(record: ServerRecord, role: ServerView["role"], term: number): void {
    const { server } = record;
    const view = this.#views[server]!;
    const isElected = role === "leader" && !view.leads(term);
    const startsElection = role === "candidate" && view.role !== role;
    if (term !== view.currentTerm) view.votedFor = undefined;
    view.role = role;
    view.currentTerm = term;
    this.#checkState(record);
    if (isElected || startsElection) this.#checkMembers(record);
    // A candidate may request votes before persisting its self-vote, so check that vote only on a
    // win.
    if (!isElected || !view.members.voterSets.flat().includes(server)) return;
    view.votedFor = server;
    this.#checks.oneVote.voted(server, term, server);
    this.#checkSavedVote(server, term, server);
    if (this.#traits.doesIo) this.#obligations[server]!.voted(term, this.#checks.now);
  }

  #checkSavedVote(server: number, term: number, candidate: number): void {
    if (!this.#traits.doesIo) return;
    const view = this.#views[server]!;
    const baseIndex = view.firstIndex - 1;
    this.#checks.writeAhead.voteOnDisk(server, term, candidate, {
      currentTerm: view.saved.term,
      votedFor: view.saved.votedFor,
      isComplete: true,
      baseIndex,
      baseServiceIndex: baseIndex,
      lastIndex: view.lastIndex,
      termAt: (index) => view.termAt(index),
    });
  }

  #logChanged(record: ServerRecord, from: number, entries: readonly ObservedEntry[]): void {
    const { logMatching, electionSafety } = this.#checks;
    const { server } = record;
    // Bootstrapped servers write the entries of term 1 themselves.
    if (electionSafety.of(1) === undefined)
      for (let i = 0; entries[i]?.term === 1; i++) logMatching.mayHold(server, from + i, 1);
    record.markPersisted();
    this.#checkState(record);
    this.#obligations[server]!.logChanged();
    for (const [i, { term, hash }] of entries.entries()) {
      const known = logMatching.find(from + i, term);
      const command = hash === undefined ? "membership change" : `data hash ${hash.toString(16)}`;
      if (known) logMatching.commandSeen(known, server, command, "in log");
    }
  }

  #committed(record: ServerRecord, index: number): void {
    const { committed, electionSafety, voterMajority } = this.#checks;
    const view = this.#views[record.server]!;
    // A decreasing commit index is harmless, because libraries never apply an entry twice.
    if (index <= view.commitIndex) return;
    const isFirst = index > committed.lastIndex && electionSafety.leaders > 0;
    view.commitIndex = index;
    this.#checkState(record);
    const { configuration } = record;
    if (!isFirst || configuration === undefined) return;
    // Another goroutine may have counted replicas just before the latest membership change took
    // effect. A sole voter always does so for the change itself. That is safe: when one server is
    // added or removed, every old majority overlaps every new one.
    const isEarlier = this.#traits.membersChangeWhen === "appended" && index <= configuration.index;
    const members = (isEarlier && configuration.previous) || view.members;
    voterMajority.committed(record, [{ ...configuration, members }, configuration]);
  }

  #checkMembers(record: ServerRecord): void {
    // `#committed` has already checked the quorum of each commit.
    record.markCommitsChecked();
    checkMembers(this.#checks, record, this.#views[record.server]!.members);
  }

  #handleCallEvent(record: ServerRecord, event: CallEvent): void {
    const call = this.#calls.get(event.call);
    if (event.type === "requestSent") this.#requestSent(record, event);
    else if (call === undefined) return;
    else if (event.type === "requestArrived") this.#requestArrived(record, call);
    else if (event.type === "replySent") this.#replySent(record, call, event.message);
    else {
      if (event.type === "replyArrived") this.#replyLeftProcess(call);
      this.#calls.delete(event.call);
    }
  }

  #requestSent(record: ServerRecord, { call, message }: CallEvent & { type: "requestSent" }): void {
    if (message.type === "PreVote") return;
    const { server } = record;
    const [kind, fields] = [kindOf(message), fieldsOf(message)];
    const isVote = kind === rpcKinds.requestVote;
    // The goroutines of a deposed leader may still send from a log that its successor is changing.
    // That alone does no harm, so only the effects on the receiver are checked.
    const isFromDeposed =
      !this.#views[server]!.leads(message.term) &&
      this.#checks.electionSafety.of(message.term) === server;
    const paper =
      isVote || isFromDeposed
        ? readRequest(kind, server, fields, this.events, this.nowUs)
        : this.#messages.requestSent(server, kind, fields);
    if (paper === undefined) return;
    this.#calls.set(call, { paper, isFromDeposed });
    // A request may be sent after its term has a leader, and the log may have changed by then.
    const isElectionOpen = this.#checks.electionSafety.of(paper.term) === undefined;
    if (isVote && isElectionOpen && record.currentTerm === paper.term)
      this.#checks.electionRestriction.requested(record, paper);
    this.#checkState(record);
  }

  #requestArrived(record: ServerRecord, { paper, isFromDeposed }: Call): void {
    if (paper.kind === rpcKinds.requestVote)
      this.#possibleVotes.add(`${record.server} ${paper.term} ${paper.from}`);
    // A deposed leader's request may carry a later leader's entries, which replace the entries
    // acknowledged in the deposed leader's term.
    else if (isFromDeposed) record.forgetAcknowledgedToLeader();
    this.#messages.requestArrived(record.server, paper);
  }

  #replySent(record: ServerRecord, call: Call, reply: ObservedReply): void {
    const { paper } = call;
    const view = this.#views[record.server]!;
    if ((reply.voteGranted ?? reply.success) === false) return;
    if (reply.voteGranted && paper.term === view.currentTerm) view.votedFor = paper.from;
    // Saved state is compared directly, so the monitor must not infer it from the number of saves.
    record.markPersisted();
    this.#messages.replySent(record.server, paper, { success: true, ...reply });
    this.#checkState(record);
    // A follower's membership matches its log again once it has handled the whole request.
    if (paper.count > 0) this.#checkMembers(record);
    // etcd-io/raft answers an outdated request with its commit index, and ignores the entries.
    if (paper.count > 0 && (reply.matchIndex ?? Infinity) < paper.index + paper.count) return;
    call.accepted = { by: record, boots: record.boots, at: this.#checks.now };
    if (this.#traits.doesIo) this.#replyLeftProcess(call);
  }

  #replyLeftProcess({ paper, accepted }: Call): void {
    if (accepted === undefined) return;
    const obligations = this.#obligations[accepted.by.server]!;
    if (accepted.boots === accepted.by.boots) obligations.accepted(paper, accepted.at);
    else if (!this.#traits.doesIo) obligations.acceptedBeforeRestart(paper, accepted.at);
  }
}
