import type { Failure } from "../run-types.ts";
import type { RunObserver } from "../sim/run-observer.ts";
import type { Omission } from "../sim/seed.ts";
import type { TraceEntry } from "../sim/trace.ts";
import { type Experiment, explainByExperiments } from "./explain.ts";
import type { Explanation } from "./explanation.ts";
import { PlaceFinder } from "./places.ts";

/** Repeats the run, with these changes. */
export type Repeat = (options: {
  readonly observer?: RunObserver;
  readonly without?: Omission;
  readonly stopAtEvent?: number;
}) => Promise<{ readonly failure: Failure | undefined }>;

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
  const explanation = await explainByExperiments(failure, entries, experiment);
  const last = explanation?.steps.at(-1);
  if (explanation === undefined || last === undefined) return explanation;
  const observer = new PlaceFinder(explanation, entries);
  await repeat({ observer, stopAtEvent: last.event + 1 });
  return observer.placed(explanation);
}
