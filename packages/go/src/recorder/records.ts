// Parses execution records. Each describes one statement, call or message of a run. The Go runtime
// calls them notes: hooks/notes.go inserts the hooks, and runtime/library/runtime/notes.go writes
// the records.

import {
  decodeLabel,
  type EncodedLabel,
  type GoFrame,
  type ServerLabel,
} from "@raft-stress/go-output";
import type { CodeStep, SourceFunction } from "@raft-stress/timeline";

/**
 * A Go value. A struct is an object with its fields and the name of its `#type`. Other objects are
 * `{"#int": digits}`, `{"#length": n}` for a slice whose elements are omitted, and
 * `{"#map": pairs}`.
 */
export type Value = null | boolean | number | string | readonly Value[] | Struct;
export interface Struct {
  readonly [field: string]: Value;
}

/**
 * The changes of a struct, list or map; see fields.go. Unless it `isKnown`, all its parts are
 * listed. `keys` are all keys of a map that may have lost some.
 */
export type Patch = readonly [
  kind: "struct" | "slice" | "array" | "map",
  isKnown: boolean,
  length: number,
  changed: readonly (readonly [key: Value, part: Patch | Value])[],
  keys?: readonly Value[],
];

/** The type `step` of hooks/steps.go. */
export interface StepSite extends Pick<CodeStep, "line" | "reads" | "accesses"> {
  readonly step: CodeStep["step"] | "end";
  readonly function: Omit<SourceFunction, "file"> & { readonly hasObject?: boolean };
  readonly lastLine: number;
  readonly sources?: readonly string[];
  readonly operator?: string;
  readonly isDuration?: boolean;
  readonly isCase?: true;
}

/** See hooks/branches.go. */
interface BranchSite extends StepSite {
  readonly branch: { readonly decision?: number; readonly isInTest?: boolean };
  readonly at: number;
}

/** The type `writeSite` of hooks/object_writes.go. */
interface WriteSite {
  readonly target: string;
  readonly operation?: "set" | "delete";
  readonly hasValue?: boolean;
  readonly constant?: string;
}

/** See objects.go. A Raft has no number in its name. In the test's process, it is a `#node`. */
export interface ObjectName {
  readonly "#object": string;
  readonly "#node"?: number;
}

/** The fields of each kind of record. */
interface Fields {
  /** A server's constructor is called. */
  boot: { persister: Struct | null };
  /**
   * The stages of an RPC. The caller's goroutine records the first and the last. `call` is its
   * number in the trace, negative for an RPC that is not in the paper, and 0 if it is not known.
   * `end` is the number of its ClientEnd.
   */
  call: { call: number; method: string; message: Value; end: number };
  handle: { call: number; message: Value };
  answer: { call: number; message: Value };
  return: { call: number; hasReply: boolean; message: Value };
  /** Entry to and return from a clerk's method. Outside a lab, a node is started or stopped. */
  begin: { method: string; args: readonly Value[] };
  end: { results: readonly Value[] };
  /** `Start` returns. */
  start: { message: Value; index: number; term: number; isLeader: boolean };
  /** `offer`: Raft is about to send an ApplyMsg. `apply`: a service receives one. */
  offer: { message: Struct };
  apply: { message: Struct };
  /** A service calls `Snapshot`. */
  snapshot: { index: number };
  /**
   * `save`: a call to `Save`, or to `SaveRaftState`, which has no snapshot. `load`: a call to
   * `ReadSnapshot`.
   */
  save: { snapshot?: Struct };
  load: unknown;
  /**
   * An assignment to a field or to one of its elements. `indices` holds the index for each `[]` in
   * `target`. `value` is null if it is unknown.
   */
  set: {
    operation: "set" | "delete" | "decode";
    owner: "raft" | "object" | "reply" | "local";
    target: string;
    /** The name of the constant that is assigned. A line has it after the target and ` = `. */
    constant?: string;
    value: Value;
    indices: readonly Value[];
  };
  /**
   * The result of one operand of a condition. Its statement ends at `lastLine`, which is 0 in a
   * `return`. `operands` are the values that it compared.
   */
  test: { isTrue: boolean; text: string; lastLine: number; operands: readonly Value[] };
  /** A branch ends with return, break, continue or goto. */
  leave: unknown;
  /** The goroutine blocks, other than in `time.Sleep` or in an RPC. */
  wait: unknown;
  /** The next statement builds a struct literal (`make`) or starts the goroutine `child` (`go`). */
  make: unknown;
  go: { child: number };
  /**
   * Marks that the run was so long that earlier control flow records and assignments to temporary
   * values were dropped. If `isTruncated` is set, only server boots and service assignments are
   * complete.
   */
  gap: { isTruncated: boolean };
  /** The tester checks these operations for linearizability. */
  history: { operations: Value };
  /** A panic begins. The goroutine may recover from it. */
  panic: unknown;
  // The others are written only for a timeline; see hooks/timeline.go.
  /**
   * An object of a server has changed. The record of the statement that was reached follows, unless
   * the changes are those of the events before a window.
   */
  "+fields": { name: string; isAfterGap: boolean; patch: Patch };
  "+wrote": unknown;
  "+kill": unknown;
  /** This visit of a condition or a return repeats an earlier one, and is left out. */
  "+repeat": unknown;
  "+output": { text: string };
  /** The next statement sends to the channel `text`, or encodes that expression. */
  "+send": { text: string; value?: Value };
  "+encode": { text: string; value?: Value };
  /** A goroutine waits, or did so when a window began. `locks` says where it took its locks. */
  "+wait": { reason: string; waitedNs: number; sinceEvent: number; locks: readonly GoFrame[] };
  "+woken": unknown;
  /**
   * A step of the user's code, in the call with the number `frame`; see steps.go. It has callers
   * and a `site` only the first time that `address` occurs. The address 0 marks a cut.
   */
  "+step": {
    frame: number;
    outerFrame: number;
    address: number;
    receiver: ObjectName | null;
    site: StepSite | null;
    values: readonly Value[];
  };
  // The others are written only outside a lab; see object_notes.go.
  /**
   * An object has been read: for the `first` time, after events whose writes were `skipped`, after
   * the statement whose record follows has `written` it or a struct in it (`alias`), or at another
   * moment, so that it has changed `earlier`.
   */
  "+object": {
    object: ObjectName;
    cause: "first" | "skipped" | "written" | "alias" | "earlier";
    patch: Patch;
  };
  "+set": { object: ObjectName | null; site: WriteSite; values: readonly Value[] };
  /** Further writes or conditions of this event are left out. */
  "+cut": unknown;
  /** A node of a Raft is used for the first time. */
  "+node": { object: ObjectName };
  /** The process has ended. Only the native engine writes this. */
  "+exit": unknown;
  /** A test logs a message, or fails. */
  "+log": { text: string };
  "+fail": { test: string };
  /** A stall or a slow line begins. */
  "+delay": { delayNs: number };
  /** A timer is set that will be late. */
  "+lateTimer": { delayNs: number };
  /** A process takes a branch for the first time. A condition has a result. */
  "+branch": { site: BranchSite; isTrue?: boolean };
}

