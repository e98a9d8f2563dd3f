import {
  Checks,
  type Coverage,
  checkMembers,
  type DiskOf,
  DiskSamples,
  denseSampling,
  type EntryRecord,
  isSameState,
  MessageMonitor,
  type ServerRecord,
  StateMonitor,
  sparseSampling,
} from "@raft-stress/checks/invariants";
import type { ApplyMessage, Raft, RaftView, StartResult } from "@raft-stress/raft/api";
import type { RequiredCount, RequiredEvent } from "@raft-stress/results";
import type { Position } from "@raft-stress/timeline";
import type { ClusterExtensions, ClusterObserver, ObservedCluster } from "../cluster/observer.ts";
import type { MemoryPersister } from "../cluster/persister.ts";
import { snapshotIndexOf } from "../cluster/snapshot-index.ts";
import { ImplementationError } from "../sim/errors.ts";
import type { EventEndObserver, Simulation } from "../sim/simulation.ts";
import { InterimDisks } from "./interim-disks.ts";
import { requiredCountsOf } from "./required-counts.ts";

export interface MonitorOptions extends ClusterExtensions {
  readonly servers: number;
  /** Whether the service takes snapshots. */
  readonly snapshots: boolean;
  /** Read disks much more often, and compare whole logs after each save. */
  readonly thorough: boolean;
  /** Numbers of the events after which the server's disk is read, for the report of a violation. */
  readonly diskAt: readonly number[];
  /** The names of invariants whose violations are ignored. */
  readonly skippedInvariants?: readonly string[] | undefined;
}

/**
 * Checks the invariants during one run. The cluster calls its methods when a server boots, saves,
 * applies or crashes; the network calls `messages`. At the end of each event the monitor calls
 * inspect() on the server, if it has it, and `StateMonitor` checks the result. The first violation
 * ends the run.
 *
 * The monitor only gathers facts and passes them on, and each rule is in a `Check`. For example, if
 * inspect() returns term 3 after term 4, it passes both to `MonotoneTerm`, which reports the
 * violation.
 */
export class Monitor implements ClusterObserver, EventEndObserver {
  readonly messages: MessageMonitor;
  private readonly simulation: Simulation;
  private readonly checks: Checks;
  private readonly records: readonly ServerRecord[];
  private readonly states: StateMonitor;
  private readonly diskSamples: DiskSamples;
  private readonly interimDisks: InterimDisks;
  private cluster: ObservedCluster | undefined = undefined;
  /** The latest inspect() result in which `isUnchanged` detected a change. */
  private changedView: RaftView | undefined = undefined;

  constructor(simulation: Simulation, options: MonitorOptions) {
    const { servers, snapshots, thorough, diskAt, initialVoters } = options;
    this.simulation = simulation;
    this.checks = new Checks(simulation, servers, snapshots);
    this.records = this.checks.records;
    const sampling = thorough ? denseSampling : sparseSampling(simulation.seed.low);
    this.diskSamples = new DiskSamples(this.checks, sampling, diskAt);
    this.interimDisks = new InterimDisks(this.checks, thorough);
    this.messages = new MessageMonitor(this.checks, this.diskSamples);
    this.states = new StateMonitor(this.checks, thorough, () => this.cluster?.hasFaults() ?? false);
    this.checks.initialVoters = initialVoters;
    this.checks.skippedInvariants = options.skippedInvariants;
    this.checks.writesTakeTime = options.writesTakeTime ?? false;
  }

  /** Starts checking events. `cluster` contains the monitored servers. */
  attach(cluster: ObservedCluster): void {
    this.cluster = cluster;
    const diskOf: DiskOf = (server) => cluster.readDisk(server);
    this.checks.diskOf = diskOf;
    this.simulation.eventEndObserver = this;
  }

  get coverage(): Coverage {
    return this.checks.coverage;
  }

  get hasSeenLeader(): boolean {
    return this.checks.electionSafety.leaders > 0;
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    return this.checks.checkCounts();
  }

  get hasSkippedCrashes(): boolean {
    return this.checks.coverage.of("skippedCrashes") > 0;
  }

  requiredCounts(events: readonly RequiredEvent[]): readonly RequiredCount[] {
    return requiredCountsOf(this.checks, events);
  }

  /** Returns the server's disk contents after an event, if it is one of `MonitorOptions.diskAt`. */
  diskAt(event: number): string | undefined {
    return this.diskSamples.contents.get(event);
  }

