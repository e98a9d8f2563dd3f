// Reads the reports of one run of a lab, and judges it.

import type { RunReader } from "@raft-stress/engine/run/reader";
import {
  type Checker,
  endCheckers,
  type FinishedRun,
  judge,
  stopCheckers,
} from "@raft-stress/go/diagnose";
import { categorize } from "@raft-stress/go/explain";
import {
  checkCountsWith,
  compareReadings,
  ObservedState,
  type PlanRun,
  type ReadRequest,
  ReplicaReadings,
  withPlan,
} from "@raft-stress/go/kind";
import {
  checkViolation,
  type FoundViolation,
  foundViolation,
  isFrameNote,
  isStateNote,
  raftLayoutOf,
} from "@raft-stress/go/raft";
import { describePlan, labLanguage, scenarioOf } from "@raft-stress/plans";
import {
  isHang,
  type RunFailure,
  type Verdict,
  withDescription,
  withNotes,
} from "@raft-stress/results";
import { operationsInRecords } from "./explain/operations/feed.ts";
import type { LabFindings } from "./findings.ts";
import { gapsInHooks } from "./gaps.ts";
import type { LabFacts } from "./instrumentation.ts";
import { PlanEvents } from "./plans/events.ts";
import { isOperationMark, Progress } from "./progress.ts";
import { RaftReports, stages } from "./raft-reports.ts";
import { RecordCollector } from "./record-collector.ts";
import { nameReplicas } from "./replicas.ts";
import { deposalBefore, withRoles } from "./roles.ts";
import { checkedLabCluster } from "./state-cluster.ts";
import { LabTimeline } from "./timeline/lab-timeline.ts";

interface LabEvidence extends FinishedRun {
  readonly violation: FoundViolation | undefined;
  readonly planRun: PlanRun;
}

/** In order of precedence. */
const checkers: readonly Checker<LabEvidence>[] = [
  ...stopCheckers,
  checkViolation,
  checkPlan,
  ...endCheckers,
];

/**
 * Judges a run in which a part X check failed. A panic or data race in the run takes precedence.
 */
function checkPlan(evidence: LabEvidence): Verdict | undefined {
  const found = evidence.planRun.failure;
  if (found === undefined) return undefined;
  const general = judge(endCheckers, evidence);
  if (general.failure?.kind !== "failed") return general;
  const { cause, reason, symptom } = found;
  const id = { message: cause };
  return { ...general, failure: { ...general.failure, id, cause, reason, symptom } };
}

/**
 * Adds a violation of Apply Order that has not ended the run, because the tester received the
 * command. The tester checks the order too, sometimes much later, and its failure must keep the
 * identity under which it may have been accepted.
 */
function withLateViolation(verdict: Verdict, evidence: LabEvidence): Verdict {
  const { violation } = evidence;
  const { failure } = verdict;
  if (verdict.outcome === "pass") return checkViolation(evidence) ?? verdict;
  if (!violation || !failure || categorize(failure).kind === "outOfOrder") return verdict;
  const note = `${violation.property} is violated, too: ${violation.sentence}`;
  return { ...verdict, failure: withNotes(failure, [note]) };
}

