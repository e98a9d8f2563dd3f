import assert from "node:assert/strict";
import {
  type CheckedRun,
  type Checks,
  InvariantViolation,
  type ServerRecord,
  StateMonitor,
} from "@raft-stress/checks/invariants";
import { invariantKeys, invariants } from "@raft-stress/results";
import type { ViolationReport } from "./calls.ts";
import { ComparableChecks } from "./comparable-checks.ts";
import type { LogChange, RaftEvent, SettledState } from "./event.ts";
import { ServerView } from "./server-view.ts";
import { StateElections, type VoteReplies } from "./state-elections.ts";
import { checkedWith, type StateGaps, stateInvariants } from "./state-invariants.ts";

const emptyState = { term: 0, votedFor: undefined, snapshot: { index: 0, term: 0 }, entries: [] };

const storeInDoubt = "a check depended on entries that a store may have deleted or restored unseen";

const commandOf = (hash: number) => `data hash ${hash.toString(16)}`;

/**
 * Passes the states of servers whose messages and disks are invisible to the harness's monitors.
 * Only a settled state can violate an invariant. An unsettled one may already have had effects, so
 * it counts in favour of the other servers.
 */
export class StateChecks implements CheckedRun {
  events = 0;
  nowUs = 0;
  readonly stopped = false;
  readonly trace = { state() {} };
  readonly counts = { elections: 0, truncations: 0, snapshotsInstalled: 0 };
  readonly #gaps: StateGaps;
  readonly #report: ViolationReport;
  readonly #checks: Checks;
  readonly #states: StateMonitor;
  readonly #elections: StateElections;
  readonly #views: ServerView[] = [];
  /** The servers whose logs may differ from their views. */
  readonly #doubted = new Set<number>();

  /** The caller may change `gaps` during the run. */
  constructor(servers: number, gaps: StateGaps, report: ViolationReport, replies?: VoteReplies) {
    this.#gaps = gaps;
    this.#report = report;
    this.#checks = new ComparableChecks(this, servers, false);
    this.#checks.observeStates();
    this.#checks.skippedInvariants = invariantKeys
      .filter((key) => !stateInvariants.includes(key))
      .map((key) => invariants[key].name);
    this.#states = new StateMonitor(this.#checks, false, () => false);
    this.#elections = new StateElections(this.#checks, gaps, replies);
  }

