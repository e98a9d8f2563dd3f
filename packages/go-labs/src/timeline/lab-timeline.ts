// Joins a lab's execution records and the traces of its Raft groups into one timeline.

import type { RunEnd } from "@raft-stress/engine/run/runner";
import type { ExecutionRecord, WantedRecords } from "@raft-stress/go/recorder";
import {
  type DraftEntry,
  RecordContents,
  TimelineRecorder,
  wholeValue,
} from "@raft-stress/go/recorder";
import { ownFrames } from "@raft-stress/go-output";
import type { RunFailure } from "@raft-stress/results";
import {
  messageTopics,
  needsTopic,
  type Origin,
  type Scope,
  type Timeline,
  type TraceEntry,
  windowAt,
} from "@raft-stress/timeline";
import { testerEntry } from "@raft-stress/timeline/trace";
import type { RaftGroup, RaftGroups } from "../raft-groups.ts";
import { labAttribution } from "./attribution.ts";
import { FieldWrites } from "./field-writes.ts";
import { JoinedEntries } from "./joined-entries.ts";
import { RpcMessages } from "./rpc-messages.ts";

/** A lab has SETS, SAVE and TEST instead. */
const unobservedTopics = ["STAT", "CMIT", "PERS", "DISK", "FALT", "HEAL"];

/** The tester changes links one by one. Whatever else happens next ends the change. */
type Network =
  | { readonly name: "settled" }
  | { readonly name: "changing"; readonly origin: Origin };

/** Adds what only a lab has: starts and kills of servers, messages, partitions and plan steps. */
export class LabTimeline {
  readonly #recorder: TimelineRecorder;
  readonly #entries: JoinedEntries;
  readonly #groups: RaftGroups;
  /** Whether messages are needed outside of the windows. */
  readonly #hasMessages: boolean;
  readonly #contents = new RecordContents(ownFrames);
  readonly #messages = new RpcMessages();
  /** A group's name is known only when its first server has been made. */
  readonly #known = new Map<RaftGroup, { name?: string; unnamed: DraftEntry[]; links: string }>();
  readonly #steps = new Map<number, DraftEntry>();
  /** The record of a boot, which names the group, precedes the report that the server is made. */
  #bootedGroup: string | undefined;
  #network: Network = { name: "settled" };
  #hasFields = false;

  constructor(groups: RaftGroups, scope: Scope) {
    this.#groups = groups;
    this.#recorder = new TimelineRecorder(scope, {
      ...labAttribution(),
      writes: (builder) => new FieldWrites(builder),
    });
    this.#entries = new JoinedEntries(this.#recorder);
    this.#hasMessages = Object.values(messageTopics).some((topic) => needsTopic(scope, topic));
  }

  /** Called after the groups have taken a report. */
  afterReport(report: string | Int32Array, isViolated: boolean): void {
    if (!this.#recorder.isRecording) return;
    const { all, events: event, nowMs: atMs } = this.#groups;
    this.#recorder.advanceTo(event);
    if (isViolated || report === '["failed"]') this.#recorder.fail(atMs);
    const isLink = typeof report === "string" && report.startsWith('["enable"');
    const origin = { event, atMs, server: testerEntry };
    if (isLink) this.#network = { name: "changing", origin };
    else this.#settleNetwork();
    if (typeof report !== "string") return;
    for (const group of all.slice(this.#known.size)) {
      this.#known.set(group, { unnamed: [], links: "" });
      for (const entry of group.recording!.entries) this.#addTraced(group, entry);
      group.recording!.needsPacket = (at) =>
        this.#hasMessages || !!windowAt(this.#recorder.scope, at);
      group.recording!.trace.listen((entry) => this.#addTraced(group, entry));
    }
    const [kind, second, position] = JSON.parse(report);
    if (kind === "plan" && second === "step")
      this.#steps.set(position, this.#entries.add(origin, "TEST", ""));
    const known = kind === "made" && this.#known.get(all.at(-1)!);
    if (!known || this.#bootedGroup === undefined) return;
    known.name ??= this.#bootedGroup;
    for (const entry of known.unnamed.splice(0)) entry.group = known.name;
  }

  /** Adds all or part of a record. */
  add(part: Buffer, atMs: number, event: number): void {
    if (!this.#recorder.isRecording) return;
    const record = this.#recorder.parse(part, atMs, event);
    if (record === undefined) return;
    this.#settleNetwork();
    const origin = this.#recorder.take(record);
    if (origin !== undefined) this.#addRecord(record, origin);
  }

  wantedAt(event: number): WantedRecords {
    return this.#recorder.wantedAt(event);
  }

  /** `steps` describes each step of the run's plan. */
  finish(
    run: RunEnd,
    output: string,
    failure: RunFailure | undefined,
    steps: readonly string[],
  ): Timeline {
    for (const [position, entry] of this.#steps) entry.content = steps[position] ?? "";
    const fieldsNote = this.#hasFields
      ? undefined
      : "only assignments were recorded: to read the fields, raft-stress needs " +
        "a constructor that gets the peers and returns a pointer to a struct";
    this.#recorder.addEnd(run, output, failure);
    return { ...this.#recorder.result(), fieldsNote, unobservedTopics };
  }

  #addTraced(group: RaftGroup, traced: TraceEntry): void {
    const { detail } = traced;
    if (!this.#recorder.isRecording || detail === undefined || detail.kind === "links") return;
    const isLink = detail.kind === "connect" || detail.kind === "disconnect";
    if (!isLink) this.#settleNetwork();
    const known = this.#known.get(group)!;
    const entry = this.#entries.addTraced(traced, known.name);
    if (entry !== undefined && known.name === undefined) known.unnamed.push(entry);
  }

  /** Adds the new partitions. The traces say only whether a server has any link. */
  #settleNetwork(): void {
    if (this.#network.name === "settled") return;
    const { origin } = this.#network;
    this.#network = { name: "settled" };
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
      this.#entries.add({ ...origin, group: known.name }, "TEST", `the network is ${links}`);
    }
  }

  #addRecord(record: ExecutionRecord, origin: Origin): void {
    if (record.kind === "+fields") this.#hasFields = true;
    if (record.kind === "boot" && record.server) {
      this.#recorder.restart(origin);
      if ((this.#bootedGroup ?? origin.group) !== origin.group) this.#recorder.showGroups();
      this.#bootedGroup = origin.group;
      const { mu: _, ...saved } = record.persister ?? { "#type": "" };
      const content = { kind: "boot", persisted: wholeValue(saved) } as const;
      this.#entries.add(origin, "BOOT", content, [{ path: [], value: {} }]);
    } else if (record.kind === "+kill" && record.server && !origin.isKilled)
      this.#entries.add(origin, "KILL", "Kill() is called", [{ path: [] }]);
    else if ("call" in record) {
      const message = this.#messages.take(record, origin);
      if (message !== undefined) this.#entries.addMessage(origin, message);
    } else {
      const found = this.#contents.of(record);
      // The tester prints too, and in 2026 has its own methods named Start.
      const isTesters = record.kind === "+output" || record.kind === "start";
      if (found && !(isTesters && origin.stack === undefined)) this.#entries.add(origin, ...found);
    }
  }
}
