import { isDeepStrictEqual } from "node:util";
import type { TraceEntry } from "@raft-stress/harness/explain";
import {
  Digest,
  extentInGo,
  type GoInput,
  goInputs,
  invariantKeys,
  type RpcKind,
  rpcKinds,
} from "@raft-stress/harness/invariants";
import { isTesterFile } from "../build/tester-files.ts";
import { ClusterRecorder, type ClusterReport } from "../cluster/record.ts";
import { PlanCollector, type PlanReport } from "../plans/taken.ts";
import { type Gap, methodNames, type SentCall, type ViolationReport } from "./calls.ts";
import { ClusterChecks } from "./cluster-checks.ts";
import { readReply, readRequest } from "./messages.ts";
import { Recording } from "./recording.ts";
import { Repetitions } from "./storms.ts";

/** The reports that the instrumented code sends as JSON. Frequent ones are sent as numbers. */
type TextReport =
  | PlanReport
  | ClusterReport
  | readonly ["failed"]
  | readonly ["reached", block: number]
  | readonly ["service"]
  | readonly ["connect", end: number, server: string]
  | readonly ["enable", end: number, isEnabled: boolean]
  | readonly ["stop", server: string]
  | readonly ["other", method: string, end: number]
  | readonly ["sample", method: string, digest: string]
  | readonly ["empty"]
  | readonly ["repeats"]
  | readonly ["make", server: number, persister: number, channel: number, ...ends: number[]]
  | readonly ["made", persister: number, server: number]
  | readonly ["kill", server: number]
  | readonly ["save", persister: number, caller: string]
  | readonly ["getState", call: number, server: number]
  | readonly ["state", call: number, term: number, leads: boolean]
  | readonly ["received", channel: number, index: number, command: string | null, isDigest: boolean]
  | readonly ["snapshot", channel: number, index: number];

/**
 * The servers of one Raft cluster. A test can have several. The servers of a cluster have the same
 * list of peers.
 */
interface Cluster {
  readonly names: readonly string[];
  readonly checks: ClusterChecks;
  readonly recording: Recording | undefined;
  /**
   * The servers that have started, each with the number of services before its last start. The
   * service of the running instance has a higher number.
   */
  readonly started: Map<number, number>;
  /** The reasons of the gaps that its checks know of. */
  readonly gaps: Set<string>;
}

/** A server from its start until it is killed. */
interface Instance {
  readonly cluster: Cluster;
  readonly server: number;
  /** The calls of constructors that have not returned. One may call another. */
  constructors: number;
  isKilled: boolean;
}

/** A `ClientEnd` of package labrpc, through which a server calls another one. */
interface End {
  /** The name of the server that it leads to. */
  name?: string;
  isEnabled: boolean;
  /** The caller, and the number of the server that it calls. Undefined for ends of clients. */
  from?: Instance;
  to?: number | undefined;
}

interface Call extends SentCall {
  readonly cluster: Cluster;
  /** Whether it has returned, or the handler has. The caller does not wait for a lost reply. */
  isHalfOver?: boolean;
}

/** The stages of a call, as network.go numbers them. */
export const stages = { sent: 1, arrived: 2, answered: 3, returned: 4 } as const;

/** The tester of 2025 connects killed servers again, and their goroutines may still run. */
const heardKilled: Gap = {
  inputs: ["allRequests", "saves"],
  reason: "in some runs, the tester delivers requests of killed servers",
};
const notInPaper = "is no RPC of the paper";
const sharedEnds: Gap = { inputs: goInputs, reason: "a server starts with the ends of another" };

/**
 * Checks the invariants of Raft on the reports of an instrumented Go lab. Methods and fields are
 * recognised by their names in Figure 2 of the paper and by the variants in network_fields.go.
 * Others leave a gap.
 */
export class RaftReports {
  readonly #report: ViolationReport;
  readonly #isRecorded: boolean;
  readonly #repetitions: Repetitions;
  readonly #clusters: Cluster[] = [];
  /** Whether the server that starts next has no saved state. */
  #isEmpty = false;
  /** Whether a plan of part X delivers requests again, so that no call may be forgotten. */
  #hasRepeats = false;
  /** By number, as network.go assigns them. */
  readonly #ends: End[] = [];
  /** The running instances by the name of their server. */
  readonly #running = new Map<string, Instance>();
  readonly #calls = new Map<number, Call>();
  /** Pending calls that killed instances have made. */
  readonly #callsOfKilled = new Map<number, Cluster>();
  readonly #stateCalls = new Map<number, Instance>();
  /** By their address, and those of their `Persister` and their channel of committed commands. */
  readonly #byAddress = new Map<number, Instance>();
  /** The cluster that started last, and the one whose trace explains the failure. */
  #latest: Cluster | undefined;
  #failed: Cluster | undefined;
  #nowMs = 0;
  #reports = 0;
  #services = 0;
  readonly #gaps = new Map<string, Gap>();
  readonly #otherMethods = new Map<string, Gap | undefined>();
  /** The inputs whose requests have not been sent. A lab may have other names for them. */
  readonly #unsent = new Set<GoInput>(["votes", "appends"]);
  /** Methods that are not in the paper, or whose messages lack the fields of the paper. */
  readonly unreadable = new Set<string>();
  /** The numbers of the blocks of code that were reached; see build/coverage.ts. */
  readonly reached = new Set<number>();
  readonly plan = new PlanCollector();
  readonly cluster = new ClusterRecorder();
  /** The error of a check, after which nothing was checked; undefined if there was none. */
  fault: string | undefined;

