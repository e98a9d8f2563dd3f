// Derives from stored results the runs that show whether their causes are gone.

import {
  defaultOptions,
  differingOptions,
  namesWithRole,
  type OptionName,
  type Options,
  optionNames,
  optionTable,
  pickOptions,
  settingsOf,
  subjectFor,
  subjectTypeOf,
} from "@raft-stress/options";
import { headlineOf } from "@raft-stress/report/outputs";
import { MessageIndex } from "@raft-stress/results";
import { variationOf } from "@raft-stress/results/variation";
import type { LongestDelay, SessionRequest } from "@raft-stress/runner";
import type { Cause, LogHeader, TestTally } from "@raft-stress/runner/results";
import {
  controlOf,
  type FailedTest,
  failedCodeOf,
  minRuns,
  ownFailures,
  realTimeWorkers,
  runsForPartialFix,
  runsToConfirm,
  runsToShowGone,
  type Sample,
  samplesOf,
} from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { filesChangedSince } from "@raft-stress/runner/stages";
import { ownVersion } from "@raft-stress/system/installation";
import { changedEnvironment } from "./comparison.ts";
import { otherTestsOf } from "./fix-other-tests.ts";
import { forcingOptions, logRequest } from "./log-request.ts";
import { type StoredResults, type StoredRun, storedRun } from "./stored-results.ts";

/** A row of the table: one test with one set of options. Its failed seeds run first. */
export interface FixRow {
  readonly name: string;
  readonly file: string;
  /** The test's name within its package, and the package's prefix in the table. */
  readonly test: string;
  readonly prefix: string | undefined;
  readonly request: SessionRequest & ChosenOptions;
  /** The options of the command line that make these runs differ from those that failed. */
  readonly overrides: readonly OptionName[];
  /** The test's row in the stored results. */
  readonly before: TestTally;
  readonly seeds: string[];
  newRuns: number;
}

/**
 * The series of runs that a cause may need, in the order in which they run: a proof's experiment,
 * the same with the longest delay, and runs with the options of the command.
 */
export const seriesKinds = ["experiment", "longestDelay", "ordinary"] as const;

/** What a cause needs of a row. Several causes may share the row. */
export interface Demand {
  readonly row: FixRow;
  readonly kind: (typeof seriesKinds)[number];
  readonly longestDelay?: LongestDelay;
  /** The new runs that are made in any case, to notice a partial fix. */
  readonly newRuns: number;
  /** Whether the cause has occurred in such runs, so that they can have a control. */
  readonly hasFailed: boolean;
  /** Such runs of the code that failed. For a replay, also those of the results before it. */
  readonly samples: readonly Sample[];
  /** Identifies the code that failed. */
  readonly code: string;
  /** The options as its log has them. */
  readonly options: Partial<Options>;
  /** See `changedEnvironment`. The old code may pass with these too, so it has no samples then. */
  readonly changedVariables: readonly string[];
  /** See `filesChangedSince`. */
  readonly changedFiles: readonly string[];
  /** The release whose simulation made the ordinary runs, if it is not this one. */
  readonly otherRelease?: string | undefined;
  readonly failed: FailedTest;
  /** The log of one of its failed runs. */
  readonly header: LogHeader;
  /** The stored row of the test. For a test that a runner reports, that of its command. */
  readonly before: TestTally;
  readonly results: StoredResults;
}

export interface SoughtCause {
  readonly cause: Cause;
  readonly headline: string;
  readonly demands: Demand[];
}

/**
 * The runs of a check. For example, a test that failed in 4 of 20 runs, and in all runs with a slow
 * line, gets three rows: a few runs with that slow line, a few with the longest delay there, and
 * the 4 seeds and 100 new ones with the original options. Further runs follow if a control calls
 * for them.
 */
export interface FixPlan {
  readonly rows: readonly FixRow[];
  readonly causes: readonly SoughtCause[];
}

/** A series of runs that a cause needs, before equal series are joined into rows. */
interface Series
  extends Pick<Demand, "kind" | "longestDelay" | "newRuns" | "hasFailed" | "samples" | "options"> {
  readonly seeds: readonly string[];
  /** See `SessionRequest`. */
  readonly otherTests?: readonly string[] | undefined;
}

/** The most runs that try the executions of a slow line with the longest delay. */
const maxLongestDelayRuns = 40;

/**
 * An edit may only turn the failure of a shrunk plan into a later and rarer one, as when it clamps
 * an index. So many runs show one with a rate of 6%.
 */
const runsOfPlan = 50;

const isForced = ({ slowLines, plan }: Partial<Options>) => (slowLines ?? plan) !== undefined;

