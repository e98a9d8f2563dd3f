// The `fixed:` line of a report: the command that shows whether a fix has worked, and what to do
// before the edit so that it can.
import { dirname } from "node:path";
import { formatOptions, programCommand, replayOfLog } from "@raft-stress/options";
import {
  type Cause,
  controlFailures,
  type DecidingTest,
  decidingTests,
  explainedCauses,
  extendedDirectory,
  failsOnDemand,
  hasOtherTests,
  isFixable,
  longDurationText,
  moreDirectoryOf,
  realTimeWorkers,
  runsToShowGone,
  type Tally,
} from "@raft-stress/runner/results";
import { shellWord } from "@raft-stress/system/shell";
import { formatNumber } from "@raft-stress/system/text";
import type { Report } from "../report.ts";
import type { ClosingOptions } from "./closing-options.ts";

type Context = Pick<ClosingOptions, "resultDirectories" | "hasEarlierControl" | "replayCommand">;
/** `output` is the directory of the `more:` command. */
type MoreContext = Context & { readonly output: string };

/** `paths` are directories of results, or logs. */
export function checkFixCommand(paths: readonly string[]): string {
  const words = paths.map((each) => shellWord(each.replace(/^(?=-)/, "./")));
  return `${programCommand()} replay --check-fix ${words.join(" ")}`;
}

/**
 * The command checks these causes, and all others in the same results. Undefined for known bugs,
 * which no change of the user's code fixes, and if the results were not saved.
 */
export function fixOf(tally: Tally, causes: readonly Cause[], context: Context): Report["fixed"] {
  const fixable = causes.filter(isFixable);
  if (fixable.length === 0) return undefined;
  // A regression suite is its own check.
  if (fixable.some(({ tests }) => tests[0]!.tally.test.isKeptLog)) return undefined;
  const ofLogs = fixable.flatMap(({ shortest: { log } }) => (log ? dirname(log) : []));
  const saved = (context.resultDirectories ?? ofLogs).map((it) => extendedDirectory(it) ?? it);
  const directories = [...new Set(saved)];
  if (directories.length === 0) return undefined;
  const command = checkFixCommand(directories);
  if (context.hasEarlierControl) return { command };
  const more = { ...context, output: moreDirectoryOf(directories[0]!) };
  return { command, ...adviceFor(tally, fixable.slice(0, explainedCauses), more) };
}

/** A check that needs more runs than this, or more seconds of them, gets a warning. */
const many = { runs: 1000, seconds: 600 };

/** Returns the advice for the first cause that needs any. */
function adviceFor(tally: Tally, causes: readonly Cause[], context: MoreContext) {
  const deciding = causes
    .filter((cause) => !failsOnDemand(cause))
    .flatMap((cause) => decidingTests(tally, cause));
  const uncontrolled = deciding.find(({ control }) => control.failed === 0);
  if (uncontrolled) {
    const { name } = uncontrolled.test.tally.test;
    const note = `one failure of ${name} does not say how many passes would show a fix`;
    return withMoreFailures(note, tally, uncontrolled, context);
  }
  for (const each of deciding) {
    const { test, real } = each.test.tally;
    const runs = runsToShowGone(each.control);
    // A test that a runner reports takes only a part of its command's time.
    const command = tally.tests.find((row) => row.test.name === test.command);
    const seconds = runs * (command?.real ?? real).mean;
    if (runs < many.runs && seconds < many.seconds) continue;
    const duration = longDurationText(seconds);
    const note =
      `this needs about ${formatNumber(Number(runs.toPrecision(2)))} runs of ${test.name}` +
      (duration === undefined ? "" : `, ${duration} with -p 1`);
    return each.control.failed < controlFailures
      ? withMoreFailures(note, tally, each, context)
      : { note };
  }
  return undefined;
}

/** Adds the command that is expected to complete a control, with one failure to spare. */
function withMoreFailures(
  note: string,
  tally: Tally,
  { test, control }: DecidingTest,
  { replayCommand, output }: MoreContext,
) {
  const { shortest, firstAt, seeds = [] } = test.found;
  const { job, log, variation, external } = shortest;
  const runsPerFailure = (firstAt + control.total) / (1 + control.failed);
  const runs = ` -n ${1 + Math.ceil((controlFailures + 1 - control.failed) * runsPerFailure)}`;
  const workers = realTimeWorkers(tally, test);
  const options = external ? (workers > 1 ? ` -p ${workers}` : "") : " --explain-budget 0";
  // The log of an experiment would repeat that, and not the runs of the command.
  const command =
    log === undefined || variation !== undefined
      ? replayCommand(job.test, seeds[0] ?? job.seed).replace(/ -n 1(?= |$)|$/, runs)
      : replayOfLog(log) + runs;
  // `merge` has no backend that knows the other tests in the process of a seed.
  const lacksOrder = hasOtherTests(shortest) && !command.includes(" --test-order ");
  const { testOrder, repeat = 1 } = (lacksOrder && variation) || {};
  const collect = command + options + formatOptions({ testOrder, repeat, output });
  return { note: `${note}; collect more failures before you edit`, collect };
}
