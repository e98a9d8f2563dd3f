import type { ExecutionRecord } from "../../../recorder/records.ts";
import { type Clues, isStatus, keysIn, mergeClues, showAndSlice } from "../slice/clues.ts";
import type { Finding } from "../slice/finding.ts";
import { isSameServer, type RecordedRun } from "../slice/recorded-run.ts";
import { absence } from "../slice/tally.ts";
import { contentOf, fieldsOf, isEqual, lastIndexOf } from "../slice/values.ts";
import { startDistance } from "../slice/weights.ts";
import type { Attempt, ClerkOperation } from "./operations.ts";

/** Returns the attempt whose reply the clerk accepted, which is the last one that it received. */
export const acceptedAttempt = ({ attempts, end }: ClerkOperation) =>
  attempts.findLast(
    ({ rpc }) => rpc.return?.hasReply && rpc.return.position < (end?.position ?? Infinity),
  );

/** Finds that the server of `at` received nothing at or beyond `index` in an interval. */
export function notReceived(
  run: RecordedRun,
  at: ExecutionRecord,
  index: number,
  from: ExecutionRecord,
  to?: ExecutionRecord,
): Finding | undefined {
  const reaches = (it: ExecutionRecord<"apply">) =>
    isSameServer(it.server, at.server) && (lastIndexOf(it) ?? 0) >= index;
  const applies = absence(run, "apply", { from, to }, reaches);
  return applies && { kind: "notReceived", at, index, applies };
}

/** Detects a server that replied before it had received the index that Start returned. */
export function prematureReply(run: RecordedRun, attempt: Attempt | undefined): Clues | undefined {
  const { rpc, start } = attempt ?? {};
  if (!rpc?.answer || !start) return undefined;
  const early = notReceived(run, start, start.index, rpc.handle!, rpc.answer);
  return early && mergeClues(early, { shown: [{ record: start }] });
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
    // A clerk may delegate its requests to another clerk.
    const { begin, end } = operation;
    const isWithin = (it: ExecutionRecord) =>
      !it.server && it.position > begin.position && it.position < end.position;
    return run.all("return").some(isWithin) ? {} : showAndSlice(operation.end, [], distance);
  }
  const results = operation.end.results.map(contentOf);
  const keys = keysIn(answer.message, (name, value) =>
    results.length === 0 ? isStatus(name) : results.includes(contentOf(value)),
  );
  // When a reply struct is reused, gob keeps a field's old value if the new value is zero.
  const read = new Map(fieldsOf(returned.message));
  const names = fieldsOf(answer.message)
    .filter(([name, value]) => contentOf(value) === "" && contentOf(read.get(name)) !== "")
    .flatMap(([name]) => (/^\p{Lu}/u.test(name) ? name : []));
  const isError = !/^(?:OK|0|ErrNoKey|)$/.test(`${read.get("Err") ?? ""}`);
  const ofClerk =
    (isError || !isEqual(answer.message, returned.message)) &&
    mergeClues(
      names.length > 0 && { kind: "keptFields", names },
      showAndSlice(returned, [], startDistance.background),
    );
  const premature = prematureReply(run, attempt);
  return mergeClues(premature, ofClerk, showAndSlice(answer, keys, premature ? 0 : distance));
}
