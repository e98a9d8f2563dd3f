import {
  parseKinds,
  parseSlowLines,
  parseTimeOfDay,
  scheduleKinds,
  type Variation,
} from "@raft-stress/engine/run/variation";
import { isNameList, paperNames, stateNames } from "@raft-stress/go/names";
import { parseSeed } from "@raft-stress/results";
import { parseDuration } from "./durations.ts";
import { invariantsHint, parseInvariants } from "./invariant-names.ts";
import { parseShard, type Shard } from "./shard.ts";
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
    "Number of parallel runs. Built-in tests use at most one thread for each processor. In a " +
      "terminal, simulated runs use all processors by default.",
    { letter: "p", default: 1 },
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
  watch: toggle(
    "Rerun the tests when a source file of --raft, --kv, --tests or --go changes. Tests that " +
      "failed run first.",
  ),
  growth: option<number, number>({
    letter: "g",
    argument: "X",
    default: 10,
    expected: "a number of at least 1",
    parse: (text) => (Number(text) >= 1 ? Number(text) : undefined),
    description: "With --loop: the factor by which the number of runs grows from round to round.",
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
      "Do not start another parallel run while the load is N or more. The load is the number " +
      "of runnable threads on Linux, and the load average elsewhere.",
  }),
} as const;

/** The value of --raft and --kv for the code that comes with raft-stress. */
export const builtIn = "built-in";

const implementation = {
  raft: text(
    "FILE",
    "The Raft to test: a TypeScript or JavaScript file that exports makeRaft, or built-in.",
    { defaultText: "your code here, or else built-in" },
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
    "virtual: simulated time; real: real timers. A Go package that cannot run on the virtual " +
      "clock uses the real one.",
  ),
  race: toggle(
    "Use adversarial scheduling: reorder simultaneous events, and delay packets and timers. " +
      "With --go: enable Go's race detector, and delay goroutines more often and for longer. " +
      "With --exec: add -race to go test.",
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
      "Do not check these invariants, such as election-quorum,commit-rule, or `all`. A run " +
      "then continues past a violation, which shows whether the test itself also fails.",
  }),
  timeout: duration(
    "Time limit for one run. A run that exceeds it is stopped and counts as failed. The limit " +
      "is in virtual time for Go tests on the virtual clock, and in real time otherwise. For " +
      "built-in tests on Linux, time spent waiting for a CPU does not count.",
    {
      letter: "T",
      defaultText:
        "60s for built-in tests, 3m for simulated Go labs, 1d for real servers, otherwise 10m",
    },
  ),
} as const;

