// Turns execution records into the contents of a timeline's entries.
import { existsSync, readFileSync } from "node:fs";
import { formatValue, type Operand, type TimelineEntry, type Write } from "@raft-stress/timeline";
import type { UserFrames } from "./origins.ts";
import type { ExecutionRecord, Struct, Value } from "./records.ts";
import { shortValue, wholeValue } from "./values.ts";

type Content = TimelineEntry["content"];

/** Puts the values of its indices into a target such as `rf.nextIndex[]`. */
export function withIndices(target: string, indices: readonly Value[]): string {
  let next = 0;
  const withIndex = () => `[${formatValue(shortValue(indices[next++] ?? null))}]`;
  return indices.length === 0 ? target : target.replaceAll("[]", withIndex);
}

export function writeOf(record: ExecutionRecord<"set">): Write {
  const { operation, constant, value } = record;
  const target = withIndices(record.target, record.indices);
  const isKnown = operation === "set" && value !== null;
  const write = { target, operation, value: isKnown ? shortValue(value) : undefined };
  const isObvious = constant === undefined || typeof value === "boolean" || value === constant;
  return isObvious ? write : { ...write, constant };
}

/** What a goroutine has begun, and a later record completes. */
interface Pending {
  readonly operations: ExecutionRecord<"begin">[];
  /** By their source text, the values that it has encoded. */
  readonly encoded: Map<string, Operand>;
  output: string;
}

export class RecordContents {
  readonly #pending = new Map<string, Pending>();
  readonly #sources = new Map<string, readonly string[]>();
  readonly #statements = new Map<ExecutionRecord["callers"], string>();
  readonly #userFrames: UserFrames;

  constructor(userFrames: UserFrames) {
    this.#userFrames = userFrames;
  }

  /** Returns undefined for a record that is not shown by itself. */
  of(record: ExecutionRecord): readonly [topic: string, Content] | undefined {
    switch (record.kind) {
      case "test": {
        const [{ text: source, isTrue }, operands] = [record, record.operands.map(shortValue)];
        return [
          "COND",
          { kind: "condition", source, isTrue, operands, isResult: record.lastLine === 0 },
        ];
      }
      case "begin":
        this.#pendingOf(record).operations.push(record);
        return ["CALL", operationOf(record)];
      case "end": {
        const begun = this.#pendingOf(record).operations.pop();
        return (
          begun && ["RETN", { ...operationOf(begun), results: record.results.map(wholeValue) }]
        );
      }
      case "start": {
        const { message, index, term, isLeader } = record;
        const accepted = isLeader ? { index, term } : undefined;
        return ["PROP", { kind: "proposal", command: wholeValue(message), accepted }];
      }
      case "offer":
        return ["CHAN", { kind: "delivery", ...appliedIn(record.message, shortValue) }];
      case "apply":
        return ["APPL", { kind: "applied", ...appliedIn(record.message, wholeValue) }];
      case "+send":
        return ["CHAN", { kind: "channel", ...operandOf(record) }];
      case "+encode":
        return void this.#pendingOf(record).encoded.set(record.text, operandOf(record));
      case "snapshot":
        return ["SNAP", { kind: "snapshot", index: record.index, encoded: this.#encoded(record) }];
      case "save": {
        const snapshot = record.snapshot && wholeValue(record.snapshot);
        return ["SAVE", { kind: "save", snapshot, encoded: this.#encoded(record) }];
      }
      case "load":
        return record.server ? ["SNAP", "reads the saved snapshot"] : undefined;
      case "+output": {
        const pending = this.#pendingOf(record);
        // Go's println writes each argument separately.
        const isPart = record.callers.some(({ name }) => name.startsWith("runtime.print"));
        const text = pending.output + record.text;
        pending.output = isPart && !text.endsWith("\n") ? text : "";
        return pending.output ? undefined : ["LOGS", oneLine(text)];
      }
      case "+log":
        return ["LOGS", oneLine(record.text)];
      case "go":
      case "leave":
      case "wait":
      case "make": {
        const child = record.kind === "go" ? record.child : undefined;
        const source = this.#sourceOf(record);
        return source === "" ? undefined : ["LINE", { kind: "statement", source, child }];
      }
      default:
        return undefined;
    }
  }

  #pendingOf({ process, goroutine }: ExecutionRecord): Pending {
    const key = `${process} ${goroutine}`;
    if (!this.#pending.has(key))
      this.#pending.set(key, { operations: [], encoded: new Map(), output: "" });
    return this.#pending.get(key)!;
  }

  /** Returns what the goroutine has encoded since it last saved something. */
  #encoded(record: ExecutionRecord): readonly Operand[] {
    const { encoded } = this.#pendingOf(record);
    const operands = [...encoded.values()];
    encoded.clear();
    return operands;
  }

  #sourceOf({ callers }: ExecutionRecord): string {
    const known = this.#statements.get(callers);
    if (known !== undefined) return known;
    const { file = "", line = 0 } = this.#userFrames(callers)[0] ?? {};
    if (!this.#sources.has(file))
      this.#sources.set(file, existsSync(file) ? readFileSync(file, "utf8").split("\n") : []);
    const source = this.#sources.get(file)![line - 1]?.trim() ?? "";
    this.#statements.set(callers, source);
    return source;
  }
}

const oneLine = (text: string) => text.trimEnd().replaceAll(/\r?\n/g, " | ");

const operationOf = ({ method, args }: ExecutionRecord<"begin">) =>
  ({ kind: "operation", method, args: args.map(wholeValue) }) as const;

const operandOf = ({ text, value }: ExecutionRecord<"+send" | "+encode">): Operand => ({
  source: text,
  value: value === undefined ? undefined : shortValue(value),
});

/** Reads an ApplyMsg. One with other names than those of the labs is shown whole. */
function appliedIn(message: Struct, convert: typeof wholeValue) {
  const { CommandValid, Command, CommandIndex = message.Index, SnapshotIndex } = message;
  if (message.SnapshotValid === true && typeof SnapshotIndex === "number")
    return { index: SnapshotIndex, value: undefined };
  return CommandValid !== false && Command !== undefined && typeof CommandIndex === "number"
    ? { index: CommandIndex, value: convert(Command) }
    : { index: undefined, value: convert(message) };
}
