// Finds the operations that contradict each other in a history that a lab's tester has rejected.
import type { Model, Operation } from "@raft-stress/checks/linearizability";
import * as checker from "@raft-stress/checks/linearizability";
import type { RecordedRun } from "@raft-stress/go/explain";
import type { Struct, Value } from "@raft-stress/go/recorder";
import { groupBy } from "@raft-stress/system/groups";
import type { ServiceHistory } from "@raft-stress/timeline";
import { isStruct } from "../run/values.ts";
import { type Clues, mergeClues } from "./clues.ts";
import { wrongResult } from "./operations.ts";

type Strings = checker.StringStoreInput;
type Versioned = checker.VersionedStoreInput;
type Checked = Operation<Strings | Versioned, unknown>;
type ClerkCall = ServiceHistory["operations"][number];

export function contradictionIn(run: RecordedRun, service: ServiceHistory, startMs = 0): Clues {
  const history = run.all("history").at(-1)?.operations;
  if (!Array.isArray(history) || !history.every(isKeyValueOperation)) return {};
  const operations = history.map((each) => operationOf(each, startMs));
  return "Version" in (operations[0]?.input ?? {})
    ? explain(run, service, checker.versionedStore, operations.map(withVersions))
    : explain(run, service, checker.stringStore, operations.map(withStrings));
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
  service: ServiceHistory,
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): Clues {
  const [part] = checker.findViolations(model, operations);
  if (part === undefined) return {};
  const contradiction = checker.explainViolation(model, part);
  const calls = callsOf(service, operations, part);
  for (const [{ client }, call] of calls) call.client = `client ${client}`;
  const rejected = contradiction.operations.flatMap(({ callMs, client }) => {
    const checked = part.find((it) => it.callMs === callMs && it.client === client)!;
    return calls.get(checked) ?? [];
  });
  return mergeClues(
    { kind: "contradiction", ...contradiction },
    wrongResult(run, service, rejected),
  );
}

/** Returns the call of a clerk for each operation in `part`, by its arguments and its times. */
function callsOf(service: ServiceHistory, all: readonly Checked[], part: readonly Checked[]) {
  const byArguments = groupBy(service.operations, (call) => argumentsOf(call.access, call));
  const candidatesFor = ({ input }: Checked) =>
    byArguments.get(argumentsOf(input.type === "get" ? "read" : input.type, input)) ?? [];
  // The tester reads the clock just before it calls the clerk, but its time origin may differ.
  const unique = all.find((checked) => candidatesFor(checked).length === 1);
  const offsetMs = unique ? candidatesFor(unique)[0]!.begin.atMs - unique.callMs : 0;
  const calls = new Map<Checked, ClerkCall>();
  for (const checked of part) {
    const distance = ({ begin, reply }: ClerkCall) =>
      Math.abs(begin.atMs - offsetMs - checked.callMs) +
      Math.abs((reply?.atMs ?? Infinity) - offsetMs - checked.returnMs);
    const [first, ...others] = candidatesFor(checked);
    if (first === undefined) continue;
    calls.set(
      checked,
      others.reduce((a, b) => (distance(b) < distance(a) ? b : a), first),
    );
  }
  return calls;
}

function argumentsOf(access: string, { key, value, version }: Partial<ClerkCall>): string {
  return JSON.stringify(access === "read" ? [key] : [access, key, value, version]);
}
