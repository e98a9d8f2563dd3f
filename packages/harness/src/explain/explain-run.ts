import type { Explanation } from "../failure/explanation.ts";
import type { Failure } from "../failure/run-failure.ts";
import { hasUserScripts } from "../failure/source-positions.ts";
import type { RunObserver } from "../sim/run-observer.ts";
import type { Omission } from "../sim/seed.ts";
import type { Simulation } from "../sim/simulation.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { type Experiment, explainByExperiments } from "./explain.ts";
import { TraceHistory } from "./history.ts";
import { isPacket } from "./packets.ts";
import { type RecordRun, withSourceLines } from "./source-lines.ts";
import { WriteLog } from "./variables.ts";
import { mayHappenLater } from "./violations/late.ts";

/** Replays the run with the given options. */
export type Repeat = (options: {
  readonly observer?: RunObserver;
  readonly without?: Omission;
  readonly stopAtEvent?: number;
  readonly isUnchecked?: boolean;
  readonly isRecorded?: boolean;
}) => Promise<{
  readonly failure: Failure | undefined;
  readonly simulation: Pick<Simulation, "trace">;
}>;

/**
 * The event budget for all experiments on one failure. With a user's Raft it takes about a second,
 * the same as recording a run of 20,000 events and finding its source lines.
 */
const maxEvents = 40_000;

/** Explains a recorded failure, and finds the source lines. Repeats the run for both. */
export async function explainRun(
  failure: Failure,
  entries: readonly TraceEntry[],
  repeat: Repeat,
  record: RecordRun | undefined,
): Promise<Explanation | undefined> {
  // Omitting a message may add a few events before the time of the failure.
  const stopAtEvent = Math.ceil(1.2 * failure.event) + 100;
  let eventsLeft = maxEvents;
  const experiment: Experiment = async (without) => {
    if (eventsLeft < stopAtEvent) return undefined;
    const { failure: other } = await repeat({ without, stopAtEvent });
    eventsLeft -= other?.event ?? stopAtEvent;
    return other !== undefined && other.atMs <= failure.atMs;
  };
  const watch = async (servers: number) => {
    const observer = new WriteLog(servers);
    // Keep the invariant checks on, so that the run is the same even if inspect() has side effects.
    await repeat({ observer, stopAtEvent: failure.event + 1 });
    return observer;
  };
  const continuation = mayHappenLater(failure)
    ? await continuationOf(failure, entries, repeat)
    : undefined;
  const explanation = await explainByExperiments(
    failure,
    entries,
    experiment,
    continuation,
    hasUserScripts() ? watch : undefined,
  );
  if (explanation === undefined || record === undefined) return explanation;
  try {
    const steps = await withSourceLines(explanation.steps, new TraceHistory(entries), record);
    return { ...explanation, steps };
  } catch (error) {
    // The code may have syntax that only V8 can parse. The failure matters more than its lines.
    const note = `raft-stress could not find the source lines of these events: ${error}`;
    return { ...explanation, facts: [...explanation.facts, note] };
  }
}

/** How many events to run past a failure, to see whether a missing action merely came late. */
const continuationEvents = 500;

/** Returns the trace of the same run, continued past the failure. */
async function continuationOf({ event }: Failure, entries: readonly TraceEntry[], repeat: Repeat) {
  const options = { stopAtEvent: event + continuationEvents, isUnchecked: true, isRecorded: true };
  const longer = (await repeat(options)).simulation.trace.entries;
  // If inspect() has side effects, the run differs when the checks do not call it.
  const last = entries.findLast(isPacket);
  const isSameRun = longer.some(
    ({ event, atMs, text }) => event === last?.event && atMs === last.atMs && text === last.text,
  );
  return isSameRun ? longer : undefined;
}
