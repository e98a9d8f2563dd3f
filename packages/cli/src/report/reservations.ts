import type { Tally } from "../results/tally.ts";
import { counted } from "../terminal/text.ts";

/** What a command has left out. */
export interface Gaps {
  /** The names in --skip-invariants. */
  readonly skippedInvariants?: readonly string[] | undefined;
  /** The names of the tests without a finished run. */
  readonly unfinished?: readonly string[];
  /** Sentences on what was asked for and not done, such as runs without the race detector. */
  readonly shortfalls?: readonly string[] | undefined;
  /** How far the runs got that the end of --for has stopped, by test. */
  readonly stoppedRuns?: ReadonlyMap<string, string> | undefined;
}

/** Returns sentences on what the number of passed runs does not show. */
export function reservations(tally: Tally, gaps: Gaps): readonly string[] {
  const { skippedInvariants: skipped } = gaps;
  return [
    ...(skipped ? [`Turned off by --skip-invariants: ${skipped.join(", ")}`] : []),
    ...fastLine(tally),
    ...(gaps.shortfalls ?? []),
    ...unfinishedLines(gaps),
  ];
}

function fastLine({ tests }: Tally): readonly string[] {
  const fast = tests.filter(({ passedFast }) => passedFast > 0);
  if (fast.length === 0) return [];
  const runs = fast.reduce((sum, { passedFast }) => sum + passedFast, 0);
  const each = fast.map(({ test, passedFast, total }) => `${test.name} ${passedFast}/${total}`);
  return [
    `${counted(runs, "run")} failed for slowness, and passed only when repeated on a faster ` +
      `simulated machine: ${each.join(", ")}`,
  ];
}

function unfinishedLines({ unfinished = [], stoppedRuns = new Map() }: Gaps): readonly string[] {
  const stopped = unfinished.filter((test) => stoppedRuns.has(test));
  const others = unfinished.filter((test) => !stoppedRuns.has(test));
  return [
    ...stopped.map(
      (test) => `${test} has no finished run: --for stopped it ${stoppedRuns.get(test)}`,
    ),
    ...(others.length > 0 ? [`No finished run when the command ended: ${others.join(", ")}`] : []),
  ];
}
