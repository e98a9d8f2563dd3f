import type { RecordedRun, Rpc } from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { acceptedAttempt, type Operation } from "@raft-stress/timeline";
import { recordAt } from "../operations/steps.ts";
import { contentOf, fieldsOf, isEqual } from "../run/values.ts";
import { type Clues, fieldNamesIn, isStatus, mergeClues, show } from "./clues.ts";

export function acceptedRpc(run: RecordedRun, operation: Operation): Rpc | undefined {
  const attempt = acceptedAttempt(operation);
  return attempt && run.rpcOf(recordAt(run, attempt.sent));
}

/** Shows the reply that an operation returned, and what the clerk read if that differs. */
export function replyClues(run: RecordedRun, operation: Operation): Clues {
  const end = operation.reply && recordAt(run, operation.reply);
  if (end?.kind !== "end") return {};
  const { answer, return: returned } = acceptedRpc(run, operation) ?? {};
  if (!answer || !returned) {
    // A clerk may delegate its requests to another clerk.
    const isWithin = ({ server, position }: ExecutionRecord) =>
      !server && position > operation.begin.order && position < end.position;
    return run.all("return").some(isWithin) ? {} : show(end);
  }
  const results = end.results.map(contentOf);
  const fields = fieldNamesIn(answer.message, (name, value) =>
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
    mergeClues(names.length > 0 && { kind: "keptFields", names }, show(returned));
  return mergeClues(ofClerk, show(answer, { fields, isDeciding: true }));
}
