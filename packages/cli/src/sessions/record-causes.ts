// Records the runs that a report shows: first for the leads of Go tests, and then for report.html.
import { withTimeline, withWiderCode } from "../reports/page-runs.ts";
import { startSearchProgress } from "../reports/search-progress.ts";
import type { RunResult } from "../results/run-result.ts";
import { causesOf } from "../results/tally.ts";
import type { Command } from "../running/command.ts";
import type { Investigation } from "../running/reduction.ts";

/** The real time for recording the runs of all causes. */
const limitMs = { usual: 120_000, withFor: 10_000 };

export function recordingSignal({ session }: Command, cancelSignal: AbortSignal): AbortSignal {
  const ms = session.options.for === undefined ? limitMs.usual : limitMs.withFor;
  return AbortSignal.any([cancelSignal, AbortSignal.timeout(ms)]);
}

async function withProgress<T>({ session }: Command, activity: string, work: () => Promise<T>) {
  const { options, output } = session;
  const progress = await startSearchProgress(activity, 0, options, output);
  return work().finally(progress.stop);
}

/** See `Backend.prepareRecording`. Returns undefined if there is no need or no time for that. */
export async function prepareRecording(
  command: Command,
  found: Investigation,
  signal: AbortSignal,
): Promise<Investigation["page"]> {
  const { backend } = command;
  const { test: fullName } = found.run.job;
  const { backend: owner = backend, test = fullName } = backend.partOf?.(fullName) ?? {};
  if (owner.prepareRecording === undefined || signal.aborted) return undefined;
  const named = (run: RunResult, name: string) => ({ ...run, job: { ...run.job, test: name } });
  try {
    const page = await withProgress(command, `recording the code of ${fullName}`, () =>
      owner.prepareRecording!({ ...found, run: named(found.run, test) }, signal),
    );
    return page && { ...page, run: named(page.run, fullName) };
  } catch (error) {
    // The verdict is valid without a recording, so the error is only noted.
    const note = signal.aborted
      ? "there was no time left to record this run; a replay may give more leads"
      : `raft-stress could not record this run; please report this: ${error}`;
    return { run: found.run, note };
  }
}

/** Adds the timelines for report.html to `found`. */
export async function recordPages(
  command: Command,
  found: Map<string, Investigation>,
  signal: AbortSignal,
): Promise<void> {
  const causes = causesOf(command.tally);
  const asShown = (key: string, investigation: Investigation) => ({
    ...investigation,
    run: investigation.page?.run ?? investigation.run,
    leads: causes.find((cause) => cause.key === key)?.shortest.leads,
  });
  await withProgress(command, "making report.html (Ctrl-C leaves out your fields)", async () => {
    for (const [key, { whyNoTimeline: _interrupted, ...investigation }] of found) {
      if (investigation.timeline !== undefined) continue;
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
