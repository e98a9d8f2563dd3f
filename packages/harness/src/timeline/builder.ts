// Collects the entries of a timeline within a bounded amount of memory.
import { TESTER } from "../sim/sim-event.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { keysOf, type Query, select } from "./queries.ts";
import type { Timeline, TimelineEntry } from "./timeline.ts";
import {
  bareKey,
  type Change,
  changesOf,
  formatPath,
  formatValue,
  type Parts,
  type Value,
  valueAt,
} from "./values.ts";

/** When and where something happened. */
export type Origin = Omit<TimelineEntry, "topic" | "text">;

/** One target of the statement after which the fields of a server were read. */
export interface Write {
  readonly target?: string | undefined;
  /** Describes it, such as `rf.log = <3 elements>`. */
  readonly text?: string | undefined;
  /** The name of the constant that it assigns. */
  readonly constant?: string | undefined;
}

/** Two successive readings of one of a server's objects. */
export interface Reading {
  readonly name: string;
  readonly old: Value | undefined;
  readonly value: Value;
}

/** In characters of JSON. It takes about three times as many bytes of memory. */
const defaultMaxSize = 300e6;
export const sizeOf = ({ text, changes, detail }: TimelineEntry): number =>
  (detail ? 280 : 130) + text.length * (changes ? 3 : 1);
const maxCallers = 2;
const maxSharedTexts = 100_000;

export class TimelineBuilder {
  entries: TimelineEntry[] = [];
  hasGroups = false;
  readonly #stacks = new Map<string, number>();
  readonly #texts = new Map<string, string>();
  readonly #query: Query;
  readonly #maxSize: number;
  #size = 0;
  #isThinned = false;
  #cutAt: number | undefined;

  /** If the run is too long, only its end, its state and what `query` selects are kept. */
  constructor(query: Query, maxSize = defaultMaxSize) {
    this.#query = query;
    this.#maxSize = maxSize;
  }

