import { InvariantViolation } from "@raft-stress/checks/invariants";
import type { KvModule } from "@raft-stress/kv/api";
import type { MakeRaft } from "@raft-stress/raft/api";
import type { Goal, UnreadableMessage } from "@raft-stress/results";
import {
  type Failure,
  type Omission,
  type Outcome,
  type Seed,
  type ThrownFailure,
  withNotes,
} from "@raft-stress/results";
import { Adversary } from "./adversary/adversary.ts";
import { isExcused } from "./adversary/excused.ts";
import type { Schedule } from "./adversary/schedule.ts";
import { SimCluster } from "./cluster/cluster.ts";
import { describeFailure, recordFailure } from "./failure-text.ts";
import { Monitor } from "./monitor/monitor.ts";
import { unansweredCalls } from "./net/unanswered.ts";
import type { RunSettings } from "./run-types.ts";
import { layerNotes } from "./scenarios/kv/layers.ts";
import { Lab, type LabCounts } from "./scenarios/lab/lab.ts";
import { clusterSize, type LabTest } from "./scenarios/lab/lab-test.ts";
import { slowTimerNotes } from "./scenarios/lab/slow-timers.ts";
import { HarnessFault, isRunError, type RunError, StuckError, TestFailure } from "./sim/errors.ts";
import { defaultLimits } from "./sim/limits.ts";
import { progressCells } from "./sim/progress.ts";
import { runReal, runVirtual, startStopwatchUs } from "./sim/run-loop.ts";
import type { RunObserver } from "./sim/run-observer.ts";
import { sandbox } from "./sim/sandbox.ts";
import { Simulation } from "./sim/simulation.ts";
import { notesOnUserTest } from "./user-tests/notes.ts";

/** The result of executing a run once. A run is executed again to confirm or explain a failure. */
export interface Pass {
  readonly outcome: Outcome;
  readonly failure: ThrownFailure | undefined;
  /** A failure that is ignored because the adversarial schedule could have caused it. */
  readonly excused: Failure | undefined;
  readonly counts: LabCounts;
  readonly goals: readonly Goal[] | undefined;
  readonly unreadable: readonly UnreadableMessage[];
  /** Whether a server or a client has sent a message to another. */
  readonly hasMessages: boolean;
  readonly simulation: Simulation;
  readonly monitor: Monitor | undefined;
  /** Whether a server may have seen another server's changes to built-in objects. */
  readonly sharedChanges: boolean;
  /**
   * The last events as text, for failed and observed runs. Formatted eagerly, since the thread's
   * next run overwrites the events.
   */
  readonly lastEvents: readonly string[];
}

export interface PassOptions {
  readonly observer?: RunObserver | undefined;
  /** Events after which the persisted state of their server is recorded for the report. */
  readonly diskAt?: readonly number[];
  /** Whether this pass replays a failed run. */
  readonly isReplay?: boolean;
  /** A step to omit, for an experiment. */
  readonly without?: Omission;
  /** Defaults to `settings.stopAtEvent`. */
  readonly stopAtEvent?: number;
  /** A hidden file or directory of the project that servers can read, for an experiment. */
  readonly revealedPath?: string;
}

interface PassInput {
  readonly test: LabTest;
  readonly seed: Seed;
  readonly schedule: Schedule | undefined;
  readonly makeRaft: MakeRaft;
  readonly kv: KvModule;
}

