// Feeds the model of operations from the driver's calls, each of which is one attempt.

import { shownPath } from "@raft-stress/results";
import type {
  Attempt,
  Operation,
  Progress,
  Replica,
  ServerStep,
  ServiceHistory,
  Step,
} from "@raft-stress/timeline";
import { proposalsByWrite } from "./command-owners.ts";
import type { EventSequence } from "./event-sequence.ts";
import type { ClientCall, ClusterRecord, DriverCall } from "./record.ts";
import type { LoggedProposal, LoggedStep, ServiceLog } from "./service-log.ts";

const group = "the cluster";
const replicaOf = (server: number): Replica => ({ name: `S${server}`, group, numbers: { server } });

function serverStep({ server, event, atMs, frame }: LoggedStep): ServerStep {
  const place = frame && `${shownPath(frame.file)}:${frame.line}`;
  return { order: event, event, atMs, place, replica: replicaOf(server) };
}

type Meaning = Pick<Operation, "call" | "access" | "key" | "value">;

function meaningOf({ key, value }: ClientCall): Meaning {
  if (value === undefined) return { call: `Get(${key})`, access: "read", key };
  return { call: value ? `Put(${key}, ${value})` : `Delete(${key})`, access: "put", key, value };
}

/** A hand-written Raft reports its role with every change of its state. */
function withoutRepeats(roles: ServiceLog["roles"]): ServiceLog["roles"] {
  const latest = new Map<number, boolean>();
  return roles.filter(({ server, isLeader }) => {
    const hasChanged = latest.get(server) !== isLeader;
    latest.set(server, isLeader);
    return hasChanged;
  });
}

/** Needs a recorded and finished sequence. It leaves out what follows a violation. */
export class ClusterOperations {
  readonly history: ServiceHistory;
  readonly byCall = new Map<DriverCall, Operation>();
  readonly #sequence: EventSequence;
  readonly #log: ServiceLog;
  readonly #appliesByIndex = new Map<number, readonly LoggedStep[]>();
  readonly #roleChanges: ServiceLog["roles"];
  /** Whether a follower may pass on what the leader has answered. */
  readonly #forwards: boolean;

  constructor(record: ClusterRecord, sequence: EventSequence, log: ServiceLog) {
    this.#sequence = sequence;
    this.#log = log;
    this.#roleChanges = withoutRepeats(log.roles);
    for (const apply of log.applies) {
      const earlier = this.#appliesByIndex.get(apply.index) ?? [];
      this.#appliesByIndex.set(apply.index, [...earlier, apply]);
    }
    const calls = [...record.calls.values()];
    const proposals = proposalsByWrite(calls, log.proposals);
    const isForwarded = (call: ClientCall) =>
      proposals.get(call)?.some(({ server }) => server !== call.server);
    this.#forwards = !record.system?.hasStaleReads && calls.some(isForwarded);
    for (const call of calls) this.#add(call, meaningOf(call), proposals.get(call) ?? []);
    for (const call of record.invocations.values())
      this.#add(call, { call: call.workload, access: "other" }, []);
    this.history = {
      operations: [...this.byCall.values()].sort((a, b) => a.begin.order - b.begin.order),
      progress: this.#progress(record),
      hidesApplies: log.applies.length === 0,
      endMs: sequence.moments.at(-1)?.atMs ?? 0,
    };
  }

  #stepOf(origin: object | undefined, atMs = 0): Step | undefined {
    const event = origin && this.#sequence.eventOf(origin);
    return event === undefined ? undefined : { order: event, event, atMs };
  }

  #add(call: DriverCall, meaning: Meaning, proposals: readonly LoggedProposal[]): void {
    const begin = this.#stepOf(call, call.callMs);
    if (begin === undefined) return;
    const target = replicaOf(call.server);
    const attempt: Attempt = { sent: { ...begin }, target, proposals: [], entries: [] };
    for (const proposal of proposals) this.#addProposal(attempt, proposal);
    const operation: Operation = { ...meaning, client: "a client", begin, attempts: [attempt] };
    // Without any proposal, its command may just have an encoding that hides the value.
    operation.hasAllEntries = this.#log.isComplete && proposals.length > 0;
    this.byCall.set(call, operation);

    const end = this.#stepOf(call.end, call.end?.atMs);
    if (end === undefined) return;
    const { outcome, text: result } = call.end!;
    const isRead = meaning.access === "read";
    const text = result || (isRead ? '""' : "success");
    const value = isRead && outcome === "done" ? result : undefined;
    operation.reply = { ...end, outcome, text, value };
    attempt.end = { ...end, text };
    // Any other error may come from the client's own side.
    if (outcome === "unknown") return;
    const leaders = this.#forwards ? this.#leadersAt(end) : [call.server];
    if (leaders.includes(call.server)) attempt.answer = { ...end, replica: target, text };
    else if (leaders.length > 0) attempt.relayedFrom = replicaOf(leaders.at(-1)!);
  }

  /** Returns the servers that consider themselves leaders, the latest last. */
  #leadersAt({ event }: Step): readonly number[] {
    const leaders = new Set<number>();
    for (const change of this.#roleChanges) {
      if (change.event >= event) break;
      if (change.isLeader) leaders.add(change.server);
      else leaders.delete(change.server);
    }
    return [...leaders];
  }

  #addProposal(attempt: Attempt, proposal: LoggedProposal): void {
    for (const { index, term } of proposal.positions) {
      const committedTerm = this.#log.committedTerms.get(index);
      const isReplaced = committedTerm !== undefined && committedTerm !== term;
      attempt.proposals.push({
        ...serverStep(proposal),
        index,
        ...(isReplaced && { fate: "replaced" }),
      });
      if (committedTerm !== term) continue;
      const logged = this.#appliesByIndex.get(index) ?? [];
      const applies = logged.map((apply) => ({ ...serverStep(apply), isObserved: false }));
      attempt.entries.push({ group, index, applies });
    }
  }

  #progress({ starts = [], faults }: ClusterRecord): readonly Progress[] {
    const { applies, commits, snapshots } = this.#log;
    const progressOf = (kind: Progress["kind"], step: LoggedStep, index?: number): Progress => ({
      ...serverStep(step),
      kind,
      index,
    });
    const started = starts.flatMap((start) => {
      const event = this.#sequence.eventOf(start);
      return event === undefined ? [] : { ...start, event };
    });
    const stopped = faults.flatMap((span) => {
      const event = this.#sequence.eventOf(span);
      return event === undefined ? [] : { server: span.server, atMs: span.fromMs, event };
    });
    return [
      ...started.map((step) => progressOf("start", step)),
      ...stopped.map((step) => progressOf("stop", step)),
      ...snapshots.map((step) => ({
        ...progressOf("snapshot", step, step.index),
        bytes: step.bytes,
      })),
      ...applies.map((step) => progressOf("apply", step, step.index)),
      ...(applies.length > 0 ? [] : commits).map((step) => progressOf("commit", step, step.index)),
    ].sort((a, b) => a.order - b.order);
  }
}
