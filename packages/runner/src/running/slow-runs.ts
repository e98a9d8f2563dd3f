import { formatDuration } from "@raft-stress/system/durations";
import { wrap } from "@raft-stress/system/text";
import type { CurrentRun, Executor } from "./executor.ts";

/** The maximum number of runs that are listed at once. The longest come first. */
const maxNamed = 5;

/** Reports each run that takes longer than `slowMs`, and again after each further `slowMs`. */
export function watchSlowRuns(
  executor: Pick<Executor, "currentRuns">,
  slowMs: number,
  notify: (line: string) => void,
): NodeJS.Timeout {
  const reported = new Map<string, number>();
  return setInterval(
    () => reportSlowRuns(executor.currentRuns(), slowMs, reported, notify),
    Math.max(20, Math.min(500, slowMs / 4)),
  );
}

/**
 * Reports the runs that have taken another `slowMs`. `reported` maps each run to the multiple of
 * `slowMs` that was last reported.
 */
export function reportSlowRuns(
  runs: readonly CurrentRun[],
  slowMs: number,
  reported: Map<string, number>,
  notify: (line: string) => void,
): void {
  const key = ({ job }: CurrentRun) => `${job.test} ${job.iteration}`;
  const present = new Set(runs.map(key));
  for (const known of reported.keys()) if (!present.has(known)) reported.delete(known);
  const due = runs.filter((run) => Math.floor(run.runMs / slowMs) > (reported.get(key(run)) ?? 0));
  for (const run of due) reported.set(key(run), Math.floor(run.runMs / slowMs));
  const others = `more runs, for at least ${formatDuration(slowMs)}`;
  for (const line of unfinishedRunLines(due, others)) notify(line);
}

/** A run is never reported as unusually long before it has taken this many real milliseconds. */
const minUnusualMs = 10_000;

/**
 * Reports each run that takes longer than its test's `unusualMs`, and again whenever its time has
 * doubled. `why` describes the baseline for the comparison.
 */
export function watchUnusualRuns(
  executor: Pick<Executor, "currentRuns">,
  limitOf: (test: string) => { readonly unusualMs: number; readonly why: string } | undefined,
  notify: (line: string) => void,
): NodeJS.Timeout {
  const reportedMs = new Map<string, number>();
  return setInterval(() => {
    const long = executor.currentRuns().filter(({ runMs }) => runMs >= minUnusualMs);
    const due = long.flatMap((run) => {
      const limit = limitOf(run.job.test);
      const name = `${run.job.test} ${run.job.iteration}`;
      if (!limit || run.runMs < Math.max(limit.unusualMs, 2 * (reportedMs.get(name) ?? 0)))
        return [];
      reportedMs.set(name, run.runMs);
      return run.hasFailed ? run : { ...run, where: limit.why };
    });
    for (const line of unfinishedRunLines(due, "more runs", onNextLine)) notify(line);
  }, 1000);
}

/** Interrupted runs that took less real time are not listed. */
const minInterruptedMs = 1000;

/** Returns a line for each run that an interrupt ended, as one of them may have hung. */
export function interruptedRuns(runs: readonly CurrentRun[]): readonly string[] {
  const long = runs.filter(({ runMs }) => runMs >= minInterruptedMs);
  return runLines(long, "interrupted", "more runs", onNextLine);
}

/** Returns the runs that an interrupt ends. If one is long, it also finds out where they are. */
export async function stoppedRuns(executor: Executor): Promise<readonly CurrentRun[]> {
  // Omit the process id and log path, because an external run's process and log are gone by the
  // time this is printed.
  const runs = executor.currentRuns().map(({ job, runMs }) => ({ job, runMs }));
  const hasLong = interruptedRuns(runs).length > 0;
  return hasLong && executor.stopAndLocate ? executor.stopAndLocate() : runs;
}

const onNextLine = (where: string) => `\n${wrap(`  ${where}`, 100).join("\n")}`;

/**
 * A run that has already failed is not described as "still running", which would suggest a hang.
 */
function unfinishedRunLines(
  runs: readonly CurrentRun[],
  others: string,
  formatLocation?: typeof onNextLine,
) {
  const running = runs.filter(({ hasFailed }) => !hasFailed);
  const failed = runs.filter(({ hasFailed }) => hasFailed);
  return [
    ...runLines(running, "still running", others, formatLocation),
    ...runLines(failed, "explaining a failure", others, formatLocation),
  ];
}

function runLines(
  runs: readonly CurrentRun[],
  state: string,
  others: string,
  formatLocation = (where: string) => `, ${where}`,
): readonly string[] {
  const lines = runs
    .toSorted((a, b) => b.runMs - a.runMs)
    .slice(0, maxNamed)
    .map(
      ({ job, runMs, where }) =>
        `${state} after ${(runMs / 1000).toFixed(1)} s: ${job.test}, iteration ${job.iteration}, ` +
        `seed ${job.seed}${where === undefined ? "" : formatLocation(where)}`,
    );
  const hidden = runs.length - maxNamed;
  return hidden > 0 ? [...lines, `${state}: ${hidden} ${others}`] : lines;
}
