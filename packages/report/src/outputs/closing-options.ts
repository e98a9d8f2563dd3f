import type { ClockKind } from "@raft-stress/results";
import type {
  CommandGoal,
  FixVerdict,
  Investigations,
  UnmetRequirement,
} from "@raft-stress/runner";
import type { HistoryReport } from "@raft-stress/runner/history";
import type { EndReason, UnreachedCode } from "@raft-stress/runner/results";
import type { AcceptedReport } from "./accepted-lines.ts";
import type { Screen } from "./last-screen.ts";
import type { SuggestedCommand } from "./suggestions.ts";

/** Describes how a command ended. All report formats use it. */
export interface ClosingOptions {
  /** The names in --skip-invariants. */
  readonly skippedInvariants?: readonly string[] | undefined;
  readonly unmet?: readonly UnmetRequirement[] | undefined;
  /** Number of columns. Commands and paths are not wrapped, so that they can be copied. */
  readonly width: number;
  /** The size of the terminal, if the output goes to one. */
  readonly screen?: Screen | undefined;
  /** Returns the command line that repeats one run. `log`: the path of its log, if it was saved. */
  replayCommand(test: string, seed: string, log?: string): string;
  readonly explained?: Investigations | undefined;
  /** Only if there is a file of accepted failures. */
  readonly accepted?: AcceptedReport | undefined;
  /** Only with --history. */
  readonly historyReport?: HistoryReport | undefined;
  readonly clock: ClockKind;
  readonly reason: EndReason;
  /** The exit status; undefined while experiments may still follow. */
  readonly status?: number;
  readonly wallSeconds: number;
  readonly goal: CommandGoal;
  readonly isReplay?: boolean;
  /** Where the results are saved. The default is the directory of a cause's log. */
  readonly resultDirectories?: readonly string[] | undefined;
  /** See the function of this name. */
  readonly hasEarlierControl?: boolean;
  /** Only for `replay --check-fix`. */
  readonly fixVerdicts?: readonly FixVerdict[] | undefined;
  /** Whether the terminal has the table and the blocks already. */
  readonly hasPrintedCauses?: boolean;
  readonly stats?: boolean;
  readonly timing?: boolean;
  /** The number of merged shards. Their throughput is unknown. */
  readonly shards?: number;
  /** The command to try after clean runs. */
  readonly next?: SuggestedCommand | undefined;
  /** The command that tests what these runs have not reached. */
  readonly forGap?: SuggestedCommand | undefined;
  /** The path of report.html, if it was written. */
  readonly page?: string | undefined;
  /** The directory of the tested Go package. */
  readonly packageDirectory?: string | undefined;
  /** Only with --coverage. */
  readonly unreachedCode?: readonly UnreachedCode[] | undefined;
}

/** `replay` and --stats print what the terminal otherwise leaves to report.html. */
export const isWhole = ({ isReplay, stats }: ClosingOptions) => !!(isReplay || stats);
