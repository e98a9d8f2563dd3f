// The recorded runs that report.html holds.
import { existsSync, readFileSync } from "node:fs";
import {
  type Excerpt,
  excerptOf,
  splitPlace,
  type Timeline,
  withReportedState,
} from "@raft-stress/harness/timeline";
import type { RunData } from "@raft-stress/report";
import type { Investigation } from "../reduce/reduction.ts";
import type { RunResult } from "../results/run-result.ts";
import type { Backend } from "../suites/suite.ts";

/** The characters of JSON for one run and for all. They are compressed to about a tenth. */
const maxSize = { run: 24e6, page: 48e6 };

function excerptFor({ failure }: RunResult, timeline: Timeline, runs: number): Excerpt {
  const failed = timeline.entries.filter(({ topic }) => topic === "FAIL");
  const keyEvents = [...(failure?.explanation?.steps ?? failure?.evidence ?? []), ...failed];
  const size = Math.min(maxSize.run, maxSize.page / runs);
  return excerptOf(
    timeline,
    keyEvents.map(({ event }) => event),
    size,
  );
}

/** Records the fields and source lines of the run that is shown for one of `causes` causes. */
export async function withTimeline(
  found: Investigation,
  backend: Backend,
  causes: number,
  signal: AbortSignal,
): Promise<Investigation> {
  const [run] = found.failing;
  if (!run?.entries?.length) return found;
  const { backend: owner = backend, test = run.job.test } = backend.partOf?.(run.job.test) ?? {};
  if (owner.recordTimeline === undefined) return found;
  try {
    signal.throwIfAborted();
    const { timeline, traceHash } = await owner.recordTimeline(
      { ...run, job: { ...run.job, test } },
      { around: run.failure?.explanation?.steps.at(-1)?.event },
      signal,
    );
    signal.throwIfAborted();
    return timeline !== undefined && traceHash === run.traceHash
      ? { ...found, timeline: excerptFor(run, timeline, causes) }
      : { ...found, whyNoTimeline: "the recording was another run" };
  } catch (error) {
    // The verdict and the diagram are valid without it.
    return { ...found, whyNoTimeline: signal.aborted ? "there was no time left" : String(error) };
  }
}

/** The shortest run comes first, because the key events refer to it. */
export function pageRuns(investigation: Investigation, causes: number): readonly RunData[] {
  const {
    failing: [shortest, original],
    passing,
    failureRates = [],
    whyNoTimeline,
  } = investigation;
  const dataOf = (label: string, run: RunResult | undefined): RunData[] => {
    // A run that ends its process cannot be recorded, and one without events has no diagram.
    if (!run?.entries?.length) return [];
    const { job, servers = 0 } = run;
    const isShown = run === shortest;
    const traced = () => ({
      entries: withReportedState(run.entries!, ["lastApplied"]),
      stacks: [],
      hasGroups: false,
      fieldsNote:
        isShown && whyNoTimeline
          ? `your fields and source lines were not recorded: ${whyNoTimeline}`
          : "this run has only the state that inspect() or a Raft library reports",
    });
    const timeline =
      (isShown && investigation.timeline) ||
      excerptFor(run, traced(), isShown ? causes : 6 * causes);
    const files = new Set(timeline.stacks.flat().map((place) => splitPlace(place).file));
    const sources = [...files].filter(existsSync).map((file) => [file, readFileSync(file, "utf8")]);
    const rates = run === (original ?? shortest) ? failureRates : [];
    return [
      {
        label,
        test: job.test,
        seed: job.seed,
        servers,
        ...timeline,
        sources: Object.fromEntries(sources),
        failureRates: rates,
      },
    ];
  };
  return [
    ...dataOf(original === undefined ? "failing run" : "shortest failing run", shortest),
    ...dataOf("original failing run", original),
    ...dataOf("most similar passing run", passing),
  ];
}
