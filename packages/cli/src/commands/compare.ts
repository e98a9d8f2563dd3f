import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Options } from "../options/table.ts";
import { readTests } from "../results/runs-record.ts";
import { type Counts, chanceOfDifference, chanceOfRise } from "../results/significance.ts";
import { formatPercent } from "../results/statistics.ts";
import {
  type ChildSessionRequest,
  measure,
  type Results,
  type TestRuns,
} from "../session/measure.ts";
import { randomSeed } from "../session/open-session.ts";
import { exitCodes, UserError } from "../terminal/exit-codes.ts";
import { untilInterrupted } from "../terminal/interrupt.ts";
import { createOutput } from "../terminal/output.ts";
import { alignColumns, counted } from "../terminal/text.ts";

/** Probability that comparing two equal Rafts reports a difference in any of the tests. */
const falseAlarmRate = 0.01;

/**
 * Compares the failure rates of two Rafts in runs with the same seeds, or those in two results
 * directories. `words`: the two, then the tests. Returns the exit status. Throws UserError.
 */
export async function run(words: readonly string[], given: Options): Promise<number> {
  const [a, b, ...patterns] = words;
  const output = createOutput(given);
  const options = { ...given, seed: given.seed ?? randomSeed() };
  return untilInterrupted(async (cancelSignal) => {
    const sides = await resultsOf(a!, b!, { patterns, options }, cancelSignal);
    const { lines, isWorse } = differences(sides);
    output.print([`A: ${a}`, `B: ${b}`, "", ...lines].join("\n"));
    return isWorse ? exitCodes.changed : exitCodes.passed;
  });
}

async function resultsOf(
  a: string,
  b: string,
  request: ChildSessionRequest,
  cancelSignal: AbortSignal,
): Promise<readonly [Results, Results]> {
  if (isResults(a) !== isResults(b))
    throw new UserError(
      `compare: '${isResults(a) ? a : b}' is a results directory, but '${isResults(a) ? b : a}' ` +
        "is not: give two directories or two Rafts",
    );
  if (isResults(a)) {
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

/** Reports whether a word is the path of a results directory (--output). */
function isResults(word: string): boolean {
  return existsSync(join(word, "runs.json"));
}

function readResults(directory: string): Results {
  const tests = readTests(directory)!;
  return new Map(tests.map(({ name, ...counts }) => [name, { ...counts, failures: undefined }]));
}

/** Returns the probability of a difference at least as large if both fail equally often. */
export function chanceOf(a: TestRuns, b: TestRuns): number {
  const { failures } = a;
  if (failures !== undefined && b.failures !== undefined) {
    // Runs with the same seed are pairs. Pairs in which both failed show no difference.
    const both = [...failures].filter((iteration) => b.failures!.has(iteration)).length;
    return chanceOfDifference(a.failed - both, b.failed - both);
  }
  return Math.min(1, 2 * Math.min(chanceOfRise(a, b), chanceOfRise(b, a)));
}

function differences([a, b]: readonly [Results, Results]) {
  const common = [...a].flatMap(([test, ofA]) => {
    const ofB = b.get(test);
    return ofB === undefined ? [] : [{ test, ofA, ofB, chance: chanceOf(ofA, ofB) }];
  });
  if (common.length === 0) throw new UserError("compare: A and B have no test in common");
  const found = common
    .filter(({ chance }) => chance < falseAlarmRate / common.length)
    .toSorted((one, other) => one.chance - other.chance);
  const same = common.length - found.length;
  const rows = found.map(({ test, ofA, ofB, chance }) => [
    test,
    rate(ofA),
    rate(ofB),
    odds(chance),
  ]);
  const table = alignColumns([["Test", "A failed", "B failed", "By chance"], ...rows]);
  const others = counted(same, found.length > 0 ? "other test" : "test");
  return {
    lines: [
      ...(found.length > 0 ? table : []),
      ...(found.length > 0 && same > 0 ? [""] : []),
      ...(same > 0 ? [`${others}: no significant difference`] : []),
    ],
    isWorse: found.some(({ ofA, ofB }) => ofB.failed / ofB.total > ofA.failed / ofA.total),
  };
}

/** Formats a failure rate: `34 of 40 (85%)`. */
function rate({ failed, total }: Counts): string {
  return `${failed} of ${total} (${formatPercent(failed / total)})`;
}

/** Formats the probability that two equal Rafts differ so much: `1 in 4000`. */
function odds(chance: number): string {
  return chance < 1e-6 ? "below 1 in a million" : `1 in ${Math.round(1 / chance)}`;
}
