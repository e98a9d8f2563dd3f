// What a run's Raft shows about the commands of its application, for a library or a hand-written
// Raft. An index and a term identify an entry.

import type { LogPosition, ObservedEntry } from "@raft-stress/go/raft";
import type { GoFrame } from "@raft-stress/go-output";

export interface LoggedStep {
  readonly server: number;
  readonly event: number;
  readonly atMs: number;
  readonly frame?: GoFrame | undefined;
}

export interface LoggedProposal extends LoggedStep {
  /** The beginning of the command, with one character for each byte. */
  readonly command: string;
  /** Where leaders have appended it. */
  readonly positions: LogPosition[];
}

type IndexedStep = LoggedStep & { readonly index: number };

/** Each list has its oldest step first. */
export class ServiceLog {
  readonly proposals: LoggedProposal[] = [];
  /** Empty unless the Raft calls the state machine itself. */
  readonly applies: IndexedStep[] = [];
  /** The new commit indices of each server. */
  readonly commits: IndexedStep[] = [];
  /** The snapshots that servers have got from a leader, or have started with. */
  readonly snapshots: (IndexedStep & { readonly bytes?: number | undefined })[] = [];
  readonly roles: (LoggedStep & { readonly isLeader: boolean })[] = [];
  /** By index. */
  readonly committedTerms = new Map<number, number>();
  /** Whether the logs were followed to the end of the run. */
  isComplete = false;
  /** By server and index. */
  readonly #terms: number[][] = [];

  /** The entries replace the server's log from an index on. */
  store(server: number, from: number, entries: readonly ObservedEntry[]): void {
    const terms = this.#terms[server] ?? [];
    terms.length = from;
    for (const { term } of entries) terms.push(term);
    this.#terms[server] = terms;
  }

  commit(server: number, lastIndex: number): void {
    for (let index = lastIndex; !this.committedTerms.has(index); index--) {
      const term = this.#terms[server]?.[index];
      if (term === undefined) return;
      this.committedTerms.set(index, term);
    }
  }
}
