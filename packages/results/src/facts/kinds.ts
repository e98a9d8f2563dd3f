// The kinds of facts. Facts exist to be stored, so one declaration is both their type and their
// format in runs.json. To add a kind, add its row here.
import * as v from "valibot";
import { count, fields, flag, number, text, texts, type Written, word } from "../schema/values.ts";
import type { QualificationKind } from "./qualification.ts";

/** Says which facts of a kind are merged into one, and which of them gives it its fields. */
interface MergeRule<Field> {
  /** Facts of one test are merged if these fields are equal. The default is all required texts. */
  readonly mergedBy?: readonly Field[];
  /** The fact with the highest value in this field is kept, and is listed first. */
  readonly highest?: Field;
}

/** Facts that the rule does not order are sorted by their test and their first text. */
function kind<Required extends v.ObjectEntries, Optional extends v.ObjectEntries = NoFields>(
  required: Required,
  rule: MergeRule<NoInfer<keyof Required>> & { readonly optional?: Optional } = {},
) {
  const names = Object.keys(required).filter((name) => required[name]!.type === "string");
  const collections = Object.keys(required).filter((name) =>
    ["record", "array"].includes(required[name]!.type),
  );
  const common = {
    /** The test whose runs produced the fact. */
    test: text,
    /** The number of runs that produced it; 0 if it was known before the runs. The default is 1. */
    runs: count,
  };
  const schema = fields(required, { ...common, ...(rule.optional as Optional) });
  const { mergedBy = names, highest } = rule;
  return { schema, texts: names, collections, mergedBy, highest };
}

type NoFields = Record<never, never>;

/** A sentence for the user. */
const notice = kind(
  { text },
  {
    optional: {
      /** Sentences with one topic are merged, although their texts differ. */
      topic: text,
      /** Among the sentences of a topic, that with the lowest number is kept. The default is 0. */
      order: number,
      /** The heading under which reports list it. */
      qualifies: word<QualificationKind>(),
      /** The names of the invariants that were off or incomplete for this reason. */
      weakens: texts,
      /** Whether it depends on the seed, and so still needs the log and replay command of a run. */
      needsReplay: flag,
    },
  },
);

