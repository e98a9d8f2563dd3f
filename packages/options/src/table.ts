import type { ExecSettings } from "@raft-stress/exec/type";
import type { GoSettings } from "@raft-stress/go/type";
import { parseSeed } from "@raft-stress/results";
import type { Settings } from "@raft-stress/runner/settings";
import { parseShard, type Shard } from "@raft-stress/runner/settings";
import type { TypeScriptSettings } from "@raft-stress/typescript/type";
import { goOptions } from "./go-options.ts";
import { invariantsHint, parseInvariants } from "./invariant-names.ts";
import {
  argumentText,
  choice,
  duration,
  type OptionSpec,
  option,
  parseReporters,
  parseSignal,
  parseSize,
  type ReporterName,
  rateClaim,
  text,
  toggle,
  wholeNumber,
} from "./spec.ts";

const runs = {
  workers: wholeNumber(
    "Number of parallel runs. TypeScript tests use at most one thread for each processor.",
    {
      letter: "p",
      default: 1,
      defaultText: "all processors for simulated runs in a terminal, otherwise 1",
    },
  ),
  iter: wholeNumber("Number of runs of each test.", { letter: "n", default: 10 }),
  sequential: toggle(
    "Finish all runs of one test before starting the next. By default, the tests take turns.",
    { letter: "s" },
  ),
  loop: toggle(
    "Repeat in rounds until interrupted. Totals and log numbers continue from round to round.",
    { letter: "l" },
  ),
  watch: toggle("Rerun the tests when your code changes. Tests that failed run first."),
  growth: option<number, number>({
    letter: "g",
    argument: "X",
    default: 10,
    expected: "a number of at least 1",
    parse: (text) => (Number(text) >= 1 ? Number(text) : undefined),
    description: "Multiply the runs by X in each round of --loop.",
  }),
  shard: option<Shard>({
    argument: "M/N",
    expected: "the shard number and the total number of shards, such as 2/8",
    parse: parseShard,
    description:
      "Split the runs into N shards, and run shard M. All shards need the same --seed. " +
      "`raft-stress merge DIR...` combines their --output directories.",
  }),
  loadLimit: option<number>({
    argument: "N",
    expected: "a number above zero",
    parse: (text) => (Number(text) > 0 ? Number(text) : undefined),
    description:
      "Start no parallel run while the load is N or more. The load is the number of runnable " +
      "threads on Linux, and the load average elsewhere.",
  }),
} as const;

/** The value of --raft and --kv for the code that comes with raft-stress. */
export const builtIn = "built-in";

const implementation = {
  raft: text(
    "FILE",
    "The Raft to test: a TypeScript or JavaScript file that exports makeRaft, or `built-in`.",
    { defaultText: "the one in your project, if any" },
  ),
  kv: text(
    "FILE",
    "The key/value service to test: a TypeScript or JavaScript file that exports makeServer " +
      "and makeClerk.",
    { bare: "my-kv.ts", defaultText: "built-in" },
  ),
  tests: option<readonly string[]>({
    argument: "FILE",
    expected: "the paths of files, separated by commas",
    isList: true,
    parse: (text) => (text.split(",").includes("") ? undefined : text.split(",")),
    description:
      "Add your own tests: a TypeScript or JavaScript file that uses raft-stress/test. Can be " +
      "repeated. Without TEST..., only these tests run.",
  }),
  clock: choice(
    ["virtual", "real"],
    "Run in virtual (simulated) or in real time. A Go package that cannot run on the " +
      "virtual clock uses the real one.",
  ),
  race: toggle(
    "Use adversarial scheduling and Go's race detector. In TypeScript, it reorders " +
      "simultaneous events, and delays packets and timers. With --go, it delays goroutines " +
      "more often and for longer. With --exec, it adds -race to go test.",
    { letter: "r", oppositeLetter: "R" },
  ),
  skipInvariants: option<readonly string[]>({
    argument: "LIST",
    expected: "names of invariants, separated by commas",
    isList: true,
    parse: parseInvariants,
    hint: invariantsHint,
    format: (names) => (`${names}` === `${parseInvariants("all")}` ? "all" : `${names}`),
    description:
      "Do not check these invariants. Give names such as election-quorum,commit-rule, or " +
      "`all`. A run then continues past a violation, which shows whether the test itself also " +
      "fails.",
  }),
  timeout: duration(
    "Time limit for one run. A run that exceeds it fails. The limit is in virtual time for " +
      "simulated Go tests, and in real time otherwise. For TypeScript tests on Linux, time " +
      "spent waiting for a CPU does not count.",
    {
      letter: "T",
      defaultText:
        "60s for TypeScript, 3m for simulated Go labs, 1d for real servers, otherwise 10m",
    },
  ),
} as const;

