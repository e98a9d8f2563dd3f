import type { Explanation } from "@raft-stress/results";
import type { SourceRow, Timeline } from "@raft-stress/timeline";
import type { CauseReport, Report } from "./report.ts";

/** A report with its recorded runs. It is written into the page as JSON. */
export interface ReportData
  extends Omit<Report, "tests" | "summary" | "statistics" | "briefRemarks" | "totals"> {
  /** The command line. */
  readonly command: string;
  /** The versions of raft-stress and Node. */
  readonly version: string;
  /** What was under test. */
  readonly subject: string;
  /** The seed of the command. */
  readonly seed?: string;
  /** Milliseconds since 1970. */
  readonly createdAtMs: number;
  readonly causes: readonly RecordedCause[];
  /** The tests that failed in this or an earlier nightly run. */
  readonly history?: readonly TestHistory[];
}

/** A test's failure rate at each commit. */
export interface TestHistory {
  readonly test: string;
  /** Oldest first. */
  readonly commits: readonly {
    readonly commit: string | undefined;
    /** The time of the first nightly run at this commit, in ISO 8601. */
    readonly at: string;
    /** Does not include the accepted failures. */
    readonly failed: number;
    readonly accepted?: number;
    readonly total: number;
  }[];
}

export type RecordedCause = CauseReport & Recording;

/** What only the page has of a cause. */
export interface Recording {
  /** The events that led to the failure, oldest first. The first lead has the rank 0. */
  readonly keyEvents: readonly (Explanation["steps"][number] & {
    readonly rank?: number;
    /** Whether it is a step of the operation that went wrong. */
    readonly isOnPath?: boolean;
  })[];
  /** The recorded run that has the key events. */
  readonly run?: RunData;
  /** Why there is no diagram, if the run had servers. */
  readonly whyNoRun?: string;
  /** `raft-stress logs LOG` for that run. */
  readonly logsCommand?: string;
  /** The test's output, if no run has recorded events. */
  readonly output?: string;
}

/** A recorded run. */
export interface RunData extends Partial<Timeline> {
  readonly servers: number;
  readonly entries: Timeline["entries"];
  /** By key event, the lines that ran in its calls. */
  readonly code?: Readonly<Record<number, readonly SourceRow[]>>;
  /** The lines at which the run has failed, such as an assertion or the accesses of a race. */
  readonly failureLines?: readonly { readonly label: string; readonly place: string }[] | undefined;
  /** Why `code` has only the steps close to each key event. */
  readonly whyNarrowCode?: string | undefined;
  /** By key event, the lines of getters, each with the line that used its value. */
  readonly getters?: Readonly<Record<number, Readonly<Record<string, string>>>>;
  /** The files that `stacks` and `code` name. */
  readonly sources?: Readonly<Record<string, string>>;
}

/** A run whose entries are still compressed. */
export type PackedRun = Omit<RunData, "entries"> & { readonly packed: string };

export type PageCause = Omit<RecordedCause, "run"> & { readonly run?: PackedRun };

export type PageData = Omit<ReportData, "causes"> & { readonly causes: readonly PageCause[] };
