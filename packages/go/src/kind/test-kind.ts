import type { ReplicaComparison } from "@raft-stress/checks/replicas";
import type { Build, Instrumentation } from "@raft-stress/engine/build/instrumentation";
import type { RunReader } from "@raft-stress/engine/run/reader";
import type { ScheduleProfile } from "@raft-stress/engine/run/schedule";
import type { Variation } from "@raft-stress/engine/run/variation";
import type { VerdictContext } from "@raft-stress/go-output";
import type { Language } from "@raft-stress/plans";
import type {
  BranchTrace,
  Checkpoint,
  RequiredCount,
  RunFailure,
  Verdict,
} from "@raft-stress/results";
import type { EnvVariables } from "@raft-stress/system/variables";
import type {
  RaftLayout,
  Scope,
  ServiceHistory,
  Timeline,
  TraceEntry,
} from "@raft-stress/timeline";
import type { AssertionFacts } from "../assertions/instrumentation.ts";
import type { AssertionReports, SeenAssertion } from "../assertions/reports.ts";
import type { PlanRun } from "../plan-reports.ts";
import type { Gap } from "../raft/calls.ts";
import type { OwnRaftFacts } from "../raft/observer/instrumentation.ts";
import type { StateCheck } from "../raft/observer/test-checks.ts";
import type { FoundViolation } from "../raft/violation.ts";
import type { EventNumbering } from "../recorder/event-numbering.ts";
import type { RecorderFacts } from "../recorder/instrumentation.ts";
import type { ReplicaRequest } from "../replicas/comparison.ts";

/** What is known about a package of any kind. A kind adds its own facts, as optional fields. */
export interface PackageFacts extends AssertionFacts, RecorderFacts, OwnRaftFacts {
  /** Whether the tests have a course's tester and its network. */
  readonly isLab: boolean;
  /** Where the hooks find the fields of messages that lack the usual names. */
  readonly messageLayout?: string;
}

/**
 * Everything that differs between a plain Go test, a test of a lab and a test of real servers. Each
 * test has one kind: the most specific one that `owns` it. A list of kinds goes from the general
 * to the specific, and leaves out the kind of plain tests. `Known` is what the kind has learned
 * about the package, from its build or a trial run. It is plain data, as worker threads get a copy.
 *
 * For example, the kind for labs adds the tests of part X, hooks labrpc so that it reports each
 * message, and has a reader that checks Raft's invariants on those reports.
 */
export interface TestKind<Known = PackageFacts> {
  /** The names of the tests that this kind adds to the package in a directory. */
  addedTests(directory: string): readonly string[];
  /** The directory of its own Go sources, on which the run of a seed depends. */
  readonly runtime?: URL;
  /** Extends or replaces the instrumentation of a build, or returns `inner` unchanged. */
  instrument(build: Build, inner: Instrumentation): Instrumentation;
  /** Whether a build gets the observer of state after all kinds; undefined if it is not its own. */
  needsObserver?(build: Build): boolean | undefined;
  /** Returns the facts that follow from those of the build, and from --go-names. */
  derivedFacts?(known: Known, names: string | undefined): Partial<Known>;
  /** Whether its tests run a cluster of servers, and so never share a process. */
  readonly hasServers?: boolean;
  /** The binaries that are built again to record the code of a test in a directory. */
  recordedBinaries(directory: string): RecordedBinaries;
  /** Whether a timeline needs the `numbering` of an earlier execution. */
  readonly numbersEventsLater?: boolean;
  /** Whether its reader supports `ReadRequest.tracesBranches`. */
  readonly tracesBranches?: boolean;
  /** Whether a test that outgrows the simulation runs in real time instead of failing. */
  readonly outgrowsSimulation?: boolean;
  /** Whether a test of the compiled package is of this kind. */
  owns(test: string, known: Known): boolean;
  /** The faults that a seed injects, or undefined if the test has no plan. */
  planOf(test: string, seed: string, known: Known): string | undefined;
  readonly planLanguage?: Language;
  /** Whether a plan names a trial run, and so has no steps to shrink. */
  isTrialPlan?(plan: string | undefined): boolean;
  profile(test: string, plan: string | undefined): ScheduleProfile;
  environment?(variation: Variation, known: Known): EnvVariables;
  /**
   * Whether assertions are checked by default. If so, the kind's reader adds them to the verdict.
   */
  readonly judgesAssertions?: boolean;
  /** Creates the reader that judges one run. */
  reader(request: ReadRequest, known: Known): RunReader<KindFindings>;
  /** Whether a race in the tester is all that has gone wrong, so that the run does not count. */
  isTesterRace?(failure: RunFailure | undefined): boolean;
  /** Returns the timeline that the user sees, if that is more than the one that was recorded. */
  timelineOf?(run: KindFindings): Timeline;
  /** Why a run has no replicas, if --check-state asks for them even without --check-fields. */
  readonly whyNoReplicas?: string;
  /** The default --timeout in virtual time, if it differs from the global default. */
  timeoutMs?(givenPlan: string | undefined): number;
  /** The default of --explain-budget. */
  readonly explainBudgetMs: number;
  /** Where a debugger stops for a failed check: at its report, or at the final panic. */
  readonly breakAt: "failure" | "end";
}

