import type { Report, RunReader } from "../run/reader.ts";
import type { EngineJob } from "../run/runner.ts";

type Position = Readonly<Record<"number" | "event" | "virtualMs", number>>;

/**
 * Finds the report at which a run should wait for a debugger, from an earlier run with the same
 * seed.
 */
export class BreakFinder {
  readonly #wanted: EngineJob["breakAt"];
  readonly #reader: RunReader;
  /** Maps a call id to the sequence number of the report of its arrival. */
  readonly #arrivals = new Map<number, number>();
  /** The sequence number of the report to stop at; 0 if there is none. */
  report = 0;
  isBeforeHandler = false;

  constructor(wanted: EngineJob["breakAt"], reader: RunReader) {
    this.#reader = reader;
    this.#wanted = wanted;
  }

  /** The record to stop at instead of a report; 0 if there is none. */
  get record(): number {
    return typeof this.#wanted === "object" && "record" in this.#wanted ? this.#wanted.record : 0;
  }

  take(report: Report, { number, event, virtualMs }: Position, isViolation: boolean): void {
    const wanted = this.#wanted;
    if (wanted === undefined) return;
    if (typeof wanted === "number" ? event > wanted : this.report !== 0) return;
    const handler = this.#reader.handlerOf?.(report);
    if (handler?.begins) this.#arrivals.set(handler.id, number);
    const isWanted =
      typeof wanted === "object"
        ? "atMs" in wanted && virtualMs >= wanted.atMs
        : wanted !== "end" && (wanted !== "failure" || isViolation || report === '["failed"]');
    if (!isWanted) return;
    // When a reply is reported, its handler has returned, and its variables are gone.
    const arrival = handler && this.#arrivals.get(handler.id);
    this.report = arrival ?? number;
    this.isBeforeHandler = arrival !== undefined;
  }
}
