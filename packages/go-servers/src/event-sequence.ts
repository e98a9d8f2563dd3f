// Puts everything that happened in a run of real servers into one numbered sequence, and records it
// as the trace from which its timeline is made.

import type { RaftEvent } from "@raft-stress/go/raft";
import { Recording } from "@raft-stress/go/raft";
import type { Moment } from "@raft-stress/go/recorder";
import { siteOf } from "@raft-stress/go-output";
import type { ExecutedStep } from "@raft-stress/plans";
import { describePlan } from "@raft-stress/plans";
import { isViolation, type Lead, leadAt, type RunFailure } from "@raft-stress/results";
import { type TimelineEntry, type TraceEntry, textOf } from "@raft-stress/timeline";
import { testerEntry } from "@raft-stress/timeline/trace";
import type { Ending } from "./failure.ts";
import type { LibraryTraits } from "./library-invariants.ts";
import { shownLine } from "./log-lines.ts";
import type { ClusterRecord, DriverCall } from "./record.ts";
import type { ServiceEvent } from "./service-events.ts";
import { clusterLanguage } from "./steps.ts";

interface Entry extends Omit<TimelineEntry, "event">, Moment {
  /** The call, reply, start, exit or service event that it stands for. */
  readonly origin?: object;
}

export interface DriverRun {
  readonly record: ClusterRecord;
  readonly steps: readonly ExecutedStep[];
  readonly plan: string;
  readonly endMs: number;
  readonly service?: readonly ServiceEvent[];
}

export class EventSequence {
  readonly recording: Recording | undefined;
  readonly driverEvents: number;
  readonly #run: DriverRun;
  /** The entries of the driver and the service that are not yet numbered, the earliest last. */
  readonly #pending: Entry[];
  #events = 0;
  readonly #numbered = new Map<object, Entry & { readonly event: number }>();
  /** When each event began, if the run is recorded. */
  readonly moments: Moment[] = [];

  constructor(run: DriverRun, isRecorded: boolean) {
    this.#run = run;
    this.recording = isRecorded ? new Recording() : undefined;
    this.#pending = entriesOf(run)
      .sort((a, b) => a.atMs - b.atMs)
      .reverse();
    this.driverEvents = this.#pending.filter(({ topic }) => topic !== "LOGS").length;
  }

  /** Begins an event within a server, after all that came before it. Returns its number. */
  begin({ atMs, engineEvent }: Moment): number {
    this.#advanceTo(atMs, engineEvent);
    this.#count({ atMs, engineEvent });
    this.recording?.begin(this.#events, atMs);
    return this.#events;
  }

  /** Adds an event of a Raft library, and returns its number. */
  add(event: RaftEvent, moment: Moment, { doesIo }: LibraryTraits): number {
    const number = this.begin(moment);
    // The log of a library without I/O is only in memory.
    if (event.type !== "log" || doesIo) this.recording?.take(event);
    return number;
  }

  /** Returns the trace with a mark at the failure. It ends at a violation, as the checks do. */
  finish(failure: RunFailure | undefined): readonly TraceEntry[] | undefined {
    if (this.recording === undefined) return undefined;
    if (!isViolation(failure)) this.#advanceTo(Infinity);
    const { entries } = this.recording;
    if (failure === undefined) return entries;
    const atMs = failure.context.atMs ?? this.#run.record.end?.atMs ?? this.#run.endMs;
    const position = 1 + entries.findLastIndex((entry) => entry.atMs <= atMs);
    return entries.toSpliced(position, 0, {
      event: entries[position - 1]?.event ?? 0,
      atMs,
      server: testerEntry,
      topic: "FAIL",
      text: failure.headline ?? failure.cause,
      detail: { kind: "failure" },
    });
  }

  get service(): readonly ServiceEvent[] {
    return this.#run.service ?? [];
  }

  /** Returns undefined for what the sequence has not reached. */
  eventOf(origin: object): number | undefined {
    return this.#numbered.get(origin)?.event;
  }

  /** Call it after `finish`. Only a recorded run has numbered all of its events. */
  leadsAt(endings: readonly Ending[]): readonly Lead[] {
    if (this.recording === undefined) return [];
    return endings.flatMap((ending) => {
      const entry = this.#numbered.get(ending);
      if (entry === undefined) return [];
      const site = "frame" in ending && ending.frame ? siteOf("in", ending.frame) : undefined;
      const text = `S${entry.server}: ${textOf(entry)}`;
      const lead = leadAt("dependence", { ...entry, text, place: site?.place });
      return { ...lead, source: site?.source };
    });
  }

  #count(moment: Moment): void {
    this.#events++;
    if (this.recording !== undefined) this.moments.push(moment);
  }

  #advanceTo(nowMs: number, nowEvent = Infinity): void {
    const isDue = ({ atMs, engineEvent = 0 }: Entry) => atMs <= nowMs && engineEvent <= nowEvent;
    while (this.#pending.length > 0 && isDue(this.#pending.at(-1)!)) {
      const entry = this.#pending.pop()!;
      const { atMs, engineEvent, topic, server, content, detail, origin } = entry;
      // Output is no event, so that a new print statement changes no number.
      if (topic !== "LOGS") this.#count({ atMs, engineEvent });
      if (origin && this.recording) this.#numbered.set(origin, { ...entry, event: this.#events });
      this.recording?.begin(this.#events, atMs);
      const isOutput = topic === "LOGS" && typeof content === "string";
      this.recording?.trace.line(topic, server, isOutput ? shownLine(content) : content, detail);
    }
  }
}