const external = {
  exec: text(
    "CMD",
    "Run this command as the test. It passes with exit status 0, unless the summary of a " +
      "test runner disagrees. {test}, {seed}, {seed:int}, {iter} and {worker} are replaced " +
      "with their values, and {test} is each test name that you give. The tests of " +
      "well-known runners get their own rows, as do those of any runner that writes JUnit XML " +
      "to the path {junit}.",
  ),
  shell: toggle("Run the command of --exec in /bin/sh."),
  failOnFlaky: toggle(
    "Let a test pass if its runner has retried it. It is listed as flaky. By default, the " +
      "failed attempt counts.",
    { default: true },
  ),
  before: text(
    "CMD",
    "Run this shell command once before the tests. For example: 'npm run build'. A replay " +
      "runs it again.",
  ),
  timeoutSignal: option<NodeJS.Signals, "SIGQUIT">({
    argument: "SIGNAL",
    default: "SIGQUIT",
    expected: "the name of a signal, such as QUIT or USR1",
    parse: parseSignal,
    description:
      "The signal for a run that exceeds --timeout. It should make the run print its stacks.",
  }),
  grace: duration("Time between --timeout-signal and SIGKILL.", {
    default: 2000,
    defaultText: "2s",
  }),
  keepHung: toggle(
    "Do not stop a run that exceeds --timeout. Its process id is printed, so that you can " +
      "attach a debugger.",
  ),
  logLimit: option<number, number>({
    argument: "SIZE",
    default: 64 * 1024 * 1024,
    defaultText: "64MB",
    expected: "a size of at least 4KB with its unit, such as 500KB, 64MB or 1GB",
    parse: parseSize,
    description: "Maximum size of a log. The middle of a larger log is removed.",
  }),
} as const;

const reproduce = {
  seed: option<string>({
    argument: "S",
    defaultText: "random",
    expected: "1 to 16 hexadecimal digits, or the seed from a replay command",
    parse: (text) => parseSeed(text) && text,
    description:
      "The seed from which those of all runs are derived. The first run of each test uses S " +
      "itself, so `TEST --seed S -n 1` repeats the run with seed S.",
  }),
  checkDeterminism: toggle(
    "Execute every run twice, and compare the two. The first event that differs is reported.",
  ),
} as const;

const stop = {
  failFast: toggle("Stop a test after its first failure.", { letter: "x" }),
  bail: toggle("Stop all tests after the first failure."),
  maxFailures: wholeNumber("Stop a test after N failures."),
  for: duration(
    "End the runs after this time. A started real-time run still finishes. With --go and " +
      "--exec, the tests share the time equally.",
  ),
  until: rateClaim(
    "Run until a test fails, or its rate is below P. C is the confidence, as in 1%@95%.",
  ),
  require: rateClaim(
    "Give status 5 unless failure rates are below P. C is the confidence. No runs are " +
      "added, and tests that skip themselves do not count.",
  ),
  strict: toggle(
    "Do not pass if a test or a check was left out. For example, a test that was skipped or " +
      "ran in real time then gives status 5. `help failure-reference#qualified-results` lists " +
      "the cases.",
  ),
} as const;

const output = {
  output: text(
    "DIR",
    "Directory for the results. The default one is created only for a failure or with --archive.",
    { letter: "o", defaultText: "YYYYMMDD_HHMMSS" },
  ),
  resume: text(
    "DIR",
    "Continue the command that saved its results in DIR. Only the missing runs are executed.",
  ),
  verbose: option<number, number>({
    isCounted: true,
    letter: "v",
    default: 0,
    expected: "a whole number from 0 to 99",
    parse: (text) => (/^\d{1,2}$/.test(text) ? Number(text) : { true: 1, false: 0 }[text]),
    description:
      "Write more detail to the logs, such as packets. It also sets VERBOSE for the runs. " +
      "RAFT_LOG=none|debug|trace selects the level by name.",
  }),
  archive: toggle("Also save the logs of passing runs.", { letter: "a" }),
  maxLogs: wholeNumber(
    "Keep only N logs for each test and cause. All runs are still counted. For an accepted " +
      "failure, at most 10 are kept unless -a is given.",
  ),
  timing: toggle(
    "Add real, user and system time to the table. For TypeScript tests, the last two are " +
      "exact only with -p 1.",
    { letter: "t" },
  ),
  stats: toggle(
    "Add failure rates and percentiles to the table. Also print every cause in full, how " +
      "often each invariant was checked, and which events occurred.",
  ),
  coverage: toggle(
    "List your code that no run executed. For TypeScript, also suggest a test that reaches " +
      "it.",
  ),
  report: toggle("Do not write report.html next to the failure logs.", { default: true }),
  explainBudget: duration(
    "Real time for explaining all failures. It covers shrinking, experiments, comparisons " +
      "with passing runs and the recordings for report.html. With 0, nothing is shrunk or " +
      "compared.",
    { defaultText: "6s; 30s for Go labs, 1m for plain Go tests, 3m for real servers" },
    true,
  ),
  json: text(
    "FILE",
    "Write the runs and the summary as JSON lines. If FILE is -, they go to stdout, and all " +
      "other output to stderr.",
  ),
  junit: text("FILE", "Write JUnit XML for a CI server."),
  summary: text("FILE", "Write the table and the causes as Markdown."),
  history: text(
    "FILE",
    "Compare with earlier nights, and add this one. The last 14 nightly runs in FILE count. " +
      "A new cause or a higher failure rate gives status 6.",
  ),
  accepted: text(
    "FILE",
    "The file of known failures. `raft-stress accept DIR` writes it. These failures are " +
      "counted and listed, but do not fail the command. `none` ignores the file.",
    { defaultText: "the nearest raft-stress.accepted.json" },
  ),
  reporter: option<readonly ReporterName[]>({
    argument: "LIST",
    defaultText: "auto",
    expected: "a list of panel, line, json, junit, github and markdown",
    parse: parseReporters,
    description:
      "Names of reporters, separated by commas. panel and line are progress displays. json, " +
      "junit and markdown write to stdout. github prints annotations and writes the job summary; " +
      "it is the default in GitHub Actions.",
  }),
  progress: choice(
    ["auto", "panel", "line", "none"],
    "Progress display on stderr. auto shows a live panel on a terminal. Without a terminal, it " +
      "prints a line if runs have finished since the last one, at most every 30 s.",
  ),
  color: choice(
    ["auto", "always", "never"],
    "When to use colours. auto follows NO_COLOR, FORCE_COLOR and TERM=dumb.",
  ),
  quiet: toggle("Print only the results, without passing tests.", {
    letter: "q",
  }),
  slow: duration("Say when a run takes longer than D in real time."),
} as const;

