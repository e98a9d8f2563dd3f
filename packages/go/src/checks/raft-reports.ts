import type { TraceEntry } from "@raft-stress/harness/explain";
import {
  Digest,
  extentInGo,
  type GoInput,
  invariantKeys,
  type RpcKind,
  rpcKinds,
} from "@raft-stress/harness/invariants";
import { isTesterFile } from "../build/tester-files.ts";
import { ClusterRecorder, type ClusterReport } from "../cluster/record.ts";
import { PlanCollector, type PlanReport } from "../plans/taken.ts";
import { type Gap, methodNames, type SentCall, type ViolationReport } from "./calls.ts";
import { type Cluster, Clusters, type Instance, notInPaper } from "./clusters.ts";
import { readReply, readRequest } from "./messages.ts";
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
  | readonly ["sample", method: string, request: string, reply: string]
  | readonly ["empty"]
  | readonly ["repeats"]
  | readonly ["ambiguous"]
  | readonly ["make", server: number, persister: number, channel: number, ...ends: number[]]
  | readonly ["made", persister: number, server: number]
  | readonly ["kill", server: number]
  | readonly ["save", persister: number, caller: string]
  | readonly ["getState", call: number, server: number]
  | readonly ["state", call: number, term: number, leads: boolean]
  | readonly ["received", channel: number, index: number, command: string | null, isDigest: boolean]
  | readonly ["snapshot", channel: number, index: number];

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

const ambiguousMessages: Gap = {
  inputs: [],
  reason: "not checked: each command whose ApplyMsg looks like a snapshot, by its names or bytes",
};

/**
 * Checks the invariants of Raft on the reports of an instrumented Go lab. Methods and fields are
 * recognised by their names in Figure 2 of the paper and by the variants in network_fields.go.
 * Others leave a gap.
 */
export class RaftReports {
  readonly #clusters: Clusters;
  readonly #repetitions: Repetitions;
  /** Whether the server that starts next has no saved state. */
  #isEmpty = false;
  /** Whether a plan of part X delivers requests again, so that no call may be forgotten. */
  #hasRepeats = false;
  readonly #calls = new Map<number, Call>();
  /** Pending calls that killed instances have made. */
  readonly #callsOfKilled = new Map<number, Cluster>();
  readonly #stateCalls = new Map<number, Instance>();
  /** The inputs whose requests have not been sent. A lab may have other names for them. */
  readonly #unsent = new Set<GoInput>(["votes", "appends"]);
  /** The numbers of the blocks of code that were reached; see build/coverage.ts. */
  readonly reached = new Set<number>();
  readonly plan = new PlanCollector();
  readonly cluster = new ClusterRecorder();
  /** The error of a check, after which nothing was checked; undefined if there was none. */
  fault: string | undefined;

  /** `isRecorded`: whether to record traces of the clusters. */
  constructor(report: ViolationReport, isRecorded = false) {
    this.#clusters = new Clusters(report, isRecorded);
    this.#repetitions = new Repetitions(report);
  }

  /** The number of the current event. */
  get events(): number {
    return this.#clusters.events;
  }

  get unreadable(): ReadonlySet<string> {
    return this.#clusters.unreadable;
  }

