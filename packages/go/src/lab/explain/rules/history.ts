// Finds the operations that contradict each other in a history that a lab's tester has rejected.
import type { Model, Operation } from "@raft-stress/harness/linearizability";
import * as checker from "@raft-stress/harness/linearizability";
import type { Struct, Value } from "../../../recorder/records.ts";
import { type Clues, mergeClues } from "../slice/clues.ts";
import type { RecordedRun } from "../slice/recorded-run.ts";
import { isStruct } from "../slice/values.ts";
import type { Requests } from "./operations.ts";
import { traceWrite } from "./writes.ts";

type Strings = checker.StringStoreInput;
type Versioned = checker.VersionedStoreInput;

export function contradictionIn(run: RecordedRun, requests: Requests, startMs = 0): Clues {
  const history = run.all("history").at(-1)?.operations;
  if (!Array.isArray(history) || !history.every(isKeyValueOperation)) return {};
  const operations = history.map((each) => operationOf(each, startMs));
  return "Version" in (operations[0]?.input ?? {})
    ? explain(run, requests, checker.versionedStore, operations.map(withVersions))
    : explain(run, requests, checker.stringStore, operations.map(withStrings));
}

/** Reports whether a value is an operation in the course's key/value model. */
function isKeyValueOperation(value: Value): value is Struct {
  if (!isStruct(value) || !isStruct(value.Input) || !isStruct(value.Output)) return false;
  return typeof value.Input.Key === "string" && typeof value.Input.Op === "number";
}

function operationOf(operation: Struct, startMs: number): Operation<Struct, Struct> {
  // Testers count nanoseconds from the start of the test or from 1970.
  const [callMs, returnMs] = [operation.Call, operation.Return].map((time) => {
    const ms = Number((time as Struct)["#int"] ?? time) / 1e6;
    return ms >= startMs ? ms - startMs : ms;
  }) as [number, number];
  const [input, output] = [operation.Input as Struct, operation.Output as Struct];
  return { client: Number(operation.ClientId ?? 0), input, output, callMs, returnMs };
}

function withStrings(operation: Operation<Struct, Struct>): Operation<Strings, string> {
  const { Op, Key, Value } = operation.input;
  const type = Op === 0 ? "get" : Op === 1 ? "put" : "append";
  const input = { type, key: String(Key), value: String(Value) } as const;
  return { ...operation, input, output: String(operation.output!.Value) };
}

function withVersions(operation: Operation<Struct, Struct>) {
  const { Op, Key } = operation.input;
  const versioned = (it: Struct) => ({ value: String(it.Value), version: Number(it.Version) });
  const type = Op === 0 ? "get" : "put";
  const input: Versioned = { type, key: String(Key), ...versioned(operation.input) };
  const error = operation.output!.Err as checker.VersionedStoreError;
  const output = { error, ...versioned(operation.output!) };
  return { ...operation, input, output };
}

function explain<State, Input extends Strings | Versioned, Output>(
  run: RecordedRun,
  requests: Requests,
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): Clues {
  const [part] = checker.findViolations(model, operations);
  if (part === undefined) return {};
  const contradiction = checker.explainViolation(model, part);
  // The tester reads the clock just before it calls the clerk, but its time origin may differ.
  const offsetMs =
    (requests.operations.find(({ begin }) => !begin.server)?.begin.atMs ?? 0) -
    Math.min(...operations.map(({ callMs }) => callMs));
  const inputs = contradiction.operations.map(
    ({ callMs, client }) => part.find((it) => it.callMs === callMs && it.client === client)!,
  );
  const find = (operation: Operation<Input, Output> | undefined) => {
    if (operation === undefined) return undefined;
    const { input, callMs } = operation;
    const texts = input.type === "get" ? [input.key] : [input.key, input.value];
    const timeDifference = ({ begin }: Requests["operations"][number]) =>
      Math.min(Math.abs(begin.atMs - callMs), Math.abs(begin.atMs - callMs - offsetMs));
    return requests.operations
      .filter(
        ({ begin }) =>
          (begin.method === "Get") === (input.type === "get") &&
          texts.every((it) => begin.args.includes(it)),
      )
      .toSorted((a, b) => timeDifference(a) - timeDifference(b))[0];
  };
  const [write, read] = [false, true].map((isRead) =>
    find(inputs.findLast(({ input }) => (input.type === "get") === isRead)),
  );
  return mergeClues({ kind: "contradiction", ...contradiction }, traceWrite(run, write, read));
}
