// Translates the reports of a run's libraries into RaftEvents.
import type { HardState, RaftEvent } from "@raft-stress/go/raft";
import { CallTracker } from "./calls.ts";
import { type LibraryReport, reportKinds } from "./reports.ts";
import { Storage, type StoreFault, storeNames } from "./storage.ts";

/** In the order of runtime/rafts/common/reports.go. */
const roles = ["follower", "candidate", "leader"] as const;
const unsupportedReasons = [
  "a process starts more than one Raft node",
  "a term or a log index is too large",
  "a server rewrites its log with Restore or RecoverCluster",
  "a server's log cannot be read completely when it starts",
  "only one version of an upgrade has a supported Raft library",
] as const;
const stableKeys = [undefined, "term", "voteTerm", "vote"] as const;

/** The checks keep arrays by log index. */
const maxLogIndex = 10_000_000;

export interface ReportedEvent {
  readonly event: RaftEvent;
  readonly report: LibraryReport;
}

export interface ReportedStoreFault extends StoreFault {
  readonly report: LibraryReport;
}

export function isVoteWrite({ kind, values }: LibraryReport): boolean {
  return kind === reportKinds.stable && stableKeys[values[0]!] !== "term";
}

export function isTermWrite({ kind, values }: LibraryReport): boolean {
  return kind === reportKinds.stable && stableKeys[values[0]!] === "term";
}

export class ReportTranslation {
  readonly events: ReportedEvent[] = [];
  readonly storeFaults: ReportedStoreFault[] = [];
  readonly counts = { elections: 0, truncations: 0, snapshotsInstalled: 0 };
  readonly startedMs: number[] = [];
  /** The number of servers, including members that never started. */
  servers: number;
  hasSeenLearner = false;
  /** Why the events end before the run does. */
  whyIncomplete: string | undefined;
  /** Server numbers, by the hashes of the servers' names and addresses. */
  readonly #numbers = new Map<number, number>();
  readonly #names: number[] = [];
  readonly #storages: Storage[] = [];
  readonly #calls = new CallTracker();
  readonly #snapshotCalls = new Set<number>();
  readonly #damaged = new Set<number>();
  /** The number of reports that have been translated. */
  #translatedCount: number;

  constructor(reports: readonly LibraryReport[]) {
    const boots = reports.filter(({ kind }) => kind === reportKinds.boot);
    this.servers = 1 + Math.max(-1, ...boots.map(({ server }) => server));
    for (const { server, values } of boots.toReversed()) {
      this.#names[server] = values[1]!;
      for (const name of values.slice(1, 3)) this.#numbers.set(name, server);
    }
    // The first nodes of two processes may belong to different groups, so no event can be trusted.
    const multipleNodes = reports.find(
      (it) => it.kind === reportKinds.unsupported && it.values[0] === 0,
    );
    this.#translateAll(multipleNodes ? [multipleNodes] : reports);
    this.#translatedCount = reports.length;
  }

