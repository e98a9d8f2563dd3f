import { statSync } from "node:fs";
import { join, relative } from "node:path";
import type { ShardedCommand } from "@raft-stress/results/stored";
import { ownVersion } from "@raft-stress/system/installation";
import { markUnwritten } from "@raft-stress/system/unwritten-files";
import type { RunsBefore } from "../jobs/order.ts";
import { DiskReserve, isDiskFull } from "../results/disk-reserve.ts";
import { rememberResults } from "../results/remembered-paths.ts";
import type { EndReason, RunFinished } from "../results/run-result.ts";
import {
  recordFileName,
  recordName,
  replaySeed,
  replayTest,
  testRecord,
  writeRecord,
} from "../results/runs-record.ts";
import { causesOf, hasFailed } from "../results/tally.ts";
import type { TestedCode } from "../results/tested-files.ts";
import type { Command } from "../running/command.ts";
import type { Backend } from "../running/suite.ts";
import type { Shard } from "../settings/shard.ts";

/**
 * The finished iterations of a test: all below `next` except the `missing` ones. These are few,
 * because only runs that were in progress when a command ended are missing.
 */
export class FinishedIterations {
  #next: number;
  #missing: Set<number>;

  constructor({ next, missing }: RunsBefore = { next: 0, missing: [] }) {
    this.#next = next;
    this.#missing = new Set(missing);
  }

  add(iteration: number): void {
    this.#missing.delete(iteration);
    for (; this.#next <= iteration; this.#next++)
      if (this.#next < iteration) this.#missing.add(this.#next);
  }

  state(): RunsBefore {
    return { next: this.#next, missing: [...this.#missing].toSorted((a, b) => a - b) };
  }
}

/** Real milliseconds between writes. A killed command loses the runs since the last one. */
const writeEveryMs = 1000;

/** Disk space that is reserved for the final reports, in addition to that for `runs.json`. */
const reportBytes = 8 * 1024;

/** Keeps `runs.json` up to date, once there is a directory of results. */
export class RunRecorder {
  readonly #command: Command;
  readonly #finished: readonly FinishedIterations[];
  readonly #reserve = new DiskReserve();
  #writtenMs = Number.NEGATIVE_INFINITY;
  code: TestedCode;
  /** Set when the runs have ended. */
  reason: EndReason | undefined;

  constructor(command: Command, code: TestedCode) {
    this.#command = command;
    this.code = code;
    this.#finished = command.session.before.before.map((test) => new FinishedIterations(test));
  }

  /** Must be called after the run has been added to the tally. */
  add({ test, result }: RunFinished): void {
    this.#finished[test]!.add(result.job.iteration);
    if (performance.now() - this.#writtenMs >= writeEveryMs) this.write();
  }

  end(): void {
    this.#reserve.release();
    const error = this.#writeFreeingSpace();
    if (error !== undefined)
      markUnwritten(join(this.#command.logs.directory, recordFileName), error);
  }

  /** Write errors are ignored, because the next write may succeed. */
  write(): void {
    const { isCreated, directory } = this.#command.logs;
    if (!isCreated || this.#writeFreeingSpace() !== undefined) return;
    const bytes = statSync(join(directory, recordFileName), { throwIfNoEntry: false })?.size ?? 0;
    this.#reserve.reserve(directory, bytes + reportBytes);
  }

  /**
   * On a full disk, deletes logs to make room, because the counts matter more. Returns the error if
   * that does not help.
   */
  #writeFreeingSpace(): unknown {
    const { logs, tally } = this.#command;
    for (;;) {
      const error = this.#writeOnce();
      if (!isDiskFull(error)) return error;
      const shown = new Set(causesOf(tally).map(({ shortest }) => shortest.log));
      if (!this.#reserve.release() && !logs.removeNewest(shown, error)) return error;
    }
  }

  #writeOnce(): unknown {
    const { session, tally, backend, logs } = this.#command;
    if (!logs.isCreated) return undefined;
    this.#writtenMs = performance.now();
    try {
      logs.restore();
    } catch (error) {
      return error;
    }
    const { testedAs, seed, before, options } = session;
    // Accepted failures are marked only when the runs have ended.
    const isJudged = this.reason !== undefined || session.acceptance === undefined;
    if (!session.request.isMeasurement)
      rememberResults(logs.directory, isJudged && hasFailed(tally));
    const tests = tally.tests.map((test, i) => testRecord(test, this.#finished[i]!.state()));
    return writeRecord(logs.directory, {
      subject: recordName(testedAs, options.shard),
      seed,
      codeHash: backend.origin.codeHash,
      options: backend.origin.options,
      replayOf: session.request.replayOf?.map((each) => relative(logs.directory, each)),
      accepted: session.trialAcceptance ? "none" : options.accepted,
      ...this.code,
      tests: [...tests, ...before.others],
      facts: [...tally.facts, ...before.factsOfOthers],
      ...(options.shard && {
        plan: {
          ...shardedCommand(this.#command, options.shard, this.reason),
          sources: this.code.sources,
        },
      }),
    });
  }
}

function shardedCommand(command: Command, shard: Shard, reason?: EndReason): ShardedCommand {
  const { session, goal, backend, logs } = command;
  const { subject, testedAs, commit, tests } = session;
  const replayOf = (source: Backend) => source.replayCommand(replayTest, replaySeed);
  const parts = tests.map(({ name }) => backend.partOf?.(name));
  const replay = replayOf(parts[0]?.backend ?? backend);
  const replays = parts.flatMap((part) =>
    part === undefined ? [] : { test: part.test, replay: replayOf(part.backend) },
  );
  const { iterations, evidence } = goal;
  const { slowLines, testArgs, strict } = session.options;
  const { skippedInvariants } = session.settings;
  const tested = { subject, testedAs, commit, tests, skippedInvariants };
  return {
    shard,
    version: ownVersion(),
    program: session.commandLine.format(),
    directory: logs.directory,
    cwd: process.cwd(),
    ...tested,
    iterations,
    demands: {
      evidence,
      slowLines,
      testArgs,
      named: session.request.patterns,
      ...(strict && { strict }),
    },
    ...(reason === "deadline" && { isEndedByFor: true }),
    replay,
    ...(replays.length > 0 && { replays }),
  };
}
