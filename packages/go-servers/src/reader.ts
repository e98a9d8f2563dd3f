// Reads the reports of one run of real servers, and judges it.

import type { RunReader } from "@raft-stress/engine/run/reader";
import {
  type Checker,
  checkRace,
  endCheckers,
  type FinishedRun,
  judge,
  stopCheckers,
} from "@raft-stress/go/diagnose";
import {
  type KindFindings,
  type PackageFacts,
  PlanCollector,
  type PlanRun,
  type ReadRequest,
  ReplicaReadings,
  withAssertions,
  withPlan,
} from "@raft-stress/go/kind";
import { type StateReading, StateReports } from "@raft-stress/go/raft";
import { eventNumbering, type Moment } from "@raft-stress/go/recorder";
import {
  formatSeconds,
  type RunFailure,
  type Verdict,
  withContext,
  withDescription,
  withLeads,
  withNotes,
  withObserved,
} from "@raft-stress/results";
import { type ClusterRun, clusterCheckers, isTestFileError } from "./checkers.ts";
import { type EventCoverage, eventCoverage, faultCounts } from "./coverage.ts";
import { EventSequence } from "./event-sequence.ts";
import type { FailureHints } from "./failure.ts";
import { faultsInForce } from "./faults-in-force.ts";
import { differentMembers, type Formation, formationOf, withFormationNotes } from "./formation.ts";
import { stalledServer, withKnownBug } from "./libraries/known-bugs.ts";
import type { RaftRun, RaftRunChecks } from "./libraries/raft-run.ts";
import { isFrameReport, LibraryReports } from "./libraries/reports.ts";
import { LibraryRunChecks } from "./libraries/run-checks.ts";
import { serviceEventsOf } from "./libraries/service.ts";
import { uncheckedFor } from "./library-invariants.ts";
import { patternOf } from "./log-lines.ts";
import { isLongPlan, withLongLogAdvice } from "./long-log.ts";
import { withDamageNotes, withLossNotes } from "./losses.ts";
import { ClusterOperations } from "./operations.ts";
import type { FieldChoice } from "./own-raft/candidates.ts";
import { StateRunChecks } from "./own-raft/run-checks.ts";
import { readingOfTrial } from "./own-raft/trial.ts";
import { OwnPrints } from "./prints.ts";
import { printedLines, withLostProgress } from "./progress/explain.ts";
import { type ClusterRecord, ClusterRecorder, type System } from "./record.ts";
import { compareServers } from "./replicas.ts";
import { withBrokenRestore, withUnreceivedSnapshot } from "./restores.ts";
import type { Routine } from "./routine.ts";
import { ServerTimeline } from "./server-timeline.ts";
import { clusterLanguage, trialPlan } from "./steps.ts";
import { withOperationStory } from "./story.ts";

/** What the build and the fault-free trial have found out about the user's servers. */
export interface ServerFacts extends PackageFacts {
  /** The tests that the build has added. */
  readonly clusterTests?: readonly string[];
  readonly system?: System;
  /** The places at which goroutines of healthy servers wait. */
  readonly usualWaits?: ReadonlySet<string>;
  /** Only if the servers have their own Raft. */
  readonly stateReading?: StateReading | undefined;
  /** The candidates for that Raft's state that are read; undefined for the first ones. */
  readonly fieldChoice?: FieldChoice | undefined;
  readonly routine?: Routine;
}

export interface ServerFindings extends KindFindings {
  /** What the servers and their clients have done. */
  readonly cluster?: ClusterRecord;
  readonly covered?: readonly EventCoverage[];
  /** For each fault of the plan, by its verb, how often it has taken effect. */
  readonly faultCounts?: Readonly<Record<string, number>>;
  /** Only if the servers' Raft library has hooks. */
  readonly hooks?:
    | {
        readonly library: string;
        /** The names of the invariants that cannot be checked in this library. */
        readonly unchecked: readonly string[];
        readonly whyIncomplete: string | undefined;
      }
    | undefined;
  /** In a trial run, a failure that may be a set-up error, unlike a data race or an assertion. */
  readonly trialFailure?: RunFailure | undefined;
  /** Only in a trial run that has failed. */
  readonly formation?: Formation | undefined;
  /** In a trial run, what it has shown about the servers' own Raft. */
  readonly stateReading?: StateReading | undefined;
  readonly ownRaft?: RaftRun["ownRaft"];
}

/** In order of precedence. The driver ends a run with a panic, so `endCheckers` come last. */
const blackBoxCheckers: readonly Checker<FinishedRun & ClusterRun>[] = [
  checkRace,
  ...clusterCheckers,
  ...stopCheckers,
  ...endCheckers,
];
/** A data race is not a set-up error, and must not hide one. */
const trialCheckers = blackBoxCheckers.filter((check) => check !== checkRace);

