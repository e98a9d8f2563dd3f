// Turns the calls of clerks into operations, and finds the operation for which a goroutine works.
import { meaningOf, outcomeOf } from "@raft-stress/checks/operations";
import {
  frameOf,
  goroutineOf,
  methodOf,
  type RecordedRun,
  valueText,
} from "@raft-stress/go/explain";
import type { ExecutionRecord } from "@raft-stress/go/recorder";
import { addTo } from "@raft-stress/system/groups";
import type { Operation, Step } from "@raft-stress/timeline";
import { messageText, operationText } from "../describe/steps.ts";
import { contentOf, leavesOf } from "../run/values.ts";
import { replicaOf, stepAt } from "./steps.ts";

/** A call of a clerk's method that has not returned. */
interface OpenCall {
  readonly begin: ExecutionRecord<"begin">;
  readonly operation: Operation;
}

/** The methods that a test calls without a clerk; see `noteMethod` in hooks/notes.go. */
const directMethods = ["Submit", "ChangeConfigTo", "InitController"];

export class Callers {
  readonly operations: Operation[] = [];
  /** The equal requests that a server sends without a clerk are the attempts of one operation. */
  readonly requests = new Map<string, Operation>();
  /** These have called another clerk to write, whose entries may do their work. */
  readonly delegating = new Set<Operation>();
  readonly #run: RecordedRun;
  /** By goroutine, the outermost first. */
  readonly #open = new Map<string, OpenCall[]>();
  readonly #unfinished = new Set<OpenCall>();
  readonly #renewals = new Map<Operation, Step>();

  constructor(run: RecordedRun) {
    this.#run = run;
  }

  inherit(parent: string, child: string): void {
    const calls = this.#open.get(parent);
    if (calls?.length) this.#open.set(child, [...calls]);
  }

  begin(begin: ExecutionRecord<"begin">): void {
    const outer = this.#open.get(goroutineOf(begin))?.at(-1);
    if (outer !== undefined && isPartOf(outer, begin)) {
      const { operation } = outer;
      const { caller: place, ...step } = stepAt(this.#run, begin);
      if (operation.attempts.length > 0) this.#renewals.set(operation, { ...step, place });
      addTo(this.#open, goroutineOf(begin), outer);
      return;
    }
    const meaning = meaningOf(begin.method, begin.args);
    const operation = this.#add(begin, { ...meaning, call: operationText(begin) });
    if (outer !== undefined && meaning.access !== "read") this.delegating.add(outer.operation);
    if (directMethods.includes(begin.method)) operation.client = "the test";
    const call = { begin, operation };
    addTo(this.#open, goroutineOf(begin), call);
    this.#unfinished.add(call);
  }

  end(end: ExecutionRecord<"end">): void {
    const calls = this.#open.get(goroutineOf(end)) ?? [];
    const call = calls.pop();
    if (call === undefined || call === calls.at(-1)) return;
    this.#unfinished.delete(call);
    const { operation } = call;
    const [first] = end.results;
    operation.reply = {
      ...stepAt(this.#run, end),
      outcome: outcomeOf(operation, end.results),
      text: end.results.map((result) => valueText(result)).join(", "),
      value: operation.access === "read" && typeof first === "string" ? first : undefined,
    };
  }

  /** Returns the operation that a test has begun without a clerk, such as Submit. */
  directOperation(record: ExecutionRecord): Operation | undefined {
    const [call] = this.#open.get(goroutineOf(record)) ?? [];
    if (call === undefined || call.operation.reply) return undefined;
    return directMethods.includes(call.begin.method) ? call.operation : undefined;
  }

  senderOf(request: ExecutionRecord<"call">): Operation {
    const call = this.#open.get(goroutineOf(request))?.at(-1) ?? this.#soleCaller(request);
    if (call !== undefined) return call.operation;
    const { server, method, message } = request;
    const id = `${this.#run.name(server)} ${method} ${contentOf(message)}`;
    if (!this.requests.has(id)) {
      const text = `${methodOf({ call: request })} ${messageText(message, [])}`;
      this.requests.set(id, this.#add(request, { access: "other", call: text }));
    }
    return this.requests.get(id)!;
  }

  /** Returns where an operation has called a clerk again since its last attempt. */
  takeRenewal(operation: Operation): Step | undefined {
    const renewal = this.#renewals.get(operation);
    this.#renewals.delete(operation);
    return renewal;
  }

  /** A clerk may hand its operations to a goroutine of its own. */
  #soleCaller({ server, message }: ExecutionRecord<"call">): OpenCall | undefined {
    if (server !== null) return undefined;
    const fields = leavesOf(message);
    const matching = [...this.#unfinished].filter(
      ({ begin: { args } }) =>
        args.length > 0 && args.slice(0, 2).every((it) => fields.includes(it)),
    );
    return matching.length === 1 ? matching[0] : undefined;
  }

  #add(first: ExecutionRecord, meaning: Pick<Operation, "access" | "call">): Operation {
    const run = this.#run;
    const { numbers } = replicaOf(run, first.server);
    const client = run.name(first.server);
    const operation = { ...meaning, client, numbers, begin: stepAt(run, first), attempts: [] };
    this.operations.push(operation);
    return operation;
  }
}

/**
 * Put calling PutAppend is one operation, and so is a call that is passed on to the clerk of a
 * shard group. Any other call, such as a Query of the controller, is an operation of its own.
 */
function isPartOf({ begin: outer, operation }: OpenCall, inner: ExecutionRecord<"begin">): boolean {
  if (operation.call === operationText(inner)) return true;
  const { key, value = key } = operation;
  // The inner clerk may take further arguments, such as the shard.
  if (key !== undefined && inner.args.includes(key) && inner.args.includes(value!)) return true;
  const { access } = meaningOf(inner.method, inner.args);
  return access === "other" && frameOf(outer)?.file === frameOf(inner)?.file;
}