  /** Called by all checks for each violation. */
  fail(thrown: unknown): void {
    if (!(thrown instanceof InvariantViolation)) throw thrown;
    const kind = thrown.details.symptom?.kind;
    const isAmong = (keys: readonly string[]) => keys.some((key) => key === kind);
    if (!isAmong(checkedWith(this.#gaps))) return;
    const needsLog = !isAmong(checkedWith({ log: storeInDoubt }));
    const { server } = thrown.details;
    assert(server !== undefined, "a violation must name a server");
    // The monitors have recorded the doubtful log, so their later findings are unreliable too.
    if (needsLog && this.#doubted.has(server)) this.#gaps.log = storeInDoubt;
    else this.#report(thrown);
  }

  /** Returns how often each invariant was checked, in the order of `invariantKeys`. */
  checkCounts(): readonly number[] {
    const counts = this.#checks.checkCounts();
    const checked = checkedWith(this.#gaps);
    return invariantKeys.map((key, i) => (checked.includes(key) ? counts[i]! : 0));
  }

  /** Returns a server's latest settled state, without its vote. */
  viewOf(server: number): ServerView {
    const view = this.#views[server];
    assert(view !== undefined, "a server's first settled state must be the one that it has loaded");
    return view;
  }

  take(event: RaftEvent): void {
    const record = this.#checks.records[event.server];
    assert(record !== undefined, "a state must be that of a server of the cluster");
    if (event.type === "unsettled") {
      record.mayHaveUnseenEntries ||= event.hasChangedLog || event.isLoading;
      this.#elections.seen(event);
    } else if (event.type === "logInDoubt") {
      this.#doubted.add(event.server);
      record.mayHaveUnseenEntries = true;
    } else if (event.type === "logKnown") {
      this.#doubted.delete(event.server);
    } else if (event.type === "brokenLog") {
      const { server, defect, isLoaded } = event;
      if (defect.kind === "commit") this.#checks.durableQuorum.invented(server, defect.index);
      else this.#checks.logMatching.misnumbered(server, defect.text, isLoaded);
    } else if (event.type === "settled") {
      record.mayHaveUnseenEntries = this.#doubted.has(event.server);
      if (event.isFirst) this.#loaded(record, event);
      else this.#updated(record, event);
    }
  }

  #loaded(record: ServerRecord, state: SettledState): void {
    const view = new ServerView({ ...emptyState, term: state.term });
    this.#updateLog(view, state);
    this.#views[record.server] = view;
    this.#elections.restarted(state);
    this.#elections.seen(state);
    record.beginObserved();
    this.#checkState(record, state.log);
  }

  #updated(record: ServerRecord, state: SettledState): void {
    const { server, term, votedFor, log } = state;
    const view = this.viewOf(server);
    const wasLeader = view.leads(term);
    // One update may commit entries and then replace them with a snapshot.
    const compactsNewCommits =
      log !== undefined && log.baseIndex > this.#checks.committed.lastIndex;
    const staysLeader = wasLeader && state.role === "leader";
    if (staysLeader && compactsNewCommits && state.commitIndex <= view.lastIndex) {
      view.commitIndex = Math.max(view.commitIndex, state.commitIndex);
      this.#checkState(record, undefined);
    }
    // A leader may adopt a later term, and leave it to another goroutine to change its role.
    const isElected = state.role === "leader" && !wasLeader && this.#actsAsLeader(state);
    const isDeposed = state.role === "leader" && !wasLeader && !isElected;
    view.role = isDeposed ? "follower" : state.role;
    view.currentTerm = term;
    this.#updateLog(view, state);

    this.#elections.seen(state);
    if (state.hasVoted && votedFor !== undefined) {
      const logEnd = { index: view.lastIndex, term: view.termAt(view.lastIndex) };
      this.#elections.voted(state, votedFor, [record.logEnd, logEnd]);
    }
    if (isElected && this.#checks.electionSafety.of(term) === undefined) {
      this.counts.elections++;
      this.#elections.elected(server, term);
    }
    if (log !== undefined && view.role !== "leader") this.#checkDeletion(record, log);
    else if (log !== undefined && wasLeader) this.#checkReplacement(record, log);
    this.#checkState(record, log);
  }

  #actsAsLeader({ server, hasChangedRole, term, log }: SettledState): boolean {
    if (hasChangedRole) return true;
    if (log?.entries.at(-1)?.term !== term) return false;
    const { logMatching, records } = this.#checks;
    const mayBeCopy = records.some((each) => each.server !== server && each.mayHaveUnseenEntries);
    return !mayBeCopy && logMatching.find(log.from + log.entries.length - 1, term) === undefined;
  }

  #updateLog(view: ServerView, state: SettledState): void {
    const { log } = state;
    if (log !== undefined) {
      if (log.baseIndex !== view.firstIndex - 1)
        view.compact({ index: log.baseIndex, term: this.#committedTerm(log.baseIndex, state) });
      view.replace(log.from, log.entries);
    }
    // A commit index that goes back, or beyond the log, does no harm by itself.
    view.commitIndex = Math.min(Math.max(view.commitIndex, state.commitIndex), view.lastIndex);
  }

  /**
   * Returns the last term of a snapshot. If a crash has hidden the commit of its entries, they are
   * those of the most up-to-date log.
   */
  #committedTerm(index: number, { server, term }: SettledState): number {
    const { committed, records, now } = this.#checks;
    const [newest] = records.toSorted(
      (a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex,
    );
    for (let next = committed.lastIndex + 1; next <= index; next++)
      committed.append(newest!.termAt(next) ?? term, { ...now, server, commitTerm: term });
    const lastTerm = committed.termAt(index);
    assert(lastTerm !== undefined, "a snapshot must end at a committed entry");
    return lastTerm;
  }

  /** `record` still has the log from before the change. */
  #checkDeletion(record: ServerRecord, log: LogChange): void {
    const view = this.viewOf(record.server);
    if (
      log.baseIndex > record.commitIndex &&
      !record.holds(log.baseIndex, view.termAt(log.baseIndex))
    )
      this.counts.snapshotsInstalled++;
    // Durable Quorum finds out whether a snapshot has discarded entries that matter.
    if (log.baseIndex !== record.baseIndex) return;
    let first = log.from;
    while (first <= view.lastIndex && view.termAt(first) === record.termAt(first)) first++;
    if (first > record.lastIndex) return;
    // The entries may have gone much earlier, as in a crash.
    if (this.#doubted.has(record.server)) return;
    this.counts.truncations++;
    this.#checks.logTruncation.deleted(record, first, view.currentTerm);
  }

  /** The monitor does not notice if a leader replaces an entry with another of the same term. */
  #checkReplacement(
    { server, currentTerm, lastIndex, baseIndex }: ServerRecord,
    log: LogChange,
  ): void {
    const { logMatching, leaderAppendOnly } = this.#checks;
    const [entry] = log.entries;
    if (entry?.hash === undefined || log.from > lastIndex || log.baseIndex !== baseIndex) return;
    const former = logMatching.find(log.from, entry.term);
    if (former?.hasCommand && former.command !== commandOf(entry.hash))
      leaderAppendOnly.logChanged(server, currentTerm, `replaced the command of entry ${log.from}`);
  }

  #checkState(record: ServerRecord, log: LogChange | undefined): void {
    const view = this.viewOf(record.server);
    // What a disk lacks shows at the next restart.
    if (log !== undefined) record.markPersisted();
    // The monitor would not see a change before an entry that stays, and would misname its effect.
    const { lastIndex, lastTerm } = record;
    const changesEarlier = log !== undefined && log.from < lastIndex && lastIndex <= view.lastIndex;
    const keepsLast = changesEarlier && view.termAt(lastIndex) === lastTerm;
    if (keepsLast) this.#checkEntries(record.server, log);
    this.#states.check(record, view);
    record.finishObservedEvent();
    if (!keepsLast) this.#checkEntries(record.server, log);
  }

  /** The monitor compares only terms, and only from the end of the log. */
  #checkEntries(server: number, log: LogChange | undefined): void {
    const { logMatching } = this.#checks;
    const view = this.viewOf(server);
    for (const [i, { term, hash }] of log?.entries.entries() ?? []) {
      const index = log!.from + i;
      const entry = logMatching.entrySeen(server, index, term, view.termAt(index - 1), "in log");
      if (hash !== undefined) logMatching.commandSeen(entry, server, commandOf(hash), "in log");
    }
  }
}
