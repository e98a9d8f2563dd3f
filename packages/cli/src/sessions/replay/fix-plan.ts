// Derives from stored results the runs that show whether their causes are gone.

import { MessageIndex } from "@raft-stress/results";
import type { ChosenOptions } from "../../options/applicable.ts";
import {
  defaultOptions,
  differingOptions,
  namesWithRole,
  pickOptions,
  settingsOf,
} from "../../options/scopes.ts";
import { type OptionName, type Options, optionNames, variationOf } from "../../options/table.ts";
import { headlineOf } from "../../reports/shown-cause.ts";
import { type Control, noControl, ownFailures, runsAfterFirst } from "../../results/fix-runs.ts";
import type { LogHeader } from "../../results/log-file.ts";
import { runsForPartialFix, runsToConfirm } from "../../results/statistics.ts";
import type { Cause, TestTally } from "../../results/tally.ts";
import type { SessionRequest } from "../../running/request.ts";
import { forcingOptions, logRequest } from "./log-request.ts";
import { type StoredResults, type StoredRun, storedRun } from "./stored-results.ts";

type FailedTest = Cause["tests"][number];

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

/** What a cause needs of a row. Several causes may share the row. */
export interface Demand {
  readonly row: FixRow;
  /** The new runs that are made in any case, to notice a partial fix. */
  readonly newRuns: number;
  /** Whether the cause has occurred in such runs, so that they can have a control. */
  readonly hasFailed: boolean;
  readonly isExperiment: boolean;
  /** The part of the control that the results have. */
  readonly control: Control;
  /** The id of the code that failed, if it was kept, and the options as its log has them. */
  readonly keptCode: string | undefined;
  readonly options: Partial<Options>;
  /** The hash of all variables of the command that failed, if it is known. */
  readonly environment: string | undefined;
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
 * line, gets two rows: the 4 seeds and 100 new ones with the original options, and a few runs with
 * that slow line. Further runs follow if a control calls for them.
 */
export interface FixPlan {
  readonly rows: readonly FixRow[];
  readonly causes: readonly SoughtCause[];
}

/** A series of runs that a cause needs, before equal series are joined into rows. */
interface Series
  extends Pick<Demand, "newRuns" | "hasFailed" | "isExperiment" | "control" | "options"> {
  readonly seeds: readonly string[];
}

/** So many runs show whether any can get past a cause. */
const minRuns = 5;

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
    if (!requests.has(key))
      requests.set(key, await logRequest({ ...header, options }, chosen, file, true));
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
        const kept = results.tally.facts.of("keptCode").find((it) => it.test === command);
        const { id: keptCode, environment } = kept ?? {};
        const stored = { failed, header: run.header, before, results, keptCode, environment };
        for (const series of seriesFor(stored, chosen.options, known !== undefined)) {
          const row = addToRows(rows, series, run, before, await requestFor(run, series));
          sought.demands.push({ ...series, ...stored, row });
        }
      }
    }
  }
  return { rows: [...rows.values()], causes };
}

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

type Stored = Pick<Demand, "failed" | "header" | "results">;

/** Returns the stored runs that can be compared with new ones. */
function storedControl({ failed, results: { record, tally } }: Stored, { workers }: Options) {
  const { underLoad, shortest } = failed.found;
  const hasChosenSeeds = record.replayOf !== undefined;
  const hasOtherCode = tally.facts.of("outdated").length > 0;
  // In real time, a busier machine has another failure rate.
  const wasBusier = underLoad > 0 || (shortest.external?.beside ?? 0) >= workers;
  return hasChosenSeeds || hasOtherCode || wasBusier ? noControl : runsAfterFirst(failed);
}

/** `isRepeated`: earlier results have the cause, and so provide its ordinary runs. */
function seriesFor(stored: Stored, now: Options, isRepeated: boolean): readonly Series[] {
  const { failed, header, results } = stored;
  const { record } = results;
  const { shortest, seeds = [] } = failed.found;
  const { job, variation, failure } = shortest;
  // The log of an experiment has the experiment's options in place of those of the command.
  const varied = variation
    ? optionNames.filter((name) => name in { ...variationOf({}), ...variation })
    : [];
  const options = {
    ...header.options,
    ...pickOptions({ ...defaultOptions, ...record.options }, varied),
    // Where the simulation has no race detector, only a few of its runs are repeated with one.
    ...(failure?.kind === "race" && shortest.external && { clock: "real" as const }),
  };
  const original = {
    options,
    seeds: variation ? seeds : [job.seed, ...seeds],
    // A partial fix may prevent only the way in which an experiment makes the test fail.
    newRuns: Math.min(
      runsForPartialFix,
      variation ? Infinity : Math.max(minRuns, failed.tally.total),
    ),
    hasFailed: true,
    isExperiment: false,
    control: storedControl(stored, now),
  };
  const rate = failure?.proof?.rate;
  const experiment = {
    options: header.options,
    seeds: [job.seed],
    newRuns: runsToConfirm(rate),
    hasFailed: !!rate?.failed,
    isExperiment: true,
    control: rate ? { failed: rate.failed, total: rate.runs } : noControl,
  };
  const ordinary = {
    options: { ...options, ...pickOptions(defaultOptions, forcingOptions) },
    seeds: [],
    newRuns: runsForPartialFix,
    hasFailed: false,
    isExperiment: false,
    control: noControl,
  };
  const needsOrdinary = isForced(options) && !isRepeated;
  return [original, ...(variation ? [experiment] : []), ...(needsOrdinary ? [ordinary] : [])];
}

/** Adds a series to the row that has the same test and settings, or to a new row. */
function addToRows(
  rows: Map<string, FixRow>,
  series: Series,
  { file, header }: StoredRun,
  before: TestTally,
  request: FixRow["request"],
): FixRow {
  // The runs of a row are numbered from that of its first log.
  const iteration = series.options.exec?.includes("{iter}") ? header.iteration : 0;
  const settings = settingsOf(request.options);
  const key = JSON.stringify([header.test, request.directory, settings, iteration]);
  const given = namesWithRole(["run"]).filter((name) => request.given.includes(name));
  const { prefix } = before.test;
  const row = rows.get(key) ?? {
    name: unusedName(`${prefix ?? ""}${header.test}${labelOf(series)}`, rows),
    file,
    test: header.test,
    prefix,
    request,
    overrides: differingOptions(request.options, series.options, given),
    before,
    seeds: [],
    newRuns: 0,
  };
  rows.set(key, row);
  for (const seed of series.seeds) if (!row.seeds.includes(seed)) row.seeds.push(seed);
  row.newRuns = Math.max(row.newRuns, series.newRuns);
  return row;
}

function labelOf({ options: { slowLines, plan }, isExperiment }: Series): string {
  const labels = [...(plan ? ["plan"] : []), ...(slowLines ? ["slow lines"] : [])];
  if (labels.length > 0) return ` (${labels.join(" and ")})`;
  return isExperiment ? " (experiment)" : "";
}

function unusedName(name: string, rows: ReadonlyMap<string, FixRow>): string {
  const used = new Set([...rows.values()].map((row) => row.name));
  let candidate = name;
  for (let copy = 2; used.has(candidate); copy++) candidate = `${name} (${copy})`;
  return candidate;
}
