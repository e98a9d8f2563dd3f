import type { Simulation } from "@raft-stress/go";
import type { RunSettings } from "@raft-stress/harness";
import type { Acceptance } from "../accepted/acceptance.ts";
import type { TestInfo } from "../jobs/select.ts";
import type { Range } from "../options/shard.ts";
import type { Options } from "../options/table.ts";
import type { EarlierRuns } from "../results/earlier-record.ts";
import type { Facts } from "../results/facts.ts";
import type { RunFinished } from "../results/run-result.ts";
import type { Output } from "../terminal/output.ts";

/** The end of a session, for --watch. */
export interface Finished {
  /** The names of the tests that have failed. */
  readonly failed: ReadonlySet<string>;
  readonly seed: string;
  /** The files of the tested code. */
  readonly sources: readonly string[];
}

export interface SessionRequest {
  readonly patterns: readonly string[];
  readonly options: Options;
  /** The directory that paths in options are relative to, except --output. */
  readonly directory: string;
  /** For `replay` of an external test, the number of the run; otherwise 0. */
  readonly iteration?: number;
  /** The path of the log that `replay` repeats. */
  readonly replayedLog?: string;
  /** Whether Go tests keep the information for a debugger. */
  readonly isDebugged?: boolean;
  /** For a worker, what `serve` calls its Go packages: the checkouts may have other names. */
  readonly packageNames?: readonly PackageNames[] | undefined;
  /** The names of the tests to run first. */
  readonly first?: ReadonlySet<string>;
  /** Called when all results are reported. */
  finished?(end: Finished): void;
  /** Returns the sentence that `replay` prints about its run. Undefined for other commands. */
  comment?(run: RunFinished, simulation?: Simulation): string | undefined;
}

export interface PackageNames {
  /** What stands before the names of its tests, such as `election.`; empty for a single one. */
  readonly prefix: string;
  /** Its test binary is named after this. */
  readonly folderName: string;
}

/** A request with valid options. */
export interface OpenRequest {
  readonly request: SessionRequest;
  readonly options: Options;
  readonly output: Output;
  readonly settings: RunSettings;
  /** Undefined if no failure is accepted. */
  readonly acceptance?: Acceptance | undefined;
  /** The facts of the command. Its tally has the same object. */
  readonly facts: Facts;
  /** Prints a sentence once, and records it. With an `omission`, the command cannot pass. */
  warn(sentence: string, kind?: "warning" | "omission"): void;
}

/** A valid request with its tests and seed. */
export interface Session extends OpenRequest {
  readonly tests: readonly TestInfo[];
  /** The name of what is tested, in the header and in the JSON lines. */
  readonly subject: string;
  /** The subject and the mode. --resume and --history combine only results with the same value. */
  readonly testedAs: string;
  /** The commit of the subject; only with --history and --shard. */
  readonly commit: string | undefined;
  /** The command's seed, 16 hexadecimal digits. */
  readonly seed: string;
  readonly before: EarlierRuns;
  /** For each test, the iterations of this shard; undefined without --shard. */
  readonly ranges: readonly Range[] | undefined;
}
