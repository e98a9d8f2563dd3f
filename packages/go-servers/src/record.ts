// What real servers and their clients have done in a run, from the reports of runtime/cluster.

/** The system under test, as the user's type RaftStressCluster describes it. */
export interface System {
  readonly servers: number;
  readonly electionMs: number;
  readonly recoveryMs: number;
  readonly hasStaleReads: boolean;
  readonly longLogWrites?: number;
  /** Whether restarting all servers fails because they have stores in memory. */
  readonly failsRestart?: boolean;
  /** Whether the user accepts the library's known bug that stalls a server in a busy loop. */
  readonly acceptsStall?: boolean;
  readonly methods: readonly string[];
  readonly actions: readonly string[];
  readonly workloads?: readonly string[];
  /** Whether every server has the hooks in a Raft library. The trial run determines this. */
  readonly hasHooks?: boolean;
  /** Undefined if the step `snapshot` cannot work. The trial run determines this too. */
  readonly snapshots?: SnapshotUse | undefined;
}

/** Whether generated plans have the step `snapshot`, or ForceSnapshots has returned false. */
type SnapshotUse = "forced" | "turnedOff";

/**
 * Why the driver ended a run. `none`: a trial passed. `decided`: the host found a violation.
 * `mistake`: the user's test file has an error. `states`: replicas diverged.
 */
type EndKind =
  | ("none" | "internal" | "mistake" | "panic" | "recovered" | "exit" | "states")
  | ("start" | "write" | "majority" | "read" | "behind" | "idle" | "lead" | "change")
  | ("hook" | "form" | "unwritten" | "progress" | "stop")
  | ("decided" | "workload" | "stalled" | "hung");

type Outcome = "done" | "refused" | "unknown";

export type ClusterReport =
  | readonly ["cluster", "system", System]
  | readonly ["cluster", "process", server: number, process: number]
  | readonly ["cluster", "fault", server: number, fault: string, isOn: boolean, peer?: number]
  | readonly [
      "cluster",
      "log" | "lost" | "remark" | "damaged" | "intervention",
      server: number,
      text: string,
    ]
  | readonly [
      "cluster",
      "write" | "read",
      id: number,
      server: number,
      key: string,
      value?: string,
      bytes?: number,
    ]
  | readonly ["cluster", "recoveryMs", number]
  | readonly ["cluster", "tooLong", bytes: number, error: string]
  | readonly ["cluster", "workload" | "checkedOnce", name: string]
  | readonly ["cluster", "invoke", id: number, server: number, workload: string]
  | readonly ["cluster", "return", id: number, outcome: Outcome, text: string]
  | readonly [
      "cluster",
      "calm" | "lagging" | "demand" | "changed" | "unchecked" | "unstopped" | "unrecovered",
    ]
  | readonly ["cluster", "formed", hasHooks: boolean]
  | readonly ["cluster", "snapshots", SnapshotUse]
  | readonly ["cluster", "effects", Readonly<Record<string, number>>]
  | readonly ["cluster", "recovered", hasHashes: boolean]
  | readonly ["cluster", "fresh" | "stale" | "unstored" | "unfilled"]
  | readonly ["cluster", "leads" | "promoted", server: number]
  | readonly ["cluster", "silent", servers: string]
  | readonly ["cluster", "replica", Replica]
  | readonly ["cluster", "failure", kind: EndKind, server: number, details: readonly string[]];

export interface DriverCall {
  readonly server: number;
  readonly callMs: number;
  /** `text` is the value that was read, or the error. */
  end?: { readonly atMs: number; readonly outcome: Outcome; readonly text: string };
}

export interface ClientCall extends DriverCall {
  readonly key: string;
  /**
   * The name of the value, such as `v12`, which a long value begins with. Empty for a delete, and
   * undefined for a read.
   */
  readonly value: string | undefined;
  /** The size of the whole value. */
  readonly bytes?: number | undefined;
  /** Whether a read must show all writes even in a system with stale reads. */
  readonly isFresh?: boolean | undefined;
}

interface Invocation extends DriverCall {
  readonly workload: string;
}

export interface LogLine {
  readonly server: number;
  readonly atMs: number;
  readonly text: string;
}

/** An unsynced change of a disk at a power loss. */
export interface DiskLoss extends LogLine {
  /** Whether the simulation had to keep the change, although a real disk could lose it. */
  readonly isKept: boolean;
  readonly change: string;
  /** The file that the change names last, without its directory. */
  readonly file: string;
  /** Undefined for a change of a directory or of a file's size. */
  readonly writes: { readonly lost: number; readonly isAllUnsynced: boolean } | undefined;
}

