// Checks the client history of real servers with the harness's linearizability checker.

import {
  drawHistory,
  explainViolation,
  findViolations,
  isLinearizable,
  type Operation,
  type StringStoreInput,
  type StringStoreOutput,
  stringStore,
} from "@raft-stress/checks/linearizability";
import { nonEmpty, withFormer } from "@raft-stress/results";
import type { ClusterFailure } from "./failure.ts";
import type { ClientCall, ClusterRecord } from "./record.ts";

type KeyOperation = Operation<StringStoreInput, StringStoreOutput>;

/** The driver reports a delete as a write of the empty value. */
const store: typeof stringStore = {
  ...stringStore,
  describe: (input, ...rest) =>
    input.type === "put" && input.value === ""
      ? { call: `Delete(${JSON.stringify(input.key)})` }
      : stringStore.describe!(input, ...rest),
};

/** Converts a call to at most one operation, with the server's number as the client id. */
function operationOf(call: ClientCall, { system }: ClusterRecord): KeyOperation[] {
  const { server: client, key, value, callMs, end } = call;
  const isDone = end?.outcome === "done";
  if (value === undefined) {
    // A stale read may show the key as it was at any earlier time.
    const fromMs = system!.hasStaleReads && !call.isFresh ? 0 : callMs;
    const input = { type: "get", key } as const;
    return isDone ? [{ client, input, output: end.text, callMs: fromMs, returnMs: end.atMs }] : [];
  }
  if (end?.outcome === "refused") return [];
  const [output, returnMs] = isDone ? ["", end.atMs] : [undefined, Infinity];
  return [{ client, input: { type: "put", key, value }, output, callMs, returnMs }];
}

const lostWrite = {
  id: { check: "lost-write" },
  cause: "an acknowledged write is missing after the faults",
};
const lostDelete = {
  id: { check: "lost-delete" },
  cause: "a deleted key is back after the faults",
};
const notLinearizable = {
  id: { check: "linearizability" },
  cause: "the history of the clients is not linearizable",
};

/** Leaves out each read that missed an earlier write, if its server has returned that one later. */
function withoutStaleReads(part: readonly KeyOperation[]): KeyOperation[] {
  const isWrittenBefore = (value: unknown, atMs: number) =>
    part.some(({ input, callMs }) => "value" in input && input.value === value && callMs < atMs);
  const isStale = (read: KeyOperation) =>
    part.some(
      ({ input, client, output, returnMs }) =>
        input.type === "get" &&
        client === read.client &&
        returnMs > read.returnMs &&
        output !== read.output &&
        isWrittenBefore(output, read.callMs),
    );
  return part.filter((each) => each.input.type === "put" || !isStale(each));
}

/** Returns undefined if the history is linearizable. */
export function historyFailure(record: ClusterRecord): ClusterFailure | undefined {
  const { healedMs = Infinity } = record;
  const calls = [...record.calls.values()];
  const operations = calls.flatMap((call) => operationOf(call, record));
  const [first, ...others] = findViolations(store, operations);
  if (first === undefined) return undefined;
  const invalidRead = findInvalidRead(calls);
  if (invalidRead !== undefined) return invalidRead;
  const healed = [first, ...others]
    .map((part) => part.filter(({ input, callMs }) => input.type === "put" || callMs > healedMs))
    .filter((part) => !isLinearizable(store, part));
  const lost = healed.find((part) => !isLinearizable(store, withoutStaleReads(part)));
  const example = explainViolation(store, lost ?? first);
  const atMs = Math.max(...example.operations.map((it) => it.returnMs).filter(Number.isFinite));
  const writes = (lost ?? first).filter(({ input }) => input.type === "put");
  const { key } = (lost ?? first)[0]!.input;
  const contradicting = calls
    .filter((call) => call.key === key)
    .filter(({ server, end }) =>
      example.operations.some(
        ({ client, returnMs }) => client === server && returnMs === end?.atMs,
      ),
    );
  const promoted = record.promotions?.findLast((each) => each.atMs < atMs);
  // Later checks read through other servers.
  const isReadThere = contradicting.some(
    ({ server, end }) => server === promoted?.server && end?.atMs === atMs,
  );
  const ofKey = calls.filter((call) => call.key === key);
  const words = new Set(example.sentence.match(/\w+/g));
  const notes = [
    ...followerNotes(contradicting, record),
    ...repeatedWriteNotes(ofKey),
    ...sizeNotes(ofKey.filter(({ value }) => words.has(value ?? ""))),
    ...(isReadThere ? [`this was read in the final check, through S${promoted!.server}`] : []),
  ];
  const loss = contradicting.some(({ value }) => value === "") ? lostDelete : lostWrite;
  return {
    ...(lost ? loss : withFormer(notLinearizable, "staleRead", healed[0] && lostWrite)),
    reason: example.sentence,
    observed: { value: key },
    rejectedCalls: contradicting,
    atMs,
    notes: nonEmpty(notes),
    // A disk can only have lost a write that had been sent.
    suspectDisks: [{ sinceMs: Math.min(...writes.map(({ callMs }) => callMs)) }],
    timeline: drawHistory(example, 96).map((row) => row.replace(/^client (\d)/, "  via S$1")),
  };
}

