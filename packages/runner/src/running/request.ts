import type { BasicRunSettings } from "@raft-stress/results";
import type { Facts, QualificationKind } from "@raft-stress/results/facts";
import type { TestInfo } from "../jobs/select.ts";
import type { FailureAcceptance } from "../results/accepted/acceptance.ts";
import type { LogOrigin } from "../results/log-file.ts";
import type { RunFinished } from "../results/run-result.ts";
import type { EarlierRuns } from "../results/runs-record.ts";
import type { Tally } from "../results/tally.ts";
import type { ChosenOptions, Notice } from "../settings/chosen.ts";
import type { Settings } from "../settings/settings.ts";
import type { Range } from "../settings/shard.ts";
import type { Frontend } from "./frontend.ts";

/** The outcome of a finished session, for --watch. */
export interface FinishedSession {
  /** The names of the tests that have failed. */
  readonly failed: ReadonlySet<string>;
  readonly seed: string;
  /** The directory of its logs, or of those of an earlier session; undefined without any. */
  readonly logDirectory?: string | undefined;
}

/** What `replay --check-fix` has found out about a cause. */
export interface FixVerdict {
  readonly cause: string;
  readonly headline: string;
  /**
   * `unknown`: the cause has not occurred, but the runs do not show that it is gone. `rare`: they
   * show only the bound of --until. `changed`: they pass, but with another test than the old one.
   */
  readonly outcome: "gone" | "changed" | "rare" | "failing" | "unknown";
  readonly reason: string;
  /** For `unknown`, a command that can decide it. */
  readonly next?: string | undefined;
}

export interface SessionRequest extends Partial<ChosenOptions> {
  readonly patterns: readonly string[];
  readonly options: Settings;
  /** The directory that paths in options are relative to, except --output. */
  readonly directory: string;
  /** For `replay` of an external test, the number of the run; otherwise 0. */
  readonly iteration?: number;
  /** The path of the log that `replay` repeats. */
  readonly replayedLog?: string;
  /** For a replay of logs or of results, the output directories that it has come from. */
  readonly replayOf?: readonly string[];
  /** For `replay --check-fix`, returns what the finished runs show about each cause. */
  fixVerdicts?(): readonly FixVerdict[];
  /** Called after the runs. Marks further causes as accepted. */
  acceptCauses?(tally: Tally): void;
  /** A sentence that shows the commands that come from a log, before they are executed. */
  readonly loggedCommands?: string | undefined;
  /** Whether the command of --before must not be executed. */
  readonly skipsBefore?: boolean;
  /** The trace hash of the run in `replayedLog`. */
  readonly loggedHash?: string | undefined;
  /** Whether runners must name the tests that pass, even if a script starts them. */
  readonly namesTests?: boolean;
  /** A directory of an earlier session, which gets the logs in place of a new one. */
  readonly logDirectory?: string | undefined;
  /** The Go tests that share the process of every run, although they are not selected. */
  readonly otherTests?: readonly string[] | undefined;
  /** Whether another command only counts these runs, and discards their output directory. */
  readonly isMeasurement?: boolean;
  /** Whether Go tests are built with debug information. */
  readonly isDebugged?: boolean;
  /**
   * For a worker, the names that `serve` uses for the Go packages, because checkouts may be named
   * differently.
   */
  readonly packageNames?: readonly PackageNames[] | undefined;
  /** The names of the tests to run first. */
  readonly first?: ReadonlySet<string>;
  /** Of the selected tests, only those with these names run. */
  readonly only?: ReadonlySet<string> | undefined;
  /** Returns sentences about the selection, which are printed before the runs. */
  selectionNotices?(tests: readonly TestInfo[]): readonly string[];
  /** Called when all results are reported. */
  finished?(end: FinishedSession): void;
  /** Returns the sentence that `replay` prints about its run. Undefined for other commands. */
  comment?(run: RunFinished, origin: LogOrigin): string | undefined;
  /** Returns why a replay's result means less than it suggests, if it does. */
  doubt?(result: RunFinished["result"], origin: LogOrigin): string | undefined;
}

export interface PackageNames {
  /** The prefix of its test names, such as `election.`; empty if there is only one package. */
  readonly prefix: string;
  /**
   * The name of the package's directory, which also names the test binary. This field is sent to
   * workers.
   */
  readonly folderName: string;
}

/** A request whose options have been validated. */
export interface OpenRequest extends Frontend {
  readonly request: SessionRequest;
  readonly options: Settings;
  readonly settings: BasicRunSettings;
  /**
   * In a terminal and without -p, the number of simulated runs that may be in progress at a time,
   * if that is more than one. `options.workers` stays 1, so that nothing stored depends on this.
   */
  readonly maxWorkers?: number | undefined;
  /** Whether the command only asks about a log, and so has no output directory. */
  readonly isQuestion?: boolean;
  /** Undefined if no failure is accepted. */
  readonly acceptance?: FailureAcceptance | undefined;
  /** If that is ignored to check a fix, it still applies to trial runs, which nobody asked for. */
  readonly trialAcceptance?: FailureAcceptance | undefined;
  /** The facts of the command. Its tally shares this object. */
  readonly facts: Facts;
  /**
   * Prints a warning once, and records it. The kinds `omission` and `missing` prevent the command
   * from passing. Any other qualifies the result.
   */
  warn(sentence: string, kind?: "warning" | "omission" | "missing" | QualificationKind): void;
}

/** A valid request with its tests and seed. */
export interface Session extends OpenRequest {
  readonly tests: readonly TestInfo[];
  /** The name of what is tested, in the header and in the JSON lines. */
  readonly subject: string;
  /** The subject and the mode. --resume and --history combine only results with the same value. */
  readonly testedAs: string;
  /** The commit of the subject; only with --history and --shard. */
  readonly commit: string | undefined;
  /** The command's seed, 16 hexadecimal digits. */
  readonly seed: string;
  readonly before: EarlierRuns;
  /** For each test, the iterations of this shard; undefined without --shard. */
  readonly ranges: readonly Range[] | undefined;
}

/** Reports whether a command only looks again at results, which have the control of a fix. */
export function hasEarlierControl({ request, options }: OpenRequest): boolean {
  const isOneRun = options.iter === 1 && !options.loop;
  return request.fixVerdicts !== undefined || (isOneRun && !!request.replayOf?.length);
}

export function reportNotice(
  { warn, output }: Pick<OpenRequest, "warn" | "output">,
  { text, qualifies }: Notice,
): void {
  if (qualifies) warn(text, qualifies);
  else output.notify(`raft-stress: ${text}`);
}
