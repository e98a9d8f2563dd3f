// Finds a failure again in the binary with code hooks, and saves that run beside the original log.

import { constants, existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { formatSeed, isSameMessage, parseSeed, runSeed } from "@raft-stress/results";
import { headerFields } from "@raft-stress/results/stored";
import type { OpenRequest } from "@raft-stress/runner";
import type { RunResult } from "@raft-stress/runner/results";
import { formatLogHeader, isLog, LogStore } from "@raft-stress/runner/results";
import { isAccessible } from "@raft-stress/system/files";
import { isOwnFile } from "@raft-stress/system/own-files";
import { readText } from "@raft-stress/system/text-file";
import { seedLike } from "../branch-runs.ts";
import { withoutLiterals } from "../comparable-output.ts";
import type { GoRuns } from "../record-timeline.ts";
import { goType } from "../subject-type.ts";
import { discard, hasNoVerdict, type JudgedRun, type VirtualRuns } from "../virtual-runs.ts";

export interface SoughtFailure extends Pick<RunResult, "job" | "variation"> {
  readonly cause: string;
  /** The path of the original's log. */
  readonly log: string;
}

export type LoggedCommand = Pick<OpenRequest, "options" | "settings" | "request" | "commandLine">;

interface OtherRun {
  readonly run: RunResult;
  readonly log: string;
}

/** A search ends after either. The first seeds are tried however long they take. */
export const searchLimits = { runs: 1000, ms: 30_000, certainRuns: 5 };

const nameBeside = (log: string) => `${basename(log, ".log")}_recorded`;

const linesIn = (cause: string) => cause.match(/\.go:\d+/g)?.join();

/** The same message at another line is another failure. */
function isSameCause(sought: string, found: string): boolean {
  const isSameText = isSameMessage(withoutLiterals(sought), withoutLiterals(found));
  return (isSameText && linesIn(sought) === linesIn(found)) || sought.startsWith(found);
}

/** Returns the log of an earlier search, if the code and the simulation are still the same. */
export function foundEarlier({ tests }: GoRuns, { log, job, cause }: SoughtFailure) {
  const path = join(dirname(log), `${nameBeside(log)}.log`);
  const header = existsSync(path) ? headerFields(readText(path, 1024 ** 2)) : undefined;
  const isCurrent =
    header?.get("test") === job.test &&
    isSameCause(cause, header.get("cause") ?? "none") &&
    header.get("source hash") === tests.sourceHash &&
    header.get("simulation") === tests.simulation.version &&
    header.get("go") === tests.simulation.go;
  return isCurrent ? path : undefined;
}

/** Tries the original's seed, and then others with its plan, slow lines and kind of schedule. */
export async function findAgain(
  goRuns: GoRuns,
  opened: LoggedCommand,
  sought: SoughtFailure,
  signal: AbortSignal,
): Promise<OtherRun | undefined> {
  const { job, cause } = sought;
  const runs = goRuns.newRuns();
  const plan = runs.planOf(job);
  const variation = { ...(plan && { plan }), ...sought.variation, codeHooks: true };
  const endMs = performance.now() + searchLimits.ms;
  for (let i = 0; i < searchLimits.runs && !signal.aborted; i++) {
    if (i >= searchLimits.certainRuns && performance.now() > endMs) break;
    const fresh = formatSeed(runSeed(parseSeed(job.seed)!, job.test, i));
    const seed = i === 0 ? job.seed : seedLike(fresh, job.seed);
    const judged = await runs.runOnce({ ...job, seed }, { variation, signal, isTraced: true });
    try {
      const { failure, traceHash } = judged.result;
      if (hasNoVerdict(judged) || failure === undefined || traceHash === undefined) continue;
      const causes = [failure, ...(failure.further ?? [])].map((each) => each.cause);
      if (!causes.some((each) => isSameCause(cause, each))) continue;
      const { entries = [] } = judged.run;
      const run = { ...judged.result, variation, entries };
      const log = saveBeside(sought.log, { ...judged, result: run }, runs, goRuns, opened);
      return log === undefined ? undefined : { run, log };
    } finally {
      discard(judged);
    }
  }
  return undefined;
}

function saveBeside(
  original: string,
  judged: JudgedRun,
  runs: VirtualRuns,
  { origin }: GoRuns,
  { settings, request, commandLine }: LoggedCommand,
): string | undefined {
  const logs = new LogStore(writableDirectory(dirname(original)));
  logs.isCreated = true;
  const name = nameBeside(original);
  // One from other code can no longer be replayed.
  const earlier = join(logs.directory, `${name}.log`);
  if (isOwnFile(earlier, isLog)) rmSync(earlier, { force: true });
  let path: string | undefined;
  runs.withFiles(judged, judged.result, (result) => {
    const { job, variation, files } = result;
    const replay = commandLine.repeat({ ...origin.options, ...variation })(job.test, job.seed);
    const text = formatLogHeader(result, { ...request, settings, type: goType }, origin, replay);
    path = logs.save(name, { text, ...files });
  });
  return path;
}

/** The logs of a nightly run may be mounted read-only. */
function writableDirectory(wanted: string): string {
  if (isAccessible(wanted, constants.W_OK)) return wanted;
  return mkdtempSync(join(tmpdir(), "raft-stress-logs-"));
}
