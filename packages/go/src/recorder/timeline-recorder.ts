// Turns the execution records of a run into a timeline.
import { StringDecoder } from "node:string_decoder";
import type { RunFailure } from "@raft-stress/harness/failure";
import {
  entryAt,
  type Origin,
  type Scope,
  type Timeline,
  TimelineBuilder,
  type TimelineEntry,
} from "@raft-stress/harness/timeline";
import type { RunEnd } from "../engine/run/runner.ts";
import { crashIn } from "../verdict/processes.ts";
import { CodeSteps } from "./code-steps.ts";
import { FieldWrites } from "./field-writes.ts";
import { GoroutineWaits } from "./goroutine-waits.ts";
import { Origins, originOf } from "./origins.ts";
import { type ExecutionRecord, recordParser } from "./records.ts";
import { type WantedRecords, wantedRecords } from "./wanted-records.ts";

/** Entries are completed by later records, such as a request by its arrival. */
export type Mutable<Fields> = { -readonly [Key in keyof Fields]: Fields[Key] };
export type Entry = Mutable<TimelineEntry>;

/** The timeline ends at the failure, as the explanation does, although the run goes on. */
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
  readonly #writes: FieldWrites;
  readonly #code = new CodeSteps();
  readonly #waits = new GoroutineWaits();
  /** By process, the latest panic, and the number of entries before it. */
  readonly #panics = new Map<number, { readonly origin: Origin; readonly position: number }>();
  readonly #parse = recordParser();
  readonly #decoder = new StringDecoder();
  #line = "";
  #records = 0;
  #wanted: WantedRecords = { classes: 0, until: 0 };
  #state: State = { name: "recording", event: 0 };

  constructor(scope: Scope) {
    this.#builder = new TimelineBuilder(scope);
    this.#origins = new Origins(this.#builder);
    this.#writes = new FieldWrites(this.#builder);
  }

  get scope(): Scope {
    return this.#builder.scope;
  }

  get isRecording(): boolean {
    return this.#state.name === "recording";
  }

  get hasFields(): boolean {
    return this.#writes.hasFields;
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
    if (!this.isRecording) return wantedRecords({ windows: [] }, event);
    if (this.#wanted.until <= event) this.#wanted = wantedRecords(this.scope, event);
    return this.#wanted;
  }

  /** Takes all or part of a record, and returns the record once it is complete. */
  parse(part: Buffer, atMs: number, event: number): ExecutionRecord | undefined {
    this.advanceTo(event);
    this.#line += this.#decoder.write(part);
    if (part.at(-1) !== 10) return undefined;
    const record = this.#parse(this.#line, { position: this.#records++, event, atMs });
    this.#line = "";
    return record;
  }

  /** Returns the origin for an entry of the record, or undefined if it needs no other entry. */
  take(record: ExecutionRecord): Origin | undefined {
    if (record.kind === "+step") {
      const { steps, isInKill } = this.#code.take(record);
      const origin = this.#origins.ofStep(record, isInKill);
      this.#writes.flush();
      for (const step of steps) this.#builder.add(entryAt(origin, "CODE", step));
      return undefined;
    }
    if (record.kind === "+wait" || record.kind === "+woken") {
      this.#waits.take(record, originOf(record, record.server));
      return undefined;
    }
    const origin = this.#origins.of(record);
    this.#writes.take(record, origin);
    if (record.kind === "boot" && record.server) this.#waits.forget(origin);
    if (record.kind === "panic")
      this.#panics.set(record.process, { origin, position: this.#builder.entries.length });
    return origin;
  }

  add(entry: Entry): void {
    this.#writes.flush();
    this.#builder.add(entry);
  }

  /** Adds an entry that later records complete. */
  addIncomplete(entry: Entry): void {
    this.#writes.flush();
    this.#builder.addIncomplete(entry);
  }

  finish(run: RunEnd, output: string, failure: RunFailure | undefined): Timeline {
    this.#writes.flush();
    const { entries } = this.#builder;
    // The deferred calls of a test that panics stop its servers. Other processes may panic later.
    const panic =
      failure?.kind === "panic" ? this.#panics.get(crashIn(output, true)?.[0] ?? 0) : undefined;
    if (panic !== undefined) entries.length = panic.position;
    const state = this.#state;
    const end =
      state.name === "recording"
        ? { event: run.lastEvent ?? state.event, atMs: run.virtualMs ?? 0 }
        : { event: state.event, atMs: state.atMs };
    this.#builder.addEnd(panic?.origin ?? end, failure?.reason);
    const waits = this.#waits.all.length > 0 ? this.#waits.all : undefined;
    return { ...this.#builder.result(), waits };
  }
}
