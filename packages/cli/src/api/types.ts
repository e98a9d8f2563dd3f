// The types of `stress()`. This file imports nothing, so that it can be published as it is.

/** A time with its unit, such as `"500ms"`, `"90s"` or `"8h"`. */
export type Duration = `${number}${"ms" | "s" | "m" | "h"}` | (string & {});

type List = string | readonly string[];

/**
 * The options of the command, named as in the configuration file. docs/reference/options.md
 * describes them. The environment and the configuration file provide the defaults, as for the
 * command.
 */
export interface CommandOptions {
  workers: number;
  iter: number;
  sequential: boolean;
  loop: boolean;
  growth: number;
  shard: `${number}/${number}`;
  loadLimit: number;

  raft: string;
  kv: string;
  tests: List;
  clock: "virtual" | "real";
  race: boolean;
  skipInvariants: List;
  timeout: Duration;

  go: string;
  tags: List;
  testArgs: string;
  goNames: List;
  engine: "auto" | "native" | "wasm";
  plan: string;
  workloads: List;
  assertions: "auto" | "on" | "off";
  schedules: List;
  slowLines: List;
  maxStall: Duration;
  startTime: string;
  checkState: boolean;
  checkFields: List;
  shuffle: boolean;
  testOrder: List;
  repeat: number;
  vet: boolean;
  codeHooks: boolean;
  fastMachine: boolean;
  coverprofile: string;

  exec: string;
  shell: boolean;
  before: string;
  timeoutSignal: string;
  grace: Duration;
  keepHung: boolean;
  logLimit: string;

  seed: string;
  checkDeterminism: boolean;

  failFast: boolean;
  bail: boolean;
  failOnFlaky: boolean;
  maxFailures: number;
  for: Duration;
  until: `${number}%@${number}%`;
  strict: boolean;
  require: `${number}%@${number}%`;

  output: string;
  resume: string;
  verbose: number;
  archive: boolean;
  maxLogs: number;
  timing: boolean;
  stats: boolean;
  coverage: boolean;
  report: boolean;
  explainBudget: Duration | 0;
  junit: string;
  summary: string;
  history: string;
  accepted: string;
  color: "auto" | "always" | "never";
  /** Default: true, so that the report has no line for each failed run. */
  quiet: boolean;
  slow: Duration;

  config: string;
  profile: string;
}

export type StressOptions = {
  readonly [Name in keyof CommandOptions]?: CommandOptions[Name] | undefined;
} & {
  /** The names or patterns of the tests to run: `TEST...` on the command line. */
  readonly select?: List | undefined;
  /** The directory in which the command runs. Paths in options are relative to it. */
  readonly cwd?: string | undefined;
  /** Added to the environment of this process. Undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /**
   * Aborts the command. Once its processes have exited, the promise rejects with the abort reason.
   */
  readonly signal?: StressSignal | undefined;
};

/** An `AbortSignal`. Described here so that these types need neither Node's nor the DOM's. */
export interface StressSignal {
  readonly aborted: boolean;
  readonly reason?: unknown;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}

export interface StressResult {
  /** The exit status of the command. */
  readonly status: number;
  /** The seed from which the seeds of all runs are derived. */
  readonly seed: string;
  /** Numbers of runs. `failed` includes accepted failures. */
  readonly passed: number;
  readonly failed: number;
  readonly tests: readonly StressTest[];
  /** One entry for each combination of test, case and cause. */
  readonly failures: readonly StressFailure[];
  /** The selected tests that did not run: they skipped themselves, or the Raft lacks a feature. */
  readonly skipped: readonly string[];
  /** The tests that passed only when the runner of `exec` retried them. */
  readonly flaky: readonly string[];
  /** The goals that no run of a test reached, such as a `sometimes` or a message rule. */
  readonly unreached: readonly { readonly test: string; readonly text: string }[];
  /** Why the result means less than its counts suggest, such as checks that were off. */
  readonly qualifications: readonly {
    readonly kind: string;
    readonly text: string;
    /** Absent if it applies to the whole command. */
    readonly tests?: readonly string[];
    /** Whether it fails the command with the option `strict`. */
    readonly strict: boolean;
  }[];
  /** Requested work that was not done. Each item makes the command fail. */
  readonly shortfalls: readonly string[];
  /** The text that the command has printed. */
  readonly report: string;
}

export interface StressTest {
  readonly name: string;
  /** The runs that passed or failed. */
  readonly runs: number;
  readonly failed: number;
}

export interface StressFailure {
  readonly test: string;
  /** With `exec`, the test that its runner has reported. `test` then names the command. */
  readonly case?: string | undefined;
  /** What accepted failures and the history compare; see docs/reference/nightly-reference.md. */
  readonly id?:
    | Readonly<Partial<Record<"check" | "component" | "location" | "message", string>>>
    | undefined;
  /** The normalised failure message, which is identical for all runs that fail in this way. */
  readonly cause: string;
  /** The number of runs that failed in this way. The other fields describe the first such run. */
  readonly count: number;
  readonly outcome: "fail" | "stuck" | "timeout" | "crash" | "nondeterministic";
  /** The failure message with this run's actual values. */
  readonly reason: string;
  readonly seed: string;
  /** Whether the failure is listed in the accepted-failures file. */
  readonly accepted: boolean;
  /** The absolute path of the log, if one was saved. */
  readonly log: string | undefined;
  /** The command line that repeats the run, in the directory `cwd`. */
  readonly replay: string;
  /** The report of the cause, which may show another run. Absent for an accepted failure. */
  readonly report?: string | undefined;
  /** The command lines that the report has after `next:` and `fixed:`. */
  readonly next?: string | undefined;
  readonly fixed?: string | undefined;
}
