// Joins a lab's execution records and the traces of its Raft groups into one timeline.
import { StringDecoder } from "node:string_decoder";
import { type TraceEntry, testerEntry } from "@raft-stress/harness/explain";
import { shownPath } from "@raft-stress/harness/results";
import {
  nameOf,
  type Origin,
  type PackedTimeline,
  pack,
  type Query,
  TimelineBuilder,
  type TimelineEntry,
} from "@raft-stress/harness/timeline";
import { moduleFrames, ownFrames } from "../../verdict/frames.ts";
import type { RaftGroup, RaftGroups } from "../raft-groups.ts";
import { type ExecutionRecord, type GoFrame, recordParser } from "../records/records.ts";
import { FieldWrites } from "./field-writes.ts";
import { killedMark, RecordTexts } from "./record-texts.ts";
import { show } from "./values.ts";

/** Entries are completed by later records, such as a request by its arrival. */
type Entry = { -readonly [Key in keyof TimelineEntry]: TimelineEntry[Key] };
type RpcRecord = ExecutionRecord<"call" | "handle" | "answer" | "return">;

interface Rpc {
  readonly name: string;
  readonly sent: Entry;
  readonly isWhole: boolean;
}

const logger = /(?:print|debug|\.d?log|\.info|\.warn|\.trace)(?:f|ln)?$/i;
/** Older calls are rarely delivered again. */
const maxCalls = 100_000;

export class LabTimeline {
  readonly #builder: TimelineBuilder;
  readonly #groups: RaftGroups;
  readonly #parse = recordParser();
  readonly #decoder = new StringDecoder();
  readonly #texts = new RecordTexts();
  readonly #writes: FieldWrites;
  readonly #stacks = new Map<readonly GoFrame[], number | undefined>();
  readonly #rpcs = new Map<number, Rpc>();
  /** A group's name is known only when its first server has been made. */
  readonly #known = new Map<RaftGroup, { name?: string; unnamed: Entry[]; links: string }>();
  readonly #steps = new Map<number, Entry>();
  /** The latest trace entry of a message, which its record follows. */
  #arrived: Entry | undefined;
  #bootedGroup: string | undefined;
  #linksChanged: Origin | undefined;
  #line = "";
  #records = 0;
  #event = 0;
  /** The timeline ends at the failure, as the explanation does. */
  #failedMs: number | undefined;

  constructor(groups: RaftGroups, query: Query) {
    this.#groups = groups;
    this.#builder = new TimelineBuilder(query);
    this.#writes = new FieldWrites(this.#builder);
  }

