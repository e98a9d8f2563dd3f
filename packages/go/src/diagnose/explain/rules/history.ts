// Finds the operations that contradict each other in a history that a lab's tester has rejected.

import {
  explainViolation,
  findViolations,
  type Model,
  type Operation,
  type StringStoreInput,
  stringStore,
  type VersionedStoreError,
  type VersionedStoreInput,
  versionedStore,
} from "@raft-stress/harness/linearizability";
import { usualStartMs } from "../../../build/start-date.ts";
import type { Struct, Value } from "../../../notes/notes.ts";
import { type Clues, together } from "../slice/clues.ts";
import type { Story } from "../slice/story.ts";
import { isStruct } from "../slice/values.ts";
import type { Requests } from "./operations.ts";
import { lifeOf } from "./writes.ts";

export function contradictionIn(story: Story, requests: Requests): Clues {
  const history = story.all("history").at(-1)?.operations;
  if (!Array.isArray(history) || !history.every(isOfKeys)) return {};
  const operations = history.map(operationOf);
  return "Version" in (operations[0]?.input ?? {})
    ? explain(story, requests, versionedStore, operations.map(withVersions))
    : explain(story, requests, stringStore, operations.map(withStrings));
}

/** Reports whether a value is an operation of the course's model of a key/value store. */
function isOfKeys(value: Value): value is Struct {
  if (!isStruct(value) || !isStruct(value.Input) || !isStruct(value.Output)) return false;
  return typeof value.Input.Key === "string" && typeof value.Input.Op === "number";
}

/** Testers count from the start of the test or from 1970. */
function msOf(time: Value | undefined): number {
  const ns = BigInt(((time as Struct)["#int"] ?? time) as string);
  const startNs = BigInt(usualStartMs) * 10n ** 6n;
  return Number(ns >= startNs ? ns - startNs : ns) / 1e6;
}

function operationOf({ ClientId, Input, Output, Call, Return }: Struct): Operation<Struct, Struct> {
  const [input, output] = [Input as Struct, Output as Struct];
  return {
    client: Number(ClientId ?? 0),
    input,
    output,
    callMs: msOf(Call),
    returnMs: msOf(Return),
  };
}

function withStrings(operation: Operation<Struct, Struct>): Operation<StringStoreInput, string> {
  const { Op, Key, Value } = operation.input;
  const type = Op === 0 ? "get" : Op === 1 ? "put" : "append";
  const input = { type, key: String(Key), value: String(Value) } as const;
  return { ...operation, input, output: String(operation.output!.Value) };
}

function withVersions(operation: Operation<Struct, Struct>) {
  const { Op, Key, Value, Version } = operation.input;
  const type = Op === 0 ? "get" : "put";
  const input: VersionedStoreInput = {
    type,
    key: String(Key),
    value: String(Value),
    version: Number(Version),
  };
  const { Err, Value: value, Version: version } = operation.output!;
  const output = {
    error: Err as VersionedStoreError,
    value: String(value),
    version: Number(version),
  };
  return { ...operation, input, output };
}

function explain<State, Input extends StringStoreInput | VersionedStoreInput, Output>(
  story: Story,
  requests: Requests,
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
): Clues {
  const [part] = findViolations(model, operations);
  if (part === undefined) return {};
  const { sentence, operations: few } = explainViolation(model, part);
  const time = (ms: number) => (ms / 1000).toFixed(3);
  const facts = few.map(
    ({ client, text, callMs, returnMs }) =>
      `client ${client}, from ${time(callMs)} to ${time(returnMs)} s: ${text}`,
  );
  const inputs = few.map(
    ({ callMs, client }) => part.find((it) => it.callMs === callMs && it.client === client)!,
  );
  // The tester takes the time just before it calls the clerk, but may count from its own start.
  const offsetMs =
    (requests.operations.find(({ begin }) => !begin.server)?.begin.atMs ?? 0) -
    Math.min(...operations.map(({ callMs }) => callMs));
  const find = (operation: Operation<Input, Output> | undefined) => {
    if (operation === undefined) return undefined;
    const { input, callMs } = operation;
    const texts = input.type === "get" ? [input.key] : [input.key, input.value];
    const apart = ({ begin }: Requests["operations"][number]) =>
      Math.min(Math.abs(begin.atMs - callMs), Math.abs(begin.atMs - callMs - offsetMs));
    return requests.operations
      .filter(
        ({ begin }) =>
          (begin.method === "Get") === (input.type === "get") &&
          texts.every((it) => begin.args.includes(it)),
      )
      .toSorted((a, b) => apart(a) - apart(b))[0];
  };
  const [write, read] = [false, true].map((isRead) =>
    find(inputs.findLast(({ input }) => (input.type === "get") === isRead)),
  );
  const life = lifeOf(story, write, read);
  return together({ sentence: `${sentence}.` }, life, { facts });
}