  /** `isRecorded`: whether to record traces of the clusters. */
  constructor(report: ViolationReport, isRecorded = false) {
    this.#report = report;
    this.#isRecorded = isRecorded;
    this.#repetitions = new Repetitions(report);
  }

  /** The number of the current event. */
  get events(): number {
    return this.#reports;
  }

  /**
   * Returns the trace until the test failed or, at `endMs`, the program ended. Empty if nothing was
   * recorded.
   */
  entries(endMs: number): readonly TraceEntry[] {
    const recording = (this.#failed ?? this.#latest)?.recording;
    if (recording === undefined) return [];
    recording.begin(this.#reports, endMs);
    recording.end("the program has ended");
    return recording.entries;
  }

  /**
   * Returns how often each invariant was checked, in the order of `invariantKeys`. Empty if there
   * was no cluster.
   */
  checkCounts(): readonly number[] {
    const counts = this.#clusters.map(({ checks }) => checks.checkCounts());
    const [first = [], ...rest] = counts;
    const missing = this.gaps().flatMap(({ inputs }) => inputs);
    // A line says of these that they are not checked, although another cluster may have been.
    return rest
      .reduce((sums, each) => sums.map((sum, i) => sum + each[i]!), first)
      .map((sum, i) => (extentInGo(invariantKeys[i]!, missing) === "none" ? 0 : sum));
  }

  /** Returns why invariants were left out. */
  gaps(): readonly Gap[] {
    return [...this.#gaps.values()].map((gap) =>
      gap.reason.endsWith(notInPaper) ? { ...gap, inputs: [...gap.inputs, ...this.#unsent] } : gap,
    );
  }

  /** Handles a report. Each is a separate event, because goroutines can switch between reports. */
  take(report: string | Int32Array, nowMs: number): void {
    this.#reports++;
    this.#nowMs = nowMs;
    try {
      if (typeof report === "string") this.#takeText(JSON.parse(report) as TextReport);
      else if (this.fault === undefined) this.#takeNumbers(report);
    } catch (error) {
      // An error of ours must not fail the test.
      this.fault ??= error instanceof Error ? String(error.stack) : String(error);
    }
  }

  #takeText(report: TextReport): void {
    if (report[0] === "plan") this.plan.take(report, this.#nowMs);
    if (report[0] === "cluster") this.cluster.take(report, this.#nowMs);
    if (this.fault !== undefined) return;
    switch (report[0]) {
      case "failed":
        this.#failed ??= this.#latest;
        for (const cluster of this.#clusters)
          this.#now(cluster).recording?.end("the test has failed");
        return;
      case "reached":
        this.reached.add(report[1]);
        return;
      case "service":
        this.#services++;
        return;
      case "connect":
        this.#connect(report[1], report[2]);
        return;
      case "enable": {
        const end = this.#endOf(report[1]);
        end.isEnabled = report[2];
        this.#showEnabled(report[1], end);
        return;
      }
      case "stop":
        this.#kill(report[1]);
        return;
      case "other":
        this.#sentOther(report[1].split(".").at(-1)!, report[2]);
        return;
      case "sample":
        this.#repetitions.sampled(report[1], report[2], {
          event: this.#reports,
          atUs: this.#nowMs * 1000,
        });
        return;
      case "repeats":
        this.#hasRepeats = true;
        return;
      case "empty":
        this.#isEmpty = true;
        return;
      case "make": {
        const [, server, persister, channel, ...ends] = report;
        const starting = this.#byAddress.get(persister);
        if (starting?.constructors) starting.constructors++;
        else this.#make(server, [persister, channel], ends);
        this.#isEmpty = false;
        return;
      }
      case "made": {
        const instance = this.#byAddress.get(report[1]);
        if (!instance?.constructors) return;
        instance.constructors--;
        this.#byAddress.set(report[2], instance);
        return;
      }
      case "kill": {
        const instance = this.#byAddress.get(report[1]);
        if (instance !== undefined && !instance.isKilled)
          this.#now(instance.cluster).checks.toldToStop(instance.server);
        return;
      }
      case "save": {
        const [, persister, caller] = report;
        // Testers save, too, also for a Raft that does not persist its state yet.
        if (isTesterFile(caller) && !caller.endsWith("/persister.go")) return;
        const instance = this.#byAddress.get(persister);
        if (instance !== undefined && !instance.isKilled)
          this.#now(instance.cluster).checks.saved(instance.server);
        return;
      }
      case "getState": {
        const instance = this.#byAddress.get(report[2]);
        if (instance === undefined) return;
        this.#stateCalls.set(report[1], instance);
        this.#now(instance.cluster).checks.getStateCalled(report[1], instance.server);
        return;
      }
      case "state": {
        const [, call, term, leads] = report;
        const instance = this.#stateCalls.get(call);
        this.#stateCalls.delete(call);
        if (instance !== undefined && !instance.isKilled)
          this.#now(instance.cluster).checks.getStateReturned(call, instance.server, term, leads);
        return;
      }
      case "snapshot":
      case "received": {
        const [kind, channel, index, command = null, isDigest = false] = report;
        const instance = this.#byAddress.get(channel);
        if (instance === undefined) return;
        const { server, isKilled } = instance;
        const { checks, recording } = this.#now(instance.cluster);
        const message = { index, isSnapshot: kind === "snapshot", isKilled };
        recording?.applied(server, message, isDigest ? null : command);
        if (message.isSnapshot && !isKilled) checks.deliveredSnapshot(server);
        if (command !== null && !isKilled)
          checks.applied(server, index, isDigest ? new Digest(command) : command);
      }
    }
  }

  /** Handles a stage of a call; see network.go for the order of the numbers. */
  #takeNumbers(numbers: Int32Array): void {
    // Iterating over the numbers to name them would be slow.
    const stage = numbers[0]!;
    const id = numbers[1]!;
    if (stage === stages.sent) {
      this.#sent(numbers);
      return;
    }
    const call = this.#calls.get(id);
    if (call === undefined) {
      const cluster = this.#callsOfKilled.get(id);
      if (cluster !== undefined && stage === stages.arrived) {
        this.#lacks(cluster, heardKilled);
        this.#now(cluster).recording?.missed("a request of a killed server arrives");
      }
      this.#callsOfKilled.delete(id);
      return;
    }
    const { checks, recording } = this.#now(call.cluster);
    if (stage === stages.returned) {
      recording?.returned(id, numbers[2] === 1);
      if (numbers[2] === 1) checks.returned(call);
      if (!this.#hasRepeats && (call.isHalfOver || call.boots === undefined))
        this.#calls.delete(id);
      call.isHalfOver = true;
    } else if (stage === stages.arrived) {
      recording?.arrived(id);
      // Around a restart, the labs' network may give a request to the old instance or the new one.
      const service = numbers[2] || Infinity;
      if (service > (call.cluster.started.get(call.to) ?? 0)) checks.arrived(call);
    } else {
      const { reply, gap } = readReply(call, numbers);
      if (gap !== undefined) this.#cannotRead(call.cluster, methodNames[call.kind], gap);
      recording?.answered(id, reply);
      if (!checks.isHandledByRunning(call)) recording?.missed("a killed server answers");
      checks.answered(call, reply);
      if (!this.#hasRepeats && call.isHalfOver) this.#calls.delete(id);
      call.isHalfOver = true;
    }
  }

  #sent(numbers: Int32Array): void {
    const id = numbers[1]!;
    const { from, to } = this.#ends[numbers[2]!] ?? {};
    if (from?.isKilled) this.#callsOfKilled.set(id, from.cluster);
    if (from === undefined || to === undefined || from.isKilled) return;
    const kind = numbers[3] as RpcKind;
    const { cluster } = from;
    const { request, gap } = readRequest(kind, numbers);
    // Explanations do without LeaderCommit.
    if (gap?.inputs.includes("leaderCommit")) this.#lacks(cluster, gap);
    else if (gap !== undefined) this.#cannotRead(cluster, methodNames[kind], gap);
    if (request === undefined) return;
    if (this.#unsent.size > 0)
      this.#unsent.delete(kind === rpcKinds.requestVote ? "votes" : "appends");
    const route = { from: from.server, to, kind };
    const { checks, recording } = this.#now(cluster);
    recording?.sent(id, { ...route, request });
    // Pre-votes have the term of an election that may not take place.
    if (request.isOther) return;
    const sent = checks.sent(route, request);
    if (sent !== undefined) this.#calls.set(id, { ...sent, cluster });
    else {
      const reason = "AppendEntries numbers entries from 0, but earlier requests from 1";
      this.#cannotRead(cluster, methodNames[kind], {
        inputs: ["entries", "allRequests"],
        reason,
        isOccasional: true,
      });
    }
  }

  /**
   * A method that is not in the paper is called for the first time, in any cluster. Calls of
   * clients do not concern Raft.
   */
  #sentOther(method: string, end: number): void {
    if (this.#ends[end]?.from === undefined) return;
    const inputs = [/vote|elect/i.test(method) ? "votes" : "allRequests"] as const;
    // A pre-vote changes nothing.
    const gap = /prevote/i.test(method)
      ? undefined
      : { inputs, reason: `${method} ${notInPaper}`, naming: `NAME=${method}`, isOccasional: true };
    this.#otherMethods.set(method, gap);
    for (const cluster of this.#clusters) this.#cannotRead(cluster, method, gap);
  }

  #endOf(number: number): End {
    this.#ends[number] ??= { isEnabled: false };
    return this.#ends[number];
  }

  #connect(number: number, server: string): void {
    const end = this.#endOf(number);
    end.name = server;
    // A server that has started calls another one from now on.
    const to = end.from?.cluster.names.indexOf(server) ?? -1;
    if (end.from !== undefined) end.to = to === -1 ? undefined : to;
  }

  #showEnabled(number: number, { from, to, isEnabled }: End): void {
    if (from !== undefined && to !== undefined)
      this.#now(from.cluster).recording?.enabled(number, to, isEnabled);
  }

  /** A server starts. The names that its ends lead to identify its cluster. */
  #make(server: number, addresses: readonly number[], numbers: readonly number[]): void {
    const ends = numbers.map((number) => this.#endOf(number));
    const names = ends.flatMap(({ name }) => name ?? []);
    const own = names[server];
    if (own === undefined || names.length < ends.length) {
      // Without the hooks in labrpc, which is reported once for all runs, ends have no numbers.
      const reason = "a server starts before it has a connected end for each server";
      if (numbers.some((number) => number !== 0))
        this.#gaps.set(reason, { inputs: goInputs, reason });
      return;
    }
    this.#kill(own);
    const known = this.#clusters.findLast((each) => isDeepStrictEqual(each.names, names));
    // The tests of shards delete a group of servers, and make another one with the same names.
    const isReplaced = this.#isEmpty && known?.checks.hasSaved(server);
    const cluster = known === undefined || isReplaced ? this.#newCluster(names) : known;
    this.#latest = cluster;
    cluster.started.set(server, this.#services);
    if (ends.some(({ from }) => from !== undefined)) this.#lacks(cluster, sharedEnds);
    const { checks, recording } = this.#now(cluster);
    checks.booted(server);
    recording?.started(server);
    const instance = { cluster, server, constructors: 1, isKilled: false };
    this.#running.set(own, instance);
    for (const address of addresses) this.#byAddress.set(address, instance);
    for (const [to, end] of ends.entries()) {
      Object.assign(end, { from: instance, to });
      this.#showEnabled(numbers[to]!, end);
    }
  }

  #kill(name: string): void {
    const instance = this.#running.get(name);
    if (instance === undefined) return;
    this.#running.delete(name);
    instance.isKilled = true;
    const { checks, recording } = this.#now(instance.cluster);
    checks.crashed(instance.server);
    recording?.crashed(instance.server);
  }

  #newCluster(names: readonly string[]): Cluster {
    const cluster: Cluster = {
      names,
      checks: new ClusterChecks(names.length, (violation) => {
        // Servers whose lists of peers differ are seen as clusters of one server each.
        if (cluster.started.size <= names.length / 2) {
          const reason = "fewer than a majority of the servers start with the same list of peers";
          this.#gaps.set(reason, { inputs: goInputs, reason });
          return;
        }
        this.#failed ??= cluster;
        this.#report(violation);
      }),
      recording: this.#isRecorded ? new Recording() : undefined,
      started: new Map(),
      gaps: new Set(),
    };
    for (const [method, gap] of this.#otherMethods) this.#cannotRead(cluster, method, gap);
    this.#clusters.push(cluster);
    return cluster;
  }

  /** Passes the number and the time of the current event to a cluster. */
  #now(cluster: Cluster): Cluster {
    cluster.checks.events = this.#reports;
    cluster.checks.nowUs = this.#nowMs * 1000;
    cluster.recording?.begin(this.#reports, this.#nowMs);
    return cluster;
  }

  #lacks(cluster: Cluster, gap: Gap): void {
    if (cluster.gaps.has(gap.reason)) return;
    cluster.gaps.add(gap.reason);
    cluster.checks.lacks(gap.inputs);
    this.#gaps.set(gap.reason, gap);
  }

  #cannotRead(cluster: Cluster, method: string, gap?: Gap): void {
    if (gap !== undefined && cluster.gaps.has(gap.reason)) return;
    if (gap !== undefined) this.#lacks(cluster, gap);
    this.unreadable.add(method);
    this.#now(cluster).recording?.missed(`${method} is not readable`);
  }
}