export async function runPass(
  { test, seed: runSeed, schedule, makeRaft, kv }: PassInput,
  settings: RunSettings,
  options: PassOptions = {},
): Promise<Pass> {
  const { progress } = settings;
  const { observer, diskAt = [], without, stopAtEvent = settings.stopAtEvent } = options;
  const isUnchecked = settings.isUnchecked ?? false;
  const seed = without === undefined ? runSeed : { ...runSeed, without };
  if (progress !== undefined) Atomics.add(progress, progressCells.pass, 1);
  // Observed passes and replays always wait for promises. If a Raft is wrongly declared
  // synchronous, its replay then differs and the run is reported as nondeterministic.
  const synchronousRaft =
    settings.synchronous === true &&
    observer === undefined &&
    !options.isReplay &&
    // The Raft methods that part 2P tests call return promises.
    test.part !== "2P";
  const simulation = new Simulation({
    seed,
    traceLevel: settings.traceLevel,
    limits: defaultLimits,
    stopAtEvent,
    observer,
    progress,
    realElapsedUs: settings.clock === "real" ? startStopwatchUs() : undefined,
    adversary: schedule === undefined ? undefined : new Adversary(seed, schedule),
    synchronous: synchronousRaft && test.service === undefined,
    synchronousRaft,
    ignoresTestFailures: isUnchecked,
    revealedPath: options.revealedPath,
  });
  settings.beforePass?.(simulation);
  const { snapshots, initialVoters, writesTakeTime = false } = test;
  const servers = clusterSize(test.servers, seed);
  const setup = { servers, snapshots, initialVoters, writesTakeTime };
  const thorough = settings.checks === "race" || writesTakeTime;
  const { skippedInvariants } = settings;
  const monitor =
    settings.checks === "off" || isUnchecked
      ? undefined
      : new Monitor(simulation, { ...setup, thorough, diskAt, skippedInvariants });

  const service = test.service?.of(kv);
  if (service !== undefined) settings.observeService?.(service, simulation);
  const cluster = new SimCluster(simulation, makeRaft, { ...setup, monitor, service });
  const lab = new Lab(simulation, cluster, test);
  // If the run fails, the script never settles and is garbage-collected.
  void runScript(lab, test, kv);
  let notes: readonly string[] = [];
  const shutDown = () => {
    const { error } = simulation;
    if (error !== undefined && isAboutProgress(error)) {
      // Slow timers get a note only where neither the test nor an adversarial schedule delays them.
      const hasExactTimers = /^2[A-D]$/.test(test.part) && schedule === undefined;
      notes = [...unansweredCalls(simulation), ...(hasExactTimers ? slowTimerNotes(cluster) : [])];
    }
    // A wrong address explains the silence that the notes above would blame on timers.
    const addressNotes = error === undefined ? [] : cluster.network.addresses.notes();
    if (addressNotes.length > 0)
      notes = cluster.network.lastCall === 0 ? addressNotes : [...addressNotes, ...notes];
    if (error !== undefined) notes = [...simulation.findings.notes(), ...notes];
    if (test.service !== undefined && isRunError(error))
      notes = [...layerNotes(error, cluster), ...notes];
    if (lab.userScript !== undefined && isRunError(error))
      notes = [...notesOnUserTest(error, lab), ...notes];
    cluster.shutDown();
  };
  await (settings.clock === "real"
    ? runReal(simulation, shutDown)
    : runVirtual(simulation, shutDown));
  const counts = lab.counts();
  const sharedChanges = sandbox.endRun?.(simulation) ?? false;
  const { error } = simulation;
  if (error instanceof HarnessFault) throw error;
  const lastEvents =
    error === undefined && observer === undefined
      ? []
      : simulation.recent.lines(simulation.methods);
  simulation.recent.release();
  const common = {
    counts,
    goals: lab.userScript?.goals(),
    unreadable: cluster.network.reader.unreadable,
    hasMessages: cluster.network.lastCall > 0,
    simulation,
    monitor,
    sharedChanges,
    lastEvents,
  };
  if (error === undefined)
    return { outcome: "pass", failure: undefined, excused: undefined, ...common };
  const failure = withNotes(describeFailure(error, lab, simulation, monitor), notes);
  if (isExcused(error, schedule, seed.steps !== undefined)) {
    simulation.trace.labLines.push(
      `  ... only safety is checked in this run; ignored: ${failure.reason}`,
    );
    return { outcome: "pass", failure: undefined, excused: failure, ...common };
  }
  // When the run stops at `stopAtEvent`, the caller that set it reports the cause.
  if (stopAtEvent !== simulation.events + 1) recordFailure(simulation, failure, error);
  return { outcome: outcomeOf(error), failure, excused: undefined, ...common };
}

async function runScript(lab: Lab, test: LabTest, kv: KvModule): Promise<void> {
  const { simulation } = lab;
  try {
    await lab.setUp();
    await test.run(lab, kv);
    simulation.stop();
  } catch (thrown) {
    simulation.fail(thrown);
  }
}

/** Reports whether the run ended because an expected event did not happen. */
function isAboutProgress(error: Error): boolean {
  return error instanceof TestFailure || error instanceof StuckError;
}

function outcomeOf(error: RunError): Outcome {
  if (error instanceof TestFailure || error instanceof InvariantViolation) return "fail";
  return error instanceof StuckError ? "stuck" : "crash";
}