  /** Continues with the reports that were added. Returns false if they revise earlier events. */
  extend(reports: readonly LibraryReport[]): boolean {
    const [added, servers] = [reports.slice(this.#translatedCount), this.servers];
    const revises = ({ kind, server, values }: LibraryReport) =>
      kind === reportKinds.unsupported ||
      (kind === reportKinds.boot &&
        (this.#names[server] === undefined ||
          values.slice(1, 3).some((name) => this.#numbers.get(name) !== server)));
    if (added.some(revises)) return false;
    this.#translateAll(added);
    this.#translatedCount = reports.length;
    return this.servers === servers;
  }

  #translateAll(reports: readonly LibraryReport[]): void {
    for (const report of reports) {
      if (this.whyIncomplete !== undefined) return;
      const events = this.#translate(report);
      if (this.whyIncomplete === undefined)
        for (const event of events) this.events.push({ event, report });
    }
  }

  #numberOf(name: number): number {
    if (!this.#numbers.has(name)) this.#numbers.set(name, this.servers++);
    return this.#numbers.get(name)!;
  }

  #translate(report: LibraryReport): readonly RaftEvent[] {
    const { kind, server, values } = report;
    const [first = 0, second = 0] = values;
    switch (kind) {
      case reportKinds.boot:
        return this.#translateBoot(report);
      case reportKinds.state:
        if (roles[first] === "leader") this.counts.elections++;
        return [{ type: "role", server, role: roles[first]!, term: second }];
      case reportKinds.commit:
        return [{ type: "committed", server, index: first }];
      case reportKinds.members:
        return [{ type: "members", server, members: this.#membersOf(values) }];
      case reportKinds.send:
      case reportKinds.receive:
        return this.#translateMessage(report);
      case reportKinds.damaged:
        this.#damaged.add(server);
        return [{ type: "damaged", server }];
      case reportKinds.unsupported:
        this.whyIncomplete = unsupportedReasons[first];
        return [];
      default:
        return this.#translateStorage(report, this.#storages[server]!);
    }
  }

  #translateBoot(report: LibraryReport): readonly RaftEvent[] {
    const { server, values } = report;
    const [, name = 0, address = 0, ...contents] = values;
    const isOwn = (each: number) => this.#numbers.get(each) === server;
    if (this.#names[server] !== name || !isOwn(name) || !isOwn(address))
      this.whyIncomplete = "a server changes its Raft ID, or uses the ID or address of another";
    const storage = new Storage(contents);
    const { snapshot } = storage;
    if (snapshot.index > maxLogIndex) this.whyIncomplete = unsupportedReasons[1];
    const before = this.#damaged.has(server) ? undefined : this.#storages[server];
    for (const fault of before?.findLosses(storage) ?? [])
      this.storeFaults.push({ ...fault, report });
    this.#storages[server] = storage;
    this.startedMs[server] = report.atMs;
    const state = { ...this.#hardStateOf(storage), snapshot, entries: storage.suffix().entries };
    return [{ type: "started", server, state }];
  }

  #hardStateOf({ term, voteTerm, vote }: Storage): HardState {
    return { term, votedFor: voteTerm === term && vote !== 0 ? this.#numberOf(vote) : undefined };
  }

  #translateStorage(report: LibraryReport, storage: Storage): readonly RaftEvent[] {
    const { kind, server, values } = report;
    const [first = 0, second = 0] = values;
    switch (kind) {
      case reportKinds.stored:
        if (storage.store(first, values.slice(1))) this.counts.truncations++;
        // A failed compaction reports the entries that it has left.
        if (first + (values.length - 1) / 2 <= storage.snapshot.index + 1) return [];
        return [{ type: "log", server, ...storage.suffix(first) }];
      case reportKinds.deleted:
        if (!storage.delete(first, second)) return [];
        this.counts.truncations++;
        return [{ type: "log", server, ...storage.suffix(first) }];
      case reportKinds.snapshot:
        if (first <= storage.snapshot.index) return [];
        storage.snapshot = { index: first, term: second };
        return [{ type: "snapshot", server, ...storage.snapshot }];
      case reportKinds.stable: {
        const key = stableKeys[first]!;
        storage[key] = second;
        if (key !== "term") storage.isVoteComplete = !storage.isVoteComplete;
        return [{ type: "saved", server, state: this.#hardStateOf(storage) }];
      }
      case reportKinds.termRace:
        storage.isTermRacing = first === 1;
        return [];
      case reportKinds.misread: {
        const what = second > 0 ? `entry ${second}` : "a term or a vote";
        const text = `confirmed ${what}, but later returned something else`;
        this.storeFaults.push({ store: storeNames[first]!, text, report });
        return [];
      }
      default:
        storage.hasFailed = true;
        return [{ type: "storageFailed", server }];
    }
  }

  #membersOf(values: readonly number[]) {
    const sets: [number[], number[], number[]] = [[], [], []];
    for (let i = 0; i < values.length; i += 2)
      sets[values[i + 1]!]!.push(this.#numberOf(values[i]!));
    const [voters, outgoing, learners] = sets;
    this.hasSeenLearner ||= learners.length > 0;
    return { voterSets: outgoing.length > 0 ? [outgoing, voters] : [voters], learners };
  }

  #translateMessage(report: LibraryReport): readonly RaftEvent[] {
    const { server, values } = report;
    const event = this.#calls.eventOf(report, values[0] ? this.#numberOf(values[0]) : -1);
    if (event === "unknown")
      this.whyIncomplete = "a server receives a request that no server has sent to it in that form";
    if (typeof event !== "object") return [];
    if (event.type === "requestSent" && event.message.type === "InstallSnapshot")
      this.#snapshotCalls.add(event.call);
    const accepts = event.type === "replySent" && event.message.success !== false;
    if (!accepts || !this.#snapshotCalls.has(event.call)) return [event];
    this.counts.snapshotsInstalled++;
    // By now, the server must have deleted the entries that conflict with the snapshot.
    return [{ type: "log", server, ...this.#storages[server]!.suffix() }, event];
  }
}