  /** Called after the groups have taken a report. */
  afterReport(report: string | Int32Array, isViolated: boolean): void {
    if (this.#failedMs !== undefined) return;
    const { all, events: event, nowMs: atMs } = this.#groups;
    this.#event = event;
    if (isViolated || report === '["failed"]') this.#failedMs = atMs;
    if (typeof report !== "string") return;
    for (const group of all.slice(this.#known.size)) {
      this.#known.set(group, { unnamed: [], links: "" });
      for (const entry of group.recording!.entries) this.#addTraced(group, entry);
      group.recording!.trace.listen((entry) => this.#addTraced(group, entry));
    }
    const origin = { event, atMs, server: testerEntry };
    const [kind, second, position] = JSON.parse(report);
    if (kind === "enable") this.#linksChanged = origin;
    if (kind === "plan" && second === "step")
      this.#steps.set(position, this.#add({ ...origin, topic: "TEST", text: "" }));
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

  /** `steps` describes each step of the run's plan. */
  finish(endMs: number, failure: string | undefined, steps: readonly string[]): PackedTimeline {
    this.#failedMs ??= endMs;
    this.#writes.flush();
    this.#builder.addEnd({ event: this.#event, atMs: this.#failedMs }, failure);
    for (const [position, entry] of this.#steps) entry.text = steps[position] ?? "";
    const fieldsNote = this.#writes.hasFields
      ? undefined
      : "only assignments were recorded: to read the fields, raft-stress needs Go 1.23 or newer, " +
        "and a constructor that gets the peers and returns a pointer to a struct";
    return pack({ ...this.#builder.result(), fieldsNote });
  }

  #add(entry: Entry): Entry {
    this.#writes.flush();
    return this.#builder.add(entry);
  }

  /** A record has the lab's own fields and the stack, and a trace entry what a diagram needs. */
  #addTraced(group: RaftGroup, traced: TraceEntry): void {
    const { event, topic, server, detail } = traced;
    if (this.#failedMs !== undefined || detail === undefined) return;
    const last = this.#builder.entries.at(-1) as Entry | undefined;
    if (last?.topic === topic && last.server === server && last.record && !last.detail) {
      Object.assign(last, { event, detail });
      if ("peer" in detail) last.text = last.text.replace(/^-> \?/, `-> S${detail.peer}`);
      return;
    }
    const known = this.#known.get(group)!;
    this.#arrived = this.#add({ ...traced, group: known.name });
    if (known.name === undefined) known.unnamed.push(this.#arrived);
  }

  /** The traces say only whether a server has any link. */
  #addPartitions(): void {
    const { event = 0, atMs = 0 } = this.#builder.entries.at(-1) ?? {};
    const origin = {
      ...this.#linksChanged!,
      ...(event > this.#linksChanged!.event && { event, atMs }),
    };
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
      this.#add({ ...origin, group: known.name, topic: "TEST", text: `the network is ${links}` });
    }
  }

  #addRecord(record: ExecutionRecord): void {
    const origin = this.#originOf(record);
    this.#writes.take(record, origin);
    const mark = killedMark(record);
    if (record.kind === "boot" && record.server) {
      this.#builder.hasGroups ||= (this.#bootedGroup ?? origin.group) !== origin.group;
      this.#bootedGroup = origin.group;
      const { mu: _, ...saved } = record.persister ?? { "#type": "" };
      const changes = [{ path: [], value: {} }];
      this.#add({ ...origin, topic: "BOOT", text: `starts from ${show(saved)}`, changes });
    } else if (record.kind === "+kill" && record.server && !mark)
      this.#add({ ...origin, topic: "KILL", text: "Kill() is called", changes: [{ path: [] }] });
    else if ("call" in record) this.#addRpc(record, origin, mark);
    else {
      const [topic, text] = this.#texts.of(record) ?? [];
      // The tester prints too, and in 2026 has its own methods named Start.
      const isTesters = (topic === "LOGS" || record.kind === "start") && origin.stack === undefined;
      if (topic === undefined || isTesters) return;
      this.#add({ ...origin, topic, text: text + mark });
    }
  }

  #addRpc(record: RpcRecord, origin: Origin, mark: string): void {
    const peer = (other: Origin | undefined) => {
      // The tester's own calls to a process have no number.
      if (other === undefined) return record.call === 0 ? "test" : "?";
      if (other.server === testerEntry) return `g${other.goroutine}`;
      return other.group === origin.group ? `S${other.server}` : nameOf(this.#builder, other);
    };
    // These only carry messages and saves from the processes of servers to the tester.
    if (record.call === 0 && origin.server === testerEntry) return;
    if (record.kind === "call") {
      const name = `${record.method.split(".").at(-1)}(${Math.abs(record.call)})`;
      const isWhole = record.call < 0 && !record.method.startsWith("Raft.");
      const text = `-> ? ${name} ${show(record.message, isWhole)}${mark}`;
      const sent = this.#add({ ...origin, topic: "SEND", text });
      this.#rpcs.set(record.call, { name, sent, isWhole });
      for (const sign of [1, -1])
        this.#rpcs.delete(sign * Math.max(Math.abs(record.call) - maxCalls, 0));
      return;
    }
    const rpc = this.#rpcs.get(record.call);
    const { name = "RPC", sent, isWhole = true } = rpc ?? {};
    const content = `${name} ${show(record.message, isWhole)}${mark}`;
    if (record.kind === "handle" && rpc) {
      const callee =
        sent!.group === origin.group ? `S${origin.server}` : nameOf(this.#builder, origin);
      rpc.sent.text = rpc.sent.text.replace(/^-> \?/, `-> ${callee}`);
    }
    const callee = sent?.text.split(" ", 2)[1] ?? "?";
    const [topic, text] =
      record.kind === "return"
        ? record.hasReply
          ? ["REPL", `<- ${callee} ${content}`]
          : ["DROP", `no reply from ${callee} ${name}${mark}`]
        : record.kind === "handle"
          ? ["RECV", `<- ${peer(sent)} ${content}`]
          : ["ANSW", `-> ${peer(sent)} ${content}`];
    const arrived = this.#arrived;
    const isTraced =
      arrived?.topic === topic &&
      arrived.detail &&
      "call" in arrived.detail &&
      arrived.detail.call === record.call;
    if (isTraced)
      Object.assign(arrived, { text, stack: origin.stack, goroutine: origin.goroutine });
    else this.#add({ ...origin, topic, text });
  }

  #originOf({ kind, event, atMs, server, goroutine, callers, position }: ExecutionRecord): Origin {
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
    const [group, stack] = [
      server ? String(server[1] || server[0]) : undefined,
      this.#stacks.get(callers),
    ];
    return {
      event,
      atMs,
      server: server?.[2] ?? testerEntry,
      group,
      goroutine,
      stack,
      record: position + 1,
    };
  }
}
