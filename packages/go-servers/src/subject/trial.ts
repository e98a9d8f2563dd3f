// Before any fault, a run without faults shows whether the user's file and servers work at all.

import type { GoRunner } from "@raft-stress/go";
import type { StateReading } from "@raft-stress/go/raft";
import type { TrialFailures } from "@raft-stress/go/runs";
import { outputOf, type VirtualRuns } from "@raft-stress/go/runs";
import { formatSeconds, type RunFailure, runFailure, shownPath } from "@raft-stress/results";
import type { QualificationKind } from "@raft-stress/results/facts";
import { variationOf } from "@raft-stress/results/variation";
import { exitCodes, UserError } from "@raft-stress/system/exit-codes";
import { isTestFileError, testFileError } from "../checkers.ts";
import { failsUnderOtherLeader } from "../history.ts";
import { shownLine } from "../log-lines.ts";
import { layoutIn } from "../own-raft/advice.ts";
import { choiceText, chooseFields, type FieldChoice } from "../own-raft/candidates.ts";
import type { System } from "../record.ts";
import { type Routine, routineOf } from "../routine.ts";
import type { ClusterFile } from "../sources.ts";
import { isTrialPlan, trialPlanWith } from "../steps.ts";
import { busyLoopIn, waitsIn } from "../waits.ts";
import type { ServerRun } from "./server-run.ts";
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

export interface TrialContext {
  readonly file: ClusterFile;
  readonly runner: GoRunner;
  readonly runs: VirtualRuns;
  readonly failures: TrialFailures;
  readonly save: SaveTrial;
  /** The test under which the trial runs. -skip must allow it. */
  readonly test: string;
}

/** A failure with only some of these seeds is a bug in the system, and not in the user's file. */
const seeds = ["1", "2", "3"].map((digit) => digit.repeat(16));

/**
 * Throws UserError unless one of a few runs shows that the cluster works without faults. Otherwise
 * the runs that have failed are counted.
 */
export async function runClusterTrial(
  context: TrialContext,
  workloads: readonly string[] | undefined,
): Promise<ClusterTrial> {
  const attempts: TrialRun[] = [];
  let usable: TrialRun | undefined;
  for (const seed of seeds) {
    const attempt = await runTrial(context, trialPlanWith({ workloads }), seed);
    attempts.push(attempt);
    const { run } = attempt;
    if (isTestFileError(run.trialFailure)) throw setUpError(context, attempts[0]!);
    // Separate clusters can pass the first checks, but no test of them would mean anything.
    if (run.formation?.separateClusters !== undefined) continue;
    if (showsWorkingCluster(attempt)) {
      usable = attempt;
      break;
    }
    if (usable !== undefined || !run.trialFailure || !hasFailedAfterFault(run)) continue;
    usable = attempt;
    // Another seed may give a complete trial, but that is not worth waiting for a limit again.
    if (run.stopped !== undefined) break;
  }
  if (usable === undefined) throw setUpError(context, attempts[0]!);
  const lacksMajority =
    usable.run.cluster!.end?.kind === "majority" && !showsWorkingCluster(usable);
  const trial = trialOf(usable.run, outputOf(usable), lacksMajority ? [{ text: votersHint }] : []);
  for (const attempt of attempts) context.failures.add(attempt, attempt.variation);

  // Repeat the trial with other candidates for a Raft's state, and choose the best.
  const { seed } = usable.result.job;
  const candidates = layoutIn(context.runner.binaries)?.candidates ?? [];
  const { choice, reading } = await chooseFields(candidates, trial.stateReading, async (each) => {
    const plan = trialPlanWith({ workloads, fields: choiceText(each) });
    return (await runCounted(context, plan, seed)).stateReading;
  });
  return { ...trial, stateReading: reading, fieldChoice: choice };
}

/** Reports whether a trial has passed, or has failed in a way that only a bug explains. */
function showsWorkingCluster(attempt: TrialRun): boolean {
  const { run } = attempt;
  const record = run.cluster!;
  if (record.end === undefined) return false;
  if (run.trialFailure === undefined) return true;
  if (record.end.kind === "none") return failsUnderOtherLeader(record);
  if (record.end.kind !== "majority") return false;
  // The first bare-majority check isolates S0. If it passes, the servers do form a cluster, so a
  // later failure is a bug. So is blocking while holding a lock.
  const isFirstMajority = isIsolated(run, 0) && !isIsolated(run, record.system!.servers - 1);
  return !isFirstMajority || waitsIn(record, outputOf(attempt)).some(({ heldLock }) => heldLock);
}

function setUpError({ file, save }: TrialContext, attempt: TrialRun): UserError {
  const { run, result, variation } = attempt;
  const skipped = testFileError("Setup calls t.Skip, or TestMain runs no test");
  const failure = run.trialFailure ?? runFailure({ ...skipped, kind: "failed" });
  const where = isTestFileError(failure) ? "" : save({ ...result, variation }, outputOf(attempt));
  return new UserError(describeTrialFailure(file, failure, run) + where, exitCodes.notLoaded);
}

const votersHint =
  "that is expected only if some servers are no voters, or a write needs more than a majority";

function trialOf(run: ServerRun, output: string, warnings: readonly TrialWarning[]): ClusterTrial {
  const record = run.cluster!;
  const waits = record.end === undefined ? [] : waitsIn(record, output);
  const usualWaits = new Set(waits.map(({ place }) => place));
  for (const { place, heldLock } of waits) if (heldLock) usualWaits.delete(place);
  const loop = run.idleMs! < run.virtualMs! / 2 && busyLoopIn(output);
  const slow = `runs will be slow, because a server never sleeps in ${loop}`;
  return {
    system: { ...record.system!, hasHooks: record.hasHooks === true, snapshots: record.snapshots },
    usualWaits,
    stateReading: run.stateReading,
    routine: routineOf(record, output),
    warnings: loop ? [...warnings, { text: `${slow}; add a time.Sleep there` }] : warnings,
  };
}

