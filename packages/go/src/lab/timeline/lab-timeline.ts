// Joins a lab's execution records and the traces of its Raft groups into one timeline.
import { StringDecoder } from "node:string_decoder";
import { type TraceEntry, testerEntry } from "@raft-stress/harness/explain";
import type { RunFailure } from "@raft-stress/harness/failure";
import { shownPath } from "@raft-stress/harness/results";
import {
  type Actor,
  entryAt,
  entryOfLine,
  type Message,
  messageTopics,
  needsTopic,
  type Origin,
  type Scope,
  type Timeline,
  TimelineBuilder,
  type TimelineEntry,
  windowAt,
} from "@raft-stress/harness/timeline";
import type { RunEnd } from "../../engine/run/runner.ts";
import { CodeSteps } from "../../recorder/code-steps.ts";
import { FieldWrites } from "../../recorder/field-writes.ts";
import { GoroutineWaits } from "../../recorder/goroutine-waits.ts";
import { RecordContents } from "../../recorder/record-contents.ts";
import { type ExecutionRecord, type GoFrame, recordParser } from "../../recorder/records.ts";
import { shortValue, wholeValue } from "../../recorder/values.ts";
import { type WantedRecords, wantedRecords } from "../../recorder/wanted-records.ts";
import { moduleFrames, ownFrames, type ServerLabel } from "../../verdict/frames.ts";
import { crashIn } from "../../verdict/processes.ts";
import type { RaftGroup, RaftGroups } from "../raft-groups.ts";

/** Entries are completed by later records, such as a request by its arrival. */
type Mutable<Fields> = { -readonly [Key in keyof Fields]: Fields[Key] };
type Entry = Mutable<TimelineEntry>;
type RpcRecord = ExecutionRecord<"call" | "handle" | "answer" | "return">;

interface Rpc {
  readonly caller: Origin;
  readonly request: Mutable<Message>;
  readonly isWhole: boolean;
}

const stages = { call: "request", handle: "arrival", answer: "answer", return: "reply" } as const;

/** A lab has SETS, SAVE and TEST instead. */
const unobservedTopics = ["STAT", "CMIT", "PERS", "DISK", "FALT", "HEAL"];

const logger = /(?:print|debug|\.d?log|\.info|\.warn|\.trace)(?:f|ln)?$/i;
/** Older calls are rarely delivered again. */
const maxCalls = 100_000;

export class LabTimeline {
  readonly #builder: TimelineBuilder;
  readonly #groups: RaftGroups;
  /** Whether messages are needed outside of the windows. */
  readonly #hasMessages: boolean;
  readonly #parse = recordParser();
  readonly #decoder = new StringDecoder();
  readonly #contents = new RecordContents();
  readonly #writes: FieldWrites;
  readonly #code = new CodeSteps();
  readonly #waits = new GoroutineWaits();
  /** By goroutine, the server on which it has last called `Kill`. */
  readonly #killed = new Map<number, ExecutionRecord["server"]>();
  readonly #stacks = new Map<readonly GoFrame[], number | undefined>();
  readonly #rpcs = new Map<number, Rpc>();
  /** A group's name is known only when its first server has been made. */
  readonly #known = new Map<RaftGroup, { name?: string; unnamed: Entry[]; links: string }>();
  readonly #steps = new Map<number, Entry>();
  /** The latest entry from a record, and the latest from a trace. */
  #recorded: Entry | undefined;
  #traced: Entry | undefined;
  #bootedGroup: string | undefined;
  #linksChanged: Origin | undefined;
  #wanted: WantedRecords = { classes: 0, until: 0 };
  /** By process, the latest panic, and the number of entries before it. */
  readonly #panics = new Map<number, { readonly origin: Origin; readonly position: number }>();
  #line = "";
  #records = 0;
  #event = 0;
  /** The timeline ends at the failure, as the explanation does. */
  #failedMs: number | undefined;

  constructor(groups: RaftGroups, scope: Scope) {
    this.#groups = groups;
    this.#builder = new TimelineBuilder(scope);
    this.#hasMessages = Object.values(messageTopics).some((topic) => needsTopic(scope, topic));
    this.#writes = new FieldWrites(this.#builder);
  }