  /**
   * Returns the trace until the test failed or, at `endMs`, the program ended. Empty if nothing was
   * recorded.
   */
  entries(endMs: number): readonly TraceEntry[] {
    const recording = this.#clusters.shown?.recording;
    if (recording === undefined) return [];
    recording.begin(this.#clusters.events, endMs);
    recording.end("the program has ended");
    return recording.entries;
  }

  /**
   * Returns how often each invariant was checked, in the order of `invariantKeys`. Empty if there
   * was no cluster.
   */
  checkCounts(): readonly number[] {
    const counts = this.#clusters.all.map(({ checks }) => checks.checkCounts());
    const [first = [], ...rest] = counts;
    const missing = this.gaps().flatMap(({ inputs }) => inputs);
    // A line says of these that they are not checked, although another cluster may have been.
    return rest
      .reduce((sums, each) => sums.map((sum, i) => sum + each[i]!), first)
      .map((sum, i) => (extentInGo(invariantKeys[i]!, missing) === "none" ? 0 : sum));
  }

  /** Returns why invariants were left out. */
  gaps(): readonly Gap[] {
    return [...this.#clusters.gaps.values()].map((gap) =>
      gap.reason.endsWith(notInPaper) ? { ...gap, inputs: [...gap.inputs, ...this.#unsent] } : gap,
    );
  }

  /** Handles a report. Each is a separate event, because goroutines can switch between reports. */
  take(report: string | Int32Array, nowMs: number): void {
    this.#clusters.events++;
    this.#clusters.nowMs = nowMs;
    try {
      if (typeof report === "string") this.#takeText(JSON.parse(report) as TextReport);
      else if (this.fault === undefined) this.#takeNumbers(report);
    } catch (error) {
      // An error of ours must not fail the test.
      this.fault ??= error instanceof Error ? String(error.stack) : String(error);
    }
  }

  #takeText(report: TextReport): void {
    if (report[0] === "plan") this.plan.take(report, this.#clusters.nowMs);
    if (report[0] === "cluster") this.cluster.take(report, this.#clusters.nowMs);
    if (this.fault !== undefined) return;
    switch (report[0]) {
      case "failed":
        this.#clusters.testFailed();
        return;
      case "reached":
        this.reached.add(report[1]);
        return;
      case "service":
        this.#clusters.services++;
        return;
      case "connect":
        this.#clusters.connect(report[1], report[2]);
        return;
      case "enable":
        this.#clusters.enable(report[1], report[2]);
        return;
      case "stop":
        this.#clusters.kill(report[1]);
        return;
      case "other":
        this.#clusters.sentOther(report[1].split(".").at(-1)!, report[2]);
        return;
      case "sample": {
        const [, method, request, reply] = report;
        const now = { event: this.events, atUs: this.#clusters.nowMs * 1000 };
        this.#repetitions.sampled({ method, request, reply }, now);
        return;
      }
      case "repeats":
        this.#hasRepeats = true;
        return;
      case "empty":
        this.#isEmpty = true;
        return;
      case "make": {
        const [, server, persister, channel, ...ends] = report;
        const starting = this.#clusters.byAddress.get(persister);
        if (starting?.constructors) starting.constructors++;
        else this.#clusters.make(server, [persister, channel], ends, this.#isEmpty);
        this.#isEmpty = false;
        this.#repetitions.progressed();
        return;
      }
      case "made": {
        const instance = this.#clusters.byAddress.get(report[1]);
        if (!instance?.constructors) return;
        instance.constructors--;
        this.#clusters.byAddress.set(report[2], instance);
        return;
      }
      case "kill": {
        const instance = this.#clusters.byAddress.get(report[1]);
        if (instance !== undefined && !instance.isKilled)
          this.#clusters.now(instance.cluster).checks.toldToStop(instance.server);
        return;
      }
      case "save": {
        const [, persister, caller] = report;
        // Testers save, too, also for a Raft that does not persist its state yet.
        if (isTesterFile(caller) && !caller.endsWith("/persister.go")) return;
        const instance = this.#clusters.byAddress.get(persister);
        if (instance !== undefined && !instance.isKilled)
          this.#clusters.now(instance.cluster).checks.saved(instance.server);
        return;
      }
      case "getState": {
        const instance = this.#clusters.byAddress.get(report[2]);
        if (instance === undefined) return;
        this.#stateCalls.set(report[1], instance);
        this.#clusters.now(instance.cluster).checks.getStateCalled(report[1], instance.server);
        return;
      }
      case "state": {
        const [, call, term, leads] = report;
        const instance = this.#stateCalls.get(call);
        this.#stateCalls.delete(call);
        if (instance !== undefined && !instance.isKilled)
          this.#clusters
            .now(instance.cluster)
            .checks.getStateReturned(call, instance.server, term, leads);
        return;
      }
      case "ambiguous":
        this.#clusters.gaps.set(ambiguousMessages.reason, ambiguousMessages);
        return;
      case "snapshot":
      case "received": {
        const [kind, channel, index, command = null, isDigest = false] = report;
        this.#repetitions.progressed();
        const instance = this.#clusters.byAddress.get(channel);
        if (instance === undefined) return;
        const { server, isKilled } = instance;
        const { checks, recording } = this.#clusters.now(instance.cluster);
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
        this.#clusters.lacks(cluster, heardKilled);
        this.#clusters.now(cluster).recording?.missed("a request of a killed server arrives");
      }
      this.#callsOfKilled.delete(id);
      return;
    }
    const { checks, recording } = this.#clusters.now(call.cluster);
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
      if (gap !== undefined) this.#clusters.cannotRead(call.cluster, methodNames[call.kind], gap);
      recording?.answered(id, reply);
      if (!checks.isHandledByRunning(call)) recording?.missed("a killed server answers");
      checks.answered(call, reply);
      if (!this.#hasRepeats && call.isHalfOver) this.#calls.delete(id);
      call.isHalfOver = true;
    }
  }

  #sent(numbers: Int32Array): void {
    const id = numbers[1]!;
    const { from, to } = this.#clusters.ends[numbers[2]!] ?? {};
    if (from?.isKilled) this.#callsOfKilled.set(id, from.cluster);
    if (from === undefined || to === undefined || from.isKilled) return;
    const kind = numbers[3] as RpcKind;
    const { cluster } = from;
    const { request, gap } = readRequest(kind, numbers);
    // Explanations do without LeaderCommit.
    if (gap?.inputs.includes("leaderCommit")) this.#clusters.lacks(cluster, gap);
    else if (gap !== undefined) this.#clusters.cannotRead(cluster, methodNames[kind], gap);
    if (request === undefined) return;
    if (this.#unsent.size > 0)
      this.#unsent.delete(kind === rpcKinds.requestVote ? "votes" : "appends");
    const route = { from: from.server, to, kind };
    const { checks, recording } = this.#clusters.now(cluster);
    recording?.sent(id, { ...route, request });
    // Pre-votes have the term of an election that may not take place.
    if (request.isOther) return;
    const sent = checks.sent(route, request);
    if (sent !== undefined) this.#calls.set(id, { ...sent, cluster });
    else {
      const reason = "AppendEntries numbers entries from 0, but earlier requests from 1";
      this.#clusters.cannotRead(cluster, methodNames[kind], {
        inputs: ["entries", "allRequests"],
        reason,
        isOccasional: true,
      });
    }
  }
}
