// Breaks the latency of a service's operations down into phases.
import { type Attempt, isAt, type ServiceHistory } from "@raft-stress/timeline";
import { recordAt } from "../operations/steps.ts";
import type { Clues, RunEvidence } from "./clues.ts";

const minOperations = 10;

/** Returns the steps of an attempt at its leader; nothing unless it has got through all of them. */
function stepsOf({ arrival, proposals: [start], entries, answer }: Attempt) {
  const applied = entries[0]?.applies.find((apply) => isAt(apply, start?.replica));
  return arrival && start && applied && answer ? [{ arrival, start, applied, answer }] : [];
}

export function latencyBreakdown({ run, entries }: RunEvidence, history: ServiceHistory): Clues {
  const attempts = new Set(history.operations.flatMap((operation) => operation.attempts));
  const done = [...attempts].flatMap(stepsOf).sort((a, b) => a.arrival.order - b.arrival.order);
  const sends = entries.flatMap(({ server, atMs, detail }) => {
    if (detail?.kind !== "request" || !(Number(detail.fields.entries) > 0)) return [];
    const { prevLogIndex, entries: count } = detail.fields;
    return { server, atMs, last: Number(prevLogIndex) + Number(count) };
  });
  const sentMs = ({ arrival, start }: (typeof done)[number]) =>
    sends.find(
      ({ server, atMs, last }) =>
        server === start.replica.numbers.server && atMs >= arrival.atMs && last >= start.index,
    )?.atMs;
  const rows = done.slice(0, -1).flatMap((each, i) => {
    const { arrival, start, applied, answer } = each;
    const later = [applied, answer, done[i + 1]!.arrival].map(({ atMs }) => atMs);
    const times = [arrival.atMs, start.atMs, sentMs(each), ...later];
    if (times.includes(undefined) || times[5]! < times[4]!) return [];
    // A goroutine may send the entry before Start has returned.
    const ordered = times.map((_, phase) => Math.min(...(times.slice(phase) as number[])));
    return [ordered.slice(1).map((ms, phase) => ms - ordered[phase]!)];
  });
  // The breakdown is only meaningful if the operations are sequential.
  if (rows.length < Math.max(minOperations, done.length / 2)) return {};
  const phasesMs = rows[0]!.map(
    (_, i) => rows.reduce((sum, row) => sum + row[i]!, 0) / rows.length,
  );
  const { start, applied, answer } = done.at(-2)!;
  const shown = [start, applied, answer].map((step) => ({ record: recordAt(run, step) }));
  return { findings: [{ kind: "latency", phasesMs }], shown };
}
