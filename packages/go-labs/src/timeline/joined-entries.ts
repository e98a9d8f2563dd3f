// Gives one entry to what both a record and a trace describe.

import type { DraftEntry, Mutable, TimelineRecorder } from "@raft-stress/go/recorder";
import {
  entryAt,
  entryOfLine,
  type Message,
  messageTopics,
  type Origin,
  type TraceEntry,
} from "@raft-stress/timeline";

/**
 * A record has the lab's own fields and the stack, and a trace entry what a diagram needs. The
 * first adds the entry, and the other completes it. Usually the record directly precedes the
 * trace entry, but a message arrives in the trace before its record is written.
 */
export class JoinedEntries {
  readonly #recorder: TimelineRecorder;
  /** Only the next trace entry can complete it. */
  #awaitingTrace: DraftEntry | undefined;
  /** Other records may come before its own, so both may be waiting. */
  #awaitingRecord: DraftEntry | undefined;

  constructor(recorder: TimelineRecorder) {
    this.#recorder = recorder;
  }

  add(...parts: Parameters<typeof entryAt>): DraftEntry {
    const entry = entryAt(...parts);
    // The peer of a request is known only later.
    if (entry.topic === "SEND") this.#recorder.addIncomplete(entry);
    else this.#recorder.add(entry);
    this.#awaitingTrace = entry;
    return entry;
  }

  addMessage(origin: Origin, message: Mutable<Message>): void {
    const { stage, call } = message;
    const traced = this.#awaitingRecord;
    if (traced?.detail?.kind !== stage || traced.detail.call !== call)
      return void this.add(origin, messageTopics[stage], message);
    message.peer ??= { server: traced.detail.peer };
    const { stack, goroutine, isKilled } = origin;
    Object.assign(traced, { content: message, stack, goroutine, isKilled });
  }

  /** Returns the new entry, or undefined if that of a record was completed. */
  addTraced(traced: TraceEntry, group: string | undefined): DraftEntry | undefined {
    const { event, topic, server, detail } = traced;
    const last = this.#awaitingTrace;
    this.#awaitingTrace = undefined;
    if (detail && last?.topic === topic && last.server === server && last.record) {
      last.event = event;
      last.detail = detail;
      // The request of a reply may be outside of the scope.
      if ("call" in detail) (last.content as Mutable<Message>).peer ??= { server: detail.peer };
      return undefined;
    }
    const entry: DraftEntry = entryOfLine(traced);
    entry.group = group;
    this.#awaitingRecord = entry;
    this.#recorder.addIncomplete(entry);
    return entry;
  }
}
