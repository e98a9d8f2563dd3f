import {
  type Explanation,
  type Failure,
  type FailureFinding,
  leadAt,
  type Omission,
  type Site,
} from "@raft-stress/results";
import type { TraceEntry } from "@raft-stress/timeline";
import { type Experiment, explainByExperiments, explainLostProgress } from "./explain.ts";
import { TraceHistory } from "./history.ts";
import { awaitBehind } from "./open-awaits.ts";
import { type RecordRun, withSourceLines } from "./source-lines.ts";

/** Replays the run without one of its steps. */
export type Repeat = (options: {
  readonly without: Omission;
  readonly stopAtEvent: number;
}) => Promise<{ readonly failure: Failure | undefined }>;

/**
 * The event budget for all experiments on one failure. With a user's Raft it takes about a second,
 * the same as recording a run of 20,000 events and finding its source lines.
 */
const maxEvents = 40_000;

export interface ExplainedRun {
  readonly findings: readonly FailureFinding[];
  readonly sites?: readonly Site[];
}

/** Explains a recorded failure, and finds the source lines. Repeats the run for both. */
export async function explainRun(
  failure: Failure,
  entries: readonly TraceEntry[],
  repeat: Repeat,
  record: RecordRun | undefined,
): Promise<ExplainedRun | undefined> {
  const progress = explainLostProgress(failure, entries);
  const found =
    progress?.explanation ??
    (await explainByExperiments(failure, entries, experimentFor(failure, repeat)));
  if (found === undefined) return undefined;
  const lastEvent = progress && failure.event <= maxEvents ? failure.event : undefined;
  const history = new TraceHistory(entries);
  const { explanation, waiting } = await withLines(found, history, record, lastEvent);
  const lostAt = progress?.lostAt && explanation.steps[found.steps.indexOf(progress.lostAt)];
  const { stalled } = explanation;
  const stall = { calls: history.calls, stalled, lostAt, silence: progress?.silence };
  const awaited = waiting && awaitBehind(waiting, { ...stall, endMs: failure.atMs });
  const leads = [lostAt && leadAt("progress", lostAt), awaited?.lead].filter((it) => !!it);
  return {
    findings: [
      { kind: "explanation", ...explanation },
      { kind: "leads", leads },
    ],
    ...(awaited && { sites: [awaited.site] }),
  };
}

function experimentFor(failure: Failure, repeat: Repeat): Experiment {
  // Omitting a message may add a few events before the time of the failure.
  const stopAtEvent = Math.ceil(1.2 * failure.event) + 100;
  let eventsLeft = maxEvents;
  return async (without) => {
    if (eventsLeft < stopAtEvent) return undefined;
    const { failure: other } = await repeat({ without, stopAtEvent });
    eventsLeft -= other?.event ?? stopAtEvent;
    return other !== undefined && other.atMs <= failure.atMs;
  };
}

async function withLines(
  explanation: Explanation,
  history: TraceHistory,
  record: RecordRun | undefined,
  lastEvent: number | undefined,
) {
  if (record === undefined) return { explanation };
  try {
    const { steps, waiting } = await withSourceLines(explanation.steps, history, record, lastEvent);
    return { explanation: { ...explanation, steps }, waiting };
  } catch (error) {
    // The code may have syntax that only V8 can parse. The failure matters more than its lines.
    const note = `raft-stress could not find the source lines of these events: ${error}`;
    return { explanation: { ...explanation, facts: [...explanation.facts, note] } };
  }
}
