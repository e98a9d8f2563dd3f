import type { Outcome, RunFailure } from "@raft-stress/results";
import type { ClosingOptions } from "../../../report/src/outputs/closing-options.ts";
import { type FlatFailure, failureWith } from "../../../results/test/flat-failure.ts";
import type { TestInfo } from "../../src/jobs/select.ts";
import type { RunFinished, RunResult } from "../../src/results/run-result.ts";

export function testInfo(name: string, part: string, suite = "raft"): TestInfo {
  const alias = name.replace(/2([A-DX])$/, "3$1");
  return {
    suite,
    name,
    alias,
    part,
    aliasPart: part.replace("2", "3"),
    title: `title of ${name}`,
    servers: 3,
  };
}

/** The end of a command without findings. */
export const ending: ClosingOptions = {
  clock: "virtual",
  reason: "done",
  wallSeconds: 0.5,
  goal: { iterations: 50, maxFailures: undefined, evidence: undefined, timeoutMs: 60_000 },
  width: Number.POSITIVE_INFINITY,
  replayCommand: (test, seed) => `raft-stress ${test} --seed ${seed} -n 1`,
};

/** A few tests in course order. */
export const someTests: readonly TestInfo[] = [
  testInfo("TestInitialElection2A", "2A"),
  testInfo("TestReElection2A", "2A"),
  testInfo("TestBackup2B", "2B"),
  testInfo("TestCount2B", "2B"),
  testInfo("TestFigure82C", "2C"),
  testInfo("TestFigure8Unreliable2C", "2C"),
];

export interface FakeRun {
  readonly test?: number;
  readonly outcome?: Outcome;
  readonly seconds?: number;
  readonly cause?: string;
  readonly place?: string;
  readonly iteration?: number;
  readonly log?: string;
  readonly events?: number;
  /** Further fields of the failure. */
  readonly failure?: FlatFailure | RunFailure;
}

/** Returns the event for a finished run. */
export function finished({
  test = 0,
  outcome = "pass",
  seconds = 1,
  cause = "the cause",
  place,
  iteration = 0,
  log,
  events = 100,
  failure: more,
}: FakeRun): RunFinished {
  const details = {
    cause,
    reason: `the reason of ${iteration}`,
    atMs: 1234.5,
    event: 17,
    ...(place !== undefined && { place }),
    ...more,
  };
  const failure = outcome === "pass" ? {} : { failure: failureWith(details) };
  const result: RunResult = {
    job: { test: someTests[test]!.name, iteration, seed: iteration.toString(16).padStart(16, "0") },
    outcome,
    seconds,
    realMs: 1,
    servers: 3,
    rpcs: 10,
    bytes: 1000,
    commands: 5,
    events,
    traceHash: "0123456789abcdef",
    ...failure,
  };
  return {
    result: { ...result, evidence: { code: "user", hasEnded: true, checks: [] } },
    test,
    log,
  };
}