  /** Called after the groups have taken a report. */
  afterReport(report: string | Int32Array, isViolated: boolean): void {
    if (this.#failedMs !== undefined) return;
    const { all, events: event, nowMs: atMs } = this.#groups;
    this.#event = event;
    if (isViolated || report === '["failed"]') this.#failedMs = atMs;
    const isLink = typeof report === "string" && report.startsWith('["enable"');
    if (isLink) this.#linksChanged = { event, atMs, server: testerEntry };
    else if (this.#linksChanged) this.#addPartitions();
    if (typeof report !== "string") return;
    for (const group of all.slice(this.#known.size)) {
      this.#known.set(group, { unnamed: [], links: "" });
      for (const entry of group.recording!.entries) this.#addTraced(group, entry);
      group.recording!.needsPacket = (at) =>
        this.#hasMessages || !!windowAt(this.#builder.scope, at);
      group.recording!.trace.listen((entry) => this.#addTraced(group, entry));
    }
    const origin = { event, atMs, server: testerEntry };
    const [kind, second, position] = JSON.parse(report);
    if (kind === "plan" && second === "step")
      this.#steps.set(position, this.#add(origin, "TEST", ""));
    const known = kind === "made" && this.#known.get(all.at(-1)!);
    if (!known || this.#bootedGroup === undefined) return;
    known.name ??= this.#bootedGroup;
    for (const entry of known.unnamed.splice(0)) entry.group = known.name;
  }

  /** Adds all or part of a record. */
  add(part: Buffer, atMs: number, event: number): void {
    if (this.#failedMs !== undefined) return;
    this.#event = event;
    this.#line += this.#decoder.write(part);
    if (part.at(-1) !== 10) return;
    if (this.#linksChanged) this.#addPartitions();
    this.#addRecord(this.#parse(this.#line, { position: this.#records++, event, atMs }));
    this.#line = "";
  }

  wantedAt(event: number): WantedRecords {
    const scope = this.#failedMs === undefined ? this.#builder.scope : { windows: [] };
    if (this.#wanted.until <= event || this.#failedMs !== undefined)
      this.#wanted = wantedRecords(scope, event);
    return this.#wanted;
  }

  /** `steps` describes each step of the run's plan. */
  finish(
    run: RunEnd,
    output: string,
    failure: RunFailure | undefined,
    steps: readonly string[],
  ): Timeline {
    this.#writes.flush();
    const { entries } = this.#builder;
    // The deferred calls of a test that panics stop its servers. Other processes may panic later.
    const panic =
      failure?.kind === "panic" ? this.#panics.get(crashIn(output, true)?.[0] ?? 0) : undefined;
    if (panic !== undefined) entries.length = panic.position;
    const end =
      this.#failedMs === undefined
        ? { event: run.lastEvent ?? this.#event, atMs: run.virtualMs ?? 0 }
        : { event: this.#event, atMs: this.#failedMs };
    this.#builder.addEnd(panic?.origin ?? end, failure?.reason);
    for (const [position, entry] of this.#steps) entry.content = steps[position] ?? "";
    const fieldsNote = this.#writes.hasFields
      ? undefined
      : "only assignments were recorded: to read the fields, raft-stress needs Go 1.23 or newer, " +
        "and a constructor that gets the peers and returns a pointer to a struct";
    const waits = this.#waits.all.length > 0 ? this.#waits.all : undefined;
    return { ...this.#builder.result(), fieldsNote, unobservedTopics, waits };
  }

  #add(...parts: Parameters<typeof entryAt>): Entry {
    const entry = entryAt(...parts);
    this.#writes.flush();
    // The peer of a request is known only later.
    if (entry.topic === "SEND") this.#builder.addIncomplete(entry);
    else this.#builder.add(entry);
    this.#recorded = entry;
    return entry;
  }

  /** A record has the lab's own fields and the stack, and a trace entry what a diagram needs. */
  #addTraced(group: RaftGroup, traced: TraceEntry): void {
    const { event, topic, server, detail } = traced;
    if (this.#failedMs !== undefined || detail === undefined || detail.kind === "links") return;
    const isLink = detail.kind === "connect" || detail.kind === "disconnect";
    if (this.#linksChanged && !isLink) this.#addPartitions();
    const last = this.#recorded;
    this.#recorded = undefined;
    if (last?.topic === topic && last.server === server && last.record) {
      last.event = event;
      last.detail = detail;
      // The request of a reply may be outside of the scope.
      if ("call" in detail) (last.content as Mutable<Message>).peer ??= { server: detail.peer };
      return;
    }
    const known = this.#known.get(group)!;
    const entry: Entry = entryOfLine(traced);
    entry.group = known.name;
    this.#writes.flush();
    this.#traced = entry;
    if (known.name === undefined) known.unnamed.push(entry);
    this.#builder.addIncomplete(entry);
  }

  /** The traces say only whether a server has any link. */
  #addPartitions(): void {
    const origin = this.#linksChanged!;
    this.#linksChanged = undefined;
    for (const [group, known] of this.#known) {
      const reached = group.names.map((_, server) => new Set([server]));
      for (const { from, to, isEnabled } of Object.values(this.#groups.ends))
        if (from?.group === group && !from.isKilled && isEnabled && to !== undefined)
          reached[from.server]!.add(to);
      const sides = new Set(reached.map((set) => `S${[...set].sort().join(" S")}`));
      const links = [...sides].join(" | ");
      // Sides overlap while the tester is in the middle of a change.
      if (links === known.links || links.split("S").length - 1 > reached.length) continue;
      known.links = links;
      this.#add({ ...origin, group: known.name }, "TEST", `the network is ${links}`);
    }
  }

  #addRecord(record: ExecutionRecord): void {
    if (record.kind === "+step") {
      this.#addSteps(record);
      return;
    }
    if (record.kind === "+wait" || record.kind === "+woken") {
      this.#waits.take(record, originOf(record, record.server));
      return;
    }
    const origin = originOf(record, this.#serverOf(record), this.#stackOf(record));
    this.#writes.take(record, origin);
    if (record.kind === "boot" && record.server) {
      this.#builder.hasGroups ||= (this.#bootedGroup ?? origin.group) !== origin.group;
      this.#bootedGroup = origin.group;
      this.#waits.forget(origin);
      const { mu: _, ...saved } = record.persister ?? { "#type": "" };
      const content = { kind: "boot", persisted: wholeValue(saved) } as const;
      this.#add(origin, "BOOT", content, [{ path: [], value: {} }]);
    } else if (record.kind === "+kill" && record.server && !origin.isKilled)
      this.#add(origin, "KILL", "Kill() is called", [{ path: [] }]);
    else if (record.kind === "panic")
      this.#panics.set(record.process, { origin, position: this.#builder.entries.length });
    else if ("call" in record) this.#addRpc(record, origin);
    else {
      const found = this.#contents.of(record);
      // The tester prints too, and in 2026 has its own methods named Start.
      const isTesters = record.kind === "+output" || record.kind === "start";
      if (found && !(isTesters && origin.stack === undefined)) this.#add(origin, ...found);
    }
  }

  #addSteps(record: ExecutionRecord<"+step">): void {
    const { steps, isInKill } = this.#code.take(record);
    const killed = isInKill ? this.#killed.get(record.goroutine) : undefined;
    const origin = originOf(record, record.server ?? killed ?? null);
    this.#writes.flush();
    for (const step of steps) this.#builder.add(entryAt(origin, "CODE", step));
  }

  #addRpc(record: RpcRecord, origin: Origin): void {
    const { call, kind } = record;
    // These only carry messages and saves from the processes of servers to the tester.
    if (call === 0 && origin.server === testerEntry) return;
    const stage = kind === "return" && !record.hasReply ? "lost" : stages[kind];
    const isWhole =
      kind === "call"
        ? call < 0 && !record.method.startsWith("Raft.")
        : (this.#rpcs.get(call)?.isWhole ?? true);
    const { caller, request } = (kind !== "call" && this.#rpcs.get(call)) || {};
    const message: Mutable<Message> = {
      kind: "message",
      stage,
      method: kind === "call" ? record.method.split(".").at(-1)! : (request?.method ?? "RPC"),
      call,
      peer: kind === "return" ? request?.peer : caller && seenFrom(origin, caller),
      value: stage === "lost" ? undefined : (isWhole ? wholeValue : shortValue)(record.message),
    };
    // The tester's own calls to a process have no number.
    if (call === 0 && kind !== "call") message.peer ??= { server: testerEntry };
    if (kind === "handle" && request) request.peer = seenFrom(caller!, origin);
    if (kind === "call") {
      this.#rpcs.set(call, { caller: origin, request: message, isWhole });
      for (const sign of [1, -1]) this.#rpcs.delete(sign * Math.max(Math.abs(call) - maxCalls, 0));
    }
    // A message arrives in the trace before its record is written.
    const traced = this.#traced;
    if (traced?.detail?.kind !== stage || traced.detail.call !== call)
      return void this.#add(origin, messageTopics[stage], message);
    message.peer ??= { server: traced.detail.peer };
    const { stack, goroutine, isKilled } = origin;
    Object.assign(traced, { content: message, stack, goroutine, isKilled });
  }

  /** The test's goroutine keeps its label within `Kill`, so that a deadlock there is reported. */
  #serverOf({ kind, server, goroutine, callers }: ExecutionRecord): ExecutionRecord["server"] {
    if (kind === "+kill" && server) this.#killed.set(goroutine, { ...server, isKilled: true });
    const killed = !server && this.#killed.get(goroutine);
    return killed && callers.some(({ name }) => name.endsWith(".Kill")) ? killed : server;
  }

  #stackOf({ kind, callers }: ExecutionRecord): number | undefined {
    if (!this.#stacks.has(callers)) {
      const own = ownFrames(callers);
      const frames = own.length > 0 || kind !== "+output" ? own : moduleFrames(callers);
      // The caller of a function such as DPrintf is the line that matters.
      const first = kind === "+output" ? frames.findIndex(({ name }) => !logger.test(name)) : 0;
      const places = frames
        .slice(Math.max(first, 0))
        .map((it) => `${shownPath(it.file)}:${it.line}`);
      this.#stacks.set(callers, this.#builder.stackOf(places));
    }
    return this.#stacks.get(callers);
  }
}

function originOf(record: ExecutionRecord, server: ServerLabel | null, stack?: number): Origin {
  const { event, atMs, goroutine, position } = record;
  return {
    event,
    atMs,
    server: server?.me ?? testerEntry,
    group: server ? String(server.group || server.kind) : undefined,
    goroutine,
    stack,
    record: position + 1,
    isKilled: server?.isKilled || undefined,
  };
}

/** Leaves out what is not needed to name a peer. */
function seenFrom({ group }: Actor, peer: Actor): Actor {
  if (peer.server === testerEntry) return { server: testerEntry, goroutine: peer.goroutine };
  return { server: peer.server, group: peer.group === group ? undefined : peer.group };
}