/** `all` has earlier results before their replays. Throws UserError. */
export async function planFixCheck(
  all: readonly StoredResults[],
  chosen: ChosenOptions,
): Promise<FixPlan> {
  const rows = new Map<string, FixRow>();
  const causes: SoughtCause[] = [];
  const requests = new Map<string, FixRow["request"]>();
  // The causes of a runner's tests mostly have the same log.
  const requestFor = async ({ file, header }: StoredRun, { options }: Series) => {
    const key = JSON.stringify([file, header.test, header.seed, options]);
    // Slow lines have no stalls. For them, --max-stall is the longest delay.
    const given = chosen.given.filter((name) => name !== "maxStall" || !options.slowLines);
    if (!requests.has(key))
      requests.set(key, await logRequest({ ...header, options }, { ...chosen, given }, file, true));
    return requests.get(key)!;
  };
  for (const results of all) {
    const sameCause = sameCauseAmong(causes);
    for (const cause of results.causes) {
      const known = sameCause(cause);
      const headline = headlineOf({ cause: cause.text, shortest: cause.shortest });
      const sought = known ?? { cause, headline, demands: [] };
      if (known === undefined) causes.push(sought);
      for (const failed of cause.tests.filter((test) => ownFailures(test) > 0)) {
        const { name, command = name } = failed.tally.test;
        const before = results.tally.tests.find(({ test }) => test.name === command)!;
        const run = storedRun(results, before, failed.found.shortest);
        const stored = { failed, header: run.header, before, results };
        const fact = failedCodeOf(results.tally, failed);
        const changedVariables = changedEnvironment(run.header, fact);
        const common = { ...stored, code: fact?.code ?? results.record.seed, changedVariables };
        for (const series of await seriesFor(cause, stored, chosen, known !== undefined)) {
          const row = addToRows(rows, series, run, stored, await requestFor(run, series));
          const earlier = sought.demands.findLast(
            (each) => each.row === row && isSameCase(each.failed, failed),
          );
          const otherRelease = series.kind === "ordinary" ? otherReleaseOf(stored) : undefined;
          const own = changedVariables.length > 0 || otherRelease ? [] : series.samples;
          const samples = [...(earlier?.samples ?? []), ...own];
          const type = subjectTypeOf(row.request.options);
          const changedFiles = await filesChangedSince(results.tally, failed, row.request, type);
          sought.demands.push({ ...series, ...common, samples, row, otherRelease, changedFiles });
        }
      }
    }
  }
  return { rows: [...rows.values()], causes };
}

/**
 * Schedules and plans change between releases, so the old code may pass in this one. An experiment
 * keeps its control, because it forces its slow lines or its plan.
 */
function otherReleaseOf({ header, failed }: Stored): string | undefined {
  const isSimulated = header.options.clock !== "real" && !failed.found.shortest.external;
  const { version = ownVersion() } = header;
  return isSimulated && version !== ownVersion() ? version : undefined;
}

const caseOf = ({ tally: { test } }: FailedTest) => test.command && test.name;
const isSameCase = (a: FailedTest, b: FailedTest) => caseOf(a) === caseOf(b);

/** Returns a function that finds a cause among those that `earlier` has now. */
function sameCauseAmong(earlier: readonly SoughtCause[]) {
  const byKey = new Map(earlier.toReversed().map((each) => [each.cause.key, each]));
  const byMessage = new MessageIndex<SoughtCause>();
  for (const each of earlier) byMessage.add(each.cause.text, each);
  // Two packages may have causes with the same text.
  const prefixOf = ({ tests }: Cause) => tests[0]!.tally.test.prefix;
  return (cause: Cause) =>
    byKey.get(cause.key) ??
    byMessage.get(cause.text).find((each) => prefixOf(each.cause) === prefixOf(cause));
}

type Stored = Pick<Demand, "failed" | "header" | "before" | "results">;

/** `isRepeated`: earlier results have the cause, and so provide its ordinary runs. */
async function seriesFor(
  cause: Cause,
  stored: Stored,
  chosen: ChosenOptions,
  isRepeated: boolean,
): Promise<readonly Series[]> {
  const { failed, header, results } = stored;
  const { record } = results;
  const { shortest, seeds = [] } = failed.found;
  const { job, variation, failure } = shortest;
  // The log of an experiment has the experiment's options in place of those of the command.
  const varied = variation
    ? optionNames.filter((name) => name in { ...variationOf({}), ...variation })
    : [];
  const otherTests = otherTestsOf(results, failed, header, await subjectFor(header.options));
  const options = {
    ...header.options,
    ...pickOptions({ ...defaultOptions, ...record.options }, varied),
    ...(otherTests && {
      shuffle: record.options?.shuffle ?? false,
      repeat: variation?.repeat ?? 1,
    }),
    // Where the simulation has no race detector, only a few of its runs are repeated with one.
    ...(failure?.kind === "race" && shortest.external && { clock: "real" as const }),
  };
  const failedSeeds = [...new Set(variation ? seeds : [job.seed, ...seeds])];
  const samples = samplesOf(results.tally, cause, failed, record.seed);
  // A partial fix may prevent only the way in which an experiment makes the test fail. Runs with
  // plans are expensive, so their own control sets their number.
  const control = controlOf(samples);
  const afterExperiment =
    variation?.plan && control.failed > 0 ? runsToShowGone(control) : Infinity;
  const least = Math.max(failed.tally.total - failedSeeds.length, variation ? afterExperiment : 0);
  const original: Series = {
    kind: "ordinary",
    options,
    otherTests,
    seeds: failedSeeds,
    newRuns: Math.min(runsForPartialFix, Math.max(options.plan ? runsOfPlan : minRuns, least)),
    hasFailed: true,
    samples,
  };
  const unforced: Series = {
    ...withoutFailures,
    kind: "ordinary",
    options: { ...options, ...pickOptions(defaultOptions, forcingOptions) },
    newRuns: runsForPartialFix,
  };
  return [
    ...(variation ? await experimentsFor(stored, chosen) : []),
    original,
    ...(isForced(options) && !isRepeated ? [unforced] : []),
  ];
}

