import { isDeepStrictEqual } from "node:util";
import type { Gap, RaftEvent, ViolationReport } from "@raft-stress/go/raft";
import { Recording } from "@raft-stress/go/raft";
import { goInputs } from "@raft-stress/results";
import { RaftGroupChecks } from "./checks/group-checks.ts";
import type { Endpoints, ServerChange } from "./endpoints.ts";

/**
 * The servers of one Raft group. A test can have several. The servers of a group have the same
 * list of peers.
 */
export interface RaftGroup {
  readonly names: readonly string[];
  readonly checks: RaftGroupChecks;
  readonly recording: Recording | undefined;
  /**
   * Maps each started server to the number of labrpc services that existed before its last start.
   * The running instance's service has a higher number.
   */
  readonly started: Map<number, number>;
  /** The reasons of the gaps that have been passed to its checks. */
  readonly gaps: Set<string>;
}

/** One instance of a server, from when it starts until it is killed. */
export interface Instance {
  readonly group: RaftGroup;
  readonly server: number;
  /** The number of constructor calls in progress. One constructor may call another. */
  constructors: number;
  isKilled: boolean;
}

/** A `ClientEnd` of package labrpc, through which a server calls another one. */
interface End {
  /** The name of the server that it is connected to. */
  name?: string;
  isEnabled: boolean;
  /** The calling instance and the number of the target server. Undefined for client endpoints. */
  from?: Instance;
  to?: number | undefined;
}

export const notInPaper = "is not an RPC from the paper";
const sharedEnds: Gap = {
  inputs: goInputs,
  reason: "a server starts with another server's ClientEnds",
};
const sharedChannel: Gap = {
  inputs: [],
  reason: "a server starts with a chan ApplyMsg that was used before; not checked: Apply Order",
};

/** Tracks which servers a lab's test has started, and which group each belongs to. */
export class RaftGroups {
  readonly all: RaftGroup[] = [];
  /** Indexed by the numbers that runtime/network.go assigns. */
  readonly ends: End[] = [];
  /** Instances by the address of their Raft, their `Persister` and their apply channel. */
  readonly byAddress = new Map<number, Instance>();
  readonly #changes: ServerChange[] = [];
  /** Keyed by reason. */
  readonly gaps = new Map<string, Gap>();
  /** Methods that are not in the paper, or whose messages lack the fields of the paper. */
  readonly unreadable = new Set<string>();
  /** The number and the time of the current event. */
  events = 0;
  nowMs = 0;
  /** The number of labrpc services created so far. */
  services = 0;
  /** The settings of each group's check of Apply Order. */
  applyOrder = { isEnabled: true, mayRefuseSnapshots: false };
  /** The names of the invariants that the user has turned off. */
  skippedInvariants: readonly string[] = [];
  /** Whether the state shows that a former leader does not lead a term. It knows no groups. */
  isDeposed: ((server: number, term: number) => boolean) | undefined;
  readonly #report: ViolationReport;
  readonly #isRecorded: boolean;
  /** The running instances by the name of their server. */
  readonly #running = new Map<string, Instance>();
  readonly #channels = new Set<number>();
  readonly #otherMethods = new Map<string, Gap | undefined>();
  #latest: RaftGroup | undefined;
  #failed: RaftGroup | undefined;

  constructor(report: ViolationReport, isRecorded: boolean) {
    this.#report = report;
    this.#isRecorded = isRecorded;
  }

  /** The group whose trace explains the failure, or else the one that started last. */
  get shownGroup(): RaftGroup | undefined {
    return this.#failed ?? this.#latest;
  }

  get endpoints(): Endpoints {
    return { names: Array.from(this.ends, (end) => end?.name), changes: this.#changes };
  }

  testFailed(): void {
    this.#failed ??= this.#latest;
    for (const group of this.all) this.syncClock(group).recording?.end("the test has failed");
  }

  /**
   * Records the first call of a method that is not in the paper, in any group. Calls by clients are
   * ignored.
   */
  onUnknownMethod(method: string, end: number): void {
    if (this.ends[end]?.from === undefined) return;
    const inputs = [/vote|elect/i.test(method) ? "votes" : "allRequests"] as const;
    // A pre-vote changes no state, so the checks lose nothing if they cannot read it.
    const gap = /prevote/i.test(method)
      ? undefined
      : { inputs, reason: `${method} ${notInPaper}`, method, isOccasional: true };
    this.#otherMethods.set(method, gap);
    for (const group of this.all) this.markUnreadable(group, method, gap);
  }

  #endOf(number: number): End {
    this.ends[number] ??= { isEnabled: false };
    return this.ends[number];
  }

  connect(number: number, server: string): void {
    const end = this.#endOf(number);
    end.name = server;
    // A running server's endpoint may be reconnected to another server.
    const to = end.from?.group.names.indexOf(server) ?? -1;
    if (end.from !== undefined) end.to = to === -1 ? undefined : to;
  }

