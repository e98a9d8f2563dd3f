// Finds the server and the lines to which a timeline attributes a record.

import type { GoFrame } from "@raft-stress/go-output";
import { moduleFrames } from "@raft-stress/go-output";
import { shownPath } from "@raft-stress/results";
import type { Actor, Origin, TimelineBuilder } from "@raft-stress/timeline";
import type { ExecutionRecord } from "./records.ts";

/** Selects the frames that a timeline shows. */
export type UserFrames = (frames: readonly GoFrame[]) => readonly GoFrame[];

export interface Attribution {
  readonly userFrames: UserFrames;
  /** A step has no stack, so `isInKill` says whether a method named Kill has led to it. */
  actorOf(record: ExecutionRecord, isInKill: boolean): Actor & Pick<Origin, "isKilled">;
}

const logger = /(?:print|debug|\.d?log|\.info|\.warn|\.trace)(?:f|ln)?$|\)\.Write$/i;

export class Origins {
  readonly #builder: TimelineBuilder;
  readonly #attribution: Attribution;
  readonly #stacks = new Map<readonly GoFrame[], number | undefined>();

  constructor(builder: TimelineBuilder, attribution: Attribution) {
    this.#builder = builder;
    this.#attribution = attribution;
  }

  of(record: ExecutionRecord): Origin {
    return this.#originOf(record, false, this.#stackOf(record));
  }

  withoutStack(record: ExecutionRecord, isInKill = false): Origin {
    return this.#originOf(record, isInKill, undefined);
  }

  #originOf(record: ExecutionRecord, isInKill: boolean, stack: number | undefined): Origin {
    const { event, atMs, goroutine, position } = record;
    const { server, group, isKilled } = this.#attribution.actorOf(record, isInKill);
    return { event, atMs, server, group, goroutine, stack, record: position + 1, isKilled };
  }

  #stackOf({ kind, callers }: ExecutionRecord): number | undefined {
    if (!this.#stacks.has(callers)) {
      const isPrint = kind === "+output" || kind === "+log";
      const own = this.#attribution.userFrames(callers);
      const frames = own.length > 0 || !isPrint ? own : moduleFrames(callers);
      // The caller of a function such as DPrintf is the line that matters.
      const first = isPrint ? frames.findIndex(({ name }) => !logger.test(name)) : 0;
      const places = frames
        .slice(Math.max(first, 0))
        .map((it) => `${shownPath(it.file)}:${it.line}`);
      this.#stacks.set(callers, this.#builder.stackOf(places));
    }
    return this.#stacks.get(callers);
  }
}