const withoutFailures = { seeds: [], hasFailed: false, samples: [] };

/** Returns the series of a failed run that an experiment has provoked. */
async function experimentsFor({ failed, header, results }: Stored, chosen: ChosenOptions) {
  const { job, failure } = failed.found.shortest;
  const { options } = header;
  const proof = failure?.proof;
  const rate = proof?.rate;
  const sample = { id: job.seed, code: results.record.seed, firstAt: 0 };
  const experiment: Series = {
    kind: "experiment",
    options,
    seeds: [job.seed],
    newRuns: Math.max(runsToConfirm(rate), options.plan ? runsOfPlan : 0),
    hasFailed: !!rate?.failed,
    samples: rate ? [{ ...sample, failed: rate.failed, total: rate.runs }] : [],
  };
  if (proof?.type !== "slowLines") return [experiment];
  const { longestDelays } = await subjectFor(options);
  const maxStall = chosen.options.maxStall ?? results.record.options?.maxStall;
  const longest = (longestDelays?.({ ...options, maxStall }, proof) ?? []).map(
    (longestDelay): Series => ({
      ...withoutFailures,
      kind: "longestDelay",
      longestDelay,
      options: { ...options, slowLines: longestDelay.slowLines },
      newRuns: Math.min(maxLongestDelayRuns, 2 * minRuns * longestDelay.visits),
    }),
  );
  return [experiment, ...longest];
}

/** Adds a series to the row that has the same test and settings, or to a new row. */
function addToRows(
  rows: Map<string, FixRow>,
  series: Series,
  { file, header }: StoredRun,
  { before, failed, results: { tally } }: Stored,
  request: FixRow["request"],
): FixRow {
  const { commandUses } = subjectTypeOf(series.options);
  // The runs of a row are numbered from that of its first log.
  const iteration = commandUses?.(series.options, "iteration") ? header.iteration : 0;
  const settings = settingsOf(request.options);
  const key = JSON.stringify([
    header.test,
    request.directory,
    settings,
    iteration,
    series.otherTests,
  ]);
  const [now, then] = [request.options, series.options].map(({ maxStall }) =>
    Number.parseInt(maxStall ?? optionTable.maxStall.defaultText!, 10),
  );
  // Longer stalls only make the check harder, and go vet has no part in a run.
  const given = namesWithRole(["run"])
    .filter((name) => request.given.includes(name) && name !== "vet")
    .filter((name) => name !== "maxStall" || now! < then!);
  const hasFewerWorkers = request.options.workers < realTimeWorkers(tally, failed);
  const { prefix } = before.test;
  const row = rows.get(key) ?? {
    name: unusedName(`${prefix ?? ""}${header.test}${labelOf(series)}`, rows),
    file,
    test: header.test,
    prefix,
    request: {
      ...request,
      otherTests: series.otherTests,
      namesTests: before.unnamedRuns > 0 || before.cases.size === 0,
    },
    overrides: [
      ...differingOptions(request.options, series.options, given),
      ...(hasFewerWorkers ? (["workers"] as const) : []),
    ],
    before,
    seeds: [],
    newRuns: 0,
  };
  rows.set(key, row);
  for (const seed of series.seeds) if (!row.seeds.includes(seed)) row.seeds.push(seed);
  row.newRuns = Math.max(row.newRuns, series.newRuns);
  return row;
}

function labelOf({ options: { slowLines, plan }, kind }: Series): string {
  const delays = kind === "longestDelay" ? "longest delay" : "slow lines";
  const labels = [...(plan ? ["plan"] : []), ...(slowLines ? [delays] : [])];
  if (labels.length > 0) return ` (${labels.join(" and ")})`;
  return kind === "experiment" ? " (experiment)" : "";
}

function unusedName(name: string, rows: ReadonlyMap<string, FixRow>): string {
  const used = new Set([...rows.values()].map((row) => row.name));
  let candidate = name;
  for (let copy = 2; used.has(candidate); copy++) candidate = `${name} (${copy})`;
  return candidate;
}
