// Records the runs that a report shows: first for the leads of Go tests, and then for report.html.

import { isEndingAfterSignal } from "@raft-stress/system/interrupt";
import type { RunResult } from "../results/run-result.ts";
import { causesOf } from "../results/tally.ts";
import { type Deadlines, moreTimeOption, untilAborted } from "../running/budget.ts";
import type { Command } from "../running/command.ts";
import type { Investigation } from "../running/reduction.ts";
import { withTimeline, withWiderCode } from "./page-runs.ts";

async function withProgress<T>({ session }: Command, activity: string, work: () => Promise<T>) {
  const progress = await session.output.startSearch(activity, 0);
  return work().finally(progress.stop);
}

/**
 * See `Backend.prepareRecording`. Returns undefined if there is no need for that.
 * `hasResume`: whether the report has a command that continues the work.
 */
export async function prepareRecording(
  command: Command,
  found: Investigation,
  deadlines: Deadlines,
  hasResume: boolean,
): Promise<Investigation["page"]> {
  const { signal } = deadlines.whole;
  const { backend } = command;
  const { test: fullName } = found.run.job;
  const { backend: owner = backend, test = fullName } = backend.partOf?.(fullName) ?? {};
  if (owner.prepareRecording === undefined) return undefined;
  const named = (run: RunResult, name: string) => ({ ...run, job: { ...run.job, test: name } });
  try {
    signal.throwIfAborted();
    const page = await withProgress(command, `recording the code of ${fullName}`, () =>
      untilAborted(
        owner.prepareRecording!({ ...found, run: named(found.run, test) }, signal),
        signal,
      ),
    );
    return page && { ...page, run: named(page.run, fullName) };
  } catch (error) {
    // The verdict is valid without a recording, so the error is only noted.
    const { forLog } = command.session.commandLine;
    const replay = found.log === undefined ? "a replay with" : forLog("replay", found.log);
    const rest = hasResume ? "" : `; for more leads: ${replay} ${moreTimeOption(deadlines)}`;
    const why = isEndingAfterSignal() ? "a signal left no time" : "the budget left no time";
    const note = signal.aborted
      ? `${why} to record this run${rest}`
      : `raft-stress could not record this run; please report this: ${error}`;
    return { run: found.run, note };
  }
}

/** Adds the timelines for report.html to some of the investigations in `found`. */
export async function recordPages(
  command: Command,
  found: Map<string, Investigation>,
  keys: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const causes = causesOf(command.tally);
  const asShown = (key: string, investigation: Investigation) => ({
    ...investigation,
    run: investigation.page?.run ?? investigation.run,
    leads: causes.find((cause) => cause.key === key)?.shortest.leads,
  });
  await withProgress(command, "making report.html (Ctrl-C leaves out your fields)", async () => {
    for (const key of keys) {
      const investigation = found.get(key)!;
      const shown = asShown(key, investigation);
      const recorded = await withTimeline(shown, command.backend, found.size, signal);
      found.set(key, { ...recorded, run: investigation.run });
    }
    // The time is limited, so every cause gets its timeline first.
    for (const [key, investigation] of found) {
      const recorded = await withWiderCode(asShown(key, investigation), command.backend, signal);
      found.set(key, { ...recorded, run: investigation.run });
    }
  });
}
