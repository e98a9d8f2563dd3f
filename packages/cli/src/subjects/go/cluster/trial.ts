// Before any fault, a run without faults shows whether the user's file and servers work at all.
import { rmSync } from "node:fs";
import { join } from "node:path";
import { type GoRun, type GoRunner, wholeOutput } from "@raft-stress/go";
import { type ClusterFile, type System, trialPlan, trialPlanWith } from "@raft-stress/go/cluster";
import {
  busyLoopIn,
  chooseFields,
  type FieldChoice,
  failsUnderOtherLeader,
  isTestFileError,
  layoutIn,
  type Routine,
  routineOf,
  type StateReading,
  shownLine,
  testFileError,
  waitsIn,
} from "@raft-stress/go/cluster-verdict";
import type { RunFailure } from "@raft-stress/harness/failure";
import { formatSeconds, invariants, shownPath } from "@raft-stress/harness/results";
import { variationOf } from "../../../options/table.ts";
import type { QualificationKind } from "../../../results/qualification.ts";
import type { Scratch } from "../../../running/run-directory.ts";
import { exitCodes, UserError } from "../../../terminal/exit-codes.ts";
import { awaitInterrupt } from "../../../terminal/interrupt.ts";
import type { SaveTrial } from "./trial-log.ts";

/** The result of the fault-free trial. */
export interface ClusterTrial {
  readonly system: System;
  /** The source locations at which goroutines of healthy servers wait. */
  readonly usualWaits: ReadonlySet<string>;
  readonly stateReading: StateReading | undefined;
  readonly fieldChoice?: FieldChoice | undefined;
  readonly routine: Routine;
  readonly warnings: readonly TrialWarning[];
}

interface TrialWarning {
  readonly text: string;
  /** Undefined for advice, which does not qualify the result. */
  readonly kind?: QualificationKind;
}

/** A failure with only some of these seeds is a bug in the system, which the tests will report. */
const seeds = ["1", "2", "3"].map((digit) => digit.repeat(16));

/**
 * Throws UserError unless one of a few runs shows that the cluster works without faults. -skip must
 * allow `test`.
 */
export async function runClusterTrial(
  file: ClusterFile,
  runner: GoRunner,
  scratch: Scratch,
  { test, workloads }: { test: string; workloads: readonly string[] | undefined },
  save: SaveTrial,
): Promise<ClusterTrial> {
  const plan = workloads ? trialPlanWith(workloads) : trialPlan;
  let errorMessage = "";
  const warnings: TrialWarning[] = [];
  let untilFault: { trial: ClusterTrial; seed: string } | undefined;
  const withFields = (trial: ClusterTrial, seed: string) =>
    withChosenFields(
      trial,
      runner,
      async () => (await runOnce(runner, scratch, test, seed, plan)).run,
    );
  for (const seed of seeds) {
    const { run, output, result } = await runOnce(runner, scratch, test, seed, plan);
    refuseRealTime(file, run);
    const [{ failure }, record] = [run.verdict, run.cluster!];
    const waits = record.end === undefined ? [] : waitsIn(record, output);
    // The first bare-majority check isolates S0. If it passes, the servers do form a cluster, so a
    // later failure is a bug for the tests to report. So is blocking while holding a lock, or data
    // that only a later leader lacks.
    const isFirstMajority = () =>
      isIsolated(run, 0) && !isIsolated(run, record.system!.servers - 1);
    const isBug =
      (record.end?.kind === "majority" &&
        (!isFirstMajority() || waits.some(({ heldLock }) => heldLock))) ||
      (record.end?.kind === "none" && failsUnderOtherLeader(record));
    if (isBug || (failure === undefined && record.end !== undefined)) {
      return withFields(trialOf(run, output, warnings), seed);
    }
    const skipped = testFileError("Setup calls t.Skip, or TestMain runs no test");
    const where = failure && !isTestFileError(failure) ? save(result, output) : "";
    errorMessage ||= describeTrialFailure(file, failure ?? skipped, run) + where;
    if (isTestFileError(failure)) throw new UserError(errorMessage, exitCodes.notLoaded);
    if (failure === undefined) continue;
    const text = `${failure.headline ?? failure.cause}${where}`;
    const fault = faultBeforeFailure(run);
    if (fault === undefined) {
      warnings.push({ text: `a trial run failed: ${text}`, kind: "flakyTests" });
    } else if (untilFault === undefined) {
      const hint = record.end?.kind === "majority" ? `\n  ${votersHint}` : "";
      warnings.push({
        text: `a trial run failed after it had ${fault}: ${text}${hint}`,
        kind: "flakyTests",
      });
      untilFault = { trial: trialOf(run, output, warnings), seed };
      // Another seed may give a complete trial, but that is not worth waiting for a limit again.
      if (run.stopped !== undefined) break;
    }
  }
  if (untilFault !== undefined) return withFields(untilFault.trial, untilFault.seed);
  throw new UserError(errorMessage, exitCodes.notLoaded);
}

