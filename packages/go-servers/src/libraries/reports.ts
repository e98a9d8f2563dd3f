// Collects the reports of runtime/rafts. All are kept, because servers mention each other's names
// before it is known which process has which name.
import type { Report } from "@raft-stress/engine/run/reader";
import { ReportLimit } from "@raft-stress/go/raft";
import type { GoFrame } from "@raft-stress/go-output";

/** The kinds of reports as runtime/rafts/common/reports.go numbers them, with their values. */
export const reportKinds = {
  /** Library, name, address, term, term of the vote, vote, snapshot index and term, entries. */
  boot: 1,
  /** Role, term. */
  state: 2,
  /** Index. */
  commit: 3,
  /** First index, entries. Each entry is a term and a hash. */
  stored: 4,
  /** First and last index. */
  deleted: 5,
  /** Index, term. */
  snapshot: 6,
  /** A name and a set for each member. */
  members: 7,
  /** Key, value. */
  stable: 8,
  storeError: 9,
  /** Store, index. */
  misread: 10,
  /** Peer, handling, type, term, index, log term, commit index, acceptance, terms of entries. */
  send: 11,
  receive: 12,
  /** Reason. */
  unsupported: 13,
  /** Whether the writes of the term overlap or go back, so that either value may persist. */
  termRace: 14,
  /** Not from the library: the driver has damaged the server's files. */
  damaged: 15,
  /** Hash, the first bytes of the command. */
  proposing: 16,
  /** Index. The stack of this kind and the next three is the user's method. */
  applying: 17,
  /** The last index of the snapshot, its size. */
  restoring: 18,
  restored: 19,
  /** The first bytes of the error. */
  restoreFailed: 20,
  /** Why the step `snapshot` does nothing, as bytes. */
  noSnapshot: 21,
} as const;

export interface LibraryReport {
  readonly kind: number;
  readonly server: number;
  readonly atMs: number;
  readonly engineEvent?: number | undefined;
  readonly values: readonly number[];
  /** The innermost call first. */
  readonly stack: readonly GoFrame[];
}

/** This follows the reasons for `unsupported` in runtime/rafts/common/reports.go. */
const partlyHooked = 4;

export function isFrameReport(report: string): boolean {
  return report.startsWith("frame\t");
}

export class LibraryReports {
  readonly all: LibraryReport[] = [];
  /** The reports about the state machine, which no invariant uses. They are not in `all`. */
  readonly ofService: LibraryReport[] = [];
  /** Set when the reports so far have decided the verdict. */
  isClosed = false;
  /** By server and call site. A restarted server renumbers its call sites. */
  readonly #stacks: GoFrame[][][] = [];

  readonly limit = new ReportLimit();

  get isFull(): boolean {
    return this.limit.isReachedBy(this.all.length + this.ofService.length);
  }

  /** Returns false if the report is not from a library. */
  take(report: Report, atMs: number, engineEvent?: number): boolean {
    if (typeof report !== "string") {
      const [kind = 0, server = 0, site = 0, ...values] = report;
      const stack = this.stackOf(server, site);
      const isOfService = kind >= reportKinds.proposing && kind <= reportKinds.noSnapshot;
      const list = isOfService ? this.ofService : this.all;
      if (!this.isFull && !this.isClosed)
        list.push({ kind, server, atMs, engineEvent, values, stack });
      return true;
    }
    if (!isFrameReport(report)) return false;
    const fields = report.split("\t");
    const [server = 0, site = 0, level = 0, line = 0] = fields.slice(1, 5).map(Number);
    this.#stacks[server] ??= [];
    if (level === 0) this.#stacks[server][site] = [];
    this.#stacks[server][site]!.push({ name: fields[5]!, file: fields.slice(6).join("\t"), line });
    return true;
  }

  stackOf(server: number, site: number): readonly GoFrame[] {
    return this.#stacks[server]?.[site] ?? [];
  }

  markDamaged(server: number, atMs: number): void {
    this.take(Int32Array.of(reportKinds.damaged, server, -1), atMs);
  }

  /** Turns the checks off, because only one of two versions of the server has hooks. */
  markPartlyHooked(atMs: number): void {
    this.take(Int32Array.of(reportKinds.unsupported, 0, -1, partlyHooked), atMs);
  }

  /** Returns the type of a server's store, with the position of its writing method. */
  storeOf(server: number, store: number): GoFrame | undefined {
    return this.#stacks[server]?.[0]?.[store];
  }
}
