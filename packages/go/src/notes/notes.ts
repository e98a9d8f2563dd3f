// Reads what runtime/library/runtime/notes_linux.go writes for the hooks of hooks/notes.go.

/**
 * A value of Go. A struct is an object with its fields. Other objects are `{"#int": digits}`,
 * `{"#length": n}` for a list that is left out, and `{"#map": pairs}`.
 */
export type Value = null | boolean | number | string | readonly Value[] | Struct;
export interface Struct {
  readonly [field: string]: Value;
}

export interface Frame {
  /** For example `example.org/lab/raft.(*Raft).Start`. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

/** The package of a server's constructor, its group or 0, its number, and whether it is killed. */
export type ServerLabel = readonly [kind: string, group: number, me: number, isKilled: boolean];

/** `lastLine`: where its statement ends, or 0 in a `return`. Compared integers follow. */
type Condition = [text: string, lastLine: number, left?: Value, right?: Value];

/** The values of each kind of note. */
interface Values {
  /** A constructor begins. */
  boot: [persister: Struct | null];
  /** The stages of an RPC. The caller's goroutine notes the first and the last. */
  call: [method: string, args: Value];
  handle: [method: string, args: Value, isOfRaft: boolean];
  answer: [method: string, reply: Value];
  return: [method: string, hasReply: boolean, reply: Value];
  /** `Start` returns. */
  start: [command: Value, index: number, term: number, leads: boolean];
  /** A service receives an ApplyMsg. */
  apply: [message: Struct];
  /** A service calls `Snapshot`. */
  snapshot: [index: number];
  save: [snapshot: Struct];
  /** Raft is about to send an ApplyMsg. */
  offer: [message: Struct];
  /**
   * A field is assigned, or an element of it. `indices` belong in the empty brackets of `target`.
   * `value` is null if it is not known.
   */
  set: [
    how: "set" | "delete" | "decode",
    owner: "raft" | "object" | "reply" | "local",
    target: string,
    value: Value,
    ...indices: Value[],
  ];
  /** A part of a condition has this result. */
  true: Condition;
  false: Condition;
  /** A branch ends with return, break, continue or goto. */
  leave: [];
  /**
   * The run is so long that earlier notes lack paths and assignments that do not last. If it
   * `isCut`, only the starts of servers and the assignments of services are complete.
   */
  gap: [isCut: boolean];
  /** The tester checks these operations for linearizability. */
  history: [operations: Value];
}

export type Note<Kind extends keyof Values = keyof Values> = {
  [Each in Kind]: {
    readonly kind: Each;
    /** Its position among all notes. */
    readonly position: number;
    /** The number of the latest event of the trace. */
    readonly event: number;
    readonly atMs: number;
    /** `PROCESS.GOROUTINE`. */
    readonly goroutine: string;
    /** Null for clerks and the tester. */
    readonly server: ServerLabel | null;
    /** The last calls, the innermost first. */
    readonly callers: readonly Frame[];
    readonly values: Readonly<Values[Each]>;
  };
}[Kind];

type Place = number | [address: number, ...frames: [name: string, file: string, line: number][]];
type Line = [string, number, number, ServerLabel | null, Place[], ...Value[]];

export function parseNotes(text: string): readonly Note[] {
  const described: Map<number, readonly Frame[]>[] = [];
  // A process that is killed may leave half a line.
  const lines = text.split("\n").slice(0, -1);
  return lines.map((line, position) => {
    const at = line.indexOf("[");
    const [event, atMs] = line.slice(0, at).split(" ").map(Number);
    const [kind, process, id, server, places, ...values] = JSON.parse(line.slice(at)) as Line;
    described[process] ??= new Map();
    const known = described[process];
    const callers = places.flatMap((place) => {
      if (typeof place === "number") return known.get(place) ?? [];
      const [address, ...inlined] = place;
      const frames = inlined.map(([name, file, line]) => ({ name, file, line }));
      known.set(address, frames);
      return frames;
    });
    const goroutine = `${process}.${id}`;
    return { kind, position, event, atMs, goroutine, server, callers, values } as unknown as Note;
  });
}
