// Finds the server and the lines to which a timeline attributes a record.
import { testerEntry } from "@raft-stress/harness/explain";
import { shownPath } from "@raft-stress/harness/results";
import type { Origin, TimelineBuilder } from "@raft-stress/harness/timeline";
import { moduleFrames, ownFrames } from "../verdict/frames.ts";
import type { ExecutionRecord, GoFrame, ServerLabel } from "./records.ts";

const logger = /(?:print|debug|\.d?log|\.info|\.warn|\.trace)(?:f|ln)?$/i;

export class Origins {
  readonly #builder: TimelineBuilder;
  /** By goroutine, the server on which it has last called `Kill`. */
  readonly #killed = new Map<number, ExecutionRecord["server"]>();
  readonly #stacks = new Map<readonly GoFrame[], number | undefined>();

  constructor(builder: TimelineBuilder) {
    this.#builder = builder;
  }

  of(record: ExecutionRecord): Origin {
    return originOf(record, this.#serverOf(record), this.#stackOf(record));
  }

  /** A step has no stack that would show whether it is within `Kill`. */
  ofStep(record: ExecutionRecord<"+step">, isInKill: boolean): Origin {
    const killed = isInKill ? this.#killed.get(record.goroutine) : undefined;
    return originOf(record, record.server ?? killed ?? null);
  }

  /** The test's goroutine keeps its label within `Kill`, so that a deadlock there is reported. */
  #serverOf({ kind, server, goroutine, callers }: ExecutionRecord): ExecutionRecord["server"] {
    if (kind === "+kill" && server) this.#killed.set(goroutine, { ...server, isKilled: true });
    const killed = !server && this.#killed.get(goroutine);
    return killed && callers.some(({ name }) => name.endsWith(".Kill")) ? killed : server;
  }

  #stackOf({ kind, callers }: ExecutionRecord): number | undefined {
    if (!this.#stacks.has(callers)) {
      const own = ownFrames(callers);
      const frames = own.length > 0 || kind !== "+output" ? own : moduleFrames(callers);
      // The caller of a function such as DPrintf is the line that matters.
      const first = kind === "+output" ? frames.findIndex(({ name }) => !logger.test(name)) : 0;
      const places = frames
        .slice(Math.max(first, 0))
        .map((it) => `${shownPath(it.file)}:${it.line}`);
      this.#stacks.set(callers, this.#builder.stackOf(places));
    }
    return this.#stacks.get(callers);
  }
}

export function originOf(
  record: ExecutionRecord,
  server: ServerLabel | null,
  stack?: number,
): Origin {
  const { event, atMs, goroutine, position } = record;
  return {
    event,
    atMs,
    server: server?.me ?? testerEntry,
    group: server ? String(server.group || server.kind) : undefined,
    goroutine,
    stack,
    record: position + 1,
    isKilled: server?.isKilled || undefined,
  };
}
