import type { FailureFinding } from "./finding.ts";
import type { FailureId, FormerIdentity } from "./id.ts";
import type { Proof } from "./proof.ts";
import type { Symptom } from "./symptom.ts";

/**
 * - `pass`
 * - `fail`: an assertion of the test failed, or an invariant is violated
 * - `stuck`: the run reached a limit of virtual time or of events, or no events are left while the
 *   test still waits
 * - `timeout`: the run reached the limit of real time (reported by the thread that watches it)
 * - `crash`: the implementation threw, exited or ran out of memory
 * - `nondeterministic`: the same seed produced a different run
 */
export type Outcome = "pass" | "fail" | "stuck" | "timeout" | "crash" | "nondeterministic";

/** How an external run failed. More specific than its outcome. */
export type FailureKind =
  | "failed"
  | "panic"
  | "race"
  | "timeout"
  | "deadlock"
  | "spinning"
  | "violation"
  | "signal"
  | "memory"
  | "no-test"
  | "not-started";

/**
 * The kind of requirement that a failure breaks. Safety must hold on any network. Progress and
 * economy (few RPCs, few bytes) are required only while messages are not delayed for long.
 *
 * The others occur only in users' tests. `assertion`: a check that holds if the scenario runs as
 * written. `scenario`: the scenario cannot continue, because of the Raft or the test. `mistake`:
 * the test itself is wrong.
 */
export type Aspect = "safety" | "progress" | "economy" | "assertion" | "scenario" | "mistake";

/** A line of the user's code that is relevant to a failure. */
export interface Site {
  /** What happens there, in a word: `at`, `from`, `waits`, `read`, `write`. */
  readonly role: string;
  /** `raft/raft.go:534`, relative to the working directory if the file is inside it. */
  readonly place: string;
  /** The text of that line at the time of the run; absent if the file cannot be read. */
  readonly source?: string;
  /** For a line at which goroutines hang: how many, on what, and for how long. */
  readonly wait?: string;
  /** For an access of a data race, the places of its nearest callers. */
  readonly callers?: readonly string[];
}

/** A pause that the schedule has imposed on a goroutine. */
export interface InjectedStall {
  readonly atMs: number;
  readonly delayMs: number;
  /** `before` or `after` the line, or the `start` of the goroutine that the line creates. */
  readonly phase: string;
  readonly place: string;
  /** Whether `place` is outside the user's code, such as in a dependency. */
  readonly isInLibrary?: boolean;
  /** The calls in the user's code, the innermost first. */
  readonly callers: readonly string[];
  /**
   * True if the run fails when its preemptions end with this stall, and not when they end just
   * before it. False if it also fails when they end earlier. Absent if no experiment has told.
   */
  readonly isNeeded?: boolean;
}

/** What a failed check observed. It decides which question about the run a report suggests. */
export interface Observation {
  /** A field as the user's code names it, which the server of the last step has written. */
  readonly field?: string | undefined;
  /** A key or a value of a client's operation, as the run's timeline has it. */
  readonly value?: string | undefined;
  /** The operations that contradict each other, with the times at which they began and ended. */
  readonly calls?: readonly {
    readonly client: string;
    readonly atMs: number;
    readonly returnMs?: number;
  }[];
  /** Whether nothing made progress. */
  readonly isStall?: boolean | undefined;
  /** Whether the steps of the user's code can be recorded. */
  readonly hasCode?: boolean | undefined;
  /** Whether it is a Go test outside a lab, whose report has no events. */
  readonly isPlainTest?: boolean | undefined;
}

/**
 * A bug outside the user's code whose mechanism a failed run has shown. The symptom is not enough,
 * because an accepted entry with the bug's name matches every failure that has this diagnosis.
 */
export interface KnownBug {
  /** Accepted failures store it, so it never changes. Absent if only the symptom is known. */
  readonly name?: string;
  /** Whose bug it is. It completes "a known bug of". */
  readonly library: string;
  /** Its number in the library's issue tracker, if it has one. */
  readonly issue?: number | undefined;
  readonly summary: string;
}

/**
 * Why a run did not pass, for every kind of test. This is the live type, which passes between
 * threads and changes freely. A field reaches runs.json only if stored/failure.ts declares it, and
 * the JSON output only if json/failure.ts does. `cause` and `reason` are always present. The stages
 * that explain and shrink a failure add the other fields.
 *
 * A Go test that calls `t.Error("sold twice")` begins as:
 *
 *     {
 *       id: { location: "shop_test.go:31", message: "sold twice" },
 *       cause: "shop_test.go:31: sold twice",
 *       reason: "shop_test.go:31: sold twice",
 *     }
 */
