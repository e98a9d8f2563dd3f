// Joins the trace of real servers with the records of their own code.

import type { ExecutionRecord } from "@raft-stress/go/recorder";
import {
  CodeTimeline,
  type EventNumbering,
  eventAt,
  handWrittenFrames,
  noRecords,
  type WantedRecords,
} from "@raft-stress/go/recorder";
import { groupBy } from "@raft-stress/system/groups";
import {
  endless,
  placesOf,
  type Scope,
  type Timeline,
  type TimelineEntry,
  type TraceEntry,
  textOf,
  timelineOfTrace,
} from "@raft-stress/timeline";
import { shownLine } from "./log-lines.ts";

/**
 * Reports and logs number only the events of the trace, and those numbers are known only after a
 * run. So the `numbering` is from an earlier execution of the same binary and seed. What a server
 * does between two events has the number of the first, as its output does.
 */
export class ServerTimeline {
  readonly #code: CodeTimeline;
  readonly #numbering: EventNumbering;
  readonly #hasSteps: boolean;
  /** By server, its latest process. */
  readonly #processes = new Map<number, number>();

  constructor(scope: Scope, numbering: EventNumbering) {
    this.#numbering = numbering;
    this.#hasSteps = scope.code !== undefined;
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
    if (record === undefined || record.kind === "+exit") return;
    if (record.kind === "+output" && !(this.#hasSteps && isPrintedByOwnCode(record))) return;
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
    const prints = code.entries.filter(isPrint);
    const traced = withPrinters(withoutWrites(trace).map(withLostObjects), prints);
    const recorded = withAnchors(code, trace).filter((entry) => !isPrint(entry));
    return { ...code, entries: merged(traced, recorded) };
  }
}

const isPrint = ({ topic }: TimelineEntry) => topic === "LOGS";

/** A library may also log below a call from the user's code, but then that call is what ran. */
const isPrintedByOwnCode = ({ callers }: ExecutionRecord) => handWrittenFrames(callers).length > 0;

/** These events have code of their own, which observed-steps.ts of the harness finds. */
const topicsWithCode = ["RETN", "KILL", "APPL", "PROP", "SNAP"];

/**
 * A line has the number of the last event before the driver read it, which may be another server's.
 * If the user's code has printed it, the code of that goroutine stands for the event.
 */
function withPrinters(traced: readonly TimelineEntry[], prints: readonly TimelineEntry[]) {
  if (prints.length === 0) return traced;
  const printsByLine = groupBy(prints, (print) => `${print.server} ${shownLine(textOf(print))}`);
  const taken = new Set(
    traced.flatMap(({ topic, event }) => (topicsWithCode.includes(topic) ? event : [])),
  );
  const changing = new Map(
    traced.flatMap(({ topic, event, server }, i) =>
      topic === "STAT" && traced[i - 1]?.event !== event ? [[event, server] as const] : [],
    ),
  );
  return traced.map((entry) => {
    if (!isPrint(entry) || taken.has(entry.event)) return entry;
    // A change of state stands for its own server's code.
    if ((changing.get(entry.event) ?? entry.server) !== entry.server) return entry;
    const equal = printsByLine.get(`${entry.server} ${textOf(entry)}`);
    const print = equal?.findLast(({ event }) => event <= entry.event);
    if (print === undefined || print.atMs < entry.atMs - maxOutputDelayMs) return entry;
    return { ...entry, goroutine: print.goroutine, isAnchor: true };
  });
}

const maxOutputDelayMs = 20;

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