  /**
   * Called when MakeRaft returns. `snapshotIndex` is the last index of the service's snapshot, or
   * 0.
   */
  booted(server: number, raft: Raft, snapshotIndex: number): void {
    const { coverage, stableStorage, applyOrder, oneVote, writesTakeTime } = this.checks;
    const record = this.records[server]!;
    record.begin(raft);
    if (raft.snapshotSupport !== undefined) this.checks.hasOpaqueSnapshots = true;

    if (record.boots > 1) {
      coverage.count("restarts");
      const hasOwnSnapshot = this.checks.hasOpaqueSnapshots && record.baseIndex > 0;
      if (snapshotIndex > 0 || hasOwnSnapshot) coverage.count("snapshotsRestored");
      if (record.saves === 0 && record.highestSentTerm > 0) stableStorage.neverSaved(record);
      const disk = writesTakeTime ? this.checks.diskOf(server) : undefined;
      if (disk !== undefined) oneVote.forgetSelfVotes(server, disk.currentTerm);
    }
    applyOrder.booted(server, snapshotIndex);
  }

  crashed(server: number): void {
    const record = this.records[server]!;
    const isInEvent = this.simulation.inEvent && this.simulation.currentServer === server;
    record.crashedAfterSave = isInEvent && record.saves !== record.savesAtLastEventEnd;
    if (isInEvent && record.raft !== undefined && record.isInspected) {
      try {
        this.states.recordCrash(record);
      } catch {
        // inspect() may fail in the middle of an event.
      }
    }
    if (this.checks.usesFiles) record.crashedWithFiles();
    record.end();
  }

  writesFiles(): void {
    const { checks } = this;
    if (checks.usesFiles) return;
    checks.usesFiles = true;
    checks.writesTakeTime = true;
    checks.coverage.countOnce("simulatedFiles");
    checks.hasOpaqueSnapshots = true;
  }

  fileCallEnds(server: number): void {
    const record = this.records[server]!;
    record.hasAwaitedFile = true;
    record.needsChecks = true;
  }

  /**
   * Called before a save. `isSnapshotNew` is whether its snapshot differs from the one on `disk`.
   */
  willSave(server: number, isSnapshotNew: boolean, disk: MemoryPersister): void {
    const record = this.records[server]!;
    if (this.interimDisks.shouldKeep(record, isSnapshotNew))
      this.interimDisks.keep(record, disk.deepCopy());
  }

  /**
   * Called before save() returns. `snapshot` is the saved snapshot if it is new, else undefined.
   */
  saved(server: number, snapshot: Uint8Array | undefined): void {
    const record = this.records[server]!;
    record.saves++;
    record.needsChecks = true;
    if (snapshot !== undefined) this.snapshotSaved(record, snapshotIndexOf(snapshot));
    this.checks.saved();
  }

  private snapshotSaved(record: ServerRecord, index: number): void {
    if (index > 0) this.checks.coverage.count("snapshotsSaved");
    if (index < record.diskSnapshotIndex) record.lostSnapshotIndex = record.diskSnapshotIndex;
    record.diskSnapshotIndex = index;
    // The snapshot must have arrived in an unreadable request, so it may cover all entries.
    if (index > record.ownSnapshotIndex && index > record.highestSnapshotReceived)
      record.highestSnapshotReceived = this.checks.logMatching.highestIndex;
  }

  /** Called when a server crashes in start(). The command may be in the logs. */
  startUnanswered(command: unknown): void {
    this.checks.accepted.addUnanswered(command);
  }

  /** The server accepted a command: start() returned `isLeader`. */
  started(server: number, command: unknown, result: StartResult): void {
    this.checks.eventStorm.started(server);
    const { term } = result;
    const record = this.records[server]!;
    record.isIdle = false;
    if (result.isTentative) {
      this.checks.accepted.addUnanswered(command);
      return;
    }
    // start() was called several times in one event.
    if (record.appended !== undefined) record.needsChecks = true;
    if (record.isInspected && !isLeaderOf(record, term)) {
      record.needsChecks = true;
      record.startAccepted = { command, result };
      return;
    }
    const entry = this.accepted(record, command, result);
    if (entry?.index === record.lastIndex + 1 && this.checks.initialVoters === undefined)
      record.appended = entry;
  }

