import type { HistoryReport } from "../results/history/changes.ts";
import type { EndReason, RunFinished } from "../results/run-result.ts";
import type { UnreachedCode } from "../results/unreached-code.ts";
import type { Command } from "./command.ts";
import type { Investigations } from "./reduction.ts";
import type { Session } from "./request.ts";
import type { UnmetRequirement } from "./requirements.ts";

/**
 * Receives the events of a command, and decides how to show them. It changes no result: the runner
 * has counted a run in `Command.tally` before the reporter hears of it.
 */
export interface Reporter {
  /** Called in place of `start` for a dry run. */
  showPlan(session: Session): void;
  /** Called before the first run, once the command owns its output directory. */
  start(command: Command): RunListener;
}

/** The members are in the order of their calls. Only `onRunsEnded` and `finish` are certain. */
export interface RunListener {
  /** Called before runs.json has the run: after a kill, --resume can remove a line, not add one. */
  onRun(run: RunFinished, isAccepted: boolean): void;
  /** Called afterwards for a failure that is not accepted. */
  onFailure(run: RunFinished): void;
  onRound(): void;
  onRunsEnded(): void;
  /** Failures will be explained, which may take minutes. */
  onExplaining(ending: Ending): Promise<void>;
  /** They are explained although the user has stopped the runs. */
  onExplainingAfterSignal(): void;
  /** The causes are final, but their recordings are not. It may be called again. */
  onExplained(ending: Ending): Promise<void>;
  finish(ending: Ending): Promise<void>;
}

/** What the runner knows after the runs, besides the tally. */
export interface Ending {
  readonly reason: EndReason;
  readonly unmet: readonly UnmetRequirement[];
  readonly historyReport?: HistoryReport | undefined;
  /** See `Suite.sourceDirectory`. */
  readonly packageDirectory?: string | undefined;
  readonly explained?: Investigations;
  readonly unreachedCode?: readonly UnreachedCode[] | undefined;
  readonly status?: number;
}
