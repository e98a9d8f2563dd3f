import { Digest, type RpcKind, rpcKinds } from "@raft-stress/checks/invariants";
import { PlanCollector, type PlanReport } from "@raft-stress/go/kind";
import type { VoteReplies } from "@raft-stress/go/raft";
import { type Gap, methodNames, type ViolationReport } from "@raft-stress/go/raft";
import { isTesterFile } from "@raft-stress/go-output";
import { extentInGo, type GoInput, invariantKeys } from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import { RepetitionDetector } from "./checks/storms.ts";
import { GrantedVotes } from "./granted-votes.ts";
import { messageOf, readReply, readRequest } from "./messages.ts";
import type { PlanEvents } from "./plans/events.ts";
import { type Instance, notInPaper, type RaftGroup, RaftGroups } from "./raft-groups.ts";
import type { ListedCall } from "./recognition/confirm.ts";
import { TesterDeliveries, type TesterDelivery } from "./tester-race.ts";

/** The reports that the instrumented code sends as JSON. Frequent ones are sent as numbers. */
type TextReport =
  | PlanReport
  | readonly ["failed"]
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
  | readonly [
      "received",
      channel: number,
      index: number,
      command: string | null,
      isDigest: boolean,
      isTester: boolean,
    ]
  | readonly ["message", channel: number]
  | readonly ["snapshot", channel: number, index: number];

interface PendingCall {
  readonly group: RaftGroup;
  /**
   * Whether either the call or its handler has returned. The caller does not wait for a lost reply.
   */
  isHalfDone: boolean;
  readonly listed: ListedCall | undefined;
}

const maxListedCalls = 5000;

/** The stages of a call, as network.go numbers them. */
export const stages = { sent: 1, arrived: 2, answered: 3, returned: 4 } as const;

/** The 2025 tester reconnects killed servers, whose goroutines may still be running. */
const killedServerRequests: Gap = {
  inputs: ["allRequests", "saves"],
  reason: "in some runs, the tester delivers requests of killed servers",
  isInherent: true,
};

const ambiguousMessages: Gap = {
  inputs: [],
  reason: "not checked: each command whose ApplyMsg looks like a snapshot, by its names or bytes",
};

/** The results of `isSaveOfTester`. A lab saves from a few files, but very often. */
const savingFiles = new Map<string, boolean>();

function isSaveOfTester(caller: string): boolean {
  if (!savingFiles.has(caller))
    savingFiles.set(caller, isTesterFile(caller) && !caller.endsWith("/persister.go"));
  return savingFiles.get(caller)!;
}

/**
 * Checks the Raft invariants on the reports of an instrumented Go lab. A method or a field that was
 * not recognised is reported as a gap.
 */
export class RaftReports {
  /** The first event in which a request of a killed server has arrived. */
  killedRequestEvent: number | undefined;
  readonly #groups: RaftGroups;
  readonly #repetitions: RepetitionDetector;
  /** Whether the server that starts next has no saved state. */
  #isEmpty = false;
  /** Whether a part X plan redelivers requests, in which case finished calls must be retained. */
  #hasRepeats = false;
  readonly #calls = new Map<number, PendingCall>();
  /** Pending calls that killed instances have made. */
  readonly #callsOfKilled = new Map<number, RaftGroup>();
  readonly #stateCalls = new Map<number, Instance>();
  /**
   * The inputs for which no request has been seen. A lab may use other names for those requests.
   */
  readonly #unsent = new Set<GoInput>(["votes", "appends"]);
  /** Whether the tester, rather than a service, has received the latest command. */
  isTesterReceiving = false;
  /** If it is set, the first calls in the first group are added to it. */
  listedCalls: ListedCall[] | undefined;
  readonly #grantedVotes = new GrantedVotes();
  readonly plan = new PlanCollector();
  readonly testerDeliveries = new TesterDeliveries();
  /** Set it to count the events that a test of part X requires. */
  planEvents: PlanEvents | undefined;
  /** The internal error that stopped the checks, if any. */
  fault: string | undefined;

