// What a command reports. The command decides it once, so that the terminal, the page, JUnit,
// Markdown, the annotations and JSON cannot disagree.
import type { Outcome, ShownEvent } from "@raft-stress/results";
import type { QualificationKind } from "@raft-stress/results/facts";
import type { JsonSummary, JsonTest } from "@raft-stress/results/json";

/**
 * The report of a command, as plain data in its final words and order. No text has line breaks or
 * padding for a particular output.
 *
 * For example, if 25 of 80 runs fail and an entry accepts 11 of them, the title is `25 of 80 runs
 * failed, 11 of them accepted`, `causes` explains the other 14, and `accepted` lists the entry.
 */
export interface Report {
  readonly title: string;
  readonly result: Result;
  /** The rows of the table. Of very many tests, those that have passed share a row. */
  readonly rows: readonly Row[];
  /** Every selected test, in the order of the command. */
  readonly tests: readonly TestReport[];
  /** The main cause first. The symptoms of a cause follow it directly. */
  readonly causes: readonly CauseReport[];
  /** Says why the causes have more runs than have failed, if they do. */
  readonly overlap?: string | undefined;
  /**
   * The command that checks a fix of all causes. `note` says if that needs very many runs, or more
   * failures of this code, which the command `collect` provides.
   */
  readonly fixed?:
    | { readonly command: string; readonly note?: string; readonly collect?: string }
    | undefined;
  /** The accepted failures that occurred, and then those that did not. */
  readonly accepted: readonly { readonly heading: string; readonly items: readonly string[] }[];
  /** For a lab, the chance that its own tests pass. */
  readonly chance?: string | undefined;
  /** What the runs did not check or did differently. A text may have several lines. */
  readonly qualifications: readonly {
    readonly kind: QualificationKind;
    readonly title: string;
    readonly text: string;
    /** The tests that it applies to; undefined if it applies to the whole command. */
    readonly tests?: readonly string[] | undefined;
    /** Set if the terminal has shown it as a warning. */
    readonly warned?: string | undefined;
  }[];
  /** How many runs there were, what they checked, and what that shows. */
  readonly summary: readonly string[];
  /** The lines of --stats. */
  readonly statistics: readonly string[];
  /** What the runs covered, and what made them slow. None of it qualifies the result. */
  readonly remarks: readonly string[];
  /** The same without what went as expected. */
  readonly briefRemarks: readonly string[];
  /** The comparison with earlier nightly runs. */
  readonly changes: readonly string[];
  readonly totals: Totals;
}

/** What programs get as data, and people only in sentences. See docs/reference/json.md. */
export type Totals = Pick<
  JsonSummary,
  | ("before" | "checks" | "lostChecks" | "covered" | "assertions")
  | ("unreached" | "skippedTests" | "unsupported" | "causes" | "proofs")
>;

/** How a command has ended. */
export interface Result {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  /** Whether a run has failed with a cause that is not accepted. */
  readonly hasFailed: boolean;
  /** The exit status. While experiments may still follow, the one that it would have now. */
  readonly status: number;
  /** What must follow the counts if they alone would suggest another status, or else empty. */
  readonly suffix: string;
  /** Why the runs have ended before all were made. */
  readonly endedBy?: "an interruption" | "--for" | undefined;
  /** What a pass would have needed, such as a missing shard. Each is one sentence. */
  readonly shortfalls: readonly string[];
}

export interface Row {
  readonly test: string;
  /** With --exec, the command whose runner has reported the test. */
  readonly command?: string | undefined;
  readonly failed: number;
  readonly total: number;
  readonly skipped: number;
  /** The failed runs that no entry accepts. */
  readonly unaccepted: number;
  /** The runs that passed only on a retry, and why one of their attempts failed. */
  readonly flaky?: { readonly count: number; readonly reason: string } | undefined;
  /** The failure rate with its confidence interval, or why there is none. */
  readonly rate: string;
  /** Undefined where no run has reported the metric. */
  readonly figures: { readonly [Name in Metric]?: Figure | undefined };
  /** Of the test's own time. */
  readonly percentiles: { readonly [Name in "p50" | "p95"]?: number | undefined };
}

/** The test's own time, real time and CPU time in seconds, and the statistics of a lab's tester. */
export type Metric =
  | ("seconds" | "real" | "user" | "system")
  | ("servers" | "rpcs" | "bytes" | "commands");