  /** The server accepted a command as the leader of the term that start() returned. */
  private accepted(
    record: ServerRecord,
    command: unknown,
    { index, term }: StartResult,
  ): EntryRecord | undefined {
    const { checks } = this;
    const { server } = record;
    checks.leads(server, term, "accepted a command in start()");
    record.highestIndexSeen = Math.max(record.highestIndexSeen, index);
    checks.startContract.accepts(server, index, term);
    const { events, nowUs } = this.simulation;
    const logIndex = record.logIndexOf(index);
    checks.accepted.add(server, index, term, command, events, nowUs, logIndex);
    if (logIndex === undefined) return undefined;
    const entry = checks.logMatching.entrySeen(server, logIndex, term, -1, "accepted");
    checks.logMatching.commandSeen(entry, server, command, "accepted");
    return entry;
  }

  getStateReturned(server: number, term: number, isLeader: boolean): void {
    const record = this.records[server]!;
    const former = record.isInspected ? record.currentTerm : record.highestSentTerm;
    this.checks.monotoneTerm.compare(server, former, term, "getState()");
    if (isLeader) this.checks.leads(server, term, "returned isLeader from getState()");
  }

  get countsCommands(): boolean {
    return this.checks.countsCommands;
  }

  positionOf(server: number, index: number, isSnapshot = false): Position | undefined {
    if (!this.checks.countsCommands) return undefined;
    const { isInspecting } = this.simulation;
    this.simulation.isInspecting = true;
    try {
      const logIndex = this.records[server]!.exactLogIndexOf(index, isSnapshot);
      return { index, isCount: true, logIndex };
    } catch {
      // inspect() may fail in the middle of an event.
      return { index, isCount: true };
    } finally {
      this.simulation.isInspecting = isInspecting;
    }
  }

  /** The service of the server called snapshot(). */
  snapshotTaken(server: number, index: number, bytes: Uint8Array): void {
    const { trace } = this.simulation;
    const at = this.positionOf(server, index) ?? { index };
    if (trace.traceOn)
      trace.line("SNAP", server, { kind: "serviceSnapshot", ...at }, { kind: "snapshot", ...at });
    const record = this.records[server]!;
    record.isIdle = false;
    record.ownSnapshotIndex = index;
    this.checks.snapshotConsistency.took(server, at, bytes);
  }

  /** The server's service received a message passed to apply(). */
  applied(server: number, message: ApplyMessage, at: Position = { index: message.index }): void {
    const { checks } = this;
    const { index } = message;
    const record = this.records[server]!;
    // A Raft without promises does not wait for the service: in this event its code runs only if
    // the service calls it.
    record.isIdle = this.simulation.synchronousRaft;
    if (message.type === "snapshot") {
      this.snapshotApplied(server, message, at);
      return;
    }
    const { command } = message;
    checks.applyOrder.applied(server, at, false);
    if (checks.stateMachineSafety.applies(server, at, command))
      this.firstApplied(record, at, command);
    if (record.isInspected) {
      checks.commitBeforeApply.checked++;
      const { logIndex = index } = at;
      if (logIndex <= record.commitIndex || logIndex <= checks.committed.lastIndex) return;
      // inspect() may still return a higher commitIndex at the end of the event.
      record.atEventEnd.push(() => {
        if (logIndex > record.commitIndex && logIndex > checks.committed.lastIndex)
          checks.commitBeforeApply.uncommitted(record, at, command);
      });
      record.needsChecks = true;
    } else if (!checks.hasOtherRequests && !checks.hasOtherEntries)
      checks.commitBeforeApply.applied(server, index, command);
  }

  private snapshotApplied(
    server: number,
    { index, snapshot, term }: Extract<ApplyMessage, { type: "snapshot" }>,
    at: Position,
  ): void {
    const { snapshots, coverage, applyOrder, snapshotConsistency } = this.checks;
    if (!snapshots) return;
    coverage.count("snapshotsInstalled");
    // After a restart, a Raft may deliver the snapshot that its own service has taken.
    if (index > this.records[server]!.ownSnapshotIndex) coverage.count("snapshotsReceived");
    applyOrder.applied(server, at, true);
    snapshotConsistency.applied(server, at, snapshot);
    snapshotConsistency.appliedTerm(server, index, term);
  }

