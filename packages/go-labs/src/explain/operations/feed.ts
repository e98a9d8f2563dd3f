// Reads the operations of a lab's service from its records.

import { EntryLinker, minWaitMs, type Owner, soleOwner } from "@raft-stress/checks/operations";
import {
  goroutineOf,
  groupOf,
  isLeaderRequest,
  isRaftCall,
  methodOf,
  RecordedRun,
  type Rpc,
  serverId,
} from "@raft-stress/go/explain";
import { type ExecutionRecord, parseRecords } from "@raft-stress/go/recorder";
import type { Attempt, Operation, Progress, ServiceHistory } from "@raft-stress/timeline";
import type { Endpoints } from "../../endpoints.ts";
import { messageText } from "../describe/steps.ts";
import { fieldNamesIn, isStatus } from "../rules/clues.ts";
import { contentOf, indexOf, leavesOf, lengthOf, snapshotIndexOf } from "../run/values.ts";
import { Callers } from "./callers.ts";
import { addHandlerEffects, effectOf } from "./effects.ts";
import { type Servers, serversOf } from "./servers.ts";
import { handlingReplica, serverStepAt, stepAt } from "./steps.ts";

/** A server counts as a leader for this long after it has sent entries. */
const leadsForMs = 2000;
/** A server that sends one request this often is not content with the replies. */
const minRepeats = 10;

export function operationsIn(run: RecordedRun, endpoints: Endpoints | undefined): ServiceHistory {
  const feed = new OperationFeed(run, serversOf(run, endpoints));
  const hasService = run.all("begin").length > 0 || !run.all("call").every(isRaftCall);
  if (hasService) for (const record of run.records) feed.take(record);
  return feed.finish();
}

export function operationsInRecords(bytes: Uint8Array | undefined, endpoints: Endpoints) {
  const records = parseRecords(bytes).filter(({ server }) => !server?.isKilled);
  return operationsIn(new RecordedRun(records, []), endpoints);
}

/** Reports whether a server still sends a request again and again at the end of the run. */
export function isRepeated({ endMs }: RecordedRun, { attempts }: Operation): boolean {
  return attempts.length >= minRepeats && attempts.at(-1)!.sent.atMs > endMs - minWaitMs;
}

class OperationFeed {
  readonly #run: RecordedRun;
  readonly #servers: Servers;
  readonly #callers: Callers;
  readonly #linker = new EntryLinker();
  readonly #progress: Progress[] = [];
  readonly #owners = new Map<Rpc | undefined, Owner>();
  /** By goroutine, the request that it handles. */
  readonly #handlers = new Map<string, Owner>();
  readonly #unanswered = new Set<Owner>();
  /** By server, when it has last acted as a leader. */
  readonly #ledAtMs = new Map<string, number>();
  /** The groups that have a Raft, unlike the store of a controller. */
  readonly #replicatedGroups: ReadonlySet<string>;
  /** The groups that were seen to apply a message. Not every apply channel has hooks. */
  readonly #applyingGroups: ReadonlySet<string>;

  constructor(run: RecordedRun, servers: Servers) {
    this.#run = run;
    this.#servers = servers;
    this.#callers = new Callers(run);
    const ofRaft = [...run.all("start"), ...run.all("call").filter(isRaftCall)];
    this.#applyingGroups = groupsIn(run.all("apply"));
    this.#replicatedGroups = new Set([...this.#applyingGroups, ...groupsIn(ofRaft)]);
  }

  take(record: ExecutionRecord): void {
    if (record.kind === "go") this.#takeGo(record);
    else if (record.kind === "begin") this.#callers.begin(record);
    else if (record.kind === "end") this.#callers.end(record);
    else if (record.kind === "call") this.#takeRequest(record);
    else if (record.kind === "handle") this.#takeArrival(record);
    else if (record.kind === "answer") this.#takeAnswer(record);
    else if (record.kind === "return") this.#takeReturn(record);
    else if (record.kind === "start") this.#takeStart(record);
    else if (record.kind === "apply") this.#takeApply(record);
    else if (record.kind === "boot") this.#takeBoot(record);
  }

