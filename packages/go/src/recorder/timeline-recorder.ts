// Turns the execution records of a run into a timeline.
import { StringDecoder } from "node:string_decoder";
import type { RunEnd } from "@raft-stress/engine/run/runner";
import type { RunFailure } from "@raft-stress/results";
import {
  entryAt,
  type Origin,
  type Scope,
  type Timeline,
  TimelineBuilder,
  type TimelineEntry,
} from "@raft-stress/timeline";
import { crashIn } from "../verdict/processes.ts";
import { CodeSteps, type PathIn } from "./code-steps.ts";
import { GoroutineWaits } from "./goroutine-waits.ts";
import { type Attribution, Origins } from "./origins.ts";
import { type ExecutionRecord, isPanicOfTestedCode, recordParser } from "./records.ts";
import { noRecords, type WantedRecords, wantedRecords, wantsAny } from "./wanted-records.ts";

/** The runtime asks again after so many events, and so learns when the timeline is full. */
const eventsPerQuery = 500;

/** Entries are completed by later records, such as a request by its arrival. */
export type Mutable<Fields> = { -readonly [Key in keyof Fields]: Fields[Key] };
export type DraftEntry = Mutable<TimelineEntry>;

/** Turns the records of assignments and of changed fields into entries. */
interface Writes {
  /** Gets every record but those of steps and waits. */
  take(record: ExecutionRecord, origin: Origin): void;
  /** Adds the entries of the latest statement. It is called before any other entry is added. */
  flush(): void;
  /** Without it, the paths that steps read need no translation. */
  pathIn?: PathIn;
}

/** What differs between the kinds of tests. */
interface RecordedKind extends Attribution {
  writes(builder: TimelineBuilder): Writes;
  readonly maxEntries?: number;
}

/** A record, and the number of entries before it. */
export interface Mark {
  readonly origin: Origin;
  readonly position: number;
}

/** A lab's timeline ends at the failure, as its explanation does, although the run goes on. */
type State =
  | { readonly name: "recording"; event: number }
  | { readonly name: "failed"; readonly event: number; readonly atMs: number };

/**
 * Follows the steps, writes, waits and panics of any Go code. While it `isRecording`, its owner
 * passes each record from `parse` to `take`, and adds the entries of its own kind of test.
 */
export class TimelineRecorder {
  readonly #builder: TimelineBuilder;
  readonly #origins: Origins;
  readonly #writes: Writes;
  readonly #code: CodeSteps;
  readonly #waits: GoroutineWaits;
  /** By process, the latest panic. */
  readonly #panics = new Map<number, Mark>();
  readonly #omittedVisits: Origin[] = [];
  readonly #parse = recordParser();
  /** The time that has passed only under testing/synctest. */
  #bubbleMs = 0;
  readonly #decoder = new StringDecoder();
  #line = "";
  #records = 0;
  #wanted: WantedRecords = { classes: 0, until: 0 };
  #state: State = { name: "recording", event: 0 };

  constructor(scope: Scope, kind: RecordedKind) {
    this.#builder = new TimelineBuilder(scope, kind.maxEntries);
    this.#origins = new Origins(this.#builder, kind);
    this.#writes = kind.writes(this.#builder);
    this.#code = new CodeSteps(this.#writes.pathIn?.bind(this.#writes));
    this.#waits = new GoroutineWaits(kind.userFrames);
  }

  get scope(): Scope {
    return this.#builder.scope;
  }

  get isRecording(): boolean {
    return this.#state.name === "recording";
  }

  showGroups(): void {
    this.#builder.hasGroups = true;
  }

