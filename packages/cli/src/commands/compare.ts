import { existsSync } from "node:fs";
import { join } from "node:path";
import { forCommand, printNotices } from "@raft-stress/options";
import { pluralise } from "@raft-stress/results";
import { randomSeed } from "@raft-stress/runner";
import {
  type Counts,
  formatPercent,
  pValueOfDifference,
  pValueOfRise,
  readTests,
} from "@raft-stress/runner/results";
import type { ChosenOptions } from "@raft-stress/runner/settings";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { untilInterrupted } from "@raft-stress/system/interrupt";
import { alignColumns } from "@raft-stress/system/text";
import {
  type ChildSessionRequest,
  type MeasuredResults,
  measure,
  type TestRuns,
} from "../bisect/measure.ts";
import { createOutput } from "../terminal/output.ts";

/** Probability that comparing two equal Rafts reports a difference in any of the tests. */
const falseAlarmRate = 0.01;

/**
 * Compares the failure rates of two Rafts in runs with the same seeds, or those in two output
 * directories. `args` holds A and B, then the tests. Returns the exit status. Throws UserError.
 */
export async function run(args: readonly string[], chosen: ChosenOptions): Promise<number> {
  const [a, b, ...patterns] = args;
  const used = isOutputDirectory(a!) ? forCommand(chosen, "compareResults") : chosen;
  printNotices(used.notices);
  const given = used.options;
  const output = createOutput(given);
  const options = { ...given, seed: given.seed ?? randomSeed() };
  return untilInterrupted(async (cancelSignal) => {
    const sides = await resultsOf(
      a!,
      b!,
      { patterns, options, usesMachine: chosen.usesMachine },
      cancelSignal,
    );
    const { lines, isWorse } = compareResults(sides);
    output.print([`A: ${a}`, `B: ${b}`, "", ...lines].join("\n"));
    return isWorse ? exitCodes.changed : exitCodes.passed;
  });
}

async function resultsOf(
  a: string,
  b: string,
  request: ChildSessionRequest,
  cancelSignal: AbortSignal,
): Promise<readonly [MeasuredResults, MeasuredResults]> {
  if (isOutputDirectory(a) !== isOutputDirectory(b)) {
    const [directory, other] = isOutputDirectory(a) ? [a, b] : [b, a];
    throw new UserError(
      `compare: '${directory}' is a results directory, but '${other}' is not: give two ` +
        "directories or two Rafts",
    );
  }
  if (isOutputDirectory(a)) {
    if (request.patterns.length > 0)
      throw new UserError(
        "compare: all tests in the two directories are compared: remove the TEST arguments",
      );
    return [readResults(a), readResults(b)];
  }
  const resultsOfRaft = async (raft: string) => {
    const options = { ...request.options, raft: raft === "built-in" ? undefined : raft };
    const measured = await measure({ ...request, options }, process.cwd(), cancelSignal);
    if ("why" in measured)
      throw new UserError(`compare: ${raft}: ${measured.why}`, measured.exitCode);
    return measured;
  };
  return [await resultsOfRaft(a), await resultsOfRaft(b)];
}

/** Reports whether a path is an output directory (--output). */
function isOutputDirectory(path: string): boolean {
  return existsSync(join(path, "runs.json"));
}

function readResults(directory: string): MeasuredResults {
  const tests = readTests(directory)!;
  return new Map(tests.map(({ name, ...counts }) => [name, { ...counts, failures: undefined }]));
}

/**
 * Returns the p-value: the probability of a difference at least this large if both Rafts have the
 * same failure rate.
 */
export function pValueOf(a: TestRuns, b: TestRuns): number {
  const { failures } = a;
  if (failures !== undefined && b.failures !== undefined) {
    // Runs with the same seed are paired. Pairs in which both runs failed are not evidence of a
    // difference.
    const both = [...failures.keys()].filter((iteration) => b.failures!.has(iteration)).length;
    return pValueOfDifference(a.failed - both, b.failed - both);
  }
  return Math.min(1, 2 * Math.min(pValueOfRise(a, b), pValueOfRise(b, a)));
}

function compareResults([a, b]: readonly [MeasuredResults, MeasuredResults]) {
  const common = [...a].flatMap(([test, runsA]) => {
    const runsB = b.get(test);
    return runsB === undefined ? [] : [{ test, runsA, runsB, pValue: pValueOf(runsA, runsB) }];
  });
  if (common.length === 0) throw new UserError("compare: A and B have no test in common");
  const significant = common
    .filter(({ pValue }) => pValue < falseAlarmRate / common.length)
    .toSorted((one, other) => one.pValue - other.pValue);
  const same = common.length - significant.length;
  const rows = significant.map(({ test, runsA, runsB, pValue }) => [
    test,
    formatCounts(runsA),
    formatCounts(runsB),
    formatOdds(pValue),
  ]);
  const table = alignColumns([["Test", "A failed", "B failed", "By chance"], ...rows]);
  const others = pluralise(same, significant.length > 0 ? "other test" : "test");
  return {
    lines: [
      ...(significant.length > 0 ? table : []),
      ...(significant.length > 0 && same > 0 ? [""] : []),
      ...(same > 0 ? [`${others}: no significant difference`] : []),
    ],
    isWorse: significant.some(
      ({ runsA, runsB }) => runsB.failed / runsB.total > runsA.failed / runsA.total,
    ),
  };
}

/** Formats a failure rate: `34 of 40 (85%)`. */
function formatCounts({ failed, total }: Counts): string {
  return `${failed} of ${total} (${formatPercent(failed / total)})`;
}

/** Formats a p-value as odds: `1 in 4000`. */
function formatOdds(pValue: number): string {
  return pValue < 1e-6 ? "below 1 in a million" : `1 in ${Math.round(1 / pValue)}`;
}
