import type { Failure } from "../run-types.ts";
import type { RunObserver } from "../sim/run-observer.ts";
import type { Omission } from "../sim/seed.ts";
import type { Simulation } from "../sim/simulation.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { hasUserScripts } from "../source-positions.ts";
import { type Experiment, explainByExperiments } from "./explain.ts";
import type { Explanation } from "./explanation.ts";
import { History } from "./history.ts";
import { isPacket } from "./packets.ts";
import { withPlaces } from "./places.ts";
import { WriteLog } from "./variables.ts";
import { mayComeLate } from "./violations/late.ts";

/** Repeats the run, with these changes. */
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
 * Events of all experiments about one failure. They take about a second with a user's Raft: as long
 * as recording a run of 20,000 events and finding its source lines.
 */
const maxEvents = 40_000;

/** Explains a recorded failure, and finds the source lines. Repeats the run for both. */
export async function explainRun(
  failure: Failure,
  entries: readonly TraceEntry[],
  repeat: Repeat,
): Promise<Explanation | undefined> {
  // Without a message, the run may have a few more events until the time of the failure.
  const stopAtEvent = Math.ceil(1.2 * failure.event) + 100;
  let eventsLeft = maxEvents;
  const experiment: Experiment = async (without) => {
    if (eventsLeft < stopAtEvent) return undefined;
    const { failure: other } = await repeat({ without, stopAtEvent });
    eventsLeft -= other?.event ?? stopAtEvent;
    return other?.cause === failure.cause && other.atMs <= failure.atMs;
  };
  const watch = async (servers: number) => {
    const observer = new WriteLog(servers);
    // With the checks, so that it is the same run even if inspect() has effects.
    await repeat({ observer, stopAtEvent: failure.event + 1 });
    return observer;
  };
  const sequel = mayComeLate(failure) ? await sequelOf(failure, entries, repeat) : undefined;
  const explanation = await explainByExperiments(
    failure,
    entries,
    experiment,
    sequel,
    hasUserScripts() ? watch : undefined,
  );
  if (explanation === undefined) return undefined;
  const steps = await withPlaces(explanation.steps, new History(entries), (observer, lastEvent) =>
    repeat({ observer, stopAtEvent: lastEvent + 1, isUnchecked: true }),
  );
  return { ...explanation, steps };
}

/** Events after a failure in which something that it has missed may still happen. */
const sequelEvents = 500;

/** Returns the trace of the same run if it goes on after the failure. */
async function sequelOf({ event }: Failure, entries: readonly TraceEntry[], repeat: Repeat) {
  const options = { stopAtEvent: event + sequelEvents, isUnchecked: true, isRecorded: true };
  const longer = (await repeat(options)).simulation.trace.entries;
  // If inspect() has effects, the run without its calls is another one.
  const last = entries.findLast(isPacket);
  const isSame = longer.some(
    ({ event, atMs, text }) => event === last?.event && atMs === last.atMs && text === last.text,
  );
  return isSame ? longer : undefined;
}
