import type { Project } from "@raft-stress/runner/results";
import type { JunitReport } from "../junit/cases.ts";
import type { RunnerReport } from "../runner-report.ts";

export type Variables = Readonly<Record<string, string>>;

/** All that --exec knows about one test runner. The list of them is in `all.ts`. */
export interface Runner {
  /** Matches a command that starts it, without launchers such as `npx` and the program's path. */
  readonly command?: RegExp;
  /** Whether it starts other programs, any of which may be the test. */
  readonly isTaskRunner?: boolean;
  /** A runner whose output it repeats, including that of attempts which it has retried. */
  readonly repeats?: Runner;
  /** Returns the variables that turn off its cache. Every run of every command gets them. */
  withoutCache?(): Variables;
  /** Says what to do if it reports a cached result. */
  readonly cacheAdvice?: string;
  /** Changes a command that starts it, so that it also names its passing tests. */
  withTestNames?(command: string, directory: string): string;
  /** Returns variables with that effect, which also reach it behind a script. */
  namingVariables?(directory: string, command: string): Promise<Variables>;
  /** Changes a command that starts it, for --race. */
  withRaceDetector?(command: string): string;
  /** A note for those who start it. */
  readonly advice?: string;
  /** Matches an option because of which it reports the excluded tests as skipped. */
  readonly filter?: RegExp;
  /** Undoes its changes to the output of the runners that it starts. */
  unwrap?(output: string): string;
  /** Returns the counts for each time that it has run; none if it has printed nothing. */
  readonly readSummary: SummaryReader;
  /** Returns the result of each test that it has printed. */
  readTests?(output: string, project: Project): RunnerReport | undefined;
  /** Matches its output if `amendJunit` or `readTests` supplies all that its JUnit report omits. */
  readonly junitOutput?: RegExp;
  /** Corrects its JUnit report from its output, and leaves those of other runners as they are. */
  amendJunit?(report: JunitReport, output: string, project: Project): JunitReport;
}

/**
 * What the test runners in a run's output say about their own results, summed over all of them. For
 * example, `2 passed, 1 rerun in 0.10s` has `passed: 2`, `retried: 1`, and otherwise 0.
 */
export type Summary = Readonly<Record<(typeof countNames)[number], number>>;

/**
 * `cached` results are from an earlier run. `unfinished` runners have started, but not ended.
 * `packages` have run without a count of their tests, and are counted like one test.
 */
export const countNames = [
  ...(["passed", "failed", "skipped", "retried"] as const),
  ...(["cached", "unfinished", "packages"] as const),
];

/** What is known about the origin of an output. */
interface OutputSource {
  /** The command of --exec. */
  readonly command: string;
  /** Whether the command does nothing but start this runner. */
  readonly isAlone: boolean;
  /** Whether the middle of the output is missing, because it is too long. */
  readonly isCut?: boolean | undefined;
  readonly isFiltered: boolean;
  /** Whether `withTestNames` could not change the command. */
  readonly isScript?: boolean | undefined;
}

/** `output` is plain text. */
export type SummaryReader = (output: string, source: OutputSource) => readonly Partial<Summary>[];