  finish(): ServiceHistory {
    const { operations, requests, delegating } = this.#callers;
    const { endMs, isTruncated, hangsSinceMs } = this.#run;
    this.#linker.link(operations);
    for (const operation of operations) addHandlerEffects(this.#run, operation);
    for (const operation of operations)
      if (delegating.has(operation) || !this.#isInSight(operation)) operation.hasAllEntries = false;
    for (const request of requests.values()) {
      const { end } = request.attempts.at(-1)!;
      if (end && !isRepeated(this.#run, request))
        request.reply = { ...end, outcome: "unknown", text: end.text ?? "" };
    }
    const progress = [...this.#progress, ...this.#servers.stops].sort((a, b) => a.order - b.order);
    const isPartial = isTruncated || hangsSinceMs !== undefined;
    const hidesApplies = this.#replicatedGroups.size > 0 && this.#applyingGroups.size === 0;
    return { operations, progress, endMs, isPartial, ...(hidesApplies && { hidesApplies }) };
  }

  /** Reports whether the records would show every entry of an operation. */
  #isInSight({ attempts }: Operation): boolean {
    return attempts.every(
      ({ arrival }) => !arrival || this.#applyingGroups.has(arrival.replica.group),
    );
  }

  #takeGo(record: ExecutionRecord<"go">): void {
    const parent = goroutineOf(record);
    const child = goroutineOf({ process: record.process, goroutine: record.child });
    this.#callers.inherit(parent, child);
    const handled = this.#handlers.get(parent);
    if (handled !== undefined) this.#handlers.set(child, handled);
  }

  #takeRequest(call: ExecutionRecord<"call">): void {
    if (isLeaderRequest(call)) this.#ledAtMs.set(serverId(call.server), call.atMs);
    if (isRaftCall(call)) return;
    const operation = this.#callers.senderOf(call);
    // A change of the configuration consists of the requests of other operations.
    const outer = this.#callers.directOperation(call);
    const attempt: Attempt = {
      sent: stepAt(this.#run, call),
      request: outer && methodOf({ call }),
      renewal: this.#callers.takeRenewal(operation),
      target: this.#servers.behind(call.end),
      proposals: [],
      entries: [],
    };
    for (const each of new Set([operation, outer])) each?.attempts.push(attempt);
    this.#owners.set(this.#run.rpcOf(call), { operation, attempt });
  }

  #takeArrival(handle: ExecutionRecord<"handle">): void {
    const run = this.#run;
    const owner = this.#owners.get(run.rpcOf(handle));
    if (owner === undefined) return;
    const { operation, attempt } = owner;
    const arrival = { ...stepAt(run, handle), replica: handlingReplica(run, handle) };
    const ledAtMs = this.#ledAtMs.get(serverId(handle.server)) ?? -Infinity;
    attempt.arrival = arrival;
    attempt.target = arrival.replica;
    attempt.isAtLeader = handle.atMs - ledAtMs < leadsForMs;
    this.#handlers.set(goroutineOf(handle), owner);
    this.#unanswered.add(owner);
    if (this.#replicatedGroups.has(arrival.replica.group)) return;
    // Without a log, the handler executes the request.
    const apply = { ...arrival, ...effectOf(run, handle, operation) };
    // A labelled server may also have a Raft whose calls have no hooks.
    if (handle.server !== null && apply.change === undefined) return;
    attempt.entries.push({ group: arrival.replica.group, index: undefined, applies: [apply] });
  }

  #takeAnswer(answer: ExecutionRecord<"answer">): void {
    const owner = this.#owners.get(this.#run.rpcOf(answer));
    if (owner === undefined) return;
    const isRead = owner.operation.access === "read";
    const data = fieldNamesIn(
      answer.message,
      (name, value) => !isStatus(name) && !!contentOf(value),
    );
    const status = fieldNamesIn(answer.message, isStatus);
    const all = fieldNamesIn(answer.message, () => true);
    // The answer is placed at the statement that filled in the fields that the clerk uses.
    const fields = [isRead ? data : [], status].find(({ length }) => length > 0) ?? all;
    // The reply to an append may repeat the whole value.
    const text = messageText(answer.message, owner.operation.access === "append" ? status : []);
    const step = serverStepAt(this.#run, answer, fields);
    owner.attempt.answer = { ...step, replica: owner.attempt.target ?? step.replica, text };
    this.#unanswered.delete(owner);
  }

  #takeReturn(record: ExecutionRecord<"return">): void {
    const owner = this.#owners.get(this.#run.rpcOf(record));
    if (owner === undefined) return;
    const text = record.hasReply ? messageText(record.message, []) : undefined;
    owner.attempt.end = { ...stepAt(this.#run, record), text };
  }

  #takeStart(start: ExecutionRecord<"start">): void {
    if (!start.isLeader || start.server === null) return;
    const proposal = { ...serverStepAt(this.#run, start), index: start.index };
    const handled = this.#handlers.get(goroutineOf(start));
    const direct = this.#callers.directOperation(start);
    let owner: Owner | undefined;
    if (handled && this.#unanswered.has(handled)) owner = handled;
    else if (direct) owner = directAttempt(direct, proposal.replica);
    else owner = soleOwner(this.#unanswered, proposal, leavesOf(start.message));
    if (owner) this.#linker.propose(proposal, { content: contentOf(start.message) }, owner);
  }

  #takeApply(record: ExecutionRecord<"apply">): void {
    if (record.server === null) return;
    const step = serverStepAt(this.#run, record);
    const index = indexOf(record);
    if (index === undefined) {
      const last = snapshotIndexOf(record);
      // A message of the lab's own design may be anything, so the applied index becomes unknown.
      this.#progress.push({
        ...step,
        kind: last === undefined ? "apply" : "snapshot",
        index: last,
      });
      return;
    }
    this.#progress.push({ ...step, kind: "apply", index });
    const effectOn = (operation: Operation) => effectOf(this.#run, record, operation);
    this.#linker.apply(index, { content: contentOf(record.message.Command) }, { step, effectOn });
  }

  #takeBoot(boot: ExecutionRecord<"boot">): void {
    const step = serverStepAt(this.#run, boot);
    this.#progress.push({ ...step, kind: "start" });
    if (lengthOf(boot.persister?.snapshot)) this.#progress.push({ ...step, kind: "snapshot" });
  }
}

function groupsIn(records: readonly ExecutionRecord[]): ReadonlySet<string> {
  return new Set(records.flatMap(({ server }) => (server ? groupOf(server) : [])));
}

function directAttempt(operation: Operation, target: Attempt["target"]): Owner {
  const attempt: Attempt = { sent: operation.begin, target, proposals: [], entries: [] };
  operation.attempts.push(attempt);
  return { operation, attempt };
}