export interface RunFailure {
  /** A stored failure may lack it, because it cannot be derived from the cause. */
  readonly id?: FailureId | undefined;
  /**
   * A one-sentence summary with the numbers that vary between runs masked. Runs are grouped by it.
   */
  readonly cause: string;
  /** A one-sentence summary with the actual, unmasked values. */
  readonly reason: string;
  /** Displayed instead of the cause, in which all values are masked. */
  readonly headline?: string;
  /** The lines in `id.location` that are in a dependency, whatever their files are called. */
  readonly dependencyLines?: readonly string[];
  readonly kind?: FailureKind;
  readonly knownBug?: KnownBug;
  /** The other failures of the run, such as data races. Each counts as a separate cause. */
  readonly further?: readonly RunFailure[];
  /**
   * Whether this further failure may be a consequence of the run's first one, as a second `t.Error`
   * often is. It needs its own accepted entry, but reports show it only if the first has one.
   */
  readonly isSecondary?: boolean;
  /** Lets stored data match that has another identity for this failure. */
  readonly formerly?: readonly FormerIdentity[] | undefined;
  /** The exit status of a command that failed on its own, if `reason` ends with it. */
  readonly exitStatus?: number | undefined;
  readonly expected?: string | undefined;
  readonly seen?: string | undefined;
  /** Absent for external tests. `progress`: no leader was elected or no entry committed in time. */
  readonly aspect?: Aspect;
  /** The failure as data, for its explanation. */
  readonly symptom?: Symptom;
  /** A lab's failure has it even if it is empty, provided that the run has a timeline. */
  readonly observed?: Observation | undefined;
  /** The step of the test that was running. */
  readonly step?: string;
  /**
   * Virtual time since the run began. Absent for external commands, which have no virtual time or
   * events.
   */
  readonly atMs?: number;
  /** Number of the event that failed. */
  readonly event?: number;
  /** The server whose code was running, if any. */
  readonly server?: number | undefined;
  readonly stack?: string | undefined;
  /**
   * A diagram of the client operations that contradict each other, one line each. It is unrelated
   * to the `Timeline` of a run, but its name is part of the JSON format.
   */
  readonly timeline?: readonly string[] | undefined;
  /** Other unusual facts at the end of the run, one sentence each, such as blocked handlers. */
  readonly notes?: readonly string[] | undefined;
  /** Where the implementation failed, e.g. `raft.ts:12:34 (campaign)`. */
  readonly place?: string | undefined;
  /** The name of the invariant that was violated. */
  readonly property?: string;
  /** The section or figure of the paper that states the invariant. */
  readonly source?: string;
  /** The individual statements of `reason`, the main one first. Absent if there is only one. */
  readonly statements?: readonly string[];
  readonly findings?: readonly FailureFinding[] | undefined;
  /** The source lines that are relevant to the failure, the innermost first. */
  readonly sites?: readonly Site[];
  /** The stalls of a Go run up to its failure, oldest first. */
  readonly stalls?: readonly InjectedStall[];
  /** The next few lines of a multi-line message. */
  readonly excerpt?: readonly string[];
  /** Set if `reason` and `excerpt` have only a part of the message. See `keptMessage`. */
  readonly wholeMessage?: string;
  /** The subtests that failed in this way, such as `TestSave/memory`. */
  readonly subtests?: readonly string[];
  /** For a run that timed out, the virtual time at which its test began to wait. */
  readonly waitedSinceMs?: number;
  /** Whether --for has ended the run. A repetition might not end. */
  readonly isStoppedByFor?: boolean;
  readonly hang?: Hang | undefined;
  /** For a test with a fault plan, a description of the plan, one step per line. */
  readonly plan?: readonly string[];
  /**
   * How many lines of `plan` come before the first sign of the failure; defaults to all of them.
   */
  readonly planLinesBefore?: number;
  /** The indices of the lines of `plan` that inject a fault or otherwise change the cluster. */
  readonly planFaults?: readonly number[];
  readonly proof?: Proof;
  /** If a service rejected an ApplyMsg: where its Raft sent the message, and after which event. */
  readonly delivery?: {
    readonly event: number;
    readonly goroutine: number;
    readonly file: string;
    readonly line: number;
  };
}

/** Where a lab that ran out of time stopped making progress. */
export interface Hang {
  readonly sinceMs: number;
  /** The end of the part that is explained. */
  readonly explained: Checkpoint;
  /** Timelines end a little later, because they include the events after an explained one. */
  readonly recorded: Checkpoint;
}

/** Identifies the part of a run before a virtual time. */
export interface Checkpoint {
  readonly untilMs: number;
  /** The event of its last report. */
  readonly event: number;
  readonly hash: number;
}

/** A failure created by the current version, which must have an id. */
export interface NewFailure extends RunFailure {
  readonly id: FailureId;
}

/** The failure of a run in the TypeScript simulator, which always knows when it happened. */
export interface Failure extends RunFailure {
  readonly atMs: number;
  readonly event: number;
}
