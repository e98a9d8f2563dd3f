// Checks what the clients of real servers have seen, with the checker of the harness.

import type { NewFailure } from "@raft-stress/harness/failure";
import {
  drawTimeline,
  explainViolation,
  findViolations,
  isLinearizable,
  type Operation,
  type StringStoreInput,
  type StringStoreOutput,
  stringStore,
} from "@raft-stress/harness/linearizability";
import type { ClientCall, ClusterRecord } from "./record.ts";

type KeyOperation = Operation<StringStoreInput, StringStoreOutput>;

/** The client of an operation is named after its server. */
function operationOf(
  call: ClientCall,
  { system, freshMs = Infinity }: ClusterRecord,
): KeyOperation[] {
  const { server: client, key, value, callMs, end } = call;
  const isDone = end?.outcome === "done";
  if (value === undefined) {
    // A stale read may show the key as it was at any earlier time.
    const fromMs = system!.hasStaleReads && callMs < freshMs ? 0 : callMs;
    const input = { type: "get", key } as const;
    return isDone ? [{ client, input, output: end.text, callMs: fromMs, returnMs: end.atMs }] : [];
  }
  if (end?.outcome === "refused") return [];
  const [output, returnMs] = isDone ? ["", end.atMs] : [undefined, Infinity];
  return [{ client, input: { type: "put", key, value }, output, callMs, returnMs }];
}

/** Returns undefined if the history is linearizable. */
export function historyFailure(record: ClusterRecord): NewFailure | undefined {
  const { calmMs = Infinity } = record;
  const calls = [...record.calls.values()];
  const operations = calls.flatMap((call) => operationOf(call, record));
  const [first, ...others] = findViolations(stringStore, operations);
  if (first === undefined) return undefined;
  const foreign = foreignValue(calls);
  if (foreign !== undefined) return foreign;
  const lost = [first, ...others]
    .map((part) => part.filter(({ input, callMs }) => input.type === "put" || callMs > calmMs))
    .find((part) => !isLinearizable(stringStore, part));
  const example = explainViolation(stringStore, lost ?? first);
  return {
    id: { check: lost ? "lost-write" : "linearizability" },
    cause: lost
      ? "an acknowledged write is missing after the faults"
      : "the history of the clients is not linearizable",
    reason: example.sentence,
    atMs: Math.max(...example.operations.map(({ returnMs }) => returnMs).filter(Number.isFinite)),
    timeline: drawTimeline(example, 96).map((row) => row.replace(/^client (\d)/, "  via S$1")),
  };
}

/** Finds a read of a value that no write can have stored. */
function foreignValue(calls: readonly ClientCall[]): NewFailure | undefined {
  const writes = new Map(calls.map((call) => [call.value, call]));
  for (const { key, value, end, server } of calls) {
    if (value !== undefined || end?.outcome !== "done" || end.text === "") continue;
    const write = writes.get(end.text);
    const seen = `S${server} returned ${JSON.stringify(end.text.slice(0, 80))} for ${key}`;
    if (write?.key !== key)
      return {
        id: { check: "unwritten-value" },
        cause: "a read returns a value that nobody has written to its key",
        reason: seen,
      };
    if (write.end?.outcome === "refused")
      return {
        id: { check: "refused-write" },
        cause: "a write takes effect although it was refused",
        reason: `${seen}, but S${write.server} had answered that write with: ${write.end.text}`,
        notes: [
          "if the write may still take effect after this error, Refused must return false for it",
        ],
      };
  }
  return undefined;
}
