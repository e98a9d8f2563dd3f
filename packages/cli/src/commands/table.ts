import type { OptionValues } from "commander";
import type { OptionName, Options } from "../options/table.ts";

/** A module of this folder. */
export interface Action {
  /** `given`: the unparsed command-line options. Returns the exit status. */
  run(words: readonly string[], options: Options, given: OptionValues): Promise<number>;
}

export interface CommandSpec {
  /** The name and the arguments, in Commander's syntax. */
  readonly syntax: string;
  /** The arguments as the help shows them, if the syntax does not say enough. */
  readonly usage?: string;
  readonly sentence: string;
  /** The flags that no other command has, with their meanings. */
  readonly flags?: Readonly<Record<string, string>>;
  /** The options of the table that its help shows, with what they mean for this command. */
  readonly options?: Readonly<Partial<Record<OptionName, string>>>;
  /** Whether it makes runs, so that the other options of the table apply, too. */
  readonly makesRuns?: boolean;
  load(): Promise<Action>;
}

export const commands: readonly CommandSpec[] = [
  {
    syntax: "list [PATTERN...]",
    sentence: "List the tests.",
    options: { go: "The tests of this Go package.", raft: "The tests that this Raft can run." },
    load: () => import("./list.ts"),
  },
  {
    syntax: "replay [WORD...]",
    usage: "LOG | SEED TEST",
    sentence: "Repeat the run of a log, or the run with a seed.",
    flags: {
      "--break-at [EVENT]":
        "Stop in a debugger before this event, in your code. For Go, by default at the failure.",
      "--step": "Print the run event by event, with what changed.",
    },
    options: {
      raft: "Use this Raft instead of that of the log.",
      kv: "Use this service instead of that of the log.",
      engine: "Use this engine for Go instead of that of the log.",
      skipInvariants: "Do not check these invariants.",
    },
    makesRuns: true,
    load: () => import("./replay.ts"),
  },
  {
    syntax: "report [DIR]",
    sentence: "Open the report of failed runs in DIR, by default the newest report.",
    load: () => import("./report.ts"),
  },
  {
    syntax: "logs <LOG>",
    sentence: "Show the trace of a log with a column for each server.",
    flags: {
      "--around <EVENT>": "Only the 20 events before and after this one.",
      "--servers <LIST>": "Only these servers: 0,2.",
      "--topics <LIST>": "Only these topics: VOTE,LEAD.",
    },
    load: () => import("./logs.ts"),
  },
  {
    syntax: "merge DIR...",
    sentence: "Combine the results of all shards (--shard).",
    options: {
      stats: "Add failure rates and percentiles to the table.",
      timing: "Add real, user and system time to the table.",
      require: "Exit with status 5 unless the failure rates are shown to be below P.",
      history: "Add the results to this file, and compare them with its last 14 nights.",
      accepted: "The file of known failures.",
      junit: "Write JUnit XML.",
      summary: "Write the table and the causes as Markdown.",
      json: "Write the totals as a JSON line.",
    },
    load: () => import("./merge.ts"),
  },
  {
    syntax: "accept DIR...",
    sentence: "Add the failures in these --output directories to the file of known failures.",
    flags: {
      "--reason <TEXT>": "Why the new entries are accepted, such as the link to an issue.",
      "--prune": "Add nothing. Remove entries that did not occur, and those of deleted Go tests.",
    },
    options: { accepted: "The file (default: raft-stress.accepted.json)." },
    load: () => import("./accept.ts"),
  },
  {
    syntax: "serve [TEST...]",
    sentence: "Run the tests on all machines that run `raft-stress worker`.",
    options: { redis: "The Redis or Valkey server. Without it, `serve` starts one." },
    makesRuns: true,
    load: () => import("./serve.ts"),
  },
  {
    syntax: "worker [TEST...]",
    sentence: "Make runs for `raft-stress serve`, -p at a time, until interrupted.",
    options: {
      redis: "The server that `serve` uses.",
      workers: "Number of parallel runs.",
      go: "Run only these packages of this checkout. Give --tags and --test-args as for `serve`.",
      exec: "Run only this command. Give --shell and TEST... as for `serve`.",
      before: "Run this shell command before the runs of each `serve`.",
    },
    load: () => import("./worker.ts"),
  },
  {
    syntax: "history [FILE]",
    sentence: "Show failure rates over commits, from the file of --history.",
    load: () => import("./history.ts"),
  },
  {
    syntax: "bisect <GOOD> <BAD> [TEST...]",
    usage: "GOOD BAD [TEST...] [options] [-- COMMAND...]",
    sentence: "Find the commit that raised a failure rate. A command after -- is run as the test.",
    options: {
      go: "Test this Go package of each commit.",
      raft: "Test this Raft of each commit.",
      for: "How long to look for failures of BAD (default: 1m).",
    },
    makesRuns: true,
    load: () => import("./bisect.ts"),
  },
  {
    syntax: "compare <A> <B> [TEST...]",
    sentence: "Compare the failure rates of two Rafts, or of two --output directories.",
    options: { iter: "Number of runs of each test for each Raft." },
    makesRuns: true,
    load: () => import("./compare.ts"),
  },
  {
    syntax: "init [FILE]",
    sentence: "Write an empty Raft with hints to FILE (default: my-raft.ts).",
    options: {
      kv: "Write an empty key/value service instead (default: my-kv.ts).",
      go: "Write the test file for real servers into DIR instead (default: cluster_test.go).",
    },
    load: () => import("./init.ts"),
  },
];
