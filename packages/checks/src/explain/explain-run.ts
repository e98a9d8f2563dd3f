import {
  type Explanation,
  type Failure,
  leadAt,
  type Omission,
  type ThrownFailure,
  withDescription,
  withFindings,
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

/** Explains a recorded failure, and finds the source lines. Repeats the run for both. */
export async function explainRun(
  failure: ThrownFailure,
  entries: readonly TraceEntry[],
  repeat: Repeat,
  record: RecordRun | undefined,
): Promise<ThrownFailure> {
  const progress = explainLostProgress(failure, entries);
  const found =
    progress?.explanation ??
    (await explainByExperiments(failure, entries, experimentFor(failure, repeat)));
  if (found === undefined) return failure;
  const lastEvent =
    progress && failure.context.event <= maxEvents ? failure.context.event : undefined;
  const history = new TraceHistory(entries);
  const { explanation, waiting } = await withLines(found, history, record, lastEvent);
  const lostAt = progress?.lostAt && explanation.steps[found.steps.indexOf(progress.lostAt)];
  const { stalled } = explanation;
  const stall = { calls: history.calls, stalled, lostAt, silence: progress?.silence };
  const awaited = waiting && awaitBehind(waiting, { ...stall, endMs: failure.context.atMs });
  const leads = [lostAt && leadAt("progress", lostAt), awaited?.lead].filter((it) => !!it);
  const located = withDescription(failure, { sites: awaited && [awaited.site] });
  return withFindings(located, { explanation, leads });
}

function experimentFor(failure: Failure, repeat: Repeat): Experiment {
  // Omitting a message may add a few events before the time of the failure.
  const stopAtEvent = Math.ceil(1.2 * failure.context.event) + 100;
  let eventsLeft = maxEvents;
  return async (without) => {
    if (eventsLeft < stopAtEvent) return undefined;
    const { failure: other } = await repeat({ without, stopAtEvent });
    eventsLeft -= other?.context.event ?? stopAtEvent;
    return other !== undefined && other.context.atMs <= failure.context.atMs;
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