function entriesOf({ record, steps, plan, endMs, service = [] }: DriverRun): Entry[] {
  const descriptions = describePlan(clusterLanguage, plan, steps);
  return [
    ...steps.map(({ position, atMs }) => testEntry(atMs, descriptions[position] ?? "")),
    ...(record.starts ?? []).flatMap((origin) => [
      { ...changeEntry("start", origin.server, origin.atMs), origin },
      changeEntry("connect", origin.server, origin.atMs),
    ]),
    ...record.interventions.map(({ atMs, text }) => testEntry(atMs, `raft-stress ${text}`)),
    ...faultEntries(record, endMs),
    ...[...record.calls.values()].flatMap((call) =>
      call.value === undefined
        ? callEntries("read", [call.key], call, endMs, '""')
        : call.value === ""
          ? callEntries("delete", [call.key], call, endMs)
          : callEntries("write", [call.key, call.value], call, endMs),
    ),
    ...[...record.invocations.values()].flatMap((call) =>
      callEntries(call.workload, [], call, endMs),
    ),
    ...service.map(serviceEntry),
    ...record.workloadLogs.map(({ server, atMs, text }) =>
      server < 0 ? testEntry(atMs, text) : { server, atMs, content: text, topic: "WORK" },
    ),
    ...(record.leaders ?? []).map(
      (seen): Entry => ({
        ...seen,
        topic: "LEAD",
        content: { kind: "server", change: "leads" },
        detail: { kind: "leads" },
      }),
    ),
    ...[...record.losses, ...record.damages].map((loss) => ({
      ...loss,
      content: loss.text,
      topic: "DISK",
    })),
    ...record.lines.map((line) => ({ ...line, content: line.text, topic: "LOGS" })),
    ...(record.end ? [testEntry(record.end.atMs, "the run ends")] : []),
  ];
}

function serviceEntry(origin: ServiceEvent): Entry {
  const { atMs, engineEvent, server } = origin;
  const where = { atMs, engineEvent, server, origin };
  switch (origin.kind) {
    case "proposal":
      return { ...where, topic: "PROP", content: "proposes a command" };
    case "apply":
      return { ...where, topic: "APPL", content: `applies entry ${origin.index}` };
    case "restore": {
      const content = `calls Restore for the snapshot up to index ${origin.index}`;
      return { ...where, topic: "SNAP", content };
    }
  }
}

function testEntry(atMs: number, text: string): Entry {
  return { atMs, server: testerEntry, topic: "TEST", content: text };
}

const changes = {
  start: { topic: "BOOT", content: { kind: "server", change: "start" } },
  connect: { topic: "BOOT", content: { kind: "server", change: "connect" } },
  crash: { topic: "KILL", content: { kind: "server", change: "crash" } },
  pause: { topic: "FALT", content: { kind: "fault", fault: "paused" } },
  resume: { topic: "HEAL", content: { kind: "fault", fault: "paused", hasEnded: true } },
} as const;

function changeEntry(kind: keyof typeof changes, server: number, atMs: number): Entry {
  return { atMs, server, ...changes[kind], detail: { kind, servers: [server] } };
}

function faultEntries({ faults, processes }: ClusterRecord, endMs: number): Entry[] {
  const servers = new Set(processes.values());
  return faults.flatMap((span): Entry[] => {
    const { server, peer = server, fault, fromMs, toMs } = span;
    // The engine also cuts the links of the server that may be added next.
    if (!servers.has(server) || !servers.has(peer)) return [];
    if (fault === "down") return [{ ...changeEntry("crash", server, fromMs), origin: span }];
    const ends = toMs === undefined ? [] : [toMs];
    if (fault === "paused")
      return [
        changeEntry("pause", server, fromMs),
        ...ends.map((atMs) => changeEntry("resume", server, atMs)),
      ];
    const content = { kind: "fault", fault, to: peer === server ? undefined : peer } as const;
    const ended = { ...content, hasEnded: true };
    const detail = { kind: "span", type: "fault", toMs: toMs ?? endMs } as const;
    return [
      { atMs: fromMs, server, topic: "FALT", content, detail },
      ...ends.map((atMs) => ({ atMs, server, topic: "HEAL", content: ended })),
    ];
  });
}

/** `empty`: what to show if the call succeeds without a value. */
function callEntries(
  name: string,
  args: readonly string[],
  driverCall: DriverCall,
  endMs: number,
  empty = "",
): Entry[] {
  const { server, callMs, end } = driverCall;
  const { atMs = endMs, outcome = "unknown" } = end ?? {};
  const content = { kind: "clientCall", name, args } as const;
  const result = end?.text || (outcome === "done" ? empty : "");
  const detail = { kind: "span", type: outcome, toMs: atMs } as const;
  const called = { atMs: callMs, server, topic: "CALL", content, detail, origin: driverCall };
  const ended = { ...content, outcome, result };
  return end ? [called, { atMs, server, topic: "RETN", content: ended, origin: end }] : [called];
}
