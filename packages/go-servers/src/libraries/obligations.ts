import {
  type Checks,
  type Moment,
  type PaperCall,
  rpcKinds,
  type ServerRecord,
} from "@raft-stress/checks/invariants";
import type { ServerView } from "@raft-stress/go/raft";

const noObligation = { value: 0, at: { event: 0, atUs: 0 } };

/**
 * What one server must have persisted when it crashes: the votes and acknowledgements that it has
 * actually sent. The monitors record every message, but a library may lose messages that are only
 * queued.
 */
export class DurabilityObligations {
  readonly #checks: Checks;
  readonly #record: ServerRecord;
  #term = noObligation;
  #index = noObligation;
  #snapshot = noObligation;
  readonly #voteTerms = new Set<number>();
  /** `at` is the latest restart, and `value` the highest term that the server had before it. */
  #restart = noObligation;

  constructor(checks: Checks, record: ServerRecord) {
    this.#checks = checks;
    this.#record = record;
  }

  voted(term: number, at: Moment): void {
    this.#voteTerms.add(term);
    if (term > this.#term.value) this.#term = { value: term, at };
  }

  /** The server has accepted a request at the moment `at`, and its reply has left the process. */
  accepted({ kind, term, index, count, lastTerm }: PaperCall, at: Moment): void {
    if (kind === rpcKinds.requestVote) {
      this.voted(term, at);
      return;
    }
    const isSnapshot = kind === rpcKinds.installSnapshot;
    if (count === 0 && !isSnapshot) return;
    if (term > this.#term.value) this.#term = { value: term, at };
    const value = index + count;
    // A later leader may have replaced the entries while the reply was on its way.
    if (this.#record.currentTerm !== term || !this.#record.holds(value, lastTerm)) return;
    if (isSnapshot && value > this.#snapshot.value) this.#snapshot = { value, at };
    if (!isSnapshot && value > this.#index.value) this.#index = { value, at };
  }

  /** Like `accepted`, for a reply that was still on its way when the server restarted. */
  acceptedBeforeRestart({ term, index, count }: PaperCall, at: Moment): void {
    const { server, currentTerm, lastIndex } = this.#record;
    const mayBeReplaced = Math.max(this.#restart.value, currentTerm) > term;
    if (count === 0 || mayBeReplaced || lastIndex >= index + count) return;
    this.#checks.stableStorage.acknowledgedLostEntry(server, index + count, at, this.#restart.at);
  }

  /**
   * Drops the obligation for deleted entries. Other invariants check that the deletion was allowed.
   */
  logChanged(): void {
    const { acknowledgedIndex: value } = this.#record;
    if (value < this.#index.value) this.#index = { ...this.#index, value };
  }

  /**
   * Resets the server's record to its obligations, which Stable Storage then compares with `view`.
   */
  restarting(view: ServerView): void {
    const record = this.#record;
    const base = view.firstIndex - 1;
    const value = Math.max(this.#restart.value, record.currentTerm);
    this.#restart = { value, at: this.#checks.now };
    // A leader's snapshot was saved just before the crash, and has replaced a conflicting log.
    if (!record.holds(base, view.termAt(base))) this.#index = noObligation;
    ({ value: record.highestSentTerm, at: record.highestSentTermAt } = this.#term);
    ({ value: record.acknowledgedIndex, at: record.acknowledgedAt } = this.#index);
    ({ value: record.acknowledgedSnapshot, at: record.acknowledgedSnapshotAt } = this.#snapshot);
    const firstLost = view.currentTerm + (view.votedFor === undefined ? 0 : 1);
    this.#checks.oneVote.forget(
      record.server,
      (term) => term >= firstLost && !this.#voteTerms.has(term),
    );
  }
}