interface Results {
  /** The verdict of `blackBoxCheckers`, which a violation mentions in a note. */
  readonly blackBox: Verdict;
  readonly raftRun: RaftRun | undefined;
  readonly assertions: readonly RunFailure[];
}

/** In order of precedence. */
const checkers: readonly Checker<Results>[] = [
  // A data race or an error in the test file can cause any other failure.
  ({ blackBox }) =>
    blackBox.failure?.kind === "race" || isTestFileError(blackBox.failure) ? blackBox : undefined,
  // A violation is closer to the bug than what the clients saw.
  (results) => violationVerdict(results.raftRun?.failure, results),
  ({ blackBox, raftRun, assertions }) => {
    const failure = blackBox.failure ? undefined : raftRun?.tornVote;
    return withAssertions(failure ? { outcome: "fail", failure } : blackBox, assertions);
  },
];

export function serversReader(
  request: ReadRequest,
  { usualWaits = new Set(), routine, system, stateReading }: Partial<ServerFacts>,
): RunReader<ServerFindings> {
  const { context, plan, isRecorded, skippedInvariants, assertions, scope } = request;
  const [steps, recorder] = [new PlanCollector(), new ClusterRecorder()];
  const reports = new LibraryReports();
  const states = new StateReports((server, site) => reports.stackOf(server, site));
  const invariants: RaftRunChecks =
    stateReading && system && plan !== undefined && !plan.startsWith(trialPlan)
      ? new StateRunChecks(states, plan, {
          reading: stateReading,
          servers: system.servers,
          skippedInvariants,
        })
      : new LibraryRunChecks(reports, skippedInvariants);
  const isUpgrade = plan?.includes("oldVersion") === true;
  const timeline = scope && request.numbering && new ServerTimeline(scope, request.numbering);
  const machines = new ReplicaReadings(() => "the cluster");
  const prints = new OwnPrints();
  const reported: Required<Moment>[] = [];
  const recordingOf = (sequence: EventSequence, failure: RunFailure | undefined) => {
    const entries = sequence.finish(failure) ?? [];
    const { record } = recorder;
    const operations =
      sequence.recording &&
      new ClusterOperations(record, sequence, invariants.serviceLog(sequence));
    if (timeline)
      return { operations, timeline: timeline.finish(entries, request.codeHooks === true) };
    if (!isRecorded) return { operations, entries };
    const numbering = eventNumbering(sequence.moments, reported, record.processes);
    return { operations, entries, numbering, service: operations?.history };
  };
  let servedCalls = 0;
  return {
    ...(isLongPlan(plan) && { progress: () => servedCalls }),
    isDecided: () => invariants.isViolated(),
    ...(plan?.includes("endAtKnownStall") && {
      stalledServer: (nowMs) =>
        stalledServer({ record: recorder.record, reports }, () => invariants.soFar?.(), nowMs),
    }),
    note: (part, virtualMs, event = 0) =>
      (machines.owns(part) ? machines : (timeline ?? prints)).add(part, virtualMs, event),
    noteHasSourcePaths: (part) => machines.owns(part),
    wantedNotes: (event) => timeline?.wantedAt(event),
    take(text, virtualMs, engineEvent) {
      if (isRecorded) reported.push({ atMs: virtualMs, engineEvent });
      if (reports.take(text, virtualMs, engineEvent) || typeof text !== "string") return false;
      const report = JSON.parse(text);
      if (report[0] === "plan") steps.take(report, virtualMs);
      if (report[0] === "raft" && recorder.record.end === undefined)
        states.take(report[1], virtualMs, engineEvent);
      if (report[0] !== "cluster") return false;
      recorder.take(report, virtualMs);
      if (report[1] === "return" && report[3] === "done") {
        servedCalls++;
        reports.limit.addServedCall();
        states.limit.addServedCall();
      }
      if (report[1] === "damaged") {
        reports.markDamaged(report[2], virtualMs);
        states.take({ kind: "damaged", server: report[2] }, virtualMs);
      }
      if (report[1] === "formed") states.take({ kind: "formed" }, virtualMs);
      if (report[1] === "formed" && report[2] !== system?.hasHooks && isUpgrade)
        reports.markPartlyHooked(virtualMs);
      return false;
    },
    // A log line may contain addresses, so it is hashed only with the output, which masks them.
    isVolatile: (report) => freeTextReportPattern.test(report) || isFrameReport(report),
    hasSourcePaths: (report) => isFrameReport(report) || report.startsWith(failurePrefix),
    finish(run, output) {
      const [{ record }, planRun] = [recorder, steps.result()];
      const evidence = { run, output, context, record, usualWaits, routine };
      const assertionFailures =
        assertions?.failures((process) => record.processes.get(process), record.damages) ?? [];
      if (plan === undefined || plan.startsWith(trialPlan)) {
        // The repetition of a trial must not depend on what was learned from it.
        const trial = {
          run,
          output,
          context,
          record,
          usualWaits: new Set<string>(),
          isTrial: true,
        };
        const setUp = judge(trialCheckers, trial);
        // Like a data race, this is a bug that does not keep the tests from running.
        const founding = isTestFileError(setUp.failure)
          ? undefined
          : differentMembers(record, reports);
        const blackBox =
          checkRace(trial) ?? (founding ? { outcome: "fail" as const, failure: founding } : setUp);
        const found = judge(checkers, {
          blackBox,
          raftRun: undefined,
          assertions: assertionFailures,
        });
        // A trial has no steps to describe.
        const driven = { record, steps: [], plan: "cluster:3", endMs: run.virtualMs ?? 0 };
        const sequence = new EventSequence(driven, isRecorded);
        // A trial is not judged by the invariants, but a library's states explain a stall.
        const hasStalled = isRecorded && found.failure?.observed?.isStall;
        const ofLibrary = hasStalled ? invariants.finish(sequence)?.states : undefined;
        const { operations, ...recorded } = recordingOf(sequence, found.failure);
        const story = found.failure && withOperationStory(found.failure, operations, record);
        const printed = printedLines(prints, recorded.numbering, () => false);
        const stalled = { record, sequence, states: ofLibrary, prints: printed, isTrial: true };
        const told = story && withLostProgress(withLeadsAtEndings(story, sequence), stalled);
        const formation = told && formationOf(record, reports, true);
        const noted = told && withInterventions(told, record);
        const failure = noted && withFormationNotes(noted, record, formation!);
        const verdict = failure ? { ...found, failure } : found;
        const stateReading = readingOfTrial(states, record);
        const trialFailure = setUp.failure;
        const ofTrial = { trialFailure, formation, stateReading };
        return { verdict, planRun, cluster: record, ...recorded, ...ofTrial };
      }
      const blackBox = judge(blackBoxCheckers, evidence);
      // A run with a data race is never repeated to record it.
      const isRace = blackBox.failure?.kind === "race";
      const endMs = record.end?.atMs ?? run.virtualMs ?? 0;
      const service = serviceEventsOf(reports);
      const driven = { record, steps: planRun.steps, plan, endMs, service };
      const sequence = new EventSequence(driven, isRecorded || isRace);
      const raftRun = invariants.finish(sequence);
      if (record.end?.kind === "decided" && raftRun?.failure === undefined)
        throw new Error(
          `a run was ended for a violation that is not found again ${raftRun?.internalError}`,
        );
      const own = judge(checkers, { blackBox, raftRun, assertions: assertionFailures });
      const compared = { request, record, sequence, reported };
      const { verdict: found, replicas } = compareServers(own, machines, compared);
      const { operations, ...recorded } = recordingOf(sequence, found.failure);
      const annotate = (failure: RunFailure) => {
        const named = withKnownBug({ failure, record, raftRun, reports, output });
        const told = withOperationStory(named, operations, record);
        const hinted = withBrokenRestore(
          withUnreceivedSnapshot(told, sequence.recording?.entries, record),
          service,
          record,
        );
        const isRoutine = (text: string) => routine?.lines.has(patternOf(text)) === true;
        const printed = printedLines(prints, recorded.numbering, isRoutine);
        const stalled = { record, sequence, states: raftRun?.states, prints: printed };
        const explained = withLostProgress(withLeadsAtEndings(hinted, sequence), stalled);
        const observed = withNotes(explained, raftRun?.ownRaft?.notes ?? []);
        const withDisks = withDamageNotes(withLossNotes(observed, record, raftRun), record);
        const formation = formationOf(record, reports, false);
        const intervened = withInterventions(withDisks, record, planRun);
        const noted = withFormationNotes(intervened, record, formation);
        return withSteps(noted, plan, planRun);
      };
      const { failure } = found;
      const further = failure?.further?.map(annotate);
      return {
        verdict: failure
          ? { ...found, failure: withDescription(annotate(failure), { further }) }
          : found,
        planRun: further ? planRun : executedUntil(failure?.context.atMs, planRun),
        replicas,
        earlyCauses: earlyCausesOf(failure, record),
        cluster: record,
        covered: eventCoverage(record, raftRun && withSnapshotAdvice(raftRun, context.test)),
        faultCounts: faultCounts(record, plan, raftRun),
        ownRaft: raftRun?.ownRaft,
        hooks: raftRun?.library && {
          library: raftRun.library.name,
          unchecked: uncheckedFor(raftRun.library.traits),
          whyIncomplete: raftRun.whyIncomplete,
        },
        checkCounts: raftRun?.checkCounts ?? [],
        events: sequence.driverEvents + (raftRun?.events ?? 0),
        fault: raftRun?.internalError,
        ...recorded,
      };
    },
  };
}

