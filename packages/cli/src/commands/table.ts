import type { OptionName } from "@raft-stress/options";

export interface CommandSpec {
  /** The name and the arguments, in Commander's syntax. */
  readonly syntax: string;
  /** The arguments as shown in the help, if they differ from `syntax`. */
  readonly usage?: string;
  readonly description: string;
  /** The flags specific to this command, with their descriptions. */
  readonly flags?: Readonly<Record<string, string>>;
  /** Descriptions of general options that mean something special for this command. */
  readonly options?: Readonly<Partial<Record<OptionName, string>>>;
  /** Its place in the manual, as PAGE or PAGE#ANCHOR. */
  readonly guide?: string;
  /** Whether it only describes raft-stress, and so reads no options. */
  readonly isHelp?: boolean;
}

export const nameOf = ({ syntax }: CommandSpec): string => syntax.split(" ")[0]!;

export const commands: readonly CommandSpec[] = [
  {
    syntax: "list [PATTERN...]",
    description: "List the tests.",
    options: {
      go: "List the tests of this Go package.",
      raft: "List the tests that this Raft supports.",
      tests: "Also list the tests in this file.",
    },
  },
  {
    syntax: "replay [WORD...]",
    guide: "failure-reference#replays",
    usage: "[LOG... | DIR | SEED TEST]",
    description:
      "Repeat a run, or check whether failures are fixed. A log or a seed repeats one run. " +
      "Several logs, or a directory of logs, run as a regression suite. Without an argument, " +
      "it checks the latest failures.",
    flags: {
      "--check-fix":
        "Say whether the failures in an output directory are fixed. Given a log, check only its " +
        "cause.",
      "--break-at [EVENT]":
        "Stop in a debugger before this event. For Go, the default is to stop at the failure.",
      "--step": "Print a TypeScript run event by event, with what changed.",
      "--commit <COMMIT>": "Use the code of this Git commit, in a temporary copy.",
    },
    options: {
      raft: "Use this Raft instead of the one in the log.",
      kv: "Use this service instead of the one in the log.",
      tests: "Use this test file instead of those in the log.",
      go: "Use this Go package instead of the one in the log.",
      engine: "Use this Go engine instead of the one in the log.",
      skipInvariants: "Do not check these invariants; `all` skips every one.",
      explainBudget:
        "Time for shrinking the failure. With 0 and --no-report, only the run is repeated.",
      iter: "Runs of each log (default: 1; with several logs 100, or 10 in real time).",
    },
  },
  {
    syntax: "report [DIR]",
    description: "Open report.html in a browser. Without DIR, it opens the newest one.",
  },
  {
    syntax: "logs <LOG>",
    guide: "debugging",
    description: "Show what happened in the run of a log. The run is replayed if necessary.",
    flags: {
      "--code <EVENTS>":
        "Show the lines that ran in these events, such as 7,12. 12@raft.go:80 keeps that " +
        "line from being folded away.",
      "--field <NAME>": "Show each write of this field, with its value, line and callers.",
      "--state <EVENT>": "Show the fields of all servers after this event.",
      "--grep <TEXT>": "Show all that mentions this text, or a line such as raft.go:120.",
      "--operation <WHICH>":
        "Follow the client operations with a step in this event, or with this text in their " +
        "call or value.",
      "--around <EVENT>": "Show only the 20 events before and after this one.",
      "--servers <LIST>": "Show only these servers, such as 0,2.",
      "--topics <LIST>": "Show only these topics, such as VOTE,LEAD, or `all`.",
      "--commit <COMMIT>": "Use the code of this Git commit, in a temporary copy.",
    },
    options: { json: "Write the answer as JSON lines. If FILE is -, they go to stdout." },
  },
  {
    syntax: "merge DIR...",
    guide: "nightly",
    description: "Combine the results of all shards (--shard).",
    options: {
      go: "Look for the accepted-failures file in this package, too.",
      output: "The directory for report.html and for `accept` (default: named after the time).",
      report: "Do not write report.html.",
      until: "The same as --require.",
      stats: "Add failure rates and percentiles to the table.",
      timing: "Add real, user and system time to the table.",
      require: "Exit with status 5 unless the failure rates are shown to be below P.",
      strict: "Exit with status 5 if a test or a check was left out.",
      history:
        "Add the results to this file, and compare them with the last 14 nightly runs in it.",
      accepted: "The accepted-failures file.",
      junit: "Write JUnit XML.",
      summary: "Write the table and the causes as Markdown.",
      json: "Write the totals and the causes as a JSON line.",
    },
  },
  {
    syntax: "accept DIR...",
    guide: "nightly-reference#accepted-failures",
    description:
      "Accept the failures in output directories as known. They are added to the " +
      "accepted-failures file.",
    flags: {
      "--reason <TEXT>": "Why the new entries are accepted, such as the link to an issue.",
      "--known-bug <NAME>": "Accept all known bugs of this bug's library, and no other failure.",
      "--prune":
        "Instead of adding entries, remove those that did not occur or whose Go test was deleted.",
    },
    options: { accepted: "The accepted-failures file (default: raft-stress.accepted.json)." },
  },
  {
    syntax: "serve [TEST...]",
    guide: "nightly-reference#workers",
    description: "Run the tests on all machines that run `raft-stress worker`.",
    options: { redis: "The Redis or Valkey server. Without it, `serve` starts one." },
  },
  {
    syntax: "worker [TEST...]",
    guide: "nightly-reference#workers",
    description: "Run tests for `raft-stress serve` until interrupted.",
    options: {
      redis: "The Redis or Valkey server that `serve` uses.",
      workers: "Number of parallel runs.",
      go:
        "Run only these packages of this checkout. Pass the same --tags and --test-args as to " +
        "`serve`.",
      exec: "Run only this command. Pass the same --shell and TEST... as to `serve`.",
      before: "Run this shell command before starting work for each `serve` command.",
    },
  },
  {
    syntax: "history [FILE]",
    description: "Show failure rates by commit, from a --history file.",
  },
  {
    syntax: "bisect <GOOD> <BAD> [TEST...]",
    guide: "debugging#find-the-commit-with-bisect",
    usage: "GOOD BAD [TEST...] [options] [-- COMMAND...]",
    description:
      "Find the commit that raised a failure rate. A command after -- is run as the test.",
    options: {
      go: "Test this Go package at each commit.",
      raft: "Test this Raft at each commit.",
      tests: "Run the tests in this file, as it is now, at each commit.",
      for: "How long to look for failures at BAD (default: 1m).",
    },
  },
  {
    syntax: "compare <A> <B> [TEST...]",
    guide: "debugging#compare-two-rafts-or-two-results",
    description: "Compare the failure rates of two Rafts or two output directories.",
    options: { iter: "Number of runs of each test for each Raft." },
  },
  {
    syntax: "init [FILE]",
    description:
      "Write a skeleton of a Raft, a service or a test. The default is my-raft.ts; see also " +
      "--kv, --tests and --go.",
    flags: {
      "--container": "Write a dev container with Linux and Go instead. FILE names its directory.",
    },
    options: {
      kv: "Write a key/value service skeleton instead (default: my-kv.ts).",
      tests: "Write a skeleton of your own tests to this file instead.",
      go: "Write the test file for real servers into DIR instead (default: cluster_test.go).",
    },
  },
  {
    syntax: "help [COMMAND|OPTION|PAGE|WORD]",
    description: "Show or search the manual, the commands and the options.",
    isHelp: true,
  },
  {
    syntax: "completion <bash|zsh|fish>",
    description: "Print a script for tab completion.",
    isHelp: true,
  },
];