  /** `isRecorded`: whether to record traces of the groups. */
  constructor(report: ViolationReport, isRecorded = false) {
    this.#groups = new RaftGroups(report, isRecorded);
    this.#repetitions = new RepetitionDetector(report);
  }

  /** The number of the current event. */
  get events(): number {
    return this.#groups.events;
  }

  get groups(): RaftGroups {
    return this.#groups;
  }

  get unreadable(): ReadonlySet<string> {
    return this.#groups.unreadable;
  }

  /**
   * Returns the trace until the test failed or, at `endMs`, the program ended. Empty if nothing was
   * recorded.
   */
  entries(endMs: number): readonly TraceEntry[] {
    const recording = this.#groups.shownGroup?.recording;
    if (recording === undefined) return [];
    recording.begin(this.#groups.events, endMs);
    recording.end("the program has ended");
    return recording.entries;
  }

  /**
   * Returns how often each invariant was checked, in the order of `invariantKeys`. Empty if there
   * was no group.
   */
  checkCounts(): readonly number[] {
    const counts = this.#groups.all.map(({ checks }) => checks.checkCounts());
    const [first = [], ...rest] = counts;
    const missing = this.gaps().flatMap(({ inputs }) => inputs);
    // An invariant that is reported as unchecked counts 0, even if another group checked it.
    return rest
      .reduce((sums, each) => sums.map((sum, i) => sum + each[i]!), first)
      .map((sum, i) => (extentInGo(invariantKeys[i]!, missing) === "none" ? 0 : sum));
  }

  /** Returns the reasons why some invariants were not checked. */
  gaps(): readonly Gap[] {
    return [...this.#groups.gaps.values()].map((gap) =>
      gap.reason.endsWith(notInPaper) ? { ...gap, inputs: [...gap.inputs, ...this.#unsent] } : gap,
    );
  }

  /** Returns undefined unless all replies to RequestVote were read. */
  voteReplies(): VoteReplies | undefined {
    return this.fault === undefined ? this.#grantedVotes.replies(this.gaps()) : undefined;
  }

  /** Handles a report. Each is a separate event, because goroutines can switch between reports. */
  take(report: string | Int32Array, nowMs: number, event = this.events + 1): void {
    this.#groups.events = event;
    this.#groups.nowMs = nowMs;
    try {
      if (typeof report === "string") this.#takeText(JSON.parse(report) as TextReport);
      else if (this.fault === undefined) this.#takeNumbers(report);
    } catch (error) {
      // An internal error in raft-stress must not fail the user's test.
      this.fault ??= error instanceof Error ? String(error.stack) : String(error);
    }
  }

  #takeText(report: TextReport): void {
    if (report[0] === "plan") this.plan.take(report, this.#groups.nowMs);
    if (this.fault !== undefined) return;
    switch (report[0]) {
      case "plan":
        if (report[1] === "step") this.planEvents?.stepBegan(report[3]);
        return;
      case "failed":
        this.#groups.testFailed();
        this.testerDeliveries.testFailed();
        return;
      case "service":
        this.#groups.services++;
        return;
      case "connect":
        this.#groups.connect(report[1], report[2]);
        return;
      case "enable":
        this.#groups.enable(report[1], report[2]);
        return;
      case "stop": {
        const killed = this.#groups.kill(report[1]);
        if (killed !== undefined) this.planEvents?.crashed(killed.server);
        return;
      }
      case "other":
        this.#groups.onUnknownMethod(report[1].split(".").at(-1)!, report[2]);
        return;
      case "sample": {
        const [, method, request, reply] = report;
        const now = { event: this.events, atUs: this.#groups.nowMs * 1000 };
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
        const starting = this.#groups.byAddress.get(persister);
        if (starting?.constructors) starting.constructors++;
        else {
          this.#groups.make(server, [persister, channel], ends, this.#isEmpty);
          this.planEvents?.started(server);
          const instance = this.#groups.byAddress.get(channel);
          if (instance !== undefined) this.testerDeliveries.started(instance);
        }
        this.#isEmpty = false;
        this.#repetitions.progressed();
        return;
      }
      case "made": {
        const instance = this.#groups.byAddress.get(report[1]);
        if (!instance?.constructors) return;
        instance.constructors--;
        this.#groups.byAddress.set(report[2], instance);
        return;
      }
      case "kill": {
        const instance = this.#groups.byAddress.get(report[1]);
        if (instance !== undefined && !instance.isKilled)
          this.#groups.syncClock(instance.group).checks.killCalled(instance.server);
        return;
      }
      case "save": {
        const persister = report[1];
        // Ignore saves by the tester, which happen even if the Raft does not persist its state yet.
        if (isSaveOfTester(report[2])) return;
        const instance = this.#groups.byAddress.get(persister);
        if (instance === undefined || instance.isKilled) return;
        this.#groups.emit(instance.group, { type: "saved", server: instance.server });
        this.planEvents?.saved(instance.server);
        return;
      }
      case "getState": {
        const instance = this.#groups.byAddress.get(report[2]);
        if (instance === undefined) return;
        this.#stateCalls.set(report[1], instance);
        this.#groups.syncClock(instance.group).checks.getStateCalled(report[1], instance.server);
        return;
      }
      case "state": {
        const [, call, term, leads] = report;
        const instance = this.#stateCalls.get(call);
        this.#stateCalls.delete(call);
        if (instance === undefined || instance.isKilled) return;
        const { group, server } = instance;
        this.#groups.syncClock(group).checks.getStateReturned(call, server, term, leads);
        if (leads) this.planEvents?.led(server, term);
        return;
      }
      case "ambiguous":
        this.#groups.gaps.set(ambiguousMessages.reason, ambiguousMessages);
        return;
      case "message": {
        const instance = this.#groups.byAddress.get(report[1]);
        if (instance === undefined) return;
        this.#noteDelivery(instance, "unknown", 0);
        if (!instance.isKilled) instance.group.checks.applyOrder.deliveredUnknown(instance.server);
        return;
      }
      case "snapshot":
      case "received": {
        // Array destructuring would be slow here.
        const { 0: kind, 1: channel, 2: index } = report;
        const command = kind === "received" ? report[3] : null;
        const isDigest = kind === "received" && report[4];
        const isTester = kind === "received" && report[5];
        this.isTesterReceiving = isTester;
        this.#repetitions.progressed();
        const instance = this.#groups.byAddress.get(channel);
        if (instance === undefined) return;
        const { server, isKilled } = instance;
        const { checks, recording } = this.#groups.syncClock(instance.group);
        const message = { index, isSnapshot: kind === "snapshot", isKilled };
        recording?.applied(server, message, isDigest ? null : command);
        const ofCommand = isTester && command !== null ? "command" : "unknown";
        this.#noteDelivery(instance, message.isSnapshot ? "snapshot" : ofCommand, index);
        // A nil command is not checked: it is a no-op, or a signal whose index may mean anything.
        if (isKilled || (command === null && !message.isSnapshot)) return;
        if (command !== null)
          checks.applied(server, index, isDigest ? new Digest(command) : command);
        checks.delivered(server, index, message.isSnapshot);
        if (this.planEvents === undefined) return;
        // The small commands of a plan are numbers.
        const commandKind = !isDigest && /\D/.test(`${command}`) ? "longCommand" : "command";
        this.planEvents.delivered(server, index, message.isSnapshot ? "snapshot" : commandKind);
      }
    }
  }

  #noteDelivery(instance: Instance, kind: TesterDelivery["kind"], index: number): void {
    // The tester creates the labrpc service of an instance when it has registered that instance.
    const isEarly = this.#groups.services === instance.group.started.get(instance.server);
    this.testerDeliveries.received(instance, { index, kind, isEarly });
  }

  /** Handles a stage of a call; see network.go for the order of the numbers. */
  #takeNumbers(numbers: Int32Array): void {
    // Array destructuring would be slow here.
    const stage = numbers[0]!;
    const id = numbers[1]!;
    if (stage === stages.sent) {
      this.#sent(numbers);
      return;
    }
    if (stage === stages.arrived) this.planEvents?.requestArrived(id);
    const call = this.#calls.get(id);
    if (call === undefined) {
      const group = this.#callsOfKilled.get(id);
      if (group !== undefined && stage === stages.arrived) {
        this.killedRequestEvent ??= this.events;
        this.#groups.addGap(group, killedServerRequests);
        this.#groups
          .syncClock(group)
          .recording?.recordMissed("a request of a killed server arrives");
      }
      this.#callsOfKilled.delete(id);
      return;
    }
    const { group } = call;
    const { checks, recording } = this.#groups.syncClock(group);
    const sent = checks.calls.get(id)!;
    if (stage === stages.arrived) {
      const event = { type: "requestArrived", server: sent.to, call: id } as const;
      recording?.take(event);
      // Check the request only if the running instance got it, and not the one before a restart.
      const service = numbers[2] || Infinity;
      if (service > (group.started.get(sent.to) ?? 0)) checks.take(event);
      return;
    }
    if (stage === stages.returned) {
      const type = numbers[2] === 1 ? "replyArrived" : "callFailed";
      this.#groups.emit(group, { type, server: sent.from, call: id });
    } else {
      const { reply, gap } = readReply(sent, numbers);
      if (call.listed) call.listed.isGranted = reply.voteGranted ?? reply.success;
      if (gap !== undefined) this.#groups.markUnreadable(group, methodNames[sent.kind], gap);
      this.#groups.emit(group, { type: "replySent", server: sent.to, call: id, message: reply });
      this.#grantedVotes.answered(sent);
      if (!checks.isHandledByRunning(sent)) recording?.recordMissed("a killed server answers");
    }
    const isDone = call.isHalfDone || (stage === stages.returned && sent.boots === undefined);
    call.isHalfDone = true;
    if (!isDone || this.#hasRepeats) return;
    this.#calls.delete(id);
    checks.calls.delete(id);
  }

  #sent(numbers: Int32Array): void {
    const id = numbers[1]!;
    const { from, to } = this.#groups.ends[numbers[2]!] ?? {};
    if (from?.isKilled) this.#callsOfKilled.set(id, from.group);
    if (from === undefined || to === undefined || from.isKilled) return;
    const kind = numbers[3] as RpcKind;
    const { group } = from;
    const { request, gap } = readRequest(kind, numbers);
    // Explanations do not need LeaderCommit, so the method stays readable.
    if (gap?.inputs.includes("leaderCommit")) this.#groups.addGap(group, gap);
    else if (gap !== undefined) this.#groups.markUnreadable(group, methodNames[kind], gap);
    if (request === undefined) return;
    if (this.#unsent.size > 0)
      this.#unsent.delete(kind === rpcKinds.requestVote ? "votes" : "appends");
    if (kind === rpcKinds.appendEntries && request.terms !== undefined)
      this.planEvents?.entriesSent(request.index, request.terms);
    const message = messageOf(kind, request);
    this.#groups.emit(group, { type: "requestSent", server: from.server, to, call: id, message });
    let listed: ListedCall | undefined;
    const isListed = this.listedCalls !== undefined && this.listedCalls.length < maxListedCalls;
    if (isListed && group === this.#groups.all[0] && !request.isOther) {
      // Copy the terms, because they are a view of the buffer of reports.
      listed = { ...request, terms: request.terms?.slice(), kind, from: from.server, to };
      this.listedCalls!.push(listed);
    }
    if (group.checks.calls.has(id)) this.#calls.set(id, { group, isHalfDone: false, listed });
    else if (!request.isOther) {
      const reason = "AppendEntries numbers entries from 0, but earlier requests from 1";
      this.#groups.markUnreadable(group, methodNames[kind], {
        inputs: ["entries", "allRequests"],
        reason,
        isOccasional: true,
      });
    }
  }
}