const crashEnds = ["exit", "recovered"];
/** The ends of checks that a trial passes once before its first fault. Others test the file. */
const repeatedCheckEnds = ["write", "read", "majority", "behind", "states"];

/** Reports whether a failed trial did something to servers that had worked until then. */
function hasFailedAfterFault({ cluster }: ServerRun): boolean {
  const { end, interventions, silentServers, recoveredMs = Infinity } = cluster!;
  const last = interventions.at(-1);
  if (last === undefined) return false;
  const hasWorked = last.atMs >= recoveredMs;
  // Servers that store nothing are isolated as soon as they accept writes.
  if (end === undefined || crashEnds.includes(end.kind))
    return hasWorked || silentServers !== undefined;
  return hasWorked && repeatedCheckEnds.includes(end.kind);
}

/** Reports whether a run ended while a server had no link to any other. */
function isIsolated({ cluster }: ServerRun, id: number): boolean {
  const { faults, system } = cluster!;
  const cuts = faults.filter(
    ({ server, fault, peer, toMs }) =>
      server === id && fault === "cut" && peer! < system!.servers && toMs === undefined,
  );
  return cuts.length === system!.servers - 1;
}

type TrialRun = Awaited<ReturnType<typeof runTrial>>;

/** The caller must pass the run to `failures`, or `discard` it. Throws UserError. */
export async function runTrial(
  { file, runner, runs, test }: TrialContext,
  plan: string,
  seed = seeds[0]!,
) {
  const job = { test, seed, iteration: 0 };
  const variation = variationOf({ plan, schedules: "in-turn" });
  const options = { variation, timeoutMs: runner.kindOf(test).timeoutMs!(plan)! };
  // The tests run on the usual machine, so the cluster must at least form there.
  const judged = await (isTrialPlan(plan)
    ? runs.runOnce(job, options)
    : runs.runWithRetryIfOverloaded(job, options));
  const run: ServerRun = judged.run;
  refuseRealTime(file, run);
  return { ...judged, run, variation };
}

/** Executes a trial run, any failure of which is counted. */
export async function runCounted(
  context: TrialContext,
  plan: string,
  seed?: string,
): Promise<ServerRun> {
  const judged = await runTrial(context, plan, seed);
  context.failures.add(judged, judged.variation);
  return judged.run;
}

/** Throws UserError if the run needs real time, in which faults cannot be injected. */
export function refuseRealTime({ path }: ClusterFile, { whyRealTime }: ServerRun): void {
  if (whyRealTime === undefined) return;
  const why = `faults need the virtual clock, but the cluster ${whyRealTime}`;
  throw new UserError(
    `${shownPath(path)}: ${why}; see raft-stress help go-simulation`,
    exitCodes.notLoaded,
  );
}

function describeTrialFailure({ path }: ClusterFile, failure: RunFailure, run: ServerRun): string {
  const { id, cause, reason, headline = cause, sites = [] } = failure;
  if (isTestFileError(failure))
    return [
      `${shownPath(path)}: RaftStressCluster cannot be used: ${reason}`,
      ...lastLines(run),
    ].join("\n");
  const { exits = [], founders = [], separateClusters } = run.formation ?? {};
  const exitLines = [...(separateClusters ? [] : founders), ...exits].map((line) => `  ${line}`);
  if (separateClusters !== undefined)
    return [
      `${shownPath(path)}: the cluster does not form, so no test was run.`,
      `  ${separateClusters}`,
      ...exitLines,
      exits.length > 0 ? isRestartHint : bootstrapHint,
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
  const ofFollower = failure.notes?.filter((note) => note.includes("a follower of")) ?? [];
  // Omit the servers' last log lines here, because they are from long after the wrong read.
  if (["linearizability", "lost-write", "lost-delete"].includes(`${id?.check}`))
    return [
      `${shownPath(path)}: reads were not linearizable in the trial run, so no test was run.`,
      ...[...reason.split("\n"), ...ofFollower].map((line) => `  ${line}`),
      ...exitLines,
      ...interventions,
      ...(ofFollower.length > 0 ? ["A follower may answer reads from a state that lags."] : []),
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
    ...exitLines,
    ...interventions,
    ...hint,
    ...(exits.length > 0 && (end === "form" || end === "states") ? [isRestartHint] : []),
    ...(reason.includes("fatal error: checkptr") ? [checkptrHint] : []),
    ...lastLines(run),
  ].join("\n");
}

const isRestartHint =
  "isRestart is true at every start but a server's first, even if it has never joined. Let " +
  "Command ask it to join at every start, or join it in a method AfterFirstStart.";
const bootstrapHint =
  "Give all servers the same members, or let one found the cluster and join the others in a " +
  "method AfterFirstStart.";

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
function interventionLines(failure: RunFailure, { cluster }: ServerRun): readonly string[] {
  const last = cluster?.interventions.findLast(
    ({ atMs }) => atMs <= (failure.context.atMs ?? Infinity),
  );
  return last ? [`  at ${formatSeconds(last.atMs)}, the trial had ${last.text}`] : [];
}

const linesPerServer = 8;

function lastLines({ cluster }: ServerRun): readonly string[] {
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
