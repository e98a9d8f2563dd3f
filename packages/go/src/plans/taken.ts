// What a run has made of the steps of its plan. runtime/plan/steps.go prints that.
import type { Step } from "./steps.ts";

interface Taken {
  /** When the step began: `1.250 s`. */
  readonly time: string;
  /** With digits for L and F. */
  readonly values: readonly string[];
  /** The server for which `elect` has waited. */
  winner?: string;
}

const printed = /=== PLAN (?:([\d.]+ s): (?:step (\d+), (\S+)|all faults end)|S(\d) leads)$/gm;

/** Returns the steps that a run has begun, by position. The end of all faults follows the last. */
export function takenSteps(steps: readonly Step[], output: string): ReadonlyMap<number, Taken> {
  const taken = new Map<number, Taken>();
  let last: Taken | undefined;
  for (const [, time, number, text = "", winner] of output.matchAll(printed)) {
    if (time !== undefined) {
      last = { time, values: text.split(":").slice(1) };
      taken.set(Number(number ?? steps.length + 1) - 1, last);
    } else if (last !== undefined) last.winner = winner!;
  }
  return taken;
}

/** Returns the steps that a run has begun, with the winners of its elections. */
export function asTaken(steps: readonly Step[], output: string): readonly Step[] {
  const taken = takenSteps(steps, output);
  const begun = taken.size === 0 ? steps : steps.slice(0, Math.max(...taken.keys()) + 1);
  return begun.map((step, at) => {
    const winner = taken.get(at)?.winner;
    return winner === undefined ? step : ["elect", winner];
  });
}