export type Figure = Readonly<Record<"mean" | "deviation" | "max" | "sum", number>>;

export interface TestReport extends Row, Pick<JsonTest, "lostChecks" | "stateChecks" | "reached"> {
  /** `raft.2B` */
  readonly suite: string;
  readonly accepted: readonly {
    readonly cause: string;
    readonly headline: string;
    readonly failed: number;
    readonly reason: string;
  }[];
  /** If the test is a kept log, what its runs show. */
  readonly keptLogs: readonly string[];
  /** For a command of --exec, the tests that its runner has reported. */
  readonly cases: readonly TestReport[];
}

interface Detail {
  /** Whether a brief report leaves it out. */
  readonly isDetail?: boolean | undefined;
}

export interface Sentence extends Detail {
  readonly text: string;
}

export interface Labelled extends Sentence {
  readonly label: string;
}

export interface Command extends Labelled {
  /** A shorter command with the same effect, for a reader who has the log. */
  readonly withLog?: string | undefined;
}

/** A line of the user's code. */
export interface CodeLine {
  /** What happens there: `lead 1`, `at`, `waits`. */
  readonly label: string;
  readonly place: string;
  readonly source?: string | undefined;
  /** Its evidence, its callers, or what it waits for. */
  readonly comment?: string | undefined;
}

export interface ReportedEvent extends ShownEvent, Detail {
  /** Whether it is known to break a rule. At most one event is. */
  readonly isMarked?: boolean;
  /** The code of the marked event. */
  readonly source?: string | undefined;
}

/** The failed runs of one test with one cause. The other fields are those of one of these runs. */
export interface FailedTest {
  readonly test: string;
  /** With --exec, the command whose runner has reported the test. */
  readonly command?: string | undefined;
  readonly failed: number;
  readonly total: number;
  readonly headline: string;
  readonly outcome: Outcome;
  /** The log and the replay of that run, unless the cause's report is about the same test. */
  readonly commands: readonly Command[];
}

/** One cause of failures, over all tests. Its parts are in the order in which they are shown. */
export interface CauseReport {
  /** Unique in a command, and the same in all of its shards. */
  readonly key: string;
  readonly headline: string;
  readonly runs: number;
  /** `known`: an earlier nightly run had it, or it is a known bug of a library. */
  readonly standing?: "new" | "known" | undefined;
  /** A few words each: its standing, and in a lab whether `go test` would report it. */
  readonly tags: readonly string[];
  /** The highest failure rate first. */
  readonly tests: readonly FailedTest[];
  /** The key of the cause whose report lists this one as a symptom. */
  readonly root?: string | undefined;

  /** Says that the simulation may have caused the failure. */
  readonly doubt?: { readonly text: string; readonly command?: string | undefined } | undefined;
  /** The next lines of a long message. */
  readonly excerpt: readonly string[];
  /** The message with its line breaks, if the headline and `excerpt` do not have all of it. */
  readonly wholeMessage?: string | undefined;
  /** How many runs of which tests failed. */
  readonly frequency: string;
  /** What happened. */
  readonly sentences: readonly string[];
  /** The one of `sentences` that is about the operation which the events call "it". */
  readonly story?: string | undefined;
  /** The operations that contradict each other. It follows the sentences before `story`. */
  readonly diagram: readonly string[];
  /** Further findings, which a brief report leaves out. */
  readonly details: readonly string[];
  readonly experiments: readonly Sentence[];
  readonly leads: readonly CodeLine[];
  /** The steps of a fault plan, and the same without those that matter least. */
  readonly plan: { readonly whole: readonly string[]; readonly short: readonly string[] };
  /** Oldest first. */
  readonly events: readonly ReportedEvent[];
  /** Where the run failed, if neither a site nor an event says so. */
  readonly failedAt?: string | undefined;
  readonly sites: readonly CodeLine[];
  /** What the other causes of this report have in common with this one, and a line for each. */
  readonly symptoms?:
    | {
        readonly sentence: string;
        readonly causes: readonly {
          readonly key: string;
          readonly text: string;
          readonly counts: string;
        }[];
      }
    | undefined;
  readonly remarks: readonly Labelled[];
  readonly commands: readonly Command[];
  /** The source lines that the report is about, the most relevant first. */
  readonly places: readonly string[];
}