  advanceTo(event: number): void {
    if (this.#state.name === "failed") throw new Error(`event ${event} follows the failure`);
    this.#state.event = event;
  }

  fail(atMs: number): void {
    this.#state = { name: "failed", event: this.#state.event, atMs };
  }

  wantedAt(event: number): WantedRecords {
    if (!this.isRecording || this.#builder.isFull) return noRecords;
    if (this.#wanted.until <= event) this.#wanted = wantedRecords(this.scope, event);
    // The run waits for each answer, and cannot fill the timeline between its windows.
    if (!wantsAny(this.#wanted)) return this.#wanted;
    const { classes, until } = this.#wanted;
    return { classes, until: Math.min(until, event + eventsPerQuery) };
  }

  /** Takes all or part of a record, and returns the record once it is complete. */
  parse(part: Buffer, atMs: number, event: number): ExecutionRecord | undefined {
    this.advanceTo(event);
    this.#line += this.#decoder.write(part);
    if (part.at(-1) !== 10) return undefined;
    const record = this.#parse(this.#line, { position: this.#records++, event, atMs });
    this.#line = "";
    this.#bubbleMs = record.atMs - atMs;
    return record;
  }

  /** Returns the origin for an entry of the record, or undefined if it needs no other entry. */
  take(record: ExecutionRecord): Origin | undefined {
    if (record.kind === "+step") {
      const { steps, isInKill } = this.#code.take(record);
      const origin = this.#origins.withoutStack(record, isInKill);
      this.#writes.flush();
      for (const step of steps) this.#builder.add(entryAt(origin, "CODE", step));
      return undefined;
    }
    if (record.kind === "+wait" || record.kind === "+woken") {
      this.#waits.take(record, this.#origins.withoutStack(record));
      return undefined;
    }
    const origin = this.#origins.of(record);
    if (record.kind === "+repeat") {
      this.#omittedVisits.push(origin);
      return undefined;
    }
    this.#writes.take(record, origin);
    if (isPanicOfTestedCode(record)) this.#panics.set(record.process, this.mark(origin));
    return origin;
  }

  add(entry: DraftEntry): void {
    this.#writes.flush();
    this.#builder.add(entry);
  }

  /** Adds an entry that later records complete. */
  addIncomplete(entry: DraftEntry): void {
    this.#writes.flush();
    this.#builder.addIncomplete(entry);
  }

  /** The goroutines that are left when a server starts again are not those of the new one. */
  restart(origin: Origin): void {
    this.#waits.forget(origin);
  }

  mark(origin: Origin): Mark {
    this.#writes.flush();
    return { origin, position: this.#builder.entries.length };
  }

  /** Returns the panic that has ended a run. Other processes may panic later. */
  panicOf(output: string, failure: RunFailure | undefined): Mark | undefined {
    if (failure?.kind !== "panic") return undefined;
    return this.#panics.get(crashIn(output, true)?.[0] ?? 0);
  }

  /** Adds the verdict. `call` is the one that has failed the test, if the recording went on. */
  addEnd(run: RunEnd, output: string, failure: RunFailure | undefined, call?: Mark): void {
    this.#writes.flush();
    const { entries } = this.#builder;
    if (call !== undefined) {
      const later = entries.splice(call.position);
      const reason = failure!.reason.split("\n")[0]!;
      this.#builder.add({ ...entryAt(call.origin, "FAIL", reason), isAnchor: true });
      // Deferred calls would change the state within the event of a panic.
      if (failure!.kind !== "panic") for (const entry of later) entries.push(entry);
      return;
    }
    // The deferred calls of a test that panics stop its servers.
    const panic = this.panicOf(output, failure);
    if (panic !== undefined) entries.length = panic.position;
    const state = this.#state;
    const end =
      state.name === "recording"
        ? { event: run.lastEvent ?? state.event, atMs: (run.virtualMs ?? 0) + this.#bubbleMs }
        : { event: state.event, atMs: state.atMs };
    this.#builder.addEnd(panic?.origin ?? end, failure?.reason);
  }

  result(): Timeline {
    this.#writes.flush();
    const waits = this.#waits.all.length > 0 ? this.#waits.all : undefined;
    const omittedVisits = this.#omittedVisits.length > 0 ? this.#omittedVisits : undefined;
    return { ...this.#builder.result(), waits, omittedVisits };
  }
}