const go = {
  go: text(
    "DIR",
    "Run the tests of the Go package in or below DIR. DIR can also be one or more package " +
      "patterns, such as ./..., and go test flags such as -short, -run and -args work too. " +
      "In Go code, --go can be left out. " +
      "If the package defines RaftStressCluster, fault injection tests for its servers are added.",
    { bare: "." },
  ),
  tags: text("LIST", "Build tags, separated by commas."),
  testArgs: text("ARGS", "Arguments for the test binary, such as '-test.short -nodes=5'."),
  goNames: option<string>({
    argument: "LIST",
    expected: "pairs that map a name in the paper to one in your code, such as Term=Epoch",
    isList: true,
    parse: (text) => (isNameList(text) ? text : undefined),
    hint: () =>
      `a lab has exported names for ${paperNames.join(", ")}; ` +
      `a Raft's state has fields for ${stateNames.join(", ")}`,
    description:
      "What your code calls the RPCs and fields of Figure 2, if they are not recognised, such as " +
      "AppendEntries=Sync,PrevLogIndex=Prev.At,Success=Err:OK in a lab, or " +
      "CurrentTerm=epoch,Role=mode:Primary:Electing for the state.",
  }),
  engine: choice(
    ["auto", "native", "wasm"],
    "How tests run on the virtual clock. auto: as native programs on Linux, elsewhere as " +
      "WebAssembly. The same seed gives a different run on each engine.",
  ),
  plan: {
    ...text(
      "STEPS",
      "Use this fault plan instead of generating one from the seed. Applies to part X and to " +
        "real servers.",
    ),
    // White space becomes single spaces, because Go's drivers do not know all its other kinds.
    parse: (given: string) => given.trim().replaceAll(/\s+/g, " ") || undefined,
  },
  workloads: option<string>({
    argument: "LIST",
    defaultText: "all",
    expected: "names of workloads, such as watch,lease, or none",
    isList: true,
    parse: (text) => (/^\w+(?:,\w+)*$/.test(text) ? text : undefined),
    description:
      "The workloads of RaftStressCluster that generated plans use, or none. A plan that is " +
      "given with --plan uses those that it names.",
  }),
  assertions: choice(
    ["auto", "on", "off"],
    "Whether a failed assertion of the Antithesis SDK fails a simulated Go test. auto: only in " +
      "the tests of real servers.",
  ),
  checkState: toggle(
    "Check Raft's invariants on the fields of the nodes in every run of a Go lab or a plain Go " +
      "test, and fail a run that violates one. Also compare the replicas of a service, in Go " +
      "or TypeScript, and warn if they differ.",
  ),
  checkFields: option<string>({
    argument: "LIST",
    expected: "names of fields, such as data,lastSeq or Store.data",
    isList: true,
    parse: (text) => (/^[\p{L}\w$#.:-]+(?:,[\p{L}\w$#.:-]+)*$/u.test(text) ? text : undefined),
    description:
      "Fail a run in which one of these fields of a service differs between two replicas that " +
      "have applied the same entries.",
  }),
  schedules: option<string>({
    argument: "LIST",
    defaultText: "a mix",
    expected: `a list of ${scheduleKinds.join(", ")}`,
    isList: true,
    parse: (text) => parseKinds(text)?.join(","),
    description:
      `The kinds of goroutine schedules to use: ${scheduleKinds.join(", ")}. plain varies the ` +
      "order of goroutines, but adds no delays.",
  }),
  slowLines: option<string>({
    argument: "LIST",
    isList: true,
    expected: "lines such as raft.go:534, raft.go:534=5ms or start:raft.go:533=20ms@1/4",
    hint: () => "a delay must be 0 or have the unit ms or s",
    parse: (text) => parseSlowLines(text) && text,
    description:
      "Delay goroutines at these lines, such as raft.go:534=5ms, and use FIFO scheduling " +
      "everywhere else.",
  }),
  maxStall: option<string>({
    argument: "D",
    defaultText: "50ms",
    expected: "0, or a duration from 1ms to 1m, such as 500ms",
    parse(text) {
      if (/^0+(?:m?s)?$/.test(text)) return "0ms";
      const ms = Math.round(parseDuration(text) ?? 0);
      return ms >= 1 && ms <= 60_000 ? `${ms}ms` : undefined;
    },
    description:
      "The most time for which goroutines and timers are delayed, all together, within any " +
      "period of 20 times D. 0 looks for races only. Labs get stalls and this limit only if it " +
      "is set.",
  }),
  startTime: option<string>({
    argument: "TIME",
    expected: "a time of day such as 23:59 or 23:59:58.250",
    parse: (text) => (parseTimeOfDay(text) === undefined ? undefined : text),
    description: "The time of day in UTC at which each run starts.",
  }),
  shuffle: toggle(
    "Run the plain Go tests of a package in one process, in an order that the seed chooses, to " +
      "find tests that affect each other. The same as -shuffle=on.",
  ),
  testOrder: option<string>({
    argument: "LIST",
    isList: true,
    expected: "names of tests, such as TestGrow,TestQuorum",
    parse: (text) => (/^[^,\s]+(?:,[^,\s]+)*$/.test(text) ? text : undefined),
    description:
      "Run each selected Go test in one process with these, in this order. It comes last if " +
      "the list does not name it. With --shuffle, the seed chooses their order.",
  }),
  vet: toggle("Let a Go package pass although go vet has findings. The same as -vet=off.", {
    default: true,
  }),
  codeHooks: toggle(
    "Run plain Go tests and real servers with the hooks that record their code. Use it if `logs` " +
      "says that a failure was not found again with these hooks.",
  ),
  fastMachine: toggle("Simulate a machine that is ten times faster."),
  coverprofile: text(
    "FILE",
    "Like --coverage, and also write a profile for `go tool cover`. Its counts are numbers of " +
      "runs.",
  ),
} as const;

const external = {
  exec: text(
    "CMD",
    "Run this command as the test; it passes with exit status 0, unless the summary of a test " +
      "runner disagrees. {test}, {seed}, {seed:int}, " +
      "{iter} and {worker} are replaced with their values. TEST... only names the runs. No shell " +
      "is used without --shell. The tests of well-known runners get their own rows, as do " +
      "those of any runner that writes JUnit XML to the path {junit}.",
  ),
  shell: toggle("With --exec: run the command in /bin/sh."),
  failOnFlaky: toggle(
    "With --exec: let a test pass if its runner has retried it, and list it as flaky. By " +
      "default, the failed attempt counts.",
    { default: true },
  ),
  before: text(
    "CMD",
    "Run this shell command once before the tests, for instance 'npm run build' to build the " +
      "programs that they start. A replay of their logs runs it again.",
  ),
  timeoutSignal: option<NodeJS.Signals, "SIGQUIT">({
    argument: "SIGNAL",
    default: "SIGQUIT",
    expected: "the name of a signal, such as QUIT or USR1",
    parse: parseSignal,
    description:
      "Signal sent to an external run that exceeds --timeout, so that it prints its stacks.",
  }),
  grace: duration("Time between --timeout-signal and SIGKILL.", {
    default: 2000,
    defaultText: "2s",
  }),
  keepHung: toggle(
    "Do not stop an external run that exceeds --timeout: print its process id, so that you can " +
      "attach a debugger. The run ends when the process exits.",
  ),
  logLimit: option<number, number>({
    argument: "SIZE",
    default: 64 * 1024 * 1024,
    defaultText: "64MB",
    expected: "a size of at least 4KB with its unit, such as 500KB, 64MB or 1GB",
    parse: parseSize,
    description: "Maximum size of an external run's log. The middle of a larger log is removed.",
  }),
} as const;

const reproduce = {
  seed: option<string>({
    argument: "S",
    defaultText: "random",
    expected: "1 to 16 hexadecimal digits, or the seed from a replay command",
    parse: (text) => parseSeed(text) && text,
    description:
      "The seed from which the seeds of all runs are derived. The first run of each test uses " +
      "S itself, so `TEST --seed R -n 1` repeats the run with seed R.",
  }),
  checkDeterminism: toggle("Execute every run twice, and report the first event that differs."),
} as const;

const stop = {
  failFast: toggle("Stop a test after its first failure.", { letter: "x" }),
  bail: toggle("Stop all tests after the first failure."),
  maxFailures: wholeNumber("Stop a test after N failures."),
  for: duration(
    "Stop starting runs after this time. For a nightly run, use -l --for 8h. With --go and " +
      "--exec, each test gets an equal share of the time.",
  ),
  until: rateClaim(
    "Repeat each test until it fails, or until its runs show a failure rate below P with " +
      "confidence C, such as 1%@95%.",
  ),
  require: rateClaim(
    "Exit with status 5 unless the runs show a failure rate below P with confidence C for every " +
      "test that does not skip itself.",
  ),
  strict: toggle(
    "Also exit with status 5 for what is normal in correct projects: a test was skipped, ran in " +
      "real time or left processes behind, a check that you did not request was off, a goal was " +
      "not reached, or an accepted failure may hide another.",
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
    "Continue the command whose --output or --resume directory was DIR. Its finished runs " +
      "count, and only the missing runs are executed.",
  ),
  verbose: option<number, number>({
    isCounted: true,
    letter: "v",
    default: 0,
    expected: "a whole number from 0 to 99",
    parse: (text) => (/^\d{1,2}$/.test(text) ? Number(text) : { true: 1, false: 0 }[text]),
    description:
      "Write more detail to the logs, such as packets, and set VERBOSE in the environment of the " +
      "runs. RAFT_LOG=none|debug|trace selects the level by name.",
  }),
  archive: toggle("Also save the logs of passing runs.", { letter: "a" }),
  maxLogs: wholeNumber(
    "Keep the logs and files of only the first N failures of a test with each cause. All runs " +
      "are still counted. For an accepted failure, at most 10 are kept unless -a is given.",
  ),
  timing: toggle(
    "Add real, user and system time to the table. For built-in tests, user and system time are " +
      "exact only with -p 1.",
    { letter: "t" },
  ),
  stats: toggle(
    "Add failure rates with 95% intervals and percentiles of time to the table. Below the " +
      "table, print every cause of failures in full, how often each invariant was checked, and " +
      "which events occurred.",
  ),
  coverage: toggle(
    "List the code that no run executed. Needs --raft, --kv or --go. For --raft and --kv, also " +
      "suggest an additional test that reaches this code.",
  ),
  report: toggle("Do not write report.html next to the failure logs.", { default: true }),
  explainBudget: duration(
    "Real time for everything after the runs, for all causes together: shrinking, experiments, " +
      "comparisons with passing runs and the recordings for report.html. With 0, nothing is " +
      "shrunk or compared.",
    { defaultText: "6s; 30s or 1m with --go; 3m for real servers" },
    true,
  ),
  json: text(
    "FILE",
    "Write one JSON object per line for the start, each run and the end. If FILE is -, they go " +
      "to stdout, and all other output to stderr.",
  ),
  junit: text("FILE", "Write JUnit XML for CI servers such as Jenkins and GitLab."),
  summary: text("FILE", "Write the table and the causes of failures as Markdown."),
  history: text(
    "FILE",
    "For nightly runs: add the results to this file, and compare them with the last 14 nightly " +
      "runs in it. Exit with status 6 for a new cause or a higher failure rate.",
  ),
  accepted: text(
    "FILE",
    "A file of known failures, written by `raft-stress accept DIR`. These failures are counted " +
      "and listed, but do not fail the command. Pass none to ignore the file.",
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
  quiet: toggle("Print only the results, and leave out the rows of tests that passed.", {
    letter: "q",
  }),
  slow: duration("Report a run that takes longer than D, and again after each further D."),
} as const;

const other = {
  redis: text("URL", "Redis or Valkey server through which `serve` and `worker` exchange runs.", {
    defaultText: "one on this machine, which `serve` starts",
  }),
  config: text("FILE", "Configuration file with defaults for the options, and profiles.", {
    defaultText: "the nearest raft-stress.config.json, .js or .mjs",
  }),
  profile: text("NAME", "Use the options of this profile in the configuration file."),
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
  ...go,
  ...external,
  ...reproduce,
  ...stop,
  ...output,
  ...other,
} as const;

/** The options, grouped under their headings in `--help`. */
export const optionGroups = {
  Runs: runs,
  Implementation: implementation,
  Go: go,
  "External commands and real-time Go tests": external,
  Reproduce: reproduce,
  Stop: stop,
  Output: output,
  Other: other,
};

export type OptionName = keyof typeof optionTable;

type ValueOf<S> = S extends OptionSpec<infer T, infer D> ? T | D : never;

/** All options, parsed, with defaults for those not given. */
export type Options = { readonly [K in OptionName]: ValueOf<(typeof optionTable)[K]> };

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

/** Reports whether the built-in tests run with adversarial scheduling. */
export function isAdversarial(options: Pick<Options, "race" | "exec" | "go">): boolean {
  return options.race && !isExternal(options);
}

/** Reports whether the tests are external commands (--exec, --go). */
export function isExternal({ exec, go }: Partial<Options>): boolean {
  return exec !== undefined || go !== undefined;
}

/** Reports whether the options name any code of the user's, in place of the built-in code. */
export function namesCode(values: Partial<Record<OptionName, unknown>>): boolean {
  const { raft, kv, tests, go, exec } = values;
  return (raft ?? kv ?? tests ?? go ?? exec) !== undefined;
}

/** Returns the options that affect which run a Go test's seed produces. */
export function variationOf(given: Variation) {
  const { plan, workloads, schedules, slowLines, startTime, maxStall } = given;
  const { testOrder, codeHooks = false, fastMachine = false } = given;
  const texts = { plan, workloads, schedules, slowLines, startTime, maxStall, testOrder };
  return { ...texts, codeHooks, fastMachine };
}
