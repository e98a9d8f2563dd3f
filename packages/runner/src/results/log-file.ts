import {
  type BasicRunSettings,
  type Checkpoint,
  isHang,
  type SimulationIdentity,
} from "@raft-stress/results";
import { firstLineOfLog, formatHeaderFields } from "@raft-stress/results/stored";
import { pathInCheckout } from "@raft-stress/system/checkout";
import { withUserPaths } from "@raft-stress/system/commit-copy";
import { hexHash } from "@raft-stress/system/hash";
import { ownVersion } from "@raft-stress/system/installation";
import { shellWord } from "@raft-stress/system/shell";
import { readText } from "@raft-stress/system/text-file";
import type { Settings } from "../settings/settings.ts";
import type { SubjectType } from "../settings/subject-type.ts";
import { commitForLog, type LoggedCommit } from "./log-commits.ts";
import { hideDirectory } from "./remembered-paths.ts";
import type { RunResult } from "./run-result.ts";

/** Identifies the tested code in the header of a log. */
export interface LogOrigin {
  /** The settings of the runs: see `settingsOf`. Paths are relative to the log's `directory`. */
  readonly options: Partial<Settings> & StoredCode;
  /** Hash of the user's code and everything it imports; undefined for the built-in code. */
  readonly codeHash?: string | undefined;
  /** A hash of the user's own files, which depends neither on their place nor on raft-stress. */
  readonly sourceHash?: string | undefined;
  /** Only for Go tests on the virtual clock. */
  readonly simulation?: SimulationIdentity | undefined;
}

/**
 * The header of a log. It has everything needed to replay the run and compare the result with the
 * original.
 */
export interface LogHeader {
  readonly test: string;
  readonly iteration: number;
  readonly seed: string;
  /** The settings of the run, and always its clock. */
  readonly options: Partial<Settings>;
  /** Whether the log is too old to record the --before command that it was written with. */
  readonly lacksBefore: boolean;
  /** Only for Go tests on the virtual clock. A log may lack it. */
  readonly simulation: SimulationIdentity | undefined;
  /** Short hashes of the variables that a Go test has read, by name. */
  readonly variableHashes: Readonly<Record<string, string>>;
  readonly variableSalt: string;
  /** See `RunResult`. */
  readonly readFiles?: RunResult["readFiles"];
  /** Where the command ran. If that is not known here, a path below `unknownRoot`. */
  readonly directory: string;
  /** `directory` relative to the root of its Git checkout. */
  readonly directoryInCheckout?: string | undefined;
  /** See `LogOrigin`. A log may lack it. */
  readonly sourceHash?: string | undefined;
  /** The `codeHash` of TypeScript, which includes libraries and raft-stress's own adapter. */
  readonly bundleHash?: string | undefined;
  /** Undefined outside Git, for the built-in code, and if the log lacks it. */
  readonly commit?: LoggedCommit | undefined;
  /** The version of raft-stress. */
  readonly version?: string | undefined;
  /** The fault plan that the seed has generated. */
  readonly plan?: string | undefined;
  readonly outputHash?: string | undefined;
  readonly events?: number | undefined;
  /** For a hang, the end of the part that most questions are about. */
  readonly checkpoint?: Checkpoint | undefined;
  readonly realMs?: number | undefined;
  readonly outcome: string;
  /** Undefined for a run that passed. */
  readonly cause: string | undefined;
  /** Undefined for an external run, and for one that was stopped. */
  readonly traceHash: string | undefined;
}

/** The settings that select code, under the names with which results store them. */
interface StoredCode {
  readonly raft?: string | undefined;
  readonly kv?: string | undefined;
  readonly tests?: readonly string[] | undefined;
  readonly go?: string | undefined;
  readonly engine?: string | undefined;
  readonly exec?: string | undefined;
}

export const noTraceHash = "none";

interface LoggedCommand {
  readonly settings: BasicRunSettings;
  readonly directory: string;
  readonly type: SubjectType;
}

