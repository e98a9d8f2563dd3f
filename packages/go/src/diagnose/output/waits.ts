// Reads whom goroutines wait for. The virtual clock prints that below their stacks; see
// waits_linux.go in packages/go/runtime/library/runtime.
import type { Frame, ServerLabel } from "../../notes/notes.ts";
import { goroutinesIn } from "./processes.ts";
import { framesIn, topGoFrame } from "./stacks.ts";

export interface Goroutine {
  readonly id: number;
  /** As Go prints it, such as `chan send`. */
  readonly state: string;
  /** Its innermost function that is not Go's own. */
  readonly place: string | undefined;
  readonly frames: readonly Frame[];
  /** The function that has started it. */
  readonly creator: string;
  /** The server of a lab that it works for. */
  readonly server: ServerLabel | undefined;
  readonly waitedMs: number;
  /** The goroutine that has last used the other end of the channel that it waits for. */
  readonly partner: number | undefined;
  /**
   * The goroutines that have the lock that it waits for, each with the line at which it took it.
   */
  readonly holders: readonly { readonly id: number; readonly line: string }[];
}

/** Returns the goroutines in the stacks of one process. */
export function parseGoroutines(text: string): readonly Goroutine[] {
  return goroutinesIn(text).map((stack) => ({
    id: Number(/\d+/.exec(stack)![0]),
    state: /\[([^\],]+)/.exec(stack)?.[1] ?? "",
    place: topGoFrame(stack),
    frames: [...framesIn(stack)],
    creator: /^created by (\S+)/m.exec(stack)?.[1] ?? "",
    server:
      JSON.parse(/^server: (\["\w+",-?\d+,-?\d+,(?:true|false)\])$/m.exec(stack)?.[1] ?? "null") ??
      undefined,
    partner: Number(/^channel: last used by goroutine (\d+)$/m.exec(stack)?.[1]) || undefined,
    waitedMs: Number(/^waited: (\d+) ms$/m.exec(stack)?.[1] ?? 0),
    holders: [...stack.matchAll(/^lock: taken by goroutine (\d+) at .*?([^/]+:\d+)$/gm)].map(
      ([, id, line]) => ({ id: Number(id), line: line! }),
    ),
  }));
}

/**
 * Describes why a lock is not released that a goroutine has waited for since `leastMs`. It follows
 * the holders to the one that waits for something else, has ended, or closes a circle.
 */
export function lockDeadlock(all: readonly Goroutine[], leastMs: number): string | undefined {
  const chain = all
    .filter((each) => each.holders.length > 0 && each.waitedMs >= leastMs)
    .slice(0, 1);
  for (let last = chain[0]; last !== undefined; last = chain.at(-1)) {
    const { id, line } = holderOf(last);
    const holder = all.find((each) => each.id === id);
    if (holder === undefined)
      return `deadlock: a goroutine took a lock at ${line}, and ended without Unlock`;
    if (holder === last) return `deadlock: ${last.place} waits for a lock that it took at ${line}`;
    const { place, state, holders } = holder;
    if (holders.length === 0)
      return `deadlock: ${place} waits (${state}) with the lock that it took at ${line}`;
    if (chain.includes(holder)) {
      const circle = chain.slice(chain.indexOf(holder));
      const waits = circle.map(
        (each) => `${each.place} waits for the lock of ${holderOf(each).line}`,
      );
      return `deadlock: ${waits.toSorted().join(", and ")}`;
    }
    chain.push(holder);
  }
  return undefined;
}

/** A writer that waits for readers is among the holders itself. */
export function holderOf({ id, holders }: Goroutine) {
  return holders.find((holder) => holder.id !== id) ?? holders[0]!;
}
