import { readFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Explanation } from "@raft-stress/harness/explain";
import { isTesterFile } from "../../build/tester-files.ts";
import type { Frame, Note, ServerLabel } from "../../notes/notes.ts";
import { isAddedOrGo } from "../output/stacks.ts";
import { shown } from "./values.ts";

export type Step = Explanation["steps"][number];

/** What one kind of evidence adds to an explanation. */
export interface Findings {
  /** Replaces the message of the test. */
  readonly sentence?: string;
  readonly facts?: readonly string[];
  readonly steps?: readonly Step[];
  /** Replaces the place of a violation. */
  readonly place?: string;
}

/** A request at a server, and what became of it. */
export interface Handling {
  readonly request: Note<"handle">;
  /** Only if `Start` has accepted a command. */
  start?: Note<"start">;
  /** What that server has applied at the index of `start`. */
  applied?: Note<"apply">;
  answer?: Note<"answer">;
}

/** The notes of a failed run, and the ways to speak of them. */
export class Story {
  readonly notes: readonly Note[];
  /** Whether only the end of the run is known, apart from some assignments. */
  readonly isCut: boolean;
  readonly #hasGroups: boolean;
  readonly #byKind = new Map<string, readonly Note[]>();
  readonly #byGoroutine = new Map<string, Note[]>();
  readonly #raftFolder: string | undefined;
  #handlings: readonly Handling[] | undefined;

  /** `others`: servers that are known from elsewhere. */
  constructor(notes: readonly Note[], others: readonly ServerLabel[] = []) {
    const cutAt = notes.findIndex(({ kind, values }) => kind === "gap" && values[0]);
    this.isCut = cutAt !== -1;
    // What a killed server does has no effects.
    // Messages before a cut would seem to have had no consequences.
    this.notes = notes.filter(
      ({ server, kind, position }) =>
        !server?.[3] && (position >= cutAt || kind === "boot" || kind === "set"),
    );
    const labels = [
      ...this.all("boot").flatMap(({ server }) => (server ? [server] : [])),
      ...others,
    ];
    this.#hasGroups = new Set(labels.map(groupOf)).size > 1;
    const ofRaft = this.all("set").find(({ values }) => values[1] === "raft");
    this.#raftFolder = ofRaft && folderOf(ofRaft);
    for (const note of this.notes) {
      const own = this.#byGoroutine.get(note.goroutine);
      if (own) own.push(note);
      else this.#byGoroutine.set(note.goroutine, [note]);
    }
  }

  all<Kind extends Note["kind"]>(kind: Kind, server?: ServerLabel | null): readonly Note<Kind>[] {
    if (!this.#byKind.has(kind))
      this.#byKind.set(
        kind,
        this.notes.filter((note) => note.kind === kind),
      );
    const all = this.#byKind.get(kind) as unknown as readonly Note<Kind>[];
    return server === undefined ? all : all.filter((note) => isSame(note.server, server));
  }

  /** Returns `S1`, or `S1 of group 100` if the test has several. */
  name(server: ServerLabel | null): string {
    if (server === null) return "a clerk";
    return `S${server[2]}${this.#hasGroups ? ` of ${groupOf(server)}` : ""}`;
  }

  /** Returns the server with a number that has acted last. */
  numbered(me: number | undefined): ServerLabel | undefined {
    return this.notes.findLast(({ server }) => server && server[2] === me)?.server ?? undefined;
  }

  /** Returns a step whose text begins with the name of the note's server. */
  step(note: Note, did: string, hasPlace = false): Step {
    const { event, atMs, server } = note;
    const place = hasPlace ? placeOf(note) : undefined;
    return {
      event,
      atMs,
      text: `${this.name(server)} ${did}`,
      // The diagram has the lanes of one group.
      ...(server !== null && !this.#hasGroups && { server: server[2] }),
      ...(place && { place }),
    };
  }

  /** Reports whether the paths and all assignments around a note are known. */
  hasDetails({ position }: Note): boolean {
    return position > (this.all("gap")[0]?.position ?? -1);
  }

  /** Returns the other notes of a note's goroutine, before and after it. */
  around(note: Note): readonly [before: readonly Note[], after: readonly Note[]] {
    const own = this.#byGoroutine.get(note.goroutine) ?? [];
    const at = indexIn(own, note);
    return [own.slice(Math.max(0, at - mostNear), at), own.slice(at + 1, at + 1 + mostNear)];
  }

  /** Returns what the goroutine of a note did before it, since its last message. */
  wayTo(note: Note): readonly Note[] {
    const [before] = this.around(note);
    return before.slice(before.findLastIndex(isMessage) + 1);
  }

  /** Returns what the goroutine of a note did after it, until its next message. */
  wayFrom(note: Note): readonly Note[] {
    const [, after] = this.around(note);
    const end = after.findIndex(isMessage);
    const way = end === -1 ? after : after.slice(0, end);
    // A service calls Raft on its way.
    const isOfService = note.kind === "apply" || (note.kind === "handle" && !isOfRaft(note));
    return isOfService ? way.filter((each) => !this.isInRaft(each)) : way;
  }

  isInRaft(note: Note): boolean {
    return folderOf(note) === this.#raftFolder;
  }

  /** Says which message the goroutine of a note was dealing with; empty if none. */
  occasion(note: Note): string {
    const own = [...this.around(note)[0], note];
    const last = own.findLast(isMessage);
    if (last?.kind === "apply" && note.atMs - last.atMs <= 10)
      return indexOf(last) === undefined
        ? "for a snapshot"
        : `for the command with index ${indexOf(last)}`;
    if (last?.kind === "handle") return `in the handler of ${requestText(last)}`;
    const call = own.findLast((each) => each.kind === "call");
    // A goroutine with a loop goes on to other work.
    if (last?.kind !== "return" || !last.values[1] || !call || note.atMs - last.atMs > 10)
      return "";
    return `after the reply ${shown(last.values[2])} to ${requestText(call)}`;
  }

  /** Returns the requests to services, in order. */
  handlings(): readonly Handling[] {
    this.#handlings ??= this.#findHandlings();
    return this.#handlings;
  }

  #findHandlings(): readonly Handling[] {
    const all: Handling[] = [];
    const open = new Map<string, Handling>();
    const started = new Map<string, Handling[]>();
    const slot = ({ server }: Note, index: unknown) => `${server} ${index}`;
    // The command may be applied before Start has returned.
    const applied = new Map<string, Note<"apply">>();
    // The tester of 2026 has requests of its own, which no `Call` has sent.
    const calls = this.all("call").filter((call) => !isOfRaft(call));
    const methods = new Set(calls.map(({ values }) => values[0].split(".").at(-1)));
    for (const note of this.notes) {
      const handling = open.get(note.goroutine);
      if (note.kind === "handle" && !isOfRaft(note) && methods.has(note.values[0])) {
        all.push({ request: note });
        open.set(note.goroutine, all.at(-1)!);
      } else if (note.kind === "answer" && handling) {
        handling.answer = note;
        open.delete(note.goroutine);
      } else if (note.kind === "start" && handling && note.values[3]) {
        const key = slot(note, note.values[1]);
        const early = applied.get(key);
        handling.start = note;
        if (early && early.event > handling.request.event) handling.applied = early;
        else started.set(key, [...(started.get(key) ?? []), handling]);
      } else if (note.kind === "apply" && indexOf(note) !== undefined) {
        const key = slot(note, indexOf(note));
        for (const each of started.get(key) ?? []) each.applied = note;
        started.delete(key);
        applied.set(key, note);
      }
    }
    return all;
  }
}