export type Kind = keyof Fields;

/**
 * The field name for each value in a line, in order. A `...` prefix collects the remaining values.
 */
const fieldNames: { readonly [Each in Kind]: readonly string[] } = {
  boot: ["persister"],
  call: ["call", "method", "message", "end"],
  handle: ["call", "message"],
  answer: ["call", "message"],
  return: ["call", "hasReply", "message"],
  begin: ["method", "...args"],
  end: ["...results"],
  start: ["message", "index", "term", "isLeader"],
  offer: ["message"],
  apply: ["message"],
  snapshot: ["index"],
  save: ["snapshot"],
  load: [],
  set: ["operation", "owner", "target", "value", "...indices"],
  test: ["text", "lastLine", "...operands"],
  leave: [],
  make: [],
  wait: [],
  go: ["child"],
  gap: ["isTruncated"],
  history: ["operations"],
  panic: [],
  "+fields": ["name", "isAfterGap", "patch"],
  "+wrote": [],
  "+kill": [],
  "+repeat": [],
  "+output": ["text"],
  "+send": ["text", "value"],
  "+encode": ["text", "value"],
  "+wait": ["reason", "waitedNs", "sinceEvent", "...locks"],
  "+woken": [],
  "+step": ["frame", "outerFrame", "address", "receiver", "site", "...values"],
  "+object": ["object", "cause", "patch"],
  "+set": ["object", "site", "...values"],
  "+cut": [],
  "+node": ["object"],
  "+exit": [],
  "+log": ["text"],
  "+fail": ["test"],
  "+delay": ["delayNs"],
  "+lateTimer": ["delayNs"],
  "+branch": ["site", "isTrue"],
};

export type ExecutionRecord<Kinds extends Kind = Kind> = {
  [Each in Kinds]: Readonly<Fields[Each]> & {
    readonly kind: Each;
    /** The record's index among all records. */
    readonly position: number;
    /** The number of the latest event of the trace. */
    readonly event: number;
    readonly atMs: number;
    readonly process: number;
    /** The goroutine's id within its process. */
    readonly goroutine: number;
    /** Null for clerks and the tester. */
    readonly server: ServerLabel | null;
    /** The top of the stack, innermost first. Records with equal stacks share the array. */
    readonly callers: readonly GoFrame[];
  };
}[Kinds];

type StackEntry =
  | number
  | [address: number, ...frames: [name: string, file: string, line: number][]];