  /**
   * Called for the first server that applies this index. The others must apply the same command.
   */
  private firstApplied(record: ServerRecord, at: Position, command: unknown): void {
    const { proposedCommands, startContract, hasOpaqueSnapshots, snapshots, coverage } =
      this.checks;
    if (hasOpaqueSnapshots && snapshots)
      coverage.countOnce(
        record.raft?.snapshotSupport === "none" ? "ignoredSnapshots" : "opaqueStorage",
      );
    const { server, isInspected, hasServiceIndex, raft } = record;
    proposedCommands.applied(server, at, command);
    // While a server is being stopped, its log indices cannot be mapped to service indices.
    if (!isInspected || (hasServiceIndex && raft === undefined)) return;
    const logIndex = record.logIndexOf(at.index) ?? record.lastIndex;
    // A Raft with its own snapshots may compact an entry before the service has received it.
    if (hasOpaqueSnapshots && logIndex <= record.baseIndex) return;
    const term = record.termAt(logIndex);
    startContract.applied(server, at, term, command, hasServiceIndex);
  }

  /** An event of `server` ended, including all promise callbacks. */
  eventEnded(server: number): void {
    const record = this.records[server];
    if (record === undefined || (!record.needsChecks && this.isUnchanged(record))) return;
    this.checkEvent(record);
  }

  private checkEvent(record: ServerRecord): void {
    const { diskSamples } = this;
    const { numbering, writeAhead } = this.checks;
    record.isIdle = false;
    numbering.isEventOver = true;
    const isRunning = record.raft !== undefined;
    const { startAccepted } = record;
    const isLeading = startAccepted === undefined || this.leadsNow(record, startAccepted.result);
    if (isRunning && record.hasInspect) this.checkState(record);
    if (startAccepted !== undefined && isLeading)
      this.accepted(record, startAccepted.command, startAccepted.result);
    record.startAccepted = undefined;
    record.appended = undefined;
    if (writeAhead.unsavedTerm !== undefined)
      writeAhead.checkUnsavedTerm(record, writeAhead.unsavedTerm);
    if (record.saves > record.savesAtLastEventEnd + 1)
      this.interimDisks.check(record, this.cluster!);
    record.savesAtLastEventEnd = record.saves;
    record.hasAwaitedFile = false;
    if (diskSamples.isDue) diskSamples.eventEnded(record.server);
    numbering.isEventOver = false;
    record.needsChecks = !isRunning || !record.isInspected || diskSamples.hasReportedEvents;
  }

  /**
   * The server accepted a command, but was not known to lead the term before the event. Reports a
   * violation unless it leads that term now.
   */
  private leadsNow({ server, raft }: ServerRecord, { term }: StartResult): boolean {
    try {
      const view = raft?.inspect?.();
      if (view === undefined || isLeaderOf(view, term)) return view !== undefined;
      this.checks.startContract.notLeading(server, view, term);
    } catch {
      // Errors thrown by inspect() are reported later, when the state is checked.
    }
    return false;
  }

  /**
   * Reports whether inspect() returns the same state as after the previous event, apart from a
   * command that the server accepted. Call it only if the record needs no other checks.
   */
  private isUnchanged(record: ServerRecord): boolean {
    if (record.isIdle) record.isIdle = false;
    else {
      try {
        const { appended } = record;
        const view = record.raft!.inspect!();
        const isReplaced =
          appended !== undefined &&
          record.lastIndex > record.baseIndex &&
          view.termAt(record.lastIndex) !== record.lastTerm;
        if (isReplaced || !isSameState(record, view, appended?.index, appended?.term)) {
          this.changedView = view;
          return false;
        }
        if (appended !== undefined) this.states.appended(record, view, appended);
      } catch (thrown) {
        throw ImplementationError.of(record.server, "inspect()", thrown);
      }
    }
    this.checks.unchanged++;
    return true;
  }

  private checkState(record: ServerRecord): void {
    try {
      // Reuse the result from `isUnchanged`, so that inspect() is called only once per event.
      const view = record.needsChecks ? record.raft!.inspect!() : this.changedView!;
      // Some Rafts provide serviceIndex() only once their log contains entries that are not
      // commands.
      record.hasServiceIndex = typeof view.serviceIndex === "function";
      if (record.hasServiceIndex) this.checks.countsCommands = true;
      if (record.needsChecks) this.states.check(record, view);
      else this.states.checkChange(record, view, false);
      if (this.checks.initialVoters && view.members)
        checkMembers(this.checks, record, view.members);
      const { atEventEnd } = record;
      if (atEventEnd.length === 0) return;
      for (const check of atEventEnd) check();
      while (atEventEnd.pop() !== undefined);
    } catch (thrown) {
      throw ImplementationError.of(record.server, "inspect()", thrown);
    }
  }
}

function isLeaderOf(
  { role, currentTerm }: Pick<RaftView, "role" | "currentTerm">,
  term: number,
): boolean {
  return role === "leader" && currentTerm === term;
}