const failurePrefix = '["cluster","failure"';
const freeTextReportPattern = /^\["cluster",(?:"log"|"remark"|"failure","workload")/;

function withSnapshotAdvice(raftRun: RaftRun, test: string): RaftRun {
  return { ...raftRun, snapshotAdvice: withLongLogAdvice(raftRun.snapshotAdvice, test) };
}

function withLeadsAtEndings(found: RunFailure & FailureHints, sequence: EventSequence): RunFailure {
  const { endings = [], ...others } = found;
  const failure = withLeads(others, sequence.leadsAt(endings));
  return failure.findings.leads?.length ? withObserved(failure, { hasCode: true }) : failure;
}

/** Says what the driver did before a failure. A repeated action is given with its last time. */
function withInterventions(failure: RunFailure, record: ClusterRecord, run?: PlanRun): RunFailure {
  const all = record.interventions.filter(({ atMs }) => atMs <= (failure.context.atMs ?? Infinity));
  // The last line of the plan has the isolation that is still in force.
  const isIsolating =
    run && executedUntil(failure.context.atMs, run).check?.text.startsWith("isolate ");
  const inPlan = isIsolating && all.findLast(({ text }) => text.startsWith("isolated "));
  const before = all.filter((each) => each !== inPlan);
  const actions = before
    .filter(({ text }, i) => before.findLastIndex((other) => other.text === text) === i)
    // An isolation changes nothing in the state of the server that a story follows.
    .filter(({ text }) => !failure.findings.story || !text.startsWith("isolated "))
    .map(({ text, atMs }) => `${text} (${formatSeconds(atMs)})`);
  if (actions.length === 0) return failure;
  return withNotes(failure, [`raft-stress also ${actions.join(", ")}`]);
}

/** Adds the steps that have led to a failure, and removes what only this package needs. */
function withSteps(found: RunFailure & FailureHints, plan: string, planRun: PlanRun): RunFailure {
  const { suspectDisks: _, beganMs, ...rest } = found;
  const isStall = rest.id?.check?.startsWith("liveness") === true;
  const lasting = isStall ? faultsInForce(plan, executedUntil(rest.context.atMs, planRun)) : [];
  const failure = withNotes(rest, lasting, "first");
  const withPlanUntil = (atMs: number | undefined) =>
    withPlan(clusterLanguage, { outcome: "fail", failure }, plan, executedUntil(atMs, planRun))
      .failure!;
  const annotated = withPlanUntil(failure.context.atMs);
  if (beganMs === undefined) return annotated;
  const whole = annotated.context.plan!;
  // The last of these lines may be a wait, which the whole plan does not show.
  const before = withPlanUntil(beganMs).context.plan!.lines.filter((it) =>
    whole.lines.includes(it),
  );
  // What the servers did before any fault may be routine, and must not hide the faults.
  // Line 0 starts the cluster.
  const firstFault = whole.faults?.find((line) => line > 0) ?? -1;
  if (before.length <= firstFault) return annotated;
  return withContext(annotated, { plan: { ...whole, linesBefore: before.length } });
}

function earlyCausesOf(failure: RunFailure | undefined, record: ClusterRecord): string[] {
  const { end, recoveredMs = Infinity } = record;
  const isImmediate = /^(?:exit|recovered|states)$/.test(`${end?.kind}`);
  const all: RunFailure[] = failure ? [failure, ...(failure.further ?? [])] : [];
  // The cause of a linearizability failure, which has a timeline, depends on the final reads.
  const isEarly = (each: RunFailure) =>
    !(each.kind === "failed" && each.timeline) &&
    (each.context.atMs ?? (isImmediate ? end!.atMs : Infinity)) < recoveredMs;
  return all.filter(isEarly).map(({ cause }) => cause);
}

/** Drops the steps after `atMs`: a run continues after a violation or a wrong read. */
function executedUntil(atMs: number | undefined, planRun: PlanRun): PlanRun {
  if (atMs === undefined) return planRun;
  const { steps, check } = planRun;
  return {
    steps: steps.filter((step) => step.atMs <= atMs),
    notes: [],
    check: check && check.atMs <= atMs ? check : undefined,
  };
}

function violationVerdict(
  violation: RunFailure | undefined,
  results: Results,
): Verdict | undefined {
  if (violation === undefined) return undefined;
  const others = [...results.assertions, results.blackBox.failure].filter((it) => it !== undefined);
  return { outcome: "fail", failure: { ...violation, notes: others.map(otherFailureNote) } };
}

/** Returns the note on another failure of a run that has violated an invariant. */
export function otherFailureNote({ headline, kind, cause, reason }: RunFailure): string {
  const text = headline ?? (kind === "panic" ? reason.split("\n")[0]! : cause);
  return `the run also failed another check: ${text}`;
}
