import { stages } from "../../lab/raft-reports.ts";
import type { GoJob } from "../run/runner.ts";

/** Finds the report at which a run is to wait for a debugger, in an earlier run with its seed. */
export class BreakFinder {
  readonly #wanted: GoJob["breakAt"];
  /** By the number of a call, the report of its arrival. */
  readonly #arrivals = new Map<number, number>();
  /** The number of the report; 0 if there is none. */
  report = 0;
  isBeforeHandler = false;

  constructor(wanted: GoJob["breakAt"]) {
    this.#wanted = wanted;
  }

  take(report: string | Int32Array, number: number, isViolation: boolean): void {
    if (this.#wanted === undefined || this.report !== 0) return;
    const [stage, call = 0] = typeof report === "string" ? [] : report;
    if (stage === stages.arrived) this.#arrivals.set(call, number);
    const hasFailed = isViolation || report === '["failed"]';
    if (this.#wanted === "failure" ? !hasFailed : this.#wanted !== number) return;
    // When a reply is reported, its handler has returned, and its variables are gone.
    const isOfHandler = stage === stages.arrived || stage === stages.answered;
    const arrival = isOfHandler ? this.#arrivals.get(call) : undefined;
    this.report = arrival ?? number;
    this.isBeforeHandler = arrival !== undefined;
  }
}
