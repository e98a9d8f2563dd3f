// A run of real servers as report.html shows it: a lane for each server.

import type { TakenStep } from "../plans/taken.ts";
import { planWords } from "../plans/words.ts";
import { shownLine } from "./log-lines.ts";
import type { ClusterRecord } from "./record.ts";
import { clusterLanguage } from "./steps.ts";

export interface LaneEvent {
  /** -1 for a step. */
  readonly server: number;
  readonly kind: "step" | "fault" | "done" | "refused" | "unknown" | "log";
  readonly fromMs: number;
  readonly toMs: number;
  readonly text: string;
}

/** A livelock repeats itself. The log has all of it. */
const mostEvents = 6000;

/** Returns the steps, faults, operations and lines of output, in the order of their beginnings. */
export function lanesOf(
  record: ClusterRecord,
  taken: readonly TakenStep[],
  plan: string,
  endMs: number,
): readonly LaneEvent[] {
  const servers = new Set(record.processes.values());
  const operations = [...record.calls.values()].map(({ server, key, value, callMs, end }) => {
    const call = value === undefined ? `read ${key}` : `write ${key} ${value}`;
    const [kind, result] = [end?.outcome ?? "unknown", shownLine(end?.text ?? "")];
    return {
      server,
      kind,
      fromMs: callMs,
      toMs: end?.atMs ?? endMs,
      text: `${call}: ${kind}${result && `, ${result}`}`,
    };
  });
  const faults = record.faults
    // The engine also cuts the links of the server that may be added next.
    .filter(({ server, fault }) =>
      [server, Number(/\d/.exec(fault) ?? server)].every((id) => servers.has(id)),
    )
    .map(({ server, fault: text, fromMs, toMs = endMs }) => ({
      server,
      kind: "fault" as const,
      fromMs,
      toMs,
      text,
    }));
  const lines = [...record.lines, ...record.losses].map(({ server, atMs, text }) => ({
    ...{ server, kind: "log" as const, fromMs: atMs, toMs: atMs, text: shownLine(text) },
  }));
  const words = planWords(clusterLanguage, plan, taken);
  const steps = taken.map(({ position, atMs }) => ({
    ...{ server: -1, kind: "step" as const, fromMs: atMs, toMs: atMs, text: words[position]! },
  }));
  const all: LaneEvent[] = [...steps, ...faults, ...operations, ...lines].sort(
    (a, b) => a.fromMs - b.fromMs,
  );
  const last = all[mostEvents];
  if (last === undefined) return all;
  const text = `(${all.length - mostEvents} later events are only in the log)`;
  return [...all.slice(0, mostEvents), { ...last, kind: "step", text }];
}
