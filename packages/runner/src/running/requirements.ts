import type { Requirements as Stored } from "@raft-stress/results/stored";
import type { ExitCode } from "@raft-stress/system/exit-codes";
import type { Range } from "../settings/shard.ts";

/** What a command requires of its runs. */
export interface Requirements extends Stored {
  /**
   * With --shard, its iterations of each test. Another shard may have the runs that this one
   * lacks.
   */
  readonly ranges?: readonly Range[] | undefined;
  readonly bail?: boolean;
  readonly skipInvariants?: readonly string[] | undefined;
}

/** Something that was requested but not done. */
export interface UnmetRequirement {
  /** The resulting exit status, unless a run has failed. */
  readonly status: ExitCode;
  /** The first line is a sentence. Further lines have details, such as a compiler's errors. */
  readonly text: string;
  /** The tests that have no result because this requirement was not met. */
  readonly tests?: readonly string[];
  /** Whether the text lists goroutine locations, and so must be wrapped even in a file. */
  readonly isLong?: boolean;
}
