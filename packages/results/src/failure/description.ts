import type { FailureId, Identity } from "./id.ts";
import type { RunFailure } from "./run-failure.ts";

/**
 * What can be said about a failure of any kind. `cause` is a sentence in which the numbers that
 * vary between runs are masked, and runs are grouped by it. `reason` has the values of this run.
 * Only a stored failure may lack its `id`.
 *
 * A Go test that calls `t.Error("sold 2 tickets")` is described as:
 *
 *     {
 *       id: { location: "shop_test.go:31", message: "sold # tickets" },
 *       cause: "shop_test.go:31: sold # tickets",
 *       reason: "shop_test.go:31: sold 2 tickets",
 *     }
 */
export interface Description extends Identity {
  readonly reason: string;
  /** Displayed instead of the cause. */
  readonly headline?: string | undefined;
  /** The next few lines of a multi-line message. */
  readonly excerpt?: readonly string[] | undefined;
  /** Set if `reason` and `excerpt` have only a part of the message. See `keptMessage`. */
  readonly wholeMessage?: string | undefined;
  /** The subtests that have this message, such as `TestSave/memory`. */
  readonly subtests?: readonly string[] | undefined;
  /** The source lines that are relevant to the failure, the innermost first. */
  readonly sites?: readonly Site[] | undefined;
  /** A lab's failure has it even if it is empty, provided that the run has a timeline. */
  readonly observed?: Observation | undefined;
  /** Other unusual facts about the run, one sentence each, such as blocked handlers. */
  readonly notes?: readonly string[] | undefined;
  /** The other failures of the run, such as data races. Each counts as a separate cause. */
  readonly further?: readonly RunFailure[] | undefined;
  /**
   * Whether this further failure may be a consequence of the run's first one, as a second `t.Error`
   * often is. It needs its own accepted entry, but reports show it only if the first has one.
   */
  readonly isSecondary?: boolean;
}

/** What a check or a reader of output returns, before the failure has a kind. */
export interface NewFailure extends Description {
  readonly id: FailureId;
}

/** The lists of a failure are absent rather than empty, as in the JSON output. */
export const nonEmpty = <Item>(list: readonly Item[]) => (list.length > 0 ? list : undefined);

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
