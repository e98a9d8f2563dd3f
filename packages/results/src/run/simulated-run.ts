// The input and the result of a run of a TypeScript Raft. Plain data, since both pass between
// threads. The results of other subjects have some of these fields.

import type { TraceEntry } from "@raft-stress/timeline";
import type { TraceLevel } from "@raft-stress/timeline/trace";
import type { RequiredCount } from "../failure/required-events.ts";
import type { Failure, Outcome } from "../failure/run-failure.ts";
import type { Job } from "../seeds/seed.ts";

export type ClockKind = "virtual" | "real";

export interface BasicRunSettings {
  readonly clock: ClockKind;
  readonly traceLevel: TraceLevel;
  /** The plan for the tests of part 2X, in place of those that their seeds generate. */
  readonly plan?: string | undefined;
  /** Return the log of a passing run too. */
  readonly archive: boolean;
  /** Run twice and compare the runs event by event (virtual clock only). */
  readonly checkDeterminism: boolean;
  /** Stop the run before this event, to get the log of a run that would not end. */
  readonly stopAtEvent?: number;
  /** Continue the run regardless of invariant violations and test failures. */
  readonly isUnchecked?: boolean;
  /** Return the whole trace as data, for explanations and diagrams. */
  readonly record?: boolean;
  /** Replay a failed run to confirm, explain and log the failure. Default: true. */
  readonly confirmFailures?: boolean;
  /** Also measure CPU time. The measurement takes longer than a short run. */
  readonly measureCpu?: boolean;
  /**
   * `on` (default): check the invariants of Raft. `race`: check them under an adversarial schedule
   * that is drawn from the run seed (virtual clock only). `off`: no checks, to measure their cost.
   */
  readonly checks?: "off" | "on" | "race";
  /** The names of invariants whose violations are ignored. */
  readonly skippedInvariants?: readonly string[] | undefined;
  /** If it is given, a service's replicas are compared. A run fails if these fields differ. */
  readonly checkedFields?: readonly string[] | undefined;
}

export interface IterationResult {
  readonly job: Job;
  readonly outcome: Outcome;
  /** Duration of the test: virtual seconds on the virtual clock. */
  readonly seconds: number;
  /** Real duration of the run. */
  readonly realMs: number;
  /**
   * With `measureCpu`: the CPU time of the whole process during the run. It includes other runs
   * that are in progress.
   */
  readonly userMs?: number;
  readonly systemMs?: number;
  readonly servers: number;
  /** RPCs and their encoded bytes over the whole test, counted as the lab's tester does. */
  readonly rpcs: number;
  readonly bytes: number;
  /** How much the highest applied index increased. */
  readonly commands: number;
  /** Number of events of the run. `traceHash` is the hash of all of them: 16 hexadecimal digits. */
  readonly events: number;
  readonly traceHash: string;
  /** Number of checks of each invariant, in the order of `invariantKeys`; absent with `off`. */
  readonly checkCounts?: readonly number[];
  /** How often each targeted situation occurred, in the order of `coverageKeys`. */
  readonly coverage?: readonly number[];
  /** Present for the tests of a fault, unless the invariants are off or the seed is reduced. */
  readonly required?: readonly RequiredCount[];
  /** The fault plan of the run, as --plan takes it. */
  readonly plan?: string | undefined;
  /** Present only for users' tests. */
  readonly goals?: readonly Goal[];
  /** Examples of the messages that the invariants could not read. */
  readonly unreadable?: readonly UnreadableMessage[];
  readonly failure?: Failure;
  /** With checks `race`: the adversarial schedule, and which requirements were checked. */
  readonly schedule?: string;
  /**
   * A liveness failure that is ignored because the schedule could have caused it. The run passes.
   */
  readonly excused?: string;
  /**
   * The log without its header: the lines that the lab prints, then the trace. Present for failed
   * runs, and for all runs with `archive`.
   */
  readonly log?: string;
  /** With `record`: the trace, in order. */
  readonly entries?: readonly TraceEntry[];
}

/** Something that at least one run of a user's test is meant to reach, such as a `sometimes`. */
export interface Goal {
  /** Identifies the goal across all runs of its test. */
  readonly key: string;
  /** The message to show if no run reaches the goal. */
  readonly text: string;
  readonly isReached: boolean;
}

export interface UnreadableMessage {
  /** What is wrong with a field; empty if the message was not recognized at all. */
  readonly problem: string;
  readonly text: string;
}

/** A test's cluster size, or an ascending list of sizes from which each run picks one. */
export type ClusterSizes = number | readonly number[];

/** The methods of Raft that only some tests need. */
export const optionalMethods = [
  "changeMembers",
  "readIndex",
  "transferLeadership",
  "snapshot",
] as const;

export type OptionalMethod = (typeof optionalMethods)[number];