const other = {
  redis: text("URL", "The Redis or Valkey server of `serve` and `worker`.", {
    defaultText: "one on this machine, which `serve` starts",
  }),
  config: text("FILE", "The file with default options and profiles.", {
    defaultText: "the nearest raft-stress.config.json, .js or .mjs",
  }),
  profile: text("NAME", "Use this profile of the configuration file."),
  dryRun: toggle("Print the tests that would run, and run nothing."),
} as const;

/**
 * Every option of the command. The command line, the environment (`RAFT_STRESS_` + name), the
 * configuration file, `--help` and docs/reference/options.md are derived from this table. Keys are
 * the long names in camel case. `scopes.ts` must say where each applies.
 */
export const optionTable = {
  ...runs,
  ...implementation,
  ...goOptions,
  ...external,
  ...reproduce,
  ...stop,
  ...output,
  ...other,
} as const satisfies OptionTable;

/** The options, grouped under their headings in `--help`. */
export const optionGroups = {
  Runs: runs,
  Implementation: implementation,
  Go: goOptions,
  "External commands and real-time Go tests": external,
  Reproduce: reproduce,
  Stop: stop,
  Output: output,
  Other: other,
};

export type OptionName = keyof typeof optionTable;

/** The settings that only the command and its reports read. */
interface CommandSettings {
  readonly watch: boolean;
  readonly stats: boolean;
  readonly reporter: readonly ReporterName[] | undefined;
  readonly progress: "auto" | "panel" | "line" | "none";
  readonly color: "auto" | "always" | "never";
  readonly redis: string | undefined;
  readonly config: string | undefined;
  readonly profile: string | undefined;
}

declare module "@raft-stress/runner/settings" {
  interface Settings extends CommandSettings {}
}

/** The settings of the runner, of all subjects and of the command. */
export type Options = Settings & TypeScriptSettings & GoSettings & ExecSettings;

type OptionTable = {
  readonly [Name in keyof Options]: OptionSpec<NonNullable<Options[Name]>, Options[Name]>;
};

export const optionNames = Object.keys(optionTable) as readonly OptionName[];

/** `checkDeterminism` -> `check-determinism`. */
export function longName(name: OptionName): string {
  return name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** `checkDeterminism` -> `--check-determinism`. */
export function flagOf(name: OptionName): string {
  return `--${longName(name)}`;
}

/** Returns an option as the help shows it: `-n, --iter <N>`. */
export function flagsOf(name: OptionName): string {
  const spec: OptionSpec<unknown, unknown> = optionTable[name];
  const letter = spec.letter === undefined ? "" : `-${spec.letter}, `;
  return `${letter}--${spec.default === true ? "no-" : ""}${longName(name)}${argumentText(spec)}`;
}

/** `checkDeterminism` -> `RAFT_STRESS_CHECK_DETERMINISM`. */
export function environmentName(name: OptionName): string {
  return `RAFT_STRESS_${longName(name).replaceAll("-", "_").toUpperCase()}`;
}

/** Reports whether the options name any code of the user's, in place of the built-in code. */
export function namesCode(values: Partial<Record<OptionName, unknown>>): boolean {
  const { raft, kv, tests, go, exec } = values;
  return (raft ?? kv ?? tests ?? go ?? exec) !== undefined;
}
