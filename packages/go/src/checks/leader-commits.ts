import {
  Acknowledgements,
  evidence,
  InvariantViolation,
  invariants,
  rpcKinds,
} from "@raft-stress/harness/invariants";
import type { SentCall, ViolationReport } from "./calls.ts";

/** The evidence of what a server can commit as leader of its latest term. */
interface Leadership {
  readonly acknowledged: Acknowledgements;
  /** Terms of entries that the leader has sent, by index. */
  readonly terms: number[];
}

/**
 * Checks that leaders commit only entries that a majority has acknowledged, and entries of older
 * terms only together with one of their own. Compares the LeaderCommit that a leader sends with the
 * acknowledgements of that term.
 */
export class LeaderCommits {
  quorumsChecked = 0;
  termsChecked = 0;
  readonly #servers: number;
  readonly #report: ViolationReport;
  readonly #leaders: Leadership[] = [];
  /** The last index that any leader has reported as committed. */
  #committed = 0;
  /** For each server, the last index that it can have committed in all terms that it has led. */
  readonly #committable: number[] = [];
  /** The same, but regardless of the terms of the entries. */
  readonly #replicated: number[] = [];
  /** Whether indices begin at 0. Requests have index -1 for an empty log then. */
  #beginsAtZero = false;
  /** 1 if LeaderCommit is the number of committed entries, in a log whose indices begin at 0. */
  #shift: 0 | 1 | undefined;

  constructor(servers: number, report: ViolationReport) {
    this.#servers = servers;
    this.#report = report;
  }

  /** Called for AppendEntries and InstallSnapshot. */
  sent({ from, kind, request }: SentCall, event: number, atUs: number): void {
    const { term, index, terms, commit } = request;
    if (kind === rpcKinds.installSnapshot) {
      // The receiver can become leader before any LeaderCommit contains the end of the snapshot.
      this.#committed = Math.max(this.#committed, index);
      return;
    }
    const leader = this.#leader(from, term);
    if (leader === undefined || this.#servers === 1) return;
    this.#beginsAtZero ||= index < 0;
    // Some logs begin with an entry without a term at index 1, which counts as committed.
    if (index === 1 && request.logTerm <= 0) this.#committed = Math.max(this.#committed, 1);
    // Known terms stay valid, because a leader only appends to its log.
    const first = Math.max(0, leader.terms.length - index - 1);
    for (let i = first; i < (terms?.length ?? 0); i++) leader.terms[index + 1 + i] = terms![i]!;
    if (commit === undefined || commit - (this.#shift ?? 0) <= this.#committed) return;
    const replicated = this.#replicated[from] ?? 0;
    this.#shift ??= this.#beginsAtZero && commit === replicated + 1 ? 1 : 0;
    const last = commit - this.#shift;
    const committable = this.#committable[from] ?? 0;
    this.#committed = Math.max(this.#committed, last);
    this.quorumsChecked++;
    if (leader.terms[last] !== undefined) this.termsChecked++;
    if (last <= committable) return;
    const isShort = last > replicated;
    const symptom = { kind: isShort ? "durableQuorum" : "commitRule", index: last } as const;
    const { name, source } = invariants[symptom.kind];
    const others = leader.acknowledged.holdersOf(last).map((server) => `S${server}`);
    const fault = isShort
      ? `, which only ${[`S${from}`, ...others].join(", ")} had acknowledged`
      : ` of term ${leader.terms[last]} without an entry of its own term`;
    const sentence = `S${from}, leader of term ${term}, committed entry ${last}${fault}`;
    const seen = evidence({ event, atUs }, from, `S${from} sent leaderCommit ${commit}`);
    this.#report(new InvariantViolation(name, source, sentence, from, [seen], symptom));
  }

  /** Called if the receiver accepted a request: its log matches up to the request's last entry. */
  acknowledged({ from, to, request }: SentCall): void {
    const leader = this.#leaders[from];
    if (leader?.acknowledged.term !== request.term) return;
    leader.acknowledged.add(to, request.index + (request.terms?.length ?? 0));
    const majority = leader.acknowledged.onMajority;
    this.#replicated[from] = Math.max(this.#replicated[from] ?? 0, majority);
    const isOwn = (leader.terms[majority] ?? request.term) === request.term;
    const committable = isOwn ? majority : leader.acknowledged.onAll;
    this.#committable[from] = Math.max(this.#committable[from] ?? 0, committable);
  }

  /** Returns undefined if the server has already sent requests of a later term. */
  #leader(server: number, term: number): Leadership | undefined {
    const known = this.#leaders[server];
    const latest = known?.acknowledged.term ?? -Infinity;
    if (latest >= term) return latest === term ? known : undefined;
    this.#leaders[server] = { acknowledged: new Acknowledgements(this.#servers, term), terms: [] };
    return this.#leaders[server];
  }
}