/** Repeats the trial with other candidates for a Raft's state, and chooses the best. */
async function withChosenFields(
  trial: ClusterTrial,
  runner: GoRunner,
  repeat: () => Promise<GoRun>,
): Promise<ClusterTrial> {
  const candidates = layoutIn(runner.binaries)?.candidates ?? [];
  const { choice, reading } = await chooseFields(candidates, trial.stateReading, async (each) => {
    runner.learn({ fieldChoice: each });
    return (await repeat()).stateReading;
  });
  return { ...trial, stateReading: reading, fieldChoice: choice };
}

const votersHint =
  "Check that all servers are voters, and that a write needs only a majority of them.";

function trialOf(run: GoRun, output: string, warnings: readonly TrialWarning[]): ClusterTrial {
  const record = run.cluster!;
  const waits = record.end === undefined ? [] : waitsIn(record, output);
  const usualWaits = new Set(waits.map(({ place }) => place));
  for (const { place, heldLock } of waits) if (heldLock) usualWaits.delete(place);
  const loop = run.idleMs! < run.virtualMs! / 2 && busyLoopIn(output);
  const slow = `runs will be slow, because a server never sleeps in ${loop}`;
  return {
    system: { ...record.system!, hasHooks: record.hasHooks === true },
    usualWaits,
    stateReading: run.stateReading,
    routine: routineOf(record, output),
    warnings: loop ? [...warnings, { text: `${slow}; add a time.Sleep there` }] : warnings,
  };
}

const crashEnds = ["exit", "recovered"];
/** The ends of checks that a trial passes once before its first fault. Others test the file. */
const repeatedCheckEnds = ["write", "read", "majority", "behind", "states"];

/** Returns what a failed trial last did to servers that had worked until then, if anything. */
function faultBeforeFailure({ cluster }: GoRun): string | undefined {
  const { end, interventions, silentServers, recoveredMs = Infinity } = cluster!;
  const last = interventions.at(-1);
  if (last === undefined) return undefined;
  const hasWorked = last.atMs >= recoveredMs;
  // Servers that store nothing are isolated as soon as they accept writes.
  if (end === undefined || crashEnds.includes(end.kind))
    return hasWorked || silentServers !== undefined ? last.text : undefined;
  return hasWorked && repeatedCheckEnds.includes(end.kind) ? last.text : undefined;
}

/** Reports whether a run ended while a server had no link to any other. */
function isIsolated({ cluster }: GoRun, id: number): boolean {
  const { faults, system } = cluster!;
  const cuts = faults.filter(
    ({ server, fault, peer, toMs }) =>
      server === id && fault === "cut" && peer! < system!.servers && toMs === undefined,
  );
  return cuts.length === system!.servers - 1;
}

/**
 * Returns a warning if the cluster does not survive a restart even without other faults. A system
 * with in-memory stores never promised that, and must still pass the tests that kill no server.
 */
export async function restartWarning(
  runner: GoRunner,
  scratch: Scratch,
  { test, servers, hasOwnRaft }: { test: string; servers: number; hasOwnRaft: boolean },
  save: SaveTrial,
): Promise<string | undefined> {
  const plan = `cluster:${servers} finalRestart`;
  // A hand-written Raft may violate the other invariants in any run, with or without restarts.
  const others = Object.values(invariants).filter((each) => each !== invariants.stableStorage);
  const skipped = hasOwnRaft ? others.map(({ name }) => name) : [];
  const { output, result } = await runOnce(runner, scratch, test, seeds[0]!, plan, skipped);
  const { failure } = result;
  if (failure === undefined || failure.kind === "race") return undefined;
  return (
    "no plan ends with a restart of all servers, because a run with only that restart and the " +
    "final checks fails: " +
    `${failure.headline ?? failure.cause}${save(result, output)}`
  );
}