  stackOf(places: readonly string[]): number | undefined {
    if (places.length === 0) return undefined;
    const key = [...new Set(places)].slice(0, 1 + maxCallers).join("\n");
    if (!this.#stacks.has(key)) this.#stacks.set(key, this.#stacks.size);
    return this.#stacks.get(key);
  }

  /** Returns the copy that is kept. */
  add(given: TimelineEntry): TimelineEntry {
    // Objects of one shape, and shared texts, take much less memory.
    const { event, atMs, server, group, goroutine, stack, record, topic, target, changes } = given;
    if (this.#texts.size > maxSharedTexts) this.#texts.clear();
    const text = this.#texts.get(given.text) ?? given.text;
    this.#texts.set(text, text);
    const entry = {
      event,
      atMs,
      server,
      group,
      goroutine,
      stack,
      record,
      topic,
      text,
      target,
      changes,
      detail: given.detail!,
    };
    if (this.#cutAt !== undefined) return entry;
    this.entries.push(entry);
    this.#size += sizeOf(entry);
    if (this.#size > this.#maxSize) this.#thin();
    return entry;
  }

  /**
   * Adds an entry for each field that has changed, and for each write that has changed nothing. A
   * change that none of `writes` can have made gets no line.
   */
  addWrites(origin: Origin, readings: readonly Reading[], ...writes: readonly Write[]): void {
    const left = new Set(writes);
    const add = ({ target, constant }: Write, text: string, changes?: readonly Change[]) =>
      this.add({
        ...origin,
        topic: "SETS",
        text: constant ? `${text} // ${constant}` : text,
        target,
        changes,
      });
    for (const { name, old, value } of readings)
      for (const field of Object.keys({ ...(old as Parts), ...(value as Parts) })) {
        const changes = changesOf(valueAt(old, [field]), valueAt(value, [field]), [name, field]);
        if (changes.length === 0) continue;
        const write = writes.find((each) => mayHaveMade(each, changes));
        const [receiver = name, first] = namesIn(write ?? {});
        const root = first === bareKey(field) ? receiver : name;
        const text = changes.map((change) => changeText(change, root, old)).join("; ");
        if (write === undefined) {
          const { event, atMs, server, group } = origin;
          const remark = old === undefined ? "after its start" : "by a line that is not recorded";
          this.add({
            event,
            atMs,
            server,
            group,
            topic: "SETS",
            text: `${text}, ${remark}`,
            changes,
          });
          continue;
        }
        for (const each of writes)
          if (text.includes(`${each.target} = `) || text.startsWith(each.text ?? ""))
            left.delete(each);
        add(write, left.delete(write) ? `${write.text}: ${text}` : text, changes);
      }
    for (const write of left) if (write.text !== undefined) add(write, write.text);
  }

  /** `failure` is the reason why the run has failed. */
  addEnd(moment: Pick<Origin, "event" | "atMs">, failure: string | undefined): void {
    const [topic, text] = failure ? ["FAIL", failure.split("\n")[0]!] : ["TEST", "the test passes"];
    this.add({ ...moment, server: TESTER, topic, text });
  }

  #thin(): void {
    const { entries } = this;
    const isSelective = Object.values(this.#query).some((condition) => condition !== undefined);
    const wanted = new Set(isSelective ? select(this.result(), this.#query) : []);
    // report.html needs the first election, and much more around an event than a query selects.
    const centre = entries.findIndex(({ event }) => event >= (this.#query.around ?? 0));
    const isNear = (i: number) => Math.min(i, Math.abs(i - centre)) < entries.length / 100;
    this.entries = entries.filter(
      (entry, i) =>
        i >= 0.9 * entries.length ||
        isNear(i) ||
        entry.changes ||
        entry.topic === "TEST" ||
        wanted.has(entry),
    );
    this.#isThinned = true;
    this.#size = this.entries.reduce((sum, entry) => sum + sizeOf(entry), 0);
    if (this.#size > 0.9 * this.#maxSize) this.#cutAt = entries.at(-1)!.event - 1;
  }

  result(): Timeline {
    const { entries, hasGroups } = this;
    const stacks = Array.from(this.#stacks.keys(), (key) => key.split("\n"));
    return { entries, stacks, hasGroups, isThinned: this.#isThinned, cutAt: this.#cutAt };
  }
}

const namesIn = ({ target = "" }: Write) => keysOf(target.replaceAll(/\[.*?\]/g, ""));

/** A target that names no field, such as a local variable, may be an alias of any. */
function mayHaveMade(write: Write, changes: readonly Change[]): boolean {
  const [, ...fields] = namesIn(write);
  const isNamed = ({ path }: Change) => path.some((key) => fields.includes(bareKey(key)));
  return fields.length === 0 || changes.some(isNamed);
}

/** An old value is only a reminder. Its own entry has all of it. */
const maxOldLength = 40;

function changeText({ path, value, length }: Change, root: string, old: Value | undefined): string {
  const [name, before] = [formatPath([root, ...path.slice(1)]), valueAt(old, path.slice(1))];
  if (length !== undefined)
    return `${name} cut from ${(before as readonly Value[]).length} to ${length} elements`;
  const text = value === undefined ? `delete ${name}` : `${name} = ${formatValue(value)}`;
  if (before === undefined) return text;
  return `${text} (was ${changedPart(formatValue(before), formatValue(value ?? null))})`;
}

/** Shortens an old value to the part around its first difference from the new one. */
function changedPart(old: string, current: string): string {
  let start = 0;
  while (start < old.length && old[start] === current[start]) start++;
  start = Math.max(0, Math.min(start - maxOldLength / 4, old.length - maxOldLength));
  const end = start + maxOldLength;
  return `${start > 0 ? "..." : ""}${old.slice(start, end)}${end < old.length ? "..." : ""}`;
}

/** Makes fields of the states in a trace, for servers whose own fields are not observed. */
export function withReportedState(
  entries: readonly TraceEntry[],
  hidden: readonly string[] = [],
): TimelineEntry[] {
  const latest = new Map<number, Parts>();
  return entries.flatMap((entry): TimelineEntry | TimelineEntry[] => {
    const { detail, server, event, atMs } = entry;
    if (detail?.kind === "crash") {
      const lost = { event, atMs, topic: "KILL", text: "loses its state", changes: [{ path: [] }] };
      const known = detail.servers.filter((each) => latest.delete(each));
      return [entry, ...known.map((each) => ({ ...lost, server: each }))];
    }
    if (detail?.kind !== "state") return entry;
    const omitted = ["kind", "terms", "commands", ...hidden];
    const fields = Object.entries({ ...detail, votedFor: detail.votedFor ?? null });
    const state = Object.fromEntries(fields.filter(([name]) => !omitted.includes(name))) as Parts;
    const changes = changesOf(latest.get(server) ?? {}, state, ["raft"]);
    latest.set(server, state);
    return { ...entry, changes };
  });
}
