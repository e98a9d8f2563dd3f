// The notes of a failed run, with what belongs together: a goroutine, a server, an RPC.

import { ownFrames } from "../../../verdict/frames.ts";
import { Code, type Site } from "../../notes/code.ts";
import type { Frame, Kind, Note, ServerLabel } from "../../notes/notes.ts";
import { addTo, isEqual } from "./values.ts";

export interface Rpc {
  readonly call: Note<"call">;
  handle?: Note<"handle">;
  answer?: Note<"answer">;
  return?: Note<"return">;
}

/** A goroutine's work for one message has fewer notes. */
const mostNear = 500;

export class Story {
  readonly notes: readonly Note[];
  readonly code: Code;
  /** Whether only the end of the run is known, apart from some assignments. */
  readonly isCut: boolean;
  readonly hasGroups: boolean;
  /** The time of the failure. All goroutines may have waited since the last note. */
  readonly endMs: number;
  /** The group that the first sentence names, so that the others need not. */
  namedGroup: string | undefined;
  /** The position from which the notes have all conditions. */
  readonly detailsFrom: number;
  readonly #lists = new Map<string, Note[]>();
  readonly #parents = new Map<string, Note<"go">>();
  readonly #rpcs = new Map<Note, Rpc>();

  /** `others`: servers that are known from elsewhere. */
  constructor(notes: readonly Note[], others: readonly ServerLabel[], endMs = 0) {
    const gap = notes.find((note) => note.kind === "gap");
    this.isCut = gap?.isCut ?? false;
    this.detailsFrom = gap?.position ?? 0;
    // What a killed server does has no effects.
    // Messages before a cut would seem to have had no consequences.
    const isKept = ({ kind, position }: Note) =>
      !this.isCut || position >= this.detailsFrom || ["boot", "set", "code"].includes(kind);
    this.notes = notes.filter((note) => !note.server?.[3] && isKept(note));
    for (const note of this.notes) {
      for (const key of [note.kind, goroutineOf(note), idOf(note.server)])
        addTo(this.#lists, key, note);
      if (note.kind === "go") this.#parents.set(`${note.process}.${note.child}`, note);
    }
    this.endMs = Math.max(endMs, this.notes.at(-1)?.atMs ?? 0);
    this.code = new Code(this.all("code"));
    const labels = this.all("boot").flatMap(({ server }) => (server ? [server] : []));
    this.hasGroups = new Set([...labels, ...others].map(groupOf)).size > 1;
    this.#joinRpcs();
  }

  #joinRpcs(): void {
    const byNumber = new Map<number, Rpc>();
    const waiting = new Set<Rpc>();
    const handled = new Map<string, Rpc | undefined>();
    for (const note of this.notes) {
      if (!("call" in note)) continue;
      if (note.kind === "call")
        waiting.add(byNumber.set(note.call, { call: note }).get(note.call)!);
      let rpc = byNumber.get(note.call);
      // The tester of 2026 passes the request of a clerk to a process without its number.
      if (note.kind === "handle" && note.call === 0)
        rpc = [...waiting].findLast(({ call }) => isEqual(call.message, note.message));
      if (note.kind === "handle") handled.set(goroutineOf(note), rpc);
      if (note.kind === "answer") rpc = handled.get(goroutineOf(note));
      if (rpc === undefined) continue;
      if (note.kind !== "call") waiting.delete(Object.assign(rpc, { [note.kind]: note }));
      this.#rpcs.set(note, rpc);
    }
  }

