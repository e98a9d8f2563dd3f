// Starts the backward slice at the reply that completed a clerk's operation.
import { isField, isTransient, type Key } from "../../records/code.ts";
import type { ExecutionRecord } from "../../records/records.ts";
import { backwardSlice } from "../slice/backward-slice.ts";
import { type Clues, isStatus, keysIn, mergeClues, showAndSlice } from "../slice/clues.ts";
import { siteFor } from "../slice/dependences.ts";
import type { RecordedRun } from "../slice/recorded-run.ts";
import { contentOf, formatValue, isEqual, isStruct } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import { type Attempt, type ClerkOperation, operationText } from "./operations.ts";

/** Returns the attempt whose reply the clerk accepted, which is the last one that it received. */
export const acceptedAttempt = ({ attempts, end }: ClerkOperation) =>
  attempts.findLast(
    ({ rpc }) => rpc.return?.hasReply && rpc.return.position < (end?.position ?? Infinity),
  );

/** Detects a server that replied without having applied the command that it passed to Start. */
export function prematureReply(run: RecordedRun, attempt: Attempt | undefined): Clues | undefined {
  const { rpc, start, applied } = attempt ?? {};
  if (!rpc?.answer || !start) return undefined;
  const name = run.name(start.server);
  const early = `${name} answered before it had received index ${start.index} from Raft`;
  if (applied === undefined || applied.position > rpc.answer.position)
    return mergeClues(early, { shown: [{ record: start }] });
  if (isEqual(applied.message.Command, start.message)) return undefined;
  const text = `${name} received another command at index ${start.index}`;
  return { shown: [{ record: start }, { record: applied, text }] };
}

/** Returns clues that start the backward slice at the reply that an operation returned. */
export function replyClues(
  run: RecordedRun,
  operation: ClerkOperation | undefined,
  distance: number,
): Clues {
  const attempt = operation && acceptedAttempt(operation);
  const { answer, return: returned } = attempt?.rpc ?? {};
  if (!operation?.end) return {};
  if (!answer || !returned) {
    const text = `${operationText(operation)} returned before any reply had come`;
    // A clerk may delegate its requests to another clerk.
    const { begin, end } = operation;
    const isWithin = (it: ExecutionRecord) =>
      !it.server && it.position > begin.position && it.position < end.position;
    return run.all("return").some(isWithin) ? {} : showAndSlice(operation.end, [], distance, text);
  }
  const results = operation.end.results.map(contentOf);
  const keys = keysIn(answer.message, (name, value) =>
    results.length === 0 ? isStatus(name) : results.includes(contentOf(value)),
  );
  // When a reply struct is reused, gob keeps a field's old value if the new value is zero.
  const read = `${run.name(returned.server)} read the reply as ${formatValue(returned.message)}`;
  const stale =
    !isEqual(answer.message, returned.message) &&
    showAndSlice(
      returned,
      [],
      startDistance.background,
      `${read}: gob omits fields with zero values`,
    );
  const premature = prematureReply(run, attempt);
  const received = operation.end.results.filter((it) => typeof it === "string" || isStruct(it));
  const error = acceptedError(run, answer, operation.end);
  return mergeClues(
    { results: received },
    premature,
    stale,
    error,
    showAndSlice(answer, keys, premature ? 0 : distance),
  );
}

/** Shows the condition by which a clerk wrongly accepted an error reply. */
function acceptedError(
  run: RecordedRun,
  answer: ExecutionRecord<"answer">,
  end: ExecutionRecord,
): Clues {
  const isError = (name: string, value: unknown) =>
    name === "Err" && !/^(?:OK|0|ErrNoKey|)$/.test(`${value}`);
  if (keysIn(answer.message, isError).length === 0) return {};
  const tests = run.pathTo(end).filter((record) => record.kind === "test");
  const record = tests.find((it) => run.siteOf(it)?.reads.some(isTransient)) ?? tests[0];
  return record ? { shown: [{ record }] } : {};
}

/** Returns the state fields that the reply to an operation depends on. */
export function fieldsRead(run: RecordedRun, read: ClerkOperation | undefined): readonly Key[] {
  const { reached } = backwardSlice(run, replyClues(run, read, 0), false);
  return [...reached.keys()]
    .flatMap((record) => siteFor(run, record, undefined)?.reads ?? [])
    .filter((key) => isField(key) && !isTransient(key));
}