const folderOf = (note: Note) => dirname(ownFrames(note.callers)[0]?.file ?? "");

/** The work for one message has fewer notes. */
const mostNear = 500;

const messageKinds = new Set(["call", "handle", "answer", "return", "apply"]);
const isMessage = ({ kind }: Note) => messageKinds.has(kind);

/** Finds a note in a list by bisection. */
function indexIn(notes: readonly Note[], { position }: Note): number {
  let [low, high] = [0, notes.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (notes[middle]!.position < position) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function groupOf([kind, group]: ServerLabel): string {
  return group === 0 ? kind : `group ${group}`;
}

export function isSame(a: ServerLabel | null, b: ServerLabel | null): boolean {
  return a?.[2] === b?.[2] && a?.[1] === b?.[1] && a?.[0] === b?.[0];
}

export function isOfRaft(note: Note<"call" | "handle">): boolean {
  return note.kind === "handle" ? note.values[2] : note.values[0].startsWith("Raft.");
}

export function requestText({ values: [method, args] }: Note<"call" | "handle">): string {
  return `${method.split(".").at(-1)} ${shown(args)}`;
}

/** Returns the index of an applied command; undefined for other messages. */
export function indexOf({ values: [message] }: Note<"apply">): number | undefined {
  const index = message.CommandIndex ?? message.Index;
  return message.CommandValid !== false && typeof index === "number" ? index : undefined;
}

/** Returns the last index of a snapshot that a service has made or received. */
export function snapshotIndexOf(note: Note): number | undefined {
  if (note.kind === "snapshot")
    return typeof note.values[0] === "number" ? note.values[0] : undefined;
  if (note.kind !== "apply" || note.values[0].SnapshotValid !== true) return undefined;
  return note.values[0].SnapshotIndex as number | undefined;
}

/** Notes share their frames, and a long run has millions. */
const judged = new WeakMap<Frame, boolean>();

function isOwn(frame: Frame): boolean {
  const { name, file } = frame;
  const own =
    judged.get(frame) ??
    (file.endsWith(".go") &&
      !isAddedOrGo(name) &&
      !isTesterFile(file) &&
      !/\/(?:pkg\/mod|vendor)\//.test(file) &&
      !/\.(?:defer|go)wrap/.test(name));
  judged.set(frame, own);
  return own;
}

/** Returns the frames in the user's own code, the innermost first. */
export const ownFrames = (frames: readonly Frame[]): readonly Frame[] => frames.filter(isOwn);

export const lineOf = ({ file, line }: Frame): string => `${basename(file)}:${line}`;

/** Returns `raft.go:12 (raft.(*Raft).ticker)`. */
export const frameText = (frame: Frame): string => `${lineOf(frame)} (${basename(frame.name)})`;

/** Returns the line of a note and that of its caller: helpers have many. */
export function placeOf(note: Note): string {
  const frames = ownFrames(note.callers);
  // Start notes its results when it returns.
  const first = note.kind === "start" ? 1 : 0;
  return frames
    .slice(first, first + 2)
    .map(lineOf)
    .join(", from ");
}

/** Returns the source of a frame's line and of some before it; empty if the file is gone. */
export function sourceOf({ file, line }: Frame, linesBefore = 0): string {
  try {
    const lines = readFileSync(file, "utf8").split("\n");
    return lines
      .slice(Math.max(0, line - 1 - linesBefore), line)
      .join("\n")
      .trim();
  } catch {
    return "";
  }
}

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(ms < 9950 ? 1 : 0)} s`;

/** Returns `a, b and c`, with each item once. */
export function listed(items: readonly (string | number)[]): string {
  const all = [...new Set(items)];
  const named = all.length > 5 ? [...all.slice(0, 4), `${all.length - 4} more`] : all;
  return [named.slice(0, -1).join(", "), named.at(-1)].filter((part) => part !== "").join(" and ");
}