type Line = [string, number, number, EncodedLabel | null, StackEntry[], ...Value[]];

export function parseRecords(notes: Uint8Array = new Uint8Array()): readonly ExecutionRecord[] {
  const parse = recordParser();
  const bytes = Buffer.from(notes.buffer, notes.byteOffset, notes.length);
  const records: ExecutionRecord[] = [];
  // A process that is killed may leave half a line.
  for (let start = 0, end = bytes.indexOf(10); end !== -1; end = bytes.indexOf(10, start)) {
    const line = bytes.toString("utf8", start, end);
    const [space, jsonStart] = [line.indexOf(" "), line.indexOf("[")];
    const [event, atMs] = [Number(line.slice(0, space)), Number(line.slice(space, jsonStart))];
    records.push(parse(line.slice(jsonStart), { position: records.length, event, atMs }));
    start = end + 1;
  }
  return records;
}

type Moment = Pick<ExecutionRecord, "position" | "event" | "atMs">;

/** The kind, process and goroutine, then the server and a stack of known addresses. */
const usualHead = /^\["([^"]+)",(\d+),(\d+),((?:null|\[[^\]]*\]),\[[\d,]*\]),?/;

type Source = Pick<ExecutionRecord, "server" | "callers">;

/** Returns a function that parses the records of one run, in their order. */
export function recordParser(): (json: string, moment: Moment) => ExecutionRecord {
  const framesByAddress = new Map<string, readonly GoFrame[]>();
  /** Cached by process and by their JSON, because parsing them would take most of the time. */
  const sources: Map<string, Source>[] = [];
  const callersOf = (process: number, places: readonly StackEntry[]): readonly GoFrame[] => {
    for (const place of places) {
      if (typeof place === "number") continue;
      const [address, ...inlined] = place;
      const frames = inlined.map(([name, file, line]) => ({ name, file, line }));
      framesByAddress.set(`${process} ${address}`, frames);
    }
    const addresses = places.map((place) => (typeof place === "number" ? place : place[0]));
    const key = `${process}: ${addresses}`;
    if (!framesByAddress.has(key))
      framesByAddress.set(
        key,
        addresses.flatMap((address) => framesByAddress.get(`${process} ${address}`) ?? []),
      );
    return framesByAddress.get(key)!;
  };
  return (line, moment) => {
    // After the JSON come the microseconds that have passed only under testing/synctest.
    const end = line.lastIndexOf("]") + 1;
    const [json, bubbleUs] = [line.slice(0, end), Number(line.slice(end))];
    if (bubbleUs > 0) moment = { ...moment, atMs: moment.atMs + bubbleUs / 1000 };
    const head = usualHead.exec(json);
    const known = head && sources[Number(head[2])]?.get(head[4]!);
    if (known) {
      const values = JSON.parse(`[${json.slice(head[0].length)}`);
      return recordOf(head[1]!, Number(head[2]), Number(head[3]), known, values, moment);
    }
    const [tag, process, goroutine, label, places, ...values] = JSON.parse(json) as Line;
    const source = { server: label && decodeLabel(label), callers: callersOf(process, places) };
    sources[process] ??= new Map();
    if (head) sources[process].set(head[4]!, source);
    return recordOf(tag, process, goroutine, source, values, moment);
  };
}

const namesByKind = new Map(
  Object.entries(fieldNames).map(([kind, all]) => {
    const rest = all.find((name) => name.startsWith("..."));
    return [kind, { names: all.filter((name) => name !== rest), rest: rest?.slice(3) }];
  }),
);

function recordOf(
  tag: string,
  process: number,
  goroutine: number,
  { server, callers }: Source,
  values: readonly Value[],
  { position, event, atMs }: Moment,
): ExecutionRecord {
  const kind = tag === "true" || tag === "false" ? "test" : tag;
  const common = { kind, position, event, atMs, process, goroutine, server, callers };
  const record: Record<string, unknown> = common;
  if (kind === "test") record.isTrue = tag === "true";
  const { names, rest } = namesByKind.get(kind)!;
  for (let i = 0; i < names.length; i++) record[names[i]!] = values[i];
  if (rest !== undefined) record[rest] = values.slice(names.length);
  const assigned = kind === "set" && /^(.*) = ([^ "]+)$/.exec(record.target as string);
  if (assigned) [, record.target, record.constant] = assigned;
  return record as ExecutionRecord;
}

/** The labs' codec uses panics to leave its own functions, and recovers from them. */
export function isPanicOfTestedCode({ kind, callers }: ExecutionRecord): boolean {
  if (kind !== "panic") return false;
  const origin = callers.find(({ name }) => !name.startsWith("runtime."));
  return !origin?.file.includes("zz_raft_stress_codec");
}
