import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { type Frame, isTesterFile, type Note, type ServerLabel } from "@raft-stress/go";
import type { Explanation } from "@raft-stress/harness/explain";
import { isAddedOrGo } from "../../output/go-stacks.ts";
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
  readonly #hasGroups: boolean;
  readonly #byKind = new Map<string, readonly Note[]>();

  /** `others`: servers that are known from elsewhere. */
  constructor(notes: readonly Note[], others: readonly ServerLabel[] = []) {
    // What a killed server does has no effects.
    this.notes = notes.filter(({ server }) => !server?.[3]);
    const labels = [
      ...this.all("boot").flatMap(({ server }) => (server ? [server] : [])),
      ...others,
    ];
    this.#hasGroups = new Set(labels.map(groupOf)).size > 1;
  }

  all<Kind extends Note["kind"]>(kind: Kind, server?: ServerLabel | null): readonly Note<Kind>[] {
    if (!this.#byKind.has(kind))
      this.#byKind.set(
        kind,
        this.notes.filter((note) => note.kind === kind),
      );
    return this.#byKind
      .get(kind)!
      .filter(
        (note) => server === undefined || isSame(note.server, server),
      ) as unknown as readonly Note<Kind>[];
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

  /** Says which message the goroutine of a note was dealing with; empty if none. */
  occasion(note: Note): string {
    const own = this.notes
      .slice(0, this.notes.indexOf(note) + 1)
      .filter(({ goroutine }) => goroutine === note.goroutine);
    const last = own.findLast(({ kind }) => ["handle", "answer", "call", "return"].includes(kind));
    if (last?.kind === "handle") return `in the handler of ${requestText(last)}`;
    const call = own.findLast((each) => each.kind === "call");
    // A goroutine with a loop goes on to other work.
    if (last?.kind !== "return" || !last.values[1] || !call || note.atMs - last.atMs > 10)
      return "";
    return `after the reply ${shown(last.values[2])} to ${requestText(call)}`;
  }

  /** Returns the requests to services, in order. */
  handlings(): readonly Handling[] {
    const all: Handling[] = [];
    const open = new Map<string, Handling>();
    const started = new Map<string, Handling[]>();
    const slot = ({ server }: Note, index: unknown) => `${server} ${index}`;
    // The command may be applied before Start has returned.
    const applied = new Map<string, Note<"apply">>();
    for (const note of this.notes) {
      const handling = open.get(note.goroutine);
      if (note.kind === "handle" && !isOfRaft(note)) {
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

/** Returns the frames in the user's own code, the innermost first. */
export function ownFrames(frames: readonly Frame[]): readonly Frame[] {
  return frames.filter(
    ({ name, file }) =>
      file.endsWith(".go") &&
      !isAddedOrGo(name) &&
      !isTesterFile(file) &&
      !/\/(?:pkg\/mod|vendor)\//.test(file) &&
      !/\.(?:defer|go)wrap/.test(name),
  );
}

const lineOf = ({ file, line }: Frame): string => `${basename(file)}:${line}`;

/** Returns `raft.go:12 (raft.(*Raft).ticker)`. */
export const frameText = (frame: Frame): string => `${lineOf(frame)} (${basename(frame.name)})`;

/** Returns the line of a note and that of its caller: helpers have many. */
export function placeOf(note: Note): string {
  const frames = ownFrames(note.callers.flat());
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