/** Names the server of the last of these reads, with what is known of its role. */
function followerNotes(
  calls: readonly ClientCall[],
  { leaders = [], faults }: ClusterRecord,
): string[] {
  const read = calls.findLast(({ value }) => value === undefined);
  if (read === undefined) return [];
  const before = leaders.findLast(({ atMs }) => atMs <= read.callMs);
  const after = leaders.find(({ atMs }) => atMs >= read.end!.atMs) ?? before;
  const start = `the last of these reads was answered by S${read.server}`;
  if (before !== undefined && before.server === after!.server)
    return before.server === read.server ? [] : [`${start}, a follower of S${before.server}`];
  // Without faults, the server that takes the writes is probably the leader.
  const write = calls.findLast(({ value }) => value !== undefined);
  const hasFaults = faults.some(({ fromMs }) => fromMs < read.end!.atMs);
  if (hasFaults || write === undefined || write.server === read.server) return [];
  return [`${start}, which may be a follower of S${write.server}, which took the write`];
}

/** A long value is shown by its name. */
function sizeNotes(writes: readonly ClientCall[]): string[] {
  const long = writes.filter(({ value, bytes = 0 }) => bytes > value!.length);
  const sizes = long.map(({ value, bytes }) => `${value} has ${bytes} bytes`);
  return sizes.length > 0 ? [`the value ${sizes.join(", and ")}`] : [];
}

/** Looks for a value that was read and overwritten while its write was pending, and came back. */
function repeatedWriteNotes(ofKey: readonly ClientCall[]): string[] {
  const done = ofKey.filter(({ end }) => end?.outcome === "done");
  for (const write of ofKey) {
    const reads = done.filter(({ value, end }) => value === undefined && end!.text === write.value);
    if (reads.length < 2 || !write.value) continue;
    const pendingUntilMs = write.end?.outcome === "done" ? write.end.atMs : Infinity;
    const between = done.find(
      ({ value, callMs, end }) =>
        value !== undefined &&
        callMs > reads[0]!.end!.atMs &&
        callMs < pendingUntilMs &&
        end!.atMs < reads.at(-1)!.callMs,
    );
    if (between === undefined) continue;
    return [
      `${write.value} was read, overwritten by ${between.value} and read again, so its write ` +
        `through S${write.server} may have taken effect twice, as after a retry`,
    ];
  }
  return [];
}

/** Whether the history becomes non-linearizable only after the final checks change the leader. */
export function failsUnderOtherLeader(record: ClusterRecord): boolean {
  const [first] = record.promotions ?? [];
  if (first === undefined || historyFailure(record) === undefined) return false;
  const calls = new Map([...record.calls].filter(([, { callMs }]) => callMs < first.atMs));
  return historyFailure({ ...record, calls }) === undefined;
}

/** See nameOf in runtime/cluster. */
const damagedValuePattern = /^v\d+\.\.\. \(.* its \d+/;
const damagedValueNote =
  "if your Write or Read cuts long values, let LargeValueSize return a size that they can carry";

/** Finds a read of a value that no write can have stored. */
function findInvalidRead(calls: readonly ClientCall[]): ClusterFailure | undefined {
  const writes = new Map(calls.map((call) => [call.value, call]));
  for (const call of calls) {
    const { key, value, end, server } = call;
    if (value !== undefined || end?.outcome !== "done" || end.text === "") continue;
    const write = writes.get(end.text);
    const readText = `S${server} returned ${JSON.stringify(end.text.slice(0, 80))} for ${key}`;
    const seen = { atMs: end.atMs, observed: { value: key } };
    const unwrittenCause = "a read returns a value that nobody has written to its key";
    if (write?.key !== key)
      return {
        id: { check: "unwritten-value" },
        cause: unwrittenCause,
        reason: write ? `${readText}, but that value was written to ${write.key}` : readText,
        ...seen,
        rejectedCalls: [call],
        notes: damagedValuePattern.test(end.text) ? [damagedValueNote] : undefined,
      };
    if (write.end?.outcome === "refused")
      return {
        id: { check: "refused-write" },
        cause: "a write takes effect although it was refused",
        reason: `${readText}, but S${write.server} had answered that write with: ${write.end.text}`,
        ...seen,
        rejectedCalls: [write, call],
        notes: [
          "if the write may still take effect after this error, Refused must return false for it",
        ],
      };
  }
  return undefined;
}