/** Formats the header of a log, with the empty line after it. */
export function formatLogHeader(
  result: RunResult,
  { settings, directory, type }: LoggedCommand,
  origin: LogOrigin,
  replay: string,
): string {
  const { job, failure, external } = result;
  // These settings have lines of their own. All others are in one line of JSON.
  const { raft, kv, tests, clock, engine, skipInvariants, timeout, ...others } = origin.options;
  const isScript = !type.usesProcesses;
  const race = isScript ? undefined : others.race;
  const { testOrder = others.testOrder, repeat = others.repeat } = result.variation ?? {};
  // In real time, a list does not fix the order of its tests.
  const isFixed = testOrder === undefined || (result.variation?.testOrder && !external);
  const order = {
    ...(isFixed && { shuffle: undefined }),
    repeat: testOrder === undefined || repeat === 1 ? undefined : repeat,
  };
  const json = JSON.stringify({
    ...others,
    race,
    timeoutMs: timeout,
    ...result.variation,
    ...order,
  });
  const commit = commitForLog(type.codeOf(origin.options), directory);
  const fields: Readonly<Record<string, string | number | undefined>> = {
    test: job.test,
    iteration: job.iteration,
    seed: job.seed,
    implementation: isScript ? (raft ?? "built-in") : undefined,
    service: kv,
    "test files": tests?.join(","),
    "code hash": origin.codeHash,
    "source hash": origin.sourceHash,
    [isScript ? "options" : "external"]: json === "{}" ? undefined : json,
    clock: settings.clock,
    engine: origin.simulation?.engine,
    go: origin.simulation?.go,
    simulation: origin.simulation?.version,
    "hashes of variables":
      Object.entries(result.variableHashes ?? {})
        .map((each) => each.join("="))
        .join(" ") || undefined,
    "hashes of files": result.readFiles && JSON.stringify(result.readFiles),
    mode: settings.checks === "race" ? "adversarial" : undefined,
    "skipped invariants": settings.skippedInvariants?.join(", "),
    schedule: result.schedule,
    "generated plan": (result.variation?.plan ?? others.plan) ? undefined : result.plan,
    "trace level": isScript ? settings.traceLevel : undefined,
    versions:
      `raft-stress ${ownVersion()}, node ${process.versions.node}, v8 ` +
      `${process.versions.v8}, ${process.platform} ${process.arch}`,
    directory: hideDirectory(withUserPaths(directory)),
    "directory in checkout": pathInCheckout(directory),
    commit: commit && commit.hash + (commit.isDirty ? "-dirty" : ""),
    untracked: commit?.untrackedFile,
    flags: process.argv
      .slice(2)
      .map((word) => shellWord(word))
      .join(" "),
    outcome: result.outcome,
    excused: result.excused,
    cause: failure?.cause,
    reason: failure?.reason,
    proof: failure?.proof?.sentence,
    seconds: Number(result.seconds.toFixed(6)),
    "real milliseconds": result.realMs.toFixed(3),
    "trace hash": result.traceHash || noTraceHash,
    "output hash": outputHashOf(result),
    events: result.events,
    checkpoint:
      isHang(failure) && failure.hang ? formatCheckpoint(failure.hang.recorded) : undefined,
    load:
      external &&
      `${external.load.toFixed(1)} at its start, ${external.beside} parallel ` +
        `runs${external.underLoad ? " (overloaded)" : ""}`,
    command: external?.command,
    replay,
  };
  return withUserPaths(formatHeaderFields(fields));
}

export function isLog(path: string): boolean {
  return readText(path, 100).startsWith(firstLineOfLog);
}

/** Returns a hash of what a simulated run has printed; undefined if it has no log. */
export function outputHashOf({ outputHash, log }: RunResult): string | undefined {
  if (log === undefined) return outputHash;
  const trace = log.match(/^\d{6,} .*/gm) ?? [];
  return hexHash(trace.join(), 16);
}

function formatCheckpoint({ untilMs, event, hash }: Checkpoint): string {
  return `${untilMs} ms, event ${event}, hash ${hash}`;
}
