// The engine does not interpret what instrumented code reports. It passes the reports to a reader.
import { type SourcePaths, withRealPaths } from "./output.ts";
import type { ReaderFindings, RunEnd } from "./runner.ts";

/** A JSON array. Frequent reports are sent as numbers instead. */
export type Report = string | Int32Array;

/** Reads the reports of one run in its worker thread, and judges the run when it has ended. */
export interface RunReader<Result extends ReaderFindings = ReaderFindings> {
  /** Returns true once the reports have shown a violation. The engine then ends the run. */
  take(report: Report, virtualMs: number, event?: number): boolean;
  /** Whether the reports so far decide the verdict. A run that queries this may then end early. */
  isDecided?(): boolean;
  /** Asked with `isDecided`: a server for which it is no use waiting any longer. */
  stalledServer?(virtualMs: number): number | undefined;
  /**
   * For a run that is meant to be long: a number that grows while it does useful work. The limit on
   * its CPU time then counts from the latest change, and it may print any amount.
   */
  progress?(): number;
  /** Receives all or part of an execution record. */
  note?(part: Buffer, virtualMs: number, event?: number): void;
  /** For a timeline: the classes of records that are needed from an event until another. */
  wantedNotes?(event: number): { readonly classes: number; readonly until: number } | undefined;
  /**
   * Whether a report can differ between identical runs, and must be excluded from the trace hash.
   */
  isVolatile?(report: string): boolean;
  /** Whether a report names source files, whose paths must be rewritten to the user's files. */
  hasSourcePaths?(report: string): boolean;
  /** The same for a note. */
  noteHasSourcePaths?(part: Buffer): boolean;
  /** For a debugger: the id of the request whose handler begins or ends with this report. */
  handlerOf?(report: Report): { readonly id: number; readonly begins: boolean } | undefined;
  finish(end: RunEnd, output: string): Result;
}

/** Returns the function that passes a run's notes to its reader. */
export function notesTo(reader: RunReader, sources: SourcePaths): NonNullable<RunReader["note"]> {
  return (part, virtualMs, event) => {
    const read = reader.noteHasSourcePaths?.(part) ? withRealPaths(part, sources) : part;
    reader.note?.(read, virtualMs, event);
  };
}

/** Creates a reader from `RunSetup.reading`. */
export type CreateReader = (reading: unknown) => RunReader;

/**
 * Adds the block in a coverage report (see build/coverage.ts) to `reached`. Ignores other reports.
 */
export function collectReached(report: Report, reached: Set<number>): void {
  if (typeof report === "string" && report.startsWith('["reached",'))
    reached.add(JSON.parse(report)[1]);
}