  enable(number: number, isEnabled: boolean): void {
    const end = this.#endOf(number);
    end.isEnabled = isEnabled;
    this.#recordEnabled(number, end);
  }

  #recordEnabled(number: number, { from, to, isEnabled }: End): void {
    if (from !== undefined && to !== undefined)
      this.syncClock(from.group).recording?.enabled(number, to, isEnabled);
  }

  /**
   * Records that a server starts, without saved state if `isEmpty`. Its group is identified by the
   * server names that its endpoints are connected to.
   */
  make(
    server: number,
    addresses: readonly [persister: number, channel: number],
    numbers: readonly number[],
    isEmpty: boolean,
  ): void {
    const ends = numbers.map((number) => this.#endOf(number));
    const names = ends.flatMap(({ name }) => name ?? []);
    const ownName = names[server];
    if (ownName === undefined || names.length < ends.length) {
      // Endpoints are not numbered if the labrpc hooks are missing. That is reported once for all
      // runs.
      const reason = "a server starts before it has a connected ClientEnd for each peer";
      if (numbers.some((number) => number !== 0))
        this.gaps.set(reason, { inputs: goInputs, reason });
      return;
    }
    this.kill(ownName);
    const known = this.all.findLast((each) => isDeepStrictEqual(each.names, names));
    // An empty start after a save means a new group: the shard tests reuse a deleted group's names.
    const isReplaced = isEmpty && known?.checks.hasSaved(server);
    const group = known === undefined || isReplaced ? this.#newGroup(names) : known;
    this.#latest = group;
    group.started.set(server, this.services);
    if (ends.some(({ from }) => from !== undefined)) this.addGap(group, sharedEnds);
    else if (this.#channels.has(addresses[1])) {
      // Apply Order cannot be checked, because the old instance may still send to this channel.
      group.checks.applyOrder.isEnabled = false;
      this.addGap(group, sharedChannel);
    }
    this.#channels.add(addresses[1]);
    this.emit(group, { type: "started", server });
    const instance = { group, server, constructors: 1, isKilled: false };
    this.#running.set(ownName, instance);
    this.#changes.push({ name: ownName, server, isUp: true, event: this.events, atMs: this.nowMs });
    for (const address of addresses) this.byAddress.set(address, instance);
    for (const [to, end] of ends.entries()) {
      Object.assign(end, { from: instance, to });
      this.#recordEnabled(numbers[to]!, end);
    }
  }

  /** Returns the instance that was running, if any. */
  kill(name: string): Instance | undefined {
    const instance = this.#running.get(name);
    if (instance === undefined) return undefined;
    this.#running.delete(name);
    instance.isKilled = true;
    const { group, server } = instance;
    this.#changes.push({ name, server, isUp: false, event: this.events, atMs: this.nowMs });
    this.emit(group, { type: "crashed", server });
    return instance;
  }

  #newGroup(names: readonly string[]): RaftGroup {
    const group: RaftGroup = {
      names,
      checks: new RaftGroupChecks(names.length, (violation) => {
        // Report a gap instead: servers whose lists of peers differ look like groups of one each.
        if (group.started.size <= names.length / 2) {
          const reason = "fewer than a majority of the servers start with the same list of peers";
          this.gaps.set(reason, { inputs: goInputs, reason });
          return;
        }
        this.#failed ??= group;
        this.#report(violation);
      }),
      recording: this.#isRecorded ? new Recording() : undefined,
      started: new Map(),
      gaps: new Set(),
    };
    Object.assign(group.checks.applyOrder, this.applyOrder);
    group.checks.useRoles((...claim) => this.all.length === 1 && !!this.isDeposed?.(...claim));
    group.checks.turnOff(this.skippedInvariants);
    for (const [method, gap] of this.#otherMethods) this.markUnreadable(group, method, gap);
    this.all.push(group);
    return group;
  }

  emit(group: RaftGroup, event: RaftEvent): void {
    this.syncClock(group).recording?.take(event);
    group.checks.take(event);
  }

  /** Passes the number and the time of the current event to a group. */
  syncClock(group: RaftGroup): RaftGroup {
    group.checks.events = this.events;
    group.checks.nowUs = this.nowMs * 1000;
    group.recording?.begin(this.events, this.nowMs);
    return group;
  }

  addGap(group: RaftGroup, gap: Gap): void {
    if (group.gaps.has(gap.reason)) return;
    group.gaps.add(gap.reason);
    group.checks.markMissing(gap.inputs);
    this.gaps.set(gap.reason, gap);
  }

  markUnreadable(group: RaftGroup, method: string, gap?: Gap): void {
    if (gap !== undefined && group.gaps.has(gap.reason)) return;
    if (gap !== undefined) this.addGap(group, gap);
    this.unreadable.add(method);
    this.syncClock(group).recording?.recordMissed(`${method} is not readable`);
  }
}
