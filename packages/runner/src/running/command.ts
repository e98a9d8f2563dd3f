import type { RunOrder } from "../jobs/order.ts";
import type { KnownCauses } from "../results/accepted/known-causes.ts";
import type { LogStore } from "../results/log-store.ts";
import type { SaveLog } from "../results/run-result.ts";
import type { Tally } from "../results/tally.ts";
import type { Settings } from "../settings/settings.ts";
import type { CommandGoal } from "./goal.ts";
import type { Session } from "./request.ts";
import type { Subject } from "./subject.ts";
import type { Backend } from "./suite.ts";

/** The components of a command that executes runs. */
export interface Command {
  readonly subject: Subject;
  /** The rows of a replay may have other subjects than the whole command. */
  loadSubject(settings: Partial<Settings>): Promise<Subject>;
  readonly session: Session;
  readonly goal: CommandGoal;
  readonly tally: Tally;
  readonly order: RunOrder;
  readonly backend: Backend;
  readonly logs: LogStore;
  readonly saveLog: SaveLog;
  readonly known: KnownCauses;
}
