// Builds the runs before and after a fix, for `replay --check-fix` to judge. The control of most
// cases has failed so often that three runs suffice.

import type { CommandFact } from "@raft-stress/results/facts";
import { expect } from "vitest";
import { failureWith } from "../../../results/test/flat-failure.ts";
import type { RunResult } from "../../../runner/src/results/run-result.ts";
import { causesOf, count, emptyTally } from "../../../runner/src/results/tally.ts";
import type { FixVerdict } from "../../../runner/src/running/request.ts";
import { finished, testInfo } from "../../../runner/test/support/tests.ts";
import { FixEvidence } from "../../src/fix-evidence.ts";
import type { Demand, FixRow } from "../../src/fix-plan.ts";
import { verdictOn } from "../../src/fix-verdict.ts";

export type Run = Partial<RunResult>;

export const fact = (kind: "slowed" | "warning"): CommandFact =>
  ({ kind, text: "", source: "", line: "" }) as CommandFact;
export const times = (runs: number, run: Run): Run[] => Array(runs).fill(run);
export const fails = (cause: string, more = {}): Run => ({
  outcome: "fail",
  failure: failureWith({ cause, ...more }),
});

export const sought = "a_test.go:10: lost update";
export const moved = "a_test.go:14: lost update";
export const unrelated = "a_test.go:3: no leader";
export const knownBug = { name: "library-bug" };
const code = { text: "t.Fatal(lost)", anchor: "a1" };
export const checkOf = (openRows: ReadonlySet<FixRow>) => ({ openRows, command: "check" });
export const pass: Run = {};
export const skip: Run = { isSkipped: true };
export const skips = (tests: number): Run => ({
  facts: [
    { kind: "runnerSkips", tests },
    { kind: "runnerTests", tests: 1 },
  ],
});
export const ran = (tests: number): Run => ({ facts: [{ kind: "runnerTests", tests }] });
export const bug = fails(sought);
export const other = fails(unrelated);

export const resultOf = (run: Run, iteration = 0): RunResult => ({
  ...finished({ iteration }).result,
  ...run,
});

export interface Stored {
  /** The runs before the fix. Default: one failure and nine passes. */
  readonly before?: readonly Run[];
  readonly demand?: Partial<Demand>;
  readonly row?: Partial<FixRow>;
  readonly control?: Partial<Demand["samples"][number]>;
  /** Whether the failing line is still where it was. */
  readonly isInPlace?: boolean;
  readonly slowLines?: string;
}

/** Returns a cause that demands its one failed seed and three new runs. */
export function causeOf({ before = [bug, ...times(9, pass)], slowLines, ...given }: Stored = {}) {
  const tally = emptyTally([testInfo("TestA", "")]);
  for (const [i, run] of before.entries())
    count(tally, { test: 0, result: resultOf(run, i), log: undefined });
  const cause = causesOf(tally).find(({ text }) => text === sought)!;
  const common = { before: tally.tests[0]!, newRuns: 3 };
  const request = { options: { slowLines } };
  const row = { ...common, name: "TestA", request, overrides: [], seeds: ["1"], ...given.row };
  const demand = {
    ...common,
    row,
    hasFailed: true,
    kind: "ordinary",
    code: "old",
    changedVariables: [],
    changedFiles: [],
    samples: [{ id: "1", code: "old", firstAt: 0, failed: 5, total: 5, ...given.control }],
    options: {},
    failed: cause.tests[0]!,
    header: { seed: "1", variableHashes: {} },
    results: { tally },
    ...given.demand,
  } as Demand;
  if (given.isInPlace) demand.failed.found.code = code;
  return { cause, headline: "lost update", demands: [demand] };
}

export function evidenceOf(demand: Demand, runs: readonly Run[]): FixEvidence {
  const evidence = new FixEvidence(demand);
  evidence.compareCode(() => code);
  for (const [i, run] of runs.entries()) evidence.add(resultOf(run, i));
  return evidence;
}

/** Judges the runs of one row, or of several. The first run of a row has the failed seed. */
export function judge(...rows: (readonly [runs: readonly Run[], stored?: Stored])[]): string {
  const causes = rows.map(([, stored]) => causeOf(stored));
  const evidence = rows.map(([runs], i) => evidenceOf(causes[i]!.demands[0]!, runs));
  const openRows = new Set(evidence.map(({ demand }) => demand.row));
  return textOf(verdictOn({ ...causes[0]!, evidence, seenIn: new Set() }, checkOf(openRows)));
}

export const textOf = ({ outcome, reason, next }: FixVerdict) =>
  `${outcome}: ${reason}${next ? ` => ${next}` : ""}`;
export const clean = times(4, pass);
/** Returns enough runs, of which the last is the given one. */
export const endingIn = (run: Run, others = pass) => [...times(3, others), run];
export const gone = /^gone: .* in \d+ runs, while the old code failed \d+ of \d+ runs$/;

export type Case = [name: string, runs: readonly Run[], stored: Stored, verdict: RegExp];
export const check = (...[, runs, stored, verdict]: Case) =>
  expect(judge([runs, stored])).toMatch(verdict);