async function runOnce(
  runner: GoRunner,
  scratch: Scratch,
  test: string,
  seed: string,
  plan: string,
  alsoSkipped: readonly string[] = [],
) {
  const outputFile = join(scratch.path, "output-of-trial");
  const variation = variationOf({ plan, schedules: "in-turn" });
  const run = await runner.run({
    test,
    seed,
    isHarsh: false,
    isTrial: true,
    skippedInvariants: [...runner.skippedInvariants, ...alsoSkipped],
    outputFile,
    variation,
    timeoutMs: runner.kindOf(test).timeoutMs!(variation.plan)!,
  });
  await awaitInterrupt(run.signal);
  const output = wholeOutput(outputFile, run.output);
  rmSync(outputFile, { force: true });
  const { traceHash = "", outputHash, variableHashes, wakeUps: events = 0, virtualMs = 0 } = run;
  const result = {
    ...run.verdict,
    ...{ job: { test, seed, iteration: 0 }, variation, traceHash, outputHash, variableHashes },
    ...{ events, seconds: virtualMs / 1000, realMs: run.cpuMs },
  };
  return { run, output, result };
}

/** Throws UserError if the run needs real time, in which faults cannot be injected. */
export function refuseRealTime({ path }: ClusterFile, { whyRealTime }: GoRun): void {
  if (whyRealTime === undefined) return;
  const why = `faults need the virtual clock, but the cluster ${whyRealTime}`;
  throw new UserError(
    `${shownPath(path)}: ${why}; see raft-stress help go-simulation`,
    exitCodes.notLoaded,
  );
}

function describeTrialFailure({ path }: ClusterFile, failure: RunFailure, run: GoRun): string {
  const { id, cause, reason, headline = cause, sites = [] } = failure;
  if (isTestFileError(failure))
    return [
      `${shownPath(path)}: RaftStressCluster cannot be used: ${reason}`,
      ...lastLines(run),
    ].join("\n");
  const end = run.cluster?.end?.kind;
  if (end === "workload" || end === "stalled" || end === "hung")
    return [
      `${shownPath(path)}: a workload fails even without any fault, so no test was run.`,
      `  ${headline}`,
      `  ${reason.split("\n").at(-1)}`,
      ...sites.map(({ role, place, source = "" }) => `  ${role}: ${place}  ${source}`),
      "Either the workload or the system is wrong. --workloads can leave that workload out.",
      ...(end === "stalled" ? lastLines(run) : []),
    ].join("\n");
  const interventions = interventionLines(failure, run);
  // Omit the servers' last log lines here, because they are from long after the wrong read.
  if (id?.check === "linearizability" || id?.check === "lost-write")
    return [
      `${shownPath(path)}: reads were not linearizable in the trial run, so no test was run.`,
      ...reason.split("\n").map((line) => `  ${line}`),
      ...interventions,
      ...(interventions.length > 0 ? ["A later leader may lack what an earlier one applied."] : []),
      "A server may have acknowledged a write before it was committed and applied. If that is " +
        "intended, make Write poll until the value is readable.",
      run.cluster?.system?.hasStaleReads
        ? "The final reads must be up to date even with StaleReads."
        : "If reads may be stale, add a method StaleReads that returns true. Only the final " +
          "reads must then be up to date.",
    ].join("\n");
  const hint =
    end === "form"
      ? ["If the servers must be joined or bootstrapped, add a method AfterFirstStart."]
      : [];
  return [
    `${shownPath(path)}: ${problemOf(end)}`,
    ...new Set([headline, ...reason.split("\n")].map((line) => `  ${line}`)),
    ...interventions,
    ...hint,
    ...(reason.includes("fatal error: checkptr") ? [checkptrHint] : []),
    ...lastLines(run),
  ].join("\n");
}

const checkptrHint =
  "With -r, Go also checks unsafe pointers. GOFLAGS=-gcflags=all=-d=checkptr=0 turns that off.";

function problemOf(end: string | undefined): string {
  if (end === "form")
    return (
      "the cluster accepts writes, but not while a minority is isolated, so no test was run. " +
      "Either a server has not joined, or the others cannot elect a leader and commit."
    );
  return (
    "the cluster does not work even without any fault, so no test was run. Either a server " +
    "has a bug, or this file or the settings of the servers are wrong."
  );
}

/** A trial has no plan, but some of its checks isolate servers. */
function interventionLines(failure: RunFailure, { cluster }: GoRun): readonly string[] {
  const last = cluster?.interventions.findLast(({ atMs }) => atMs <= (failure.atMs ?? Infinity));
  return last ? [`  at ${formatSeconds(last.atMs)}, the trial had ${last.text}`] : [];
}

const linesPerServer = 8;

function lastLines({ cluster }: GoRun): readonly string[] {
  const servers = [...new Set(cluster?.lines.map(({ server }) => server))].sort();
  const lines = servers.flatMap((id) =>
    cluster!.lines.filter(({ server }) => server === id).slice(-linesPerServer),
  );
  if (lines.length === 0) return [];
  return [
    "The last log lines of the servers:",
    ...lines.map(({ server, text }) => `  S${server} | ${shownLine(text)}`),
  ];
}
