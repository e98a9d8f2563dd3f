import type { Step } from "./language.ts";

/** A step that a run has begun. */
export interface ExecutedStep {
  /**
   * The step's index in the plan. The final healing of all faults has the index after the last
   * step.
   */
  readonly position: number;
  readonly atMs: number;
  /** The step's values, with role letters such as L and F resolved to digits. */
  readonly values: readonly string[];
  /** The server that won the election of an `elect` step. */
  readonly winner?: string;
}

/** Returns the steps that a run has begun, with the winners of its elections. */
export function asExecuted(
  steps: readonly Step[],
  executed: readonly ExecutedStep[],
): readonly Step[] {
  return steps.slice(0, (executed.at(-1)?.position ?? Infinity) + 1).map((step, index) => {
    const winner = executed.find(({ position }) => position === index)?.winner;
    return winner === undefined || step[0] !== "elect" ? step : ["elect", winner];
  });
}