interface FaultSpan {
  readonly server: number;
  /** Such as `down`, or `cut` for the link to `peer`. */
  readonly fault: string;
  readonly peer: number | undefined;
  readonly fromMs: number;
  toMs?: number;
}

/** A server's state at the position where replicas diverged. Positions can exceed 2^53. */
export interface Replica {
  readonly server: number;
  readonly position: string;
  readonly hash: string;
  /** When it last matched another server. The time is 0 if it never did. */
  readonly agreedPosition: string;
  readonly agreedMs: number;
}

export interface ClusterRecord {
  replicas?: readonly Replica[];
  /** The servers that showed no sign of the first writes, such as "S1 and S2". */
  silentServers?: string;
  /** Whether a trial of the disks saw a write for which no majority changed a file. */
  hasUnstoredWrite?: boolean;
  /** The smallest value that a server has not accepted right after a short one. */
  tooLong?: { readonly bytes: number; readonly error: string };
  /** The number of membership changes that have completed. */
  changed?: number;
  /** The number of `progress` steps that checked nothing, because no majority was healthy. */
  uncheckedProgress?: number;
  /** The number of `fill` steps that gave up, because no server accepted a write. */
  unfilled?: number;
  /** The number of servers that were killed because they did not exit after SIGTERM. */
  unstopped?: number;
  /** The number of damaged servers that answered no up-to-date read in the final checks. */
  unrecovered?: number;
  /** By verb, how often steps have taken effect. Only a run that passes reports this. */
  effects?: Readonly<Record<string, number>>;
  /** Whether every server had the hooks in a Raft library when the cluster formed. */
  hasHooks?: boolean;
  snapshots?: SnapshotUse;
  /** When processes have started, and when `Leads` has returned true. */
  starts?: Omit<LogLine, "text">[];
  leaders?: Omit<LogLine, "text">[];
  /** When the final checks began to read all keys through a server that leads, or forwards. */
  promotions?: Omit<LogLine, "text">[];
  system?: System;
  /** By their ids, in the order of their calls. */
  readonly calls: Map<number, ClientCall>;
  /** The workloads that the plan names, their operations by id, and what they have logged. */
  readonly workloads: string[];
  readonly invocations: Map<number, Invocation>;
  readonly workloadLogs: LogLine[];
  readonly lines: LogLine[];
  readonly losses: DiskLoss[];
  /** How the files of servers were damaged. */
  readonly damages: LogLine[];
  readonly faults: FaultSpan[];
  /** The server of each process, by the process number in its stack dumps. */
  readonly processes: Map<number, number>;
  /** When every server took part in the cluster. */
  formedMs?: number;
  /** When the faults ended. */
  healedMs?: number;
  /** When the latest liveness check began. */
  checkStartMs: number;
  /** When the cluster had accepted a write and caught up after the faults. */
  recoveredMs?: number;
  /** When the driver began to wait in vain for an idle cluster to catch up. */
  laggingSinceMs?: number;
  /** What the driver did to the servers besides the steps of the plan. */
  readonly interventions: LogLine[];
  /** The workloads whose Check could not be repeated under other leaders. */
  checkedOnce?: readonly string[];
  /** Whether State had returned any hash by then. */
  hasHashes?: boolean;
  /** Whether reads that may be stale must now show all writes. */
  isFresh?: boolean;
  end?: {
    readonly kind: EndKind;
    /** The server at fault, or the leader of the servers that accept no write; -1 for none. */
    readonly server: number;
    readonly details: readonly string[];
    readonly atMs: number;
  };
}

/** Simultaneous reports are spaced this far apart to preserve their order. */
const minReportGapMs = 2 ** -20;

export class ClusterRecorder {
  readonly record: ClusterRecord = {
    calls: new Map(),
    invocations: new Map(),
    processes: new Map(),
    workloads: [],
    workloadLogs: [],
    lines: [],
    losses: [],
    damages: [],
    interventions: [],
    faults: [],
    checkStartMs: 0,
  };
  #lastMs = 0;