/** These reports name objects by their addresses, which depend on what logging has allocated. */
const addressReports = /^\["(?:make|made|kill|save|getState|received|snapshot|message)"/;

export function labReader(request: ReadRequest, known: LabFacts): RunReader<LabFindings> {
  const { context, plan, isRecorded, skippedInvariants } = request;
  const { hooks, nodeLayout } = known;
  const state = new ObservedState(request, known);
  const records = new RecordCollector();
  const progress = new Progress();
  let violation: FoundViolation | undefined;
  let lateViolation: FoundViolation | undefined;
  const reports: RaftReports = new RaftReports((found) => {
    if (skippedInvariants.includes(found.details.property)) return;
    if (found.details.symptom?.kind === "applyOrder" && reports.isTesterReceiving)
      lateViolation ??= foundViolation(found, Infinity);
    else violation ??= foundViolation(found, reports.events);
  }, isRecorded);
  reports.groups.skippedInvariants = skippedInvariants;
  reports.groups.isDeposed = (server, term) =>
    deposalBefore(state.reports.states, { server, term, event: Infinity }) !== undefined;
  const requires = plan === undefined ? undefined : scenarioOf(context.test)?.requires;
  if (requires) reports.planEvents = new PlanEvents();
  if (request.listsCalls) reports.listedCalls = [];
  reports.groups.applyOrder = {
    // Part X checks the order itself, and promises to accept what the lab's tester accepts.
    isEnabled: plan === undefined,
    mayRefuseSnapshots: hooks.includes("refuse"),
  };
  const machines = new ReplicaReadings((channel) => reports.groups.byAddress.get(channel)?.group);
  const { scope } = request;
  const timeline = scope && !scope.operations ? new LabTimeline(reports.groups, scope) : undefined;
  return {
    take(report, virtualMs, event) {
      records.onReport(report, violation !== undefined);
      reports.take(report, virtualMs, event);
      progress.take(report, virtualMs, reports.events);
      timeline?.afterReport(report, violation !== undefined);
      return violation !== undefined;
    },
    note(part, virtualMs, event = reports.events) {
      if (machines.owns(part)) machines.add(part, virtualMs, event);
      else if (isOperationMark(part)) progress.mark(part, virtualMs, event);
      else if (!isStateNote(part)) (timeline ?? records).add(part, virtualMs, event);
      else if (violation === undefined) state.reports.take(part, virtualMs, event);
    },
    noteHasSourcePaths: (part) => machines.owns(part) || isFrameNote(part),
    wantedNotes: (event) => timeline?.wantedAt(event),
    isVolatile: (report) => addressReports.test(report),
    handlerOf(report) {
      const [stage, id = 0] = typeof report === "string" ? [] : report;
      const begins = stage === stages.arrived;
      return begins || stage === stages.answered ? { id, begins } : undefined;
    },
    finish(run, output) {
      const planRun = reports.plan.result();
      const evidence = { run, output, context, violation, planRun };
      const judged = judge(checkers, evidence);
      // Part X has its own service, and a violation shows a bug of the Raft whatever else happened.
      const mayBeTesters = plan === undefined && lateViolation === undefined;
      const diagnosed =
        mayBeTesters && judged.failure
          ? { ...judged, failure: reports.testerDeliveries.diagnose(judged.failure) }
          : judged;
      const own = withLateViolation(diagnosed, { ...evidence, violation: lateViolation });
      const groups = reports.groups.all.map(({ names }) => names.length);
      const findings = state.judge(own, (observed) => {
        const cluster = checkedLabCluster(observed, groups, reports.killedRequestEvent);
        if (typeof cluster === "string") return cluster;
        return { ...cluster, voteReplies: reports.voteReplies() };
      });
      const hasRoles = violation !== undefined && groups.length === 1;
      const ofRaft = hasRoles
        ? withRoles(findings.verdict, state.reports.states)
        : findings.verdict;
      nameReplicas(machines, groups.length > 1);
      const { verdict, replicas } = compareReadings(ofRaft, machines, request.replicas);
      const hasTimeline = reports.events > 0 && run.stopped === undefined;
      const found: RunFailure | undefined = isHang(verdict.failure)
        ? { ...verdict.failure, hang: progress.hangOf(verdict.failure, run.virtualMs ?? 0) }
        : verdict.failure;
      const failure =
        hasTimeline && found && withDescription(found, { observed: { hasCode: true } });
      const layout = nodeLayout && raftLayoutOf(nodeLayout);
      const recorded = timeline?.finish(
        run,
        output,
        verdict.failure,
        plan === undefined ? [] : describePlan(labLanguage, plan, planRun.steps),
      );
      const collected = records.result(violation);
      const endpoints = isRecorded ? reports.groups.endpoints : undefined;
      const service = scope?.operations
        ? operationsInRecords(collected.recordBytes, endpoints!)
        : undefined;
      const operations = service && { entries: [], stacks: [], hasGroups: false, service };
      return {
        ...findings,
        verdict: withPlan(labLanguage, failure ? { ...verdict, failure } : verdict, plan, planRun),
        replicas,
        violation,
        planRun,
        events: run.lastEvent ?? reports.events,
        checkCounts: checkCountsWith(findings, reports.checkCounts()),
        unreadable: [...reports.unreadable],
        gaps: reports.gaps(),
        fault: reports.fault ?? findings.fault,
        checkpoints: verdict.failure && progress.checkpoints,
        calls: reports.listedCalls,
        required:
          requires &&
          reports.planEvents?.counts(requires, [...gapsInHooks(hooks), ...reports.gaps()]),
        timeline: recorded ? { ...recorded, layout } : operations,
        endpoints,
        layout,
        entries: timeline ? [] : reports.entries(run.virtualMs ?? 0),
        ...collected,
      };
    },
  };
}
