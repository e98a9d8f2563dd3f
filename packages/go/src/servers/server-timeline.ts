// Joins the trace of real servers with the records of their own code.
import type { TraceEntry } from "@raft-stress/harness/explain";
import {
  endless,
  placesOf,
  type Scope,
  type Timeline,
  type TimelineEntry,
  timelineOfTrace,
} from "@raft-stress/harness/timeline";
import { CodeTimeline } from "../recorder/code-timeline.ts";
import { type EventNumbering, eventAt } from "../recorder/event-numbering.ts";
import { noRecords, type WantedRecords } from "../recorder/wanted-records.ts";

/**
 * Reports and logs number only the events of the trace, and those numbers are known only after a
 * run. So the `numbering` is from an earlier execution of the same binary and seed. What a server
 * does between two events has the number of the first, as its output does.
 */
export class ServerTimeline {
  readonly #code: CodeTimeline;
  readonly #numbering: EventNumbering;
  /** By server, its latest process. */
  readonly #processes = new Map<number, number>();

  constructor(scope: Scope, numbering: EventNumbering) {
    this.#numbering = numbering;
    const serverOf = (process: number) => numbering.servers.get(process)!;
    this.#code = new CodeTimeline(scope, {
      actorOf: ({ process }) => ({ server: serverOf(process) }),
      holderOf: serverOf,
      onNode: () => {},
    });
  }

  /** Adds all or part of a record. */
  add(part: Buffer, atMs: number, engineEvent: number): void {
    const { recorder } = this.#code;
    const record = recorder.parse(part, atMs, eventAt(this.#numbering, engineEvent));
    // The trace has the servers' exits and their output, including that of a crash.
    if (record === undefined || record.kind === "+output" || record.kind === "+exit") return;
    const server = this.#numbering.servers.get(record.process);
    if (server === undefined || atMs > this.#numbering.endMs) return;
    if (this.#processes.get(server) !== record.process) {
      this.#processes.set(server, record.process);
      recorder.restart({ event: record.event, atMs, server });
    }
    const isWait = record.kind === "+wait";
    this.#code.take(
      isWait ? { ...record, sinceEvent: eventAt(this.#numbering, record.sinceEvent) } : record,
    );
  }

  wantedAt(engineEvent: number): WantedRecords {
    const { starts, end } = this.#numbering;
    if (engineEvent >= end) return noRecords;
    const { classes, until } = this.#code.recorder.wantedAt(eventAt(this.#numbering, engineEvent));
    return { classes, until: Math.min(starts[until] ?? endless, end) };
  }

  finish(trace: readonly TraceEntry[], hasCodeHooks: boolean): Timeline {
    const code = this.#code.result();
    if (!hasCodeHooks)
      return {
        ...timelineOfTrace(trace),
        waits: code.waits,
        scope: code.scope,
        hasAllChanges: true,
      };
    const traced = withoutWrites(trace);
    return { ...code, entries: merged(traced.map(withLostObjects), withAnchors(code, trace)) };
  }
}

/**
 * The records have the writes too, with their goroutines and all other fields. A first reading has
 * no record, so an entry stays that says whose event it is.
 */
function withoutWrites(trace: readonly TraceEntry[]): readonly TimelineEntry[] {
  const readings = new Set(trace.filter((it) => it.write?.isFirstReading).map((it) => it.event));
  return timelineOfTrace(trace).entries.flatMap((entry) => {
    const { event, atMs, server, topic } = entry;
    if (topic !== "SETS") return [entry];
    if (!readings.has(event)) return [];
    return [{ event, atMs, server, topic: "STAT", content: "has created its Raft" }];
  });
}

/** Marks the recorded writes that are events of the trace. */
function withAnchors(code: Timeline, trace: readonly TraceEntry[]): readonly TimelineEntry[] {
  const writes = trace.filter(({ write }) => write && !write.isFirstReading);
  const unmarked = new Map(writes.map((it) => [it.event, it]));
  return code.entries.map((entry) => {
    // Unlike in a plain test, a delay is no event of its own.
    if (entry.topic === "SLOW") return { ...entry, isAnchor: false };
    const traced = unmarked.get(entry.event);
    if (traced?.server !== entry.server) return entry;
    if (placesOf(code, entry)[0] !== traced.write!.places[0]) return entry;
    unmarked.delete(entry.event);
    return { ...entry, isAnchor: true };
  });
}

/** The objects of a new process have the names of the old ones. */
function withLostObjects(entry: TimelineEntry): TimelineEntry {
  return entry.detail?.kind === "crash" ? { ...entry, changes: [{ path: [] }] } : entry;
}

/** The entry that begins an event comes first, and a failure last. */
function merged(traced: readonly TimelineEntry[], recorded: readonly TimelineEntry[]) {
  const entries: TimelineEntry[] = [];
  let next = 0;
  for (const entry of traced) {
    const isAfter = ({ event, atMs }: TimelineEntry) => {
      if (event !== entry.event) return event < entry.event;
      return entry.topic === "FAIL" || (entry.topic === "LOGS" && atMs <= entry.atMs);
    };
    for (; next < recorded.length && isAfter(recorded[next]!); next++)
      entries.push(recorded[next]!);
    entries.push(entry);
  }
  return entries.concat(recorded.slice(next));
}