  take(report: ClusterReport, nowMs: number): void {
    this.#lastMs = Math.max(nowMs, this.#lastMs + minReportGapMs);
    if (this.record.end === undefined) addReport(this.record, report, this.#lastMs);
  }
}

const listByReportKind = {
  log: "lines",
  remark: "workloadLogs",
  damaged: "damages",
  intervention: "interventions",
} as const;

/** Decodes a line of RaftStressBoot in runtime/library/syscall/power_linux.go. */
function diskLossOf(line: LogLine): DiskLoss {
  const change = line.text.slice(line.text.indexOf(": ") + 2);
  const [, lost, all, unsynced] = /^(\d+) of (\d+) (unsynced )?writes/.exec(change) ?? [];
  return {
    ...line,
    isKept: line.text.startsWith("kept"),
    change,
    file: change.split(/[ /]/).at(-1)!,
    writes: lost ? { lost: Number(lost), isAllUnsynced: !!unsynced && lost === all } : undefined,
  };
}

function addReport(record: ClusterRecord, report: ClusterReport, atMs: number): void {
  switch (report[1]) {
    case "system":
      record.system = report[2];
      break;
    case "recoveryMs":
      record.system = { ...record.system!, recoveryMs: report[2] };
      break;
    case "replica":
      record.replicas = [...(record.replicas ?? []), report[2]];
      break;
    case "formed":
      record.hasHooks = report[2];
      record.formedMs = atMs;
      break;
    case "snapshots":
      record.snapshots = report[2];
      break;
    case "effects":
      record.effects = report[2];
      break;
    case "tooLong":
      if (report[2] < (record.tooLong?.bytes ?? Infinity))
        record.tooLong = { bytes: report[2], error: report[3] };
      break;
    case "unstored":
      record.hasUnstoredWrite = true;
      break;
    case "silent":
      record.silentServers = report[2];
      break;
    case "changed":
    case "unfilled":
    case "unstopped":
    case "unrecovered":
      record[report[1]] = (record[report[1]] ?? 0) + 1;
      break;
    case "unchecked":
      record.uncheckedProgress = (record.uncheckedProgress ?? 0) + 1;
      break;
    case "process":
      record.processes.set(report[3], report[2]);
      record.starts ??= [];
      record.starts.push({ server: report[2], atMs });
      break;
    case "leads":
      record.leaders ??= [];
      record.leaders.push({ server: report[2], atMs });
      break;
    case "promoted":
      record.promotions = [...(record.promotions ?? []), { server: report[2], atMs }];
      break;
    case "fault": {
      const [, , server, fault, isOn, peer] = report;
      const isSame = (it: FaultSpan) =>
        it.server === server && it.fault === fault && it.peer === peer;
      if (isOn) record.faults.push({ server, fault, peer, fromMs: atMs });
      else record.faults.findLast(isSame)!.toMs = atMs;
      break;
    }
    case "lost":
      record.losses.push(diskLossOf({ server: report[2], atMs, text: report[3] }));
      break;
    case "log":
    case "remark":
    case "damaged":
    case "intervention":
      record[listByReportKind[report[1]]].push({ server: report[2], atMs, text: report[3] });
      break;
    case "workload":
      record.workloads.push(report[2]);
      break;
    case "checkedOnce":
      record.checkedOnce = [...(record.checkedOnce ?? []), report[2]];
      break;
    case "invoke":
      record.invocations.set(report[2], { server: report[3], workload: report[4], callMs: atMs });
      break;
    case "write":
    case "read": {
      const [, , id, server, key, value, bytes] = report;
      record.calls.set(id, { server, key, value, bytes, callMs: atMs, isFresh: record.isFresh });
      break;
    }
    case "return": {
      const call = record.calls.get(report[2]) ?? record.invocations.get(report[2])!;
      call.end = { atMs, outcome: report[3], text: report[4] };
      break;
    }
    case "fresh":
    case "stale":
      record.isFresh = report[1] === "fresh";
      break;
    case "recovered":
      record.recoveredMs = atMs;
      record.hasHashes = report[2];
      break;
    case "calm":
      record.healedMs = atMs;
      break;
    case "demand":
      record.checkStartMs = atMs;
      break;
    case "lagging":
      record.laggingSinceMs = record.checkStartMs;
      break;
    case "failure":
      // Retries back off, so the clues to a stall may all be in the wait before the first write.
      if (record.recoveredMs === undefined)
        record.checkStartMs = record.laggingSinceMs ?? record.checkStartMs;
      record.end = { kind: report[2], server: report[3], details: report[4], atMs };
  }
}