/** A lab always has its hooks. The driver of real servers needs none. */
export type RecordedBinaries = "none" | "programs" | "all";

/** Whether a violation in the state only adds to a run's failure, or fails the run. */
export type StateUse = "evidence" | "verdict";

export interface ReadRequest {
  readonly context: VerdictContext;
  readonly plan: string | undefined;
  /** The tests in the process, if it has several or repeats one. */
  readonly sharingTests?: readonly string[] | undefined;
  /** Whether to record the trace of the servers. */
  readonly isRecorded: boolean;
  /** If it is given, the records become a timeline instead of an explanation. */
  readonly scope?: Scope | undefined;
  readonly numbering?: EventNumbering | undefined;
  /** See `EngineJob`. */
  readonly tracesBranches?: boolean | undefined;
  /** See `Variation`. */
  readonly codeHooks?: boolean | undefined;
  /** Whether to return the calls between a lab's servers. */
  readonly listsCalls?: boolean | undefined;
  readonly skippedInvariants: readonly string[];
  /** Undefined if the state of a lab or a plain test is not observed. */
  readonly stateUse?: StateUse | undefined;
  /** Undefined if the replicas of a service are not read. */
  readonly replicas?: ReplicaRequest | undefined;
  /** Undefined if assertions are not checked. */
  readonly assertions?: AssertionReports | undefined;
}

/** The verdict on a run, and the results of the checks of plans and Raft invariants. */
export interface KindFindings {
  readonly verdict: Verdict;
  /** The first violation of a Raft invariant, which ended the program. */
  readonly violation?: FoundViolation | undefined;
  /** How often each invariant was checked, in the order of `invariantKeys`; may be empty. */
  readonly checkCounts?: readonly number[];
  /** Why some invariants could not be checked in this run. */
  readonly gaps?: readonly Gap[];
  /** Only if the state of a lab or a plain test decides the verdict. */
  readonly stateCheck?: StateCheck;
  /** Only if it was requested, and the run has a service. */
  readonly replicas?: ReplicaComparison | undefined;
  /** An internal error of the checks, after which nothing was checked. */
  readonly fault?: string | undefined;
  /** The number of its last event, if its events have numbers. */
  readonly events?: number;
  readonly planRun?: PlanRun;
  /** The assertions that the run reported; undefined if assertions were not enabled. */
  readonly assertions?: readonly SeenAssertion[];
  /** The trace of the servers; empty if it was not recorded. */
  readonly entries?: readonly TraceEntry[];
  /** Only if the job has a scope. */
  readonly timeline?: Timeline | undefined;
  /** Only if the job has `tracesBranches`. */
  readonly branches?: BranchTrace | undefined;
  /** Only with the trace of real servers. */
  readonly numbering?: EventNumbering | undefined;
  /** The execution records up to the failure, for `parseRecords`. Absent if they were too large. */
  readonly recordBytes?: Uint8Array;
  readonly layout?: RaftLayout | undefined;
  /** Only for a failed run of a kind whose hangs are recorded in part. */
  readonly checkpoints?: readonly Checkpoint[] | undefined;
  /** The events that the test of a generated plan must cause. */
  readonly required?: readonly RequiredCount[] | undefined;
  /** The operations of the clients, if the run was traced. */
  readonly service?: ServiceHistory | undefined;
  /** The causes that a run with `skipsFinalChecks` would have found too. */
  readonly earlyCauses?: readonly string[];
}