  all<Each extends Kind>(kind: Each): readonly Note<Each>[] {
    return (this.#lists.get(kind) ?? []) as unknown as readonly Note<Each>[];
  }

  /** Returns the notes of all instances of a server, or those of the clerks and the tester. */
  of(server: ServerLabel | null): readonly Note[] {
    return this.#lists.get(idOf(server)) ?? [];
  }

  /** Returns the last note of a server that has one of these kinds. */
  last<Each extends Kind>(server: ServerLabel | null, ...kinds: Each[]): Note<Each> | undefined {
    const found = this.of(server).findLast(({ kind }) => kinds.includes(kind as Each));
    return found as Note<Each> | undefined;
  }

  ofGoroutine(like: Pick<Note, "process" | "goroutine">): readonly Note[] {
    return this.#lists.get(goroutineOf(like)) ?? [];
  }

  rpcOf(note: Note | undefined): Rpc | undefined {
    return note && this.#rpcs.get(note);
  }

  /** Returns the go statement that has started the goroutine of a note. */
  startOf(note: Note): Note<"go"> | undefined {
    return this.#parents.get(goroutineOf(note));
  }

  /** Returns the notes of a goroutine before one, then those of its creator; the latest first. */
  *before(note: Note): Generator<Note> {
    let count = 0;
    for (let from: Note | undefined = note; from; from = this.startOf(from)) {
      if (from !== note) yield from;
      const own = this.ofGoroutine(from);
      for (let at = countBefore(own, from) - 1; at >= 0 && count++ < mostNear; at--) yield own[at]!;
      if (count >= mostNear || own[0]?.kind === "handle") return;
    }
  }

  /** Returns the notes `before` one, up to the message that its goroutine has received last. */
  wayTo(note: Note): readonly Note[] {
    const way: Note[] = [];
    for (const each of this.before(note)) {
      way.push(each);
      if (isReceipt(each)) break;
    }
    return way;
  }

  /** Returns what the goroutine of a note did after it, until it received its next message. */
  wayFrom(note: Note): readonly Note[] {
    const own = this.ofGoroutine(note);
    const at = countBefore(own, note) + 1;
    const after = own.slice(at, at + mostNear);
    const end = after.findIndex(isReceipt);
    return end === -1 ? after : after.slice(0, end);
  }

  /** Reports whether `wayFrom` a note has all that its goroutine has done, or all that lasts. */
  isWhole(note: Note, part: "all" | "lasting" = "all"): boolean {
    const isKept = note.position >= this.detailsFrom || (part === "lasting" && !this.isCut);
    return isKept && this.wayFrom(note).length < mostNear;
  }

  /** Returns the message that a goroutine was dealing with, or the start of its server. */
  occasionOf(note: Note): Receipt | undefined {
    const last = this.wayTo(note).at(-1);
    if (last === undefined || !isReceipt(last) || last.goroutine !== note.goroutine)
      return undefined;
    if (last.kind === "boot" && !isSame(last.server, note.server)) return undefined;
    // A goroutine with a loop goes on to other work.
    return last.kind === "handle" || note.atMs - last.atMs <= 10 ? last : undefined;
  }

  siteOf(note: Note<"set" | "test">): Site | undefined {
    return this.code.withText(frameOf(note), note.kind === "set" ? note.target : note.text);
  }

  /** Returns `S1`, or `S1 of group 100` if the test has several. */
  name(server: ServerLabel | null): string {
    if (server === null) return "a clerk";
    const isOpen = this.hasGroups && groupOf(server) !== this.namedGroup;
    return `S${server[2]}${isOpen ? ` of ${groupOf(server)}` : ""}`;
  }
}

export type Receipt = Note<"handle" | "return" | "apply" | "boot" | "begin">;

const receipts = new Set(["handle", "return", "apply", "boot", "begin"]);
export const isReceipt = (note: Note): note is Receipt => receipts.has(note.kind);

export const goroutineOf = ({ process, goroutine }: Pick<Note, "process" | "goroutine">): string =>
  `${process}.${goroutine}`;

/** A server is its group and its number. */
export const idOf = (server: ServerLabel | null): string =>
  server ? `${server[0]} ${server[1]} ${server[2]}` : "no server";

export const isSame = (a: ServerLabel | null, b: ServerLabel | null): boolean =>
  idOf(a) === idOf(b);

export function groupOf([kind, group]: ServerLabel): string {
  return group === 0 ? kind : `group ${group}`;
}

export const isOfRaft = ({ call, method }: Note<"call">): boolean =>
  call > 0 || method.startsWith("Raft.");

/** Reports whether a note is of a request that only a leader sends. */
export const isOfLeader = (note: Note): boolean =>
  note.kind === "call" && isOfRaft(note) && !/vote/i.test(note.method);

export const isInGroup = ({ server }: Note, like: ServerLabel | null): boolean =>
  !!server && !!like && groupOf(server) === groupOf(like);

export const methodOf = ({ call }: Rpc): string => call.method.split(".").at(-1)!;

/** Returns the number of notes in a list that come before one. */
export function countBefore(notes: readonly Note[], { position }: Pick<Note, "position">): number {
  let [low, high] = [0, notes.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (notes[middle]!.position < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

const ownOf = new WeakMap<readonly Frame[], readonly Frame[]>();

/** Returns the callers of a note in the user's own code, the innermost first. */
export function framesOf({ callers }: Note): readonly Frame[] {
  if (!ownOf.has(callers)) ownOf.set(callers, ownFrames(callers));
  return ownOf.get(callers)!;
}

export const frameOf = (note: Note): Frame | undefined => framesOf(note)[0];

/** Returns the first of some notes that is in the outermost function, and not in a helper of it. */
export function outermostOf(notes: readonly Note[]): Note | undefined {
  const depth = Math.min(...notes.filter(frameOf).map((note) => framesOf(note).length));
  return notes.find((note) => framesOf(note).length === depth);
}

/** Reports whether a note is of a statement in the package of Raft, not in that of a service. */
export const isInRaftPackage = (note: Note): boolean =>
  /(?:^|\/)raft1?[./]/.test(frameOf(note)?.name ?? "");
