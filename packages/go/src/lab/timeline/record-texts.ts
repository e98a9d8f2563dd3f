// Describes execution records as the entries of a timeline. docs/debugging.md lists the topics.
import { existsSync, readFileSync } from "node:fs";
import type { Write } from "@raft-stress/harness/timeline";
import { ownFrames } from "../../verdict/frames.ts";
import type { ExecutionRecord, Struct } from "../records/records.ts";
import { show } from "./values.ts";

type Text = readonly [topic: string, text: string];

/** What the goroutines of a killed server compute must not pass for the new server's. */
export const killedMark = ({ server }: ExecutionRecord): string =>
  server?.[3] ? " (after it was killed)" : "";

export function writeOf({
  operation,
  target: text,
  indices,
  value,
}: ExecutionRecord<"set">): Write {
  let next = 0;
  const target = text.replaceAll("[]", () => `[${show(indices[next++] ?? null, false)}]`);
  if (operation !== "set") return { target, text: `${operation} ${target}` };
  return { target, text: value === null ? `set ${target}` : `${target} = ${show(value, false)}` };
}

/** What a goroutine has begun, and a later record completes. */
interface Pending {
  readonly operations: string[];
  /** By their source text, the values that it has encoded. */
  readonly encoded: Map<string, string>;
  output: string;
}

export class RecordTexts {
  readonly #pending = new Map<string, Pending>();
  readonly #sources = new Map<string, readonly string[]>();

  /** Returns undefined for a record that is not shown by itself. */
  of(record: ExecutionRecord): Text | undefined {
    switch (record.kind) {
      case "test": {
        const values = record.operands.map((operand) => show(operand)).join(" and ");
        return ["COND", `${record.text} is ${record.isTrue}${values && ` (${values})`}`];
      }
      case "begin": {
        const operation = `${record.method}(${record.args.map((it) => show(it)).join(", ")})`;
        this.#pendingOf(record).operations.push(operation);
        return ["CALL", operation];
      }
      case "end": {
        const results = record.results.map((result) => ` ${show(result)}`).join();
        return ["RETN", `${this.#pendingOf(record).operations.pop()} returned${results}`];
      }
      case "start": {
        const { message, index, term, isLeader } = record;
        const result = isLeader ? `index ${index}, term ${term}` : "not the leader";
        return ["PROP", `Start(${show(message)}): ${result}`];
      }
      case "offer":
        return ["CHAN", `delivers ${applyText(record.message, false)}`];
      case "apply":
        return ["APPL", applyText(record.message, true)];
      case "+send":
        return [
          "CHAN",
          `${record.text} <- ${record.value === undefined ? "..." : show(record.value, false)}`,
        ];
      case "+encode": {
        const { text, value } = record;
        const shown = value === undefined ? text : `${text} = ${show(value, false)}`;
        return void this.#pendingOf(record).encoded.set(text, shown);
      }
      case "snapshot":
        return ["SNAP", `Snapshot(${record.index})${this.#takeEncoded(record)}`];
      case "save": {
        const snapshot = record.snapshot ? ` and a snapshot ${show(record.snapshot)}` : "";
        return ["SAVE", `saves its state${snapshot}${this.#takeEncoded(record)}`];
      }
      case "load":
        return record.server ? ["SNAP", "reads the saved snapshot"] : undefined;
      case "+output": {
        const pending = this.#pendingOf(record);
        // Go's println writes each argument separately.
        const isPart = record.callers.some(({ name }) => name.startsWith("runtime.print"));
        const text = pending.output + record.text;
        pending.output = isPart && !text.endsWith("\n") ? text : "";
        return pending.output ? undefined : ["LOGS", text.trimEnd().replaceAll(/\r?\n/g, " | ")];
      }
      case "go":
        return ["LINE", `${this.#sourceOf(record)} // starts g${record.child}`];
      case "leave":
      case "wait":
      case "make":
        return ["LINE", this.#sourceOf(record)];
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

  #takeEncoded(record: ExecutionRecord): string {
    const { encoded } = this.#pendingOf(record);
    const text = [...encoded.values()].join(", ");
    encoded.clear();
    return text && `, after encoding ${text}`;
  }

  #sourceOf({ callers }: ExecutionRecord): string {
    const { file = "", line = 0 } = ownFrames(callers)[0] ?? {};
    if (!this.#sources.has(file))
      this.#sources.set(file, existsSync(file) ? readFileSync(file, "utf8").split("\n") : []);
    return this.#sources.get(file)![line - 1]?.trim() ?? "";
  }
}

function applyText(message: Struct, isWhole: boolean): string {
  const { CommandValid, Command, CommandIndex = message.Index, SnapshotIndex } = message;
  if (message.SnapshotValid === true && SnapshotIndex !== undefined)
    return `a snapshot up to index ${SnapshotIndex}`;
  const isCommand = CommandValid !== false && Command !== undefined && CommandIndex !== undefined;
  return isCommand ? `index ${CommandIndex}: ${show(Command, isWhole)}` : show(message, isWhole);
}
