import { gunzipSync, gzipSync } from "node:zlib";
import type { Job } from "@raft-stress/results";
import type { CommandFact } from "@raft-stress/results/facts";
import type { BatchResults, CurrentRun } from "@raft-stress/runner";
import type { TestInfo } from "@raft-stress/runner/jobs";
import type { RunResult } from "@raft-stress/runner/results";
import type { SubjectType } from "@raft-stress/runner/settings";
import { engineCode } from "@raft-stress/system/bundles";
import { hexHash } from "@raft-stress/system/hash";
import { ownVersion } from "@raft-stress/system/installation";
import type { WorkerSetup } from "@raft-stress/typescript";
import type { SentFiles } from "./run-files.ts";
import type { ServedSubject } from "./subject.ts";

/** The data that `serve` and the workers write to Redis. All values are JSON. */

/** The Redis key of the set that holds the ids of commands that may have work. */
export const commandsKey = "raft-stress:commands";

/** A `serve` command. */
export interface RemoteCommand {
  /** Also the name of the command's queue. */
  readonly id: string;
  /**
   * The command's build. Only workers with the same build execute its runs, because others could
   * produce different results.
   */
  readonly build: string;
  /** The machine and process id of the command. */
  readonly from: string;
  /** For the built-in tests, with the code of a user's Raft. */
  readonly setup?: WorkerSetup;
  /** For --go and --exec. */
  readonly subject?: ServedSubject;
  readonly tests: readonly TestInfo[];
  readonly seed: string;
  /** The time limit of a run, in real milliseconds. */
  readonly timeoutMs: number;
  readonly maxFailures: number | undefined;
  readonly maxLogs: number | undefined;
  /** The --for deadline on the Redis server's clock, which all machines can read. */
  readonly endMs?: number | undefined;
}

/**
 * The Redis key of a `RemoteCommand`. It is deleted when the command exits, and expires if the
 * command is killed.
 */
export const commandKey = (id: string) => `raft-stress:command:${id}`;

/** Seconds until the key expires unless the command renews it. */
export const commandExpiresInS = 10;

/**
 * The expiry, in seconds, of all other keys that a command and its workers write. Nothing is left
 * in Redis, even if all of them are killed.
 */
export const dataExpiresInS = 60;

/** The Redis key of the hash that maps the names of a command's workers to their `WorkerStatus`. */
export const workersKey = (id: string) => `raft-stress:workers:${id}`;

export interface WorkerStatus {
  readonly parallelRuns: number;
  /** The number of finished runs of this command. */
  readonly runs: number;
  readonly currentRuns?: readonly CurrentRun[];
  /** Set to the worker's build if the worker refuses this command. */
  readonly refused?: string;
  /** Why the worker refuses the command; undefined if the builds differ. */
  readonly why?: string | undefined;
  /** Whether the worker stopped because it could not execute a run. `why` is then the error. */
  readonly isBroken?: boolean;
  /** A counter that changes every second. A timestamp would need synchronised clocks. */
  readonly heartbeat: number;
}

/** A unit of work: a group of runs that one worker executes. */
export interface Unit {
  readonly jobs: readonly Job[];
  readonly failuresLeft?: Readonly<Record<string, number>>;
  /** See `RunOrder`. */
  readonly throughRound: number;
}

export type UnitEnd =
  /** `results` is the output of `pack`. Skipped runs have no result. */
  | { readonly type: "results"; readonly results: string }
  /** The runs must be sent again, for example because the worker is stopping. */
  | { readonly type: "returned" }
  /** The worker cannot execute runs, and takes no more units. `why` is a sentence. */
  | { readonly type: "notLoaded"; readonly why: string; readonly worker?: string }
  /** An internal raft-stress error on the worker, with its stack trace. */
  | { readonly type: "fault"; readonly stack: string };

/** The results of a unit of --go or --exec. */
export interface UnitResults {
  readonly results: readonly SentResult[];
  /** The facts that are not part of any result. */
  readonly facts: readonly CommandFact[];
  /** See `Sources`. */
  readonly variables: Readonly<Record<string, string>>;
  /** The worker's log directory, followed by its paths for `TestSubject.directories`. */
  readonly folders: readonly string[];
}

export interface SentResult {
  /** The index of its job in the unit. */
  readonly position: number;
  readonly result: Omit<RunResult, "files" | "reachedBlocks">;
  /** The indices of the executed blocks in `Suite.codeBlocks`. */
  readonly blocks: readonly number[] | undefined;
  readonly files: SentFiles | undefined;
}

/** Compresses results to a quarter of their size, 150 bytes for a run that passed. */
export function pack(results: BatchResults | UnitResults): string {
  return gzipSync(JSON.stringify(results), { level: 1 }).toString("base64");
}

export function unpack<T extends BatchResults | UnitResults>(text: string): T {
  return JSON.parse(gunzipSync(Buffer.from(text, "base64")).toString()) as T;
}

/**
 * Returns the build identifier, which covers everything that determines a run's result: this
 * program and, for built-in tests, the Node version.
 */
export function ownBuild({ usesProcesses }: SubjectType): string {
  const code = hexHash(engineCode(), 8);
  const node = usesProcesses ? "" : ` on Node ${process.versions.node}`;
  return `raft-stress ${ownVersion()} (${code})${node}`;
}