// In all kinds, `count` is how often something has happened. Merging adds the counts.
export const factKinds = {
  /** The command does something differently than usual. The terminal shows it on stderr. */
  warning: notice,
  /** Like `warning`, but the terminal shows it below the table. */
  note: notice,
  /** Something was requested but not done. The command fails. */
  omission: notice,
  /** A passing run has not checked or simulated something. Without `qualifies` it is a remark. */
  notCovered: notice,
  /** Evidence is missing, such as a shard's runs or a requested check. The command fails. */
  missing: kind({ text }),
  /** What the runs of a kept log show. */
  keptLog: kind({ text, finishedRuns: count }, { mergedBy: [], highest: "finishedRuns" }),
  /** The lines in which `replay --check-fix` says whether each cause is gone. */
  fix: kind({ text }, { mergedBy: [] }),
  /** The check of a fix has left out a test, because the verdicts on its causes were known. */
  needless: kind({}),
  /** A test has failed with the code of this hash, and so many runs at a time. */
  failedCode: kind(
    { code: text, workers: count },
    {
      mergedBy: [],
      highest: "workers",
      optional: {
        /** See `Sample.id` and `variables`. `setup` hashes the test and its settings. */
        ...{ id: text, variables: v.record(text, text), setup: text },
        /** Version 2.1.0 stored a hash of each variable that was set, without its name. */
        environment: texts,
      },
    },
  ),
  /** The files of that `code`, apart from the files and directories that were `written`. */
  failedFiles: kind({ code: text, hashes: v.record(text, text), written: texts }),
  /** A command has passed, but no runner has confirmed that. `why` may be empty. */
  onlyExitStatus: kind({ why: text }),
  /** A sentence for those whose command starts a certain runner. */
  runnerAdvice: kind({ text }),
  /** The most tests that a command's runner is known to have run, or skipped, in one run. */
  runnerTests: kind({ tests: count }, { highest: "tests" }),
  runnerSkips: kind({ tests: count }, { highest: "tests" }),

  /** Runs have reached the end of their test, or failed. `code` is that of `RunEvidence`. */
  finished: kind({ code: text }),
  /** The options of a test request a check. For `field`, the `name` is one of --check-fields. */
  requested: kind({ check: text, name: text }),
  /** Runs have had a `RunCheck`. */
  checked: kind({ check: text }),

  /** A test runs in real time. `reason` is what it does, such as `opens a plugin`. */
  realTime: kind({ reason: text }),
  /** The run lacked a requested check, such as `the virtual clock`. */
  lostCheck: kind({ check: text }),
  /** Go tests ran without the race detector, which --race would add. */
  raceDetectable: kind({}),
  /** The runs are of a lab's own test, with the default schedules. */
  courseTest: kind({}),
  /** `go vet` has findings, with which `go test` fails before it runs a test. */
  vetFindings: kind({}),
  /** A race in the course's tester has ended a run, which is not counted. */
  testerRace: kind({}),
  /** A passing run of a lab has printed a warning, as the course's tester does. */
  testerWarning: kind({ text }, { mergedBy: [] }),
  /** A slow line, as --slow-lines names it, has delayed a goroutine. */
  slowed: kind({ source: text, line: text }, { mergedBy: ["line"] }),

  /** A run was slower than real time. `cost` gives its CPU time and its virtual time. */
  busy: kind({ cost: text, cpuMs: number }, { mergedBy: [], highest: "cpuMs" }),
  /** The loop at `line` has made a lab's run slow. */
  busyLoop: kind(
    { cost: text, line: text, cpuMs: number },
    { mergedBy: ["line"], highest: "cpuMs" },
  ),
  /** The loop at `line` has kept checking without blocking. */
  pollingLoop: kind({ line: text }),
  /** The longest run of a test, if it took seconds. */
  longRun: kind({ work: text, realMs: number }, { mergedBy: [], highest: "realMs" }),
  /** Names the functions that took the time of that run. */
  hotFunctions: kind({ text }, { mergedBy: [] }),
  /** --for has stopped a run. `progress` says how far it got, such as `after 3.0 s`. */
  stopped: kind({ progress: text }, { mergedBy: [] }),
  /** Like `stopped`, for a long run. It is kept until --resume finishes that run. */
  unfinished: kind(
    { progress: text, iteration: number, cpuMs: number },
    { mergedBy: ["iteration"], highest: "cpuMs" },
  ),

  /** Simulated servers have read this version of a file. Its path is relative to the checkout. */
  read: kind({ file: text, hash: text }),
  /** With --resume and --shard, the variables that the code or its runner mentions. */
  variables: kind({ hashes: v.record(text, text) }),
  /** A source file changed during the runs. */
  edited: kind({ file: text }),
  /** The runs are from before the latest change of the code. */
  outdated: kind({}),
  /** A later command with the directory of this shard has begun, but has written no results. */
  superseded: kind({}),
  /** A passing run changed a tracked file in its copy. */
  discarded: kind({ file: text }, { mergedBy: [] }),
  /** Runs left processes behind. `example` has the test and the seed of one. */
  leak: kind({ example: text }, { mergedBy: [] }),

  /** A Go run did not expose the inputs of an invariant. */
  unchecked: kind({ invariant: text }),
  /** A run did not check an invariant that had been announced. The most specific `why` is kept. */
  missedInvariant: kind(
    { why: text, invariant: text, specificity: number },
    { mergedBy: ["invariant"], highest: "specificity" },
  ),
  /** The invariants could not read a message. `problem` is what is wrong with a field, or empty. */
  unreadable: kind({ example: text, problem: text }, { mergedBy: ["problem"] }),

  /** How often real servers had an event, and how to trigger it. */
  covered: kind({ advice: text, event: text, count }, { mergedBy: ["event"] }),
  /** The most bytes that a passing run had in one acknowledged `value`, or in its whole `state`. */
  written: kind({ of: text, bytes: count }, { highest: "bytes" }),
  /** How often a step of the plans for real servers took effect. */
  fault: kind({ verb: text, count }),
  /** How many operations of a workload had this outcome. */
  operations: kind({ workload: text, outcome: text, count }),
  /** How often passing runs had an event that their test requires. `text` is shown for none. */
  required: kind({ text, event: text, count }, { mergedBy: ["event"] }),
  /** A passing run could not have seen a required event. `text` names it and says why. */
  unobserved: kind({ text, event: text }, { mergedBy: ["event"] }),
  /** How many runs reached a goal, such as a `sometimes`. `text` is shown if none did. */
  goal: kind({ text, goal: text, count }, { mergedBy: ["goal"] }),
  /** How many runs satisfied an Antithesis assertion. The place in the sources is preferred. */
  assertion: kind(
    { place: text, type: text, message: text, isDeclared: flag, count },
    { mergedBy: ["type", "message"], highest: "isDeclared" },
  ),

  /** --check-state has checked the state of a run. */
  stateChecked: kind({}),
  /** It has checked a run only in part. */
  stateGap: kind({ why: text }),
  /** It has not checked a run at all. */
  stateUnchecked: kind({ why: text }),
  /** The replicas of a service were compared in a field. */
  comparedField: kind({ field: text }),
  /** How many runs compared a field that --check-fields names. */
  namedField: kind({ field: text, count }),
  /** Replicas were compared only in part, or not at all. */
  replicaGap: kind({ why: text }),

  /** A selected test is declared with `test.skip`. */
  skipped: kind({ name: text }),
  /** A selected test was left out, because the Raft lacks a feature. */
  unsupported: kind({ name: text }),
  /** The Go binary has no subtest of this name. */
  unknownTest: kind({}),
  /** A subtest skipped itself. */
  skippedSubtest: kind({}),
  /** A run of --exec failed, and not all of its failures may be known. */
  unknownRunner: kind({}),
};

export type FactKind = keyof typeof factKinds;

/** A fact of one kind. */
export type FactOf<Kind extends FactKind> = {
  [K in Kind]: { readonly kind: K } & Written<(typeof factKinds)[K]["schema"]>;
}[Kind];

/**
 * Something that a command has observed besides the outcomes of its runs. The tally and runs.json
 * keep all facts, so that --resume, `merge` and `serve` know as much as a local command.
 *
 * For example, a run of TestPlugin that could not be simulated gives:
 *
 *     { kind: "realTime", test: "TestPlugin", reason: "opens a plugin" }
 */
export type CommandFact = FactOf<FactKind>;

export type Notice = FactOf<"warning" | "note" | "omission" | "notCovered">;

export const isNotice = (fact: CommandFact): fact is Notice => factKinds[fact.kind] === notice;

export const storedFact = v.variant(
  "kind",
  Object.entries(factKinds).map(([name, { schema }]) =>
    v.object({ kind: v.literal(name), ...schema.entries }),
  ),
) as unknown as v.GenericSchema<CommandFact>;
