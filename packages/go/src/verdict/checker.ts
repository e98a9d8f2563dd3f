import type { RunEnd } from "@raft-stress/engine/run/runner";
import type { VerdictContext } from "@raft-stress/go-output";
import { withDependencyLines } from "@raft-stress/go-output";
import type { Verdict } from "@raft-stress/results";

/** The input of every checker. A test kind adds what it has read from the reports. */
export interface FinishedRun {
  readonly run: RunEnd;
  readonly output: string;
  readonly context: VerdictContext;
}

/** Returns a verdict, or undefined to leave the decision to the next checker. */
export type Checker<Evidence = FinishedRun> = (evidence: Evidence) => Verdict | undefined;

/** Returns the verdict of the first checker that has one, so their order is their precedence. */
export function judge<Evidence extends object>(
  checkers: readonly Checker<Evidence>[],
  evidence: Evidence,
): Verdict {
  for (const check of checkers) {
    const found = check(evidence);
    if (found?.failure && "output" in evidence)
      return { ...found, failure: withDependencyLines(found.failure, `${evidence.output}`) };
    if (found !== undefined) return found;
  }
  throw new Error("no checker has judged the run");
}
