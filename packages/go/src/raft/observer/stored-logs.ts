// Turns the calls of the servers' stores into writes, as if each log were a slice, and says when
// such a log is in doubt.
//
// A snapshot need not pass through the store. So a server that lacks an entry which another one may
// have compacted is in doubt too. Once it acts as if it had that entry, it gets the committed ones.
import assert from "node:assert/strict";
import { UncertainLog } from "./numbering.ts";
import type { Element, FieldPaths, StateReport, Write } from "./report-types.ts";
import { type StoreCall, StoredLog } from "./stored-log.ts";

type Place = Pick<Write, "atMs" | "engineEvent" | "stack">;

interface Server {
  readonly log: StoredLog;
  /** Undefined until its latest process has a node. */
  latest?: Write | undefined;
  /** The call that is to blame if the log turns out to be shorter. */
  lastChange?: Place;
  /**
   * Whether the doubt is older than the server's process or term, or is about a snapshot. The
   * update that ends it may then show a change that was legal when it happened.
   */
  hasOldDoubt: boolean;
  /** What the checks were last told. */
  isDoubted: boolean;
}

/** No line is to blame for what a crash has lost. It would also be taken for the end of loading. */
function stackOfCut({ lastChange, hasOldDoubt }: Server): Write["stack"] {
  return hasOldDoubt ? [] : (lastChange?.stack ?? []);
}

export class StoredLogs {
  readonly #fields: FieldPaths;
  readonly #emit: (report: StateReport) => void;
  readonly #servers = new Map<number, Server>();
  readonly #committed: Element[] = [];
  /** The highest index that some server may have compacted. */
  #compacted = 0;
  #hasDeletions = false;
  #isReadable = true;

  /** `fields` grows during the run. */
  constructor(fields: FieldPaths, emit: (report: StateReport) => void) {
    this.#fields = fields;
    this.#emit = emit;
  }

  take(report: StateReport): void {
    const server = report.kind === "formed" ? undefined : this.#servers.get(report.server);
    if (server === undefined) {
      this.#emit(report);
      return;
    }
    if (report.kind === "write") this.#wrote(server, report);
    else this.#emit(report);
    if (report.kind === "process") server.latest = undefined;
    if (report.kind === "settled" && !server.log.isInDoubt) server.hasOldDoubt = false;
    this.#announceDoubts();
  }

  called(number: number, call: StoreCall, place: Place): void {
    if (call.call === "open") this.#opened(number);
    const server = this.#servers.get(number);
    assert(server !== undefined, "a store must be announced before its calls");
    // A new process needs the whole copy, even if that is no longer checked.
    if (!this.#isReadable && call.call !== "open") return;
    try {
      this.#apply(server, call, place);
    } catch (error) {
      if (!(error instanceof UncertainLog)) throw error;
      this.#isReadable = false;
      this.#emit({ kind: "unreadableStore", server: number, why: error.message });
    }
    if (server.latest !== undefined && server.log.hasChanged) {
      const { assignsVote: _, ...state } = server.latest;
      const stack = call.call === "last" ? stackOfCut(server) : place.stack;
      this.#wrote(server, { ...state, ...place, stack });
    }
    this.#announceDoubts();
  }

  #opened(number: number): void {
    const former = this.#servers.get(number);
    this.#servers.set(number, {
      log: former?.log ?? new StoredLog(),
      hasOldDoubt: former !== undefined,
      isDoubted: former?.isDoubted ?? false,
    });
  }

  #apply(server: Server, call: StoreCall, place: Place): void {
    const { log } = server;
    switch (call.call) {
      case "open":
        // Only a server's first process begins without doubt.
        if (server.hasOldDoubt) log.restarted();
        break;
      case "begin":
        log.beginChange(call.entries);
        break;
      case "appended":
        this.#assumeSnapshot(server, (call.entries[0]?.index ?? 1) - 1);
        log.appended(call.entries, this.#entryBefore(call.entries[0]));
        server.lastChange = place;
        break;
      case "failed":
        log.failed();
        break;
      case "deleted":
        log.deleted();
        server.lastChange = place;
        this.#hasDeletions = true;
        // Without a snapshot index, any deletion may be a compaction of all that is committed.
        if (this.#fields.SnapshotIndex === undefined)
          this.#sawCompaction(server.latest?.commit ?? 0);
        break;
      case "last": {
        // A store that has been compacted to its end may be empty.
        const mayBeCompacted = call.index <= 0 && this.#hasDeletions;
        if (!mayBeCompacted) log.sawLastIndex(Math.max(0, call.index));
        break;
      }
      case "other":
        throw new UncertainLog("a process has used more than one store for entries");
    }
  }

  /** Returns the predecessor of an entry in some log that already has that entry. */
  #entryBefore(entry: Element | undefined): Element | undefined {
    if (entry === undefined) return undefined;
    const { index, term } = entry;
    const holder = [...this.#servers.values()].find(({ log }) => log.at(index)?.term === term);
    return holder?.log.at(index - 1);
  }

  #wrote(server: Server, write: Write): void {
    const { log, latest } = server;
    if (log.isInDoubt && write.term !== latest?.term) server.hasOldDoubt = true;
    server.latest = write;
    this.#sawCompaction(write.snapshot);
    this.#assumeSnapshot(server, Math.max(write.snapshot, write.commit));
    log.sawSnapshot(write.snapshot);
    const lastCommitted = write.role === "leader" ? Math.min(write.commit, log.lastIndex) : 0;
    for (let index = this.#committed.length + 1; index <= lastCommitted; index++)
      this.#committed.push(log.at(index)!);
    this.#emit({ ...write, ...log.takeChange() });
  }

  #sawCompaction(index: number): void {
    this.#compacted = Math.max(this.#compacted, Math.min(index, this.#committed.length));
  }

  /** Called when a server acts as if it had the entries up to an index. */
  #assumeSnapshot(server: Server, index: number): void {
    if (!this.#lacks(server, this.#compacted) || !this.#lacks(server, index)) return;
    // A deposed leader goes on with entries of its own.
    if (this.#committed[index - 1]!.term > (server.latest?.term ?? Infinity)) return;
    server.log.installed(this.#committed.slice(0, index));
    server.hasOldDoubt = true;
  }

  /** Returns false for an index that is not committed. */
  #lacks({ log }: Server, index: number): boolean {
    const committed = this.#committed[index - 1];
    return committed !== undefined && log.at(index)?.term !== committed.term;
  }

  #announceDoubts(): void {
    for (const [number, server] of this.#servers) {
      const mayHaveSnapshot = this.#lacks(server, this.#compacted);
      const isDoubted = server.log.isInDoubt || server.hasOldDoubt || mayHaveSnapshot;
      if (server.latest === undefined || isDoubted === server.isDoubted) continue;
      server.isDoubted = isDoubted;
      this.#emit({ kind: isDoubted ? "logInDoubt" : "logKnown", server: number });
    }
  }
}
