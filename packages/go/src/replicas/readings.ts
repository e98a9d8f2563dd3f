// Collects the readings of a service's fields, which the runtime's replica_notes.go sends.
import {
  type Cell,
  type Input,
  type Replica,
  Replicas,
  type Spot,
  type Writer,
} from "@raft-stress/checks/replicas";
import {
  decodeLabel,
  type EncodedLabel,
  functionOf,
  moduleFrames,
  type ServerLabel,
} from "@raft-stress/go-output";
import { shownPath } from "@raft-stress/results";
import { formatValue } from "@raft-stress/timeline";
import type { Value } from "../recorder/records.ts";
import { wholeValue } from "../recorder/values.ts";

type Place = number | readonly [address: number, ...[name: string, file: string, line: number][]];
type Change = readonly [id: number, hash: number, value?: CellValue, path?: (string | [Value])[]];
type Integer = number | { readonly "#int": string };
type CellValue =
  | boolean
  | Integer
  | { readonly length: number; readonly end: string }
  | { readonly floatBits: Integer }
  | { readonly unixNs: Integer }
  | { readonly "#constant": "present" }
  | { readonly "#unread": string };

type Head<Kind> = [kind: Kind, process: number, label: number, callers: Place[]];
type Note =
  | [...Head<"changes">, writer: Writer, changes: Change[]]
  | [...Head<"reached" | "changedCommand" | "tooLarge">, index: number]
  | [...Head<Input["kind"]>, index: number, channel: number, server: EncodedLabel];

export interface ReadReplica {
  readonly replica: Replica;
  readonly process: number;
  readonly cells: Map<number, Cell>;
  /** Only valid in a lab. */
  label?: ServerLabel;
}

const mark = 3;
const newline = "\n".charCodeAt(0);

/** Of the types that are not read, these may hold a part of the state. Others are locks or logs. */
const onDisk = /^os\.File$|\.DB$/;
const container = /^map\[[^*]|^(?!raft).*\.\w*(?:Map|List|Buffer|Tree|Cache|Store|DB)/;

export class ReplicaReadings {
  readonly replicas = new Replicas((value) => cellText(value as CellValue | undefined));
  readonly noted = new Map<number, ReadReplica>();
  readonly #logOf: (channel: number) => unknown;
  /** By process and address. */
  readonly #places: Map<number, Pick<Spot, "place" | "functionName"> | undefined>[] = [];
  /** The beginning of a note that is longer than the runtime's buffer. */
  readonly #parts: Buffer[] = [];

  /** `logOf` gets the address of a lab's channel, as in its reports. */
  constructor(logOf: (channel: number) => unknown) {
    this.#logOf = logOf;
  }

  owns(part: Buffer): boolean {
    return part[0] === mark || this.#parts.length > 0;
  }

  add(part: Buffer, atMs: number, event: number): void {
    if (part[part.length - 1] !== newline) {
      this.#parts.push(Buffer.from(part));
      return;
    }
    const whole = this.#parts.length > 0 ? Buffer.concat([...this.#parts.splice(0), part]) : part;
    const note: Note = JSON.parse(whole.toString("utf8", 1));
    const [, process, label, callers] = note;
    const spot = { event, atMs, ...this.#placeOf(process, callers) };
    const key = process * 2 ** 16 + label;
    if (!this.noted.has(key)) {
      const replica = this.replicas.start({ server: -1 }, spot);
      this.noted.set(key, { replica, process, cells: new Map() });
    }
    this.#apply(this.noted.get(key)!, note, spot);
  }

  #apply(noted: ReadReplica, note: Note, spot: Spot): void {
    const { replica, process } = noted;
    switch (note[0]) {
      case "changes":
        for (const change of note[5]) this.#change(noted, change, note[4], spot);
        break;
      case "reached":
        replica.reach(note[4]);
        break;
      case "changedCommand":
        this.replicas.changedCommands.push({ replica, index: note[4], spot });
        break;
      case "tooLarge":
        this.replicas.isTooLarge = true;
        break;
      default: {
        const [kind, , , , index, channel, label] = note;
        noted.label ??= decodeLabel(label);
        if (kind !== "start") replica.log ??= this.#logOf(channel + process * 2 ** 36);
        replica.begin({ kind, index, spot });
      }
    }
  }

  #change({ replica, cells }: ReadReplica, change: Change, writer: Writer, spot: Spot): void {
    const [id, hash, value, keys] = change;
    if (keys !== undefined) {
      const path = keys.map((key) =>
        typeof key === "string" ? key : `[${formatValue(wholeValue(key[0]))}]`,
      );
      cells.set(id, this.replicas.newCell(id, path));
    }
    const cell = cells.get(id)!;
    if (typeof value === "object" && "#unread" in value) this.#noteUnread(cell, value["#unread"]);
    else if (hash !== cell.hash) replica.change(cell, hash, value, { writer, spot });
  }

  #noteUnread({ field }: Cell, type: string): void {
    const isOnDisk = onDisk.test(type);
    if (isOnDisk || container.test(type)) this.replicas.unread.set(field.name, { type, isOnDisk });
  }

  /** Returns the innermost line in the user's module. */
  #placeOf(process: number, callers: readonly Place[]) {
    this.#places[process] ??= new Map();
    const known = this.#places[process];
    const places = callers.map((caller) => {
      if (typeof caller === "number") return known.get(caller);
      const [address, ...inlined] = caller;
      const [frame] = moduleFrames(inlined.map(([name, file, line]) => ({ name, file, line })));
      const place = frame && `${shownPath(frame.file)}:${frame.line}`;
      known.set(address, frame && { place, functionName: functionOf(frame) });
      return known.get(address);
    });
    return places.find((place) => place !== undefined);
  }
}

const bigIntOf = (value: Integer) => BigInt(typeof value === "number" ? value : value["#int"]);

function cellText(value: CellValue | undefined): string {
  if (value === undefined) return "absent or zero";
  if (typeof value !== "object") return String(value);
  if ("end" in value) {
    const end = formatValue(wholeValue(value.end));
    return value.length > Buffer.byteLength(value.end) ? `...${end} (${value.length} bytes)` : end;
  }
  if ("floatBits" in value)
    return String(new Float64Array(BigUint64Array.of(bigIntOf(value.floatBits)).buffer)[0]);
  if (!("unixNs" in value)) return formatValue(wholeValue(value));
  const ns = bigIntOf(value.unixNs);
  return new Date(Number(ns / 1_000_000n)).toISOString().replace("Z", `${String(ns).slice(-6)}Z`);
}
