import type { RecordRun } from "@raft-stress/checks/explain";
import type { BasicRunSettings } from "@raft-stress/results";
import type { Service } from "./cluster/service.ts";
import type { BeforeEvent } from "./sim/run-observer.ts";
import type { Simulation } from "./sim/simulation.ts";

/** Adds what only the thread of a run can give. */
export interface RunSettings extends BasicRunSettings {
  /**
   * The Raft under test uses no promises and no timers of Node, so the event loop does not wait for
   * any after an event. Only for the built-in Raft. With a Raft that does use them, promises run
   * late, `env.apply` resolves too early, and an error in a promise is reported as a bug of the
   * harness.
   */
  readonly synchronous?: boolean;
  /** Shared memory in which the run reports its progress; see `sim/progress.ts`. */
  readonly progress?: Int32Array;
  /**
   * Called before each event of the first pass. Reports the progress of a run that may kill the
   * process, in which case `progress` would be lost.
   */
  readonly beforeEvent?: BeforeEvent;
  /** Called before each pass. */
  readonly beforePass?: (simulation: Simulation) => void;
  /** Called before the servers of a pass start their service. */
  readonly observeService?: (service: Service, simulation: Simulation) => void;
  /** Without it, the steps of an explanation have no source lines. */
  readonly recordTimeline?: RecordRun;
}
