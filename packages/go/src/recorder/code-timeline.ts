// The part of a timeline that plain tests and real servers share.

import { isDependencyFrame, isGoFrame, positionOf } from "@raft-stress/go-output";
import {
  type Actor,
  entryAt,
  type Origin,
  type Scope,
  type Timeline,
  type TimelineEntry,
} from "@raft-stress/timeline";
import { handWrittenFrames } from "./generated-files.ts";
import { type ObjectOwners, ObjectWrites } from "./object-writes.ts";
import { RecordContents } from "./record-contents.ts";
import type { ExecutionRecord } from "./records.ts";
import { TimelineRecorder } from "./timeline-recorder.ts";
import { durationText } from "./values.ts";

export interface Actors extends ObjectOwners {
  actorOf(record: ExecutionRecord): Actor;
}

/** So many take about 300 MB, in the worker and the command together. */
const maxEntries = 250_000;

/** Records writes, conditions, sends, prints and delays. Its owner says who has made them. */
export class CodeTimeline {
  readonly recorder: TimelineRecorder;
  readonly #contents = new RecordContents(handWrittenFrames);
  /** The stacks of the statements that have written too often for all writes to be recorded. */
  readonly #cutStacks = new Set<number>();

  constructor(scope: Scope, actors: Actors) {
    this.recorder = new TimelineRecorder(
      { ...scope, waits: scope.waits || scope.code !== undefined },
      {
        maxEntries,
        userFrames: handWrittenFrames,
        actorOf: (record) => actors.actorOf(record),
        writes: (builder) => new ObjectWrites(builder, actors),
      },
    );
  }

  /** Returns the origin of a record, unless it is a step or a wait. */
  take(record: ExecutionRecord): Origin | undefined {
    const origin = this.recorder.take(record);
    if (origin === undefined) return undefined;
    if (record.kind === "+cut" && origin.stack !== undefined) this.#cutStacks.add(origin.stack);
    if (record.kind === "+delay" || record.kind === "+lateTimer")
      this.recorder.add({ ...entryAt(origin, "SLOW", delayText(record)), isAnchor: true });
    // Outside a lab, this is the start or the stop of a node, not the operation of a client.
    if (record.kind === "begin") return origin;
    const found = isFromTesting(record) ? undefined : this.#contents.of(record);
    if (found !== undefined) this.recorder.add(entryAt(origin, ...found));
    return origin;
  }

  result(): Timeline {
    const timeline = this.recorder.result();
    const places = new Set([...this.#cutStacks].map((stack) => timeline.stacks[stack]![0]));
    const fieldsNote =
      places.size === 0
        ? undefined
        : "a long loop has too many writes and conditions to record, so some are missing from " +
          `${[...places].slice(0, 3).join(", ")}`;
    return { ...timeline, waits: timeline.waits ?? [], hasObjects: true, fieldsNote };
  }
}

const atStart = " at its start";

/** Reports whether an entry is the delay of a goroutine that has not taken a step yet. */
export function isDelayedStart({ topic, content }: TimelineEntry): boolean {
  return topic === "SLOW" && typeof content === "string" && content.includes(atStart);
}

/** An entry's stack has only the user's frames, so the text names those of a dependency. */
function delayText(record: ExecutionRecord<"+delay"> | ExecutionRecord<"+lateTimer">): string {
  const { kind, delayNs, callers } = record;
  const how = delayNs > 0 ? `by ${durationText(delayNs)}` : "until the others wait";
  // A new goroutine has only its go statement as a stack. Any other is delayed inside the runtime.
  const when = kind === "+lateTimer" || callers.some(isGoFrame) ? "" : atStart;
  const what = kind === "+delay" ? "this goroutine" : "the timer that is set here";
  const text = `raft-stress delays ${what} ${how}${when}`;
  const innermost = callers.find((frame) => !isGoFrame(frame));
  if (innermost === undefined || !isDependencyFrame(innermost)) return text;
  const { name, location } = positionOf(innermost);
  return `${text}, in ${name} (${location})`;
}

/** Package testing prints the messages of a test again, long after they were recorded. */
function isFromTesting({ kind, callers }: ExecutionRecord): boolean {
  if (kind !== "+output") return false;
  const [own] = handWrittenFrames(callers);
  const inner = own === undefined ? callers : callers.slice(0, callers.indexOf(own));
  return inner.some(({ name }) => name.startsWith("testing."));
}
