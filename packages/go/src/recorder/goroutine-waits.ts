// Follows where goroutines wait.

import type { GoFrame } from "@raft-stress/go-output";
import { shownPath } from "@raft-stress/results";
import { endless, type GoroutineWait, type Origin } from "@raft-stress/timeline";
import type { UserFrames } from "./origins.ts";
import type { ExecutionRecord } from "./records.ts";

const placeOf = ({ file, line }: GoFrame) => `${shownPath(file)}:${line}`;

export class GoroutineWaits {
  readonly all: GoroutineWait[] = [];
  /** By process and goroutine. */
  readonly #open = new Map<string, GoroutineWait & { until: number }>();
  readonly #userFrames: UserFrames;

  constructor(userFrames: UserFrames) {
    this.#userFrames = userFrames;
  }

  take(record: ExecutionRecord<"+wait" | "+woken">, origin: Origin): void {
    const { event, atMs, server, group, goroutine, isKilled } = origin;
    const key = `${record.process} ${goroutine}`;
    this.#end(key, event);
    const [own, ...callers] = this.#userFrames(record.callers);
    if (record.kind === "+woken" || isKilled || own === undefined) return;
    const wait = {
      ...{ server, group, goroutine, from: event, until: endless },
      function: own.name.replace(/^.*\/[^.]*\.|^\w+\./, "").replace(/^\(.*?\)\./, ""),
      place: placeOf(own),
      callers: callers.map(placeOf).filter((place) => place !== placeOf(own)),
      reason: reasonOf(record),
      sinceMs: Math.max(Math.round(atMs * 1e3 - record.waitedNs / 1e3) / 1e3, 0),
      sinceEvent: record.sinceEvent || undefined,
      locks: this.#userFrames(record.locks).map(placeOf),
    };
    this.all.push(wait);
    this.#open.set(key, wait);
  }

  /** Ends all waits of a server. */
  forget({ event, server, group }: Origin): void {
    for (const [key, wait] of this.#open)
      if (wait.server === server && wait.group === group) this.#end(key, event);
  }

  #end(key: string, event: number): void {
    const wait = this.#open.get(key);
    if (wait !== undefined) wait.until = event;
    this.#open.delete(key);
  }
}

/** labrpc, t.Run and the simulated sockets wait on channels that are not the user's. */
function reasonOf({ reason, callers }: ExecutionRecord<"+wait">): string {
  if (callers.some(({ name }) => name.endsWith(".(*ClientEnd).Call"))) return "RPC";
  const waiter = callers.find(({ name }) => !name.startsWith("runtime."));
  if (reason === "chan receive" && waiter?.name === "testing.(*T).Run") return "t.Run";
  return reason === "select" && waiter?.name.startsWith("net.") ? "IO wait" : reason;
}
