// Breaks the latency of a service's operations down into phases.
import type { TraceEntry } from "@raft-stress/harness/explain";
import type { Clues } from "../slice/clues.ts";
import type { Attempt, Requests } from "./operations.ts";

const minOperations = 10;

export function latencyBreakdown({ attempts }: Requests, entries: readonly TraceEntry[]): Clues {
  const done = attempts.filter(({ start, applied, rpc }) => start && applied && rpc.answer);
  const sends = entries.flatMap(({ server, atMs, detail }) => {
    if (detail?.kind !== "request" || !(Number(detail.fields.entries) > 0)) return [];
    const { prevLogIndex, entries: count } = detail.fields;
    return { server, atMs, last: Number(prevLogIndex) + Number(count) };
  });
  const sentMs = ({ rpc, start }: Attempt) =>
    sends.find(
      ({ server, atMs, last }) =>
        server === start!.server?.me && atMs >= rpc.handle!.atMs && last >= start!.index,
    )?.atMs;
  const rows = done.slice(0, -1).flatMap((each, i) => {
    const { rpc, start, applied } = each;
    const later = [applied, rpc.answer, done[i + 1]!.rpc.handle].map((record) => record!.atMs);
    const times = [rpc.handle!.atMs, start!.atMs, sentMs(each), ...later];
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
  const { start, applied, rpc } = done.at(-2)!;
  const shown = [start!, applied!, rpc.answer!].map((record) => ({ record }));
  return { findings: [{ kind: "latency", phasesMs }], shown };
}
