// The recorded runs that report.html holds.
import { existsSync, readFileSync } from "node:fs";
import {
  entryOfLine,
  excerptOf,
  type Scope,
  splitPlace,
  wholeRun,
  windowsAround,
  withReportedState,
} from "@raft-stress/harness/timeline";
import type { RunData } from "@raft-stress/report";
import type { Investigation } from "../reduce/reduction.ts";
import type { RunResult } from "../results/run-result.ts";
import type { Backend } from "../suites/suite.ts";

/** The events that a page holds in full, and the entries of its diagrams, for all of its runs. */
const maxSize = { events: 6000, diagram: 60_000 };
const diagram = { topics: ["SEND", "RECV", "ANSW", "REPL", "DROP", "LEAD", "CALL"] };

/** Of a long run, the page has the first election and what surrounds the key events and the end. */
function scopeOf({ failure, entries = [] }: RunResult, runs: number): Scope {
  const [end, events] = [entries.at(-1)?.event ?? 0, maxSize.events / runs];
  if (end <= events) return wholeRun;
  const steps = failure?.explanation?.steps ?? failure?.evidence ?? [];
  // The fields at the first request show how a log is numbered.
  const first = entries.find(({ detail }) => detail?.kind === "request");
  const failed = entries.findLast(({ topic }) => topic === "FAIL");
  const centres = [first, ...steps, failed, entries.at(-1)].flatMap((it) => it?.event ?? []);
  // What leads to an event matters more than what follows it.
  const share = events / windowsAround(centres, 100, 0).length;
  const windows = windowsAround(centres, Math.ceil(0.8 * share), Math.ceil(0.2 * share));
  return { windows, query: entries.length <= maxSize.diagram / runs ? diagram : undefined };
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
  const scope = scopeOf(run, causes);
  try {
    signal.throwIfAborted();
    const { timeline, traceHash } = await owner.recordTimeline(
      { ...run, job: { ...run.job, test } },
      scope,
      signal,
    );
    signal.throwIfAborted();
    return timeline !== undefined && traceHash === run.traceHash
      ? { ...found, timeline: excerptOf(timeline, scope) }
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
      entries: withReportedState(run.entries!.map(entryOfLine), ["lastApplied"]),
      stacks: [],
      hasGroups: false,
      fieldsNote:
        isShown && whyNoTimeline
          ? `your fields and source lines were not recorded: ${whyNoTimeline}`
          : "this run has only the state that inspect() or a Raft library reports",
    });
    const timeline =
      (isShown && investigation.timeline) ||
      excerptOf(traced(), scopeOf(run, isShown ? causes : 2 * causes));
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
